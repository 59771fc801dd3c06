/*  local_members.h - tells a new process on loopback whether running nodes have it as a member.
 *
 *  On loopback, a node without seeds founds a cluster at once. If it has only lost its folder, it
 *  would call stored keys missing until a member greets it. A wait for that greeting would delay
 *  each first start, and miss a member that is slow. So each node holds a mark (presence.h) for
 *  each other member on loopback, and a node that finds its own mark waits for its cluster.
 */
#ifndef CARTWHEEL_LOCAL_MEMBERS_H
#define CARTWHEEL_LOCAL_MEMBERS_H

#include "core/settings.h"
#include "messages/codec.h"

/*  Begins as {0}. */
typedef struct {
    uint64_t sum; /* The sum of the marks, or 0 if there are none. */
    int presence; /* The descriptor that holds the marks, unless `sum` is 0. */
} local_members_t;

/*  Replaces the marks by those of the snapshot's members. */
void local_members_follow (local_members_t *self, const snapshot_t *snapshot);
void local_members_clear (local_members_t *self);

/*  Returns true if a running node has a member with this cluster name, name and gossip endpoint. */
bool local_members_include (const settings_t *settings);

#endif
