/*  checkpoint.c - see checkpoint.h. */
#include "checkpoint.h"

#include <assert.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "messages/minmax.h"
#include "store/steady_clock.h"
#include "store/bdb/errors/io_error.h"
#include "log_files.h"
#include "store/folder.h"

#define FILES_MAX 8u

#define SLICE_PAGES 32u
#define SLICE_PAGES_MAX 4096u
constexpr uint64_t PAUSE_US_MIN = 1'000;
constexpr uint64_t PAUSE_US_MAX = 50'000;
#define SPREAD_PERCENT 70u /* of the time since the last checkpoint began */
/* Purges ask for a checkpoint after 20 s, and need its end within 20 s more (aging.h). */
constexpr uint64_t SPREAD_US_MAX = 14'000'000;

/* After a slower flush, much new log may be waiting, so the flush is repeated. */
constexpr uint64_t QUICK_US = 5'000;
#define FLUSHES_MAX 4u

/* With `log_bytes` of log too much, the writer waits so long for each step: it puts 5 MB/s. */
constexpr uint64_t STALL_STEP_BYTES = 256 << 10;
constexpr uint64_t STALL_STEP_US = 50'000;
constexpr uint64_t STALL_US_MAX = 100'000;
#define STALL_LOGS 2u /* times `log_bytes`: a stall begins */
constexpr uint64_t ATTENDED_US = 2'000'000;

/*  This thread's running checkpoint. `pause_us` distinguishes the pauses between slices from
 *  Berkeley DB's other pauses, in which it holds locks. */
static thread_local struct {
    checkpoint_t *checkpoint;
    unsigned long pause_us;
    uint32_t slice_pages; /* of the next slice */
    uint64_t pages;       /* written so far */
    uint64_t pages_max;   /* dirty at the start */
    bool flushes_slowly;  /* The last flushes were slow even without a slice before them. */
    int files[FILES_MAX]; /* of the databases; -1: left to the sync at the end */
    int error;
} s_running;

/*  One flush queues behind the slice, and not always the first. The others show the disk's own
 *  delay. */
static int s_flush_log (DB_ENV *env, unsigned max)
{
    int error = 0;
    uint64_t took_us = QUICK_US + 1, longest_us = 0, all_us = 0;
    for (unsigned i = 0; i < max && took_us > QUICK_US && !error; i++) {
        uint64_t began_us = steady_clock_us ();
        error = env->log_flush (env, NULL);
        took_us = steady_clock_us () - began_us;
        longest_us = MAX_OF (took_us, longest_us);
        all_us += took_us;
    }
    s_running.flushes_slowly = longest_us * (FLUSHES_MAX - 1) < 2 * (all_us - longest_us);
    return error;
}

static int s_logged_since (const checkpoint_t *self, uint64_t place, uint64_t *bytes)
{
    DB_LOG_STAT *log;
    int error = self->env->log_stat (self->env, &log, 0);
    if (error)
        return error;
    *bytes = (uint64_t) log->st_cur_file * LOG_FILES_BYTES + log->st_cur_offset - place;
    free (log);
    return 0;
}

int checkpoint_logged (const checkpoint_t *self, uint64_t *bytes)
{
    return s_logged_since (self, self->began_at, bytes);
}

int checkpoint_open (checkpoint_t *self)
{
    int error = s_logged_since (self, 0, &self->began_at);
    self->recovery_at = self->began_at;
    self->began_us = steady_clock_us ();
    return error;
}

void checkpoint_attend (checkpoint_t *self)
{
    self->attended_us = steady_clock_us () + ATTENDED_US;
}

bool checkpoint_claim (checkpoint_t *self, bool wait)
{
    const struct timespec pause = {.tv_nsec = PAUSE_US_MIN * 1000L};
    bool taken = pthread_mutex_trylock (&self->claim) == 0;
    if (taken || !wait)
        return taken;
    self->waiters++;
    while (!taken && !self->claimed_by_backup) {
        nanosleep (&pause, NULL);
        taken = pthread_mutex_trylock (&self->claim) == 0;
    }
    self->waiters--;
    return taken;
}

void checkpoint_release (checkpoint_t *self)
{
    self->claimed_by_backup = false;
    pthread_mutex_unlock (&self->claim);
}

bool checkpoint_try_file_list (checkpoint_t *self)
{
    return pthread_mutex_trylock (&self->file_list) == 0;
}

void checkpoint_release_file_list (checkpoint_t *self)
{
    pthread_mutex_unlock (&self->file_list);
}

int checkpoint_stall (checkpoint_t *self, uint64_t written)
{
    uint64_t steps = (written - self->paced) / STALL_STEP_BYTES, logged = 0;
    if (steps == 0)
        return 0;
    self->paced = written;
    uint64_t place = self->recovery_at, max = STALL_LOGS * self->log_bytes;
    int error = steady_clock_us () < self->attended_us ? s_logged_since (self, place, &logged) : 0;
    if (logged <= max)
        return error;
    uint64_t stall_us = steps * STALL_STEP_US * (logged - max) / self->log_bytes;
    uint64_t until_us = steady_clock_us () + MIN_OF (stall_us, STALL_US_MAX);
    const struct timespec pause = {.tv_nsec = PAUSE_US_MIN * 1000L};
    while (self->recovery_at == place && steady_clock_us () < until_us)
        nanosleep (&pause, NULL);
    return 0;
}

/*  Counts the written slice and sizes the next one. Sets `late` if the log has used more of its
 *  allowance than the share of pages written, or if writes stall. The pauses alone take
 *  SPREAD_PERCENT of an interval, so the allowance is larger than that. Slices also grow if slow
 *  flushes would make the checkpoint longer than SPREAD_US_MAX, but only while a slice less than
 *  doubles the time of a flush. Returns 0 or an error. */
static int s_set_pace (bool *late)
{
    const checkpoint_t *self = s_running.checkpoint;
    uint64_t logged = 0, max = self->log_bytes / 8 * 7 + 1;
    int error = checkpoint_logged (self, &logged);
    s_running.pages += s_running.slice_pages;
    *late = logged * s_running.pages_max > s_running.pages * max ||
            self->began_at + logged - self->recovery_at > STALL_LOGS * self->log_bytes;
    uint64_t took_us = steady_clock_us () - self->began_us;
    bool slow =
        s_running.flushes_slowly && took_us * s_running.pages_max > s_running.pages * SPREAD_US_MAX;
    uint32_t pages = *late || slow ? s_running.slice_pages * 2 : s_running.slice_pages / 2;
    if (pages < SLICE_PAGES)
        pages = SLICE_PAGES;
    if (pages > SLICE_PAGES_MAX)
        pages = SLICE_PAGES_MAX;
    if (!error && pages != s_running.slice_pages)
        error =
            self->env->set_mp_max_write (self->env, (int) pages, (db_timeout_t) s_running.pause_us);
    s_running.slice_pages = pages;
    return error;
}

static void s_sleep (unsigned long seconds, unsigned long us)
{
    const struct timespec pause = {.tv_sec = (time_t) seconds, .tv_nsec = (long) us * 1000};
    if (seconds == 0 && us == 0)
        sched_yield ();
    else
        nanosleep (&pause, NULL);
}

static void s_between_slices (void)
{
    bool late = false;
    if (!s_running.error)
        s_running.error = s_set_pace (&late);
    if (!late)
        s_sleep (0, s_running.pause_us);
    if (!s_running.error)
        s_running.error = io_error_write_out_all (s_running.files, s_running.checkpoint->count);
    if (!s_running.error)
        s_running.error = s_flush_log (s_running.checkpoint->env, late ? 1 : FLUSHES_MAX);
}

int checkpoint_pause (unsigned long seconds, unsigned long us)
{
    checkpoint_t *self = s_running.checkpoint;
    if (!self || us != s_running.pause_us)
        s_sleep (seconds, us);
    else if (!*self->hurried && self->waiters == 0) {
        checkpoint_release_file_list (self);
        s_between_slices ();
        pthread_mutex_lock (&self->file_list);
    }
    return 0;
}

/*  The pause after each slice that spreads the checkpoint over most of an interval. The number is
 *  odd, unlike those of Berkeley DB's other pauses. */
static db_timeout_t s_pause_us (const checkpoint_t *self, uint64_t now_us)
{
    DB_MPOOL_STAT *cache;
    uint64_t spread_us = (now_us - self->began_us) / 100 * SPREAD_PERCENT, pause_us = PAUSE_US_MIN;
    if (spread_us > SPREAD_US_MAX)
        spread_us = SPREAD_US_MAX;
    s_running.pages_max = 0;
    if (self->env->memp_stat (self->env, &cache, NULL, 0) == 0) {
        s_running.pages_max = cache->st_page_dirty;
        pause_us = spread_us / (cache->st_page_dirty / SLICE_PAGES + 1);
        free (cache);
    }
    if (pause_us < PAUSE_US_MIN)
        pause_us = PAUSE_US_MIN;
    return (db_timeout_t) MIN_OF (pause_us, PAUSE_US_MAX) | 1;
}

static void s_begin (checkpoint_t *self)
{
    assert (self->count <= FILES_MAX);
    for (size_t i = 0; i < self->count; i++) {
        s_running.files[i] = folder_open (self->folder, self->files[i], O_RDONLY);
    }
    s_running.checkpoint = self;
    pthread_mutex_lock (&self->file_list);
}

static void s_end (void)
{
    for (size_t i = 0; i < s_running.checkpoint->count; i++)
        if (s_running.files[i] >= 0)
            close (s_running.files[i]);
    checkpoint_release_file_list (s_running.checkpoint);
    s_running.checkpoint = NULL;
}

int checkpoint_make (checkpoint_t *self, bool hurry)
{
    uint64_t now_us = steady_clock_us ();
    db_timeout_t pause_us = s_pause_us (self, now_us);
    uint64_t logged;
    int error = checkpoint_logged (self, &logged);
    if (error)
        return error;
    s_running.pause_us = hurry ? PAUSE_US_MIN | 1 : pause_us;
    s_running.slice_pages = SLICE_PAGES;
    s_running.pages = 0;
    s_running.flushes_slowly = false;
    s_running.error =
        self->env->set_mp_max_write (self->env, SLICE_PAGES, (db_timeout_t) s_running.pause_us);
    self->began_us = now_us;
    self->attended_us = UINT64_MAX;
    self->began_at += logged;
    s_begin (self);
    /* Without DB_FORCE, Berkeley DB skips this if nothing was logged after the last one ended. */
    error = self->env->txn_checkpoint (self->env, 0, 0, DB_FORCE);
    s_end ();
    self->recovery_at = self->began_at;
    checkpoint_attend (self);
    return error ? error : s_running.error;
}
