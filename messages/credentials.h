/*  credentials.h - the cluster's secret and users' tokens, as text (docs/security.md).
 *
 *  A secret is `cws1_` and 32 random bytes. All keys of the nodes are derived from it, so a new
 *  node needs nothing else, as in Garage. A token is `cwu1_` and a user_token_t. It has the nodes'
 *  public key, so it authenticates both sides, as in k3s. Both use base64url without padding.
 *
 *  Each `why` has LIMIT_SENTENCE_BYTES, and never quotes the text.
 */
#ifndef CARTWHEEL_CREDENTIALS_H
#define CARTWHEEL_CREDENTIALS_H

#include "certificate.h"
#include "codec.h"

#define SECRET_CHARS 48u
#define SECRET_FILE "cluster.secret"
#define SECRET_VARIABLE "CARTWHEEL_SECRET"
#define SECRET_SPARE 50u  /* the default of security/spare */
#define TOKEN_CHARS 4096u /* at most */
/*  The message of `forbidden` if the token itself is refused. */
#define CREDENTIALS_UNKNOWN "this token is unknown, or was removed; ask an operator for a new one"

typedef enum { SECRET_NONE, SECRET_OPEN, SECRET_FOLDERS, SECRET_KEYS } secret_kind_t;

/*  One line. The keys are set for SECRET_KEYS. */
typedef struct {
    secret_kind_t kind;
    char text[SECRET_CHARS + 1];
    certificate_t node, admin;
    uint8_t row_key[32], cursor_key[64];
} secret_line_t;

/*  The last line, and during a change the one before it. */
typedef struct {
    secret_line_t former, current;
} secrets_t;

typedef struct {
    certificate_t own;
    uint8_t server[LIMIT_PUBLIC_KEY_BYTES];
    char nodes[TOKEN_CHARS]; /* endpoints, separated by spaces */
    uint16_t spare;          /* each is also tried so many ports higher; 0: it is not */
} credentials_t;

void credentials_new_secret (char text[SECRET_CHARS + 1]);
/*  0, or -1 with a sentence that begins with `origin`. */
int credentials_parse_secrets (bytes_t text, const char *origin, secrets_t *secrets, char *why);
/*  Likewise from a file, or from $CARTWHEEL_SECRET if `path` is NULL. If there is no such file or
 *  variable, the result is 0 with SECRET_NONE. */
int credentials_load_secrets (const char *path, secrets_t *secrets, char *why);
/*  From both, as a node starts. It is an error if they belong to different clusters. */
int credentials_find_secrets (const char *path, secrets_t *secrets, char *why);

/*  The operator's keys of the last line. During a change, they have the default spare port. */
void credentials_of_secrets (const secrets_t *secrets, credentials_t *self);

/*  0, or -1 if the text is no token. White space may follow it. */
int credentials_parse_token (bytes_t text, credentials_t *self);
/*  The caller frees the text. */
char *credentials_write_token (const user_token_t *token);

#endif
