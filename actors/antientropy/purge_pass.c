/*  purge_pass.c - see purge_pass.h. */
#include "purge_pass.h"

#include "antientropy_state.h"
#include "messages/minmax.h"

constexpr uint64_t PASS_US = 15'000'000;
constexpr uint64_t SEARCH_US = 5'000'000; /* time-out of a reply of the replica here */
constexpr uint64_t REST_KEY_US = 400;     /* about 50 times the cost of finding a key */

void purge_pass_stop (purge_pass_t *self)
{
    self->request = 0;
    self->running = false;
    bytes_clear (&self->after);
}

/*  The part of a pass that is left for the partitions from the next one on. */
static uint64_t s_left_us (const purge_pass_t *self, uint32_t partitions)
{
    return self->partition < partitions ? (partitions - self->partition) * PASS_US / partitions : 0;
}

/*  When the next request is due. */
static uint64_t s_due_us (const purge_pass_t *self, uint32_t partitions)
{
    uint64_t due_us = self->end_us - (self->running ? s_left_us (self, partitions) : 0);
    return MAX_OF (due_us, self->rest_us);
}

bool purge_pass_is_due (purge_pass_t *self, const antientropy_t *actor)
{
    uint32_t partitions = ring_identity (actor->ring)->partitions;
    if (self->request != 0 && self->request_due_us <= actor->now_us)
        purge_pass_stop (self);
    if (self->request != 0 || s_due_us (self, partitions) > actor->now_us)
        return false;
    if (!self->running) {
        self->number++;
        self->running = true;
        self->end_us = actor->now_us + s_left_us (self, partitions);
    }
    return true;
}

void purge_pass_ask (purge_pass_t *self, uint32_t replies, uint32_t keys, bytes_t busy,
                     antientropy_t *actor)
{
    uint32_t partitions = ring_identity (actor->ring)->partitions;
    uint64_t left_us = self->end_us > actor->now_us ? self->end_us - actor->now_us : 0;
    message_t *message = message_new (MESSAGE_list_tombstones);
    self->request = in_flight_request (&actor->in_flight);
    self->request_due_us = actor->now_us + SEARCH_US;
    message->list_tombstones =
        (list_tombstones_t){.request = self->request,
                            .partition = self->partition,
                            .after = bytes_copy (self->after.data, self->after.size),
                            .busy = busy,
                            .more = replies - 1,
                            .keys = keys,
                            .until = (uint32_t) ((PASS_US - left_us) * partitions / PASS_US)};
    effects_send_here (EFFECTS (actor), ROLE_REPLICA, &message);
}

bool purge_pass_take (purge_pass_t *self, list_tombstones_reply_t *reply, uint64_t now_us)
{
    if (self->request == 0 || reply->request != self->request)
        return false;
    self->request = reply->goes_on ? self->request : 0;
    self->request_due_us = now_us + SEARCH_US;
    self->partition = reply->ended ? 0 : reply->next;
    bytes_clear (&self->after);
    if (!reply->ended)
        self->after = bytes_take (&reply->after);
    self->running = !reply->ended;
    return true;
}

void purge_pass_rest (purge_pass_t *self, size_t keys, uint64_t now_us)
{
    self->rest_us = MAX_OF (self->rest_us, now_us) + keys * REST_KEY_US;
}

uint64_t purge_pass_wake_us (const purge_pass_t *self, uint32_t partitions, uint64_t now_us)
{
    if (self->request != 0)
        return self->request_due_us > now_us ? self->request_due_us : UINT64_MAX;
    uint64_t due_us = s_due_us (self, partitions);
    return due_us > now_us ? due_us : UINT64_MAX;
}
