/*  faildisk.c - an LD_PRELOAD library that makes a disk fail on demand.
 *
 *  CARTWHEEL_FAILDISK_FOLDER names the folder on that disk, and CARTWHEEL_FAILDISK_ORDER a control
 *  file. While that file exists, it lists the calls that fail on files in the folder, followed by
 *  their errno: "fdatasync fsync 5". With the word "once", the first failure removes the control
 *  file. The next call then succeeds, as a second fsync does although the data of the first is
 *  lost. A failed write writes nothing. If CARTWHEEL_FAILDISK_OFFSET is set, a read fails only if it
 *  covers that offset, as on a bad sector. With the word "hang" in place of the errno, a call adds a
 *  line to the control file, waits until that file is gone, and then succeeds. With "slow"
 *  before the number, it adds that line too, and succeeds after so many milliseconds.
 */
#undef _FORTIFY_SOURCE /* it defines some of these functions inline */

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <unistd.h>

constexpr uint64_t ORDER_BYTES = 256;
constexpr uint64_t LOOK_MS = 20;

static void *s_real (const char *name)
{
    void *function = dlsym (RTLD_NEXT, name);
    if (!function)
        abort ();
    return function;
}

/*  Whether the descriptor is of a file in the folder. A name that ends with $ means only itself. */
static bool s_is_there (int descriptor)
{
    char link[64], path[PATH_MAX];
    const char *folder = getenv ("CARTWHEEL_FAILDISK_FOLDER");
    snprintf (link, sizeof link, "/proc/self/fd/%d", descriptor);
    ssize_t size = readlink (link, path, sizeof path - 1);
    if (!folder || size < 0)
        return false;
    path[size] = '\0';
    size_t length = strlen (folder);
    if (length > 0 && folder[length - 1] == '$')
        return (size_t) size == length - 1 && strncmp (path, folder, length - 1) == 0;
    return strncmp (path, folder, length) == 0;
}

static void s_note (const char *order)
{
    int file = open (order, O_WRONLY | O_APPEND | O_CLOEXEC);
    if (file >= 0) {
        dprintf (file, "a call hangs\n");
        close (file);
    }
}

static void s_hang (const char *order)
{
    s_note (order);
    while (access (order, F_OK) == 0)
        poll (NULL, 0, LOOK_MS);
}

/*  The errno that this call is to fail with; 0: none. Leaves errno alone. */
static int s_order (const char *call, int descriptor)
{
    int before = errno, error = 0;
    const char *order = getenv ("CARTWHEEL_FAILDISK_ORDER");
    FILE *file = order && access (order, R_OK) == 0 ? fopen (order, "re") : NULL;
    char words[ORDER_BYTES] = "";
    if (file && fgets (words, sizeof words, file)) {
        bool named = false, once = false, hang = false, slow = false;
        char *rest = NULL;
        for (char *word = strtok_r (words, " \n", &rest); word;
             word = strtok_r (NULL, " \n", &rest)) {
            named = named || strcmp (word, call) == 0;
            once = once || strcmp (word, "once") == 0;
            hang = hang || strcmp (word, "hang") == 0;
            slow = slow || strcmp (word, "slow") == 0;
            error = (int) strtol (word, NULL, 10);
        }
        if (!named || !s_is_there (descriptor))
            error = 0;
        else if (hang)
            s_hang (order);
        else if (slow) {
            s_note (order);
            poll (NULL, 0, error);
            error = 0;
        }
        if (error && once)
            unlink (order);
    }
    if (file)
        fclose (file);
    errno = before;
    return error;
}

static bool s_fails (const char *call, int descriptor)
{
    int error = s_order (call, descriptor);
    if (error)
        errno = error;
    return error != 0;
}

static bool s_covers (off_t offset, size_t size)
{
    const char *bad = getenv ("CARTWHEEL_FAILDISK_OFFSET");
    return !bad || (size_t) (strtoll (bad, NULL, 10) - offset) < size;
}

ssize_t write (int descriptor, const void *data, size_t size)
{
    ssize_t (*real) (int, const void *, size_t);
    *(void **) &real = s_real ("write");
    return s_fails ("write", descriptor) ? -1 : real (descriptor, data, size);
}

ssize_t pwrite (int descriptor, const void *data, size_t size, off_t offset)
{
    ssize_t (*real) (int, const void *, size_t, off_t);
    *(void **) &real = s_real ("pwrite");
    return s_fails ("pwrite", descriptor) ? -1 : real (descriptor, data, size, offset);
}
ssize_t pwrite64 (int, const void *, size_t, off_t) __attribute__ ((alias ("pwrite")));

ssize_t read (int descriptor, void *data, size_t size)
{
    ssize_t (*real) (int, void *, size_t);
    *(void **) &real = s_real ("read");
    bool fails = s_is_there (descriptor) && s_covers (lseek (descriptor, 0, SEEK_CUR), size) &&
                 s_fails ("read", descriptor);
    return fails ? -1 : real (descriptor, data, size);
}

ssize_t pread (int descriptor, void *data, size_t size, off_t offset)
{
    ssize_t (*real) (int, void *, size_t, off_t);
    *(void **) &real = s_real ("pread");
    return s_covers (offset, size) && s_fails ("pread", descriptor)
               ? -1
               : real (descriptor, data, size, offset);
}
ssize_t pread64 (int, void *, size_t, off_t) __attribute__ ((alias ("pread")));

/*  The names of read and pread under _FORTIFY_SOURCE. */
ssize_t __read_chk (int descriptor, void *data, size_t size, size_t room);
ssize_t __read_chk (int descriptor, void *data, size_t size, size_t room)
{
    if (size > room)
        abort ();
    return read (descriptor, data, size);
}

ssize_t __pread_chk (int descriptor, void *data, size_t size, off_t offset, size_t room);
ssize_t __pread_chk (int descriptor, void *data, size_t size, off_t offset, size_t room)
{
    if (size > room)
        abort ();
    return pread (descriptor, data, size, offset);
}
ssize_t __pread64_chk (int, void *, size_t, off_t, size_t) __attribute__ ((alias ("__pread_chk")));

/*  It fails with `pread` too: a sector that cannot be read is not in the page cache. */
ssize_t preadv2 (int descriptor, const struct iovec *parts, int count, off_t offset, int flags)
{
    ssize_t (*real) (int, const struct iovec *, int, off_t, int);
    *(void **) &real = s_real ("preadv2");
    bool fails = s_fails ("preadv2", descriptor) ||
                 (s_covers (offset, parts->iov_len) && s_fails ("pread", descriptor));
    return fails ? -1 : real (descriptor, parts, count, offset, flags);
}
ssize_t preadv64v2 (int, const struct iovec *, int, off_t, int) __attribute__ ((alias ("preadv2")));

int fsync (int descriptor)
{
    int (*real) (int);
    *(void **) &real = s_real ("fsync");
    return s_fails ("fsync", descriptor) ? -1 : real (descriptor);
}

int fdatasync (int descriptor)
{
    int (*real) (int);
    *(void **) &real = s_real ("fdatasync");
    return s_fails ("fdatasync", descriptor) ? -1 : real (descriptor);
}
