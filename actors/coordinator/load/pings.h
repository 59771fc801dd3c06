/*  pings.h - tells a late answer from a lost one, and a busy replica from a silent one.
 *
 *  A ping is an empty `roots` request, which all releases answer. It waits in the same queues as
 *  the messages before it, and needs no disk. So its answer shows that those have arrived or are
 *  lost (like the tail loss probe of RFC 8985). It also names the oldest request that the replica
 *  still holds. No message is repeated before that proof: a repeat would lengthen the very queue
 *  that has made it late. This node's own replica is treated like any other.
 *
 *  One ping is under way for each replica. It may be lost too, so it is repeated at growing
 *  intervals. Its time measures the replica's queue, but only while other answers arrive. A pause
 *  is therefore no queue.
 */
#ifndef CARTWHEEL_PINGS_H
#define CARTWHEEL_PINGS_H

#include "actors/coordinator/coordinator_state.h"

/*  Sends a ping in any case. The `request` of its roots_reply is the time of this step. */
void pings_probe (coordinator_t *self, uint64_t node);
/*  Sends a ping, unless one is under way, or the last one is younger than `interval_us`. */
void pings_send (coordinator_t *self, uint64_t node, uint64_t interval_us);
/*  Takes a roots_reply of `node`. */
void pings_take (coordinator_t *self, uint64_t node, const roots_reply_t *reply);
/*  Call for each other message of a replica. */
void pings_hear (pings_t *self, uint64_t now_us);

/*  Returns true if the node does not have a message of `request` from `sent_us` in any queue. */
bool pings_show_gone (const coordinator_t *self, uint64_t node, uint64_t request, uint64_t sent_us);
/*  Returns pings_show_gone, and sends a ping if the result is false. */
bool pings_confirm_loss (coordinator_t *self, uint64_t node, uint64_t request, uint64_t sent_us);

/*  If the replica has answered others since `sent_us`, and may not have reached a message of that
 *  time, returns when it should answer the next one. Otherwise returns 0. */
uint64_t pings_show_busy (const coordinator_t *self, uint64_t node, uint64_t sent_us);
/*  Returns true if the replica is *loaded*: it stores other writes, may still have this one, and
 *  either that is large, or the replica is alive and its disk has a queue. If no client waits for
 *  the write, a recent answer does in place of other writes. During an overload, a recent answer
 *  and any queue are enough. A hint would only add to the bytes. */
bool pings_show_loaded (const coordinator_t *self, const operation_t *operation,
                        const attempt_state_t *attempt, bool overloaded);

/*  Returns how long a message waits for the node's replica, apart from distance and the usual
 *  time of a flush. A write also waits for the bytes before it. It is 0 without recent pings. */
uint64_t pings_delay_us (const coordinator_t *self, uint64_t node, bool write);
/*  Returns the cause of the delay that pings_delay_us returns. */
shortage_t pings_blame (const coordinator_t *self, uint64_t node, bool write);

/*  Returns how long the replica has sent nothing in spite of pings, or 0 if none is recent. */
uint64_t pings_silence_us (const coordinator_t *self, uint64_t node);
/*  Returns true if the replica has answered lately, and has not just ended a silence. */
bool pings_show_alive (const coordinator_t *self, uint64_t node);

#endif
