/*  try_queue.h - the dispatcher's tries on one link, and when each of them is hedged or given up.
 *  A try is *held* until it is sent, and *flying* from then until its reply.
 *
 *  A try stays with a node that is only slow. But a node that is cut off from its peers answers
 *  pings too. It refuses its requests once it knows that. To find out sooner, the client sends a
 *  *probe* while a try waits: a small read with the try's quorum, which waits for no flush. The try
 *  is given up if the probe is refused, or if the node finishes neither a probe nor its oldest try.
 */
#ifndef CARTWHEEL_CLIENT_TRY_QUEUE_H
#define CARTWHEEL_CLIENT_TRY_QUEUE_H

#include "dispatch.h"
#include "client/transport/link.h"

typedef struct {
    queue_t held;   /* tries that wait for the connection, its greeting, or room in its socket */
    queue_t flying; /* tries that were sent, in the order of their ids */
    size_t flying_count;
    uint64_t connection_id; /* of the flying tries; 0: none */
    uint64_t probed_ms;     /* when the last probe was sent */
    uint64_t probed_id;     /* the try for which it was sent */
    uint64_t refused_id;    /* the last try whose probe was refused */
    size_t reads;           /* messages that the dispatcher's present iteration may still read */
    bool readable;
    bool unverified; /* The link's node is a stranger, or a learned one that may be. */
} try_queue_t;

/*  Initializes an empty queue, and checks whether the idle link has lost its connection. */
void try_queue_open (try_queue_t *self, link_t *link, uint64_t now_us);
/*  Moves a queue to another address. */
void try_queue_move (try_queue_t *self, try_queue_t *from);
/*  Returns the first job whose flying try has this id or a later one, or NULL. */
dispatch_t *try_queue_find (const try_queue_t *self, uint64_t id);
/*  Returns the bytes of the flying writes, behind which a large try would wait; else 0. */
uint64_t try_queue_bytes_ahead (const try_queue_t *self, const dispatch_t *job);
/*  Records the reply to the job's flying try. */
void try_queue_take_reply (const try_queue_t *self, link_t *link, const dispatch_t *job,
                           const write_reply_t *head, uint64_t now_ms);
/*  Records a reply that no try awaits. One to a try that was given up shows that the node's queue
 *  moves. Otherwise each later try would seem stuck too, and its resend would lengthen that
 *  queue. */
void try_queue_take_other_reply (const try_queue_t *self, link_t *link, const write_reply_t *head,
                                 uint64_t now_ms);
/*  Watches the first `count` links for silence (health_check.h), and sends their probes.
 *  Lowers `due_ms` to when that is due again, or to 0 if tries may have expired by it. */
void try_queue_watch (try_queue_t *queues, size_t count, cw_client_t *client, uint64_t now_ms,
                      uint64_t *due_ms);
/*  Returns when a flying try is hedged, or UINT64_MAX. */
uint64_t try_queue_hedge_ms (const dispatch_t *job, const cw_client_t *client);
/*  These return when a try is given up, ignoring its job's deadline. Each reply to the oldest try
 *  postpones that time and the hedge, since the node is then working through its requests. */
uint64_t try_queue_held_expiry_ms (const try_queue_t *self, const dispatch_t *job,
                                   const cw_client_t *client, uint64_t now_ms);
uint64_t try_queue_flying_expiry_ms (const try_queue_t *self, const dispatch_t *job,
                                     const cw_client_t *client, uint64_t now_ms);

#endif
