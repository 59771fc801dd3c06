/*  certificate.h - parses CURVE certificates as CZMQ's zcert writes them, and keys as text (Z85,
 *  ZeroMQ RFC 32). The client library links neither CZMQ nor libzmq, which could do that.
 *
 *      curve
 *          public-key = "40 characters"
 *          secret-key = "40 characters"        only in the secret file
 */
#ifndef CARTWHEEL_CERTIFICATE_H
#define CARTWHEEL_CERTIFICATE_H

#include "bytes.h"
#include "limits.h"

#define CERTIFICATE_KEY_CHARS 40u            /* of a key of LIMIT_PUBLIC_KEY_BYTES */
constexpr uint64_t CERTIFICATE_BYTES = 8192; /* more than any certificate has */

typedef struct {
    uint8_t public_key[LIMIT_PUBLIC_KEY_BYTES];
    uint8_t secret_key[LIMIT_PUBLIC_KEY_BYTES];
    bool has_secret_key;
} certificate_t;

/*  0, or -1 if the text has no public key, or an invalid key. */
int certificate_parse (bytes_t text, certificate_t *self);
/*  Parses a file as certificate_parse does; -1 sets errno, to EINVAL if it is no certificate.
 *  `shared`: the file's mode is wider than docs/operate/security.md allows, so the caller refuses a
 *  secret key in it. */
int certificate_load (const char *path, certificate_t *self, bool *shared);
/*  Reads up to CERTIFICATE_BYTES of a file that may hold a secret, and sets `shared` as
 *  certificate_load does. Returns the number of bytes, or -1 with errno. */
long certificate_read_file (const char *path, char text[CERTIFICATE_BYTES], bool *shared);

/*  The key as text, with a NUL behind it. */
void certificate_encode (const uint8_t key[LIMIT_PUBLIC_KEY_BYTES],
                         char text[CERTIFICATE_KEY_CHARS + 1]);
/*  0, or -1 when this is no key. */
int certificate_decode (bytes_t text, uint8_t key[LIMIT_PUBLIC_KEY_BYTES]);

#endif
