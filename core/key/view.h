/*  view.h - selects the siblings that a reader sees: each put once, each value once, and none
 *  that has ended.
 *
 *  A repeated put may have made a version at each of two homes; the earliest one is the value. The
 *  marks of a delete and of a damaged record are no values. Only the coordinator reads the clock.
 *  If replicas hid values by their own clocks, they would differ and repair each other without end.
 *
 *  Each field is shown separately. The key's own value is the field without a name.
 */
#ifndef CARTWHEEL_VIEW_H
#define CARTWHEEL_VIEW_H

#include "object.h"

/*  How a reader looks at a key. */
typedef struct {
    uint64_t wall_ms;
    bool newest;     /* it gets only the value of a field that was written last */
    bool times;      /* it gets the times of each value */
    uint64_t hidden; /* rises to the latest end that has hidden something */
} reader_view_t;

/*  The values of a field in the order of their versions, and its count. They borrow from the
 *  object; the caller clears `field`. A key that has ended has none. */
void view_field (const object_t *object, bytes_t name, reader_view_t *view, field_values_t *field);
/*  Likewise all fields that have a value or a count, into an empty list, by their names. */
void view_fields (const object_t *object, reader_view_t *view, field_values_list_t *fields);

/*  The same for a reader that wants all values at `wall_ms`, and no times. */
void view_values (const object_t *object, bytes_t field, uint64_t wall_ms, value_list_t *values);
void view_plain_fields (const object_t *object, uint64_t wall_ms, field_values_list_t *fields);

/*  When the last version of the field with this value ends, in ms since 1970. UINT64_MAX: never.
 *  0: there is none. */
uint64_t view_value_expiry (const object_t *object, bytes_t field, bytes_t value);

/*  Whether the field has neither a value nor a mark of damage at `wall_ms`. NULL: all fields, and
 *  the key's own value. */
bool view_is_empty (const object_t *object, const bytes_t *field, uint64_t wall_ms);

#endif
