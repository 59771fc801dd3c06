/*  io_error.h - the first I/O error on a store's files, shared by all threads of that store.
 *
 *  Linux reports a failed write-back once, to one caller; the next sync succeeds. Berkeley DB
 *  repeats a sync for each waiting thread, retries other calls up to 100 times, and ignores some
 *  errors. So each call that writes, syncs, truncates, closes or removes a file passes its result
 *  through io_error_note. After the first error, all such calls fail in all threads.
 */
#ifndef CARTWHEEL_IO_ERROR_H
#define CARTWHEEL_IO_ERROR_H

#include <sys/types.h>

/*  The system calls of one store share this state. It begins zeroed. */
typedef struct {
    _Atomic int first;             /* errno, or 0 */
    struct direct_log *direct_log; /* borrowed; NULL: the store has none (direct_log.h) */
} io_error_t;

/*  Binds this thread to a store. With NULL, no error is kept. Returns the former binding. */
io_error_t *io_error_bind (io_error_t *io_error);
/*  Returns this thread's binding, or NULL. */
const io_error_t *io_error_bound (void);

/*  Records the result of a call, 0 or an errno. Returns the store's first error or 0, which the
 *  call must return in turn. */
int io_error_note (int error);
/*  The store's first error, or 0 if a call may be made. */
int io_error_first (void);

/*  Starts the write-back of a range (size 0: to the end of the file), and with `wait` awaits it.
 *  Returns an errno that the next sync may not repeat, or 0, also if the system lacks the call. The
 *  error is not recorded, because the file may belong to a backup. */
int io_error_write_out (int file, off_t offset, off_t size, bool wait);
/*  Returns such an errno for a write-back that has failed since this descriptor was last asked. It
 *  starts and awaits none. */
int io_error_of_write_back (int file);
/*  Starts the write-back of a store's whole files, except those that are -1, and does not await it.
 *  Records and returns an error as io_error_note does. */
int io_error_write_out_all (const int *files, size_t count);

#endif
