/*  certificate_load.c - the part of certificate.h that opens a file. */
#include "certificate.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

long certificate_read_file (const char *path, char text[CERTIFICATE_BYTES], bool *shared)
{
    struct stat status;
    int fd = open (path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return -1;
    ssize_t size = fstat (fd, &status) == 0 ? read (fd, text, CERTIFICATE_BYTES) : -1;
    int error = errno;
    close (fd);
    errno = size < 0 ? error : EINVAL;
    if (size < 0)
        return -1;
    /* A file of root may be readable by its group, which is how Kubernetes mounts a Secret. That is
     * not allowed if this process is root and the file is writable: root can then use mode 600. */
    bool lent = status.st_uid == 0 && (geteuid () != 0 || !(status.st_mode & S_IWUSR));
    *shared = (status.st_mode & (lent ? 037 : 077)) != 0;
    return size;
}

int certificate_load (const char *path, certificate_t *self, bool *shared)
{
    char text[CERTIFICATE_BYTES];
    long size = certificate_read_file (path, text, shared);
    return size < 0 ? -1 : certificate_parse (bytes_view (text, (size_t) size), self);
}
