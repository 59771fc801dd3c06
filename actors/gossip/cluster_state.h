/*  cluster_state.h - which nodes are members and which node owns which slot: the rows on which all
 *  nodes come to agree (Dynamo 4.8.1).
 *
 *  Each row has one writer at a time, and its version only rises. So tables merge row by row, in
 *  any order, any number of times. A row takes effect when it is on disk. The table therefore holds
 *  two rows of each id: the one in effect and the newest known. cluster_state_flush returns the
 *  rows that are not on disk yet. If several rows of an id wait, only the newest is kept.
 *
 *  Rows from other nodes are checked by row_member_valid and row_slot_valid (row.h) before they get
 *  here.
 */
#ifndef CARTWHEEL_CLUSTER_STATE_H
#define CARTWHEEL_CLUSTER_STATE_H

#include "core/replication.h"

/*  A member. */
typedef struct {
    member_t now;    /* The member's row that is in effect. Its `node` is 0 if none is yet. */
    member_t newest; /* The member's newest known row, which is on disk or queued. */
    bool queued;     /* `newest` is queued for cluster_state_flush */
} entry_t;

typedef struct {
    identity_t identity;  /* The identity of this node and its cluster. It is owned. */
    bool identity_queued; /* `identity` is queued for cluster_state_flush. */
    entry_t *members;     /* The members' rows, sorted by node. */
    size_t members_count; /* The number of `members`, at most LIMIT_MEMBERS_COUNT. */
    /* The slots' rows in effect, at partition * n + slot. Version 0 means that there is no row. */
    slot_t *slots;
    slot_t *newest;      /* the newest known row of each of `slots` */
    bool *queued;        /* for each of `slots`, whether its `newest` is queued */
    size_t queued_count; /* number of members and slots that are queued */
    bool unjudged;       /* there are exclusions that cluster_state_judge has not handled yet */
    uint64_t horizon;    /* members that went until this time are forgotten (horizon.h) */
    uint64_t *forgotten; /* dropped members whose rows stay on disk until cluster_state_flush */
    size_t forgotten_count;
    /* The time and author of the exclusion on which the next one is based; both are 0 if there is
     * none. */
    exclusion_t last_exclusion;
    /* For each group of partitions, the hash of its slots in effect. */
    uint64_t groups[LIMIT_GROUPS_COUNT];
    bool stale[LIMIT_GROUPS_COUNT]; /* for each of `groups`, whether its hash is out of date */
} cluster_state_t;

/*  Creates the empty table of a cluster. It copies the identity, which is queued for the disk. The
 *  identity's `partitions` and `n` must be within their limits. */
void cluster_state_init (cluster_state_t *self, const identity_t *identity);
void cluster_state_clear (cluster_state_t *self);
/*  Makes a place for the slot in each partition, as loading or offering its row does. Pointers to
 *  rows of slots may be invalid afterwards. */
void cluster_state_widen (cluster_state_t *self, uint8_t slot);

/*  The revision of a member's row, for digests and to tell which of two rows is newer. It is the
 *  version; rows that are final stand above all versions. Two nodes may remove a member at once
 *  under one version, so the order of such rows depends on their content. */
uint64_t cluster_state_revision (const member_t *row);
/*  Writes another machine into the final row of a former member, under a higher revision. About
 *  one row in a million has no higher one within reach, and stays as it is. */
void cluster_state_rename_machine (cluster_state_t *self, uint64_t node, bytes_t machine);

/*  Puts a row from the folder into effect at once. */
void cluster_state_load_member (cluster_state_t *self, const member_t *row);
void cluster_state_load_slot (cluster_state_t *self, const slot_t *row);

/*  Copies and queues a row if it is newer than the newest known. Returns whether it is. */
bool cluster_state_offer_member (cluster_state_t *self, const member_t *row);
bool cluster_state_offer_slot (cluster_state_t *self, const slot_t *row);
/*  Takes only the exclusions out of rows of members (removal_conflicts.h), so that each verdict
 *        considers
 *  all of them. */
void cluster_state_hear (cluster_state_t *self, const member_list_t *rows);
/*  Decides which exclusions stand, and so which members are REMOVED. The others are members as
 *  before. cluster_state_flush calls it too. */
void cluster_state_judge (cluster_state_t *self);
/*  Queues the exclusion of a member by `author`, which reaches the nodes in `side`. */
void cluster_state_exclude (cluster_state_t *self, uint64_t node, uint64_t author,
                            const node_id_list_t *side);
/*  Copies the rows of the last removed members to the list, which owns its items: `max` at
 *  most. */
void cluster_state_excluded (const cluster_state_t *self, size_t max, member_list_t *rows);
/*  Queues the member's newest row, also if it is on disk already. */
void cluster_state_queue_member (cluster_state_t *self, uint64_t node);

/*  Queues an identity with the number of times that the folder was opened, and whether it is
 *  adopted. */
void cluster_state_set_identity (cluster_state_t *self, uint64_t boots, bool adopted);
/*  Notes the first start that no member has confirmed (incarnation.h); 0: there is none. */
void cluster_state_set_unconfirmed (cluster_state_t *self, uint64_t boots, uint64_t since_ms);
void cluster_state_set_one_copy (cluster_state_t *self, one_copy_t cause);
/*  Queues an identity with the capabilities that are used (core/capabilities.h). */
void cluster_state_use (cluster_state_t *self, uint32_t capabilities);

/*  Whether something is queued for the disk. */
bool cluster_state_waits (const cluster_state_t *self);
/*  Moves the queued rows to a `persist_rows`, whose lists must be empty. */
void cluster_state_flush (cluster_state_t *self, persist_rows_t *persist);
/*  The rows are on disk and take effect. */
void cluster_state_persisted (cluster_state_t *self, const member_list_t *members,
                              const slot_list_t *slots);

/*  NULL if there is no such member. In an entry that is not in effect yet, `now.node` is 0. */
const entry_t *cluster_state_find (const cluster_state_t *self, uint64_t node);
/*  The row in effect, or NULL. */
const member_t *cluster_state_member (const cluster_state_t *self, uint64_t node);
/*  Whether the row in effect says JOINING, UP or LEAVING. */
bool cluster_state_active (const cluster_state_t *self, uint64_t node);
/*  Whether the row in effect says LEFT or REMOVED: the member's slots are vacant. */
bool cluster_state_gone (const cluster_state_t *self, uint64_t node);
/*  The Lamport time at which the member left or was removed. */
uint64_t cluster_state_went (const member_t *row);
/*  Drops the rows of all members that went until then, and refuses such rows from now on. */
void cluster_state_forget (cluster_state_t *self, uint64_t horizon);
/*  The newest Lamport time at which a member came or went, of all known rows. */
uint64_t cluster_state_time (const cluster_state_t *self);
/*  The newest replication factor of the rows in effect. */
replication_t cluster_state_replication (const cluster_state_t *self);

/*  The slot's row in effect. */
const slot_t *cluster_state_slot (const cluster_state_t *self, uint32_t partition, uint8_t slot);
/*  The slot's newest known row; whether the given row would replace it. */
const slot_t *cluster_state_newest_slot (const cluster_state_t *self, uint32_t partition,
                                         uint8_t slot);
bool cluster_state_takes_slot (const cluster_state_t *self, const slot_t *row);

/*  The rows in effect of all members. They are views; the caller frees the list's `items` with free
 *  (). */
member_list_t cluster_state_members (const cluster_state_t *self);
/*  Fills the caller's snapshot with the rows in effect. */
void cluster_state_snapshot (const cluster_state_t *self, snapshot_t *snapshot);

/*  The number of groups of slots in a digest, and the group of a partition. Each group has the same
 *  number of partitions. */
size_t cluster_state_groups (const cluster_state_t *self);
size_t cluster_state_group (const cluster_state_t *self, uint32_t partition);
/*  The hash of a group's rows in effect: equal if the rows are equal. */
uint64_t cluster_state_group_hash (cluster_state_t *self, size_t group);

#endif
