/*  routes.c - see routes.h. */
#include "routes.h"

#include "messages/memory.h"

#define FAILURES_MAX 64u   /* a receiver with so many failures is skipped */
#define FALLBACKS_COUNT 8u /* candidates for a partition's hints */

/* ---- receivers ---- */

receiver_t *routes_receiver (receivers_t *receivers, uint64_t node)
{
    for (size_t i = 0; i < receivers->count; i++)
        if (receivers->items[i].node == node)
            return &receivers->items[i];
    receivers->items =
        memory_resize (receivers->items, receivers->count + 1, sizeof *receivers->items);
    receivers->items[receivers->count] = (receiver_t){.node = node};
    return &receivers->items[receivers->count++];
}

void routes_begin_walk (receivers_t *receivers)
{
    size_t count = 0;
    for (size_t i = 0; i < receivers->count; i++)
        if (receivers->items[i].failures > 0 && receivers->items[i].missed)
            receivers->items[count++] =
                (receiver_t){.node = receivers->items[i].node, .failed = true};
    receivers->count = count;
    receivers->walks++;
}

static bool s_can_receive (const ring_t *ring, receivers_t *receivers, uint64_t node)
{
    return node != 0 && ring_takes_states (ring, node) &&
           routes_receiver (receivers, node)->failures < FAILURES_MAX;
}

/* ---- to one node ---- */

/*  Returns the slot's owner, or 0 if there is none. */
static uint64_t s_owner (const ring_t *ring, uint32_t partition, uint8_t slot)
{
    return slot < ring_identity (ring)->n ? row_server (ring_slot (ring, partition, slot)) : 0;
}

static bool s_leaves (const ring_t *ring)
{
    const member_t *own = ring_member (ring, ring_self (ring));
    return own != NULL && own->state > MEMBER_UP;
}

/*  Returns true if the slot is vacant and stays so: it closes, too few members stay, or it is
 *  filled only after this node has left (placement.h). */
static bool s_stays_vacant (const ring_t *ring, slot_id_t id)
{
    if (id.slot >= ring_identity (ring)->n)
        return true;
    const slot_t *row = ring_slot (ring, id.partition, id.slot);
    return !row_serves (row) ||
           (row->owner == 0 && ring_heard (ring) &&
            (s_leaves (ring) || !ring_fillable (ring, id.partition, row->region)));
}

static hint_route_t s_to (uint64_t node, uint8_t slot, bool hint)
{
    return (hint_route_t){.stops = {{.node = node, .slot = slot, .hint = hint}}, .count = 1};
}

/*  If the slot stays vacant, another owner of the partition gets its hints. A later owner copies
 *  them from there. */
static hint_route_t s_to_owner (const ring_t *ring, receivers_t *receivers, slot_id_t id)
{
    bool vacant = s_stays_vacant (ring, id);
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        uint64_t owner = s_owner (ring, id.partition, slot);
        if ((vacant || slot == id.slot) && s_can_receive (ring, receivers, owner))
            return s_to (owner, slot, false);
    }
    return (hint_route_t){0};
}

static hint_route_t s_to_fallback (const ring_t *ring, receivers_t *receivers, slot_id_t id)
{
    uint64_t nodes[FALLBACKS_COUNT];
    size_t count = ring_fallbacks (ring, id.partition, id.slot,
                                   ring_local_region (ring, id.partition), nodes, FALLBACKS_COUNT);
    for (size_t i = 0; i < count; i++)
        if (s_can_receive (ring, receivers, nodes[i]))
            return s_to (nodes[i], id.slot, true);
    return (hint_route_t){0};
}

/* ---- to a region ---- */

unsigned routes_destination (const ring_t *ring, slot_id_t id)
{
    unsigned slots = ring_outbox_slots (ring, id.partition, id.slot);
    for (uint8_t slot = 0; slots >> slot != 0; slot++)
        if ((slots >> slot & 1) && s_owner (ring, id.partition, slot) != 0)
            return 1u + slot / LIMIT_REGION_REPLICAS;
    return 0;
}

typedef enum { OWNER_AWAY, OWNER_FAILS, OWNER_STORES, OWNER_KEEPS_HINTS } fitness_t;

static fitness_t s_fitness (const ring_t *ring, receivers_t *receivers, uint64_t node)
{
    if (!s_can_receive (ring, receivers, node))
        return OWNER_AWAY;
    const receiver_t *receiver = routes_receiver (receivers, node);
    if (receiver->failed || receiver->failures > 0 || (ring_refuses (ring, node) & REFUSES_WRITES))
        return OWNER_FAILS;
    return ring_keeps_hints (ring, node) ? OWNER_KEEPS_HINTS : OWNER_STORES;
}

/*  Returns the route to all owners of a remote region. The fittest owner comes first, as the relay.
 *  Equally fit owners alternate, by partition and by walk. */
static hint_route_t s_to_region (const ring_t *ring, receivers_t *receivers, slot_id_t id)
{
    hint_route_t route = {0};
    fitness_t best = OWNER_AWAY;
    unsigned slots = ring_outbox_slots (ring, id.partition, id.slot);
    for (unsigned i = 0; i < LIMIT_REGION_REPLICAS; i++) {
        uint8_t slot = (uint8_t) (id.slot - id.slot % LIMIT_REGION_REPLICAS +
                                  (id.partition + receivers->walks + i) % LIMIT_REGION_REPLICAS);
        if (!(slots >> slot & 1) || s_stays_vacant (ring, (slot_id_t){id.partition, slot}))
            continue;
        const route_stop_t stop = {.node = s_owner (ring, id.partition, slot), .slot = slot};
        fitness_t fitness = s_fitness (ring, receivers, stop.node);
        route.stops[route.count++] = fitness > best ? route.stops[0] : stop;
        if (fitness > best) {
            route.stops[0] = stop;
            best = fitness;
        }
    }
    for (size_t i = 0; i < route.count; i++) {
        route_stop_t *stop = &route.stops[i];
        fitness_t fitness = s_fitness (ring, receivers, stop->node);
        stop->hint = fitness == OWNER_AWAY || (fitness == OWNER_FAILS && best == OWNER_KEEPS_HINTS);
        if (stop->hint)
            stop->node = route.stops[0].node;
    }
    return best == OWNER_AWAY ? (hint_route_t){0} : route;
}

hint_route_t routes_find (const ring_t *ring, receivers_t *receivers, slot_id_t id)
{
    if (id.partition >= ring_identity (ring)->partitions)
        return (hint_route_t){0};
    hint_route_t route =
        (routes_destination (ring, id) > 0 ? s_to_region : s_to_owner) (ring, receivers, id);
    return route.count == 0 && s_leaves (ring) ? s_to_fallback (ring, receivers, id) : route;
}

bool routes_equal (const hint_route_t *one, const hint_route_t *other)
{
    bool equal = one->count == other->count;
    for (size_t i = 0; equal && i < one->count; i++)
        equal = one->stops[i].node == other->stops[i].node &&
                one->stops[i].slot == other->stops[i].slot &&
                one->stops[i].hint == other->stops[i].hint;
    return equal;
}
