/*  memory_store.c - four ordered maps, and an undo log of the changes that are not durable.
 *
 *  The maps are the visible image. Each change appends its inverse to `changes`. A commit or a
 *  flush only moves a position in that list, whatever the size of the maps. A kill or a power cut
 *  undoes changes from the end of the list.
 *
 *      changes:  [ committed, not flushed | open batch ]
 *                0                  committed          count
 *
 *  The mutex is for a real node on this engine, whose syncer flushes beside the replica's thread.
 */
#include "memory_store.h"

#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "map.h"
#include "messages/memory.h"

/* The log between two checkpoints, as in bdb.c. Here it bounds the undo log. */
constexpr uint64_t CHECKPOINT_BYTES = 48 * 1024 * 1024;

/*  An entry of the undo log. */
typedef struct {
    store_database_t database;
    bool existed;   /* the key had `former`; else it was absent */
    bytes_t key;    /* owned */
    bytes_t former; /* owned, or empty */
} change_t;

typedef struct {
    store_t base;
    durability_t durability;
    map_t maps[STORE_DATABASES];
    uint64_t sequence;   /* commits since open */
    bool fail_commit;    /* faults: the next one fails */
    atomic_bool failed;  /* until the next simulated kill */
    unsigned cold_share; /* memory_store_set_cold_share */
    uint64_t cold_draw;
    uint64_t *reads; /* their ids; those that have ended come first */
    size_t reads_count;
    size_t reads_ended;
    size_t read_pages;    /* of the last one */
    pthread_mutex_t lock; /* guards all below, which a flush in another thread changes */
    bool fail_flush;
    change_t *changes; /* oldest first */
    size_t count;
    size_t capacity;
    size_t committed;   /* changes before this one were committed */
    size_t flushing;    /* a running flush covers the changes before this one */
    uint64_t log_bytes; /* keys and values changed since the last checkpoint */
    uint64_t watermark; /* changes flushed over the life of the durable image */
} memory_store_t;

static const store_vtable_t s_vtable;

static memory_store_t *s_self (store_t *base)
{
    assert (base->vtable == &s_vtable);
    return (memory_store_t *) base;
}

static const memory_store_t *s_self_const (const store_t *base)
{
    assert (base->vtable == &s_vtable);
    return (const memory_store_t *) base;
}

/*  Appends to the undo log; takes ownership of `former`. */
static void s_remember (memory_store_t *self, store_database_t database, bytes_t key, bool existed,
                        bytes_t former, size_t bytes)
{
    pthread_mutex_lock (&self->lock);
    if (self->count == self->capacity) {
        self->capacity = self->capacity ? 2 * self->capacity : 64;
        self->changes = memory_resize (self->changes, self->capacity, sizeof *self->changes);
    }
    self->changes[self->count++] =
        (change_t){database, existed, bytes_copy (key.data, key.size), former};
    self->log_bytes += bytes;
    pthread_mutex_unlock (&self->lock);
}

static int s_get (store_t *base, store_database_t database, bytes_t key, bytes_t *value)
{
    memory_store_t *self = s_self (base);
    *value = (bytes_t){0};
    if (atomic_load (&self->failed))
        return STORE_FAILED;
    const map_node_t *node = map_find (&self->maps[database], key);
    if (!node)
        return STORE_ABSENT;
    *value = bytes_lend (node->value);
    return STORE_OK;
}

static int s_put (store_t *base, store_database_t database, bytes_t key, bytes_t value)
{
    memory_store_t *self = s_self (base);
    if (atomic_load (&self->failed))
        return STORE_FAILED;
    bytes_t former;
    bytes_t copy = bytes_copy (value.data, value.size);
    bool existed = map_put (&self->maps[database], key, copy, &former);
    s_remember (self, database, key, existed, former, key.size + value.size);
    return STORE_OK;
}

static int s_delete (store_t *base, store_database_t database, bytes_t key)
{
    memory_store_t *self = s_self (base);
    if (atomic_load (&self->failed))
        return STORE_FAILED;
    bytes_t former;
    if (map_delete (&self->maps[database], key, &former))
        s_remember (self, database, key, true, former, key.size);
    return STORE_OK;
}

/*  Draws whether a page is cold, in `share` of 1,024 cases (Knuth's generator of MMIX). */
static bool s_is_cold (memory_store_t *self, unsigned share)
{
    if (share == 0)
        return false;
    self->cold_draw = self->cold_draw * 6364136223846793005u + 1442695040888963407u;
    bool cold = self->cold_draw >> 54 < share;
    self->base.noted += cold;
    return cold;
}

static int s_walk (memory_store_t *self, const map_node_t *node, bytes_t end, size_t prefix,
                   unsigned cold_share, store_visit_fn *visit, void *argument)
{
    if (atomic_load (&self->failed))
        return STORE_FAILED;
    for (; node; node = node->next[0], cold_share = (cold_share + 1) / 2) {
        if (s_is_cold (self, cold_share))
            return STORE_COLD;
        if (end.size > 0 && bytes_compare (node->key, end) >= 0)
            break;
        size_t size = node->value.size;
        if (prefix > 0 && size > prefix)
            size = prefix;
        bytes_t key = bytes_lend (node->key);
        if (!visit (argument, key, bytes_view (node->value.data, size)))
            break;
    }
    return STORE_OK;
}

static int s_scan (store_t *base, store_database_t database, bytes_t first, bytes_t end,
                   size_t prefix, store_visit_fn *visit, void *argument)
{
    memory_store_t *self = s_self (base);
    return s_walk (self, map_seek (&self->maps[database], first), end, prefix, 0, visit, argument);
}

static int s_try_scan (store_t *base, store_database_t database, bytes_t first, bytes_t end,
                       size_t prefix, store_visit_fn *visit, void *argument)
{
    memory_store_t *self = s_self (base);
    return s_walk (self, map_seek (&self->maps[database], first), end, prefix, self->cold_share,
                   visit, argument);
}

static int s_probe (store_t *base, store_database_t database, bytes_t key, size_t put_bytes)
{
    memory_store_t *self = s_self (base);
    (void) database;
    (void) key;
    (void) put_bytes;
    if (atomic_load (&self->failed))
        return STORE_FAILED;
    return s_is_cold (self, self->cold_share) ? STORE_COLD : STORE_OK;
}

static void s_read_ahead (store_t *base, const uint64_t *read_id)
{
    memory_store_t *self = s_self (base);
    if (!read_id)
        return;
    self->reads = memory_resize (self->reads, self->reads_count + 1, sizeof *self->reads);
    self->reads[self->reads_count++] = *read_id;
    self->read_pages = base->noted;
}

static bool s_next_read (store_t *base, uint64_t *read_id)
{
    memory_store_t *self = s_self (base);
    if (self->reads_ended == 0)
        return false;
    *read_id = self->reads[--self->reads_ended];
    self->reads[self->reads_ended] = self->reads[--self->reads_count];
    return true;
}

static int s_commit (store_t *base)
{
    memory_store_t *self = s_self (base);
    if (atomic_load (&self->failed))
        return STORE_FAILED;
    if (self->fail_commit) {
        self->fail_commit = false;
        atomic_store (&self->failed, true);
        return STORE_FAILED;
    }
    pthread_mutex_lock (&self->lock);
    if (self->committed < self->count)
        self->sequence++;
    self->committed = self->count;
    pthread_mutex_unlock (&self->lock);
    return STORE_OK;
}

static uint64_t s_sequence (const store_t *base)
{
    return s_self_const (base)->sequence;
}

static const char *s_error (const store_t *base)
{
    if (!atomic_load (&s_self_const (base)->failed))
        return "";
    return "the store in memory was told to fail: restart it";
}

/*  Drops the undo entries before `end`, which are durable. The caller holds the lock. */
static void s_settle (memory_store_t *self, size_t end)
{
    for (size_t i = 0; i < end; i++) {
        bytes_clear (&self->changes[i].key);
        bytes_clear (&self->changes[i].former);
    }
    for (size_t i = end; i < self->count; i++)
        self->changes[i - end] = self->changes[i];
    self->count -= end;
    self->committed -= end;
    self->flushing = self->flushing > end ? self->flushing - end : 0;
}

/*  Makes all commits durable, or only those that the running flush covers. */
static int s_flush_to (memory_store_t *self, bool all)
{
    if (atomic_load (&self->failed))
        return STORE_FAILED;
    pthread_mutex_lock (&self->lock);
    bool fails = self->fail_flush;
    self->fail_flush = false;
    if (fails)
        atomic_store (&self->failed, true);
    else {
        size_t settled = all ? self->committed : self->flushing;
        self->watermark += settled;
        s_settle (self, settled);
    }
    pthread_mutex_unlock (&self->lock);
    return fails ? STORE_FAILED : STORE_OK;
}

static int s_flush (store_t *base)
{
    return s_flush_to (s_self (base), true);
}

static int s_checkpoint (store_t *base, bool force, bool *done)
{
    memory_store_t *self = s_self (base);
    pthread_mutex_lock (&self->lock);
    *done = force || self->log_bytes >= CHECKPOINT_BYTES || store_owes_checkpoint (base);
    if (*done)
        self->log_bytes = 0;
    pthread_mutex_unlock (&self->lock);
    return *done ? s_flush (base) : STORE_OK;
}

static uint64_t s_watermark (const store_t *base)
{
    memory_store_t *self = (memory_store_t *) base; /* for the lock alone */
    pthread_mutex_lock (&self->lock);
    uint64_t watermark = self->watermark;
    pthread_mutex_unlock (&self->lock);
    return watermark;
}

/*  Undoes changes, newest first, until `kept` are left. Only the simulator's thread calls it. */
static void s_take_back (memory_store_t *self, size_t kept)
{
    while (self->count > kept) {
        change_t *change = &self->changes[--self->count];
        bytes_t undone;
        if (change->existed)
            map_put (&self->maps[change->database], change->key, change->former, &undone);
        else
            map_delete (&self->maps[change->database], change->key, &undone);
        bytes_clear (&undone);
        bytes_clear (&change->key);
    }
    self->committed = kept;
}

static void s_clear (memory_store_t *self)
{
    self->committed = self->count;
    s_settle (self, self->count);
    self->watermark = 0;
    for (int i = 0; i < STORE_DATABASES; i++)
        map_clear (&self->maps[i]);
}

static void s_destroy (store_t **base_p)
{
    memory_store_t *self = s_self (*base_p);
    s_clear (self);
    pthread_mutex_destroy (&self->lock);
    free (self->changes);
    free (self->reads);
    free (self);
    *base_p = NULL;
}

static const store_vtable_t s_vtable = {
    .get = s_get,
    .put = s_put,
    .delete = s_delete,
    .scan = s_scan,
    .commit = s_commit,
    .sequence = s_sequence,
    .error = s_error,
    .watermark = s_watermark,
    .probe = s_probe,
    .try_scan = s_try_scan,
    .read_ahead = s_read_ahead,
    .next_read = s_next_read,
    .flush = s_flush,
    .checkpoint = s_checkpoint,
    .destroy = s_destroy,
};

store_t *memory_store_new (durability_t durability)
{
    memory_store_t *self = memory_new (1, sizeof *self);
    self->base.vtable = &s_vtable;
    self->durability = durability;
    pthread_mutex_init (&self->lock, NULL);
    for (int i = 0; i < STORE_DATABASES; i++)
        map_init (&self->maps[i]);
    return &self->base;
}

/*  Resets the state as a new process would find it. */
static void s_reopen (memory_store_t *self)
{
    self->sequence = 0;
    self->log_bytes = 0;
    self->base.now_us = self->base.asked_us = self->base.saved_us = 0;
    self->flushing = 0;
    self->fail_commit = false;
    self->fail_flush = false;
    atomic_store (&self->failed, false);
}

void memory_store_kill (store_t *base)
{
    memory_store_t *self = s_self (base);
    s_take_back (self, self->durability == DURABILITY_BATCH ? 0 : self->committed);
    s_reopen (self);
}

void memory_store_cut (store_t *base)
{
    memory_store_t *self = s_self (base);
    s_take_back (self, 0);
    s_reopen (self);
}

void memory_store_wipe (store_t *base)
{
    memory_store_t *self = s_self (base);
    s_clear (self);
    s_reopen (self);
}

/*  Fills the empty `self` with the durable image of `other`. */
static void s_copy_durable (memory_store_t *self, const memory_store_t *other)
{
    self->watermark = other->watermark;
    for (int i = 0; i < STORE_DATABASES; i++)
        map_copy (&self->maps[i], &other->maps[i]);
    for (size_t i = other->count; i-- > 0;) {
        const change_t *change = &other->changes[i];
        map_t *map = &self->maps[change->database];
        bytes_t undone, former = bytes_copy (change->former.data, change->former.size);
        if (change->existed)
            map_put (map, change->key, former, &undone);
        else
            map_delete (map, change->key, &undone);
        bytes_clear (&undone);
    }
}

store_t *memory_store_backup (const store_t *base)
{
    const memory_store_t *self = s_self_const (base);
    store_t *backup = memory_store_new (self->durability);
    s_copy_durable (s_self (backup), self);
    return backup;
}

void memory_store_restore (store_t *base, const store_t *backup)
{
    memory_store_t *self = s_self (base);
    s_clear (self);
    s_copy_durable (self, s_self_const (backup));
    s_reopen (self);
}

bool memory_store_is_flushed (const store_t *base, store_database_t database, bytes_t key)
{
    const memory_store_t *self = s_self_const (base);
    for (size_t i = 0; i < self->count; i++)
        if (self->changes[i].database == database && bytes_equal (self->changes[i].key, key))
            return false;
    return true;
}

size_t memory_store_damage (store_t *base, store_database_t database, bytes_t key, uint64_t draw)
{
    map_node_t *node = map_find (&s_self (base)->maps[database], key);
    if (!node || node->value.size == 0)
        return SIZE_MAX;
    size_t place = (size_t) (draw >> 3) % node->value.size;
    node->value.data[place] ^= (uint8_t) (1u << (draw & 7));
    return place;
}

void memory_store_fail_commit (store_t *base)
{
    s_self (base)->fail_commit = true;
}

void memory_store_fail_flush (store_t *base)
{
    s_self (base)->fail_flush = true;
}

void memory_store_clear_faults (store_t *base)
{
    s_self (base)->fail_commit = s_self (base)->fail_flush = false;
}

void memory_store_begin_flush (store_t *base)
{
    memory_store_t *self = s_self (base);
    pthread_mutex_lock (&self->lock);
    self->flushing = self->committed;
    pthread_mutex_unlock (&self->lock);
}

int memory_store_end_flush (store_t *base)
{
    return s_flush_to (s_self (base), false);
}

void memory_store_set_cold_share (store_t *base, unsigned share, uint64_t seed)
{
    s_self (base)->cold_share = share;
    s_self (base)->cold_draw = seed;
}

size_t memory_store_reads (const store_t *base)
{
    return s_self_const (base)->reads_count - s_self_const (base)->reads_ended;
}

size_t memory_store_read_pages (const store_t *base)
{
    return s_self_const (base)->read_pages;
}

void memory_store_end_read (store_t *base, uint64_t draw)
{
    memory_store_t *self = s_self (base);
    uint64_t *first = &self->reads[self->reads_ended];
    uint64_t *drawn = first + draw % memory_store_reads (base), read_id = *drawn;
    *drawn = *first;
    *first = read_id;
    self->reads_ended++;
}
