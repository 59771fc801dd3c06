/*  roots.c - see roots.h. */
#include "roots.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "antientropy_state.h"

constexpr uint64_t ANSWER_US = 2'000'000;
constexpr uint64_t ROOT_BYTES = 16;

void roots_ask (root_query_t *self, pair_t **pairs_p, size_t count, antientropy_t *actor)
{
    roots_clear (self);
    self->pairs = *pairs_p;
    *pairs_p = NULL;
    self->count = count;
    self->peer = self->pairs[0].peer;
    self->request = in_flight_request (&actor->in_flight);
    self->due_us = actor->now_us + ANSWER_US;
    for (unsigned side = 0; side < SIDES; side++) {
        message_t *message = message_new (MESSAGE_roots);
        message->roots.request = self->request;
        slot_id_list_t *ids = &message->roots.ids;
        ids->items = memory_new (count, sizeof *ids->items);
        ids->count = count;
        for (size_t i = 0; i < count; i++)
            ids->items[i] = pair_slot (&self->pairs[i], side);
        effects_send (EFFECTS (actor), pair_replica (&self->pairs[0], side), &message);
    }
    rate_limit_spend (&actor->in_flight.rate_limit, ROOT_BYTES * count, actor->now_us);
}

bool roots_answer (root_query_t *self, roots_reply_t *reply, unsigned side)
{
    if (self->peer == 0 || reply->request != self->request || self->answered[side])
        return false;
    self->answered[side] = true;
    self->roots[side] = reply->roots;
    reply->roots = (root_list_t){0};
    return self->answered[SIDE_HERE] && self->answered[SIDE_THERE];
}

root_result_t roots_result (const root_query_t *self, size_t index)
{
    const root_list_t *here = &self->roots[SIDE_HERE], *there = &self->roots[SIDE_THERE];
    if (here->count != self->count || there->count != self->count || !here->items[index].served ||
        !there->items[index].served)
        return ROOT_UNKNOWN;
    return here->items[index].hash == there->items[index].hash ? ROOT_EQUAL : ROOT_DIFFERS;
}

void roots_clear (root_query_t *self)
{
    free (self->pairs);
    for (unsigned side = 0; side < SIDES; side++)
        free (self->roots[side].items);
    memset (self, 0, sizeof *self);
}
