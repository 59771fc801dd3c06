/*  in_flight.h - states on their way from one replica to another, for anti-entropy and
 *  for the delivery of hints. Each sender has its own table.
 *
 *  `replicate` carries each state, and the receiver merges it. The state's entry stays here until
 *  the acknowledgement comes or is overdue. The number of a request is its place in the table, so
 *  its answer is found without a search.
 */
#ifndef CARTWHEEL_IN_FLIGHT_H
#define CARTWHEEL_IN_FLIGHT_H

#include "effects.h"
#include "rate_limit.h"

#define IN_FLIGHT_STATES 512u /* states at once, at most */
#define IN_FLIGHT_PLACES 1024u
#define IN_FLIGHT_FETCHES 4u /* answers with states that may be awaited at once, 4 MB each */

/*  A state on its way. */
typedef struct {
    uint64_t request; /* 0: a free place */
    uint64_t task;    /* the caller's number of its comparison or hint */
    uint64_t node;    /* the receiver; 0: this node */
    uint64_t hash;    /* of the state */
    uint64_t due_us;
    size_t bytes;
    bool is_repair; /* it counts as the repair of a key */
} in_flight_entry_t;

typedef struct {
    rate_limit_t rate_limit;
    uint64_t request; /* the newest number */
    uint64_t due_us;  /* no entry is overdue earlier */
    size_t fetches;   /* answers with states that are awaited */
    size_t waiting;   /* bytes of states that were fetched and not sent yet */
    uint64_t first;   /* the comparison whose next state needs more room than is left; 0: none */
    in_flight_entry_t places[IN_FLIGHT_PLACES];
} in_flight_t;

/*  `seed` is random, so an answer to a former process matches no request of this one. At most
 *  `max` states are on their way at once, which is IN_FLIGHT_STATES or fewer. */
void in_flight_init (in_flight_t *self, size_t max, uint64_t seed);

/*  A number for a request of another kind, never 0. */
uint64_t in_flight_request (in_flight_t *self);

/*  Whether a state of `bytes` may go. If a large state has no room yet, smaller states of other
 *  comparisons have to wait too. A comparison that ends calls in_flight_forget. */
bool in_flight_has_room (in_flight_t *self, uint64_t task, size_t bytes, uint64_t now_us);
void in_flight_forget (in_flight_t *self, uint64_t task);
/*  Whether more states may be fetched. */
bool in_flight_may_fetch (const in_flight_t *self, uint64_t now_us);

/*  A state to be sent. */
typedef struct {
    uint64_t node; /* 0: this node */
    uint8_t slot;
    bool hint; /* the receiver keeps it as a hint for the slot */
    stamp_t stamp;
    uint64_t hash; /* of the state: the acknowledgement must have it */
    bool is_repair;
    uint64_t patience_us; /* The sender waits at least this long for the acknowledgement. */
    bytes_t key;          /* taken, like the state */
    bytes_t state;
} in_flight_state_t;

void in_flight_send (in_flight_t *self, uint64_t task, in_flight_state_t *state, uint64_t now_us,
                     effects_t *effects);

/*  Works as in_flight_send, but returns the message for the caller to send. */
message_t *in_flight_enter (in_flight_t *self, uint64_t task, in_flight_state_t *state,
                            uint64_t now_us);

/*  Returns the entry of a request, or NULL. */
in_flight_entry_t *in_flight_find (in_flight_t *self, uint64_t request);
/*  Ends an entry, which frees its place. */
void in_flight_end (in_flight_t *self, in_flight_entry_t *place, in_flight_entry_t *ended);

/*  Ends the entry that a replicate_reply is about. Returns false if there is none. `node` is the
 *  sender of the reply; 0: this node. */
bool in_flight_settle (in_flight_t *self, const replicate_reply_t *reply, uint64_t node,
                       in_flight_entry_t *ended, bool *stored);
/*  Ends an overdue entry. Returns false if there is none. */
bool in_flight_expire (in_flight_t *self, uint64_t now_us, in_flight_entry_t *ended);
/*  When the next entry may be overdue, or a pause ends. */
uint64_t in_flight_wake_us (const in_flight_t *self, uint64_t now_us);

#endif
