/*  readers.c - see readers.h. */
#include "readers.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "cachestat.h"
#include "store/steady_clock.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/bdb/pages/page.h"

#define THREADS_MAX 64u /* a disk's queue holds more, so the start of a read does not wait */
constexpr uint64_t STACK_BYTES = 256 << 10;
#define NOTED_MAX 1024u /* pages of a job */
#define NARROW_PAGES 4u /* a job with more is a scan's */
#define WIDE_JOBS 4u    /* that run at once; half as many if the disk has a queue */
/* If a window takes longer, the disk has a queue: the next one is half. */
constexpr uint64_t WINDOW_US = 20'000;
#define RECENT_PAGES_COUNT 8192u
constexpr uint64_t RECENT_US = 500'000; /* the kernel probably keeps a page for so long */
/*  The share of missing pages is a moving mean over about 16. Above the first threshold, a look
 *  before each question costs less than the reads that it spares this thread. Without looks, a page
 *  in memory may go to a reader, so that must be rare. The odd period meets leaves and cells
 *  alike. */
#define MISSES_ALL 1024u
#define MISSES_TO_LOOK (MISSES_ALL / 8)
#define MISSES_TO_GUESS (MISSES_ALL * 3 / 4)
#define ASK_ONE_IN 17u

typedef struct {
    int file; /* a compaction may close it meanwhile; the read is then useless, and harmless */
    uint32_t size;
    uint32_t number;
    read_ahead_t read_ahead;
} wanted_t;

typedef struct job {
    struct job *next;
    uint64_t read_id;
    uint64_t noted_us;
    wanted_t *pages; /* owned */
    size_t count;
} job_t;

typedef struct {
    job_t *first;
    job_t *last;
    unsigned count;
} jobs_t;

/*  A page that a reader has just read. */
typedef struct {
    uint64_t page;     /* file and number */
    uint64_t until_us; /* 0: a reader reads it again */
    bool again;        /* it was gone once, so the next probe waits for it, and meets any error */
} recent_page_t;

typedef enum { ASK_KERNEL, ASK_READERS, ASK_NOBODY } asking_t;
typedef enum { LOOKS_UNTRIED, LOOKS_WORK, LOOKS_FAIL } looks_t; /* by cachestat_has */

struct readers {
    int signal; /* an eventfd; readable while `done` has a job */
    asking_t asking;
    looks_t looks;
    unsigned misses;         /* of MISSES_ALL pages that probes have wanted lately */
    unsigned guesses;        /* that a page is missing */
    read_ahead_t read_ahead; /* of the probe */
    bool missed;             /* the probe has missed a page */
    bool trusting;           /* it is in a chain that a reader has followed */
    job_t noted;
    unsigned under_way; /* narrow jobs that were started and not collected */
    jobs_t collected;   /* from `done` */
    recent_page_t recent_pages[RECENT_PAGES_COUNT]; /* by a hash of the page */
    pthread_t threads[THREADS_MAX];
    unsigned threads_count;
    atomic_uint window;   /* pages */
    atomic_bool has_done; /* `done` has a job */
    atomic_bool ended;
    pthread_mutex_t lock; /* guards the fields below */
    pthread_cond_t work;
    jobs_t narrow;
    jobs_t wide;
    jobs_t done;
    bool waking;        /* An idle thread is signalled, and has not run yet. */
    unsigned idle;      /* threads */
    unsigned busy;      /* threads */
    unsigned busy_wide; /* busy threads with a wide job */
};

/*  Berkeley DB passes only a descriptor to vfs.c, so the thread identifies the probe. */
static thread_local readers_t *s_probing;

static void s_push (jobs_t *jobs, job_t *job)
{
    job->next = NULL;
    *(jobs->count++ > 0 ? &jobs->last->next : &jobs->first) = job;
    jobs->last = job;
}

static job_t *s_pop (jobs_t *jobs)
{
    job_t *job = jobs->count > 0 ? jobs->first : NULL;
    if (job) {
        jobs->first = job->next;
        jobs->count--;
    }
    return job;
}

static void s_job_destroy (job_t *job)
{
    free (job->pages);
    free (job);
}

static bool s_is_wide (const job_t *job)
{
    return job->count > NARROW_PAGES;
}

/*  The caller holds the lock. */
static bool s_has_room_for_wide (const readers_t *self)
{
    return self->busy_wide < (self->window == READERS_WINDOW_PAGES ? WIDE_JOBS : WIDE_JOBS / 2);
}

static off_t s_offset (const wanted_t *page)
{
    return (off_t) page->number * page->size;
}

/* ---- a reader's thread ---- */

/*  A page, and what is read after it. */
typedef struct {
    wanted_t page; /* the next one to read */
    uint32_t first;
    uint32_t previous; /* 0: none */
} chain_t;

static chain_t s_chain (wanted_t page)
{
    return (chain_t){.page = page, .first = page.number};
}

/*  Moves on from the page that has this `data`. Returns false at the end of the chain.
 *
 *  Pages on disk may be older than those in the cache, and their links may form a circle. So the
 *  pages of a value must also link back, and never to the first one. */
static bool s_advance (chain_t *chain, const uint8_t *data)
{
    read_ahead_t *read_ahead = &chain->page.read_ahead;
    page_header_t header = page_header (data);
    bool linked = chain->previous == 0 || header.previous == chain->previous;
    if (header.type == PAGE_FREE && read_ahead->free_pages > 0)
        read_ahead->free_pages--;
    else if (header.type == PAGE_LEAF && chain->previous == 0 &&
             page_free_bytes (data) < read_ahead->room)
        *read_ahead = (read_ahead_t){0};
    else if (header.type != PAGE_OVERFLOW || !read_ahead->value || !linked)
        return false;
    chain->previous = chain->page.number;
    chain->page.number = header.next;
    return header.next != 0 && header.next != chain->first;
}

static void s_start_read (const wanted_t *page)
{
    posix_fadvise (page->file, s_offset (page), page->size, POSIX_FADV_WILLNEED);
}

/*  Waits for the next page. Returns whether the chain has more. Unless it is `alone`, it goes on
 *  while the kernel has the pages, and starts the read of the first missing one. */
static bool s_follow (chain_t *chain, bool alone)
{
    uint8_t data[PAGE_BYTES_MAX];
    const wanted_t *page = &chain->page;
    const struct iovec into = {data, page->size};
    if (pread (page->file, data, page->size, s_offset (page)) != page->size)
        return false;
    while (s_advance (chain, data)) {
        ssize_t got = alone ? 0 : preadv2 (page->file, &into, 1, s_offset (page), RWF_NOWAIT);
        if (got < 0 && errno != EAGAIN) /* the flag is refused, and has started nothing */
            s_start_read (page);
        if (got != page->size)
            return true;
    }
    return false;
}

/*  Follows the chains in turns, so that their reads overlap. */
static void s_follow_all (const readers_t *self, chain_t *chains, size_t count)
{
    while (count > 0 && !self->ended) {
        size_t left = 0;
        for (size_t i = 0; i < count; i++)
            if (s_follow (&chains[i], count == 1))
                chains[left++] = chains[i];
        count = left;
    }
}

/*  The kernel counts two reads of a page as one if they follow each other. A byte from elsewhere in
 *  the file parts this read from the replica's. */
static void s_read_to_keep (const readers_t *self, const wanted_t *pages, size_t count)
{
    uint8_t byte;
    chain_t chains[NARROW_PAGES];
    for (size_t i = 0; i < count; i++)
        chains[i] = s_chain (pages[i]);
    s_follow_all (self, chains, count);
    (void) !pread (pages[count - 1].file, &byte, 1, 0);
}

/*  Whether the kernel has the page. Unlike a read, this does not count as a use of it. */
static bool s_has_arrived (const wanted_t *page, uint8_t *map)
{
    unsigned char present[PAGE_BYTES_MAX / PAGE_BYTES_MIN];
    memset (present, 1, sizeof present);
    return mincore (map + s_offset (page), page->size, present) == 0 &&
           memchr (present, 0, sizeof present) == NULL;
}

/*  Waits for the pages of a scan, and reads as few of them as it can (readers.h). */
static void s_await (const readers_t *self, const wanted_t *pages, size_t count)
{
    chain_t chains[READERS_WINDOW_PAGES];
    size_t bytes = 0, unfinished = 0;
    for (size_t i = 0; i < count; i++)
        if (bytes < (size_t) s_offset (&pages[i]) + pages[i].size)
            bytes = (size_t) s_offset (&pages[i]) + pages[i].size;
    uint8_t *map = mmap (NULL, bytes, PROT_NONE, MAP_SHARED, pages[0].file, 0);
    while (count-- > 0) { /* the last one probably arrives last */
        const wanted_t *page = &pages[count];
        bool goes_on =
            page->read_ahead.value || page->read_ahead.free_pages > 0 || page->read_ahead.room > 0;
        if (goes_on || map == MAP_FAILED || page->file != pages[0].file ||
            !s_has_arrived (page, map)) {
            chains[unfinished] = s_chain (*page);
            unfinished += s_follow (&chains[unfinished], false);
        }
    }
    if (map != MAP_FAILED)
        munmap (map, bytes);
    s_follow_all (self, chains, unfinished);
}

/*  Reads a window at a time. A job that has waited too long is of no use any more. */
static void s_read_job (readers_t *self, const job_t *job)
{
    for (size_t first = 0, end; first < job->count && !self->ended; first = end) {
        unsigned window = self->window;
        uint64_t began_us = steady_clock_us ();
        if (began_us - job->noted_us > LIMIT_PARKED_MS * 1000ull)
            return;
        end = MIN_OF (first + window, job->count);
        for (size_t i = first; i < end && job->count > 1; i++)
            s_start_read (&job->pages[i]);
        if (s_is_wide (job))
            s_await (self, job->pages + first, end - first);
        else
            s_read_to_keep (self, job->pages + first, end - first);
        if (s_is_wide (job) && steady_clock_us () - began_us > WINDOW_US)
            self->window = MAX_OF (window / 2, NARROW_PAGES);
        else if (end - first == window && window < READERS_WINDOW_PAGES)
            self->window = window + 1;
    }
}

/*  The caller holds the lock. tools/daemon/syscall_shim.c would not see an eventfd_write. */
static void s_report (readers_t *self, job_t *job)
{
    const eventfd_t one = 1;
    s_push (&self->done, job);
    if (!atomic_exchange (&self->has_done, true))
        (void) !write (self->signal, &one, sizeof one);
}

/*  Releases the lock, and wakes a reader if a job waits for one. Only one wakes at a time, and it
 *  wakes the next. So a busy replica's thread leaves most of these system calls to the readers. */
static void s_unlock_and_wake (readers_t *self)
{
    bool waits = self->narrow.count > 0 || (self->wide.count > 0 && s_has_room_for_wide (self));
    bool wakes = waits && self->idle > 0 && !self->waking;
    self->waking |= wakes;
    pthread_mutex_unlock (&self->lock);
    if (wakes)
        pthread_cond_signal (&self->work);
}

static void *s_thread (void *argument)
{
    readers_t *self = argument;
    pthread_setname_np (pthread_self (), "reader");
    pthread_mutex_lock (&self->lock);
    while (!self->ended) {
        job_t *job = self->busy_wide == 0 ? s_pop (&self->wide) : NULL; /* scans do not starve */
        job = job ? job : s_pop (&self->narrow);
        if (!job && s_has_room_for_wide (self))
            job = s_pop (&self->wide);
        if (!job) {
            self->idle++;
            pthread_cond_wait (&self->work, &self->lock);
            self->idle--;
            self->waking = false;
            continue;
        }
        self->busy++;
        self->busy_wide += s_is_wide (job);
        s_unlock_and_wake (self);
        s_read_job (self, job);
        pthread_mutex_lock (&self->lock);
        self->busy--;
        self->busy_wide -= s_is_wide (job);
        s_report (self, job);
    }
    pthread_mutex_unlock (&self->lock);
    return NULL;
}

/* ---- probes ---- */

static uint64_t s_page_id (int file, uint32_t number)
{
    return (uint64_t) (file + 1) << 32 | number;
}

static recent_page_t *s_recent_page (readers_t *self, uint64_t page)
{
    return &self->recent_pages[(page * 0x9e3779b97f4a7c15u >> 32) % RECENT_PAGES_COUNT];
}

static void s_note (readers_t *self, wanted_t page)
{
    job_t *job = &self->noted;
    const wanted_t *last = job->count > 0 ? &job->pages[job->count - 1] : NULL;
    if (job->count == NOTED_MAX || (last && last->file == page.file && last->number == page.number))
        return;
    job->pages = memory_grow (job->pages, job->count, sizeof *job->pages);
    job->pages[job->count++] = page;
}

void readers_note (readers_t *self, int file, uint32_t size, uint32_t number)
{
    s_note (self, (wanted_t){.file = file, .size = size, .number = number});
}

size_t readers_noted (const readers_t *self)
{
    return self->noted.count;
}

void readers_forget (readers_t *self)
{
    free (self->noted.pages);
    self->noted = (job_t){0};
}

void readers_probe (readers_t *self, read_ahead_t read_ahead)
{
    self->read_ahead = read_ahead;
    self->missed = self->trusting = false;
    s_probing = self;
}

bool readers_follow_values (bool follows)
{
    bool before = s_probing && s_probing->read_ahead.value;
    if (s_probing)
        s_probing->read_ahead.value = follows;
    return before;
}

bool readers_probed (readers_t *self)
{
    s_probing = NULL;
    return self->missed;
}

bool readers_missed (void)
{
    return s_probing && s_probing->missed;
}

/*  Reads a page if the kernel has it. A file system in memory has all pages. */
static bool s_ask_kernel (readers_t *self, int file, void *page, size_t size, off_t offset)
{
    struct statfs system;
    ssize_t got = preadv2 (file, &(struct iovec){page, size}, 1, offset, RWF_NOWAIT);
    if (got < 0 && (errno == EOPNOTSUPP || errno == ENOSYS || errno == EINVAL || errno == EPERM))
        self->asking =
            fstatfs (file, &system) == 0 && system.f_type == TMPFS_MAGIC ? ASK_NOBODY : ASK_READERS;
    if (got == (ssize_t) size && self->looks == LOOKS_UNTRIED)
        self->looks = cachestat_has (file, offset, size) ? LOOKS_WORK : LOOKS_FAIL;
    return got == (ssize_t) size;
}

/*  Works as s_ask_kernel, but while many pages are missing, it starts few reads. */
static bool s_ask_sparingly (readers_t *self, int file, void *page, size_t size, off_t offset)
{
    bool looks = self->looks == LOOKS_WORK;
    if (!looks && self->misses > MISSES_TO_GUESS && ++self->guesses % ASK_ONE_IN != 0)
        return false;
    bool missing = looks && self->misses > MISSES_TO_LOOK && !cachestat_has (file, offset, size);
    bool found = !missing && s_ask_kernel (self, file, page, size, offset);
    self->misses = (15 * self->misses + (found ? 0 : MISSES_ALL)) / 16;
    return found;
}

ssize_t readers_pread (int file, void *page, size_t size, off_t offset)
{
    readers_t *self = s_probing;
    if (!self || self->trusting || size < PAGE_BYTES_MIN || size > PAGE_BYTES_MAX)
        return pread (file, page, size, offset);
    uint32_t number = (uint32_t) (offset / (off_t) size);
    uint64_t id = s_page_id (file, number);
    recent_page_t *recent = s_recent_page (self, id);
    bool is_recent = recent->page == id && steady_clock_us () < recent->until_us;
    if (is_recent && (self->asking != ASK_KERNEL || recent->again)) {
        ssize_t got = pread (file, page, size, offset);
        self->trusting = got == (ssize_t) size && self->asking == ASK_READERS &&
                         self->read_ahead.value && page_header (page).type == PAGE_OVERFLOW;
        return got;
    }
    /* Once a job is needed anyway, its reader starts the other reads. */
    bool asks = is_recent || (self->noted.count == 0 && self->under_way < THREADS_MAX);
    if (is_recent && self->looks == LOOKS_WORK && self->misses > MISSES_TO_GUESS)
        asks = cachestat_has (file, offset, size); /* The kernel may have dropped the page. */
    if (self->asking == ASK_KERNEL && asks &&
        (is_recent ? s_ask_kernel : s_ask_sparingly) (self, file, page, size, offset))
        return (ssize_t) size;
    if (self->asking == ASK_NOBODY)
        return pread (file, page, size, offset);
    if (is_recent)
        *recent = (recent_page_t){.page = id, .again = true};
    s_note (self, (wanted_t){file, (uint32_t) size, number, self->read_ahead});
    self->missed = true;
    return -1;
}

/* ---- jobs ---- */

static void s_add_thread (readers_t *self)
{
    pthread_attr_t attributes;
    pthread_attr_init (&attributes);
    pthread_attr_setstacksize (&attributes, STACK_BYTES);
    if (pthread_create (&self->threads[self->threads_count], &attributes, s_thread, self) == 0)
        self->threads_count++;
    pthread_attr_destroy (&attributes);
}

void readers_start (readers_t *self, uint64_t read_id)
{
    job_t *job = memory_new (1, sizeof *job);
    *job = self->noted;
    self->noted = (job_t){0};
    job->read_id = read_id;
    job->noted_us = steady_clock_us ();
    self->under_way += !s_is_wide (job);
    pthread_mutex_lock (&self->lock);
    unsigned wanted = self->busy + self->narrow.count + 1;
    if (self->wide.count > 0 && s_has_room_for_wide (self))
        wanted++;
    if (self->threads_count < wanted && self->threads_count < THREADS_MAX)
        s_add_thread (self);
    if (self->threads_count == 0) /* the caller's next probe waits by itself */
        s_report (self, job);
    else
        s_push (s_is_wide (job) ? &self->wide : &self->narrow, job);
    s_unlock_and_wake (self);
}

bool readers_next (readers_t *self, uint64_t *read_id)
{
    if (self->collected.count == 0 && self->has_done) {
        eventfd_t count;
        pthread_mutex_lock (&self->lock);
        self->collected = self->done;
        self->done = (jobs_t){0};
        self->has_done = false;
        (void) !read (self->signal, &count, sizeof count);
        pthread_mutex_unlock (&self->lock);
    }
    job_t *job = s_pop (&self->collected);
    if (!job)
        return false;
    uint64_t now_us = steady_clock_us ();
    for (size_t i = 0; i < job->count && now_us - job->noted_us <= LIMIT_PARKED_MS * 1000ull; i++) {
        uint64_t id = s_page_id (job->pages[i].file, job->pages[i].number);
        recent_page_t *recent = s_recent_page (self, id);
        bool holds = recent->page == id && (recent->until_us == 0 || now_us < recent->until_us);
        *recent = (recent_page_t){id, now_us + RECENT_US, holds && recent->again};
    }
    self->under_way -= !s_is_wide (job);
    *read_id = job->read_id;
    s_job_destroy (job);
    return true;
}

int readers_signal (const readers_t *self)
{
    return self->signal;
}

readers_t *readers_new (void)
{
    int signal = eventfd (0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (signal < 0)
        return NULL;
    readers_t *self = memory_new (1, sizeof *self);
    self->signal = signal;
    self->window = READERS_WINDOW_PAGES;
    pthread_mutex_init (&self->lock, NULL);
    pthread_cond_init (&self->work, NULL);
    return self;
}

void readers_destroy (readers_t **self_p)
{
    readers_t *self = *self_p;
    if (!self)
        return;
    pthread_mutex_lock (&self->lock);
    self->ended = true;
    pthread_mutex_unlock (&self->lock);
    pthread_cond_broadcast (&self->work);
    for (unsigned i = 0; i < self->threads_count; i++)
        pthread_join (self->threads[i], NULL);
    jobs_t *const lists[] = {&self->narrow, &self->wide, &self->done, &self->collected};
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++)
        for (job_t *job; (job = s_pop (lists[i]));)
            s_job_destroy (job);
    readers_forget (self);
    close (self->signal);
    pthread_cond_destroy (&self->work);
    pthread_mutex_destroy (&self->lock);
    free (self);
    *self_p = NULL;
}
