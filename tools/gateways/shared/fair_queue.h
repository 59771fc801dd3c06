/*  fair_queue.h - which of a busy gateway's requests begins next; for Redis and HTTP; pure.
 *
 *  As in FQ-CoDel (RFC 8290), each *flow* has a queue and a patience of its own. A flow has one
 *  user's requests of about one size. So only those that cause a backlog are refused.
 *
 *  Small requests, large reads and large writes each have a window (client/dispatch/window.h),
 *  which all users share. Room in it goes to the flow with the fewest places in flight. A flow with
 *  less than an equal share does not even wait for room, as the others' requests may take long.
 *
 *  A flow is *overloaded* for a second after a sign that its backlog will not end by itself. Its
 *  requests then wait only briefly. *Patient* requests have flows of their own, and wait on. In an
 *  overload the oldest of them are about to lose their clients, so the newest come first (adaptive
 *  LIFO: Maurer, "Fail at Scale", 2015).
 */
#ifndef CARTWHEEL_FAIR_QUEUE_H
#define CARTWHEEL_FAIR_QUEUE_H

#include "client/dispatch/dispatch.h"
#include "client/dispatch/window.h"
#include "client/loop/reply_sizes.h"

#define FAIR_QUEUE_FIRST_PLACES 64.0 /* of a window for reads */

typedef enum { FLOW_SMALL, FLOW_LARGE_READS, FLOW_LARGE_WRITES, FLOW_KINDS_COUNT } flow_kind_t;

/*  A request, or a batch of them. It waits, is in flight, or neither. */
typedef struct fair_entry {
    /* Set by the caller: */
    void *owner;
    uint64_t user;
    read_id_t read;
    uint64_t sent_bytes;
    uint64_t came_ms;
    bool writes;
    bool bulk; /* Pipelines have flows of their own. */
    bool patient;
    bool two_ended; /* It is patient too; see fair_queue_serves_newest. */
    bool urgent;    /* It goes to the head of its flow. */
    /* Set by the queue: */
    uint64_t bytes;       /* the expected size of its request or reply, whichever is more */
    struct flow *flow;    /* valid while it waits or is in flight, and until fair_queue_next */
    size_t backlog;       /* of its flow, when the entry was added */
    bool follows_refusal; /* Its flow had just refused a request. */
    TAILQ_ENTRY (fair_entry) link;
} fair_entry_t;

typedef struct flow {
    uint64_t user;
    flow_kind_t kind;
    unsigned size_class;
    bool bulk;
    bool patient;
    bool two_ended;
    bool newest_is_next; /* It is the turn of that end. */
    bool patient_writes; /* They finish pages that have begun, so they wait behind no reads. */
    TAILQ_HEAD (fair_entries, fair_entry) waiting;
    size_t backlog;         /* its entries that wait or are in flight */
    size_t places;          /* in flight */
    uint64_t refused_ms;    /* when it last refused a request; 0: never */
    uint64_t overloaded_ms; /* Until then it is overloaded, and refusals should come soon. */
    TAILQ_ENTRY (flow) link;
} flow_t;

typedef struct {
    TAILQ_HEAD (, flow) flows; /* The one that was served last is at the end. */
    window_t windows[FLOW_KINDS_COUNT];
    size_t places[FLOW_KINDS_COUNT]; /* in flight */
    uint64_t timeout_ms;             /* the gateway's */
    reply_sizes_t sizes;             /* The caller notes the replies. */
} fair_queue_t;

/*  `self` is zeroed. No window grows beyond `max_places`. */
void fair_queue_init (fair_queue_t *self, size_t max_places, uint64_t timeout_ms);
void fair_queue_clear (fair_queue_t *self);

/*  Lets an entry wait, or ends its wait. */
void fair_queue_add (fair_queue_t *self, fair_entry_t *entry);
void fair_queue_remove (fair_entry_t *entry);
/*  Returns the waiting entry that may begin now, or NULL. `admits` is a further window, or NULL. */
fair_entry_t *fair_queue_next (fair_queue_t *self, bool (*admits) (fair_entry_t *, uint64_t now_ms),
                               uint64_t now_ms);
/*  A *two-ended* flow is a patient one that serves its newest and its oldest request in turn, once
 *  the oldest has waited for half a time-out. So a light load passes the backlog of a burst, and
 *  yet no request starves behind a pool of workers that never lets the backlog end.
 *
 *  Returns true if the flow is two-ended, and serves its newest requests at present. */
bool fair_queue_serves_newest (const fair_queue_t *self, const flow_t *flow, uint64_t now_ms);
bool fair_queue_has_room (const fair_queue_t *self, flow_kind_t kind);
/*  Returns the time until the caller should look at the waiting entries, and `max_ms` at most. */
long fair_queue_wait_ms (const fair_queue_t *self, long max_ms);
/*  Records that a request of this waiting entry has waited too long. That is a sign of overload
 *  if the backlog has grown meanwhile, or had already caused a refusal. One late request is none,
 *  because a fixed pool of workers has a long backlog that never grows. */
void fair_queue_note_refusal (const fair_entry_t *entry, uint64_t now_ms);
/*  Records another sign that the flow is overloaded. */
void fair_queue_note_overload (flow_t *flow, uint64_t now_ms);

/*  An entry that does not wait is in flight between these two calls. */
void fair_queue_open (fair_queue_t *self, fair_entry_t *entry);
void fair_queue_close (fair_queue_t *self, const fair_entry_t *entry);
/*  Tells the window of an entry in flight how one of its jobs has ended. */
void fair_queue_take (fair_queue_t *self, const fair_entry_t *entry, const dispatch_t *job,
                      uint64_t began_ms, uint64_t now_ms);

#endif
