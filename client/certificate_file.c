/*  certificate_file.c - reads a certificate file; see cartwheel.h. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cartwheel.h"
#include "messages/certificate.h"
#include "messages/memory.h"

_Static_assert(CW_KEY_BYTES == LIMIT_PUBLIC_KEY_BYTES, "the public name of one number");

/*  Returns 0, or -1 with errno. EINVAL: the file is not a certificate. */
static int s_read (const char *path, certificate_t *certificate, mode_t *mode)
{
    char text[CERTIFICATE_BYTES];
    struct stat status;
    int fd = open (path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return -1;
    ssize_t size = fstat (fd, &status) == 0 ? read (fd, text, sizeof text) : -1;
    int error = errno;
    close (fd);
    errno = size < 0 ? error : EINVAL;
    if (size < 0)
        return -1;
    *mode = status.st_mode;
    return certificate_parse (bytes_view (text, (size_t) size), certificate);
}

/*  Like s_read, for FILE_secret. */
static int s_read_secret (const char *file, certificate_t *certificate, mode_t *mode)
{
    size_t size = strlen (file) + sizeof "_secret";
    char *path = memory_new (size, 1);
    snprintf (path, size, "%s_secret", file);
    int rc = s_read (path, certificate, mode);
    int error = errno;
    free (path);
    errno = error;
    return rc;
}

int cw_read_certificate (cw_certificate_t *certificate, const char *file, bool own, char *why,
                         size_t size)
{
    certificate_t found;
    mode_t mode = 0;
    int rc = own ? s_read_secret (file, &found, &mode) : -1;
    if (!own || (rc != 0 && errno == ENOENT))
        rc = s_read (file, &found, &mode);
    bool shared = own && (mode & (S_IRWXG | S_IRWXO));
    if (rc != 0)
        snprintf (why, size, "%s: %s; `cartwheel keygen` makes certificates", file,
                  errno == EINVAL ? "not a certificate file" : strerror (errno));
    else if (own && !found.secret)
        snprintf (
            why, size,
            "%s: there is no secret key in it, and no %s_secret beside it; keep the two files "
            "of `cartwheel keygen` side by side",
            file, file);
    else if (shared)
        snprintf (why, size, "%s: others may read the secret key; chmod 600 the file that it is in",
                  file);
    if (rc != 0 || (own && !found.secret) || shared)
        return -1;
    memcpy (certificate->public_key, found.public_key, CW_KEY_BYTES);
    memcpy (certificate->secret_key, found.secret_key, CW_KEY_BYTES);
    return 0;
}
