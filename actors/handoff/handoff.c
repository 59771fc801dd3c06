/*  handoff.c - delivers hints to the owners of their slots (Dynamo 4.6).
 *
 *  Takes    snapshot, peers, allowance, hint_page_reply (this node); replicate_reply (any replica).
 *  Emits    hint_page, hint_drop, snapshot_ack, path_report; replicate to a slot's owner or to a
 *           fallback; `handoff`.
 *
 *  Each destination (routes.h) has its own hint sender, so a slow link delays no other region.
 */
#include <stdlib.h>

#include "messages/memory.h"
#include "handoff_state.h"

static void *handoff_create (const setup_t *setup)
{
    handoff_t *self = memory_new (1, sizeof *self);
    rng_t rng = setup->rng;
    self->settings = *setup->settings;
    for (unsigned i = 0; i < ROUTES_DESTINATIONS; i++)
        self->hint_senders[i] = hint_sender_new (self, i, rng_next (&rng));
    return self;
}

static void handoff_destroy (void **core_p)
{
    handoff_t *self = *core_p;
    if (self == NULL)
        return;
    for (unsigned i = 0; i < ROUTES_DESTINATIONS; i++)
        hint_sender_destroy (&self->hint_senders[i]);
    ring_destroy (&self->ring);
    free (self);
    *core_p = NULL;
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

static void s_follow_view (handoff_t *self)
{
    uint64_t view = s_view (self->ring, self->now_us);
    unsigned count = ring_has_regions (self->ring) ? ROUTES_DESTINATIONS : 1;
    for (unsigned i = 0; i < count && view != self->view; i++)
        hint_sender_hurry (self->hint_senders[i]);
    self->view = view;
}

static void s_report_backlog (handoff_t *self)
{
    for (unsigned i = 0; i < ROUTES_DESTINATIONS; i++)
        if (hint_sender_has_backlog (self->hint_senders[i])) {
            message_t *message = message_new (MESSAGE_path_report);
            message->path_report.refuses = REFUSES_COMPARISONS;
            effects_send_here (EFFECTS (self), ROLE_COORDINATOR, &message);
            return;
        }
}

static void s_message (handoff_t *self, const event_t *event)
{
    const message_t *message = event->message;
    if (message->type == MESSAGE_snapshot)
        ring_follow (&self->ring, message, EFFECTS (self));
    else if (message->type == MESSAGE_peers && self->ring != NULL)
        ring_apply_peers (self->ring, &message->peers, self->now_us);
    else if (message->type == MESSAGE_allowance)
        s_report_backlog (self);
    for (unsigned i = 0; i < ROUTES_DESTINATIONS; i++)
        hint_sender_take (self->hint_senders[i], event->message);
    bool changed = message->type == MESSAGE_snapshot || message->type == MESSAGE_peers;
    if (changed && self->ring != NULL)
        s_follow_view (self);
}

static void handoff_step (void *core, const event_t *event, effects_t *effects)
{
    handoff_t *self = core;
    self->now_us = event->now_us;
    self->wall_ms = event->wall_ms;
    self->effects = effects;
    self->stopping = self->stopping || event->kind == EVENT_STOP;
    if (event->kind == EVENT_MESSAGE)
        s_message (self, event);
    for (unsigned i = 0; i < ROUTES_DESTINATIONS; i++) {
        if (!self->stopping && self->ring != NULL)
            hint_sender_advance (self->hint_senders[i]);
        if (event->kind == EVENT_DRAINED)
            hint_sender_flush (self->hint_senders[i]);
    }
    self->effects = NULL;
}

const role_t handoff_role = {
    .id = ROLE_HANDOFF,
    .create = handoff_create,
    .step = handoff_step,
    .destroy = handoff_destroy,
};
