/*  checked_delete.h - POST /api/delete: deletes a key or a field whose counters keep changing.
 *
 *  A conditional write fails after any increment, and so does the ETag of a key with many counters.
 *  So the request names the values that its user has seen. This module reads the key, compares
 *  them, and deletes what it has read. A later write survives, as it does any plain delete.
 */
#ifndef CARTWHEEL_CHECKED_DELETE_H
#define CARTWHEEL_CHECKED_DELETE_H

#include "tools/gateways/http/gateway.h"

/*  The body has a line for each field that is to go, in the order of a get. The key's own value or
 *  counter comes first, without a name. A line has each byte of the name as `%xx`, and then a space
 *  and `written` for each value. Responds with 204, or with 412 if the key has other lines now. */
void checked_delete_begin (exchange_t *exchange);

#endif
