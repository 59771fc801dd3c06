/*  slow_disk.c - a disk in memory that answers each request after a fixed time, many at once.
 *
 *  slow_disk FILE MIB
 *
 *  It mounts itself over FILE, by the kernel's FUSE protocol. A loop device with direct I/O on that
 *  file is then a block device with latency, like a cloud volume. The delay lies below the page
 *  cache, so it is the same for threads, readahead and io_uring, and for any program. All transfers
 *  share 500 MB/s. A quota can limit the requests a second, as that of a cloud volume does.
 *
 *  Each line of standard input is a command (s_take_command). The answer comes once it holds, and
 *  is the number of writes so far. The program ends with its standard input.
 */
#include <fcntl.h>
#include <errno.h>
#include <linux/fuse.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#include "messages/minmax.h"

constexpr uint64_t TRANSFER_BYTES = 1 << 20; /* of one request */
#define WAITING_COUNT 4096u                  /* far more than the queue of a loop device holds */
#define CACHED_COUNT 65536u                  /* writes; a full cache is emptied */
constexpr uint64_t BYTE_NS = 2;
constexpr uint64_t SECOND_NS = 1'000'000'000;
constexpr uint64_t QUOTA_BYTES = 256 << 10;    /* A larger request counts as several. */
constexpr uint64_t QUOTA_SAVED_NS = SECOND_NS; /* Unused quota is saved for so long. */

typedef struct {
    uint64_t due_ns;
    uint64_t unique; /* the kernel's id of the request */
    uint64_t offset;
    uint32_t size;
    bool write;
} job_t;

typedef struct {
    unsigned flushes; /* until it comes; 0: none is planned */
    unsigned piece_bytes;
    unsigned percent;
    unsigned seed;
} cut_t;

typedef struct {
    int fuse;
    uint8_t *bytes;
    uint64_t size;
    uint64_t latency_ns;
    uint64_t request_ns;       /* a second, divided by the quota; 0: there is no quota */
    uint64_t quota_ns;         /* when the quota has paid for all requests so far */
    uint64_t free_ns;          /* when all transfers so far have ended */
    job_t jobs[WAITING_COUNT]; /* a ring, in the order of arrival */
    uint64_t first, end;
    unsigned long long writes;
    uint8_t *durable; /* `bytes` without the cached writes; NULL: there is no cache */
    job_t cached[CACHED_COUNT];
    size_t cached_count;
    cut_t cut;
    bool off;
    uint64_t rejected_from; /* writes that begin in this range fail */
    uint64_t rejected_to;
    uint64_t request[(TRANSFER_BYTES + FUSE_MIN_READ_BUFFER) / 8];
} disk_t;

static uint64_t s_now_ns (void)
{
    struct timespec now;
    clock_gettime (CLOCK_MONOTONIC, &now);
    return (uint64_t) now.tv_sec * SECOND_NS + (uint64_t) now.tv_nsec;
}

static void s_reply (const disk_t *self, uint64_t unique, int error, void *body, size_t size)
{
    struct fuse_out_header head = {(uint32_t) (sizeof head + size), -error, unique};
    const struct iovec parts[] = {{&head, sizeof head}, {body, size}};
    if (writev (self->fuse, parts, 2) < 0 && errno != ENOENT) /* ENOENT: it was interrupted */
        perror ("slow_disk: reply");
}

static void s_finish_first (disk_t *self)
{
    const job_t *job = &self->jobs[self->first++ % WAITING_COUNT];
    struct fuse_write_out written = {.size = job->size};
    if (job->write)
        s_reply (self, job->unique, 0, &written, sizeof written);
    else
        s_reply (self, job->unique, 0, self->bytes + job->offset, job->size);
}

/* ---- the volatile cache ---- */

static uint8_t *s_map (uint64_t size)
{
    void *bytes = mmap (NULL, size, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (bytes != MAP_FAILED)
        return bytes;
    perror ("slow_disk");
    exit (1);
}

/*  Copies the places of the cached writes, and forgets them. */
static void s_empty_cache (disk_t *self, uint8_t *to, const uint8_t *from)
{
    for (const job_t *job = self->cached; job < self->cached + self->cached_count; job++)
        memcpy (to + job->offset, from + job->offset, job->size);
    self->cached_count = 0;
}

static void s_cut_power (disk_t *self)
{
    cut_t *cut = &self->cut;
    for (const job_t *job = self->cached; job < self->cached + self->cached_count; job++)
        for (uint64_t at = job->offset; at + cut->piece_bytes <= job->offset + job->size;
             at += cut->piece_bytes)
            if ((unsigned) rand_r (&cut->seed) % 100 < cut->percent)
                memcpy (self->durable + at, self->bytes + at, cut->piece_bytes);
    s_empty_cache (self, self->bytes, self->durable);
    cut->flushes = 0;
    self->off = true;
}

/*  Returns 0 or an errno. */
static int s_flush (disk_t *self)
{
    if (self->cut.flushes > 0 && --self->cut.flushes == 0)
        s_cut_power (self);
    s_empty_cache (self, self->durable, self->bytes);
    return self->off ? EIO : 0;
}

/* ---- requests ---- */

static uint64_t s_later (uint64_t one_ns, uint64_t other_ns)
{
    return MAX_OF (one_ns, other_ns);
}

/*  Charges a request that arrives now, and returns when the quota lets it begin. */
static uint64_t s_admit (disk_t *self, uint32_t size)
{
    uint64_t now_ns = s_now_ns (), requests = (size + QUOTA_BYTES - 1) / QUOTA_BYTES;
    self->quota_ns =
        s_later (self->quota_ns, now_ns - QUOTA_SAVED_NS) + requests * self->request_ns;
    return s_later (self->quota_ns, now_ns);
}

/*  `data`: of a write; NULL for a read. */
static void s_begin (disk_t *self, job_t job, const void *data)
{
    bool rejected = data && job.offset >= self->rejected_from && job.offset < self->rejected_to;
    if (job.offset + job.size > self->size || self->off || rejected) {
        s_reply (self, job.unique, EIO, NULL, 0);
        return;
    }
    if (self->cached_count == CACHED_COUNT)
        s_empty_cache (self, self->durable, self->bytes);
    if (data != NULL && self->durable)
        self->cached[self->cached_count++] = job;
    if (data != NULL)
        memcpy (self->bytes + job.offset, data, job.size);
    if (self->end - self->first == WAITING_COUNT)
        s_finish_first (self);
    self->free_ns =
        s_later (self->free_ns, s_admit (self, job.size)) + (uint64_t) job.size * BYTE_NS;
    job.due_ns = self->free_ns + self->latency_ns;
    job.write = data != NULL;
    self->writes += job.write;
    self->jobs[self->end++ % WAITING_COUNT] = job;
}

static void s_serve (disk_t *self)
{
    const struct fuse_in_header *head = (const void *) self->request;
    const struct fuse_read_in *in = (const void *) (head + 1);
    const struct fuse_write_in *out = (const void *) (head + 1);
    struct fuse_init_out init = {.major = FUSE_KERNEL_VERSION,
                                 .minor = 31,
                                 .flags = FUSE_ASYNC_READ | FUSE_ASYNC_DIO | FUSE_BIG_WRITES |
                                          FUSE_MAX_PAGES,
                                 .max_background = 1024,
                                 .congestion_threshold = 1024,
                                 .max_write = TRANSFER_BYTES,
                                 .max_pages = TRANSFER_BYTES / 4096};
    struct fuse_attr_out file = {
        .attr_valid = 86400,
        .attr = {.ino = 1, .size = self->size, .mode = S_IFREG | 0600, .nlink = 1}};
    struct fuse_open_out opened = {.open_flags = FOPEN_DIRECT_IO};
    uint64_t unique = head->unique;
    switch (head->opcode) {
    case FUSE_READ:
        s_begin (self, (job_t){.unique = unique, .offset = in->offset, .size = in->size}, NULL);
        break;
    case FUSE_WRITE:
        s_begin (self, (job_t){.unique = unique, .offset = out->offset, .size = out->size},
                 out + 1);
        break;
    case FUSE_INIT: s_reply (self, unique, 0, &init, sizeof init); break;
    case FUSE_GETATTR:
    case FUSE_SETATTR: s_reply (self, unique, 0, &file, sizeof file); break;
    case FUSE_OPEN: s_reply (self, unique, 0, &opened, sizeof opened); break;
    case FUSE_FSYNC: s_reply (self, unique, s_flush (self), NULL, 0); break;
    case FUSE_FLUSH:
    case FUSE_RELEASE: s_reply (self, unique, 0, NULL, 0); break;
    case FUSE_FORGET:
    case FUSE_BATCH_FORGET:
    case FUSE_INTERRUPT: break; /* these have no reply */
    default: s_reply (self, unique, ENOSYS, NULL, 0);
    }
}

static void s_plan_cut (disk_t *self, char *text)
{
    unsigned *numbers[] = {&self->cut.flushes, &self->cut.piece_bytes, &self->cut.percent,
                           &self->cut.seed};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++)
        *numbers[i] = (unsigned) strtoul (text, &text, 10);
    if (self->cut.flushes == 0)
        s_cut_power (self);
}

/*  Returns whether standard input goes on. The commands are:
 *      NUMBER   sets the latency, in us
 *      cache    gives the blank disk a volatile cache, which a flush empties; without one, a write
 *               is durable when it is answered
 *      cut FLUSHES BYTES PERCENT SEED
 *               cuts the power in place of that flush from now on; 0: at once. Each piece of BYTES
 *               in the cache stays by that chance. All further requests fail
 *      on       brings the power back
 *      quota NUMBER
 *               limits the reads and writes a second; 0: no limit. Flushes are free
 *      reject FROM TO
 *               fails the writes that begin between these offsets, until the next such command */
static bool s_take_command (disk_t *self)
{
    char line[64];
    if (fgets (line, sizeof line, stdin) == NULL)
        return false;
    if (strcmp (line, "cache\n") == 0)
        self->durable = s_map (self->size);
    else if (strncmp (line, "cut ", 4) == 0)
        s_plan_cut (self, line + 4);
    else if (strncmp (line, "reject ", 7) == 0) {
        char *rest;
        self->rejected_from = strtoull (line + 7, &rest, 10);
        self->rejected_to = strtoull (rest, NULL, 10);
    } else if (strncmp (line, "quota ", 6) == 0) {
        uint64_t requests = strtoull (line + 6, NULL, 10);
        self->request_ns = requests > 0 ? SECOND_NS / requests : 0;
    } else if (strcmp (line, "on\n") == 0)
        self->off = false;
    else
        self->latency_ns = strtoull (line, NULL, 10) * 1000;
    return printf ("%llu\n", self->writes) >= 0 && fflush (stdout) == 0;
}

static void s_run (disk_t *self)
{
    struct pollfd items[] = {{self->fuse, POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}};
    for (;;) {
        uint64_t now_ns = s_now_ns (), wait_ns = SECOND_NS;
        if (self->first < self->end) {
            uint64_t due_ns = self->jobs[self->first % WAITING_COUNT].due_ns;
            wait_ns = due_ns > now_ns ? due_ns - now_ns : 0;
        }
        const struct timespec wait = {(time_t) (wait_ns / SECOND_NS), (long) (wait_ns % SECOND_NS)};
        if (wait_ns == 0)
            s_finish_first (self);
        else if (read (self->fuse, self->request, sizeof self->request) > 0)
            s_serve (self);
        else if (errno == ENODEV) /* it is unmounted, and no longer open */
            return;
        else if (ppoll (items, 2, &wait, NULL) > 0 && items[1].revents && !s_take_command (self))
            return;
    }
}

int main (int count, char **words)
{
    static disk_t disk;
    char options[96];
    if (count != 3) {
        fprintf (stderr, "slow_disk: FILE MIB\n");
        return 2;
    }
    disk.size = strtoull (words[2], NULL, 10) << 20;
    disk.bytes = s_map (disk.size);
    disk.fuse = open ("/dev/fuse", O_RDWR | O_NONBLOCK);
    snprintf (options, sizeof options, "fd=%d,rootmode=100000,user_id=0,group_id=0,allow_other",
              disk.fuse);
    if (disk.fuse < 0 || mount ("slow_disk", words[1], "fuse", 0, options) != 0) {
        perror ("slow_disk");
        return 1;
    }
    prctl (PR_SET_TIMERSLACK, 1000); /* ns; the default would add 50 us to each request */
    s_run (&disk);
    return 0;
}
