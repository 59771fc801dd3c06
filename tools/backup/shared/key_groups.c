/*  key_groups.c - see key_groups.h. */
#include "key_groups.h"

#include <ctype.h>
#include <stdlib.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t PREFIX_BYTES = 48; /* of a group, at most, besides the known ones */
#define ID_DIGITS 4u                  /* A prefix with so many digits is probably an id. */
/* So many bytes keep a group from being folded as one more key does. */
constexpr uint64_t WEIGHT_BYTES = 4096;

bool key_groups_is_separator (uint8_t byte)
{
    return byte != 0 && strchr (":_-./|#", byte);
}

static void s_clear_group (key_group_t *group)
{
    bytes_clear (&group->prefix);
    bytes_clear (&group->shared);
}

void key_groups_clear (key_table_t *groups)
{
    size_t position = 0;
    for (key_row_t *row; (row = key_table_next (groups, &position));) {
        s_clear_group (row->data);
        free (row->data);
    }
    key_table_clear (groups);
}

static bytes_t s_prefix (bytes_t name)
{
    size_t size = MIN_OF (name.size, PREFIX_BYTES), end = 0, digits = 0, first_digit = size;
    for (size_t i = size; i-- > 1;)
        if (name.data[i] == ':' ||
            (key_groups_is_separator (name.data[i]) && (end == 0 || name.data[end - 1] != ':')))
            end = i + 1;
    for (size_t i = end > 0 ? end : size; i-- > 0;)
        if (isdigit (name.data[i])) {
            digits++;
            first_digit = i;
        }
    return bytes_view (name.data, end > 0 && digits < ID_DIGITS ? end : first_digit);
}

void key_group_add (key_group_t *self, const key_group_t *other)
{
    self->keys += other->keys;
    self->bytes += other->bytes;
    self->lasting_bytes += other->lasting_bytes;
    self->kinds |= other->kinds;
    self->staying += other->staying;
    self->named += other->named;
}

typedef struct {
    key_group_t *rest;
    uint64_t max_weight; /* of a group that is folded */
} folding_t;

static bool s_keep_or_fold (const key_row_t *row, void *argument)
{
    const folding_t *folding = argument;
    key_group_t *group = row->data;
    if (group->keys + group->bytes / WEIGHT_BYTES > folding->max_weight)
        return true;
    key_group_add (folding->rest, group);
    s_clear_group (group);
    free (group);
    return false;
}

key_group_t *key_groups_find (key_table_t *groups, key_group_t *rest, unsigned database,
                              bytes_t name, size_t known)
{
    uint8_t room[sizeof database + LIMIT_KEY_BYTES + PREFIX_BYTES];
    size_t size = known;
    if (known < name.size)
        size += s_prefix (bytes_view (name.data + known, name.size - known)).size;
    memcpy (room, &database, sizeof database);
    if (size > 0)
        memcpy (room + sizeof database, name.data, size);
    bytes_t label = bytes_view (room, sizeof database + size);
    key_row_t *row = key_table_find (groups, label);
    if (row)
        return row->data;
    if (groups->count == KEY_GROUPS_COUNT)
        for (folding_t folding = {rest, 1}; groups->count > KEY_GROUPS_COUNT / 2;
             folding.max_weight *= 2)
            key_table_retain (groups, s_keep_or_fold, &folding);
    key_group_t *group = memory_new (1, sizeof *group);
    group->database = database;
    group->prefix = bytes_copy (name.data, size);
    key_table_add (groups, label)->data = group;
    return group;
}

static int s_largest_first (const void *one, const void *other)
{
    const key_group_t *a = one, *b = other;
    return a->bytes != b->bytes ? (a->bytes < b->bytes) - (a->bytes > b->bytes)
                                : bytes_compare (a->prefix, b->prefix);
}

key_group_t *key_groups_rank (const key_table_t *groups, key_group_t *rest, size_t *count)
{
    key_group_t *ranked = memory_new (groups->count + 1, sizeof *ranked);
    size_t named = 0, position = 0;
    for (const key_row_t *row; (row = key_table_next (groups, &position));) {
        const key_group_t *group = row->data;
        if (group->prefix.size > 0)
            ranked[named++] = *group;
        else
            key_group_add (rest, group);
    }
    qsort (ranked, named, sizeof *ranked, s_largest_first);
    *count = MIN_OF (*count, named);
    for (size_t i = *count; i < named; i++)
        key_group_add (rest, &ranked[i]);
    return ranked;
}
