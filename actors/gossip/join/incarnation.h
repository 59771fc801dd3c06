/*  incarnation.h - whether this process is the newest one of the node that its data folder names.
 *
 *  Each process of a node enters itself in the node's row, with a nonce and the number of times
 *  that the folder was opened. A node that starts asks other members which process they saw last.
 *  If that was a later one, the folder is an older copy, and is put aside before the node serves.
 *
 *  One answer of a confirmed member confirms the folder. Any other node may be on an older copy
 *  too, so its answer is *weak*: it confirms only when all members have answered, or 10 s after the
 *  first one. After 3 s the node serves *unconfirmed*, and exchanges no data with other nodes. An
 *  older copy then goes aside too, but the versions since its first unconfirmed start stay
 *  (replica/older_copy.h). If a confirmed node learns of a later process, it rebuilds in place.
 *
 *  A node with an older copy at another address halts: the real folder may still be where it was.
 *  If two processes of one node run at once, the younger one ends.
 */
#ifndef CARTWHEEL_INCARNATION_H
#define CARTWHEEL_INCARNATION_H

#include "core/effects.h"
#include "core/replication.h"

typedef struct gossip gossip_t;

constexpr uint64_t WEAK_MAX_AGE_US = 20'000'000; /* Then the weak answers are forgotten. */

typedef struct {
    uint64_t since_us; /* When the first weak answer came. */
    /* The hashes of the senders' names, which a wiped member keeps. The array is owned. */
    uint64_t *senders;
    size_t count;
    bool logged; /* The log says that the node waits. */
} weak_answers_t;

/*  Other processes of this node. */
typedef struct {
    /* The most starts that another process of this node has had, by its row; 0 if none is known. */
    uint64_t boots;
    /* The version of the newest row of this node that another process wrote. */
    uint64_t version;
    /* The gossip endpoint of another process of this node, or empty if it had this one's. */
    bytes_t rival;
    uint64_t rival_us; /* When the process at `rival` counts as ended. */
    uint64_t until_us; /* LOOKING: when the node stops waiting for members */
    uint64_t since_us; /* when the questions began */
    uint64_t next_us;  /* When the members are asked again. */
    /* The nonce of the folder's last process, or 0 if there was none. */
    uint64_t former_nonce;
    uint64_t opening_watermark; /* store_watermark, when this process opened the store */
    bool is_older_copy; /* A member was told a higher watermark by the folder's last process. */
    bool elsewhere;     /* a member knows this node under another address */
    bool answered;      /* a member's row of this node has ended the questions */
    bool unconfirmed;   /* the node serves, and no answer has confirmed it yet */
    weak_answers_t weak;
    /* The hash of the address from which the folder has moved, until a member has checked it. */
    uint64_t origin;
    /* The newest replication factor in this node's rows at other members. */
    replication_t replication;
} incarnation_t;

void incarnation_clear (gossip_t *self);

/*  Adapts this node's own row to the configuration and to this process. */
void incarnation_renew (gossip_t *self);
/*  Writes the new public key of this node's ports into its own row. */
void incarnation_rekey (gossip_t *self, bytes_t public_key);
/*  The table is filled from the folder: asks the other members what they know of this node. Then it
 *  serves, or has the folder put aside. `found` is store_watermark, as it was when the store was
 *  opened.
 *
 *  A copy from the time of the folder's last process is found by store_watermark: each process
 *  tells the other members how far its store has come on disk. The member that confirms the folder
 *  reports what it was told. If it was told nothing, the copy is not noticed. Members store these
 *  marks while they purge (replica/purge/aging.h).
 */
void incarnation_look (gossip_t *self, uint64_t found);
/*  Does what is due; `incarnation_wake` is when the next tick is due. */
void incarnation_tick (gossip_t *self);
uint64_t incarnation_wake (const gossip_t *self);

/*  Greets the member if this node is unconfirmed. The greeting goes to the endpoint in `hello`, or
 *  to that in the member's row if `hello` is NULL. */
void incarnation_ask (gossip_t *self, uint64_t node, const hello_t *hello);
/*  Takes the store's watermark. A node that reaches no member keeps reporting its old one.
 *  Otherwise, other writes could let a reverted node catch up with the one that members know. */
void incarnation_raise_watermark (gossip_t *self, uint64_t mark);
/*  Returns true if this node must ignore the peer's message. An unconfirmed node greets the peer
 *  instead. The two then have no stamps of each other, so neither takes the other's writes.
 *
 *  A virtual machine that is reverted with its memory goes on with the same process. So each probe
 *  and reply tells its receiver the highest watermark that the receiver's process has reported. If
 *  the node has a lower one, its folder goes aside. No delay or pause can cause that, because the
 *  watermark of a process never falls. Until that probe, see ring_missed_time. */
bool incarnation_defers (gossip_t *self, const message_t *message);
/*  These take a refusal and a request to join as weak answers. */
void incarnation_answered (gossip_t *self, const hello_t *hello);
void incarnation_asked (gossip_t *self, const ask_join_t *ask);
/*  Lets a confirmation take effect once `identity` is on disk. If members learned of this process
 *  earlier, its folder would look like an older copy after a crash. */
void incarnation_persisted (gossip_t *self, const identity_t *identity);

/*  A greeting came. It may have the sender's row of this node. */
void incarnation_shown (gossip_t *self, const message_t *greeting);
/*  Another node sent a row of this node, which serves. */
void incarnation_row (gossip_t *self, const message_t *message, const member_t *row);
/*  A hello came from another process of this node. `asked`: the sender waits for an answer. */
void incarnation_meet (gossip_t *self, const hello_t *hello, uint64_t nonce, bool asked);
/*  Another process of this node refuses this one, because it is older. */
void incarnation_refused (gossip_t *self, const message_t *refusal);

#endif
