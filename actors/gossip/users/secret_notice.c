/*  secret_notice.c - see secret_notice.h. */
#include "secret_notice.h"

#include "core/secret_change.h"
#include "actors/gossip/gossip_state.h"
#include "actors/gossip/hello.h"
#include "messages/certificate.h"

/*  Returns true if the sender has switched its ports before, or all members were asked to. */
static bool s_has_switched (const gossip_t *self, const hello_t *hello, bytes_t new_key)
{
    const member_t *member = cluster_state_member (&self->table, hello->node);
    return self->users.switched || (member != NULL && bytes_equal (member->public_key, new_key));
}

void secret_notice_greeted (gossip_t *self, const hello_t *hello)
{
    const keyring_t *keyring = &self->users.keyring;
    uint8_t key[LIMIT_PUBLIC_KEY_BYTES] = {0};
    bytes_t new_key = bytes_view (key, sizeof key);
    if (keyring->stage != KEYS_FINISHED || gossip_cluster (self) == 0 || !hello_valid (hello) ||
        certificate_decode (keyring->node_key, key) != 0 ||
        bytes_equal (hello->public_key, new_key) || !s_has_switched (self, hello, new_key))
        return;
    message_t *message = message_new (MESSAGE_secret_finished);
    message->secret_finished.proof = (user_row_t){.kind = USER_STAGE, .serial = KEYS_FINISHED};
    user_row_sign (&message->secret_finished.proof, keyring->row_key);
    effects_send_back (EFFECTS (self), hello->gossip, &message);
}

void secret_notice_take (gossip_t *self, const user_row_t *proof)
{
    const keyring_t *keyring = &self->users.keyring;
    if (keyring->stage != KEYS_OFFERED || proof->kind != USER_STAGE ||
        proof->serial != KEYS_FINISHED || !user_row_is_signed (proof, keyring->row_key))
        return;
    effects_log (EFFECTS (self), LEVEL_WARNING,
                 "the cluster has finished the change of its secret, but this node had gone back "
                 "to the first line; it serves only the new secret from now on. Delete that line");
    user_sync_write (self, secret_change_row (keyring, KEYS_FINISHED));
    user_sync_advance (self, KEYS_FINISHED);
}

void secret_notice_beat (gossip_t *self)
{
    size_t count = self->users.keyring.stage == KEYS_OFFERED ? self->detector.count : 0;
    for (size_t i = 0; i < count; i++) {
        const watched_peer_t *peer =
            &self->detector.items[(self->now_us / GOSSIP_SECOND_US + i) % count];
        const member_t *member = cluster_state_member (&self->table, peer->node);
        if (member != NULL && !peer->reachable) {
            hello_greet (self, member->gossip);
            return;
        }
    }
}
