/*  member_file.c - see member_file.h. */
#include "member_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/routing/directory.h"
#include "client/node_list.h"
#include "command.h"
#include "messages/certificate.h"
#include "messages/escape.h"
#include "messages/memory.h"
#include "tools/common/atomic_file.h"
#include "tools/common/print.h"

constexpr uint64_t FILE_BYTES = 131'072; /* enough for 256 given nodes */
#define FILES_COUNT 64u                  /* of one name in a folder */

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

/*  A file of the state folder, and how it matches this service. */
typedef struct {
    enum { FILE_ABSENT, FILE_UNREADABLE, FILE_DAMAGED, FILE_WHOLE } state;
    int error;
    directory_members_t members;
    size_t given, shared; /* its given addresses, and those that this service has too */
    bool has_instance, same_instance;
} found_t;

/*  Returns false if the line is malformed. A line of a later release is skipped. */
static bool s_take_line (const member_file_t *self, char *line, found_t *found)
{
    directory_members_t *members = &found->members;
    affinity_t *affinity = &members->affinity;
    char *value = line, *name = strsep (&value, " ");
    if (!value)
        return false;
    if (strcmp (name, "given") == 0) {
        found->given++;
        found->shared += node_list_has (self->options->endpoints, value);
    } else if (strcmp (name, "instance") == 0) {
        found->has_instance = true;
        found->same_instance = strcmp (value, self->instance) == 0;
    } else if (strcmp (name, "cluster") == 0)
        return s_copy (affinity->own.id, sizeof affinity->own.id, value);
    else if (strcmp (name, "name") == 0)
        return s_copy (affinity->own.name, sizeof affinity->own.name, value);
    else if (strcmp (name, "avoid") == 0 || strcmp (name, "former") == 0)
        affinity_avoid (affinity, value);
    else if (strcmp (name, "region") == 0)
        return s_copy (members->region, sizeof members->region, value);
    else if (strcmp (name, "node") == 0) {
        const char *endpoint = strsep (&value, " ");
        return s_take_node (members, endpoint, value);
    }
    return true;
}

static void s_read (const member_file_t *self, const char *path, found_t *found)
{
    FILE *file = fopen (path, "re");
    if (!file) {
        found->error = errno;
        found->state = errno == ENOENT || errno == ENOTDIR ? FILE_ABSENT : FILE_UNREADABLE;
        return;
    }
    char *text = memory_new (FILE_BYTES + 1, 1), *state = NULL;
    size_t size = fread (text, 1, FILE_BYTES, file);
    fclose (file);
    bool whole = size > 0 && size == strlen (text) && text[size - 1] == '\n';
    for (char *line = strtok_r (text, "\n", &state); line && whole;
         line = strtok_r (NULL, "\n", &state))
        whole = s_take_line (self, line, found);
    free (text);
    found->state = whole && *found->members.affinity.own.id ? FILE_WHOLE : FILE_DAMAGED;
}

/* ---- choosing a file ---- */

/*  How well a file suits this instance, the best first. */
typedef enum {
    MATCH_OWN,
    MATCH_SAME_NODES, /* It is this service on another port, or a twin that needs the same text. */
    MATCH_SPOILED,
    MATCH_VACANT,
    MATCH_OTHER, /* It is taken only if no file is vacant. */
    MATCH_COUNT
} match_t;

static bool s_has_same_addresses (const member_file_t *self, const found_t *found)
{
    size_t given = 1;
    for (const char *at = self->options->endpoints; (at = strchr (at, ' ')); at++)
        given++;
    return found->shared == found->given && found->given == given;
}

static match_t s_match (const member_file_t *self, const found_t *found)
{
    if (found->state != FILE_WHOLE)
        return found->state == FILE_ABSENT ? MATCH_VACANT : MATCH_SPOILED;
    if (found->same_instance)
        return MATCH_OWN;
    bool same = found->has_instance ? s_has_same_addresses (self, found) : found->shared > 0;
    return same ? MATCH_SAME_NODES : MATCH_OTHER;
}

static char *s_path (const char *stem, size_t number)
{
    return number == 0 ? print_format ("%s.members", stem)
                       : print_format ("%s@%zu.members", stem, number + 1);
}

/*  Returns false if a running instance has the file. With F_OFD_SETLK, this one has it otherwise.
 *  Where locks do not work, only the line `instance` keeps the files apart. */
static bool s_is_free (const member_file_t *self, size_t number, int command)
{
    struct flock byte = {.l_type = F_WRLCK, .l_start = (off_t) number, .l_len = 1};
    if (self->lock < 0)
        return true;
    if (fcntl (self->lock, command, &byte) != 0)
        return errno != EAGAIN && errno != EACCES;
    return command == F_OFD_SETLK || byte.l_type == F_UNLCK;
}

/*  Returns the number of the file that this instance writes, or FILES_COUNT if all are in use. */
static size_t s_claim (const member_file_t *self, const found_t *files)
{
    for (match_t match = MATCH_OWN; match < MATCH_COUNT; match++)
        for (size_t i = 0; i < FILES_COUNT; i++)
            if (s_match (self, &files[i]) == match && s_is_free (self, i, F_OFD_SETLK))
                return i;
    return FILES_COUNT;
}

/*  Returns the file that a new instance begins with, or NULL. That of a stopped instance with some
 *  of its addresses may be its own, from before a change of its options. */
static found_t *s_inherit (const member_file_t *self, found_t *files)
{
    found_t *best = NULL;
    for (size_t i = 0; i < FILES_COUNT; i++)
        if (files[i].state == FILE_WHOLE && files[i].shared > (best ? best->shared : 0) &&
            (s_match (self, &files[i]) == MATCH_SAME_NODES || s_is_free (self, i, F_OFD_GETLK)))
            best = &files[i];
    return best;
}

static void s_recall (member_file_t *self, const char *stem)
{
    found_t *files = memory_new (FILES_COUNT, sizeof *files);
    for (size_t i = 0; i < FILES_COUNT; i++) {
        char *path = s_path (stem, i);
        s_read (self, path, &files[i]);
        free (path);
    }
    size_t number = s_claim (self, files);
    self->path = number < FILES_COUNT ? s_path (stem, number) : NULL;
    found_t *found = self->path ? &files[number] : NULL;
    if (!found)
        command_say (
            "warning: too many services share %s.members; name another directory with --state",
            stem);
    else if (found->state == FILE_UNREADABLE)
        command_say ("warning: %s cannot be read: %s", self->path, strerror (found->error));
    else if (found->state == FILE_DAMAGED)
        command_say ("warning: %s is damaged; it is written anew when a node answers", self->path);
    else if (s_match (self, found) >= MATCH_VACANT)
        found = s_inherit (self, files);
    if (found && !s_has_same_addresses (self, found))
        found->members.affinity.avoided_count = 0;
    if (found && found->state == FILE_WHOLE && found->shared > 0)
        directory_recall (self->options->directory, &found->members);
    free (files);
}

static char *s_name_instance (const options_t *options)
{
    char host[HOST_NAME_MAX + 1] = "";
    gethostname (host, HOST_NAME_MAX);
    bool backs_up = strcmp (options->command->name, "export") == 0;
    char *text =
        print_format ("%s %s", host, options_text (options, backs_up ? "--follow" : "--listen"));
    char *line = print_ascii (bytes_text (text), false);
    free (text);
    return line;
}

void member_file_open (member_file_t *self, const options_t *options, const char *name)
{
    *self = (member_file_t){.options = options};
    const char *given = options_text (options, "--state");
    const char *folder = given ? given : getenv ("STATE_DIRECTORY");
    if (!folder || !*folder || !options_discovers (options))
        return;
    int size = (int) strcspn (folder, given ? "" : ":"); /* systemd may list several folders. */
    char *stem = print_format ("%.*s/%s", size, folder, name);
    char *lock = print_format ("%.*s/.%s.lock", size, folder, name);
    char *place = memory_text (folder, (size_t) size);
    (void) folder_pin_open (&self->folder, place);
    free (place);
    self->instance = s_name_instance (options);
    self->lock = open (lock, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    s_recall (self, stem);
    free (lock);
    free (stem);
}

void member_file_close (member_file_t *self)
{
    if (self->instance && self->lock >= 0)
        close (self->lock);
    folder_pin_close (&self->folder);
    free (self->instance);
    free (self->path);
    free (self->saved);
    *self = (member_file_t){0};
}

/* ---- writing ---- */

static char *s_format (const member_file_t *self, const directory_members_t *members)
{
    const options_t *options = self->options;
    const affinity_t *affinity = &members->affinity;
    buffer_t text;
    buffer_init (&text, SIZE_MAX);
    for (const char *word = options->endpoints; *(word += strspn (word, " "));) {
        size_t size = strcspn (word, " ");
        buffer_print (&text, "given %.*s\n", (int) size, word);
        word += size;
    }
    buffer_print (&text, "instance %s\ncluster %s\n", self->instance, affinity->own.id);
    if (*affinity->own.name)
        buffer_print (&text, "name %s\n", affinity->own.name);
    for (size_t i = 0; i < affinity->avoided_count; i++)
        buffer_print (&text, "avoid %s\n", affinity->avoided[i]);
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

/*  In another folder, the file may be another service's, or remember another cluster. */
static bool s_is_in_place (const member_file_t *self, char *why)
{
    char fate[LIMIT_SENTENCE_BYTES];
    if (folder_pin_check (&self->folder, fate) == FOLDER_IN_PLACE)
        return true;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "the directory %.400s %.400s, and only a restart opens another", self->folder.name,
              fate);
    return false;
}

static bool s_write (const member_file_t *self, const char *text, char *why)
{
    atomic_file_t output;
    if (atomic_file_open (&output, self->path, ATOMIC_FILE_PUBLIC, why) != 0)
        return false;
    fputs (text, output.file);
    bool written = s_is_in_place (self, why) && atomic_file_commit (&output, "", false, why) == 0;
    atomic_file_discard (&output);
    return written;
}

void member_file_save (member_file_t *self)
{
    if (!self->path)
        return;
    directory_members_t members = directory_members (self->options->directory);
    if (!*members.affinity.own.id)
        return;
    char why[LIMIT_SENTENCE_BYTES], *text = s_format (self, &members);
    bool has = s_is_in_place (self, why) &&
               ((self->saved && strcmp (text, self->saved) == 0) || s_write (self, text, why));
    if (!has && !self->failure_logged)
        command_say ("warning: %s; the members are not remembered, so the next start needs a given "
                     "node; correct that, or name another directory with --state",
                     why);
    self->failure_logged = !has;
    free (self->saved);
    self->saved = has ? memory_string (text) : NULL;
    free (text);
}

/* ---- the report ---- */

bytes_t member_file_fit (const char *text, size_t max_bytes)
{
    char *shown = print_text (bytes_text (text), false);
    if (strlen (shown) > max_bytes) {
        escape_text (bytes_text (text), shown, max_bytes + 1 - strlen ("..."));
        memcpy (shown + strlen (shown), "...", sizeof "...");
    }
    return bytes_own (shown, strlen (shown));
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
    GIVE (gateway_status, report, adrift, directory && directory_facts (directory)->is_adrift);
    GIVE (gateway_status, report, remembers, self->saved != NULL);
}
