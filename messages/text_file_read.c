/*  text_file_read.c - the functions of text_file.h that read files, and so are not pure. */
#include "text_file.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

int text_file_drain (int descriptor, buffer_t *content)
{
    uint8_t chunk[16384];
    for (ssize_t got; (got = read (descriptor, chunk, sizeof chunk)) != 0;) {
        if (got < 0 && errno != EINTR)
            return errno;
        if (got > 0 && buffer_append (content, chunk, (size_t) got) != 0)
            return EFBIG;
    }
    return 0;
}

int text_file_read (const char *path, size_t max_bytes, bytes_t *content)
{
    buffer_t buffer;
    buffer_init (&buffer, max_bytes);
    int file = open (path, O_RDONLY | O_CLOEXEC);
    int error = file < 0 ? errno : text_file_drain (file, &buffer);
    if (file >= 0)
        close (file);
    if (error)
        buffer_clear (&buffer);
    *content = buffer_take (&buffer);
    return error;
}
