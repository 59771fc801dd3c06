/*  handlers.h - the table that says which handler (handler.h) runs which request. */
#ifndef CARTWHEEL_HANDLERS_H
#define CARTWHEEL_HANDLERS_H

#include "handler.h"

/*  Gives a new operation its handler. A conditional write or a decided get also gets the state of
 *  its proposer, so the rest of the request must have been read. */
void handlers_assign (coordinator_t *self, operation_t *operation, const request_t *request);

#endif
