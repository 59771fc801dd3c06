/*  syncer.c - syncer and checkpointer, the two threads that wait for the disk in place of the
 *  replica (helpers.h; docs/develop/keys.md, durability).
 *
 *  Group commit: the syncer drains its mailbox, flushes once for the highest requested commit, and
 *  tells the replica. Requests that arrive meanwhile wait for the next flush. Commits without a
 *  waiting request are flushed within sync_ms. While nothing is written, the syncer sleeps. A
 *  checkpoint takes up to a second, so it has its own thread and delays no flush.
 */
#include "helpers.h"

#include <inttypes.h>
#include <unistd.h>

#include "messages/memory.h"
#include "messages/request.h"
#include "store/bdb/log/control_file.h"
#include "store/store.h"
#include "actors/runtime/system/host.h"
#include "actors/runtime/system/shard_link.h"

/* A fast disk takes much of the log in a second. */
constexpr uint64_t CHECKPOINT_INTERVAL_US = 250'000;
/* The longest time that the result of a backup is kept. */
constexpr uint64_t REMEMBERED_US = 60'000'000;

/* ---- syncer ---- */

typedef struct {
    store_t *store;
    uint64_t period_us; /* between two flushes without a waiting request */
    uint64_t due_us;    /* when the next of them may be */
    uint64_t wanted;    /* the highest sequence that was asked for */
    bool asked;         /* a request waits for the flush */
    bool written;       /* there is something to flush */
} syncer_t;

static void *syncer_create (const setup_t *setup)
{
    syncer_t *self = memory_new (1, sizeof *self);
    self->store = setup->store;
    self->period_us = (uint64_t) setup->settings->sync_ms * 1000;
    return self;
}

static bool s_flush (syncer_t *self, effects_t *effects)
{
    if (store_flush (self->store) == STORE_OK)
        return true;
    effects_halt (effects, "%s", store_error (self->store));
    return false;
}

static void s_answer (syncer_t *self, uint64_t now_us, effects_t *effects)
{
    self->asked = self->written = false;
    self->due_us = now_us + self->period_us; /* later commits are not in this flush */
    uint64_t written = store_written (self->store), began_us = host_now_us ();
    if (!s_flush (self, effects))
        return;
    message_t *message = message_new (MESSAGE_synced);
    message->synced.sequence = self->wanted;
    message->synced.written = written;
    message->synced.took_us = host_now_us () - began_us;
    effects_send_here (effects, ROLE_REPLICA, &message);
}

static void syncer_step (void *core, const event_t *event, effects_t *effects)
{
    syncer_t *self = core;
    if (event->kind == EVENT_MESSAGE && event->message->type == MESSAGE_sync) {
        if (event->message->sync.sequence > self->wanted)
            self->wanted = event->message->sync.sequence;
        /* Also for a sequence that is on disk: the answer may have been lost. */
        self->asked = self->asked || !event->message->sync.later;
        self->written = true;
    } else if (event->kind == EVENT_DRAINED &&
               (self->asked || (self->written && event->now_us >= self->due_us)))
        s_answer (self, event->now_us, effects);
    else if (event->kind == EVENT_STOP)
        s_flush (self, effects);
    if (self->written && event->kind == EVENT_DRAINED)
        effects_wake (effects, self->due_us);
}

static void s_destroy (void **core_p)
{
    free (*core_p);
    *core_p = NULL;
}

const role_t syncer_role = {
    .id = ROLE_SYNCER, .create = syncer_create, .step = syncer_step, .destroy = s_destroy};

/* ---- checkpointer ---- */

typedef struct {
    store_t *store;
    char node[LIMIT_NAME_BYTES + 1];
    uint64_t recovery_us;
    int link;             /* to the supervisor; -1: there is none */
    bytes_t folder;       /* of the last backup; empty: there was none */
    bool awaited;         /* the supervisor is making it */
    uint64_t request;     /* the newest one for the backup */
    uint64_t deadline_us; /* when the client of `request` stops waiting */
    uint64_t began_us;
    delegated_reply_t reply; /* the backup's result */
    uint64_t ended_us;       /* its end */
    uint64_t took_us;        /* its duration */
} checkpointer_t;

static void *checkpointer_create (const setup_t *setup)
{
    const helper_setup_t *more = (const helper_setup_t *) setup;
    checkpointer_t *self = memory_new (1, sizeof *self);
    self->store = setup->store;
    snprintf (self->node, sizeof self->node, "%s", setup->settings->name);
    self->recovery_us = more->recovery_us;
    self->link = shard_link_own ();
    return self;
}

static void s_publish (const checkpointer_t *self, const char *name, uint64_t took_us,
                       const char *text, uint64_t wall_ms, effects_t *effects)
{
    store_event_t event = {.has = 0};
    GIVE (store_event, &event, node, bytes_text (self->node));
    GIVE (store_event, &event, time, wall_ms);
    GIVE (store_event, &event, event, bytes_text (name));
    GIVE (store_event, &event, took, took_us / 1000);
    GIVE (store_event, &event, message, bytes_text (text));
    effects_publish (effects, "store", &store_event_schema, &event);
}

static void checkpointer_destroy (void **core_p)
{
    checkpointer_t *self = *core_p;
    bytes_clear (&self->folder);
    codec_clear (&delegated_reply_schema, &self->reply);
    s_destroy (core_p);
}

static void s_tell_recovery (const checkpointer_t *self, const event_t *event, effects_t *effects)
{
    char text[LIMIT_SENTENCE_BYTES];
    snprintf (text, sizeof text, "the store is open; recovery took %" PRIu64 " ms",
              self->recovery_us / 1000);
    effects_log (effects, LEVEL_INFO, "%s", text);
    s_publish (self, "recovery", self->recovery_us, text, event->wall_ms, effects);
}

static void s_checkpoint (const checkpointer_t *self, const event_t *event, effects_t *effects)
{
    bool done = false;
    uint64_t began_us = host_now_us ();
    if (store_checkpoint (self->store, false, &done) != STORE_OK) {
        effects_halt (effects, "%s", store_error (self->store));
        return;
    }
    if (!done)
        return;
    uint64_t took_us = host_now_us () - began_us;
    effects_log (effects, LEVEL_INFO, "a checkpoint took %" PRIu64 " ms", took_us / 1000);
    s_publish (self, "checkpoint", took_us, "the log has been applied to the databases",
               event->wall_ms + took_us / 1000, effects);
}

/* ---- backup: in this thread, so that no checkpoint runs meanwhile ---- */

/*  Copies this store. Returns the result, as a note for a supervisor. */
static shard_note_t s_back_up (const checkpointer_t *self, const char *folder, const event_t *event,
                               effects_t *effects)
{
    char text[LIMIT_SENTENCE_BYTES];
    shard_note_t result = {.kind = SHARD_COPIED};
    uint64_t began_us = host_now_us ();
    status_t status = result.status =
        store_backup (self->store, folder, &result.bytes, result.text);
    uint64_t took_us = host_now_us () - began_us;
    if (status == STATUS_OK)
        snprintf (text, sizeof text,
                  "a backup of %" PRIu64 " MB is in %.512s; it took %" PRIu64 " ms",
                  result.bytes >> 20, folder, took_us / 1000);
    else
        snprintf (text, sizeof text, "no backup was made: %.900s", result.text);
    effects_log (effects, status == STATUS_OK ? LEVEL_NOTICE : LEVEL_WARNING, "%s", text);
    s_publish (self, "backup", took_us, text, event->wall_ms + took_us / 1000, effects);
    if (status == STATUS_INTERNAL) { /* a page may be damaged */
        message_t *scrub = message_new (MESSAGE_delegated);
        scrub->delegated.op = OP_SCRUB;
        effects_send_here (effects, ROLE_REPLICA, &scrub);
    }
    return result;
}

/*  Whether the request repeats the last backup, whose result was not delivered. It does not if the
 *  copy was removed. A failure is kept only for as long as the backup took: a prompt refusal was
 *  delivered, and its cause may be gone. */
static bool s_is_asked_again (const checkpointer_t *self, const delegated_t *delegated,
                              uint64_t now_us)
{
    if (!bytes_equal (delegated->folder, self->folder) || now_us > self->ended_us + REMEMBERED_US)
        return false;
    char note[LIMIT_PATH_BYTES + sizeof CONTROL_FILE_NAME + 1]; /* the last file of a copy */
    snprintf (note, sizeof note, "%.*s/" CONTROL_FILE_NAME, (int) self->folder.size,
              (const char *) self->folder.data);
    return self->reply.status == STATUS_OK ? access (note, F_OK) == 0
                                           : now_us < self->ended_us + self->took_us;
}

static void s_send_reply (uint64_t request, const delegated_reply_t *reply, effects_t *effects)
{
    message_t *message = message_new (MESSAGE_delegated_reply);
    codec_copy (&delegated_reply_schema, reply, &message->delegated_reply);
    message->delegated_reply.request = request;
    effects_send_here (effects, ROLE_COORDINATOR, &message);
}

static void s_deliver (checkpointer_t *self, effects_t *effects)
{
    s_send_reply (self->request, &self->reply, effects);
    if (host_now_us () < self->deadline_us) /* delivered: the next request starts a new backup */
        bytes_clear (&self->folder);
}

static void s_end_backup (checkpointer_t *self, const shard_note_t *result, effects_t *effects)
{
    self->ended_us = host_now_us ();
    self->took_us = self->ended_us - self->began_us;
    self->awaited = false;
    codec_clear (&delegated_reply_schema, &self->reply);
    self->reply = (delegated_reply_t){
        .status = result->status,
        .message = bytes_copy (result->text, strnlen (result->text, LIMIT_SENTENCE_BYTES)),
        .bytes = result->bytes};
    s_deliver (self, effects);
}

static void s_begin_backup (checkpointer_t *self, const event_t *event, effects_t *effects)
{
    char folder[LIMIT_PATH_BYTES + 1];
    bytes_t name = event->message->delegated.folder;
    snprintf (folder, sizeof folder, "%.*s", (int) name.size, (const char *) name.data);
    bytes_clear (&self->folder);
    self->folder = bytes_copy (name.data, name.size);
    self->began_us = host_now_us ();
    shard_note_t result = {.status = STATUS_UNAVAILABLE,
                           .text = "the supervisor of the shards does not answer; try again"};
    if (self->link < 0)
        result = s_back_up (self, folder, event, effects);
    else
        self->awaited =
            shard_link_send (self->link, (shard_note_t){.kind = SHARD_BACKUP_ASK}, folder);
    if (!self->awaited)
        s_end_backup (self, &result, effects);
}

/*  A backup may outlast its request. A repeated request gets the result. */
static void s_delegated (checkpointer_t *self, const event_t *event, effects_t *effects)
{
    const delegated_t *delegated = &event->message->delegated;
    if (self->awaited && !bytes_equal (delegated->folder, self->folder)) {
        const delegated_reply_t busy = {.status = STATUS_UNAVAILABLE,
                                        .message = bytes_text (SHARD_BACKUP_BUSY)};
        s_send_reply (delegated->request, &busy, effects);
        return;
    }
    self->request = delegated->request;
    self->deadline_us = delegated->deadline_us;
    if (self->awaited)
        return;
    if (s_is_asked_again (self, delegated, event->now_us))
        s_deliver (self, effects);
    else
        s_begin_backup (self, event, effects);
}

static void s_hear_supervisor (checkpointer_t *self, const event_t *event, effects_t *effects)
{
    shard_note_t note;
    while (self->link >= 0 && shard_link_receive (self->link, &note) > 0)
        if (note.kind == SHARD_COPY) {
            shard_note_t result = {.kind = SHARD_COPIED,
                                   .status = STATUS_UNAVAILABLE,
                                   .text = "folder: a part of the copy has vanished; try again"};
            /* After a mount, a new folder of that name would be in another volume. */
            if (!note.created || access (note.text, F_OK) == 0)
                result = s_back_up (self, note.text, event, effects);
            shard_link_send (self->link, result, result.text);
        } else if (note.kind == SHARD_BACKUP_END && self->awaited)
            s_end_backup (self, &note, effects);
}

static void checkpointer_step (void *core, const event_t *event, effects_t *effects)
{
    checkpointer_t *self = core;
    if (event->kind == EVENT_MESSAGE && event->message->type == MESSAGE_delegated)
        s_delegated (self, event, effects);
    if (event->kind == EVENT_START)
        s_tell_recovery (self, event, effects);
    if (event->kind == EVENT_TICK) {
        s_hear_supervisor (self, event, effects);
        s_checkpoint (self, event, effects);
    }
    if (event->kind == EVENT_START || event->kind == EVENT_TICK)
        effects_wake (effects, event->now_us + CHECKPOINT_INTERVAL_US);
}

const role_t checkpointer_role = {.id = ROLE_CHECKPOINTER,
                                  .create = checkpointer_create,
                                  .step = checkpointer_step,
                                  .destroy = checkpointer_destroy};
