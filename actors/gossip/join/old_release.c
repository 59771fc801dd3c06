/*  old_release.c - see old_release.h. */
#include "old_release.h"

#include "actors/gossip/admin_reply.h"
#include "core/release.h"
#include "actors/gossip/gossip_state.h"
#include "actors/gossip/hello.h"
#include "strangers.h"

/*  Records the sender's release for `status`, and tells both logs. `why` gets the sentence. */
static void s_refuse (gossip_t *self, const message_t *message, const hello_t *sender, char *why,
                      effects_t *effects)
{
    uint32_t release = release_of_old (sender->capabilities);
    const watched_peer_t *peer = failure_detector_find (&self->detector, sender->node);
    self->announce.peers_due |= peer != NULL && peer->release != release;
    failure_detector_set_release (&self->detector, sender->node, release);
    bytes_t version = release_text (release);
    release_explain (sender->name, version, why);
    bytes_clear (&version);
    if (message->type == MESSAGE_refusal) /* An answer to it could be answered again. */
        hello_log_refusal (self, sender, why, effects);
    else
        hello_refuse (self, sender, true, why, effects);
}

static void s_meet (gossip_t *self, const message_t *message, const hello_t *hello,
                    effects_t *effects)
{
    char why[LIMIT_SENTENCE_BYTES];
    s_refuse (self, message, hello, why, effects);
    const refusal_t refusal = {.hello = *hello, .message = bytes_text (why), .final = true};
    if (join_merge_refused (self, &refusal, effects))
        return;
    bool told = strangers_told (self, hello, message);
    bootstrap_listen (self, hello, told); /* This node must not found a second cluster. */
    if (bootstrap_seeks (self) && told) {
        self->bootstrap.refused = self->phase == GOSSIP_JOINING;
        admin_reply_join (self, STATUS_UNAVAILABLE, why, effects);
    } else if (self->phase == GOSSIP_LOOKING && self->bootstrap.from_old_release) {
        const entry_t *entry = cluster_state_find (&self->table, hello->node);
        if (entry != NULL && entry->newest.state <= MEMBER_LEAVING)
            gossip_halt (self, effects, why);
    }
}

/*  A probe and its reply have no hello, so the sender's row names it. */
static bool s_refuses_probe (gossip_t *self, const message_t *message, uint64_t capabilities,
                             effects_t *effects)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (release_of_old (capabilities) == 0)
        return false;
    const member_t *row =
        gossip_cluster (self) != 0 && message->origin.cluster == gossip_cluster (self)
            ? cluster_state_member (&self->table, message->from.node)
            : NULL;
    if (row != NULL) {
        const hello_t sender = {.node = row->node,
                                .name = bytes_lend (row->name),
                                .gossip = bytes_lend (row->gossip),
                                .capabilities = capabilities};
        s_refuse (self, message, &sender, why, effects);
    }
    return true;
}

bool old_release_refuses (gossip_t *self, const message_t *message, effects_t *effects)
{
    if (message->type == MESSAGE_probe)
        return s_refuses_probe (self, message, message->probe.capabilities, effects);
    if (message->type == MESSAGE_probe_reply)
        return s_refuses_probe (self, message, message->probe_reply.capabilities, effects);
    const hello_t *hello = hello_of (message);
    if (hello == NULL) {
        const watched_peer_t *peer = failure_detector_find (&self->detector, message->from.node);
        return peer != NULL && release_is_old (peer->release);
    }
    /* Of two processes of one node, the younger one ends, whatever their releases are. */
    if (hello->node == self->node || release_of_old (hello->capabilities) == 0)
        return false;
    if (self->node != 0 && hello_valid (hello))
        s_meet (self, message, hello, effects);
    return true;
}
