/*  key_groups.h - sums keys by their database and prefix; pure.
 *
 *  A prefix ends with the first colon, or else with the first separator, or before a digit. The
 *  groups are the `data` of a table's rows. The memory is bounded: small groups are folded into
 *  one, the `rest`.
 */
#ifndef CARTWHEEL_KEY_GROUPS_H
#define CARTWHEEL_KEY_GROUPS_H

#include "key_table.h"

#define KEY_GROUPS_COUNT 1000u

typedef struct {
    unsigned database;
    bytes_t prefix; /* owned */
    uint64_t keys, bytes;
    uint64_t lasting_bytes; /* the part of `bytes` that never expires */
    /* The fields below are for key_census.h. */
    unsigned kinds;   /* a bit for each redis_type_t */
    uint64_t staying; /* the number of keys that must stay */
    uint64_t named;   /* the number of `staying` keys that have a proposal */
    bytes_t shared;   /* what the names of the `staying` keys begin with; owned */
} key_group_t;

void key_groups_clear (key_table_t *groups);

bool key_groups_is_separator (uint8_t byte);

/*  Returns the group of a name, which is new if there was none. The search for the prefix's end
 *  skips the name's first `known` bytes, which are at most LIMIT_KEY_BYTES. */
key_group_t *key_groups_find (key_table_t *groups, key_group_t *rest, unsigned database,
                              bytes_t name, size_t known);

/*  Returns the largest groups that have a prefix, sorted by their bytes, and adds all others to
 *  `rest`. `count` is their max number, and then their number. The caller frees the array, whose
 *  items borrow from the table. */
key_group_t *key_groups_rank (const key_table_t *groups, key_group_t *rest, size_t *count);

/*  Adds the figures of another group. */
void key_group_add (key_group_t *self, const key_group_t *other);

#endif
