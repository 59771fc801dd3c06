/*  values.h - selects the siblings that a reader sees: each put once, each value once, and none
 *  that has ended.
 *
 *  A repeated put may have made a version at each of two homes; the earliest one is the value. The
 *  marks of a delete and of a damaged record are no values. Only the coordinator reads the clock.
 *  If replicas hid values by their own clocks, they would differ and repair each other without end.
 *
 *  Each field is shown separately. The key's own value is the field without a name.
 */
#ifndef CARTWHEEL_VALUES_H
#define CARTWHEEL_VALUES_H

#include "core/object.h"

/*  Puts the values of a field at `wall_ms` into an empty list, in the order of their versions. They
 *  borrow from the object. Returns the latest end of the values that have ended, or 0. */
uint64_t values_show (const object_t *object, bytes_t field, uint64_t wall_ms,
                      value_list_t *values);

/*  Likewise all fields that have a value then, or a count, in the order of their names. */
uint64_t values_show_fields (const object_t *object, uint64_t wall_ms, field_values_list_t *fields);

/*  When the last version of the field with this value ends, in ms since 1970. UINT64_MAX: never.
 *  0: there is none. */
uint64_t values_end (const object_t *object, bytes_t field, bytes_t value);

/*  Whether the field has neither a value nor a mark of damage at `wall_ms`. NULL: all fields, and
 *  the key's own value. */
bool values_none (const object_t *object, const bytes_t *field, uint64_t wall_ms);

#endif
