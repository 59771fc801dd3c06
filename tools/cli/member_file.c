/*  member_file.c - see member_file.h. */
#include "member_file.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "client/routing/directory.h"
#include "client/node_list.h"
#include "command.h"
#include "messages/certificate.h"
#include "messages/memory.h"
#include "tools/common/atomic_file.h"
#include "tools/common/print.h"

#define FILE_BYTES 131072u /* enough for 256 given nodes */

/* ---- reading ---- */

static bool s_copy (char *to, size_t size, const char *word)
{
    return (size_t) snprintf (to, size, "%s", word) < size;
}

static bool s_take_node (directory_members_t *members, const char *endpoint, const char *key)
{
    if (members->count == DIRECTORY_ENTRIES_COUNT)
        return false;
    directory_entry_t *entry = &members->entries[members->count++];
    bytes_t host;
    uint16_t port;
    return s_copy (entry->endpoint, sizeof entry->endpoint, endpoint) &&
           !endpoint_split (bytes_text (endpoint), &host, &port) &&
           (!key || certificate_decode (bytes_text (key), entry->key) == 0);
}

/*  Returns false if the line is malformed. A line of a later release is skipped. */
static bool s_take_line (const options_t *options, char *line, directory_members_t *members,
                         bool *meant)
{
    char *value = line, *name = strsep (&value, " ");
    if (!value)
        return false;
    if (strcmp (name, "given") == 0)
        *meant = *meant || node_list_has (options->endpoints, value);
    else if (strcmp (name, "cluster") == 0)
        return s_copy (members->cluster, sizeof members->cluster, value);
    else if (strcmp (name, "region") == 0)
        return s_copy (members->region, sizeof members->region, value);
    else if (strcmp (name, "node") == 0) {
        const char *endpoint = strsep (&value, " ");
        return s_take_node (members, endpoint, value);
    }
    return true;
}

static void s_recall (member_file_t *self, FILE *file)
{
    directory_members_t members = {0};
    char *text = memory_new (FILE_BYTES + 1, 1), *state = NULL;
    size_t size = fread (text, 1, FILE_BYTES, file);
    bool whole = size > 0 && size == strlen (text) && text[size - 1] == '\n';
    bool meant = false;
    for (char *line = strtok_r (text, "\n", &state); line && whole;
         line = strtok_r (NULL, "\n", &state))
        whole = s_take_line (self->options, line, &members, &meant);
    free (text);
    if (!whole || !*members.cluster)
        command_say ("warning: %s is damaged; it is written anew when a node answers", self->path);
    else if (meant)
        directory_recall (self->options->directory, &members);
}

void member_file_open (member_file_t *self, const options_t *options, const char *name)
{
    *self = (member_file_t){.options = options};
    const char *given = options_text (options, "--state");
    const char *folder = given ? given : getenv ("STATE_DIRECTORY");
    if (!folder || !*folder || !options_discovers (options))
        return;
    /* systemd puts colons between several folders. */
    self->path =
        print_format ("%.*s/%s.members", (int) strcspn (folder, given ? "" : ":"), folder, name);
    FILE *file = fopen (self->path, "re");
    if (file) {
        s_recall (self, file);
        fclose (file);
    } else if (errno != ENOENT && errno != ENOTDIR)
        command_say ("warning: %s cannot be read: %s", self->path, strerror (errno));
}

void member_file_close (member_file_t *self)
{
    free (self->path);
    free (self->saved);
    *self = (member_file_t){0};
}

/* ---- writing ---- */

static char *s_format (const options_t *options, const directory_members_t *members)
{
    buffer_t text;
    buffer_init (&text, SIZE_MAX);
    for (const char *word = options->endpoints; *(word += strspn (word, " "));) {
        size_t size = strcspn (word, " ");
        buffer_print (&text, "given %.*s\n", (int) size, word);
        word += size;
    }
    buffer_print (&text, "cluster %s\n", members->cluster);
    if (*members->region)
        buffer_print (&text, "region %s\n", members->region);
    for (size_t i = 0; i < members->count; i++) {
        char key[CERTIFICATE_KEY_CHARS + 1] = "";
        if (options->certificate && !options->one_key) /* A token's key changes with the secret. */
            certificate_encode (members->entries[i].key, key);
        buffer_print (&text, "node %s%s%s\n", members->entries[i].endpoint, *key ? " " : "", key);
    }
    char *whole = memory_text (text.data, text.size);
    buffer_clear (&text);
    return whole;
}

static bool s_write (const char *path, const char *text, char *why)
{
    atomic_file_t output;
    if (atomic_file_open (&output, path, ATOMIC_FILE_PUBLIC, why) != 0)
        return false;
    fputs (text, output.file);
    bool written = atomic_file_commit (&output, "", false, why) == 0;
    atomic_file_discard (&output);
    return written;
}

void member_file_save (member_file_t *self)
{
    directory_members_t members;
    if (!self->path)
        return;
    directory_copy (self->options->directory, &members);
    if (!*members.cluster)
        return;
    char why[LIMIT_SENTENCE_BYTES], *text = s_format (self->options, &members);
    bool has = (self->saved && strcmp (text, self->saved) == 0) || s_write (self->path, text, why);
    if (!has && !self->fails)
        command_say ("warning: %s; the members are not remembered, so the next start needs a given "
                     "node; correct that, or name another folder with --state",
                     why);
    self->fails = !has;
    free (self->saved);
    self->saved = has ? memory_string (text) : NULL;
    free (text);
}

/* ---- the report ---- */

bytes_t member_file_fit (const char *text, size_t max_bytes)
{
    char *ascii = print_ascii (bytes_text (text), false);
    bytes_t fitted = bytes_copy (ascii, MIN (strlen (ascii), max_bytes));
    if (strlen (ascii) > max_bytes)
        memset (fitted.data + max_bytes - 3, '.', 3);
    free (ascii);
    return fitted;
}

void member_file_introduce (const options_t *options, const char *address, gateway_status_t *report)
{
    char host[HOST_NAME_MAX + 1] = "";
    gethostname (host, HOST_NAME_MAX);
    GIVE (gateway_status, report, name,
          member_file_fit (*host ? host : "-", LIMIT_USER_NAME_BYTES));
    GIVE (gateway_status, report, address, member_file_fit (address, LIMIT_ENDPOINT_BYTES));
    GIVE (gateway_status, report, version, bytes_text (cw_version ()));
    GIVE (gateway_status, report, given,
          member_file_fit (options->endpoints, LIMIT_GATEWAY_OPTIONS_BYTES));
}

void member_file_report (const member_file_t *self, gateway_status_t *report)
{
    directory_t *directory = self->options->directory;
    GIVE (gateway_status, report, adrift, directory && directory_is_adrift (directory));
    GIVE (gateway_status, report, remembers, self->saved != NULL);
}
