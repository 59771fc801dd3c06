/*  tagged_call.h - runs calls that may have an entity tag, in a worker thread.
 *
 *  Like a PUT, a write without a tag replaces the current values, so its key is read first.
 */
#ifndef CARTWHEEL_TAGGED_CALL_H
#define CARTWHEEL_TAGGED_CALL_H

#include "client/dispatch/replace.h"
#include "input.h"
#include "tag.h"

#define TAGGED_CALL_COUNT 256u

typedef struct {
    cw_call_t call;
    replace_t replace; /* of a write whose tag has no context */
    cw_call_options_t with;
    cw_fields_t fields; /* of a get with all fields */
    input_t input;      /* if it is refused, the call is not run */
    tag_t tag;
    size_t round;    /* Internal: so many decided writes of its key run before it. */
    bool changed;    /* the tag is incomplete, and the key has changed since */
    char *why;       /* of the last request, if it failed; owned */
    reason_t reason; /* of the last request, if it failed */
} tagged_call_t;

/*  Runs TAGGED_CALL_COUNT calls at most. A get has an empty result if the replies to the items
 *  before it have `room_bytes` or more. `answer_bytes` is the likely size of a reply, or 0. */
void tagged_call_run (cw_client_t *client, tagged_call_t *items, size_t count, size_t room_bytes,
                      size_t answer_bytes);
/*  The tag of a successful call; the caller frees it. `shown` is the JSON of a get, or NULL. */
char *tagged_call_tag (cw_client_t *client, const tagged_call_t *item, const json_t *shown);
void tagged_call_clear (tagged_call_t *item);

#endif
