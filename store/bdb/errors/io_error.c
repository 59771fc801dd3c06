/*  io_error.c - see io_error.h. */
#include "io_error.h"

#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stddef.h>

#define FAR_OFFSET ((off_t) 1 << 62) /* behind the end of any file */

/*  Berkeley DB passes only a descriptor or a path to vfs.c, so the thread identifies the store. */
static thread_local io_error_t *s_bound;

io_error_t *io_error_bind (io_error_t *io_error)
{
    io_error_t *before = s_bound;
    s_bound = io_error;
    return before;
}

const io_error_t *io_error_bound (void)
{
    return s_bound;
}

int io_error_note (int error)
{
    int none = 0;
    if (!s_bound)
        return error;
    if (error)
        atomic_compare_exchange_strong (&s_bound->first, &none, error);
    return atomic_load (&s_bound->first);
}

int io_error_first (void)
{
    return io_error_note (0);
}

static int s_sync_range (int file, off_t offset, off_t size, unsigned flags)
{
    if (sync_file_range (file, offset, size, flags) == 0)
        return 0;
    return errno == EIO || errno == ENOSPC || errno == EDQUOT ? errno : 0;
}

int io_error_of_write_back (int file)
{
    /* A wait reports the errors of the whole file, even if its range has no page. */
    return s_sync_range (file, FAR_OFFSET, 1, SYNC_FILE_RANGE_WAIT_BEFORE);
}

int io_error_write_out (int file, off_t offset, off_t size, bool wait)
{
    unsigned flags = SYNC_FILE_RANGE_WRITE;
    if (wait)
        flags |= SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WAIT_AFTER;
    return s_sync_range (file, offset, size, flags);
}

int io_error_write_out_all (const int *files, size_t count)
{
    int error = 0;
    for (size_t i = 0; i < count && !error; i++)
        if (files[i] >= 0)
            error = io_error_note (io_error_write_out (files[i], 0, 0, false));
    return error;
}
