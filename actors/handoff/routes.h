/*  routes.h - who gets the hints of a slot.
 *
 *  A hint for a slot of this region goes to the slot's owner. A leaving node waits for no owner:
 *  its hints go to the partition's first reachable fallback.
 *
 *  The hints for the slots of another region are that region's *outbox*. Each entry is for all
 *  owners there. It crosses the link to one of them, which passes it on (replica/write/relay.h),
 *  and keeps a hint for each owner that is away or fails.
 */
#ifndef CARTWHEEL_ROUTES_H
#define CARTWHEEL_ROUTES_H

#include "core/ring.h"

/*  Destination 0 is this node's region. Destination 1 + b is the remote region that has block b of
 *  the slots. A block has LIMIT_REGION_REPLICAS slots. */
#define ROUTES_DESTINATIONS (1u + LIMIT_REGIONS)

typedef struct {
    uint64_t node;
    uint8_t slot; /* The slot to which the state is written. */
    bool hint;    /* The node keeps the state as a hint for `slot`. */
} route_stop_t;

typedef struct {
    /* The stops, each for a different slot. The first is the relay. */
    route_stop_t stops[LIMIT_REGION_REPLICAS];
    size_t count; /* The number of `stops`, or 0 if the hints have to wait. */
} hint_route_t;

/*  A node's results in one walk. */
typedef struct {
    uint64_t node;
    uint64_t delivered;
    uint64_t left;
    /* The shortest round trip to the node since a state was last alone in flight, or 0 if it is not
     * known. */
    uint64_t quickest_us;
    unsigned failures; /* The count of failed writes to the node. Each success subtracts one. */
    /* A write to the node has failed, other than a hint that it was to keep as a relay. */
    bool missed;
    /*  The previous walk ended with failures, and with `missed`. Otherwise two owners without room
     *  for hints would be asked for ever to keep one for each other. */
    bool failed;
} receiver_t;

/*  Zeroed: none. */
typedef struct {
    receiver_t *items; /* The nodes that get hints. The array is owned. */
    size_t count;
    uint64_t walks;
} receivers_t;

/*  Returns the node's entry, which is valid until the next call. A missing entry is created. */
receiver_t *routes_receiver (receivers_t *receivers, uint64_t node);
void routes_begin_walk (receivers_t *receivers);

unsigned routes_destination (const ring_t *ring, slot_id_t id);
hint_route_t routes_find (const ring_t *ring, receivers_t *receivers, slot_id_t id);
bool routes_equal (const hint_route_t *one, const hint_route_t *other);

#endif
