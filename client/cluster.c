/*  cluster.c - finds the cluster: the caller's endpoints, $CARTWHEEL_NODE, a file, or loopback.
 *
 *  The file has one `name = value` a line, like a node's configuration. cartwheel.h has an
 *  example.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "cluster.h"
#include "client.h"
#include "messages/endpoint.h"
#include "messages/memory.h"
#include "messages/secret_text.h"
#include "messages/text_file.h"
#include "node_list.h"
#include "process.h"
#include "spread.h"

#define LOOPBACK "tcp://127.0.0.1:7101"
constexpr uint64_t FILE_BYTES = 1 << 16; /* enough for 256 nodes */
constexpr uint64_t PATH_BYTES = 4096;
#define NO_TOKEN "not a token; copy the whole line that `cartwheel user add` has printed"
#define SPACES " \t\v\f\r"

/*  A file that is being read. */
typedef struct {
    const char *path;
    unsigned line;
    cw_cluster_t *cluster;
    credentials_t *token;
    size_t keys; /* nodes that have a key */
    char *why;
    size_t size;
} reading_t;

void cw_cluster_clear (cw_cluster_t *cluster)
{
    free (cluster->endpoints);
    free (cluster->own);
    free (cluster->nodes);
    *cluster = (cw_cluster_t){0};
}

/* ---- finding the file ---- */

/*  Writes the cluster file's path to `path`; returns false if there is no file. A path from
 *  $CARTWHEEL_CLUSTER is not checked here: opening it reports the error. */
static bool s_find (char path[PATH_BYTES])
{
    struct stat status;
    const char *named = getenv ("CARTWHEEL_CLUSTER");
    const char *home = getenv ("HOME"), *settings = getenv ("XDG_CONFIG_HOME");
    if (named && *named) {
        snprintf (path, PATH_BYTES, "%s", named);
        return true;
    }
    if (settings && *settings)
        snprintf (path, PATH_BYTES, "%s/cartwheel/cluster", settings);
    else
        snprintf (path, PATH_BYTES, "%s/.config/cartwheel/cluster", home ? home : "");
    if (stat (path, &status) == 0)
        return true;
    snprintf (path, PATH_BYTES, "/etc/cartwheel/cluster");
    return stat (path, &status) == 0;
}

/* ---- parsing the file ---- */

/*  Writes an error with file and line. Returns -1. */
static int s_wrong (const reading_t *self, const char *what)
{
    snprintf (self->why, self->size, "%s:%u: %s", self->path, self->line, what);
    return -1;
}

/*  Reads a certificate. A relative path starts at the cluster file's folder. */
static int s_read_certificate (const reading_t *self, cw_certificate_t *certificate,
                               const char *value, bool own)
{
    const char *slash = *value == '/' ? NULL : strrchr (self->path, '/');
    int folder = slash ? (int) (slash - self->path + 1) : 0;
    char path[PATH_BYTES];
    snprintf (path, sizeof path, "%.*s%s", folder, self->path, value);
    return cw_read_certificate (certificate, path, own, self->why, self->size);
}

static void s_add_node (cw_cluster_t *cluster, const char *endpoint)
{
    size_t before = cluster->endpoints ? strlen (cluster->endpoints) + 1 : 0;
    cluster->endpoints = memory_resize (cluster->endpoints, before + strlen (endpoint) + 1, 1);
    if (before > 0)
        cluster->endpoints[before - 1] = ' ';
    memcpy (cluster->endpoints + before, endpoint, strlen (endpoint) + 1);
    cluster->nodes =
        memory_resize (cluster->nodes, cluster->nodes_count + 1, sizeof *cluster->nodes);
    cluster->nodes[cluster->nodes_count++] = (cw_certificate_t){{0}, {0}};
}

static int s_take (reading_t *self, const char *name, const char *value)
{
    cw_cluster_t *cluster = self->cluster;
    if (!strcmp (name, "node")) {
        if (strpbrk (value, SPACES ","))
            return s_wrong (self, "node: one client endpoint is needed, such as " LOOPBACK);
        char *endpoint = node_list_complete (value);
        s_add_node (cluster, endpoint);
        free (endpoint);
        return 0;
    }
    if (!strcmp (name, "token") && !self->token->own.has_secret_key)
        return credentials_parse_token (bytes_text (value), self->token)
                   ? s_wrong (self, "token: " NO_TOKEN)
                   : 0;
    if (!strcmp (name, "key")) {
        if (self->keys + 1 != cluster->nodes_count)
            return s_wrong (self,
                            "key: it belongs below its `node`, and each node has one or none");
        self->keys++;
        return s_read_certificate (self, &cluster->nodes[cluster->nodes_count - 1], value, false);
    }
    if (!strcmp (name, "certificate") && !cluster->own) {
        cluster->own = memory_new (1, sizeof *cluster->own);
        return s_read_certificate (self, cluster->own, value, true);
    }
    return s_wrong (self,
                    "`node = ENDPOINT` is needed, with CURVE also `key = FILE` below each, and "
                    "one `certificate = FILE`");
}

/*  Trims blanks from both ends, in place. */
static char *s_trim (char *text)
{
    text += strspn (text, SPACES);
    size_t size = strlen (text);
    while (size > 0 && strchr (SPACES, text[size - 1]))
        size--;
    text[size] = 0;
    return text;
}

/*  Parses a line: empty, a comment, or `name = value`. The value may be quoted. */
static int s_take_line (reading_t *self, char *line)
{
    char *name = s_trim (line);
    if (!*name || *name == '#')
        return 0;
    char *equals = strchr (name, '=');
    if (!equals)
        return s_wrong (self, "`name = value` is needed");
    *equals = 0;
    char *value = s_trim (equals + 1);
    char quote = *value == '"' || *value == '\'' ? *value++ : 0;
    char *end = quote ? strchr (value, quote) : strpbrk (value, "#");
    if (quote && !end)
        return s_wrong (self, "the quote has no end");
    if (end)
        *end = 0;
    value = quote ? value : s_trim (value);
    return *value ? s_take (self, s_trim (name), value) : s_wrong (self, "there is no value");
}

static int s_take_all (reading_t *self, char *text)
{
    while (*text) {
        size_t size = strcspn (text, "\n");
        char *next = text + size + (text[size] != 0);
        text[size] = 0;
        self->line++;
        if (s_take_line (self, text))
            return -1;
        text = next;
    }
    if (self->token->own.has_secret_key)
        return 0;
    if (self->cluster->nodes_count == 0)
        return s_wrong (self, "there is no `node = ENDPOINT`");
    if (self->keys != (self->cluster->own ? self->cluster->nodes_count : 0))
        return s_wrong (self, "with CURVE one `certificate = FILE` is needed, and a `key = FILE` "
                              "below each node: its public certificate");
    if (self->keys == 0)
        self->cluster->nodes_count = 0; /* of certificates */
    return 0;
}

static int s_read (cw_cluster_t *cluster, const char *path, credentials_t *token, char *why,
                   size_t size)
{
    reading_t reading = {
        .token = token, .path = path, .cluster = cluster, .why = why, .size = size};
    bytes_t file = {0};
    int error = text_file_read (path, FILE_BYTES, &file);
    bytes_t saved = text_file_normalize (file);
    char *text = memory_text (saved.data, saved.size);
    int rc = -1;
    if (error && secret_text_is_in (bytes_text (path)))
        snprintf (why, size, "CARTWHEEL_CLUSTER: a file's name is needed; " SECRET_TEXT_ADVICE);
    else if (error && error != EFBIG)
        snprintf (why, size, "%s: %s; this file should list the cluster's nodes", path,
                  strerror (error));
    else if (error || strlen (text) < saved.size)
        snprintf (why, size, "%s: not a valid cluster file", path);
    else
        rc = s_take_all (&reading, text);
    struct stat status;
    if (rc == 0 && token->own.has_secret_key && stat (path, &status) == 0 &&
        (status.st_mode & S_IROTH))
        snprintf (why, size, "%s: all users may read the token in this file; run chmod o-r on it",
                  path);
    bytes_clear (&saved);
    bytes_clear (&file);
    free (text);
    return rc;
}

/* ---- the caller's endpoints ---- */

/*  Returns the endpoint's index in the cluster, or nodes_count if it is absent. */
static size_t s_place (const cw_cluster_t *cluster, const char *endpoint, size_t size)
{
    const char *text = cluster->endpoints;
    for (size_t i = 0; i < cluster->nodes_count; i++) {
        size_t length = strcspn (text, " ");
        if (length == size && !memcmp (text, endpoint, size))
            return i;
        text += length + 1;
    }
    return cluster->nodes_count;
}

/*  Keeps only the given endpoints, with their keys if the file has a key for each. */
static void s_choose (cw_cluster_t *cluster, const char *endpoints)
{
    cw_cluster_t chosen = {.endpoints = node_list_complete (endpoints)};
    bool known = cluster->own != NULL;
    for (const char *text = chosen.endpoints; known && *(text += strspn (text, " "));) {
        size_t size = strcspn (text, " "), place = s_place (cluster, text, size);
        known = place < cluster->nodes_count;
        if (!known)
            break;
        chosen.nodes = memory_resize (chosen.nodes, chosen.nodes_count + 1, sizeof *chosen.nodes);
        chosen.nodes[chosen.nodes_count++] = cluster->nodes[place];
        text += size;
    }
    if (known) {
        chosen.own = cluster->own;
        cluster->own = NULL;
    } else {
        free (chosen.nodes);
        chosen.nodes = NULL;
        chosen.nodes_count = 0;
    }
    cw_cluster_clear (cluster);
    *cluster = chosen;
}

/*  Works like cluster_find, but leaves the endpoints NULL if only the token names nodes. */
static int s_find_listed (cw_cluster_t *cluster, const char *endpoints, credentials_t *token,
                          char *why, size_t size)
{
    *cluster = (cw_cluster_t){0};
    *token = (credentials_t){.spare = 0};
    char path[PATH_BYTES];
    if (size > 0)
        *why = 0;
    const char *node = getenv ("CARTWHEEL_NODE"), *text = getenv ("CARTWHEEL_TOKEN");
    if (!endpoints && node && *node)
        endpoints = node;
    if (text && *text && credentials_parse_token (bytes_text (text), token) != 0) {
        snprintf (why, size, "CARTWHEEL_TOKEN: " NO_TOKEN);
        return -1;
    }
    if (!token->own.has_secret_key && s_find (path) &&
        s_read (cluster, path, token, why, size) != 0) {
        cw_cluster_clear (cluster);
        if (!endpoints) /* given endpoints work even if the file is bad */
            return -1;
        if (size > 0)
            *why = 0;
    }
    if (endpoints)
        s_choose (cluster, endpoints);
    else if (!cluster->endpoints && !*token->nodes)
        cluster->endpoints = memory_string (LOOPBACK);
    return 0;
}

int cluster_find (cw_cluster_t *cluster, const char *endpoints, credentials_t *token, char *why,
                  size_t size)
{
    int rc = s_find_listed (cluster, endpoints, token, why, size);
    if (rc == 0 && !cluster->endpoints)
        cluster->endpoints = node_list_complete (token->nodes);
    return rc;
}

/* ---- tokens ---- */

void cluster_secure (cw_cluster_t *cluster, const credentials_t *token)
{
    cw_cluster_t secure = {.own = memory_new (1, sizeof *secure.own)};
    memcpy (secure.own->public_key, token->own.public_key, CW_KEY_BYTES);
    memcpy (secure.own->secret_key, token->own.secret_key, CW_KEY_BYTES);
    for (int spares = 0; spares <= (token->spare > 0); spares++) {
        char *list = memory_string (cluster->endpoints), *state = NULL, spare[ENDPOINT_TEXT_BYTES];
        for (char *word = strtok_r (list, " \t\n", &state); word;
             word = strtok_r (NULL, " \t\n", &state))
            if (!spares || endpoint_shift (bytes_text (word), token->spare, spare))
                s_add_node (&secure, spares ? spare : word);
        free (list);
    }
    for (size_t i = 0; i < secure.nodes_count; i++)
        memcpy (secure.nodes[i].public_key, token->server, CW_KEY_BYTES);
    if (secure.nodes_count == 0) { /* cw_new refuses the empty list */
        cw_cluster_clear (&secure);
        return;
    }
    cw_cluster_clear (cluster);
    *cluster = secure;
}

int cw_find_cluster (cw_cluster_t *cluster, const char *endpoints, char *why, size_t size)
{
    PROCESS_DEFER_CANCEL;
    credentials_t token;
    int rc = s_find_listed (cluster, endpoints, &token, why, size);
    if (rc == 0 && !cluster->endpoints) {
        spread_shuffle (&token);
        cluster->endpoints = node_list_complete (token.nodes);
    }
    if (rc == 0 && token.own.has_secret_key)
        cluster_secure (cluster, &token);
    return rc;
}

static cw_client_t *s_connect (const cw_cluster_t *cluster, int timeout_ms)
{
    return cluster->own ? cw_new_curve (NULL, cluster->endpoints, timeout_ms, cluster->own,
                                        cluster->nodes, cluster->nodes_count)
                        : cw_new (cluster->endpoints, timeout_ms);
}

cw_client_t *cluster_connect (const char *endpoints, const credentials_t *token, int timeout_ms)
{
    cw_cluster_t cluster = {.endpoints = node_list_complete (endpoints)};
    cluster_secure (&cluster, token);
    cw_client_t *self = s_connect (&cluster, timeout_ms);
    if (self && token->spare > 0)
        self->spares = self->given / 2;
    cw_cluster_clear (&cluster);
    return self;
}

/*  Returns a program's client of the endpoints, or of the token's nodes if they are NULL. */
static cw_client_t *s_connect_user (credentials_t *token, const char *endpoints, int timeout_ms)
{
    spread_shuffle (token);
    cw_client_t *self = cluster_connect (endpoints ? endpoints : token->nodes, token, timeout_ms);
    if (self)
        self->spreads_later = !endpoints && token->local == 0;
    return self;
}

cw_client_t *cw_new_token (const char *token, const char *endpoints, int timeout_ms)
{
    credentials_t parsed;
    if (token && credentials_parse_token (bytes_text (token), &parsed) == 0)
        return s_connect_user (&parsed, endpoints, timeout_ms);
    errno = EINVAL;
    return NULL;
}

cw_client_t *cw_open (int timeout_ms, char *why, size_t size)
{
    PROCESS_DEFER_CANCEL;
    cw_cluster_t cluster;
    credentials_t token;
    if (s_find_listed (&cluster, NULL, &token, why, size))
        return NULL;
    cw_client_t *self = token.own.has_secret_key
                            ? s_connect_user (&token, cluster.endpoints, timeout_ms)
                            : s_connect (&cluster, timeout_ms);
    if (!self)
        snprintf (why, size,
                  "%s: client endpoints of nodes are needed, such as " LOOPBACK
                  ", and a time-out from 1 to 3600000 ms",
                  secret_text_hide (cluster.endpoints ? cluster.endpoints : token.nodes));
    cw_cluster_clear (&cluster);
    return self;
}
