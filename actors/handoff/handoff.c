/*  handoff.c - delivers hints to the owners of their slots (Dynamo 4.6).
 *
 *  Takes    snapshot, peers, allowance, hint_page_reply (this node); replicate_reply (any replica).
 *  Emits    hint_page, hint_drop, snapshot_ack; replicate to a slot's owner or to a fallback;
 *           `handoff`.
 *
 *  A walk visits all slots that have hints here: at start, when owners or their reachability
 *  change, and every few seconds. It skips unreachable owners and sends pages to the others. The
 *  owner's stamp is taken before a page is requested, so no state is older than its stamp. The
 *  replica deletes a hint only if the acknowledgement and the stored hint have the sent hash.
 *
 *  A leaving node waits for no owner: its hints go to the partition's first reachable fallback.
 */
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/in_flight.h"
#include "core/ring.h"
#include "core/role.h"

#define OUTSTANDING_COUNT 64u           /* states in flight at most; see also rate_limit.h */
#define FAILURES_MOST OUTSTANDING_COUNT /* a receiver with so many failures is skipped */
#define PAGE_HINTS 128u                 /* in a page, so that it delays no read for long */
#define WALK_US 5000000u                /* between walks, because new hints arrive at any time */
#define WALK_MOST_US 60000000u          /* the longest pause between walks */
#define SEARCH_PAUSE_US 1000u           /* added to the pause for each search of the last walk */
#define FALLBACKS_COUNT 8u              /* candidates for a partition's hints */
#define SOON_US 1000000u                /* the pause after a walk that delivered only some hints */

/*  The hint that an entry of `in_flight` carries. */
typedef struct {
    uint64_t node; /* the receiver; 0: a free place */
    hint_id_t id;  /* owns its key */
} sent_hint_t;

/*  The receiver of a slot's hints. */
typedef struct {
    uint64_t node; /* 0: there is none */
    uint8_t slot;  /* the slot to write to */
    bool hint;     /* the receiver is a fallback, and keeps a hint */
} target_t;

/*  The owner of some slots, in one walk. */
typedef struct {
    uint64_t node;
    uint64_t delivered;
    uint64_t left;
    unsigned failures; /* each success subtracts one */
} receiver_t;

typedef enum {
    WALK_NONE,
    WALK_SEARCH, /* asked for one hint, to find the next slot that has any */
    WALK_FETCH,  /* asked for a page of that slot */
    WALK_SEND,   /* sending that page */
    WALK_DRAIN   /* all was sent: waiting for the last answers */
} walk_phase_t;

typedef struct {
    settings_t settings;
    ring_t *ring;      /* NULL until gossip has sent one */
    uint64_t view;     /* owners and their reachability, in one number */
    uint64_t walk_us;  /* when the next walk begins */
    uint64_t rest_us;  /* the pause after a walk that delivered nothing of what it sent; grows */
    uint64_t searches; /* of this walk */
    bool again;        /* something changed during this one */
    bool paused;       /* by an operator */
    bool stopping;

    walk_phase_t phase;
    uint32_t partition; /* where the walk is */
    uint8_t slot;
    bytes_t after;          /* the last key of that slot that was fetched; owned */
    uint64_t asked;         /* the number of the pending page request */
    target_t target;        /* the page's receiver */
    stamp_t stamp;          /* the receiver's stamp from before the page was requested */
    hint_page_reply_t page; /* the hints to send */
    size_t next;            /* the index of the next one */
    receiver_t *receivers;
    size_t receivers_count;

    in_flight_t in_flight;
    sent_hint_t sent[OUTSTANDING_COUNT]; /* indexed by the `owner` of an entry */
    message_t *drops;                    /* collects delivered hints; NULL: none yet */
} handoff_t;

/* ---- life ---- */

static void *handoff_create (const setup_t *setup)
{
    handoff_t *self = memory_new (1, sizeof *self);
    rng_t rng = setup->rng;
    self->settings = *setup->settings;
    self->walk_us = UINT64_MAX;
    in_flight_init (&self->in_flight, OUTSTANDING_COUNT, rng_next (&rng));
    return self;
}

static void handoff_destroy (void **core_p)
{
    handoff_t *self = *core_p;
    if (self == NULL)
        return;
    for (size_t i = 0; i < OUTSTANDING_COUNT; i++)
        bytes_clear (&self->sent[i].id.key);
    codec_clear (&hint_page_reply_schema, &self->page);
    message_destroy (&self->drops);
    bytes_clear (&self->after);
    free (self->receivers);
    ring_destroy (&self->ring);
    free (self);
    *core_p = NULL;
}

/* ---- receivers ---- */

/*  The owner of the slot that the walk is at, 0 when there is none. */
static uint64_t s_owner (const handoff_t *self)
{
    const identity_t *identity = ring_identity (self->ring);
    if (self->partition >= identity->partitions || self->slot >= identity->n)
        return 0;
    return row_server (ring_slot (self->ring, self->partition, self->slot));
}

/*  This walk's counters for a node. */
static receiver_t *s_receiver (handoff_t *self, uint64_t node)
{
    for (size_t i = 0; i < self->receivers_count; i++)
        if (self->receivers[i].node == node)
            return &self->receivers[i];
    self->receivers =
        memory_resize (self->receivers, self->receivers_count + 1, sizeof *self->receivers);
    self->receivers[self->receivers_count] = (receiver_t){.node = node};
    return &self->receivers[self->receivers_count++];
}

/*  Whether states may be sent there. */
static bool s_can_receive (handoff_t *self, uint64_t node)
{
    return node != 0 && ring_takes_states (self->ring, node) &&
           s_receiver (self, node)->failures < FAILURES_MOST;
}

/*  Whether this node leaves the cluster: its hints are not to wait here. */
static bool s_leaves (const handoff_t *self)
{
    const member_t *own = ring_member (self->ring, ring_self (self->ring));
    return own != NULL && own->state > MEMBER_UP;
}

static uint64_t s_fallback (handoff_t *self)
{
    uint64_t nodes[FALLBACKS_COUNT];
    size_t count =
        ring_fallbacks (self->ring, self->partition,
                        ring_local_region (self->ring, self->partition), nodes, FALLBACKS_COUNT);
    for (size_t i = 0; i < count; i++)
        if (s_can_receive (self, nodes[i]))
            return nodes[i];
    return 0;
}

/*  Whether the walk's slot is vacant and stays so: it closes, too few members stay, or it is
 *  filled only after this node has left (placement.h). */
static bool s_stays_vacant (const handoff_t *self)
{
    if (self->slot >= ring_identity (self->ring)->n ||
        !row_serves (ring_slot (self->ring, self->partition, self->slot)))
        return true;
    return s_owner (self) == 0 && ring_heard (self->ring) &&
           (s_leaves (self) ||
            !ring_fillable (self->ring, self->partition,
                            ring_slot (self->ring, self->partition, self->slot)->region));
}

/*  The receiver of the slot's hints is its owner. If the slot stays vacant, it is another owner of
 *  the partition, from which a later owner copies them. */
static target_t s_target (handoff_t *self)
{
    const identity_t *identity = ring_identity (self->ring);
    target_t target = {.node = s_owner (self), .slot = self->slot};
    if (self->partition >= identity->partitions)
        return (target_t){0};
    if (s_can_receive (self, target.node))
        return target;
    target.node = 0;
    bool vacant = s_stays_vacant (self);
    for (uint8_t slot = 0; vacant && slot < identity->n; slot++) {
        uint64_t owner = row_server (ring_slot (self->ring, self->partition, slot));
        if (s_can_receive (self, owner))
            return (target_t){.node = owner, .slot = slot};
    }
    if (s_leaves (self))
        target = (target_t){.node = s_fallback (self), .slot = self->slot, .hint = true};
    return target;
}

/* ---- the walk ---- */

static void s_ask_page (handoff_t *self, walk_phase_t phase, effects_t *effects)
{
    message_t *message = message_new (MESSAGE_hint_page);
    hint_page_t *page = &message->hint_page;
    self->searches += phase == WALK_SEARCH;
    self->asked = page->request = in_flight_request (&self->in_flight);
    page->partition = self->partition;
    page->slot = self->slot;
    page->after = bytes_copy (self->after.data, self->after.size);
    size_t most = phase == WALK_SEARCH ? 1 : PAGE_HINTS;
    page->limit = (uint32_t) rate_limit_batch (&self->in_flight.rate_limit, most);
    effects_send_here (effects, ROLE_REPLICA, &message);
    self->phase = phase;
}

/*  Asks for the next page of the slot that the walk is at, for which there is a target. */
static void s_fetch (handoff_t *self, uint64_t now_us, effects_t *effects)
{
    uint32_t age_ms;
    self->target = s_target (self);
    self->stamp = ring_stamp (self->ring, self->target.node, now_us, &age_ms);
    s_ask_page (self, WALK_FETCH, effects);
}

/*  Skips the rest of the slot. */
static void s_next_slot (handoff_t *self, effects_t *effects)
{
    bytes_clear (&self->after);
    if (++self->slot == LIMIT_N) {
        self->slot = 0;
        self->partition++;
    }
    if (self->partition == LIMIT_PARTITIONS_COUNT)
        self->phase = WALK_DRAIN;
    else
        s_ask_page (self, WALK_SEARCH, effects);
}

static void s_begin (handoff_t *self, effects_t *effects)
{
    self->again = false;
    self->receivers_count = 0;
    self->searches = 0;
    self->partition = 0;
    self->slot = 0;
    bytes_clear (&self->after);
    s_ask_page (self, WALK_SEARCH, effects);
}

static void s_publish (const handoff_t *self, const receiver_t *receiver, uint64_t wall_ms,
                       effects_t *effects)
{
    const member_t *member = ring_member (self->ring, receiver->node);
    if (member == NULL)
        return;
    handoff_event_t event = {0};
    GIVE (handoff_event, &event, node, bytes_text (self->settings.name));
    GIVE (handoff_event, &event, time, wall_ms);
    GIVE (handoff_event, &event, peer, bytes_lend (member->name));
    GIVE (handoff_event, &event, delivered, receiver->delivered);
    GIVE (handoff_event, &event, left, receiver->left);
    effects_publish (effects, "handoff", &handoff_event_schema, &event);
}

/*  Ends the walk. If it delivered only some hints, the next one follows soon. While walks deliver
 *  none, the pauses grow. */
static void s_end (handoff_t *self, const event_t *event, effects_t *effects)
{
    bool delivered = false;
    bool left = false;
    for (size_t i = 0; i < self->receivers_count; i++) {
        const receiver_t *receiver = &self->receivers[i];
        left = left || receiver->left > 0;
        if (receiver->delivered == 0)
            continue;
        delivered = true;
        s_publish (self, receiver, event->wall_ms, effects);
    }
    if (!left || delivered)
        self->rest_us = SOON_US;
    uint64_t pause_us = left ? self->rest_us : WALK_US + self->searches * SEARCH_PAUSE_US;
    if (pause_us > WALK_MOST_US)
        pause_us = WALK_MOST_US;
    if (left && !delivered)
        self->rest_us = 2 * pause_us;
    self->phase = WALK_NONE;
    self->walk_us = event->now_us + pause_us;
    if (self->again)
        self->walk_us = event->now_us;
}

/* ---- states in flight ---- */

static void s_send (handoff_t *self, hint_t *hint, uint64_t now_us, effects_t *effects)
{
    size_t place = 0;
    while (self->sent[place].node != 0)
        place++;
    const target_t *target = &self->target;
    in_flight_state_t state = {.node = target->node == ring_self (self->ring) ? 0 : target->node,
                               .slot = target->slot,
                               .hint = target->hint,
                               .stamp = self->stamp,
                               .hash = hint->id.hash,
                               .key = bytes_copy (hint->id.key.data, hint->id.key.size),
                               .state = bytes_take (&hint->state)};
    self->sent[place] = (sent_hint_t){.node = target->node, .id = hint->id};
    self->sent[place].id.key = bytes_take (&hint->id.key);
    hint->id.key = hint->state = bytes_view (NULL, 0);
    /* The hint is deleted afterwards, which logs its bytes again. */
    rate_limit_spend (&self->in_flight.rate_limit, state.state.size + RATE_LIMIT_DELETE_BYTES,
                      now_us);
    in_flight_send (&self->in_flight, place, &state, now_us, effects);
}

/*  Sends as much of the page as the rate limit allows. At its end, fetches the next page. */
static void s_pump (handoff_t *self, uint64_t now_us, effects_t *effects)
{
    hint_list_t *hints = &self->page.hints;
    const target_t now = s_target (self);
    bool open = now.node != 0 && now.node == self->target.node && now.slot == self->target.slot &&
                now.hint == self->target.hint;
    while (open && self->next < hints->count &&
           rate_limit_has_room (&self->in_flight.rate_limit, hints->items[self->next].state.size,
                                now_us))
        s_send (self, &hints->items[self->next++], now_us, effects);
    if (open && self->next < hints->count)
        return;
    s_receiver (self, self->target.node)->left += hints->count - self->next;
    codec_clear (&hint_page_reply_schema, &self->page);
    if (open)
        s_fetch (self, now_us, effects);
    else
        s_next_slot (self, effects);
}

/*  Notes a delivered hint, for the replica to delete. */
static void s_drop (handoff_t *self, sent_hint_t *sent)
{
    if (self->drops == NULL) {
        self->drops = message_new (MESSAGE_hint_drop);
        self->drops->hint_drop.hints.items = memory_new (LIMIT_HINTS_COUNT, sizeof (hint_id_t));
    }
    hint_id_list_t *hints = &self->drops->hint_drop.hints;
    hints->items[hints->count++] = sent->id;
    sent->id.key = bytes_view (NULL, 0);
}

static void s_flush_drops (handoff_t *self, effects_t *effects)
{
    if (self->drops != NULL)
        effects_send_here (effects, ROLE_REPLICA, &self->drops);
}

static void s_settle (handoff_t *self, sent_hint_t *sent, bool delivered)
{
    receiver_t *receiver = s_receiver (self, sent->node);
    if (delivered) {
        receiver->delivered++;
        receiver->failures -= receiver->failures > 0;
        s_drop (self, sent);
    } else {
        receiver->left++;
        receiver->failures++;
    }
    bytes_clear (&sent->id.key);
    sent->node = 0;
}

static void s_expire (handoff_t *self, uint64_t now_us)
{
    in_flight_entry_t ended;
    while (in_flight_expire (&self->in_flight, now_us, &ended))
        s_settle (self, &self->sent[ended.owner], false);
}

/* ---- messages ---- */

static void s_page_reply (handoff_t *self, const event_t *event, effects_t *effects)
{
    hint_page_reply_t *reply = &event->message->hint_page_reply;
    if ((self->phase != WALK_SEARCH && self->phase != WALK_FETCH) || reply->request != self->asked)
        return;
    if (reply->hints.count == 0) {
        self->phase = WALK_DRAIN;
        return;
    }
    const hint_id_t *first = &reply->hints.items[0].id;
    bool here = first->partition == self->partition && first->slot == self->slot;
    if (self->phase == WALK_FETCH && here) {
        const bytes_t *last = &reply->hints.items[reply->hints.count - 1].id.key;
        bytes_clear (&self->after);
        self->after = bytes_copy (last->data, last->size);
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
    if (s_target (self).node != 0)
        s_fetch (self, event->now_us, effects);
    else
        s_next_slot (self, effects);
}

static void s_replicated (handoff_t *self, const message_t *message)
{
    uint64_t node = message->from.node;
    if (self->ring != NULL && node == ring_self (self->ring))
        node = 0;
    in_flight_entry_t ended;
    bool stored;
    if (in_flight_settle (&self->in_flight, &message->replicate_reply, node, &ended, &stored))
        s_settle (self, &self->sent[ended.owner], stored);
}

/*  Takes the limits of background work. A pause ends the walk, because a waiting page would grow
 *  too old for its stamp. */
static void s_allowance (handoff_t *self, const allowance_t *allowance)
{
    /* A hint is charged twice: for its delivery and for its deletion. */
    rate_limit_set (&self->in_flight.rate_limit,
                    rate_limit_floor (allowance->slices, 2 * allowance->rate));
    self->paused = allowance->hints_paused;
    if (!self->paused || self->phase == WALK_NONE)
        return;
    if (self->phase == WALK_SEND)
        s_receiver (self, self->target.node)->left += self->page.hints.count - self->next;
    codec_clear (&hint_page_reply_schema, &self->page);
    self->phase = WALK_DRAIN;
    self->again = true;
}

/*  A number that changes with a slot's owner, a node's reachability, or a node's process. */
static uint64_t s_view (const ring_t *ring, uint64_t now_us)
{
    uint64_t view = ring_version (ring);
    size_t count;
    const member_t *members = ring_members (ring, &count);
    for (size_t i = 0; i < count; i++) {
        uint32_t age_ms;
        uint64_t nonce = ring_stamp (ring, members[i].node, now_us, &age_ms).nonce;
        if (ring_reachable (ring, members[i].node))
            view += (members[i].node ^ nonce * 3) * 0x9e3779b97f4a7c15u;
    }
    return view;
}

/*  If the view has changed, starts a walk at once, or after the current one. */
static void s_follow_view (handoff_t *self, uint64_t now_us)
{
    uint64_t view = s_view (self->ring, now_us);
    if (view == self->view)
        return;
    self->view = view;
    self->again = true;
    self->rest_us = SOON_US;
    self->walk_us = now_us;
}

static void s_message (handoff_t *self, const event_t *event, effects_t *effects)
{
    const message_t *message = event->message;
    /* clang-format off */
    switch ((int) message->type) {
    case MESSAGE_snapshot: ring_follow (&self->ring, message, effects); break;
    case MESSAGE_peers:
        if (self->ring != NULL)
            ring_apply_peers (self->ring, &message->peers, event->now_us);
        break;
    case MESSAGE_allowance: s_allowance (self, &message->allowance); break;
    case MESSAGE_hint_page_reply: s_page_reply (self, event, effects); break;
    case MESSAGE_replicate_reply: s_replicated (self, message); break;
    default: break; /* a misdirected message is harmless */
    }
    /* clang-format on */
    bool changed = message->type == MESSAGE_snapshot || message->type == MESSAGE_peers;
    if (changed && self->ring != NULL)
        s_follow_view (self, event->now_us);
}

/* ---- the step ---- */

/*  Runs all due work, and sets the next tick. */
static void s_advance (handoff_t *self, const event_t *event, effects_t *effects)
{
    uint64_t now_us = event->now_us;
    s_expire (self, now_us);
    if (self->phase == WALK_NONE && self->walk_us <= now_us && !self->paused)
        s_begin (self, effects);
    if (self->phase == WALK_SEND)
        s_pump (self, now_us, effects);
    if (self->phase == WALK_DRAIN && self->in_flight.rate_limit.states == 0)
        s_end (self, event, effects);
    if (self->in_flight.rate_limit.states > 0)
        effects_wake (effects, self->in_flight.due_us);
    if (self->phase == WALK_NONE && !self->paused)
        effects_wake (effects, self->walk_us);
    if (self->phase == WALK_SEND)
        effects_wake (effects, rate_limit_wake_us (&self->in_flight.rate_limit, now_us));
}

static void handoff_step (void *core, const event_t *event, effects_t *effects)
{
    handoff_t *self = core;
    self->stopping = self->stopping || event->kind == EVENT_STOP;
    if (event->kind == EVENT_MESSAGE)
        s_message (self, event, effects);
    if (!self->stopping && self->ring != NULL)
        s_advance (self, event, effects);
    bool full = self->drops != NULL && self->drops->hint_drop.hints.count == LIMIT_HINTS_COUNT;
    if (full || event->kind == EVENT_DRAINED)
        s_flush_drops (self, effects);
}

const role_t handoff_role = {
    .id = ROLE_HANDOFF,
    .create = handoff_create,
    .step = handoff_step,
    .destroy = handoff_destroy,
};
