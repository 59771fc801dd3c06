/*  test_unflushed.c - the owners' steps on the short path, and who must wait for their flush. */
#include "replica_rig.h"

#include "core/hash.h"
#include "core/key/paxos.h"

static const ballot_t BALLOT = {500, 1};

/*  Returns a vote for KEY, which takes the state. */
static message_t *s_step (short_step_t step, bytes_t state)
{
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate = (replicate_t){.key = bytes_text (KEY),
                                       .state = state,
                                       .vote = step != SHORT_COMMIT,
                                       .step = step,
                                       .versions = rig_versions (1, 1, 1)};
    return message;
}

static bytes_t s_commit (void)
{
    bytes_t value = drive_state ((uint64_t[]){7}, 1, bytes_text ("lock"));
    bytes_t commit = paxos_commit (BALLOT, value);
    bytes_clear (&value);
    return commit;
}

/*  Returns how many messages the last step has sent to the peer. */
static size_t s_sent (const rig_t *rig)
{
    size_t count = 0;
    for (size_t i = 0; i < rig->drive.effects.count; i++)
        count += rig->drive.effects.items[i].to.node == PEER;
    return count;
}

/*  Steps the message and ends its batch. Returns how many answers come without a flush. */
static size_t s_answers (rig_t *rig, role_id_t from, message_t *message)
{
    rig_stamp (rig, message);
    rig_message (rig, PEER, from, message);
    size_t count = s_sent (rig);
    drive_kind (&rig->drive, EVENT_DRAINED);
    return count + s_sent (rig);
}

static size_t s_flush (rig_t *rig)
{
    rig_synced (rig, store_sequence (rig->store));
    return s_sent (rig);
}

static message_t *s_fetch (void)
{
    message_t *fetch = message_new (MESSAGE_fetch);
    fetch->fetch.keys = (hash_list_t){memory_new (1, sizeof (hash_t)), 1};
    fetch->fetch.keys.items[0].hash = hash_bytes (bytes_text (KEY));
    return fetch;
}

Test (unflushed, each_reader_of_a_decided_write_waits_for_its_flush)
{
    static const durability_t durabilities[] = {DURABILITY_BATCH, DURABILITY_NONE};
    for (size_t i = 0; i < sizeof durabilities / sizeof *durabilities; i++) {
        rig_t rig;
        rig_open (&rig, durabilities[i]);
        message_t *scan = message_new (MESSAGE_scan);
        scan->scan.limit = 10;
        cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, s_step (SHORT_DECIDE, s_commit ())), 0);
        cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, rig_read (&rig, KEY)), 0);
        cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, s_step (SHORT_NONE, (bytes_t){0})), 0);
        cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, scan), 0);
        cr_assert_eq (s_answers (&rig, ROLE_ANTIENTROPY, s_fetch ()), 0);
        cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, rig_mint (&rig, "plain", &NOTHING)), 0);
        cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, rig_read (&rig, "other")), 1);
        cr_assert_eq (s_flush (&rig), 7); /* The mint has two answers. */
        cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, rig_read (&rig, KEY)), 1);
        rig_close (&rig);
    }
}

/*  Returns the commit of a conditional write, as an ordinary write or as a step. */
static message_t *s_revise (short_step_t step)
{
    object_t value = {.revisions = revisions_add ((bytes_t){0}, (revision_tag_t){500, 1}, 9)};
    bytes_t encoded = object_encode (&value);
    message_t *message = s_step (step, paxos_commit (BALLOT, encoded));
    message->replicate.vote = false;
    bytes_clear (&encoded);
    bytes_clear (&value.revisions);
    return message;
}

static size_t s_look (rig_t *rig)
{
    return s_answers (rig, ROLE_COORDINATOR, s_step (SHORT_NONE, (bytes_t){0}));
}

Test (unflushed, only_looks_wait_for_the_flush_of_a_new_revision)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, s_revise (SHORT_NONE)), 0);
    cr_assert_eq (s_look (&rig), 0);
    /* A peer that declines a promise answers as to a look. */
    bytes_t promise = paxos_promise ((ballot_t){600, 1});
    cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, s_step (SHORT_PROMISE, promise)), 0);
    cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, rig_read (&rig, KEY)), 1);
    cr_assert_eq (s_flush (&rig), 3);
    s_answers (&rig, ROLE_COORDINATOR, s_revise (SHORT_NONE));
    s_answers (&rig, ROLE_COORDINATOR, rig_mint (&rig, "plain", &NOTHING));
    cr_assert_eq (s_look (&rig), 1);
    rig_close (&rig);
}

Test (unflushed, a_look_waits_for_a_revision_that_a_plain_write_brings)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    message_t *commit = s_revise (SHORT_NONE), *mint = rig_mint (&rig, "plain", &NOTHING);
    mint->mint.found = bytes_take (&commit->replicate.state);
    message_destroy (&commit);
    s_answers (&rig, ROLE_COORDINATOR, mint);
    cr_assert_eq (s_look (&rig), 0);
    cr_assert_eq (s_flush (&rig), 2);
    rig_close (&rig);
}

Test (unflushed, a_look_awaits_no_flush_that_the_write_does_not_await)
{
    for (int batch = 0; batch < 2; batch++) {
        rig_t rig;
        rig_open (&rig, batch ? DURABILITY_BATCH : DURABILITY_PERIODIC);
        s_answers (&rig, ROLE_COORDINATOR, s_revise (batch ? SHORT_COMMIT : SHORT_NONE));
        cr_assert_eq (s_look (&rig), 1);
        rig_close (&rig);
    }
}

Test (unflushed, an_earlier_flush_shows_nothing)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_answers (&rig, ROLE_COORDINATOR, rig_mint (&rig, "plain", &NOTHING));
    uint64_t earlier = store_sequence (rig.store);
    s_answers (&rig, ROLE_COORDINATOR, s_step (SHORT_DECIDE, s_commit ()));
    rig_synced (&rig, earlier);
    cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, rig_read (&rig, KEY)), 0);
    cr_assert_eq (s_flush (&rig), 2);
    rig_close (&rig);
}

Test (unflushed, a_hung_disk_collects_no_answers)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_answers (&rig, ROLE_COORDINATOR, s_step (SHORT_DECIDE, s_commit ()));
    drive_tick (&rig.drive, (LIMIT_PARKED_MS + 1) * MS);
    cr_assert_eq (s_answers (&rig, ROLE_ANTIENTROPY, s_fetch ()), 0);
    cr_assert_eq (s_flush (&rig), 1);
    rig_close (&rig);
}

Test (unflushed, keys_that_share_an_entry_all_wait)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    replica_t *replica = rig.drive.core;
    s_answers (&rig, ROLE_COORDINATOR, s_step (SHORT_DECIDE, s_commit ()));
    unflushed_add (replica, hash_bytes (bytes_text (KEY)) ^ UINT64_C (1) << 63);
    cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, rig_read (&rig, KEY)), 0);
    rig_close (&rig);
}

Test (unflushed, a_promise_for_another_tag_or_beside_an_open_one_is_a_look)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    uint64_t before = store_sequence (rig.store);
    message_t *stale = s_step (SHORT_PROMISE, paxos_promise (BALLOT));
    stale->replicate.if_revision = 9;
    cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, stale), 1);
    stale = s_step (SHORT_PROMISE, paxos_promise (BALLOT));
    stale->replicate.if_digest = 9;
    cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, stale), 1);
    cr_assert_eq (store_sequence (rig.store), before);
    for (int copy = 0; copy < 2; copy++) /* The second must not show the promise early. */
        cr_assert_eq (
            s_answers (&rig, ROLE_COORDINATOR, s_step (SHORT_PROMISE, paxos_promise (BALLOT))), 0);
    cr_assert_eq (s_flush (&rig), 2);
    message_t *rival = s_step (SHORT_PROMISE, paxos_promise ((ballot_t){600, 1}));
    cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, rival), 1);
    cr_assert_eq (store_sequence (rig.store), before + 1);
    rig_close (&rig);
}

Test (unflushed, a_peer_decides_only_under_its_own_version_of_the_slot)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    message_t *newer = s_step (SHORT_DECIDE, s_commit ());
    newer->replicate.versions.items[0].version = 2;
    rig_ask (&rig, newer);
    cr_assert_eq (rig_only (&rig, MESSAGE_replicate_reply)->replicate_reply.result, RESULT_REFUSED);
    cr_assert_eq (rig_siblings (&rig), 0);
    rig_close (&rig);
}

Test (unflushed, the_commit_of_the_home_asks_for_no_flush)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    cr_assert_eq (s_answers (&rig, ROLE_COORDINATOR, s_step (SHORT_COMMIT, s_commit ())), 0);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_sync), 0);
    cr_assert_eq (rig_siblings (&rig), 1);
    cr_assert_eq (s_flush (&rig), 0);
    rig_close (&rig);
}
