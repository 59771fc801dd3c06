/*  row.h - checks the row of a member or a slot before it enters the cluster's table. */
#ifndef CARTWHEEL_ROW_H
#define CARTWHEEL_ROW_H

#include "messages/message.h"

#define ROW_VERSION_MOST ((uint64_t) 1 << 62) /* so that adding to one never wraps around */

/*  Whether the texts are printable, the numbers are in range, and the row has a version. */
bool row_member_valid (const member_t *row);
bool row_slot_valid (const identity_t *identity, const slot_t *row);

#endif
