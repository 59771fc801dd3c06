/*  field_order.h - the visible fields of a state in the order of their scores (score.h).
 *
 *  It serves the `ranks` of a get (docs/internals/gateway-protocol.md). A field's score is that of
 *  its newest value. Once the order is made, a span of ranks costs its length.
 */
#ifndef CARTWHEEL_FIELD_ORDER_H
#define CARTWHEEL_FIELD_ORDER_H

#include "field_map.h"
#include "messages/score.h"

/*  Zeroed, it is not made yet. It borrows from the map's state, and holds until a version of that
 *  expires. */
typedef struct {
    const field_map_t *map;
    ranked_t *members;
    size_t count;
    double *scores; /* of each field, at the index of its first sibling; 0 if it is not visible */
} field_order_t;

void field_order_init (field_order_t *self, const field_map_t *map, uint64_t wall_ms);
void field_order_clear (field_order_t *self);
/*  Returns the memory of an order of this object. */
size_t field_order_bytes (const object_t *object);

/*  Returns how many fields precede this visible one. */
size_t field_order_rank (const field_order_t *self, bytes_t field);
/*  Returns these names, and those of the fields in the spans. The caller frees the list, whose
 *  items borrow. */
key_name_list_t field_order_pick (const field_order_t *self, key_name_list_t names,
                                  rank_span_list_t spans);

#endif
