/*  hint_sender.c - see hint_sender.h. */
#include "hint_sender.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/in_flight.h"
#include "core/key_pace.h"
#include "messages/minmax.h"
#include "handoff_state.h"

#define OUTSTANDING_COUNT 64u /* states in flight to this region; see also rate_limit.h */
constexpr uint64_t PAGE_US = 10'000'000; /* An older page is fetched again, with newer stamps. */
#define PAGE_HINTS 128u                  /* in a page, so that it delays no read for long */
constexpr uint64_t WALK_US = 5'000'000;  /* between walks, because new hints arrive at any time */
constexpr uint64_t WALK_MAX_US = 60'000'000; /* the longest pause between walks */
/* This is added to the pause for each search of the last walk. */
constexpr uint64_t SEARCH_PAUSE_US = 1'000;
constexpr uint64_t SOON_US = 1'000'000; /* the pause after a walk that delivered only some hints */
/* The window at the start of a walk, and always for a distant node. */
constexpr uint64_t WINDOW_MIN_BYTES = 32'768;
/* The window grows while states queue for less than this. */
constexpr uint64_t QUEUED_US = 300'000;
/* Likewise for a near node, beyond twice its quickest answer. */
constexpr uint64_t NEAR_QUEUED_US = 100'000;
/* Any round-trip time beyond this counts as queueing. */
constexpr uint64_t DISTANCE_MAX_US = 500'000;
/* A state for a distant node is lost after this time, ... */
constexpr uint64_t LOST_US = 5'000'000;
constexpr uint64_t LOST_KIB_US = 16'000; /* ... plus this time for each KiB in flight, ... */
/* ... up to this limit, within which its stamp is valid. */
constexpr uint64_t LOST_MAX_US = 20'000'000;
/* The time for each KiB, if a near node has failed in the last walk. */
constexpr uint64_t RETRY_KIB_US = 64'000;
/* The paced hints of this time go together, to share flushes. */
constexpr uint64_t GROUP_US = 20'000;
constexpr uint64_t BACKLOG_US = 500'000; /* A walk that takes longer has a backlog. */

/*  The hint that an entry of `in_flight` carries. */
typedef struct {
    /* The route on which the hint was sent. If it has no stops, this entry is free. */
    hint_route_t route;
    unsigned awaited; /* a bit for each stop that has not answered */
    unsigned stored;  /* a bit for each stop that has stored the state */
    bool distant;     /* The first stop is distant. */
    bool alone;       /* No other state was in flight when this hint was sent. */
    uint64_t sent_us;
    hint_id_t id; /* The hint's id, which owns its key. */
} sent_hint_t;

typedef enum {
    WALK_NONE,
    WALK_SEARCH, /* asked for one hint, to find the next slot that has any */
    WALK_FETCH,  /* asked for a page of that slot */
    WALK_SEND,   /* sending that page */
    WALK_DRAIN   /* all was sent: waiting for the last answers */
} walk_phase_t;

struct hint_sender {
    handoff_t *actor; /* The actor has the ring, and the time and the effects of the step. */
    unsigned destination;
    uint64_t walk_us; /* when the next walk begins */
    /* The pause after a walk that has delivered nothing of what it sent. It doubles each time. */
    uint64_t rest_us;
    uint64_t searches; /* The number of searches for hints in this walk. */
    bool walk_again;   /* Something changed during this walk. */
    bool paused;       /* An operator has paused the delivery of hints. */
    uint64_t begun_us; /* When this walk began. */
    /* When this walk last made a delivery that counts for hint_sender_has_backlog; 0 if it has
     * not. */
    uint64_t progress_us;

    walk_phase_t phase;
    uint32_t first_partition; /* The partition at which this walk began. */
    /* The walk has passed the last partition, and goes from 0 to `first_partition`. */
    bool wrapped;
    /* The partition at which the next walk begins, or 0 if no hint of this walk has failed. */
    uint32_t resume_partition;
    uint32_t partition; /* The partition that the walk has reached. */
    uint8_t slot;
    bytes_t after;         /* the last key of `slot` that was sent; owned */
    uint64_t page_request; /* The number of the pending request for a page of hints. */
    uint64_t page_request_us;
    hint_route_t route; /* The route of the hints in `page`. */
    /* The stamps of the route's stops, taken before the page was requested. */
    stamp_t stamps[LIMIT_REGION_REPLICAS];
    hint_page_reply_t page; /* the hints to send */
    size_t next;            /* the index of the next hint of `page` */
    receivers_t receivers;

    in_flight_t in_flight;
    key_pace_t pace;
    size_t window; /* The limit on the bytes in flight. */
    /* The hints in flight, indexed by the `owner` of an entry of `in_flight`. It is NULL until the
     * first hint is sent. */
    sent_hint_t *sent;
    /* The message that collects the ids of delivered hints, or NULL if there are none yet. */
    message_t *drops;
};

/* ---- life ---- */

hint_sender_t *hint_sender_new (handoff_t *actor, unsigned destination, uint64_t seed)
{
    hint_sender_t *self = memory_new (1, sizeof *self);
    self->destination = destination;
    self->actor = actor;
    self->walk_us = UINT64_MAX;
    in_flight_init (&self->in_flight, destination > 0 ? IN_FLIGHT_STATES : OUTSTANDING_COUNT, seed);
    return self;
}

void hint_sender_destroy (hint_sender_t **self_p)
{
    hint_sender_t *self = *self_p;
    if (self == NULL)
        return;
    for (size_t i = 0; self->sent != NULL && i < self->in_flight.rate_limit.max; i++)
        bytes_clear (&self->sent[i].id.key);
    codec_clear (&hint_page_reply_schema, &self->page);
    message_destroy (&self->drops);
    bytes_clear (&self->after);
    free (self->receivers.items);
    free (self->sent);
    free (self);
    *self_p = NULL;
}

/* ---- the walk ---- */

static void s_ask_page (hint_sender_t *self, walk_phase_t phase)
{
    message_t *message = message_new (MESSAGE_hint_page);
    hint_page_t *page = &message->hint_page;
    self->searches += phase == WALK_SEARCH;
    self->page_request = page->request = in_flight_request (&self->in_flight);
    page->partition = self->partition;
    page->slot = self->slot;
    page->after = bytes_copy (self->after.data, self->after.size);
    size_t max = phase == WALK_SEARCH ? 1 : PAGE_HINTS;
    page->limit = (uint32_t) rate_limit_batch (&self->in_flight.rate_limit, max);
    effects_send_here (EFFECTS (self->actor), ROLE_REPLICA, &message);
    self->phase = phase;
}

/*  Returns the route of the walk's current slot. It is empty if another hint sender has the
 *  slot. */
static hint_route_t s_route (hint_sender_t *self)
{
    const slot_id_t id = {self->partition, self->slot};
    if (routes_destination (self->actor->ring, id) != self->destination)
        return (hint_route_t){0};
    return routes_find (self->actor->ring, &self->receivers, id);
}

static void s_search_from (hint_sender_t *self, uint32_t partition)
{
    self->partition = partition;
    self->slot = 0;
    bytes_clear (&self->after);
    s_ask_page (self, WALK_SEARCH);
}

/*  Continues the walk at partition 0, or stops searching if it has covered all partitions. */
static void s_wrap (hint_sender_t *self)
{
    if (self->first_partition == 0 || self->wrapped)
        self->phase = WALK_DRAIN;
    else
        s_search_from (self, 0);
    self->wrapped = true;
}

/*  Skips the rest of the slot. */
static void s_next_slot (hint_sender_t *self)
{
    bytes_clear (&self->after);
    if (++self->slot == LIMIT_N) {
        self->slot = 0;
        self->partition++;
    }
    if (self->partition == LIMIT_PARTITIONS_COUNT)
        s_wrap (self);
    else
        s_ask_page (self, WALK_SEARCH);
}

/*  Asks for the next page of the slot, or skips a slot without a route. */
static void s_fetch (hint_sender_t *self)
{
    uint32_t age_ms;
    self->route = s_route (self);
    self->page_request_us = self->actor->now_us;
    for (size_t i = 0; i < self->route.count; i++)
        self->stamps[i] =
            ring_stamp (self->actor->ring, self->route.stops[i].node, self->actor->now_us, &age_ms);
    if (self->route.count > 0)
        s_ask_page (self, WALK_FETCH);
    else
        s_next_slot (self);
}

/*  Leaves the rest of the page to the next walk. */
static void s_leave_page (hint_sender_t *self)
{
    routes_receiver (&self->receivers, self->route.stops[0].node)->left +=
        self->page.hints.count - self->next;
}

static void s_begin (hint_sender_t *self)
{
    self->walk_again = false;
    self->begun_us = self->actor->now_us;
    /* The link may have become slower since the last walk. */
    self->window = self->window / 2 + WINDOW_MIN_BYTES;
    routes_begin_walk (&self->receivers);
    self->searches = 0;
    self->first_partition = self->resume_partition % LIMIT_PARTITIONS_COUNT;
    self->resume_partition = 0;
    self->wrapped = false;
    s_search_from (self, self->first_partition);
}

static void s_publish (hint_sender_t *self, const receiver_t *receiver)
{
    const member_t *member = ring_member (self->actor->ring, receiver->node);
    if (member == NULL)
        return;
    handoff_event_t event = {0};
    GIVE (handoff_event, &event, node, bytes_text (self->actor->settings.name));
    GIVE (handoff_event, &event, time, self->actor->wall_ms);
    GIVE (handoff_event, &event, peer, bytes_lend (member->name));
    GIVE (handoff_event, &event, delivered, receiver->delivered);
    GIVE (handoff_event, &event, left, receiver->left);
    effects_publish (EFFECTS (self->actor), "handoff", &handoff_event_schema, &event);
}

/*  Ends the walk. If it delivered only some hints, the next one follows soon. While walks deliver
 *  none, the pauses grow. */
static void s_end (hint_sender_t *self)
{
    bool delivered = false;
    bool left = false;
    for (size_t i = 0; i < self->receivers.count; i++) {
        const receiver_t *receiver = &self->receivers.items[i];
        left = left || receiver->left > 0;
        if (receiver->delivered == 0)
            continue;
        delivered = true;
        s_publish (self, receiver);
    }
    if (!left || delivered)
        self->rest_us = SOON_US;
    uint64_t usual_us = self->progress_us > 0 ? SOON_US : WALK_US;
    uint64_t pause_us = left ? self->rest_us : usual_us + self->searches * SEARCH_PAUSE_US;
    if (pause_us > WALK_MAX_US)
        pause_us = WALK_MAX_US;
    if (left && !delivered)
        self->rest_us = 2 * pause_us;
    self->phase = WALK_NONE;
    self->progress_us = 0;
    self->walk_us = self->actor->now_us + pause_us;
    if (self->walk_again)
        self->walk_us = self->actor->now_us;
}

/* ---- states in flight ---- */

static address_t s_replica (const hint_sender_t *self, uint64_t node)
{
    return (address_t){.node = node == ring_self (self->actor->ring) ? 0 : node,
                       .role = ROLE_REPLICA};
}

/*  Adds the route's other stops to the message as relays. */
static void s_spread (const hint_sender_t *self, message_t *message)
{
    relay_list_t *relays = &message->replicate.relays;
    for (size_t i = 1; i < self->route.count; i++) {
        const route_stop_t *stop = &self->route.stops[i];
        relays->items = memory_grow (relays->items, relays->count, sizeof *relays->items);
        relays->items[relays->count++] =
            (relay_t){.slot = stop->slot, .node = stop->node, .stamp = self->stamps[i]};
    }
}

/*  Returns the shortest wait for an answer, with `bytes` in flight. After a failure the wait
 *  is longer, or a narrow link would fill with copies of a state that is still on its way. */
static uint64_t s_patience_us (hint_sender_t *self, const sent_hint_t *sent, size_t bytes)
{
    uint64_t lost_us = 0;
    if (sent->distant)
        lost_us = LOST_US + bytes / 1024 * LOST_KIB_US;
    else if (routes_receiver (&self->receivers, sent->route.stops[0].node)->failed)
        lost_us = bytes / 1024 * RETRY_KIB_US;
    return MIN_OF (lost_us, LOST_MAX_US);
}

static void s_send (hint_sender_t *self, hint_t *hint)
{
    rate_limit_t *limit = &self->in_flight.rate_limit;
    if (self->sent == NULL)
        self->sent = memory_new (limit->max, sizeof *self->sent);
    sent_hint_t *sent = self->sent;
    while (sent->route.count > 0)
        sent++;
    const route_stop_t *first = &self->route.stops[0];
    in_flight_state_t state = {.slot = first->slot,
                               .hint = first->hint,
                               .stamp = self->stamps[0],
                               .key = bytes_copy (hint->id.key.data, hint->id.key.size),
                               .state = bytes_take (&hint->state)};
    bytes_clear (&self->after);
    self->after = bytes_copy (state.key.data, state.key.size);
    *sent = (sent_hint_t){.route = self->route,
                          .awaited = (1u << self->route.count) - 1,
                          .distant = ring_is_distant (self->actor->ring, first->node),
                          .alone = limit->states == 0,
                          .sent_us = self->actor->now_us,
                          .id = hint->id};
    sent->id.key = bytes_take (&hint->id.key);
    hint->id.key = hint->state = bytes_view (NULL, 0);
    state.patience_us = s_patience_us (self, sent, limit->bytes + state.state.size);
    key_pace_charge (&self->pace, 1, self->actor->now_us);
    /* The hint is deleted afterwards, which logs its bytes again. */
    rate_limit_spend (limit, state.state.size + RATE_LIMIT_DELETE_BYTES, self->actor->now_us);
    message_t *message = in_flight_enter (&self->in_flight, (uint64_t) (sent - self->sent), &state,
                                          self->actor->now_us);
    s_spread (self, message);
    effects_send (EFFECTS (self->actor), s_replica (self, first->node), &message);
}

/*  The bytes of the window that are in use. */
static size_t s_window_used (const hint_sender_t *self)
{
    const rate_limit_t *limit = &self->in_flight.rate_limit;
    return limit->bytes + limit->states * RATE_LIMIT_STATE_BYTES;
}

static bool s_has_room (hint_sender_t *self, size_t bytes)
{
    return rate_limit_has_room (&self->in_flight.rate_limit, bytes, self->actor->now_us) &&
           s_window_used (self) < self->window &&
           key_pace_keys (&self->pace, self->actor->now_us) > 0;
}

/*  Sends as much of the page as there is room for. At its end, fetches the next page. */
static void s_pump (hint_sender_t *self)
{
    hint_list_t *hints = &self->page.hints;
    const hint_route_t route = s_route (self);
    bool open = routes_equal (&route, &self->route) &&
                self->actor->now_us < self->page_request_us + PAGE_US;
    while (open && self->next < hints->count &&
           s_has_room (self, hints->items[self->next].state.size))
        s_send (self, &hints->items[self->next++]);
    if (open && self->next < hints->count)
        return;
    if (route.count == 0)
        s_leave_page (self);
    codec_clear (&hint_page_reply_schema, &self->page);
    s_fetch (self);
}

/*  Notes a delivered hint, for the replica to delete. */
static void s_drop (hint_sender_t *self, sent_hint_t *sent)
{
    if (self->drops == NULL) {
        self->drops = message_new (MESSAGE_hint_drop);
        self->drops->hint_drop.hints.items = memory_new (LIMIT_HINTS_COUNT, sizeof (hint_id_t));
    }
    hint_id_list_t *hints = &self->drops->hint_drop.hints;
    hints->items[hints->count++] = sent->id;
    sent->id.key = bytes_view (NULL, 0);
}

void hint_sender_flush (hint_sender_t *self)
{
    if (self->drops != NULL)
        effects_send_here (EFFECTS (self->actor), ROLE_REPLICA, &self->drops);
}

/*  Returns the longest round trip of this hint that shows no queue. A state may wait for two
 *  flushes of a near node, so a slow disk does not count as a narrow link. */
static uint64_t s_prompt_us (hint_sender_t *self, const sent_hint_t *sent)
{
    uint64_t node = sent->route.stops[0].node;
    if (!sent->distant)
        return NEAR_QUEUED_US + 2 * routes_receiver (&self->receivers, node)->quickest_us;
    uint64_t distance_us = ring_distance_us (self->actor->ring, node);
    return QUEUED_US + MIN_OF (distance_us, DISTANCE_MAX_US);
}

/*  In one round trip, the window grows or shrinks by up to a half. */
static void s_adapt (hint_sender_t *self, const sent_hint_t *sent, size_t bytes, uint64_t took_us)
{
    receiver_t *receiver = routes_receiver (&self->receivers, sent->route.stops[0].node);
    /* A lone state has queued behind no other, so it also shows if the node has become slower. */
    bool measures = sent->alone || receiver->quickest_us == 0 || took_us < receiver->quickest_us;
    if (sent->awaited == 0 && measures)
        receiver->quickest_us = took_us + 1;
    size_t step = bytes / 2, min = sent->distant ? WINDOW_MIN_BYTES : 1;
    if (took_us > s_prompt_us (self, sent))
        self->window = self->window > min + step ? self->window - step : min;
    else if (2 * (s_window_used (self) + bytes) >= self->window)
        self->window += step;
}

/*  Returns the failures that a hint counts for. Few states fit in a small window, so their
 *  time-outs count for more. Otherwise a silent node would hold up the walk for minutes. */
static unsigned s_count_failures (const hint_sender_t *self, const sent_hint_t *sent, size_t bytes)
{
    size_t fit = self->window / bytes;
    if (sent->distant || sent->awaited == 0 || fit >= OUTSTANDING_COUNT)
        return 1;
    return OUTSTANDING_COUNT / (unsigned) MAX_OF (fit, 2);
}

/*  Records the outcome of a sent hint, once all stops have answered or its time-out has passed. */
static void s_settle (hint_sender_t *self, const in_flight_entry_t *ended)
{
    sent_hint_t *sent = &self->sent[ended->task];
    size_t bytes = ended->bytes + RATE_LIMIT_STATE_BYTES;
    bool delivered = sent->stored == (1u << sent->route.count) - 1;
    /* If the relay has not answered, the stops behind it are not blamed. */
    size_t judged = sent->awaited & 1 ? 1 : sent->route.count;
    for (size_t i = 0; i < judged; i++) {
        receiver_t *receiver = routes_receiver (&self->receivers, sent->route.stops[i].node);
        bool relay_hint = i > 0 && sent->route.stops[i].hint;
        if (delivered) {
            receiver->delivered += !relay_hint;
            receiver->failures -= receiver->failures > 0;
        } else if (!(sent->stored >> i & 1)) {
            receiver->left++;
            receiver->failures += s_count_failures (self, sent, bytes);
            receiver->missed |= !relay_hint;
        }
    }
    s_adapt (self, sent, bytes, self->actor->now_us - sent->sent_us);
    if (delivered && (sent->distant || ring_has_regions (self->actor->ring)))
        self->progress_us = self->actor->now_us;
    if (delivered)
        s_drop (self, sent);
    else if (self->resume_partition == 0)
        self->resume_partition = sent->id.partition + 1;
    bytes_clear (&sent->id.key);
    sent->route.count = 0;
}

static void s_expire (hint_sender_t *self)
{
    in_flight_entry_t ended;
    while (in_flight_expire (&self->in_flight, self->actor->now_us, &ended))
        s_settle (self, &ended);
}

/* ---- messages ---- */

static void s_page_reply (hint_sender_t *self, message_t *message)
{
    hint_page_reply_t *reply = &message->hint_page_reply;
    if ((self->phase != WALK_SEARCH && self->phase != WALK_FETCH) ||
        reply->request != self->page_request)
        return;
    if (reply->hints.count == 0 ||
        (self->wrapped && reply->hints.items[0].id.partition >= self->first_partition)) {
        s_wrap (self);
        return;
    }
    const hint_id_t *first = &reply->hints.items[0].id;
    bool here = first->partition == self->partition && first->slot == self->slot;
    if (self->phase == WALK_FETCH && here) {
        self->page = *reply;
        memset (reply, 0, sizeof *reply);
        self->next = 0;
        self->phase = WALK_SEND;
        return;
    }
    if (!here)
        bytes_clear (&self->after);
    self->partition = first->partition;
    self->slot = first->slot;
    s_fetch (self);
}

static void s_replicated (hint_sender_t *self, message_t *message)
{
    const replicate_reply_t *reply = &message->replicate_reply;
    in_flight_entry_t *entry = in_flight_find (&self->in_flight, reply->request), ended;
    if (entry == NULL)
        return;
    uint64_t node = reply->node != 0 ? reply->node : message->from.node;
    sent_hint_t *sent = &self->sent[entry->task];
    for (size_t i = 0; i < sent->route.count; i++) {
        const route_stop_t *stop = &sent->route.stops[i];
        if (stop->slot != reply->slot ||
            stop->node != (node != 0 ? node : ring_self (self->actor->ring)))
            continue;
        sent->awaited &= ~(1u << i);
        if (reply->result == RESULT_STORED && reply->hash == sent->id.hash)
            sent->stored |= 1u << i;
    }
    if (sent->awaited != 0)
        return;
    in_flight_end (&self->in_flight, entry, &ended);
    s_settle (self, &ended);
    if (self->drops != NULL && self->drops->hint_drop.hints.count == LIMIT_HINTS_COUNT)
        hint_sender_flush (self);
}

/*  Each near member that does not get hints may hold some. So a sender's share of one disk's rate
 *  is the number of receivers, divided by that of the other members. */
static uint32_t s_share (const hint_sender_t *self)
{
    size_t count, near = 0, receivers = self->receivers.count > 0 ? self->receivers.count : 1;
    const member_t *members = ring_members (self->actor->ring, &count);
    for (size_t i = 0; i < count; i++)
        near += members[i].state <= MEMBER_LEAVING &&
                !ring_is_distant (self->actor->ring, members[i].node);
    return (uint32_t) (KEY_PACE_WHOLE_SHARE * receivers /
                       (near > receivers ? near - receivers : 1));
}

/*  A remote region's hints are its usual way to get writes, so only their link limits them. A leave
 *  waits for the hints. An operator lifts the limit with a rate that needs all slices. */
static void s_set_pace (hint_sender_t *self, const allowance_t *allowance)
{
    if (self->destination > 0 || self->actor->ring == NULL)
        return;
    bool hurries = ring_leaves (self->actor->ring) ||
                   rate_limit_floor (1, allowance->rate) == LIMIT_SLICES_COUNT;
    key_pace_set (&self->pace, hurries ? 0 : allowance->hint_slices, allowance->writes,
                  s_share (self), self->actor->now_us);
}

/*  Takes the limits of background work. A pause ends the walk, because a waiting page would grow
 *  too old for its stamp. */
static void s_allowance (hint_sender_t *self, const allowance_t *allowance)
{
    s_set_pace (self, allowance);
    /* A hint is charged twice: for its delivery and for its deletion. */
    rate_limit_set (&self->in_flight.rate_limit,
                    rate_limit_floor (allowance->slices, 2 * allowance->rate));
    self->paused = allowance->hints_paused;
    if (!self->paused || self->phase == WALK_NONE)
        return;
    if (self->phase == WALK_SEND)
        s_leave_page (self);
    codec_clear (&hint_page_reply_schema, &self->page);
    self->phase = WALK_DRAIN;
    self->walk_again = true;
}

void hint_sender_take (hint_sender_t *self, message_t *message)
{
    if (message->type == MESSAGE_allowance)
        s_allowance (self, &message->allowance);
    else if (message->type == MESSAGE_hint_page_reply)
        s_page_reply (self, message);
    else if (message->type == MESSAGE_replicate_reply)
        s_replicated (self, message);
}

/* ---- time ---- */

void hint_sender_hurry (hint_sender_t *self)
{
    self->walk_again = true;
    self->rest_us = SOON_US;
    self->walk_us = self->actor->now_us;
}

bool hint_sender_has_backlog (const hint_sender_t *self)
{
    bool moves = self->progress_us > 0 && self->actor->now_us < self->progress_us + LOST_MAX_US;
    bool first_try =
        self->destination > 0 && self->in_flight.rate_limit.states > 0 && self->rest_us == SOON_US;
    return self->actor->now_us > self->begun_us + BACKLOG_US && (moves || first_try);
}

void hint_sender_advance (hint_sender_t *self)
{
    s_expire (self);
    if (self->phase == WALK_NONE && self->walk_us <= self->actor->now_us && !self->paused)
        s_begin (self);
    if (self->phase == WALK_SEND)
        s_pump (self);
    if (self->phase == WALK_DRAIN && self->in_flight.rate_limit.states == 0)
        s_end (self);
    if (self->in_flight.rate_limit.states > 0)
        effects_wake (EFFECTS (self->actor), self->in_flight.due_us);
    if (self->phase == WALK_NONE && !self->paused)
        effects_wake (EFFECTS (self->actor), self->walk_us);
    if (self->phase == WALK_SEND)
        effects_wake (EFFECTS (self->actor),
                      rate_limit_wake_us (&self->in_flight.rate_limit, self->actor->now_us));
    if (self->phase == WALK_SEND && key_pace_keys (&self->pace, self->actor->now_us) == 0)
        effects_wake (EFFECTS (self->actor), key_pace_ready_us (&self->pace) + GROUP_US);
}
