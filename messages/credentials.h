/*  credentials.h - the cluster's secret and users' tokens, as text (docs/operate/security.md).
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

/*  One line of a secret's file. The keys are set only for SECRET_KEYS. */
typedef struct {
    secret_kind_t kind;
    char text[SECRET_CHARS + 1];
    certificate_t node, admin;
    uint8_t row_key[32], cursor_key[64];
} secret_line_t;

/*  `current` is the file's last line. `former` is the line before it, during a change. */
typedef struct {
    secret_line_t former, current;
} secrets_t;

typedef struct {
    certificate_t own;
    uint8_t server[LIMIT_PUBLIC_KEY_BYTES];
    char nodes[TOKEN_CHARS]; /* endpoints, separated by spaces */
    uint16_t spare;          /* the offset of each endpoint's spare port; 0: none is tried */
    uint8_t local;           /* So many of the first nodes share a region; 0: not said. */
} credentials_t;

void credentials_new_secret (char text[SECRET_CHARS + 1]);
/*  Parses one or two lines. Returns 0, or -1 with a sentence that begins with `origin`. */
int credentials_parse_secrets (bytes_t text, const char *origin, secrets_t *secrets, char *why);
/*  Works as credentials_parse_secrets on a file, or on $CARTWHEEL_SECRET if `path` is NULL. If
 *  there is no such file or variable, the result is 0 with SECRET_NONE. */
int credentials_load_secrets (const char *path, secrets_t *secrets, char *why);
/*  Reads both the file and the variable. The variable wins, unless the file has a change away from
 *  its secret. Returns -1 if neither is equal to the other or follows from it. */
int credentials_find_secrets (const char *path, secrets_t *secrets, char *why);

/*  Sets the operator's keys of the current secret, and during a change the default spare port. */
void credentials_of_secrets (const secrets_t *secrets, credentials_t *self);

/*  Returns 0, or -1 if the text is not a token. White space may follow it. */
int credentials_parse_token (bytes_t text, credentials_t *self);
/*  Returns the token as text, which the caller frees. */
char *credentials_write_token (const user_token_t *token);

#endif
