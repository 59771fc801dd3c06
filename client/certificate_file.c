/*  certificate_file.c - reads a certificate file; see cartwheel.h. */
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "cartwheel.h"
#include "messages/certificate.h"
#include "messages/secret_text.h"
#include "process.h"

static_assert (CW_KEY_BYTES == LIMIT_PUBLIC_KEY_BYTES, "the public name of one number");

int cw_read_certificate (cw_certificate_t *certificate, const char *file, bool own, char *why,
                         size_t size)
{
    PROCESS_DEFER_CANCEL;
    certificate_t found;
    bool shared = false;
    char secret[PATH_MAX + sizeof "_secret"]; /* A path that is cut off is still too long. */
    snprintf (secret, sizeof secret, "%s_secret", file);
    int rc = own ? certificate_load (secret, &found, &shared) : -1;
    if (!own || (rc != 0 && errno == ENOENT))
        rc = certificate_load (file, &found, &shared);
    shared = shared && own;
    if (rc != 0 && secret_text_is_in (bytes_text (file)))
        snprintf (why, size, "a certificate's file is needed; " SECRET_TEXT_ADVICE);
    else if (rc != 0)
        snprintf (why, size, "%s: %s; `cartwheel keygen` makes certificates", file,
                  errno == EINVAL ? "not a certificate file" : strerror (errno));
    else if (own && !found.has_secret_key)
        snprintf (why, size,
                  "%s has no secret key, and %s_secret is missing; keep both files from `cartwheel "
                  "keygen` in one directory",
                  file, file);
    else if (shared)
        snprintf (why, size, "%s: others may read the secret key; run chmod 600 on its file", file);
    if (rc != 0 || (own && !found.has_secret_key) || shared)
        return -1;
    memcpy (certificate->public_key, found.public_key, CW_KEY_BYTES);
    memcpy (certificate->secret_key, found.secret_key, CW_KEY_BYTES);
    return 0;
}
