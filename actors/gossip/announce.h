/*  announce.h - gossip's events, and its messages to the other actors of its node.
 */
#ifndef CARTWHEEL_ANNOUNCE_H
#define CARTWHEEL_ANNOUNCE_H

#include "core/effects.h"

typedef struct gossip gossip_t;

typedef struct {
    /* The number of the newest snapshot, or 0 if nothing is in effect yet. */
    uint64_t sequence;
    /* The newest snapshot says that each member has shown this process its whole table. */
    bool heard;
    bool seen[ROLE_COUNT]; /* which actors have the newest snapshot */
    uint64_t ring_us;      /* when a snapshot was last sent */
    bool ring_due;         /* A new snapshot has to be sent. */
    bool peers_due;        /* The actors have to get `peers`. */
    uint64_t peers_us;     /* the earliest time for the next `peers` */
    /* The newest snapshot says that each member of this region has shown its whole table. */
    bool heard_near;
    bool returning; /* A member has said that it is returning. The next `peers` passes that on. */
} announce_t;

/*  Sends each actor a snapshot with a new sequence number. */
void announce_ring (gossip_t *self);

/*  Sends each actor a ring without members or owners, because this node is in no cluster.
 *  Operations under way end as if all members had left. */
void announce_none (gossip_t *self);
/*  Sends the newest snapshot to the actors that have not confirmed it. */
void announce_again (gossip_t *self);
/*  An actor confirms a snapshot. */
void announce_seen (gossip_t *self, role_id_t role, uint64_t sequence);
/*  Sends the actors `peers`: which members are reachable, and the newest stamp of each. */
void announce_peers (gossip_t *self);
/*  Sends `peers` if it has changed, after a pause that grows with the number of peers. */
void announce_peers_late (gossip_t *self);
/*  Publishes the peers that became reachable or unreachable, and marks `peers` as changed. */
void announce_changes (gossip_t *self);
/*  Publishes the members whose state in `rows` differs from that in effect. */
void announce_members (gossip_t *self, const member_list_t *rows);

/*  Whether the actors need a new ring, although no row has changed. */
bool announce_is_late (const gossip_t *self);

#endif
