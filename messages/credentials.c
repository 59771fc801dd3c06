/*  credentials.c - see credentials.h. */
#include "credentials.h"

#include <ctype.h>
#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "endpoint.h"
#include "memory.h"
#include "secret_text.h"
#include "text_file.h"

#define HEAD_CHARS SECRET_TEXT_HEAD_CHARS
#define VARIANT sodium_base64_VARIANT_URLSAFE_NO_PADDING
#define CONTEXT "cartwhl1"
#define SPACES " \t\r\n"

enum { KEY_NODE = 1, KEY_ADMIN, KEY_ROWS, KEY_CURSORS };

/*  Decodes the base64 behind `head`. Returns the number of bytes, or 0 if the text is invalid. */
static size_t s_decode (bytes_t text, const char *head, uint8_t *data, size_t room)
{
    size_t size = 0;
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] > 127) /* libsodium 1.0.18 would take it for a digit */
            return 0;
    if (!bytes_begin (text, bytes_text (head)) || sodium_init () < 0 ||
        sodium_base642bin (data, room, (const char *) text.data + HEAD_CHARS,
                           text.size - HEAD_CHARS, NULL, &size, NULL, VARIANT) != 0)
        return 0;
    return size;
}

static void s_encode (bytes_t data, const char *head, char *text, size_t room)
{
    snprintf (text, room, "%s", head);
    sodium_bin2base64 (text + HEAD_CHARS, room - HEAD_CHARS, data.data, data.size, VARIANT);
}

/* ---- secrets ---- */

void credentials_new_secret (char text[SECRET_CHARS + 1])
{
    uint8_t key[crypto_kdf_KEYBYTES];
    crypto_kdf_keygen (key);
    s_encode (bytes_view (key, sizeof key), SECRET_HEAD, text, SECRET_CHARS + 1);
}

static void s_derive_pair (certificate_t *pair, uint64_t number, const uint8_t *key)
{
    crypto_kdf_derive_from_key (pair->secret_key, sizeof pair->secret_key, number, CONTEXT, key);
    pair->has_secret_key = crypto_scalarmult_base (pair->public_key, pair->secret_key) == 0;
}

static secret_kind_t s_parse_line (const char *line, secret_line_t *self)
{
    uint8_t key[crypto_kdf_KEYBYTES];
    snprintf (self->text, sizeof self->text, "%s", line);
    if (strcmp (line, "open") == 0)
        return SECRET_OPEN;
    if (strcmp (line, "folders") == 0)
        return SECRET_FOLDERS;
    if (s_decode (bytes_text (line), SECRET_HEAD, key, sizeof key) != sizeof key)
        return SECRET_NONE;
    s_derive_pair (&self->node, KEY_NODE, key);
    s_derive_pair (&self->admin, KEY_ADMIN, key);
    crypto_kdf_derive_from_key (self->row_key, sizeof self->row_key, KEY_ROWS, CONTEXT, key);
    crypto_kdf_derive_from_key (self->cursor_key, sizeof self->cursor_key, KEY_CURSORS, CONTEXT,
                                key);
    return SECRET_KEYS;
}

int credentials_parse_secrets (bytes_t text, const char *origin, secrets_t *secrets, char *why)
{
    bytes_t plain = text_file_normalize (text);
    char *lines = memory_text (plain.data, plain.size), *state = NULL;
    bool valid = strlen (lines) == plain.size;
    memset (secrets, 0, sizeof *secrets);
    for (char *line = strtok_r (lines, SPACES, &state); line && valid;
         line = strtok_r (NULL, SPACES, &state)) {
        valid = secrets->former.kind == SECRET_NONE && strcmp (line, secrets->current.text) != 0;
        secrets->former = secrets->current;
        secrets->current.kind = s_parse_line (line, &secrets->current);
        valid = valid && secrets->current.kind != SECRET_NONE;
    }
    free (lines);
    bytes_clear (&plain);
    if (valid && secrets->current.kind == SECRET_KEYS)
        return 0;
    snprintf (
        why, LIMIT_SENTENCE_BYTES,
        "%.512s: not a secret; it needs one line from `cartwheel secret show` or `cartwheel "
        "secret new`. During a change, the line before it is `open`, `folders` or the old secret",
        origin);
    return -1;
}

int credentials_load_secrets (const char *path, secrets_t *secrets, char *why)
{
    char text[CERTIFICATE_BYTES];
    const char *given = getenv (SECRET_VARIABLE);
    bool shared = false;
    memset (secrets, 0, sizeof *secrets);
    if (!path)
        return given && *given
                   ? credentials_parse_secrets (bytes_text (given), SECRET_VARIABLE, secrets, why)
                   : 0;
    long size = certificate_read_file (path, text, &shared);
    if (size < 0 && (errno == ENOENT || errno == ENOTDIR) && lstat (path, &(struct stat){0}) != 0)
        return 0; /* A link to nowhere is an error: its volume may not be mounted. */
    if (size >= 0 && !shared)
        return credentials_parse_secrets (bytes_view (text, (size_t) size), path, secrets, why);
    snprintf (why, LIMIT_SENTENCE_BYTES, "%.512s: %s; give this user the file, with mode 600", path,
              shared ? "others may read the secret" : strerror (errno));
    return -1;
}

int credentials_find_secrets (const char *path, secrets_t *secrets, char *why)
{
    secrets_t given;
    if (credentials_load_secrets (path, secrets, why) != 0 ||
        credentials_load_secrets (NULL, &given, why) != 0)
        return -1;
    if (given.current.kind == SECRET_NONE || strcmp (given.current.text, secrets->former.text) == 0)
        return 0;
    if (secrets->current.kind == SECRET_NONE ||
        strcmp (given.current.text, secrets->current.text) == 0 ||
        strcmp (given.former.text, secrets->current.text) == 0) {
        *secrets = given;
        return 0;
    }
    snprintf (why, LIMIT_SENTENCE_BYTES,
              SECRET_VARIABLE " and %.512s have different secrets; remove the wrong one", path);
    return -1;
}

void credentials_of_secrets (const secrets_t *secrets, credentials_t *self)
{
    *self = (credentials_t){.own = secrets->current.admin,
                            .spare = secrets->former.kind != SECRET_NONE ? SECRET_SPARE : 0};
    memcpy (self->server, secrets->current.node.public_key, sizeof self->server);
}

/* ---- tokens ---- */

int credentials_parse_token (bytes_t text, credentials_t *self)
{
    uint8_t data[TOKEN_CHARS / 4 * 3];
    user_token_t token;
    while (text.size > 0 && isspace (text.data[text.size - 1]))
        text.size--;
    size_t size = s_decode (text, TOKEN_HEAD, data, sizeof data), used = 0;
    if (size == 0 || codec_decode (&user_token_schema, bytes_view (data, size), &token, NULL) != 0)
        return -1;
    bool valid = HAS (user_token, &token, server) && HAS (user_token, &token, secret);
    *self = (credentials_t){.spare = token.spare, .local = token.local};
    for (size_t i = 0; valid && i < token.nodes.count; i++) {
        bytes_t node = token.nodes.items[i].endpoint, host;
        uint16_t port;
        /* A space or a comma would part the list of nodes. */
        valid = bytes_printable (node) && !memchr (node.data, ' ', node.size) &&
                !memchr (node.data, ',', node.size) && !endpoint_split (node, &host, &port);
        used += (size_t) snprintf (self->nodes + used, sizeof self->nodes - used, "%s%.*s",
                                   i > 0 ? " " : "", (int) node.size, node.data);
    }
    if (valid) {
        memcpy (self->server, token.server.data, sizeof self->server);
        memcpy (self->own.secret_key, token.secret.data, sizeof self->own.secret_key);
        valid = crypto_scalarmult_base (self->own.public_key, self->own.secret_key) == 0;
    }
    self->own.has_secret_key = valid;
    codec_clear (&user_token_schema, &token);
    sodium_memzero (data, size);
    return valid ? 0 : -1;
}

char *credentials_write_token (const user_token_t *token)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    /* A failure gives a token without content, which no client accepts. */
    (void) codec_encode (&user_token_schema, token, &buffer);
    size_t room = HEAD_CHARS + sodium_base64_encoded_len (buffer.size, VARIANT);
    char *text = memory_new (room, 1);
    s_encode (buffer_view (&buffer), TOKEN_HEAD, text, room);
    buffer_clear (&buffer);
    return text;
}
