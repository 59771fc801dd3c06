/*  test_proposer.c - the votes that count, and the order of conditional writes on one key. */
#include "coordinator_rig.h"

#include "core/capabilities.h"

static void s_learn (rig_t *rig)
{
    message_t *message = drive_snapshot (&rig->settings, 3);
    message->snapshot.identity.used = CAPABILITIES_KNOWN & ~CAPABILITY_REGIONS;
    for (size_t i = 0; i < message->snapshot.slots.count; i++)
        message->snapshot.slots.items[i] = rig->slots[i];
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

/*  Creates the key. Returns the promise that the owners get, which the caller owns. */
static bytes_t s_create (rig_t *rig)
{
    request_t request = rig_put ("anna");
    GIVE (request, &request, if_unchanged,
          paxos_encode_tag (paxos_tag (&(object_t){0}, hash_bytes (request.key), 0)));
    rig_ask (rig, &request);
    bytes_clear (&request.if_unchanged);
    const effect_t *sent = drive_sent (&rig->drive, MESSAGE_replicate, 0);
    if (sent == NULL)
        return bytes_view (NULL, 0);
    const replicate_t *vote = &sent->message->replicate;
    cr_assert (vote->vote && vote->versions.count == 3);
    rig->request = vote->request;
    return bytes_copy (vote->state.data, vote->state.size);
}

/*  Returns true if this vote completes the promise. */
static bool s_vote (rig_t *rig, uint8_t slot, bytes_t state, status_t status)
{
    message_t *message = message_new (MESSAGE_replicate_reply);
    message->replicate_reply = (replicate_reply_t){.request = rig->request,
                                                   .slot = slot,
                                                   .version = rig->slots[slot].version,
                                                   .status = (uint8_t) status,
                                                   .state = bytes_copy (state.data, state.size)};
    rig_from (rig, slot + 1u, message);
    return drive_sent_count (&rig->drive, MESSAGE_dry_mint) == 1;
}

Test (proposer, a_majority_of_ready_slots_is_needed_whatever_w_is)
{
    rig_t rig;
    rig_open (&rig, 3, 1, 1);
    rig_change (&rig, 1, 2, SLOT_REBUILD);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    rig_tick (&rig);
    cr_assert_not (s_vote (&rig, 0, promise, STATUS_OK));
    cr_assert_not (s_vote (&rig, 1, promise, STATUS_OK));
    cr_assert (s_vote (&rig, 2, promise, STATUS_OK));
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (proposer, a_vote_from_before_a_rebuild_does_not_count)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    rig_tick (&rig);
    cr_assert_not (s_vote (&rig, 1, promise, STATUS_OK));
    rig_change (&rig, 1, 2, SLOT_READY);
    s_learn (&rig);
    cr_assert_not (s_vote (&rig, 2, promise, STATUS_OK));
    rig_tick (&rig);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 2);
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (proposer, full_disks_refuse_a_put_and_the_next_write_gets_its_turn)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    cr_assert_eq (s_create (&rig).size, 0);
    s_vote (&rig, 0, promise, STATUS_READ_ONLY);
    s_vote (&rig, 1, promise, STATUS_READ_ONLY);
    rig_failure (&rig, "read_only");
    rig_tick (&rig);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 2);
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (proposer, a_malformed_vote_does_not_count)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    cr_assert_not (s_vote (&rig, 0, promise, STATUS_OK));
    cr_assert_not (s_vote (&rig, 1, bytes_text ("garbage"), STATUS_OK));
    cr_assert (s_vote (&rig, 2, promise, STATUS_OK));
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (proposer, a_vote_asks_a_majority_and_avoids_a_late_owner)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    s_learn (&rig);
    bytes_t promise = s_create (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (1) | NODE (2));
    s_vote (&rig, 0, promise, STATUS_OK);
    rig_tick (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (3));
    cr_assert (s_vote (&rig, 2, promise, STATUS_OK));
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("get"));
    GIVE (request, &request, key, rig_put ("").key);
    GIVE (request, &request, decided, true);
    rig_ask (&rig, &request);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (1) | NODE (3));
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (proposer, an_abandoned_proposal_is_committed_without_a_client)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    s_learn (&rig);
    bytes_t value = object_encode (&(object_t){0}), state = paxos_propose ((ballot_t){1, 1}, value);
    message_t *message = message_new (MESSAGE_decide);
    message->decide.key = rig_put ("").key;
    drive_message (&rig.drive, 0, ROLE_REPLICA, message);
    for (unsigned step = 0; step < 100; step++) {
        const effect_t *sent = drive_sent (&rig.drive, MESSAGE_replicate, 0);
        if (sent == NULL) {
            rig_tick (&rig);
            continue;
        }
        bytes_t merged = object_merge_states (state, sent->message->replicate.state);
        if (merged.size > 0) {
            bytes_clear (&state);
            state = merged;
        }
        rig.request = sent->message->replicate.request;
        s_vote (&rig, 0, state, STATUS_OK);
        s_vote (&rig, 1, state, STATUS_OK);
    }
    object_t object;
    cr_assert (object_decode (state, &object) == 0 && object.proposal.size == 0);
    object_clear (&object);
    bytes_clear (&state);
    bytes_clear (&value);
    rig_close (&rig);
}
