/*  roll_call.h - asks all members for their own status, side by side. */
#ifndef CARTWHEEL_ROLL_CALL_H
#define CARTWHEEL_ROLL_CALL_H

#include <jansson.h>

#include "messages/codec.h"
#include "tools/cli/options.h"

/*  Returns a new map from names to replies, of the members of `view` that answer. A member that
 *  the view calls unreachable gets a second to answer, and any other the command's time-out, but at
 *  most five. */
json_t *roll_call (const options_t *options, const status_reply_t *view);
/*  Likewise with another op that has no fields, and whose reply names the node. */
json_t *roll_call_with (const options_t *options, const status_reply_t *view, const char *op);

#endif
