/*  user_table.c - see user_table.h. */
#include "user_table.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>

#include "hash.h"
#include "messages/certificate.h"
#include "messages/memory.h"

/* ---- rows ---- */

static bytes_t s_signed_part (user_row_t row)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    row.tag = row.addresses = bytes_view (NULL, 0);
    int rc = codec_encode (&user_row_schema, &row, &buffer);
    assert (rc == 0);
    return buffer_take (&buffer);
}

void user_row_sign (user_row_t *row, bytes_t row_key)
{
    assert (row_key.size == crypto_auth_KEYBYTES);
    uint8_t tag[crypto_auth_BYTES];
    bytes_t part = s_signed_part (*row);
    crypto_auth (tag, part.data, part.size, row_key.data);
    bytes_clear (&part);
    row->tag = bytes_copy (tag, sizeof tag);
}

bool user_row_is_signed (const user_row_t *row, bytes_t row_key)
{
    if (row_key.size != crypto_auth_KEYBYTES || row->tag.size != crypto_auth_BYTES)
        return false;
    bytes_t part = s_signed_part (*row);
    bool valid = crypto_auth_verify (row->tag.data, part.data, part.size, row_key.data) == 0;
    bytes_clear (&part);
    return valid;
}

bool user_row_is_placeholder (const user_row_t *row)
{
    return row->kind == USER_TOKEN && row->key.size < CERTIFICATE_KEY_CHARS;
}

bool user_row_subscribes (const user_row_t *row)
{
    return row->role == USER_MONITOR || row->role == USER_OPERATOR;
}

static void s_insert (user_row_list_t *list, size_t at, const user_row_t *row)
{
    list->items = memory_resize (list->items, list->count + 1, sizeof *row);
    memmove (list->items + at + 1, list->items + at, (list->count++ - at) * sizeof *row);
    codec_copy (&user_row_schema, row, &list->items[at]);
}

static void s_delete (user_row_list_t *list, size_t at)
{
    codec_clear (&user_row_schema, &list->items[at]);
    memmove (list->items + at, list->items + at + 1, (--list->count - at) * sizeof *list->items);
}

void user_rows_append (user_row_list_t *list, const user_row_t *row)
{
    s_insert (list, list->count, row);
}

void user_rows_shift (user_row_list_t *list, size_t count)
{
    while (count > 0)
        s_delete (list, --count);
    if (list->count > 0)
        return;
    free (list->items);
    list->items = NULL;
}

key_stage_t user_rows_stage (const user_row_list_t *stored, bytes_t row_key)
{
    key_stage_t stage = KEYS_NONE;
    for (size_t i = 0; i < stored->count; i++) {
        const user_row_t *row = &stored->items[i];
        if (row->kind == USER_STAGE && row->serial > stage && row->serial <= KEYS_FINISHED &&
            (row_key.size == 0 || user_row_is_signed (row, row_key)))
            stage = (key_stage_t) row->serial;
    }
    return stage;
}

const char *user_role_name (user_role_t role)
{
    static const char *const names[USER_ROLES] = {"read", "write", "monitor", "operator"};
    return role < USER_ROLES ? names[role] : "unknown";
}

bool user_prefixes_cover (const key_name_list_t *prefixes, bytes_t key)
{
    bool numbered = key.size > 0 && key.data[0] == 0xff && (key.size == 1 || key.data[1] != 0);
    for (size_t i = 0; i < prefixes->count; i++) {
        bytes_t prefix = prefixes->items[i].bytes;
        if (prefix.size > 0 ? bytes_begin (key, prefix) : !numbered)
            return true;
    }
    return prefixes->count == 0;
}

/* ---- the table ---- */

void user_table_clear (user_table_t *self)
{
    user_rows_shift (&self->rows, self->rows.count);
    *self = (user_table_t){0};
}

static int s_order (const user_row_t *a, const user_row_t *b)
{
    int order = a->kind != b->kind ? a->kind - b->kind : bytes_compare (a->key, b->key);
    if (order == 0)
        order = (a->user > b->user) - (a->user < b->user);
    return order != 0 ? order : bytes_compare (a->tag, b->tag);
}

/*  Returns the index of the first row that does not sort before `row`. */
static size_t s_place (const user_row_list_t *list, const user_row_t *row)
{
    size_t min = 0, max = list->count;
    while (min < max) {
        size_t middle = (min + max) / 2;
        if (s_order (&list->items[middle], row) < 0)
            min = middle + 1;
        else
            max = middle;
    }
    return min;
}

static bool s_removes (const user_row_t *removal, const user_row_t *token)
{
    return removal->key.size > 0 ? bytes_equal (removal->key, token->key)
                                 : removal->user == token->user;
}

static bool s_is_removed (const user_table_t *self, const user_row_t *token)
{
    for (size_t i = self->tokens; i < self->rows.count; i++)
        if (s_removes (&self->rows.items[i], token))
            return true;
    return false;
}

bool user_table_merge (user_table_t *self, const user_row_t *row)
{
    user_row_list_t *rows = &self->rows;
    size_t at = s_place (rows, row);
    size_t max = row->kind == USER_TOKEN ? USER_TABLE_FULL_COUNT : LIMIT_USER_ROWS_COUNT;
    if (row->kind > USER_REMOVAL || rows->count >= max ||
        (at < rows->count && s_order (&rows->items[at], row) == 0))
        return false;
    if (row->kind == USER_TOKEN && s_is_removed (self, row))
        return false;
    s_insert (rows, at, row);
    self->digest ^= hash_bytes (row->tag);
    self->tokens += row->kind == USER_TOKEN;
    for (size_t i = self->tokens; row->kind == USER_REMOVAL && i-- > 0;) {
        if (!s_removes (row, &rows->items[i]))
            continue;
        self->digest ^= hash_bytes (rows->items[i].tag);
        self->revoked |= user_row_subscribes (&rows->items[i]);
        self->tokens--;
        s_delete (rows, i);
    }
    return true;
}

user_row_list_t user_table_tokens (const user_table_t *self)
{
    return (user_row_list_t){.items = self->rows.items, .count = self->tokens};
}

const user_row_t *user_table_find (const user_row_list_t *tokens, bytes_t key)
{
    size_t at = s_place (tokens, &(user_row_t){.key = key});
    return at < tokens->count && bytes_equal (tokens->items[at].key, key) ? &tokens->items[at]
                                                                          : NULL;
}

bool user_table_decode (user_table_t *self, bytes_t rows)
{
    user_rows_t record;
    if (codec_decode (&user_rows_schema, rows, &record, NULL) != 0)
        return false;
    for (size_t i = 0; i < record.rows.count; i++)
        user_table_merge (self, &record.rows.items[i]);
    codec_clear (&user_rows_schema, &record);
    return true;
}

bytes_t user_rows_encode (user_row_list_t rows)
{
    return codec_encode_or_empty (&user_rows_schema, &(user_rows_t){.rows = rows}, SIZE_MAX);
}
