/*  scrub.c - see scrub.h. */
#include "scrub.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "store/bdb/log/log_files.h"
#include "messages/memory.h"
#include "store/bdb/pages/page.h"
#include "space.h"
#include "store/steady_clock.h"
#include "store/folder.h"

#define END_FILE "scrubbed"
constexpr uint64_t SLICE_BYTES = 256 << 10;
#define ALIGNMENT 4096u /* for O_DIRECT */
constexpr uint64_t STACK_BYTES = 512 << 10;

typedef enum { FOUND_SOUND, FOUND_BLANK, FOUND_WRONG } found_t;

/*  One read. Its thread owns it until `done`. */
typedef struct {
    char path[PATH_MAX];
    uint64_t offset;
    uint32_t page_bytes;
    bool opened; /* If the open failed, as when descriptors run out, the read is repeated. */
    uint64_t took_us;
    found_t found[SLICE_BYTES / PAGE_BYTES_MIN];
    uint8_t room[SLICE_BYTES + ALIGNMENT];
    _Atomic bool done;
} slice_t;

struct scrub {
    scrub_source_t source;
    uint64_t sizes[STORE_DATABASES]; /* at the beginning; later pages are new */
    unsigned database;
    uint64_t offset;     /* of the next or running read */
    uint64_t settled_at; /* Changes before this log position were on disk when the read began. */
    bool reading;        /* `slice` has begun, and is not judged yet */
    bool must_join;      /* `thread` is to be joined */
    bool discarded;      /* the running read's result is to be ignored */
    pthread_t thread;
    slice_t slice;
};

/* ---- the reading thread ---- */

/*  Returns the size that was read, or -1 with errno. */
static ssize_t s_read_file (slice_t *slice, uint8_t *data, int flags)
{
    int file = open (slice->path, O_RDONLY | O_CLOEXEC | flags);
    slice->opened = file >= 0;
    if (file < 0)
        return -1;
    ssize_t got = pread (file, data, SLICE_BYTES, (off_t) slice->offset);
    int error = errno;
    close (file);
    errno = error;
    return got;
}

static void *s_read (void *argument)
{
    slice_t *slice = argument;
    uint8_t *data = slice->room + ALIGNMENT - (uintptr_t) slice->room % ALIGNMENT;
    uint64_t began_us = steady_clock_us ();
    ssize_t got = s_read_file (slice, data, O_DIRECT);
    if (got < 0 && errno != EIO) /* Some file systems have no direct reads. */
        got = s_read_file (slice, data, 0);
    slice->took_us = steady_clock_us () - began_us;
    for (size_t size = slice->page_bytes, at = 0; at < SLICE_BYTES; at += size) {
        found_t *found = &slice->found[at / size];
        if (got >= 0 && (at + size > (size_t) got || page_is_blank (data + at)))
            *found = FOUND_BLANK;
        else if (got >= 0 &&
                 page_is_sound (data + at, size, (uint32_t) ((slice->offset + at) / size)))
            *found = FOUND_SOUND;
        else
            *found = FOUND_WRONG;
    }
    slice->done = true;
    return NULL;
}

/*  If no thread can be started, the caller waits for the read. */
static void s_start (scrub_t *self)
{
    const checkpoint_t *pages = self->source.pages;
    DB *db = self->source.databases[self->database];
    slice_t *slice = &self->slice;
    snprintf (slice->path, sizeof slice->path, "%s/%s", pages->folder,
              pages->files[self->database]);
    db->get_pagesize (db, &slice->page_bytes);
    slice->offset = self->offset;
    slice->done = false;
    self->discarded = false;
    self->settled_at = pages->recovery_at;
    pthread_attr_t attributes;
    pthread_attr_init (&attributes);
    pthread_attr_setstacksize (&attributes, STACK_BYTES);
    self->reading = true;
    self->must_join = pthread_create (&self->thread, &attributes, s_read, slice) == 0;
    pthread_attr_destroy (&attributes);
    if (!self->must_join)
        s_read (slice);
}

/* ---- pages that have failed ---- */

/*  In 5.3, DB_MPOOLFILE->get drops the flag DB_MPOOL_DIRTY. The library exports this function,
 *  which its B-trees use, but db.h does not declare it. */
int scrub_dirty (DB_MPOOLFILE *pages, void *page_p, void *thread, DB_TXN *transaction,
                 DB_CACHE_PRIORITY priority, uint32_t flags) __asm__ ("__memp_dirty");

/*  Makes a page dirty, so that it is written again from memory. It skips a page beyond the end of
 *  the database. Returns 0 or an error. */
static int s_rewrite (const scrub_t *self, db_pgno_t number, found_t found, store_scrub_t *job)
{
    DB *db = self->source.databases[self->database];
    DB_MPOOLFILE *pages = db->get_mpf (db);
    uint8_t *page;
    int error = pages->get (pages, &(db_pgno_t){0}, NULL, 0, &page);
    if (error)
        return error;
    bool exists = number <= page_meta_last (page);
    error = pages->put (pages, page, DB_PRIORITY_UNCHANGED, 0);
    if (!error && exists)
        error = pages->get (pages, &number, NULL, 0, &page);
    if (error || !exists)
        return error;
    page_header_t header = page_header (page);
    bool settled = (uint64_t) header.lsn[0] * LOG_FILES_BYTES + header.lsn[1] < self->settled_at;
    job->mended += settled;
    error = scrub_dirty (pages, &page, NULL, NULL, DB_PRIORITY_UNCHANGED, DB_MPOOL_DIRTY);
    if (settled || found == FOUND_WRONG)
        self->source.pages->wanted = true;
    return error ? error : pages->put (pages, page, DB_PRIORITY_UNCHANGED, 0);
}

/*  Joins the reading thread, rewrites the failed pages, and moves on. Returns 0 or an error. */
static int s_finish (scrub_t *self, store_scrub_t *job)
{
    const slice_t *slice = &self->slice;
    if (self->must_join)
        pthread_join (self->thread, NULL);
    self->reading = self->must_join = false;
    job->took_us = slice->took_us;
    if (self->discarded || !slice->opened)
        return 0;
    int error = 0;
    uint64_t size = slice->page_bytes, end = self->sizes[self->database];
    for (size_t i = 0; i < SLICE_BYTES / size && self->offset < end && !error; i++) {
        if (slice->found[i] != FOUND_SOUND)
            error = s_rewrite (self, (db_pgno_t) (self->offset / size), slice->found[i], job);
        self->offset += size;
        job->done_bytes += size;
    }
    if (self->offset >= end) {
        self->database++;
        self->offset = 0;
    }
    return error;
}

/* ---- when the last scrub ended; the file is only a statistic, and is not synced ---- */

uint64_t scrub_last_end (const char *folder)
{
    char text[16];
    folder_load (folder, END_FILE, text, sizeof text);
    return (uint32_t) strtoull (text, NULL, 10);
}

static void s_note_end (const scrub_source_t *source, uint64_t wall_s)
{
    source->store->scrubbed_s = wall_s;
    int file = folder_open (source->pages->folder, END_FILE, O_WRONLY | O_CREAT | O_TRUNC);
    if (file < 0)
        return;
    dprintf (file, "%" PRIu64 "\n", wall_s);
    close (file);
}

/* ---- the steps ---- */

static void s_begin (scrub_t *self, const scrub_source_t *source, store_scrub_t *job)
{
    self->source = *source;
    self->database = 0;
    self->offset = 0;
    self->discarded = true;
    for (int i = 0; i < STORE_DATABASES; i++)
        job->bytes += self->sizes[i] = space_database_bytes (source->databases[i]);
}

int scrub_slice (scrub_t **self_p, const scrub_source_t *source, store_scrub_t *job)
{
    scrub_t *self = *self_p = *self_p ? *self_p : memory_new (1, sizeof *self);
    job->took_us = 0;
    if (job->bytes == 0)
        s_begin (self, source, job);
    if (self->reading && !self->slice.done && !source->store->blocking)
        return 0;
    int error = self->reading ? s_finish (self, job) : 0;
    if (error)
        return error;
    job->ended = self->database == STORE_DATABASES;
    if (job->ended) {
        s_note_end (source, job->wall_ms / 1000);
        scrub_destroy (self_p);
    } else
        s_start (self);
    return 0;
}

void scrub_discard_read (scrub_t *self)
{
    if (self)
        self->discarded = true;
}

void scrub_destroy (scrub_t **self_p)
{
    scrub_t *self = *self_p;
    if (self && self->must_join)
        pthread_join (self->thread, NULL);
    free (self);
    *self_p = NULL;
}
