/*  in_flight.c - see in_flight.h. */
#include "in_flight.h"

#include <string.h>

#include "messages/minmax.h"

void in_flight_init (in_flight_t *self, size_t max, uint64_t seed)
{
    memset (self, 0, sizeof *self);
    rate_limit_init (&self->rate_limit, max);
    self->request = seed;
    self->due_us = UINT64_MAX;
}

uint64_t in_flight_request (in_flight_t *self)
{
    self->request += self->request == UINT64_MAX ? 2 : 1;
    return self->request;
}

bool in_flight_has_room (in_flight_t *self, uint64_t task, size_t bytes, uint64_t now_us)
{
    if (self->first != 0 && self->first != task)
        return false;
    bool room = rate_limit_has_room (&self->rate_limit, bytes, now_us);
    self->first = room ? 0 : task;
    return room;
}

void in_flight_forget (in_flight_t *self, uint64_t task)
{
    if (self->first == task)
        self->first = 0;
}

bool in_flight_may_fetch (const in_flight_t *self, uint64_t now_us)
{
    return self->fetches < IN_FLIGHT_FETCHES && self->waiting < RATE_LIMIT_BYTES &&
           rate_limit_is_free (&self->rate_limit, now_us);
}

message_t *in_flight_enter (in_flight_t *self, uint64_t task, in_flight_state_t *state,
                            uint64_t now_us)
{
    in_flight_entry_t *place;
    uint64_t request;
    do { /* at most half of the places are taken */
        request = in_flight_request (self);
        place = &self->places[request % IN_FLIGHT_PLACES];
    } while (place->request != 0);
    *place = (in_flight_entry_t){.request = request,
                                 .task = task,
                                 .node = state->node,
                                 .hash = state->hash,
                                 .bytes = state->state.size,
                                 .is_repair = state->is_repair};
    rate_limit_take (&self->rate_limit, place->bytes, now_us);
    place->due_us = rate_limit_due_us (&self->rate_limit, now_us);
    if (place->due_us < now_us + state->patience_us)
        place->due_us = now_us + state->patience_us;
    if (place->due_us < self->due_us)
        self->due_us = place->due_us;
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.request = request;
    message->replicate.slot = state->slot;
    message->replicate.hint = state->hint;
    message->replicate.stamp = state->stamp;
    message->replicate.key = bytes_take (&state->key);
    message->replicate.state = bytes_take (&state->state);
    state->key = state->state = bytes_view (NULL, 0);
    return message;
}

void in_flight_send (in_flight_t *self, uint64_t task, in_flight_state_t *state, uint64_t now_us,
                     effects_t *effects)
{
    message_t *message = in_flight_enter (self, task, state, now_us);
    effects_send (effects, (address_t){.node = state->node, .role = ROLE_REPLICA}, &message);
}

in_flight_entry_t *in_flight_find (in_flight_t *self, uint64_t request)
{
    in_flight_entry_t *place = &self->places[request % IN_FLIGHT_PLACES];
    return request != 0 && place->request == request ? place : NULL;
}

void in_flight_end (in_flight_t *self, in_flight_entry_t *place, in_flight_entry_t *ended)
{
    *ended = *place;
    rate_limit_give_back (&self->rate_limit, place->bytes);
    place->request = 0;
}

bool in_flight_settle (in_flight_t *self, const replicate_reply_t *reply, uint64_t node,
                       in_flight_entry_t *ended, bool *stored)
{
    in_flight_entry_t *place = in_flight_find (self, reply->request);
    if (place == NULL || place->node != node)
        return false;
    *stored = reply->result == RESULT_STORED && reply->hash == place->hash;
    in_flight_end (self, place, ended);
    return true;
}

bool in_flight_expire (in_flight_t *self, uint64_t now_us, in_flight_entry_t *ended)
{
    if (self->due_us > now_us)
        return false;
    self->due_us = UINT64_MAX;
    in_flight_entry_t *overdue = NULL;
    for (size_t i = 0; i < IN_FLIGHT_PLACES; i++) {
        in_flight_entry_t *place = &self->places[i];
        if (place->request == 0)
            continue;
        if (place->due_us <= now_us)
            overdue = place;
        if (place->due_us < self->due_us)
            self->due_us = place->due_us;
    }
    if (overdue != NULL)
        in_flight_end (self, overdue, ended);
    return overdue != NULL;
}

uint64_t in_flight_wake_us (const in_flight_t *self, uint64_t now_us)
{
    uint64_t pause_us = rate_limit_wake_us (&self->rate_limit, now_us);
    return MIN_OF (pause_us, self->due_us);
}
