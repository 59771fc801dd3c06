/*  compaction.c - see compaction.h. */
#include "compaction.h"

#include <stdio.h>
#include <string.h>

#include "disk_space.h"

#define LOOK_US 2000000u        /* between two looks at the size of the records */
#define SLOW_SHARE 16u          /* deletes have slowed down if a look finds less than this gone */
#define WASTE_BYTES (16u << 20) /* less is not worth a compaction ... */
#define FULL_BYTES (1u << 20)   /* ... unless the disk is full */

static uint64_t s_live_bytes (const replica_t *self, store_database_t database)
{
    const records_t *records = &self->records;
    if (database == STORE_HINTS)
        return self->hints.bytes;
    return records->bytes + records->key_bytes +
           (records->keys + records->tombstones) * RECORD_KEY_PREFIX_BYTES;
}

static uint64_t s_file_bytes (const replica_t *self)
{
    return store_size (self->store, STORE_DATA) + store_size (self->store, STORE_HINTS);
}

static bool s_is_counted (const replica_t *self)
{
    return self->records.counted && self->hints.counted;
}

static bool s_is_running (const compaction_t *compaction)
{
    return compaction->working || compaction->wanted[STORE_DATA] || compaction->wanted[STORE_HINTS];
}

static void s_want (replica_t *self, store_database_t database)
{
    compaction_t *compaction = &self->compaction;
    if (!s_is_running (compaction)) {
        compaction->before_bytes = s_file_bytes (self);
        compaction->began_us = self->now_us;
        compaction->job = (store_compaction_t){.status = STATUS_OK};
    }
    compaction->wanted[database] = true;
}

void compaction_consider (replica_t *self)
{
    compaction_t *compaction = &self->compaction;
    for (store_database_t i = STORE_DATA; i <= STORE_HINTS; i++)
        if (s_live_bytes (self, i) > compaction->peak_bytes[i])
            compaction->peak_bytes[i] = s_live_bytes (self, i);
    if (self->now_us < compaction->look_us || !s_is_counted (self))
        return;
    bool first = compaction->look_us == 0, running = s_is_running (compaction);
    compaction->look_us = self->now_us + LOOK_US;
    for (store_database_t i = STORE_DATA; i <= STORE_HINTS; i++) {
        uint64_t live = s_live_bytes (self, i), file = store_size (self->store, i);
        uint64_t *peak = &compaction->peak_bytes[i];
        bool slow = live + live / SLOW_SHARE >= compaction->live_bytes[i];
        bool delivers = i == STORE_HINTS && live < compaction->live_bytes[i];
        compaction->live_bytes[i] = live;
        if (first && file / 2 > *peak) /* an earlier process has deleted much */
            *peak = file / 2;
        bool halved = live < *peak / 2 && file >= 2 * live + WASTE_BYTES;
        bool needed = self->read_only && file > live && *peak - live >= FULL_BYTES;
        if (slow && !running && ((halved && !delivers) || needed))
            s_want (self, i);
    }
}

/*  The share of the work that is done. Hints are few, and count as nothing. */
static uint8_t s_percent (const compaction_t *compaction)
{
    const store_compaction_t *job = &compaction->job;
    if (!s_is_running (compaction))
        return 100;
    if (compaction->wanted[STORE_DATA] || job->database != STORE_DATA)
        return 0;
    uint64_t percent = job->done_bytes * 100 / (job->live_bytes + 1);
    return percent < 99 ? (uint8_t) percent : 99;
}

void compaction_delegated (replica_t *self, const message_t *message, effects_t *effects)
{
    compaction_t *compaction = &self->compaction;
    if (!message->delegated.watch && !(compaction->asked && s_is_running (compaction))) {
        s_want (self, STORE_DATA);
        s_want (self, STORE_HINTS);
        compaction->asked = true;
    }
    message_t *answer = message_new (MESSAGE_delegated_reply);
    delegated_reply_t *reply = &answer->delegated_reply;
    const char *why = "";
    reply->request = message->delegated.request;
    reply->bytes = s_file_bytes (self);
    reply->before = compaction->before_bytes;
    reply->percent = s_percent (compaction);
    if (!compaction->asked) {
        reply->status = STATUS_BAD_REQUEST;
        why = "no compaction was requested since this node started; start one with `compact`";
    } else if (!s_is_running (compaction)) {
        reply->status = (uint8_t) compaction->job.status;
        why = compaction->job.why;
    }
    reply->message = bytes_copy (why, strlen (why));
    effects_send (effects, message->from, &answer);
}

uint64_t compaction_due_us (const replica_t *self)
{
    return s_is_running (&self->compaction) && s_is_counted (self) ? self->compaction.due_us
                                                                   : UINT64_MAX;
}

static void s_tell_end (const replica_t *self, uint64_t wall_ms, effects_t *effects)
{
    const compaction_t *compaction = &self->compaction;
    bool done = compaction->job.status == STATUS_OK;
    char text[LIMIT_SENTENCE_BYTES];
    if (done)
        snprintf (text, sizeof text,
                  "the databases are compacted from %llu MB to %llu MB; it took %llu ms",
                  (unsigned long long) (compaction->before_bytes >> 20),
                  (unsigned long long) (s_file_bytes (self) >> 20),
                  (unsigned long long) ((self->now_us - compaction->began_us) / 1000));
    else
        snprintf (text, sizeof text, "the compaction is incomplete: %.900s", compaction->job.why);
    disk_space_announce (self, done ? LEVEL_NOTICE : LEVEL_WARNING, "compaction", text, wall_ms,
                         effects);
}

int compaction_walk (replica_t *self, uint64_t wall_ms, effects_t *effects)
{
    compaction_t *compaction = &self->compaction;
    store_compaction_t *job = &compaction->job;
    if (!compaction
             ->working) { /* hints first: their space may be needed for the copy of the data */
        job->database = compaction->wanted[STORE_HINTS] ? STORE_HINTS : STORE_DATA;
        job->live_bytes = compaction->peak_bytes[job->database] =
            s_live_bytes (self, job->database);
        job->done_bytes = 0;
        compaction->wanted[job->database] = false;
    }
    int rc = store_compact (self->store, job);
    compaction->working = !job->ended;
    compaction->due_us = self->now_us + job->pause_us;
    budget_spend (&self->budget, ACCOUNT_COMPACTION, job->took_us, self->now_us);
    if (rc == STORE_OK && !s_is_running (compaction))
        s_tell_end (self, wall_ms, effects);
    return rc;
}
