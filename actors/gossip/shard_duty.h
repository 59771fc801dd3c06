/*  shard_duty.h - keeps the shards of a node together, so that an operator deals with the first.
 *
 *  A further shard leaves if it is above node/shards, or if its first shard leaves. Otherwise it
 *  calls its leave off. The first shard has left only when all others have, so a command that waits
 *  for it waits for the whole node.
 *
 *  Each shard reports its state to the supervisor (tools/daemon/supervisor.h), each second and
 *  after each change of the table. A node that runs alone reports only if its cluster knows of
 *  further shards, which then have to be started.
 */
#ifndef CARTWHEEL_SHARD_DUTY_H
#define CARTWHEEL_SHARD_DUTY_H

#include "core/effects.h"

typedef struct gossip gossip_t;

typedef struct {
    uint64_t sequence; /* The sequence of the snapshot that `shards` and `layout` describe. */
    uint64_t shards;   /* A bit for each further shard of this node that is a member. */
    uint64_t layout;   /* A hash of the slots that this node's shards own. */
} shard_duty_t;

/*  Returns true if this node is a first shard, and the row is one of its further shards. */
bool shard_duty_leads (const gossip_t *self, const member_t *row);
/*  Returns true if the row is of a shard under this node's supervisor. */
bool shard_duty_is_sibling (const gossip_t *self, const member_t *row);
/*  Returns true if no row of the table has the member as a slot's owner or next owner. */
bool shard_duty_is_slotless (const gossip_t *self, uint64_t node);
/*  Returns true if this first shard may confirm that further one (join/incarnation.h): it has
 *  caught up with another node's table, in which the shard has no slot. So the shard's folder
 *  cannot lack data. Otherwise a shard whose ports are closed could never leave. */
bool shard_duty_vouches (const gossip_t *self, const member_t *row);
/*  Returns the row of the first shard of the node with that name, or NULL if it is no member. */
const member_t *shard_duty_first (const gossip_t *self, bytes_t name);
/*  Returns why this further shard has to leave, or NULL if it has to stay. */
const char *shard_duty_why_leave (const gossip_t *self);
/*  Returns true if this is a first shard that must not become LEFT yet. */
bool shard_duty_waits (const gossip_t *self);

/*  Call each second. */
void shard_duty_report (gossip_t *self);
/*  Call after each step. */
void shard_duty_follow (gossip_t *self);

#endif
