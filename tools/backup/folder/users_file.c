/*  users_file.c - see users_file.h. */
#include "users_file.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/hash.h"
#include "messages/minmax.h"
#include "messages/text_file.h"
#include "tools/cli/command.h"
#include "tools/common/atomic_file.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define PREFIX "users-"
#define TIME_DIGITS 16u
constexpr uint64_t HASH_BYTES = 8;
constexpr uint64_t FILE_MAX_BYTES = LIMIT_USER_ROWS_COUNT * (size_t) 1024;
#define TRIES_COUNT 3u /* A follower may replace its file between a listing and the read. */

void users_file_clear (users_file_t *self)
{
    user_table_clear (&self->table);
    free (self->path);
    *self = (users_file_t){0};
}

static void s_move (users_file_t *to, users_file_t *from)
{
    users_file_clear (to);
    *to = *from;
    *from = (users_file_t){0};
}

static void s_add_removals (user_table_t *to, const user_table_t *from)
{
    for (size_t i = from->tokens; i < from->rows.count; i++)
        user_table_merge (to, &from->rows.items[i]);
}

/* ---- names ---- */

/*  Returns a name up to its time. The caller frees it. */
static char *s_stem (const char *cluster_id)
{
    char *stem = print_format (PREFIX "%s-", cluster_id);
    for (char *at = stem + strlen (PREFIX); at[1]; at++)
        if (!isalnum ((unsigned char) *at))
            *at = '_';
    return stem;
}

static int s_is_ours (const struct dirent *entry)
{
    const char *time = strrchr (entry->d_name, '-');
    return !strncmp (entry->d_name, PREFIX, strlen (PREFIX)) && strlen (time + 1) == TIME_DIGITS &&
           strspn (time + 1, "0123456789") == TIME_DIGITS;
}

static bool s_has_stem (const char *name, const char *stem, size_t size)
{
    return strlen (name) == size + TIME_DIGITS && !strncmp (name, stem, size);
}

/* ---- reading ---- */

/*  Adds the file's rows to the table. After a failure, errno is ENOENT only if it is missing. */
static int s_read (const char *path, user_table_t *table, char *why)
{
    bytes_t all = {0};
    int error = text_file_read (path, FILE_MAX_BYTES, &all);
    if (error != 0 && error != EFBIG) { /* Only a damaged file is too large. */
        snprintf (why, LIMIT_SENTENCE_BYTES, "%.512s cannot be read: %s", path, strerror (error));
        bytes_clear (&all);
        errno = error;
        return -1;
    }
    size_t head = strlen (USERS_FILE_HEAD), size = all.size - HASH_BYTES;
    bool intact =
        all.size > head + HASH_BYTES &&
        hash_bytes (bytes_view (all.data, size)) == bytes_read_number (all.data + size, HASH_BYTES);
    bool known = intact && bytes_begin (all, bytes_text (USERS_FILE_HEAD)) &&
                 user_table_decode (table, bytes_view (all.data + head, size - head));
    bytes_clear (&all);
    if (!known)
        snprintf (why, LIMIT_SENTENCE_BYTES, "%.512s %s", path,
                  intact ? "was written by a newer version of cartwheel; use that one"
                         : "is damaged");
    errno = 0;
    return known ? 0 : -1;
}

static int s_load_entry (users_file_t *self, const char *folder, const char *name, bool own,
                         char *why)
{
    AUTO (user_table_clear) user_table_t other = {0};
    AUTO_FREE char *path = print_format ("%s/%s", folder, name);
    int rc = s_read (path, own ? &self->table : &other, why) == 0 ? 0 : errno == ENOENT ? 1 : -1;
    s_add_removals (&self->table, &other);
    if (own) {
        self->path = AUTO_TAKE (path);
        self->time_ms = strtoull (strrchr (name, '-') + 1, NULL, 10);
    }
    return rc;
}

/*  Returns 1 if a listed file has gone. */
static int s_load (users_file_t *self, const char *folder, const char *stem, bool all_removals,
                   char *why)
{
    struct dirent **entries;
    int count = scandir (folder, &entries, s_is_ours, alphasort), rc = 0;
    if (count < 0) {
        snprintf (why, LIMIT_SENTENCE_BYTES, "the directory %.512s cannot be read: %s", folder,
                  strerror (errno));
        return -1;
    }
    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;
        bool own = s_has_stem (name, stem, strlen (stem));
        bool newest = i + 1 == count ||
                      !s_has_stem (entries[i + 1]->d_name, name, strlen (name) - TIME_DIGITS);
        if (rc == 0 && newest && (own || all_removals))
            rc = s_load_entry (self, folder, name, own, why);
        free (entries[i]);
    }
    free (entries);
    return rc;
}

int users_file_load (users_file_t *self, const char *folder, const char *cluster_id,
                     bool all_removals, char *why)
{
    AUTO_FREE char *stem = s_stem (cluster_id);
    int rc = 1;
    for (unsigned tries = 0; rc > 0 && tries < TRIES_COUNT; tries++) {
        users_file_clear (self);
        rc = s_load (self, folder, stem, all_removals, why);
    }
    return rc == 0 ? 0 : -1;
}

size_t users_file_verify (const char *folder)
{
    struct dirent **entries = NULL;
    size_t faults = 0;
    int count = scandir (folder, &entries, s_is_ours, alphasort);
    for (int i = 0; i < count; i++) {
        AUTO (users_file_clear) users_file_t file = {0};
        char why[LIMIT_SENTENCE_BYTES];
        if (s_load_entry (&file, folder, entries[i]->d_name, true, why) < 0) {
            command_say ("%s", why);
            faults++;
        }
        free (entries[i]);
    }
    free (entries);
    return faults;
}

/* ---- writing ---- */

static int s_write (const char *path, const user_table_t *table, char *why)
{
    atomic_file_t output;
    if (atomic_file_open (&output, path, ATOMIC_FILE_SECRET, why) != 0)
        return -1;
    AUTO (buffer_clear) buffer_t all = {0};
    uint8_t hash[HASH_BYTES];
    AUTO (bytes_clear) bytes_t rows = user_rows_encode (table->rows);
    buffer_init (&all, SIZE_MAX);
    buffer_print (&all, USERS_FILE_HEAD);
    buffer_append (&all, rows.data, rows.size);
    bytes_write_number (hash, hash_bytes (buffer_view (&all)), sizeof hash);
    buffer_append (&all, hash, sizeof hash);
    fwrite (all.data, all.size, 1, output.file);
    return atomic_file_commit (&output, "", true, why);
}

static bool s_is_stored (const users_file_t *self, const user_table_t *table)
{
    char why[LIMIT_SENTENCE_BYTES];
    AUTO (user_table_clear) user_table_t stored = {0};
    return self->path && s_read (self->path, &stored, why) == 0 && stored.digest == table->digest;
}

int users_file_save (users_file_t *self, const char *folder, const char *cluster_id, bytes_t rows,
                     uint64_t now_ms, char *why)
{
    AUTO (users_file_clear) users_file_t next = {.time_ms = MAX_OF (now_ms, self->time_ms + 1)};
    if (!user_table_decode (&next.table, rows)) {
        snprintf (why, LIMIT_SENTENCE_BYTES, "a node has sent malformed users");
        return -1;
    }
    s_add_removals (&next.table, &self->table);
    if (s_is_stored (self, &next.table))
        return 0;
    AUTO_FREE char *stem = s_stem (cluster_id);
    next.path = print_format ("%s/%s%0*" PRIu64, folder, stem, (int) TIME_DIGITS, next.time_ms);
    if (s_write (next.path, &next.table, why) != 0)
        return -1;
    if (self->path)
        unlink (self->path);
    s_move (self, &next);
    return 0;
}
