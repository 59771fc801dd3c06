/*  former_members.c - see former_members.h. */
#include "former_members.h"

#include <errno.h>
#include <stdlib.h>

#include "actors/runtime/config/preflight.h"
#include "messages/memory.h"
#include "store/folder.h"
#include "store/salvage/members_file.h"
#include "store/identity_row.h"

constexpr uint64_t FILE_BYTES_MAX = 16 << 20; /* of LIMIT_MEMBERS_COUNT rows, and more */

/* ---- from the store ---- */

static bool s_row (void *argument, bytes_t key, bytes_t value)
{
    load_rows_reply_t *former = argument;
    if (bytes_equal (key, bytes_text (IDENTITY_ROW_KEY))) {
        identity_t identity;
        if (identity_row_decode (value, &identity, NULL) != 0)
            return true;
        codec_clear (&identity_schema, &former->identity);
        codec_copy (&identity_schema, &identity, &former->identity);
        codec_clear (&identity_schema, &identity);
        return true;
    }
    if (bytes_begin (key, bytes_text (STORE_SUMMARY_PREFIX)))
        return false;
    member_t member;
    member_list_t *members = &former->members;
    if (members->count == LIMIT_MEMBERS_COUNT ||
        codec_decode (&member_schema, value, &member, NULL) != 0)
        return true;
    members->items = memory_grow (members->items, members->count, sizeof *members->items);
    codec_copy (&member_schema, &member, &members->items[members->count++]);
    codec_clear (&member_schema, &member);
    return true;
}

/*  Identity and members; zeroed where none can be read. The caller clears it. */
static load_rows_reply_t s_find (const char *folder, store_t *recovered)
{
    load_rows_reply_t former = {.identity = {.cluster = 0}};
    if (recovered)
        /* A damaged store gives the rows before the damage. */
        (void) store_scan (recovered, STORE_MEMBERS, (bytes_t){0}, (bytes_t){0}, 0, s_row, &former);
    else
        members_file_scan (folder, s_row, &former);
    return former;
}

load_rows_reply_t former_members_peek (const char *folder)
{
    load_rows_reply_t rows =
        folder_locked (folder) ? (load_rows_reply_t){0} : s_find (folder, NULL);
    if (rows.identity.cluster != 0)
        return rows;
    codec_clear (&load_rows_reply_schema, &rows);
    (void) preflight_rows (folder, &rows);
    return rows;
}

/* ---- the file ---- */

int former_members_write (const char *folder, store_t *recovered, const settings_t *settings,
                          bool outdated)
{
    load_rows_reply_t former = s_find (folder, recovered);
    if (former.identity.node == 0) { /* nothing can be read */
        codec_clear (&load_rows_reply_schema, &former);
        former.identity = (identity_t){.cluster = UINT64_MAX,
                                       .cluster_name = bytes_text (settings->cluster),
                                       .node_name = bytes_text (settings->name)};
    }
    former.outdated = outdated;
    buffer_t buffer;
    buffer_init (&buffer, FILE_BYTES_MAX);
    int result = -1;
    if (codec_encode (&load_rows_reply_schema, &former, &buffer) == 0)
        result = folder_replace (folder, FOLDER_FORMER_MEMBERS, buffer.data, buffer.size);
    else
        errno = EFBIG;
    int error = errno;
    buffer_clear (&buffer);
    codec_clear (&load_rows_reply_schema, &former);
    errno = error;
    return result;
}

void former_members_read (const char *folder, load_rows_reply_t *former)
{
    *former = (load_rows_reply_t){.identity = {.cluster = 0}};
    char *data = memory_resize (NULL, FILE_BYTES_MAX, 1);
    ssize_t size = folder_load (folder, FOLDER_FORMER_MEMBERS, data, FILE_BYTES_MAX);
    load_rows_reply_t read;
    if (size > 0 && codec_decode (&load_rows_reply_schema, bytes_view (data, (size_t) size), &read,
                                  NULL) == 0) {
        codec_copy (&load_rows_reply_schema, &read, former);
        codec_clear (&load_rows_reply_schema, &read);
    }
    free (data);
}
