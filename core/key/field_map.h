/*  field_map.h - finds and counts the fields of a state without sorting them.
 *
 *  A reader of a few fields of a large key works on a *part* of its state: the versions of those
 *  fields, and those without a field, which include the key's expiry times. view.h shows a field of
 *  the part just as it shows that field of the whole state.
 *
 *  The hash has no seed, as in core/bytes_map.h.
 */
#ifndef CARTWHEEL_FIELD_MAP_H
#define CARTWHEEL_FIELD_MAP_H

#include "view.h"

/*  A link is 1 + the index of a sibling, or 0 for none. */
typedef struct {
    sibling_list_t siblings; /* a view of the state's list */
    size_t counters;         /* how many of them are shares, folds or marks */
    uint32_t *firsts;        /* a hash table of links to the first sibling of each field */
    uint32_t *nexts;         /* for each sibling, a link to the next one of its field */
    size_t mask;
} field_map_t;

/*  The object's siblings must not change until the map is cleared. */
void field_map_init (field_map_t *self, const object_t *object);
void field_map_clear (field_map_t *self);
/*  Returns the memory of a map of this object. */
size_t field_map_bytes (const object_t *object);

/*  Returns the link to the first sibling of a field. */
uint32_t field_map_find (const field_map_t *self, bytes_t field);
/*  Returns the part for these names, which may repeat. The caller frees the list, whose items
 *  borrow. */
sibling_list_t field_map_pick (const field_map_t *self, key_name_list_t names);

/*  Counts the fields that view_fields would show: all of them in counts[0], and those that begin
 *  with each prefix in the further items. It raises `hidden` of the view as view_fields does. */
void field_map_count (const field_map_t *self, key_name_list_t prefixes, reader_view_t *view,
                      count_t *counts);
/*  Adds `amount` to each of those counts that includes this field. */
void field_map_tally (bytes_t field, key_name_list_t prefixes, int amount, count_t *counts);

#endif
