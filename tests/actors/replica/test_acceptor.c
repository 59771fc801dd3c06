/*  test_acceptor.c - votes wait for the flush, and purges spare ballots that still count. */
#include "purge_rig.h"

#include "core/hash.h"
#include "core/key/changes.h"
#include "core/key/paxos.h"

constexpr uint64_t HOUR_MS = 3'600'000;

/*  Sends a state, which it takes, and commits it. */
static void s_send (rig_t *rig, role_id_t from, bytes_t state)
{
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.key = bytes_copy (KEY, strlen (KEY));
    message->replicate.state = state;
    message->replicate.vote = message->replicate.digest = from == ROLE_COORDINATOR;
    rig_stamp (rig, message);
    rig_message (rig, PEER, from, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
}

Test (acceptor, a_promise_is_flushed_in_every_durability)
{
    static const role_id_t senders[] = {ROLE_COORDINATOR, ROLE_REPLICA, ROLE_ANTIENTROPY};
    rig_t rig;
    rig_open (&rig, DURABILITY_NONE);
    for (size_t i = 0; i < sizeof senders / sizeof *senders; i++) {
        s_send (&rig, senders[i], paxos_promise ((ballot_t){i + 1, 1}));
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate_reply), 0);
        rig_synced (&rig, store_sequence (rig.store));
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate_reply), 1);
    }
    rig_close (&rig);
}

Test (acceptor, the_digest_of_a_large_state_waits_for_the_flush_too)
{
    static const uint8_t large[4000];
    rig_t rig;
    rig_open (&rig, DURABILITY_NONE);
    s_send (&rig, ROLE_HANDOFF, drive_state ((uint64_t[]){7}, 1, bytes_view (large, sizeof large)));
    s_send (&rig, ROLE_COORDINATOR, paxos_promise ((ballot_t){1, 1}));
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate_reply), 0);
    rig_synced (&rig, store_sequence (rig.store));
    const replicate_reply_t *reply =
        &drive_sent (&rig.drive, MESSAGE_replicate_reply, 0)->message->replicate_reply;
    cr_assert (reply->digest != 0 && reply->state.size == 0);
    rig_close (&rig);
}

Test (acceptor, a_vote_changes_only_the_ballots_of_a_record)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_NONE);
    uint64_t ends_ms = rig.drive.wall_ms + HOUR_MS;
    sibling_t field = {.dot = {7, 1}, .ends = ends_ms, .field = bytes_text ("size")};
    object_t object = {.context.vv = {&field.dot, 1}, .siblings = {&field, 1}};
    s_send (&rig, ROLE_HANDOFF, object_encode (&object));
    s_send (&rig, ROLE_COORDINATOR, paxos_promise ((ballot_t){5, 1}));
    stored_t record;
    replica_t *replica = rig.drive.core;
    cr_assert_eq (records_load (&replica->records, place_of (1, bytes_text (KEY)), &record),
                  STORE_OK);
    object.promise_us = 5;
    object.promise_id = 1;
    bytes_t expected = object_encode (&object);
    cr_assert (bytes_equal (record.object, expected) && record.hash == hash_bytes (expected));
    cr_assert (record.live == 1 && record.seen_ms == ends_ms);
    cr_assert_eq (record.flags, RECORD_TYPED | RECORD_ENDS);
    bytes_clear (&expected);
    rig_close (&rig);
}

/*  Lets the grace period and so many hours pass, on all clocks. */
static bool s_is_purged_after (rig_t *rig, uint64_t hours)
{
    rig->drive.wall_ms += rig->settings.grace_s * 1000 + hours * HOUR_MS;
    message_t *message = message_new (MESSAGE_peers);
    message->peers.at_us = rig->drive.now_us;
    message->peers.peers = (peer_status_list_t){memory_new (2, sizeof (peer_status_t)), 2};
    for (size_t i = 0; i < 2; i++)
        message->peers.peers.items[i] =
            (peer_status_t){.node = i + 2, .reachable = true, .wall_ms = rig->drive.wall_ms};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
    purge_entry_t entry = rig_purge_found (rig);
    bool found = entry.key.size > 0;
    codec_clear (&purge_entry_schema, &entry);
    return found;
}

Test (acceptor, a_promise_stays_until_all_clocks_have_passed_it)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    ballot_t ahead = {(rig.drive.wall_ms + 2 * HOUR_MS) * 1000, 1};
    s_send (&rig, ROLE_COORDINATOR, paxos_promise (ahead));
    cr_assert_not (s_is_purged_after (&rig, 1));
    cr_assert (s_is_purged_after (&rig, 2));
    rig_close (&rig);
}

Test (acceptor, a_proposal_stays_until_its_commit)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    bytes_t deleted = object_encode (&(object_t){0});
    s_send (&rig, ROLE_COORDINATOR, paxos_propose ((ballot_t){1, 1}, deleted));
    cr_assert_not (s_is_purged_after (&rig, 1));
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_decide), 1);
    s_send (&rig, ROLE_COORDINATOR, paxos_commit ((ballot_t){1, 1}, deleted));
    cr_assert (s_is_purged_after (&rig, 1));
    bytes_clear (&deleted);
    rig_close (&rig);
}

/*  Returns the dot of the share that an increment of an absent key makes under this ballot. */
static dot_t s_first_share (rig_t *rig, uint64_t ballot_us)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    cr_assert_eq (codec_encode (&changes_schema,
                                &(changes_t){.edits = {&(edit_t){.kind = EDIT_ADD}, 1}}, &buffer),
                  0);
    message_t *dry = message_new (MESSAGE_dry_mint);
    dry->dry_mint = (dry_mint_t){.ballot_us = ballot_us,
                                 .mint = {.several = true,
                                          .add = true,
                                          .value = buffer_take (&buffer),
                                          .put_id = context_dot_as_id ((dot_t){1, 1})}};
    rig_ask (rig, dry);
    object_t state;
    cr_assert_eq (object_decode (rig_only (rig, MESSAGE_mint_reply)->mint_reply.state, &state), 0);
    cr_assert_eq (state.siblings.count, 1);
    dot_t dot = state.siblings.items[0].dot;
    object_clear (&state);
    return dot;
}

Test (acceptor, a_dry_mint_has_the_revision_and_the_tag_that_a_get_would_find)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    message_t *dry = message_new (MESSAGE_dry_mint);
    dry->dry_mint = (dry_mint_t){.ballot_us = 1000,
                                 .write_id = 7,
                                 .mint = {.key = bytes_copy (KEY, strlen (KEY)),
                                          .put_id = context_dot_as_id ((dot_t){7, 1})}};
    rig_ask (&rig, dry);
    object_t state;
    cr_assert_eq (object_decode (rig_only (&rig, MESSAGE_mint_reply)->mint_reply.state, &state), 0);
    revision_tag_t tag = revisions_find (state.revisions, 7);
    cr_assert_eq (tag.revision, 1000);
    cr_assert_eq (tag.digest, paxos_tag (&state, hash_bytes (bytes_text (KEY)), 0).digest);
    object_clear (&state);
    rig_close (&rig);
}

Test (acceptor, no_context_from_before_a_purge_covers_a_new_share)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    dot_t before = s_first_share (&rig, 1000), after = s_first_share (&rig, 1001);
    cr_assert (after.actor == before.actor && after.counter > before.counter);
    rig_close (&rig);
}
