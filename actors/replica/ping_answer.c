/*  ping_answer.c - see ping_answer.h. */
#include "ping_answer.h"

#include "replica_state.h"
#include "messages/minmax.h"

constexpr uint64_t FREQUENT_US = 1'000'000; /* between two pings */
constexpr uint64_t WINDOW_US = 2'000'000;   /* Older batches count half. */
constexpr uint64_t STALL_US = 40'000;       /* A shorter stall shows no queue at the disk. */
#define SEARCHED_COUNT 4096u /* replies at the head of a queue, where the oldest are */

/*  Lowers `held` to the request of the message, if that belongs to the sender of the ping. */
static void s_note_held (const message_t *ping, address_t client, const message_t *message,
                         uint64_t *held)
{
    if (client.node != ping->from.node || client.role != ROLE_COORDINATOR)
        return;
    uint64_t request;
    switch (message->type) {
    case MESSAGE_read: request = message->read.request; break;
    case MESSAGE_mint: request = message->mint.request; break;
    case MESSAGE_replicate: request = message->replicate.request; break;
    case MESSAGE_read_reply: request = message->read_reply.request; break;
    case MESSAGE_scan_reply: request = message->scan_reply.request; break;
    case MESSAGE_mint_reply: request = message->mint_reply.request; break;
    case MESSAGE_replicate_reply: request = message->replicate_reply.request; break;
    default: return;
    }
    if (*held == 0 || (int64_t) (request - *held) < 0)
        *held = request;
}

static void s_search_replies (const replica_t *self, const message_t *ping, uint64_t *held)
{
    const commit_queue_t *queues[] = {&self->commits, &self->acks, &self->flushes};
    for (size_t i = 0; i < sizeof queues / sizeof (commit_queue_t *); i++)
        for (size_t k = 0; k < queues[i]->count && k < SEARCHED_COUNT; k++) {
            const queued_reply_t *reply = &queues[i]->items[queues[i]->first + k];
            s_note_held (ping, reply->to, reply->message, held);
        }
    const forward_t *forward = self->forwards.places;
    for (size_t left = self->forwards.count; left > 0; forward++) {
        left -= forward->request != 0;
        if (forward->reply != NULL)
            s_note_held (ping, forward->to, forward->reply, held);
    }
}

typedef struct {
    const message_t *ping;
    uint64_t held;
    uint64_t now_us;
    uint64_t waits_us; /* The sum of the waiting times of the messages that clients wait for. */
    uint64_t count;    /* The number of messages that `waits_us` covers. */
} parked_search_t;

static void s_note_parked (void *argument, const message_t *message, uint64_t since_us)
{
    parked_search_t *search = argument;
    s_note_held (search->ping, message->from, message, &search->held);
    if (message->from.role != ROLE_COORDINATOR ||
        (message->type == MESSAGE_read && message->read.bulk))
        return;
    search->waits_us += search->now_us - since_us;
    search->count++;
}

static void s_describe_work (work_times_t *self, uint64_t now_us, roots_reply_t *reply)
{
    if (now_us >= self->until_us) {
        self->since_us = now_us;
        self->busy_us = self->commits_us = 0;
    } else if (now_us - self->since_us > WINDOW_US) {
        self->since_us += (now_us - self->since_us) / 2;
        self->busy_us /= 2;
        self->commits_us /= 2;
    }
    if (now_us < self->pinged_us + FREQUENT_US)
        self->until_us = now_us + FREQUENT_US;
    self->pinged_us = now_us;
    reply->disk_bound = 2 * self->commits_us > now_us - self->since_us || now_us < self->stalled_us;
    reply->idle = 2 * self->busy_us < now_us - self->since_us;
}

static uint32_t s_clamp (uint64_t time_us)
{
    return (uint32_t) MIN_OF (time_us, UINT32_MAX);
}

void ping_answer_send (replica_t *self, const message_t *ping)
{
    parked_search_t search = {.ping = ping, .now_us = self->now_us};
    parking_visit (&self->parking, s_note_parked, &search);
    s_search_replies (self, ping, &search.held);
    message_t *reply = message_new (MESSAGE_roots_reply);
    reply->roots_reply.request = ping->roots.request;
    reply->roots_reply.held = search.held;
    /* On average, the messages of a queue have half of their wait behind them. */
    reply->roots_reply.parked_us =
        s_clamp (search.count > 0 ? 2 * search.waits_us / search.count : 0);
    if (self->flush_asked > self->flushed)
        reply->roots_reply.flush_us =
            s_clamp (flush_queue_delay_us (&self->flush_queue, store_written (self->store)));
    s_describe_work (&self->work_times, self->now_us, &reply->roots_reply);
    effects_send (EFFECTS (self), ping->from, &reply);
    const member_t *own = self->ring ? ring_member (self->ring, ring_self (self->ring)) : NULL;
    if (ping->from.node != 0 && own != NULL && own->state == MEMBER_JOINING) {
        message_t *news = message_new (MESSAGE_roots); /* A peer reaches this port (paths.h). */
        news->roots.request = ping->from.node;
        effects_send_here (EFFECTS (self), ROLE_COORDINATOR, &news);
    }
}

void ping_answer_note_step (replica_t *replica, const event_t *event)
{
    work_times_t *self = &replica->work_times;
    uint64_t took_us = self->began_us != 0 ? replica->now_us - self->began_us : 0;
    uint64_t stall_us = store_stalled_us (replica->store) - self->stalls_us;
    self->stalls_us += stall_us;
    if (stall_us > 0)
        flush_queue_stall (&replica->flush_queue);
    if (stall_us >= STALL_US)
        self->stalled_us = replica->now_us + WINDOW_US;
    self->busy_us += took_us;
    self->commits_us += self->committed ? took_us : 0;
    self->committed = false;
    self->open |= event->kind == EVENT_MESSAGE;
    self->began_us = self->open && replica->now_us < self->until_us ? replica->now_us : 0;
}

void ping_answer_note_end (work_times_t *self, bool committed, uint64_t now_us, effects_t *effects)
{
    bool worked = self->open || committed;
    self->open = false;
    if (!worked || now_us >= self->until_us)
        return;
    self->began_us = now_us;
    self->committed = committed;
    effects_wake (effects, now_us); /* A role has no clock, so the next step ends the time. */
}
