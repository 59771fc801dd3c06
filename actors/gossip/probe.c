/*  probe.c - see probe.h. */
#include "probe.h"

#include "capabilities.h"
#include "core/release.h"
#include "messages/memory.h"
#include "push.h"

/*  The fields of this node's own probes. */
static probe_t s_said (const gossip_t *self)
{
    return (probe_t){.data = gossip_own_data (self),
                     .mark = self->mark,
                     .refuses = self->refuses,
                     .capabilities = gossip_capabilities (self),
                     .release = self->release,
                     .wall_ms = self->wall_ms};
}

void probe_ask (gossip_t *self, uint64_t node, effects_t *effects)
{
    const probe_t said = s_said (self);
    failure_detector_ask (&self->detector, node, self->now_us, &said, effects);
}

void probe_accuse (gossip_t *self, uint64_t node, effects_t *effects)
{
    const probe_t said = s_said (self);
    failure_detector_accuse (&self->detector, node, self->now_us, &said, effects);
}

void probe_tick (gossip_t *self, effects_t *effects)
{
    const probe_t said = s_said (self);
    if (gossip_cluster (self) != 0)
        failure_detector_tick (&self->detector, self->now_us, &said, effects);
}

/*  Notes what the sender of a probe, or of a reply to one, reports about itself. */
static void s_note (gossip_t *self, uint64_t node, bool data, uint8_t refuses)
{
    self->replan |= failure_detector_survey (&self->detector, node, data);
    self->peers_late |= failure_detector_refuse (&self->detector, node, refuses);
}

static void s_note_release (gossip_t *self, uint64_t node, uint64_t capabilities, uint32_t release)
{
    failure_detector_set_release (&self->detector, node, capabilities ? release : RELEASE_0_3_0);
}

void probe_take (gossip_t *self, const message_t *message, effects_t *effects)
{
    const probe_t *probe = &message->probe;
    s_note_release (self, message->from.node, probe->capabilities, probe->release);
    if (!capabilities_hear (self, message->from.node, probe->capabilities, probe->wall_ms))
        return;
    const probe_t said = s_said (self);
    message_t *reply = message_new (MESSAGE_probe_reply);
    reply->probe_reply = (probe_reply_t){.sent_us = probe->sent_us,
                                         .data = said.data,
                                         .mark = said.mark,
                                         .refuses = said.refuses,
                                         .capabilities = said.capabilities,
                                         .release = said.release,
                                         .wall_ms = said.wall_ms};
    s_note (self, message->from.node, probe->data, probe->refuses);
    failure_detector_raise (&self->detector, message->from.node, message->origin.nonce,
                            probe->mark);
    gossip_send (self, message->from.node, bytes_view (NULL, 0), &reply, effects);
}

void probe_answered (gossip_t *self, const message_t *message, effects_t *effects)
{
    const probe_reply_t *reply = &message->probe_reply;
    uint64_t node = message->from.node;
    s_note_release (self, node, reply->capabilities, reply->release);
    if (!capabilities_hear (self, node, reply->capabilities, reply->wall_ms))
        return;
    s_note (self, node, reply->data, reply->refuses);
    if (failure_detector_answer (&self->detector, node, &message->origin, reply->sent_us,
                                 self->now_us)) {
        self->peers_late = true; /* the peer refuses messages with its old stamp */
        /* The peer's slot rows count from here on. The first such peers are asked at once. */
        if (self->table.charter.adopted && self->detector.unheard == self->detector.count)
            push_digest (self, node, bytes_view (NULL, 0), false, effects);
    }
    failure_detector_raise (&self->detector, node, message->origin.nonce, reply->mark);
}
