/*  key_repair.h - makes keys equal that two replicas hold in different states.
 *
 *  Both states are fetched. With DIRECTION_BOTH each replica gets the merge of the two, unless it
 *  has exactly that. Otherwise one replica gets the other's state, and merges it itself. The next
 *  states are fetched while others are being stored.
 *
 *  The stamp of a state is taken before the state is asked for, so no state is older than its stamp
 *  says.
 */
#ifndef CARTWHEEL_KEY_REPAIR_H
#define CARTWHEEL_KEY_REPAIR_H

#include "pair.h"

typedef struct {
    pair_t pair;
    direction_t direction;
    uint64_t comparison_number;
    uint64_t *keys; /* The hashes of the keys to repair, ascending. The array is owned. */
    size_t count;
    size_t next; /* the first key that is not fetched yet */

    uint64_t request; /* The number of the fetch that waits for answers, or 0 if none does. */
    uint64_t due_us;
    size_t asked_count;
    stamp_t asked_stamps[SIDES];
    bool answered[SIDES];
    size_t covered[SIDES];
    key_state_list_t copies[SIDES]; /* The states that each side has sent. The lists are owned. */

    in_flight_state_t *outgoing; /* fetched states to be sent; owned */
    size_t outgoing_count;
    size_t outgoing_next;
    size_t outstanding;     /* states sent and not acknowledged */
    uint64_t repaired_keys; /* The total number of keys that were repaired. */
    uint64_t bytes;         /* The total size of the states that were packed for sending. */
    unsigned losses;        /* states that were refused or not acknowledged in time */
    bool incomplete;        /* a state was refused or lost: the comparison has to be repeated */
    bool failed;            /* the repair cannot go on */
} key_repair_t;

/*  Takes the list of keys. Nothing may be left to fetch or send. `repaired_keys` goes on
 *  counting. */
void key_repair_begin (key_repair_t *self, uint64_t **keys_p, size_t count);
void key_repair_clear (key_repair_t *self, in_flight_t *in_flight);

/*  Sends and asks for as many states as have room. */
void key_repair_pump (key_repair_t *self, antientropy_t *actor);
/*  A fetch_reply to `request` came from that side. */
void key_repair_fetched (key_repair_t *self, antientropy_t *actor, fetch_reply_t *reply,
                         unsigned side);
/*  A state that was sent is acknowledged, refused or overdue. */
void key_repair_settled (key_repair_t *self, bool stored, bool counts);

/*  Whether nothing is left to fetch or send; and whether no acknowledgement is awaited either. */
bool key_repair_idle (const key_repair_t *self);
bool key_repair_over (const key_repair_t *self);
/*  Keys that still wait to be repaired. */
size_t key_repair_left (const key_repair_t *self);

#endif
