/*  relay.c - see relay.h. */
#include "relay.h"

void relay_forward (const message_t *message, bytes_t sent, uint64_t own, effects_t *effects)
{
    const relay_list_t *relays = &message->replicate.relays;
    for (size_t i = 0; i < relays->count && message->from.node != 0; i++) {
        replicate_t view = message->replicate;
        view.slot = relays->items[i].slot;
        view.stamp = relays->items[i].stamp;
        view.relays = (relay_list_t){0};
        view.coordinator = message->from.node;
        view.outbox = message->from.role == ROLE_HANDOFF;
        view.hint = relays->items[i].node == own;
        if (view.hint) {
            view.versions = (slot_version_list_t){0};
            view.patched = 0;
        } else
            view.state = sent;
        message_t *copy = message_new (MESSAGE_replicate);
        codec_copy (&replicate_schema, &view, &copy->replicate);
        effects_send (
            effects,
            (address_t){.node = view.hint ? 0 : relays->items[i].node, .role = ROLE_REPLICA},
            &copy);
    }
}

bool relay_answer (const message_t *message, effects_t *effects)
{
    replicate_reply_t view = message->replicate_reply;
    address_t to = {.node = view.coordinator,
                    .role = view.outbox ? ROLE_HANDOFF : ROLE_COORDINATOR};
    if (to.node == 0)
        return false;
    view.coordinator = 0;
    view.node = message->from.node;
    message_t *copy = message_new (MESSAGE_replicate_reply);
    codec_copy (&replicate_reply_schema, &view, &copy->replicate_reply);
    effects_send (effects, to, &copy);
    return true;
}
