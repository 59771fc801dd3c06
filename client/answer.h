/*  answer.h - the decoded reply to `status`, `ring` or another op about a node or its cluster. */
#ifndef CARTWHEEL_CLIENT_ANSWER_H
#define CARTWHEEL_CLIENT_ANSWER_H

#include "cartwheel.h"
#include "messages/codec.h"

/*  The union's member with the op's name holds the reply, and points into `frame`. If no reply has
 *  come, both are zero. */
typedef struct {
    bytes_t frame;
    const schema_t *schema;
    union {
        error_reply_t other;
        changes_reply_t changes;
        compact_reply_t compact;
        events_reply_t events;
        inspect_reply_t inspect;
        ping_reply_t ping;
        plan_reply_t plan;
        ring_reply_t ring;
        scrub_reply_t scrub;
        slow_reply_t slow;
        stats_reply_t stats;
        status_reply_t status;
        user_reply_t user;
    };
} answer_t;

/*  Sends the op with the fields of `request`, which may be NULL, and waits. After CW_OK the caller
 *  clears the answer. `self` is NULL if only the status is wanted. */
cw_status_t answer_ask (answer_t *self, cw_client_t *client, const char *op,
                        const request_t *request);
/*  Zeroes the answer, and returns a call that decodes its reply into the answer. When that call has
 *  ended, the caller moves the call's frame to `self->frame`. */
struct call answer_prepare (answer_t *self, const char *op, const request_t *request);
/*  Frees the contents of `to`, moves those of `from` there, and leaves `from` empty. */
void answer_move (answer_t *to, answer_t *from);
void answer_clear (answer_t *self);

#endif
