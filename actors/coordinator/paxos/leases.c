/*  leases.c - see leases.h. */
#include "leases.h"

#include "actors/coordinator/rpc.h"
#include "core/hash.h"
#include "actors/coordinator/load/paths.h"
#include "actors/coordinator/load/pings.h"
#include "actors/coordinator/reply.h"
#include "messages/minmax.h"
#include "stalls.h"

constexpr uint64_t ASK_US = 100'000; /* An ask is repeated at this interval. */
/* After this time without an answer, the next owner is the keeper. */
constexpr uint64_t SILENCE_US = 400'000;
constexpr uint64_t DEFER_US = 5'000;
static_assert (2 * ASK_US < LEASE_US, "a lost grant is repeated before its turn lapses");
static_assert (3 * ASK_US < SILENCE_US && SILENCE_US < LEASE_WAITER_US,
               "lost asks cost a waiter neither its keeper nor its place");

void leases_read (operation_t *operation, const request_t *request)
{
    operation->turn.lease_id = request->holder;
    operation->turn.step = bytes_equal (request->step, bytes_text ("keep"))  ? TURN_KEEP
                           : bytes_equal (request->step, bytes_text ("end")) ? TURN_END
                                                                             : TURN_ASK;
}

/*  The first byte of a connection's address has flags that differ between its requests. */
static uint64_t s_client (const operation_t *operation)
{
    bytes_t client = operation->client;
    return hash_bytes (client.size > 0 ? bytes_view (client.data + 1, client.size - 1) : client) |
           1;
}

static void s_send (coordinator_t *self, uint64_t node, turn_t turn)
{
    message_t *message = message_new (MESSAGE_turn);
    message->turn = turn;
    rpc_send (self, node, &message);
}

/* ---- at the keeper ---- */

/*  Gives a keeper's answer to the operation that has asked, if it still waits. */
static void s_deliver (coordinator_t *self, uint64_t keeper, uint64_t request, turn_step_t answer)
{
    size_t place = request & ((1u << LIMIT_PLACE_BITS) - 1);
    operation_t *ask = place < self->capacity ? self->table[place] : NULL;
    if (ask == NULL || ask->id != request || ask->op != OP_TURN || ask->turn.keeper != keeper)
        return;
    ask->turn.step = (uint8_t) answer;
    operation_wake (ask, self->now_us);
    if (self->next_due_us > self->now_us)
        self->next_due_us = self->now_us;
}

static void s_serve (coordinator_t *self, const turn_t *turn, uint64_t client)
{
    lease_place_t place = {.hash = turn->hash,
                           .lease_id = turn->holder,
                           .node = turn->node,
                           .request = turn->request,
                           .client = client,
                           .distance_us = 2 * ring_distance_us (self->ring, turn->node)};
    turn_step_t answer = lease_queue_step (&self->lease_queue, turn->step, &place, self->now_us);
    if (answer <= TURN_END)
        return;
    if (place.node == ring_self (self->ring))
        s_deliver (self, place.node, place.request, answer);
    else
        s_send (self, place.node, (turn_t){.request = place.request, .step = (uint8_t) answer});
}

void leases_take (coordinator_t *self, const turn_t *turn)
{
    if (self->ring == NULL || turn->node == 0 || turn->step > TURN_FULL)
        return;
    if (turn->step > TURN_END)
        s_deliver (self, turn->node, turn->request, turn->step);
    else
        s_serve (self, turn, 0);
}

bool leases_defer (coordinator_t *self, operation_t *write)
{
    if (self->lease_queue.count == 0 ||
        !lease_queue_defer (&self->lease_queue, write->hash, s_client (write), self->now_us))
        return false;
    operation_wake (write, self->now_us + DEFER_US);
    return true;
}

/* ---- at the client's node ---- */

/*  One lost ping proves nothing, so a keeper is given up only by an ask that has waited for it. */
static bool s_probe_keeper (coordinator_t *self, const turn_part_t *turn, uint64_t node)
{
    if (node == ring_self (self->ring))
        return true;
    if (!paths_serves (self, node))
        return false;
    pings_send (self, node, ASK_US);
    peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    if (peer == NULL)
        return false;
    pings_t *pings = &peer->pings;
    uint64_t since_us = MAX_OF (turn->since_us, pings->heard_us);
    if (node == turn->keeper &&
        self->now_us >= since_us + SILENCE_US + ring_distance_us (self->ring, node))
        pings->keeper_failed_us = self->now_us;
    return pings->keeper_failed_us <= pings->heard_us;
}

/*  Returns the keeper, or 0. The key's hash rotates the owners as in routing_table_homes. */
static uint64_t s_find_keeper (coordinator_t *self, const operation_t *operation)
{
    uint64_t owners[LIMIT_N];
    size_t count = 0;
    for (uint8_t slot = 0; slot < ring_identity (self->ring)->n; slot++) {
        const slot_t *row = ring_slot (self->ring, operation->partition, slot);
        if (row->owner != 0 && row_stage (row) == STAGE_OPEN)
            owners[count++] = row->owner;
    }
    for (size_t i = 0; i < count; i++) {
        uint64_t node = owners[((operation->hash & 0xffff) + i) % count];
        if (s_probe_keeper (self, &operation->turn, node))
            return node;
    }
    return 0;
}

static void s_pass_on (coordinator_t *self, const operation_t *operation)
{
    const turn_t turn = {.request = operation->id,
                         .node = ring_self (self->ring),
                         .hash = operation->hash,
                         .holder = operation->turn.lease_id,
                         .step = operation->turn.step};
    if (operation->turn.keeper == turn.node)
        s_serve (self, &turn, s_client (operation));
    else if (operation->turn.keeper != 0)
        s_send (self, operation->turn.keeper, turn);
}

step_t leases_advance (coordinator_t *self, operation_t *operation)
{
    turn_part_t *turn = &operation->turn;
    if (turn->step <= TURN_END) {
        uint64_t keeper = s_find_keeper (self, operation);
        turn->since_us = keeper == turn->keeper ? turn->since_us : self->now_us;
        turn->keeper = keeper;
        if (turn->step == TURN_ASK &&
            (turn->keeper == 0 || !stalls_has_majority (self, operation) ||
             self->now_us >= operation->deadline_us))
            turn->step = TURN_END;
        s_pass_on (self, operation);
    }
    if (turn->step == TURN_ASK && self->stopping)
        reply_send_failure_for (self, operation, REASON_ASK_ANOTHER,
                                "this node is stopping; ask another one");
    else if (turn->step == TURN_ASK)
        operation_wake (operation, self->now_us + ASK_US);
    else {
        turn_reply_t reply = {0};
        if (turn->step == TURN_FREE || turn->step == TURN_AWAITED) {
            GIVE (turn_reply, &reply, granted, true);
            GIVE (turn_reply, &reply, waited, turn->step == TURN_AWAITED);
        }
        REPLY (self, operation, turn_reply, &reply, STATUS_OK);
    }
    return (step_t){.done = operation->answered};
}
