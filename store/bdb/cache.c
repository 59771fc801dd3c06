/*  cache.c - see cache.h. */
#include "cache.h"

#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "store/bdb/errors/diagnosis.h"
#include "store/steady_clock.h"
#include "store/host_limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t MB = 1 << 20;

#define BYTES_MIN MB
#define LIMIT_SHARE 4u    /* of the limit: the size, and the memory that growth leaves available */
#define RECOVERY_SHARE 2u /* a recovery leaves more, for what the node allocates next */
#define RESUME_SHARE 8u   /* of the limit: with so much more available, the ballast is dropped */
#define FLOOR_SHARE 64u   /* of the limit: the cache may reach this however little is available */
constexpr uint64_t FLOOR_BYTES_MIN = 4 * MB;
constexpr uint64_t FLOOR_BYTES_MAX = 64 * MB;
constexpr uint64_t PADDED_BYTES = 500 * MB; /* Berkeley DB adds a quarter to a smaller size */

#define INDEX_SHARE 32u /* of the size, for the table of leaf_index.h */
constexpr uint64_t INDEX_BYTES_MAX = 32 * MB;

constexpr uint64_t PAGE_BYTES = 4096;
constexpr uint64_t HEADER_BYTES = 128; /* of a cached page, at most */
constexpr uint64_t BUCKET_BYTES = 72;  /* at most, with the rounding of their number */
#define BUCKETS_MIN 32768u
#define BUCKETS_MAX (1u << 30)
#define CHAIN_PAGES 4u      /* in a bucket, if the present data is cached */
#define CHAIN_PAGES_MAX 16u /* each of them can cost a search 0.25 us */
#define BUCKET_MUTEXES 128u

#define SPARE_MUTEXES 1024u /* beside those for the pages of the present data */
#define FAST_PAGES 1024u    /* a cache that has gained so many since a look grows fast */

constexpr uint64_t BALLAST_BYTES_MIN = 256 << 10; /* more than any page of a database */
constexpr uint64_t BALLAST_BYTES_MAX = 1 << 30;
#define BALLAST_COUNT 256u

constexpr uint64_t PAUSE_US_MIN = 50'000;
constexpr uint64_t PAUSE_US_MAX = 1'000'000;
constexpr uint64_t GROWTH_BYTES_PER_US = 1'000; /* of all nodes together */

struct cache {
    DB_ENV *env;
    io_error_t *io_error;
    char *machine; /* store_options_t; or NULL */
    bool automatic;
    uint64_t bytes;
    uint32_t buckets;
    uint64_t pages;  /* held at the last look; slightly more */
    uint64_t due_us; /* of the next look */
    DB_MPOOLFILE *ballast[BALLAST_COUNT];
    size_t ballast_count;
    uint64_t ballast_bytes; /* of those files */
    pthread_t thread;
    bool started;
    pthread_mutex_t lock; /* guards `stopped` */
    pthread_cond_t stop;
    bool stopped;
};

static uint64_t s_clamp (uint64_t number, uint64_t min, uint64_t max)
{
    return number > max ? max : MAX_OF (number, min);
}

static uint64_t s_less (uint64_t number, uint64_t taken)
{
    return number > taken ? number - taken : 0;
}

/* ---- the size ---- */

static uint64_t s_automatic_bytes (const char *machine, unsigned sharers)
{
    uint64_t limit_bytes = host_limits_memory (machine).limit_bytes / (sharers > 0 ? sharers : 1);
    /* On a strict machine, ballast would count as used memory. */
    return s_clamp (limit_bytes / LIMIT_SHARE, FLOOR_BYTES_MIN,
                    host_limits_strict (machine) ? FLOOR_BYTES_MAX : SIZE_MAX / LIMIT_SHARE);
}

typedef struct {
    uint64_t bytes;
    uint32_t buckets; /* these two only for an automatic cache */
    uint32_t mutexes;
} plan_t;

static plan_t s_plan (const store_options_t *options)
{
    if (options->cache_bytes != STORE_CACHE_AUTO)
        return (plan_t){.bytes = s_clamp (options->cache_bytes, BYTES_MIN, UINT64_MAX)};
    char path[PATH_MAX];
    struct stat status;
    snprintf (path, sizeof path, "%s/%s", options->folder, bdb_file_name (STORE_DATA));
    uint64_t bytes = s_automatic_bytes (options->machine, options->sharers);
    uint64_t data = stat (path, &status) ? 0 : s_clamp ((uint64_t) status.st_size, 0, bytes);
    uint64_t page = options->page_bytes ? options->page_bytes : PAGE_BYTES;
    uint64_t wanted = s_clamp (bytes / page / 2, 0, BUCKETS_MIN);
    wanted = s_clamp (data / page / CHAIN_PAGES, wanted, BUCKETS_MAX);
    uint32_t buckets = 32;
    while (buckets < wanted) /* Berkeley DB takes a prime near a power of two */
        buckets *= 2;
    return (plan_t){.bytes = s_clamp (bytes, 0, (uint64_t) buckets * CHAIN_PAGES_MAX * page),
                    .buckets = buckets,
                    .mutexes = (uint32_t) s_clamp (data / page + SPARE_MUTEXES, 0, INT32_MAX)};
}

uint64_t cache_plan_bytes (const store_options_t *options)
{
    return s_plan (options).bytes;
}

uint64_t cache_bytes (const cache_t *self)
{
    return self->bytes;
}

size_t cache_index_bytes (const cache_t *self)
{
    return (size_t) s_clamp (self->bytes / INDEX_SHARE, 0, INDEX_BYTES_MAX);
}

/*  The part of the size that Berkeley DB gets. */
static uint64_t s_pool_bytes (const cache_t *self)
{
    return self->bytes - cache_index_bytes (self);
}

/* ---- growth; after an error of Berkeley DB, the next look tries again ---- */

typedef struct {
    uint64_t page_bytes;    /* with the header */
    uint64_t ballast_bytes; /* also dropped ballast, which stays until it is evicted */
    uint64_t room_bytes;    /* that the cache has not allocated, at least */
} usage_t;

/*  Sets self->pages too. Counts pages by their mutexes, since a count in the cache reads all of its
 *  buckets. */
static bool s_measure (cache_t *self, usage_t *usage)
{
    DB_MUTEX_STAT *mutexes;
    DB_MPOOL_FSTAT **files;
    if (self->env->mutex_stat (self->env, &mutexes, 0))
        return false;
    *usage = (usage_t){.page_bytes = HEADER_BYTES};
    self->pages = mutexes->st_mutex_inuse;
    free (mutexes);
    if (self->env->memp_stat (self->env, NULL, &files, 0))
        return false;
    for (DB_MPOOL_FSTAT **file = files; file && *file; file++) {
        uint64_t bytes = (*file)->st_pagesize;
        if (bytes >= BALLAST_BYTES_MIN)
            usage->ballast_bytes += bytes;
        else if (usage->page_bytes < bytes + HEADER_BYTES)
            usage->page_bytes = bytes + HEADER_BYTES;
    }
    free (files);
    usage->room_bytes =
        s_less (s_pool_bytes (self), self->pages * usage->page_bytes + usage->ballast_bytes +
                                         (uint64_t) self->buckets * BUCKET_BYTES);
    return true;
}

/*  The page is dirty and has no file to go to, so it is never evicted. */
static bool s_add_ballast (cache_t *self, uint32_t bytes)
{
    DB_MPOOLFILE *file;
    db_pgno_t number;
    void *page;
    if (self->ballast_count == BALLAST_COUNT || self->env->memp_fcreate (self->env, &file, 0))
        return false;
    if (file->set_flags (file, DB_MPOOL_NOFILE, 1) || file->set_clear_len (file, 0) ||
        file->open (file, NULL, 0, 0, bytes) ||
        file->get (file, &number, NULL, DB_MPOOL_NEW, &page) ||
        file->put (file, page, DB_PRIORITY_VERY_HIGH, 0)) {
        file->close (file, 0);
        return false;
    }
    self->ballast[self->ballast_count++] = file;
    self->ballast_bytes += bytes;
    return true;
}

/*  Leaves only the room for a cache of `floor_bytes`. A piece that does not fit would evict three
 *  times its size, and the cache grows meanwhile. So each takes only a part of the room. */
static void s_fill_room (cache_t *self, usage_t *usage, uint64_t floor_bytes)
{
    for (;;) {
        uint64_t kept = s_less (floor_bytes, self->pages * usage->page_bytes);
        uint64_t max = s_less (usage->room_bytes, kept) / 4 * 3;
        uint32_t bytes = BALLAST_BYTES_MAX;
        while (bytes > max)
            bytes /= 2;
        if (bytes < BALLAST_BYTES_MIN || !s_add_ballast (self, bytes) || !s_measure (self, usage))
            return;
    }
}

/*  The pages of a closed temporary file leave the cache when an eviction meets them. */
static void s_drop_ballast (cache_t *self)
{
    for (; self->ballast_count > 0; self->ballast_count--) {
        DB_MPOOLFILE *file = self->ballast[self->ballast_count - 1];
        db_pgno_t number;
        void *page;
        if (file->get (file, &number, NULL, DB_MPOOL_LAST, &page) == 0)
            file->put (file, page, DB_PRIORITY_VERY_LOW, 0);
        file->close (file, 0);
    }
    self->ballast_bytes = 0;
}

/*  Returns the time until the next look: before the nodes can have used what they may. */
static uint64_t s_look (cache_t *self, unsigned left_share)
{
    usage_t usage;
    uint64_t before = self->pages;
    if (!s_measure (self, &usage))
        return PAUSE_US_MAX;
    host_limits_memory_t memory = host_limits_memory (self->machine);
    uint64_t surplus = s_less (memory.available_bytes, memory.limit_bytes / left_share);
    if (surplus == 0)
        s_fill_room (self, &usage,
                     s_clamp (memory.limit_bytes / FLOOR_SHARE, FLOOR_BYTES_MIN, FLOOR_BYTES_MAX));
    else if (surplus >= memory.limit_bytes / RESUME_SHARE)
        s_drop_ballast (self);
    if (self->pages > before + FAST_PAGES)
        return PAUSE_US_MIN;
    if (surplus == 0 && usage.ballast_bytes == self->ballast_bytes) /* there is no room to grow */
        return PAUSE_US_MAX;
    return s_clamp (surplus / GROWTH_BYTES_PER_US, PAUSE_US_MIN, PAUSE_US_MAX);
}

void cache_recovering (cache_t *self)
{
    if (self->automatic && steady_clock_us () >= self->due_us) {
        s_look (self, RECOVERY_SHARE);
        self->due_us = steady_clock_us () + PAUSE_US_MIN;
    }
}

static void *s_run (void *argument)
{
    cache_t *self = argument;
    io_error_bind (self->io_error); /* ballast can evict a dirty page */
    pthread_mutex_lock (&self->lock);
    while (!self->stopped) {
        uint64_t due_us = s_look (self, LIMIT_SHARE) + steady_clock_us ();
        struct timespec due = {(time_t) (due_us / 1000000), (long) (due_us % 1000000) * 1000};
        pthread_cond_timedwait (&self->stop, &self->lock, &due);
    }
    pthread_mutex_unlock (&self->lock);
    return NULL;
}

/* ---- life ---- */

int cache_new (cache_t **self_p, DB_ENV *env, const store_options_t *options, io_error_t *io_error)
{
    cache_t *self = *self_p = memory_new (1, sizeof *self);
    self->env = env;
    self->io_error = io_error;
    self->machine = options->machine ? memory_string (options->machine) : NULL;
    self->automatic = options->cache_bytes == STORE_CACHE_AUTO;
    const plan_t plan = s_plan (options);
    self->bytes = plan.bytes;
    self->buckets = plan.buckets;
    self->due_us = steady_clock_us () + PAUSE_US_MIN;
    uint64_t bytes = s_pool_bytes (self);
    if (self->automatic && bytes < PADDED_BYTES)
        bytes = bytes / 5 * 4;
    int error = env->set_cachesize (env, (uint32_t) (bytes >> 30), bytes & ((1u << 30) - 1), 1);
    if (error || !self->automatic)
        return error;
    /* Berkeley DB would make a mutex for each page that may ever be cached. If it is told how many
     * to make, the hash table gets none unless their number is given too. */
    error = env->mutex_set_init (env, plan.mutexes);
    error = error ? error : env->set_mp_mtxcount (env, BUCKET_MUTEXES);
    return error ? error : env->set_mp_tablesize (env, self->buckets);
}

int cache_start (cache_t *self)
{
    if (!self->automatic)
        return 0;
    pthread_condattr_t steady;
    pthread_condattr_init (&steady);
    pthread_condattr_setclock (&steady, CLOCK_MONOTONIC);
    pthread_cond_init (&self->stop, &steady);
    pthread_condattr_destroy (&steady);
    pthread_mutex_init (&self->lock, NULL);
    int error = pthread_create (&self->thread, NULL, s_run, self);
    self->started = !error;
    if (self->started)
        pthread_setname_np (self->thread, "cache");
    return error ? DIAGNOSIS_THREADS : 0;
}

void cache_stop (cache_t *self)
{
    if (!self || !self->started)
        return;
    pthread_mutex_lock (&self->lock);
    self->stopped = true;
    pthread_cond_signal (&self->stop);
    pthread_mutex_unlock (&self->lock);
    pthread_join (self->thread, NULL);
    pthread_cond_destroy (&self->stop);
    pthread_mutex_destroy (&self->lock);
    self->started = false;
}

void cache_destroy (cache_t **self_p)
{
    cache_t *self = *self_p;
    if (!self)
        return;
    free (self->machine);
    free (self);
    *self_p = NULL;
}
