/*  kill_store.c - writes numbered keys until it is killed, and prints the acknowledged ones.
 *
 *  kill_store write FOLDER DURABILITY FIRST COMPRESSION
 *      writes keys FIRST, FIRST + 1, ... Prints `recovered US`, and after each commit (with
 *      batch: after its flush) `acked N`, which acknowledges the keys below N.
 *  kill_store read FOLDER NUMBER
 *      checks keys 0 .. NUMBER - 1 and their values, and that later keys have no gap.
 *      Checks that the folder is marked if a record is compressed. Prints `found N M`, where M
 *      frames use a dictionary.
 *
 *  Values differ in size, and a few fill many pages. Most are text. Each batch also changes or
 *  deletes earlier records, so pages are split, joined, freed and reused. Flushes and checkpoints
 *  run in their own threads, as in a node. One compaction follows another, by a copy or in place.
 *  FIRST also chooses the size of the cache, and seeds the pauses of the threads.
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/limits.h"
#include "store/record.h"
#include "store/store.h"
#include "tests/store/frames.h"
#include "tests/store/pauses.h"
#include "tests/store/session.h"
#include "tests/store/visit.h"

constexpr uint64_t VALUE_BYTES_MAX = 40'000;

typedef struct {
    store_t *store;
    pthread_mutex_t lock;
    pthread_cond_t changed;
    uint64_t committed; /* sequence so far */
    uint64_t wanted;    /* sequence that is to be flushed */
    uint64_t flushed;   /* sequence that was */
} syncer_t;

#define CHURNED_KEY "again and again"
#define SLIDING_KEY "in extents"
#define SLIDING_WORDS 1500u
#define SESSION_KEY "packed"
#define DOCUMENT_KEY "a compressed base"
constexpr uint64_t DOCUMENT_BYTES = 20'000;
#define BALLAST_COUNT 8u
#define CHURNED_COUNT 50u /* the newest records stay */

static void s_die (store_t *store, const char *what)
{
    fprintf (stderr, "kill_store: %s: %s\n", what, store ? store_error (store) : "");
    exit (3);
}

static uint64_t s_mix (uint64_t number)
{
    number = (number ^ number >> 30) * 0xbf58476d1ce4e5b9u;
    number = (number ^ number >> 27) * 0x94d049bb133111ebu;
    return number ^ number >> 31;
}

/*  Key `number`, at a random place among the others. */
static bytes_t s_key (uint8_t *data, uint64_t number)
{
    uint64_t spread = s_mix (number);
    memcpy (data, &spread, sizeof spread);
    memcpy (data + sizeof spread, &number, sizeof number);
    return bytes_view (data, 16);
}

static bytes_t s_value (uint8_t *data, uint64_t number)
{
    uint64_t dice = s_mix (number + 1);
    size_t size = dice % 64 == 0 ? dice / 64 % VALUE_BYTES_MAX : dice / 64 % 1500;
    for (size_t i = 0; i < size; i++)
        data[i] = (uint8_t) (dice >> i % 57);
    return bytes_view (data, size);
}

/*  A record in extents. With each number it loses 80 bytes in front, and gains 80 at its end. */
static bytes_t s_sliding (uint8_t *data, uint64_t number)
{
    for (uint64_t i = 0; i < SLIDING_WORDS; i++)
        memcpy (data + 8 * i, &(uint64_t){s_mix (10 * number + i)}, 8);
    record_head (&(stored_t){.flags = RECORD_TYPED}, data);
    data[RECORD_HEADER_BYTES] = 0x92; /* as in each object; other bytes are the store's tags */
    return bytes_view (data, 8 * SLIDING_WORDS);
}

/*  Replaces the value in `data` by its record. */
static bytes_t s_record (uint8_t *data, size_t value_bytes, uint64_t renewals)
{
    buffer_t record;
    buffer_init (&record, VALUE_BYTES_MAX);
    session_record (bytes_view (data, value_bytes), renewals, &record);
    bytes_t result = bytes_view (memcpy (data, record.data, record.size), record.size);
    buffer_clear (&record);
    return result;
}

/*  A packed record. It is renewed seven times, and then gets another value. */
static bytes_t s_session (uint8_t *data, uint64_t number)
{
    return s_record (data, s_value (data, number / 8).size % 2000, number % 8);
}

/*  The value of key `number`. Seven of eight are records of a text. */
static bytes_t s_stored (uint8_t *data, uint64_t number)
{
    bytes_t value = s_value (data, number);
    size_t size = 256 + value.size % (VALUE_BYTES_MAX - 1000);
    return number % 8 == 0 ? value : s_record (data, session_text (data, size, number).size, 0);
}

/*  A large record of a text, which is mostly renewed and sometimes replaced. */
static bytes_t s_document (uint8_t *data, uint64_t number)
{
    return s_record (data, session_text (data, DOCUMENT_BYTES, number / 32).size, number % 32);
}

/*  Each of VISIT_SIZES has a key, and they take turns: each number is the next step of one of
 *  them. */
static bytes_t s_visited_key (uint8_t *data, uint64_t number)
{
    return s_key (data, ~(BALLAST_COUNT + number % VISIT_SIZES_COUNT));
}

static bytes_t s_visited (uint8_t *data, uint64_t number)
{
    uint64_t steps = number / VISIT_SIZES_COUNT;
    return visit_record (data, VISIT_SIZES[number % VISIT_SIZES_COUNT], steps / VISIT_STEPS,
                         (visit_step_t) (steps % VISIT_STEPS));
}

static store_t *s_open (const char *folder, durability_t durability, uint64_t cache_bytes,
                        bool compresses)
{
    char why[LIMIT_SENTENCE_BYTES];
    store_options_t options = {
        .folder = folder,
        .durability = durability,
        .cache_bytes = cache_bytes,
        .page_bytes = 4096,
        .checkpoint_bytes = 1u << 20,
        .compresses = compresses,
    };
    store_t *store = bdb_open (&options, why);
    if (!store) {
        fprintf (stderr, "kill_store: %s\n", why);
        exit (2);
    }
    printf ("recovered %llu\n", (unsigned long long) options.recovery_us);
    fflush (stdout);
    return store;
}

/* ---- write ---- */

static void *s_sync (void *argument)
{
    syncer_t *self = argument;
    for (;;) {
        pthread_mutex_lock (&self->lock);
        while (self->wanted == self->flushed)
            pthread_cond_wait (&self->changed, &self->lock);
        uint64_t wanted = self->wanted;
        pthread_mutex_unlock (&self->lock);
        if (store_flush (self->store))
            s_die (self->store, "flush");
        pthread_mutex_lock (&self->lock);
        self->flushed = wanted;
        pthread_cond_broadcast (&self->changed);
        pthread_mutex_unlock (&self->lock);
    }
    return NULL;
}

/*  Looks after each commit that it sees whether enough was logged. */
static void *s_checkpoint (void *argument)
{
    syncer_t *self = argument;
    for (uint64_t seen = 0;;) {
        pthread_mutex_lock (&self->lock);
        while (self->committed == seen)
            pthread_cond_wait (&self->changed, &self->lock);
        seen = self->committed;
        pthread_mutex_unlock (&self->lock);
        bool done;
        if (store_checkpoint (self->store, false, &done))
            s_die (self->store, "checkpoint");
    }
    return NULL;
}

/*  Tells the threads of a commit, and waits until it is flushed when that is asked for. */
static void s_committed (syncer_t *self, bool flush)
{
    pthread_mutex_lock (&self->lock);
    self->committed = store_sequence (self->store);
    if (flush)
        self->wanted = self->committed;
    pthread_cond_broadcast (&self->changed);
    while (self->flushed < self->wanted)
        pthread_cond_wait (&self->changed, &self->lock);
    pthread_mutex_unlock (&self->lock);
}

/*  In another database, each batch rewrites one record, adds one, and removes an older one. */
static void s_churn (store_t *store, uint64_t number)
{
    uint8_t key[16], value[VALUE_BYTES_MAX];
    bytes_t content = s_value (value, number);
    bytes_t before; /* read first, as a replica does */
    if (store_get (store, STORE_HINTS, bytes_text (CHURNED_KEY), &before) == STORE_FAILED ||
        store_put (store, STORE_HINTS, bytes_text (CHURNED_KEY), content) ||
        store_put (store, STORE_HINTS, s_key (key, number), content) ||
        store_delete (store, STORE_HINTS,
                      s_key (key, number > CHURNED_COUNT ? number - CHURNED_COUNT : 0)) ||
        store_put (store, STORE_HINTS, bytes_text (SLIDING_KEY), s_sliding (value, number)) ||
        store_get (store, STORE_HINTS, bytes_text (SESSION_KEY), &before) == STORE_FAILED ||
        store_put (store, STORE_HINTS, bytes_text (SESSION_KEY), s_session (value, number)))
        s_die (store, "churn");
}

/*  Every other visit begins with a new key, and the others replace a record that may have a
 *  base. */
static void s_visit (store_t *store, uint64_t number)
{
    uint8_t data[16], value[VISIT_MAX_BYTES];
    bytes_t key = s_visited_key (data, number), before;
    bool is_new = number / VISIT_SIZES_COUNT % (2 * VISIT_STEPS) == 0;
    if ((is_new && store_delete (store, STORE_HINTS, key)) ||
        store_get (store, STORE_HINTS, key, &before) == STORE_FAILED ||
        store_put (store, STORE_HINTS, key, s_visited (value, number)))
        s_die (store, "visit");
}

/*  Adds or removes large records, so that a compaction finds free pages before used ones. */
static void s_change_ballast (store_t *store, bool add)
{
    static const uint8_t value[VALUE_BYTES_MAX];
    for (uint64_t i = 0; i < BALLAST_COUNT; i++) {
        uint8_t data[16];
        bytes_t key = s_key (data, ~i);
        if (add ? store_put (store, STORE_HINTS, key, bytes_view (value, sizeof value))
                : store_delete (store, STORE_HINTS, key))
            s_die (store, "ballast");
    }
}

/*  No crash and no concurrent write may look like damage. */
static void s_scrub (store_t *store, store_scrub_t *job)
{
    if (job->ended)
        *job = (store_scrub_t){0};
    if (store_scrub (store, job) || job->mended > 0)
        s_die (store, "scrub");
}

/*  Some slices of a compaction. With very many live bytes, no disk has room for a copy. */
static void s_compact (store_t *store, store_compaction_t *job, uint64_t number)
{
    uint64_t dice = s_mix (number + 3);
    for (uint64_t i = 0; i < dice % 8; i++) {
        if (job->ended) {
            *job = (store_compaction_t){.database = dice & 8 ? STORE_DATA : STORE_HINTS,
                                        .live_bytes = dice & 16 ? UINT64_C (1) << 62 : 0};
            s_change_ballast (store, job->database == STORE_DATA);
        }
        int rc = store_compact (store, job);
        if (rc == STORE_COLD) { /* The kernel has dropped a page from its cache. */
            store_forget_noted (store);
            store_set_blocking (store, true);
            rc = store_compact (store, job);
            store_set_blocking (store, false);
        }
        if (rc != STORE_OK || job->status == STATUS_INTERNAL)
            s_die (store, rc != STORE_OK ? "compact" : job->why);
    }
}

static void s_write (const char *folder, durability_t durability, uint64_t number, bool compresses)
{
    syncer_t syncer = {.lock = PTHREAD_MUTEX_INITIALIZER, .changed = PTHREAD_COND_INITIALIZER};
    pthread_t threads[2];
    /* Half of the runs have the small cache, with which pages are written at any time. */
    uint64_t cache_bytes = (uint64_t[]) PAUSES_CACHES[s_mix (number + 4) % 4 % 3];
    store_t *store = syncer.store = s_open (folder, durability, cache_bytes, compresses);
    pauses_begin (number);
    if (pthread_create (&threads[0], NULL, s_sync, &syncer) ||
        pthread_create (&threads[1], NULL, s_checkpoint, &syncer))
        s_die (store, "thread");
    store_compaction_t job = {.ended = true};
    store_scrub_t scrub = {0};
    for (;;) {
        uint64_t end = number + 1 + s_mix (number + 2) % 20;
        uint8_t key[16], value[VALUE_BYTES_MAX];
        if (store_put (store, STORE_DATA, bytes_text (DOCUMENT_KEY), s_document (value, end)))
            s_die (store, "put");
        for (; number < end; number++) {
            if (store_put (store, STORE_DATA, s_key (key, number), s_stored (value, number)))
                s_die (store, "put");
            s_churn (store, number);
            s_visit (store, number);
        }
        if (store_commit (store))
            s_die (store, "commit");
        s_committed (&syncer, durability == DURABILITY_BATCH);
        printf ("acked %llu\n", (unsigned long long) number);
        fflush (stdout);
        s_compact (store, &job, number);
        s_scrub (store, &scrub);
    }
}

/* ---- read ---- */

/*  Whether key `number` is there; a wrong value ends the program. */
static bool s_holds (store_t *store, uint64_t number)
{
    uint8_t key[16], value[VALUE_BYTES_MAX];
    bytes_t found;
    int result = store_get (store, STORE_DATA, s_key (key, number), &found);
    if (result == STORE_FAILED)
        s_die (store, "get");
    if (result == STORE_OK && !bytes_equal (found, s_stored (value, number))) {
        fprintf (stderr, "kill_store: key %llu has a wrong value\n", (unsigned long long) number);
        exit (1);
    }
    return result == STORE_OK;
}

static bool s_count (void *argument, bytes_t key, bytes_t value)
{
    (void) key;
    (void) value;
    ++*(uint64_t *) argument;
    return true;
}

/*  The record that each batch writes again is that of the last batch. The newest records are
 *  whole, though they reuse the cells of deleted ones. */
static void s_check_churned (store_t *store, uint64_t number)
{
    uint8_t key[16], value[VALUE_BYTES_MAX];
    bytes_t found;
    if (store_get (store, STORE_HINTS, bytes_text (CHURNED_KEY), &found) == STORE_FAILED)
        s_die (store, "get");
    if (number > 0 &&
        (!bytes_equal (found, s_value (value, number - 1)) ||
         store_get (store, STORE_HINTS, bytes_text (SLIDING_KEY), &found) != STORE_OK ||
         !bytes_equal (found, s_sliding (value, number - 1)) ||
         store_get (store, STORE_HINTS, bytes_text (SESSION_KEY), &found) != STORE_OK ||
         !bytes_equal (found, s_session (value, number - 1)) ||
         store_get (store, STORE_DATA, bytes_text (DOCUMENT_KEY), &found) != STORE_OK ||
         !bytes_equal (found, s_document (value, number)))) {
        fprintf (stderr, "kill_store: the rewritten record is not that of the last batch\n");
        exit (1);
    }
    for (uint64_t i = number > CHURNED_COUNT ? number - CHURNED_COUNT : 1; i < number; i++)
        if (store_get (store, STORE_HINTS, s_key (key, i), &found) != STORE_OK ||
            !bytes_equal (found, s_value (value, i))) {
            fprintf (stderr, "kill_store: hint %llu is lost or wrong\n", (unsigned long long) i);
            exit (1);
        }
}

static void s_check_visited (store_t *store, uint64_t number)
{
    uint8_t key[16], value[VISIT_MAX_BYTES];
    bytes_t found;
    for (uint64_t i = number > VISIT_SIZES_COUNT ? number - VISIT_SIZES_COUNT : 0; i < number; i++)
        if (store_get (store, STORE_HINTS, s_visited_key (key, i), &found) != STORE_OK ||
            !bytes_equal (found, s_visited (value, i))) {
            fprintf (stderr, "kill_store: the record of %zu bytes is lost or wrong\n",
                     VISIT_SIZES[i % VISIT_SIZES_COUNT]);
            exit (1);
        }
}

static void s_read (const char *folder, uint64_t acked)
{
    store_t *store = s_open (folder, DURABILITY_BATCH, 1u << 20, false);
    uint64_t number = 0, all = 0;
    store_set_blocking (store, true);
    for (store_scrub_t scrub = {0}; !scrub.ended;)
        s_scrub (store, &scrub);
    while (s_holds (store, number))
        number++;
    if (number < acked) {
        fprintf (stderr, "kill_store: key %llu of %llu is lost\n", (unsigned long long) number,
                 (unsigned long long) acked);
        exit (1);
    }
    if (store_scan (store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_count, &all) ||
        store_scan (store, STORE_HINTS, (bytes_t){0}, (bytes_t){0}, 0, s_count, &(uint64_t){0}))
        s_die (store, "scan");
    s_check_churned (store, number);
    s_check_visited (store, number);
    if (all != number + (number > 0)) { /* with DOCUMENT_KEY */
        fprintf (stderr, "kill_store: %llu keys without a gap, but %llu in all\n",
                 (unsigned long long) number, (unsigned long long) all);
        exit (1);
    }
    frames_t frames = frames_find (folder);
    if (frames.count > 0 && !frames_are_marked (store)) {
        fprintf (stderr, "kill_store: %u compressed records lack the mark\n", frames.count);
        exit (1);
    }
    printf ("found %llu %u\n", (unsigned long long) number, frames.with_dictionary);
    store_destroy (&store);
}

int main (int count, char **words)
{
    static const char *const durabilities[] = {
        [DURABILITY_BATCH] = "batch",
        [DURABILITY_PERIODIC] = "periodic",
        [DURABILITY_NONE] = "none",
    };
    if (count == 4 && strcmp (words[1], "read") == 0) {
        s_read (words[2], strtoull (words[3], NULL, 10));
        return 0;
    }
    for (int i = 0; count == 6 && strcmp (words[1], "write") == 0 && i < 3; i++)
        if (strcmp (words[3], durabilities[i]) == 0)
            s_write (words[2], (durability_t) i, strtoull (words[4], NULL, 10),
                     strcmp (words[5], "zstd") == 0);
    fprintf (stderr,
             "usage: kill_store write FOLDER DURABILITY FIRST none|zstd | read FOLDER NUMBER\n");
    return 2;
}
