/*  operation_input.h - makes an operation from the fields of a client's request. */
#ifndef CARTWHEEL_OPERATION_INPUT_H
#define CARTWHEEL_OPERATION_INPUT_H

#include "coordinator_state.h"

/*  Returns the new operation, which is not in the table yet. `asked` is the client's op. */
operation_t *operation_input_read (coordinator_t *self, op_t asked, const request_t *request,
                                   const event_t *event);

/*  Opens the request's contexts into the operation. Refuses the request if one is damaged. */
step_t operation_input_open_contexts (coordinator_t *self, const request_t *request,
                                      operation_t *operation);

#endif
