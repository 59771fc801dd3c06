/*  lease_queue.h - the clients that wait for turns on the keys of one keeper (leases.h); pure.
 *
 *  A key's *line* has its places in the order of their arrival, and the first one, the *lessee*,
 *  has the turn. A place lapses unless it is heard of again. No timer is needed for that, because
 *  each waiter keeps asking. Keys are known by their hashes, so a collision costs only time.
 */
#ifndef CARTWHEEL_LEASE_QUEUE_H
#define CARTWHEEL_LEASE_QUEUE_H

#include "messages/codec.h"
#include "messages/limits.h"

constexpr uint64_t LEASE_US = LIMIT_TURN_MS * 1'000; /* without a step of the lessee */
constexpr uint64_t LEASE_MAX_US = 3'000'000;         /* in any case */
/* A waiter keeps its place for so long after an ask. */
constexpr uint64_t LEASE_WAITER_US = 1'000'000;
#define LEASE_KEY_PLACES_COUNT 256u /* places for one key */
#define LEASE_PLACES_COUNT 2048u    /* for all keys */

/*  The `step` of a MESSAGE_turn. The first three are those of a request, the others answers. */
typedef enum turn_step : uint8_t {
    TURN_ASK,
    TURN_KEEP,
    TURN_END,
    TURN_FREE,
    TURN_AWAITED,
    TURN_FULL
} turn_step_t;

typedef struct {
    uint64_t hash, lease_id;
    uint64_t node, request; /* The node and the id of the operation that has asked. */
    /* A hash of the client's connection, or 0 if the client is at another node. */
    uint64_t client;
    uint64_t distance_us; /* The lease is longer by this time. */
    /* Internal: */
    uint64_t heard_us;
    uint64_t granted_us;  /* When the turn was granted, or 0 while the client waits. */
    uint64_t favoured_us; /* Until this time, the writes of other clients wait for the lessee's. */
    bool waited;
} lease_place_t;

/*  It begins zeroed. */
typedef struct {
    lease_place_t *items;
    size_t count;
} lease_queue_t;

void lease_queue_clear (lease_queue_t *self);

/*  Carries out a step of `asker`. Returns the answer that is due: TURN_FREE or TURN_AWAITED if a
 *  place gets the turn, at once or after a wait, and TURN_FULL if there is no room. `asker` is then
 *  that place. Otherwise it returns the step. A repeated ask is answered again. */
turn_step_t lease_queue_step (lease_queue_t *self, turn_step_t step, lease_place_t *asker,
                              uint64_t now_us);

/*  Takes a conditional write of `client`, and returns true if it has to wait. A lessee that asks
 *  again was defeated by a writer without a turn. Its next write then goes first, for a lease. */
bool lease_queue_defer (lease_queue_t *self, uint64_t hash, uint64_t client, uint64_t now_us);

#endif
