/*  direct_log.c - see direct_log.h. */
#include "direct_log.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "log_ahead.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/bdb/errors/io_error.h"

constexpr int64_t BLOCK_BYTES = LOG_AHEAD_BLOCK_BYTES;
constexpr uint64_t KEPT_BYTES = 1 << 20; /* of a buffer; a larger one is freed after its write */

/*  Memory that is aligned for O_DIRECT. */
typedef struct {
    uint8_t *room; /* owned */
    uint8_t *data; /* its first aligned byte */
    size_t capacity;
} blocks_t;

struct direct_log {
    _Atomic int file;         /* Berkeley DB's descriptor; -1: no file is taken over */
    _Atomic bool has_pending; /* The file lacks bytes that were appended. */
    _Atomic bool refused; /* The file system lacks O_DIRECT, so no further file is taken over. */

    pthread_mutex_t writing; /* guards the next fields, and is held while the disk writes */
    int direct;              /* the same file with O_DIRECT; -1: that has been refused */
    char path[PATH_MAX];
    blocks_t written; /* The disk gets these blocks. */
    off_t zeroed;     /* The file needs no zeros before this offset. */

    pthread_mutex_t appending; /* guards the next fields, and is taken second */
    blocks_t filled;           /* the file's content from the block that has `stored` */
    off_t stored;              /* The bytes before this offset have gone to `written`. */
    off_t end;
};

/* ---- life ---- */

direct_log_t *direct_log_new (void)
{
    direct_log_t *self = memory_new (1, sizeof *self);
    self->file = self->direct = -1;
    pthread_mutex_init (&self->writing, NULL);
    pthread_mutex_init (&self->appending, NULL);
    return self;
}

static void s_close_direct (direct_log_t *self)
{
    if (self->direct >= 0)
        close (self->direct);
    self->direct = -1;
}

void direct_log_destroy (direct_log_t **self_p)
{
    direct_log_t *self = *self_p;
    if (!self)
        return;
    s_close_direct (self); /* A failed environment may leave its files open. */
    pthread_mutex_destroy (&self->writing);
    pthread_mutex_destroy (&self->appending);
    free (self->written.room);
    free (self->filled.room);
    free (self);
    *self_p = NULL;
}

/* ---- buffers ---- */

static off_t s_block_of (off_t offset)
{
    return offset / BLOCK_BYTES * BLOCK_BYTES;
}

/*  Makes room for `size` bytes and the rest of their last block, and keeps the first `used`. */
static void s_reserve (blocks_t *blocks, size_t used, size_t size)
{
    size = roundup (size + 1, BLOCK_BYTES);
    if (size <= blocks->capacity)
        return;
    blocks_t larger = {.capacity = MAX_OF (size, 2 * blocks->capacity)};
    larger.room = memory_resize (NULL, larger.capacity + BLOCK_BYTES, 1);
    larger.data = larger.room + BLOCK_BYTES - (uintptr_t) larger.room % BLOCK_BYTES;
    if (used > 0)
        memcpy (larger.data, blocks->data, used);
    free (blocks->room);
    *blocks = larger;
}

/*  Exchanges the two buffers, so that appends go on while the disk writes. Both then have the last
 *  block, which is written again when it has more bytes. The caller holds both locks. */
static void s_exchange (direct_log_t *self)
{
    blocks_t full = self->filled;
    self->filled = self->written;
    self->written = full;
    s_reserve (&self->filled, 0, 0);
    memcpy (self->filled.data, full.data + (s_block_of (self->end) - s_block_of (self->stored)),
            (size_t) (self->end % BLOCK_BYTES));
    self->stored = self->end;
}

/* ---- writes; the caller holds `writing` ---- */

/*  Some file systems accept O_DIRECT at the open, and refuse it at a write. */
static int s_write (direct_log_t *self, const uint8_t *data, size_t size, off_t offset)
{
    for (size_t done = 0; done < size;) {
        ssize_t written = pwrite (self->direct >= 0 ? self->direct : self->file, data + done,
                                  size - done, offset + (off_t) done);
        if (written > 0)
            done += (size_t) written;
        else if (written < 0 && errno == EINVAL && self->direct >= 0) {
            s_close_direct (self);
            self->refused = true;
        } else if (written == 0 || errno != EINTR)
            return written == 0 ? ENOSPC : errno;
    }
    return 0;
}

/*  Writes the blocks that have the bytes from `from` to `end`, and any zeros ahead of them. One
 *  call does both, so that a flush waits for the disk only once. */
static int s_write_blocks (direct_log_t *self, off_t from, off_t end)
{
    off_t begin = s_block_of (from), until = roundup (end, BLOCK_BYTES);
    if (until > self->zeroed && (size_t) (end - from) <= LOG_AHEAD_WRITE_MAX_BYTES) {
        self->zeroed = roundup (until, LOG_AHEAD_BYTES);
        until = log_ahead_is_allowed (self->path) ? self->zeroed : until;
    }
    size_t used = (size_t) (end - begin), size = (size_t) (until - begin);
    s_reserve (&self->written, used, size);
    memset (self->written.data + used, 0, size - used);
    int error = s_write (self, self->written.data, size, begin);
    if (self->written.capacity > KEPT_BYTES) {
        free (self->written.room);
        self->written = (blocks_t){0};
    }
    return error;
}

static int s_write_out (direct_log_t *self)
{
    int error = io_error_first ();
    if (error || !self->has_pending)
        return error;
    pthread_mutex_lock (&self->appending);
    off_t from = self->stored, end = self->end;
    s_exchange (self);
    pthread_mutex_unlock (&self->appending);
    error = io_error_note (s_write_blocks (self, from, end));
    pthread_mutex_lock (&self->appending);
    self->has_pending = error || self->end > end;
    pthread_mutex_unlock (&self->appending);
    return error;
}

/*  Opens the file for O_DIRECT, and loads its last block. */
static void s_open (direct_log_t *self, int file, const char *path, off_t end)
{
    size_t tail = (size_t) (end % BLOCK_BYTES);
    s_reserve (&self->filled, 0, tail);
    if (pread (file, self->filled.data, tail, s_block_of (end)) != (ssize_t) tail)
        return;
    self->direct = open (path, O_WRONLY | O_DIRECT | O_CLOEXEC);
    if (self->direct < 0) {
        self->refused = errno == EINVAL;
        return;
    }
    snprintf (self->path, sizeof self->path, "%s", path);
    self->zeroed = roundup (end, LOG_AHEAD_BYTES);
    self->stored = self->end = end;
    self->file = file;
}

/* ---- calls of vfs.c ---- */

/*  Returns the direct log of the thread's store, or NULL. */
static direct_log_t *s_own (void)
{
    const io_error_t *bound = io_error_bound ();
    return bound ? bound->direct_log : NULL;
}

direct_log_t *direct_log_of (int file)
{
    direct_log_t *self = s_own ();
    return self && self->file == file ? self : NULL;
}

direct_log_t *direct_log_vacant (void)
{
    direct_log_t *self = s_own ();
    return self && self->file < 0 && !self->refused ? self : NULL;
}

void direct_log_take (direct_log_t *self, int file, const char *path, off_t end)
{
    assert (self->file < 0);
    pthread_mutex_lock (&self->writing);
    s_open (self, file, path, end);
    pthread_mutex_unlock (&self->writing);
}

int direct_log_append (direct_log_t *self, off_t offset, const void *data, size_t size)
{
    int error = io_error_first ();
    if (error || size == 0)
        return error;
    pthread_mutex_lock (&self->appending);
    assert (offset == self->end); /* Berkeley DB writes its log only at the end. */
    size_t used = (size_t) (self->end - s_block_of (self->stored));
    s_reserve (&self->filled, used, used + size);
    memcpy (self->filled.data + used, data, size);
    self->end += (off_t) size;
    self->has_pending = true;
    pthread_mutex_unlock (&self->appending);
    return 0;
}

int direct_log_write_out (direct_log_t *self)
{
    pthread_mutex_lock (&self->writing);
    int error = s_write_out (self);
    pthread_mutex_unlock (&self->writing);
    return error;
}

int direct_log_prepare_read (int file)
{
    direct_log_t *self = s_own ();
    bool waits = self && self->has_pending && (fcntl (file, F_GETFL) & O_ACCMODE) == O_RDONLY;
    return waits ? direct_log_write_out (self) : 0;
}

int direct_log_release (direct_log_t *self)
{
    pthread_mutex_lock (&self->writing);
    int error = s_write_out (self);
    s_close_direct (self);
    self->has_pending = false;
    self->file = -1;
    pthread_mutex_unlock (&self->writing);
    return error;
}
