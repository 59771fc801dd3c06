/*  kernel.h - the system calls of a store, in whose place a test may put its own. */
#ifndef CARTWHEEL_TEST_KERNEL_H
#define CARTWHEEL_TEST_KERNEL_H

#include <sys/types.h>
#include <time.h>

typedef struct {
    bool (*cachestat) (off_t offset); /* NULL: the kernel lacks it. */
    int (*clock_gettime) (clockid_t clock, struct timespec *now);
    void (*fadvise) (off_t offset);
    int (*fdatasync) (int file);
    int (*fsync) (int file);
    int (*ftruncate) (int file, off_t size);
    int (*mincore) (unsigned char *present);
    int (*nanosleep) (const struct timespec *pause);
    ssize_t (*pread) (int file, void *data, size_t size, off_t offset);
    /* With this one, no file system is in memory. */
    ssize_t (*pread_nowait) (int file, void *data, size_t size, off_t offset);
    ssize_t (*pwrite) (int file, const void *data, size_t size, off_t offset);
    int (*sync_file_range) (int file, off_t offset, off_t size, unsigned flags);
    int (*truncate) (const char *path, off_t size);
    int (*unlink) (const char *path);
    ssize_t (*write) (int file, const void *data, size_t size);
} kernel_t;

/*  NULL stands for the kernel's own. A test sets what it needs, for itself: it is a process. */
extern kernel_t kernel;

#endif
