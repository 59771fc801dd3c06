/*  user_admin.h - an operator's requests `user` and `secret` (gateway-protocol.md).
 *
 *  A change is answered when it is on the disks of this node and of each reachable member. Before
 *  the operator's time-out, the wait for members ends, and the reply names those that are missing.
 *  Each request may be repeated. A list has the same limit on its wait for the members' times of
 *  last use.
 */
#ifndef CARTWHEEL_USER_ADMIN_H
#define CARTWHEEL_USER_ADMIN_H

#include "core/effects.h"

#define USER_ADMIN_WAITING_COUNT 32u

typedef struct gossip gossip_t;

typedef struct {
    struct {
        uint64_t request;
        uint64_t until_us; /* the end of the wait for other members */
        bool lists;
    } waiting[USER_ADMIN_WAITING_COUNT];
    size_t count;
} user_admin_t;

void user_admin_take (gossip_t *self, const admin_t *admin);
/*  Answers each request whose change all reachable members have, or whose wait has ended. */
void user_admin_tick (gossip_t *self);
/*  Returns true if a `list` waits for members. */
bool user_admin_lists (const gossip_t *self);
uint64_t user_admin_wake (const gossip_t *self);

#endif
