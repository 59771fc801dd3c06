/*  recent_replies.h - large replies of this replica that may still be on their way.
 *
 *  A coordinator repeats a read after a short time-out. A large reply can take longer than that, so
 *  the replica ignores repeats while the reply may still be on its way.
 *
 *  One longer time-out cannot replace this, because only the replica knows a reply's size. A value
 *  of 16 MiB needs a second, a request's whole default time: a lost read would never be repeated.
 *  Hedging does not help if all reachable owners are needed. A time-out of 250 ms already fails
 *  the test degraded/who_is_late_once_is_asked_again_and_not_stood_in_for.
 */
#ifndef CARTWHEEL_RECENT_REPLIES_H
#define CARTWHEEL_RECENT_REPLIES_H

#include "messages/message.h"

#define RECENT_REPLIES_COUNT 32u

/*  Zeroed: empty. */
typedef struct {
    struct {
        address_t to;
        uint64_t request;
        uint64_t version; /* The slot's version under which the read was answered. */
        uint8_t slot;
        bool hint;
        uint64_t until_us; /* By this time the reply has arrived, or is lost. */
    } items[RECENT_REPLIES_COUNT];
    size_t next;       /* The index of the oldest item, which is replaced next. */
    uint64_t until_us; /* The latest `until_us` of all `items`. */
} recent_replies_t;

/*  The slot version of a recent large reply to this read, if that reply may still arrive; else
 *  NULL. */
const uint64_t *recent_replies_answered (const recent_replies_t *self, address_t to,
                                         const read_t *read, uint64_t now_us);
/*  Remembers a reply if it is large. */
void recent_replies_note (recent_replies_t *self, address_t to, const read_reply_t *reply,
                          bool hint, uint64_t now_us);

#endif
