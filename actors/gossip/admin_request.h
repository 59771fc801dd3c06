/*  admin_request.h - an operator's requests about the membership: create, join, leave, remove
 *  (docs/internals/gateway-protocol.md).
 */
#ifndef CARTWHEEL_ADMIN_REQUEST_H
#define CARTWHEEL_ADMIN_REQUEST_H

#include "core/effects.h"

typedef struct gossip gossip_t;

typedef struct {
    bool join_waits; /* a `join` or `create` waits for its answer */
    uint64_t join_request;
    bool joined;      /* this process joined because of a `join` */
    bool leave_waits; /* a `leave` waits until it is recorded */
    uint64_t leave_request;
    uint64_t leave_version;  /* the version of this node's row that records the leave */
    uint64_t all_leaving_us; /* Since when all members have been leaving, or 0 if one stays. */
} pending_admin_t;

/*  A request came from the coordinator here. */
void admin_request_take (gossip_t *self, const message_t *message);

/*  Answers a waiting `leave` if its row is on disk. Call it after rows have taken effect. */
void admin_request_follow (gossip_t *self);

/*  Each second: begins or calls off the leave of a further shard, as shard_duty.h wants it. */
void admin_request_steer (gossip_t *self);
/*  Each second: if all members leave, none could take their data, so one of them stays. It is the
 *  last one that was told to leave, by the order in all rows. If that one is not UP again in
 *  time, the one before it stays. */
void admin_request_stay (gossip_t *self);

#endif
