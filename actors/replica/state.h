/*  state.h - the storage role: the only one with a store (Dynamo 4.5, 4.6, 5).
 *
 *  Takes    read, mint, replicate, scan (coordinators anywhere; replicate also from handoff and antientropy anywhere),
 *           roots, branches, leaves, fetch, purge (antientropy anywhere), replicate_reply (replicas that slots of ours go
 *           to), aged, survey_left, discard (antientropy here), survey (coordinator and gossip here), recall, enact,
 *           snapshot, peers (gossip here), hint_page, hint_drop (handoff here), host (monitor), synced (syncer).
 *  Emits    the replies; sync to the syncer; seen and doubt to gossip.
 *
 *  A batch of messages is one transaction: EVENT_DRAINED commits it. A read is answered at once; a minted state leaves
 *  at the commit; an acknowledgement leaves when what it acknowledges is as durable as `store/durability` says, so one
 *  flush serves many writes and no read ever waits for it. What no client waits for waits for the clients' (backlog.h).
 *  Any failure of the store halts the node: nothing more is acknowledged.
 */
#ifndef CARTWHEEL_REPLICA_STATE_H
#define CARTWHEEL_REPLICA_STATE_H

#include "backlog.h"
#include "compaction.h"
#include "damage.h"
#include "commit_queue.h"
#include "hints.h"
#include "records.h"
#include "recent_replies.h"
#include "minter.h"
#include "metadata_store.h"
#include "tickets.h"
#include "core/ring.h"
#include "core/role.h"

/*  A mint that was carried out or refused lately. */
typedef struct {
    uint64_t node;
    uint64_t request;
    uint8_t slot;
    bool hint;
    uint8_t status; /* what came of it: refused once, it stays refused */
} taken_t;

/*  What tombstones.h remembers of tombstones that are to be purged. */
typedef struct {
    uint64_t *heard_us;   /* by partition: when they were last spoken of; NULL: never. Owned */
    uint64_t *moved_us;   /* likewise: when a hint was shown to the handoff or deleted */
    stamp_t *prepared;    /* likewise: the newest PREPARE of another node, by its own clock */
    uint64_t oldest_ms;   /* in the partition that is being searched, of those that are too young */
    uint64_t look_us;     /* when it is next looked for marks to take away */
    bool walking;         /* marks are being taken away ... */
    uint32_t walked;      /* ... in this partition ... */
    uint64_t walked_hash; /* ... from this key hash on; 0: from its beginning */
} tombstones_t;

/*  An acknowledgement that waits for the other replica. */
typedef struct {
    uint64_t request; /* 0: a free place */
    uint64_t node;    /* whom the slot is pending to */
    uint64_t version; /* of the row that says so */
    uint32_t partition;
    uint8_t slot;
    bytes_t key; /* owned */
    uint64_t due_us;
    address_t to;     /* whom the reply is for */
    message_t *reply; /* owned */
} forward_t;

/*  Zeroed: none. */
typedef struct {
    forward_t *places; /* LIMIT_FORWARDS_COUNT of them; NULL: never needed */
    uint64_t request;  /* the last that was used */
    size_t count;
    uint64_t due_us; /* no forward is overdue before */
} forwards_t;

/*  How far expiry.h has come. */
typedef struct {
    uint64_t until_ms;  /* wall clock: what has ended by then goes */
    uint64_t look_us;   /* when it is next looked for some */
    bool walking;       /* values are being removed ... */
    uint32_t partition; /* ... from this partition ... */
    uint64_t hash;      /* ... from this key hash on; 0: from its beginning */
    uint64_t removed;   /* values, since the process started */
} expiry_t;

#define REPLICA_TAKEN_BUCKETS 4096u
#define REPLICA_TAKEN_WAYS 8u

typedef struct replica {
    settings_t settings;
    store_t *store;
    uint64_t found; /* store_mark as the store was opened */
    taken_t taken[REPLICA_TAKEN_BUCKETS * REPLICA_TAKEN_WAYS]; /* each bucket: the newest first */
    rng_t rng;
    uint64_t nonce;      /* of this process */
    ring_t *ring;        /* NULL until gossip has sent one */
    slot_list_t enacted; /* rows that are persisted here, and that no snapshot has shown yet */
    uint64_t dissolved;  /* the cluster that this node has left behind; 0: none */
    records_t records;
    hints_t hints;
    damage_t damage;
    tombstones_t tombstones;
    expiry_t expiry;
    compaction_t compaction;
    recent_replies_t recent_replies;
    backlog_t backlog;   /* of questions that no client waits for */
    uint64_t others;     /* messages that were dealt with while those wait, since the last tick */
    uint64_t served;     /* messages of coordinators, which clients wait for */
    forwards_t forwards; /* of slots that are on their way to another node */
    minter_t minter;
    tickets_t tickets;     /* of adds */
    bool read_only;        /* the disk is nearly full */
    bool hints_told;       /* the log says that limits/hints is reached */
    uint64_t disk_free;    /* bytes, when it was last looked at; UINT64_MAX: not yet */
    uint64_t disk_written; /* what the store had written then */
    uint64_t aside;        /* bytes that were moved aside, likewise */
    bool halted;
    uint64_t now_us;        /* of the event at hand */
    uint64_t started_us;    /* of the first one */
    uint64_t complained_us; /* when the last line was logged about what others can make happen */
    commit_queue_t commits; /* replies that leave at the next commit */
    commit_queue_t
        acks; /* that leave once their commit is as durable as promised; sequences rise */
    commit_queue_t flushes;  /* likewise replies that wait for the flush in every durability */
    uint64_t flush_asked;    /* the newest sequence that the syncer was asked for */
    uint64_t flush_asked_us; /* when */
    uint64_t flushed;        /* the newest sequence that is on disk */
    uint64_t flush_told_us;  /* when it last heard that there is more; 0: it has answered */
    bool rows_open;          /* rows of slots are in the open batch */
    uint64_t rows_sequence;  /* of the commit that had some last */
} replica_t;

/*  For the replica's other files: metadata.c, repair_source.c, tombstones.c, writes.c. */

/*  The store is broken: nothing more is acknowledged, and the node ends. */
void replica_halt (replica_t *self, effects_t *effects);

/*  Whether it is time for another line about what anyone can make happen at will. */
bool replica_may_complain (replica_t *self);

/*  Whether slot `slot` of the partition is ours to answer for; for a hint, whether it is another's. */
bool replica_serves (const replica_t *self, uint32_t partition, uint8_t slot, bool hint);

/*  Whether the slot is on its way to this node: it takes states for it, and answers nothing. */
bool replica_awaits (const replica_t *self, uint32_t partition, uint8_t slot);

/*  Whether no slot of the partition is ours, or on its way to us: what is stored of it is a leftover. */
bool replica_has_left (const replica_t *self, uint32_t partition);

/*  Under which version of the slot an answer is given: 0 where it is not ours, or for a hint. */
uint64_t replica_version (const replica_t *self, uint32_t partition, uint8_t slot, bool hint);

/*  Whether a slot of ours has all that it should have. Only for one that replica_serves. */
bool replica_ready (const replica_t *self, uint32_t partition, uint8_t slot);

/*  Whether a request goes by older versions of the partition's slots than this node knows: it is refused then, and `rows`
 *  (empty before) gets what we know. */
bool replica_fenced (const replica_t *self, uint32_t partition, const revision_list_t *versions,
                     slot_list_t *rows);

/*  Sends an answer, which it takes. One that tells of `rows` waits until those are on disk: else others would go by what this
 *  node does not know any more after a crash. */
void replica_answer (replica_t *self, address_t to, message_t **answer_p, const slot_list_t *rows,
                     effects_t *effects);

/*  Writes the present time to the partition's entry in `times`, which is created if it is NULL. */
void replica_note_time (replica_t *self, uint64_t **times, uint32_t partition);
/*  A hint of the partition was sent to the handoff or deleted, or a record without a slot was: a copy
 *  of it may be on its way, so no tombstone of the partition is purged yet. */
void replica_hint_moved (replica_t *self, uint32_t partition);

#endif
