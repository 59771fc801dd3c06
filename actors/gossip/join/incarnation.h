/*  incarnation.h - whether this process is the newest one of the node that its data folder names.
 *
 *  Each process of a node enters itself in the node's row, with a nonce and the number of times
 *  that the folder was opened. When a node starts, it asks other members which process they saw
 *  last. If that was a later one, the folder is an older copy: it is put aside before the node
 *  serves any request.
 *
 *  If no member answers, the node serves *unconfirmed*: it exchanges no data with other nodes until
 *  one does. An older copy then goes aside too, but the node keeps the versions since its first
 *  unconfirmed start (replica/older_copy.h). If a confirmed node learns of a later process, it
 *  rebuilds in place.
 *
 *  A node with an older copy at another address halts: the real folder may still be where it was.
 *  If two processes of one node run at once, the younger one ends.
 */
#ifndef CARTWHEEL_INCARNATION_H
#define CARTWHEEL_INCARNATION_H

#include "core/effects.h"
#include "core/replication.h"

typedef struct gossip gossip_t;

/*  Other processes of this node. */
typedef struct {
    uint64_t boots;    /* most starts that another process had, by its row; 0: none is known */
    uint64_t version;  /* of the newest row of this node that another process wrote */
    bytes_t rival;     /* gossip endpoint of another process; empty: it had this one's */
    uint64_t rival_us; /* when that process counts as ended */
    uint64_t until_us; /* LOOKING: when the node stops waiting for members */
    uint64_t since_us; /* when the questions began */
    uint64_t next_us;  /* when to ask again */
    uint64_t former;   /* nonce of the folder's last process; 0: none */
    uint64_t found;    /* store_mark, when this process opened the store */
    bool older;        /* a member was told a higher mark by the folder's last process */
    bool elsewhere;    /* a member knows this node under another address */
    bool answered;     /* a member has shown its row of this node */
    bool unconfirmed;  /* the node serves, and no member has answered yet */
    /* When an answer without this node's row first came while it was unconfirmed; 0: never. */
    uint64_t rowless_us;
    /* The hash of the address from which the folder has moved, until a member has checked it. */
    uint64_t origin;
    replication_t replication; /* the newest in this node's rows at other members */
} incarnation_t;

void incarnation_clear (gossip_t *self);

/*  Adapts this node's own row to the configuration and to this process. */
void incarnation_renew (gossip_t *self);
/*  Writes the new public key of this node's ports into its own row. */
void incarnation_rekey (gossip_t *self, bytes_t public_key);
/*  The table is filled from the folder: asks the other members what they know of this node. Then it
 *  serves, or has the folder put aside. `found` is store_mark, as it was when the store was
 *  opened.
 *
 *  A copy from the time of the folder's last process is found by store_mark: each process tells the
 *  other members how far its store has come on disk. The first member that answers reports what it
 *  was told. If it was told nothing, the copy is not noticed. Members store these marks while they
 *  purge (replica/purge/aging.h).
 */
void incarnation_look (gossip_t *self, uint64_t found, effects_t *effects);
/*  Does what is due; `incarnation_wake` is when the next tick is due. */
void incarnation_tick (gossip_t *self, effects_t *effects);
uint64_t incarnation_wake (const gossip_t *self);

/*  Returns true if that member can confirm this node. The shards of a node are restored together,
 *  so they cannot confirm each other while another node may have newer copies. The exception is a
 *  shard without slots (shard_duty_vouches). */
bool incarnation_trusts (const gossip_t *self, const member_t *row);
/*  Greets the member if this node is unconfirmed. The greeting goes to the endpoint in `hello`, or
 *  to that in the member's row if `hello` is NULL. */
void incarnation_ask (gossip_t *self, uint64_t node, const hello_t *hello, effects_t *effects);
/*  Returns true if this node is unconfirmed and must ignore the peer's message. It greets the peer
 *  instead. The two then have no stamps of each other, so neither takes the other's writes. */
bool incarnation_defers (gossip_t *self, const message_t *message, effects_t *effects);
/*  Handles an answer to a greeting. An answer from this cluster confirms this node. */
void incarnation_answered (gossip_t *self, const hello_t *hello);
/*  Lets a confirmation take effect once `identity` is on disk. If members learned of this process
 *  earlier, its folder would look like an older copy after a crash. */
void incarnation_persisted (gossip_t *self, const identity_t *identity);

/*  A greeting came. It may have the sender's row of this node. */
void incarnation_shown (gossip_t *self, const message_t *greeting, effects_t *effects);
/*  Another node sent a row of this node, which serves. */
void incarnation_row (gossip_t *self, const message_t *message, const member_t *row,
                      effects_t *effects);
/*  A hello came from another process of this node. `asked`: the sender waits for an answer. */
void incarnation_meet (gossip_t *self, const hello_t *hello, uint64_t nonce, bool asked,
                       effects_t *effects);
/*  Another process of this node refuses this one, because it is older. */
void incarnation_refused (gossip_t *self, const message_t *refusal, effects_t *effects);

#endif
