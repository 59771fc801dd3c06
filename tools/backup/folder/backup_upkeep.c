/*  backup_upkeep.c - see backup_upkeep.h. */
#include "backup_upkeep.h"

#include "client/clock.h"
#include "messages/minmax.h"
#include "disk_reserve.h"
#include "store/thread_limit.h"
#include "tools/cli/command.h"

constexpr uint64_t THINNING_MS = 60'000;  /* between two runs of the thinning */
constexpr uint64_t SCRUB_MIN_MS = 10'000; /* between two scrubs */
constexpr uint64_t SCRUB_MAX_MS = 86'400'000;
#define SCRUB_PAUSES 100u /* A pause is so many times as long as the scrub before it. */

/*  Returns true if it has met damage. */
static bool s_thin (backup_upkeep_t *self)
{
    thinning_t *thinning = &self->thinning;
    int rc = thinning->urgent ? THINNING_FULL : thinning_run (thinning);
    if (rc == THINNING_FULL) {
        uint64_t reserve = disk_reserve_release (thinning->path);
        thinning->urgent = true;
        rc = thinning_run (thinning);
        disk_reserve_restore (thinning->path, reserve);
    }
    if (rc != 0)
        command_say ("old files were not thinned: %s",
                     folder_pin_reveal (self->pin, thinning->why));
    else if (thinning->damaged)
        command_say (
            "warning: a merged file in %s was damaged, and is written again; check the disk",
            self->pin ? self->pin->name : thinning->path);
    self->broken = self->broken || rc == THINNING_BROKEN;
    return rc == THINNING_BROKEN || thinning->damaged;
}

/*  Returns the file before this one. Before a daily root, that is its last source. */
static backup_file_t *s_earlier (const backup_folder_t *folder, backup_file_t *file)
{
    bool has_source =
        file > folder->files && file[-1].rounds.id == file->rounds.id && file[-1].chained;
    return file->parent ? file->parent : has_source ? file - 1 : NULL;
}

/*  Returns true if it has met new damage. The sources of a damaged merge take its place in the
 *  chain, so they are read too. */
static bool s_scrub (backup_upkeep_t *self)
{
    backup_folder_t folder;
    bool damaged = false;
    uint64_t began_ms = clock_now_ms ();
    int rc = backup_folder_open (&folder, self->thinning.path);
    folder.stop = &self->stop;
    backup_folder_select_id (&folder, self->thinning.history);
    if (rc == 0)
        rc = backup_folder_check (&folder);
    for (backup_file_t *file = folder.tip; file && rc == 0;) {
        rc = backup_folder_verify (&folder, file);
        if (rc < 0 && backup_folder_check (&folder) == 0) {
            /* A damaged file before a daily root stays until it expires, and is told once. */
            uint64_t told = file->rounds.id + file->rounds.first;
            if (told != self->logged_damage)
                command_say ("warning: %s", folder_pin_reveal (self->pin, folder.why));
            damaged = damaged || told != self->logged_damage;
            self->logged_damage = told;
            folder.broken = false;
            rc = 0;
            file = folder.tip;
        } else
            file = s_earlier (&folder, file);
    }
    if (rc < 0) {
        command_say ("warning: %s", folder_pin_reveal (self->pin, folder.why));
        self->broken = self->broken || backup_folder_check (&folder) != 0;
    }
    damaged = damaged || folder.broken;
    if (damaged)
        thinning_delete_damaged (&folder);
    backup_folder_close (&folder);
    uint64_t pause_ms = MAX_OF (SCRUB_PAUSES * (clock_now_ms () - began_ms), SCRUB_MIN_MS);
    self->scrub_due_ms =
        clock_now_ms () + MIN_OF (pause_ms, MIN_OF (SCRUB_MAX_MS, self->keep_ms / 2));
    return damaged;
}

static void *s_run (void *argument)
{
    backup_upkeep_t *self = argument;
    bool damaged = self->thins && s_thin (self);
    if ((self->scrubs || damaged) && !self->broken)
        damaged = s_scrub (self) || damaged;
    if (damaged) /* This comes last, so that `broken` is right by then. */
        self->damaged = true;
    return NULL;
}

static void s_plan_thinning (backup_upkeep_t *self, const backup_writer_t *writer, uint64_t now_ms)
{
    self->thinning = (thinning_t){.path = writer->path,
                                  .history = writer->history,
                                  .keep_ms = self->keep_ms,
                                  .now_ms = now_ms,
                                  .stop = &self->stop,
                                  .weighed_ms = MAX_OF (self->thinning.weighed_ms, 1)};
    self->thinning_due_ms = clock_now_ms () + MIN_OF (THINNING_MS, self->keep_ms / 2);
    self->written_bytes = writer->bytes;
}

void backup_upkeep_step (backup_upkeep_t *self, const backup_writer_t *writer, uint64_t now_ms,
                         uint64_t copy_bytes)
{
    if (self->running && pthread_tryjoin_np (self->thread, NULL) != 0)
        return;
    self->running = false;
    uint64_t chain_bytes = self->thinning.chain_bytes + writer->bytes - self->written_bytes;
    if (self->thinning.chain_bytes > 0)
        disk_reserve_adjust (writer->path, MIN_OF (chain_bytes, copy_bytes));
    if (self->scrub_due_ms == 0) /* The start has just read all files. */
        self->scrub_due_ms = clock_now_ms () + MIN_OF (SCRUB_MIN_MS, self->keep_ms / 2);
    self->thins = clock_now_ms () >= self->thinning_due_ms;
    self->scrubs = clock_now_ms () >= self->scrub_due_ms;
    if (self->broken || (!self->thins && !self->scrubs))
        return;
    if (self->thins)
        s_plan_thinning (self, writer, now_ms);
    self->running = pthread_create (&self->thread, NULL, s_run, self) == 0;
    if (!self->running) {
        command_say ("old files were not thinned or checked: %s", THREAD_LIMIT_ERROR);
        self->scrub_due_ms = self->thinning_due_ms = clock_now_ms () + THINNING_MS;
    }
}

void backup_upkeep_stop (backup_upkeep_t *self)
{
    self->stop = true;
    if (self->running)
        pthread_join (self->thread, NULL);
    self->running = false;
    self->stop = false;
    self->thinning_due_ms = 0;
}

bool backup_upkeep_make_room (backup_upkeep_t *self, const backup_writer_t *writer, uint64_t now_ms)
{
    s_plan_thinning (self, writer, now_ms);
    self->thinning.urgent = true;
    if (s_thin (self))
        self->damaged = true;
    return self->thinning.deleted > 0;
}
