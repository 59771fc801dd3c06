/*  compaction.c - see compaction.h. */
#include "compaction.h"

#include <stdio.h>
#include <string.h>

#include "disk_space.h"
#include "messages/minmax.h"

constexpr uint64_t LOOK_US = 2'000'000; /* between two looks at the size of the records */
#define SLOW_SHARE 16u /* deletes have slowed down if a look finds less than this gone */
constexpr uint64_t WASTE_BYTES = 16 << 20; /* less is not worth a compaction ... */
constexpr uint64_t FULL_BYTES = 1 << 20;   /* ... unless the disk is full */
#define STILL_CLOSED "the way back to 0.14.0 is still closed"

typedef struct {
    status_t status;
    char text[LIMIT_SENTENCE_BYTES]; /* the cause of a failure, or a note; may be empty */
} outcome_t;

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
        compaction->requested = false;
        compaction->was_compressed = store_compression (self->store) != COMPRESSION_NONE;
    }
    compaction->wanted[database] = true;
}

/*  Estimates the bytes that the live records take in their file. The file has had room for the
 *  peak, so compressed records take no more than their share of it. */
static uint64_t s_stored_bytes (const replica_t *self, store_database_t database)
{
    uint64_t live = s_live_bytes (self, database), file = store_size (self->store, database);
    uint64_t peak = self->compaction.peak_bytes[database];
    if (database != STORE_DATA || store_compression (self->store) == COMPRESSION_NONE ||
        file >= peak)
        return live;
    return (uint64_t) ((double) file * (double) live / (double) peak);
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
        /* Unless the store compresses, the copy has expanded records, and must still be smaller. */
        uint64_t stored = s_stored_bytes (self, i);
        uint64_t copy = store_compression (self->store) == COMPRESSION_ZSTD ? stored : live;
        bool halved = live < *peak / 2 && file >= 2 * copy + WASTE_BYTES;
        bool needed = self->read_only && file > stored && *peak - live >= FULL_BYTES;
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
    return (uint8_t) MIN_OF (percent, 99);
}

/*  Returns the result of the last compaction, and what it means for compressed records. */
static outcome_t s_outcome (const replica_t *self)
{
    const compaction_t *compaction = &self->compaction;
    const store_compaction_t *job = &compaction->job;
    compression_t compression = store_compression (self->store);
    const char *closed = compression == COMPRESSION_NONE ? "" : "; " STILL_CLOSED;
    outcome_t outcome = {.status = job->status};
    if (job->status != STATUS_OK)
        snprintf (outcome.text, sizeof outcome.text, "%.800s%s", job->why, closed);
    else if (compression == COMPRESSION_NONE && compaction->was_compressed)
        snprintf (outcome.text, sizeof outcome.text,
                  "no record is compressed any more, so the way back to 0.14.0 is open again");
    else if (compression != COMPRESSION_NONE && job->database == STORE_DATA &&
             job->needed_bytes > 0) {
        bool expands = compression == COMPRESSION_LEFT;
        outcome.status = expands ? STATUS_READ_ONLY : STATUS_OK;
        snprintf (outcome.text, sizeof outcome.text,
                  "data.db was compacted in place, which %s no record and keeps the dictionary%s. "
                  "A copy needs about %llu MB free: make room, and run `cartwheel compact` again",
                  expands ? "expands" : "compresses", closed,
                  (unsigned long long) (job->needed_bytes >> 20));
    } else if (compression == COMPRESSION_ZSTD)
        snprintf (outcome.text, sizeof outcome.text, "store/compression is zstd, so " STILL_CLOSED);
    return outcome;
}

void compaction_delegated (replica_t *self, const message_t *message)
{
    compaction_t *compaction = &self->compaction;
    if (!message->delegated.watch && !(compaction->requested && s_is_running (compaction))) {
        s_want (self, STORE_DATA);
        s_want (self, STORE_HINTS);
        compaction->asked = compaction->requested = true;
    }
    message_t *answer = message_new (MESSAGE_delegated_reply);
    delegated_reply_t *reply = &answer->delegated_reply;
    outcome_t outcome = {.status = STATUS_OK};
    reply->request = message->delegated.request;
    reply->bytes = s_file_bytes (self);
    reply->before = compaction->before_bytes;
    reply->percent = s_percent (compaction);
    reply->compressed = store_compression (self->store) != COMPRESSION_NONE;
    if (!compaction->asked) {
        outcome.status = STATUS_BAD_REQUEST;
        snprintf (outcome.text, sizeof outcome.text,
                  "no compaction was requested since this node started%s; start one with `compact`",
                  reply->compressed ? ", and " STILL_CLOSED : "");
    } else if (!s_is_running (compaction))
        outcome = s_outcome (self);
    reply->status = outcome.status;
    reply->message = bytes_copy (outcome.text, strlen (outcome.text));
    effects_send (EFFECTS (self), message->from, &answer);
}

uint64_t compaction_due_us (const replica_t *self)
{
    return s_is_running (&self->compaction) && s_is_counted (self) ? self->compaction.due_us
                                                                   : UINT64_MAX;
}

static void s_tell_end (replica_t *self, uint64_t wall_ms)
{
    const compaction_t *compaction = &self->compaction;
    const outcome_t outcome = s_outcome (self);
    bool done = outcome.status == STATUS_OK;
    char text[LIMIT_SENTENCE_BYTES];
    if (done)
        snprintf (text, sizeof text,
                  "the databases are compacted from %llu MB to %llu MB; it took %llu ms%s%.800s",
                  (unsigned long long) (compaction->before_bytes >> 20),
                  (unsigned long long) (s_file_bytes (self) >> 20),
                  (unsigned long long) ((self->now_us - compaction->began_us) / 1000),
                  *outcome.text ? "; " : "", outcome.text);
    else
        snprintf (text, sizeof text, "the compaction is incomplete: %.900s", outcome.text);
    disk_space_announce (self, done ? LEVEL_NOTICE : LEVEL_WARNING, "compaction", text, wall_ms);
}

int compaction_walk (replica_t *self, uint64_t wall_ms)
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
        s_tell_end (self, wall_ms);
    return rc;
}
