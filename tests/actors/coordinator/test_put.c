/*  test_put.c - writes: minting, replication, the time of the reply, and errors. */
#include "put_rig.h"

static const uint64_t ONE[] = {10};
static const context_t NOTHING;

/* ---- all is well ---- */

Test (put, one_node_needs_nobodys_state)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    put_ask (&rig, 1);
    const mint_t *mint = put_mint (&rig, 1);
    cr_assert_not (mint->state_wanted);
    cr_assert_not (mint->remove);
    cr_assert (bytes_equal (mint->value, bytes_text ("milk")));
    put_minted (&rig, 1, false);
    put_written (&rig, 1);
    cr_assert_eq (rig.drive.effects.count, 1);
    cr_assert_not (drive_busy (&rig.drive));
    rig_close (&rig);
}

Test (put, the_request_reaches_the_minter_whole)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    bytes_t blob = rig_blob (ONE, 1);
    request_t request = rig_put ("milk");
    GIVE (request, &request, context, blob);
    GIVE (request, &request, put_id, bytes_text ("sixteen bytes id"));
    rig_ask (&rig, &request);
    for (uint64_t home = 1; home <= 2; home++) { /* and the next home's, after a refusal */
        const mint_t *mint = put_mint (&rig, home);
        cr_assert (mint->state_wanted);
        cr_assert (bytes_equal (mint->value, bytes_text ("milk")));
        cr_assert (bytes_equal (mint->put_id, bytes_text ("sixteen bytes id")));
        cr_assert (context_covers (&mint->context, (dot_t){.actor = 10, .counter = 1}));
        cr_assert_eq (mint->hlc, 7);
        put_refuse (&rig, home, STATUS_READ_ONLY);
    }
    bytes_clear (&blob);
    rig_close (&rig);
}

Test (put, a_delete_is_a_mint_without_a_version)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    bytes_t blob = rig_blob (ONE, 1);
    request_t request = rig_about ("delete");
    GIVE (request, &request, context, blob);
    GIVE (request, &request, put_id, bytes_text ("sixteen bytes id"));
    rig_ask (&rig, &request);
    const mint_t *mint = put_mint (&rig, 1);
    cr_assert (mint->remove);
    cr_assert_eq (mint->value.size, 0);
    cr_assert_eq (mint->put_id.size, 0, "a delete repeats safely without one");
    put_minted (&rig, 1, true);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    put_written (&rig, 2);
    bytes_clear (&blob);
    rig_close (&rig);
}

Test (put, the_state_goes_to_the_others_and_w_acks_answer)
{
    for (uint32_t w = 1; w <= 3; w++) {
        rig_t rig;
        rig_open (&rig, 3, 2, 2);
        put_ask (&rig, w);
        put_mint (&rig, 1);
        put_minted (&rig, 1, true);
        cr_assert_eq (put_spread (&rig), NODE (2) | NODE (3));
        cr_assert_not (rig_answered (&rig), "minted is not stored");
        static const uint64_t order[] = {2, 1, 3};
        for (uint32_t acks = 1; acks <= 3; acks++) {
            rig_stored (&rig, order[acks - 1], STATUS_OK);
            cr_assert_eq (rig_answered (&rig), acks == w, "ack %u of w=%u", acks, w);
            if (acks == w)
                put_written (&rig, w);
            cr_assert_eq (put_spread (&rig), 0);
        }
        rig_close (&rig);
    }
}

Test (put, a_large_value_is_in_memory_once)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    uint8_t *value = memory_new (3, BYTES_SHARED_MIN);
    memset (value, 'v', 3 * BYTES_SHARED_MIN);
    request_t request = rig_put ("");
    request.value = bytes_view (value, 3 * BYTES_SHARED_MIN);
    rig_ask (&rig, &request);
    const mint_t *mint = put_mint (&rig, 1);
    cr_assert (bytes_equal (mint->value, request.value));
    cr_assert_neq (mint->value.owner, BYTES_ALONE, "it lies in the request's frame");
    message_t *reply = message_new (MESSAGE_mint_reply);
    reply->mint_reply.request = rig.request;
    reply->mint_reply.version = rig_version (&rig, 1, 0);
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    buffer_append (&buffer, value, 3 * BYTES_SHARED_MIN);
    reply->mint_reply.state = buffer_share (&buffer, 0);
    rig_from (&rig, 1, reply);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (2) | NODE (3));
    bytes_t states[2];
    for (size_t i = 0; i < 2; i++)
        states[i] = drive_sent (&rig.drive, MESSAGE_replicate, i)->message->replicate.state;
    cr_assert_eq (states[0].data, states[1].data);
    cr_assert (bytes_equal (states[0], request.value));
    free (value);
    rig_close (&rig);
}

Test (put, a_node_that_is_no_home_has_a_home_mint)
{
    rig_t rig;
    char key[6];
    rig_open_apart (&rig, 0, key);
    unsigned minters = 0;
    for (int i = 0; i < 30; i++) {
        request_t request = rig_put ("milk");
        request.key = bytes_text (key);
        rig_ask (&rig, &request);
        minters |= rig_asked (&rig, MESSAGE_mint);
    }
    cr_assert_eq (minters, NODE (2) | NODE (3) | NODE (4), "homes take turns");
    rig_close (&rig);
}

/* ---- too few ---- */

Test (put, too_few_reachable_owners_are_told_at_once)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 3, 2, 2);
    rig_open_with (&rig, &settings, 3, NODE (2) | NODE (3));
    put_ask (&rig, 2);
    error_reply_t failure = rig_failure (&rig, "unavailable");
    cr_assert_not (HAS (error_reply, &failure, acks));
    cr_assert_eq (rig.drive.effects.count, 1, "nothing is begun");
    put_ask (&rig, 1);
    cr_assert (put_mint (&rig, 1)->state_wanted, "hints are made of it");
    put_minted (&rig, 1, true);
    rig_stored (&rig, 1, STATUS_OK);
    put_written (&rig, 1);
    rig_ring (&rig, 3, NODE (3));
    put_ask (&rig, 2);
    cr_assert (put_mint (&rig, 1)->state_wanted);
    put_minted (&rig, 1, true);
    cr_assert_eq (put_spread (&rig), NODE (2));
    rig_close (&rig);
}

Test (put, fewer_members_than_w_are_unavailable)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 3, 2, 2);
    rig_open_with (&rig, &settings, 1, 0);
    put_ask (&rig, 2);
    rig_failure (&rig, "unavailable");
    put_ask (&rig, 4);
    rig_failure (&rig, "bad_request");
    rig_close (&rig);
}

Test (put, too_few_acks_in_time_are_unknown_with_acks)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 3);
    uint64_t began_us = rig.drive.now_us;
    put_begun (&rig, 3);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 3, STATUS_OK);
    cr_assert_eq (rig_wait (&rig, began_us), rig.settings.timeout_ms * MS);
    cr_assert_eq (rig_failure (&rig, "unknown").acks, 2);
    rig_stored (&rig, 2, STATUS_OK);
    rig_silent (&rig);
    rig_close (&rig);
}

Test (put, when_nobody_is_left_to_wait_for_it_is_unknown_at_once)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    put_begun (&rig, 2);
    rig_stored (&rig, 2, STATUS_READ_ONLY);
    rig_stored (&rig, 1, STATUS_OK);
    cr_assert_not (rig_answered (&rig));
    rig_stored (&rig, 3, STATUS_READ_ONLY);
    cr_assert_eq (rig_failure (&rig, "unknown").acks, 1);
    rig_close (&rig);
}

Test (put, a_state_that_was_not_acknowledged_is_sent_again)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    rig.loses = true;
    put_begun (&rig, 2);
    rig_stored (&rig, 2, STATUS_OK);
    uint64_t began_us = rig.drive.now_us;
    unsigned again = 0;
    while (again != (NODE (1) | NODE (3))) { /* also to a minter that went silent */
        rig_tick (&rig);
        again |= put_spread (&rig);
        cr_assert_leq (rig.drive.now_us, began_us + 500 * MS);
    }
    rig_stored (&rig, 1, STATUS_OK);
    put_written (&rig, 2);
    cr_assert_not (drive_busy (&rig.drive));
    do
        rig_tick (&rig);
    while (drive_sent_count (&rig.drive, MESSAGE_replicate) == 0);
    cr_assert_eq (put_spread (&rig), NODE (3), "the client's answer is not the end of it");
    rig_stored (&rig, 3, STATUS_OK);
    rig_silent (&rig);
    rig_close (&rig);
}

/* ---- refusals ---- */

Test (put, a_home_that_cannot_write_passes_it_on)
{
    static const status_t statuses[] = {STATUS_READ_ONLY, STATUS_UNAVAILABLE, STATUS_INTERNAL};
    for (size_t i = 0; i < 3; i++) {
        rig_t rig;
        rig_open (&rig, 3, 2, 2);
        put_ask (&rig, 2);
        put_mint (&rig, 1);
        put_refuse (&rig, 1, statuses[i]);
        cr_assert_not (rig_answered (&rig));
        put_mint (&rig, 2);
        put_minted (&rig, 2, true);
        /* A node with a full disk is skipped. A node that could not mint still gets the state. */
        cr_assert_eq (put_spread (&rig),
                      NODE (3) | (statuses[i] == STATUS_UNAVAILABLE ? NODE (1) : 0));
        rig_stored (&rig, 2, STATUS_OK);
        rig_stored (&rig, 3, STATUS_OK);
        put_written (&rig, 2);
        rig_close (&rig);
    }
}

Test (put, when_too_few_are_left_nothing_is_stored)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    put_ask (&rig, 3);
    put_refuse (&rig, 1, STATUS_READ_ONLY);
    cr_assert_eq (rig.drive.effects.count, 1, "no other home is asked");
    rig_failure (&rig, "read_only");
    put_ask (&rig, 1);
    put_refuse (&rig, 1, STATUS_READ_ONLY);
    put_refuse (&rig, 2, STATUS_READ_ONLY);
    put_mint (&rig, 3);
    put_refuse (&rig, 3, STATUS_UNAVAILABLE);
    rig_failure (&rig, "unavailable");
    cr_assert_not (drive_busy (&rig.drive));
    rig_close (&rig);
}

Test (put, what_another_home_would_refuse_as_well_is_told_at_once)
{
    static const status_t statuses[] = {STATUS_TOO_MANY_SIBLINGS, STATUS_TOO_LARGE,
                                        STATUS_BAD_CONTEXT};
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++) {
        rig_t rig;
        rig_open (&rig, 3, 2, 2);
        put_ask (&rig, 1);
        put_refuse (&rig, 1, statuses[i]);
        cr_assert_eq (rig.drive.effects.count, 1);
        rig_failure (&rig, status_name (statuses[i]));
        rig_close (&rig);
    }
}

/* ---- invalid replies ---- */

Test (put, answers_that_are_late_twice_or_nobodys_are_ignored)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    put_ask (&rig, 2);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    rig_silent (&rig); /* an acknowledgement of nothing */
    put_minted (&rig, 2, true);
    rig_silent (&rig); /* a home that was not asked */
    put_refuse (&rig, 3, STATUS_READ_ONLY);
    rig_silent (&rig);
    uint64_t request = rig.request;
    rig.request += 1 << 20;
    put_minted (&rig, 1, true);
    rig_silent (&rig); /* another's */
    rig.request = request;
    rig_absent (&rig, 1);
    rig_silent (&rig); /* an answer to another question */
    put_minted (&rig, 1, true);
    cr_assert_eq (put_spread (&rig), NODE (2) | NODE (3));
    put_minted (&rig, 1, true);
    cr_assert_eq (put_spread (&rig), 0, "twice");
    rig_stored (&rig, 2, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    cr_assert_not (rig_answered (&rig), "one node counts once");
    put_refuse (&rig, 1, STATUS_READ_ONLY);
    cr_assert_not (rig_answered (&rig), "it has minted");
    rig_stored (&rig, 1, STATUS_OK);
    put_written (&rig, 2);
    rig_stored (&rig, 3, STATUS_OK);
    rig_silent (&rig);
    rig_close (&rig);
}

Test (put, an_unsound_context_of_a_reply_is_not_passed_on)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    put_ask (&rig, 1);
    dot_t dots[] = {{.actor = 9, .counter = 1}, {.actor = 9, .counter = 2}};
    context_t unsound = {.vv = {dots, 2}};
    message_t *message = message_new (MESSAGE_mint_reply);
    message->mint_reply.request = rig.request;
    message->mint_reply.version = 1;
    message->mint_reply.durable = true;
    codec_copy (&context_schema, &unsound, &message->mint_reply.context);
    rig_from (&rig, 1, message);
    cr_assert_not (rig_answered (&rig));
    rig_close (&rig);
}

Test (put, explain_tells_who_was_silent)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 3);
    request_t request = rig_put ("milk");
    GIVE (request, &request, explain, true);
    GIVE (request, &request, timeout, 100);
    rig_ask (&rig, &request);
    drive_tick (&rig.drive, 100 * MS);
    error_reply_t failure = rig_failure (&rig, "unknown");
    cr_assert_gt (failure.explain.count, 0);
    cr_assert (bytes_equal (failure.explain.items[0].result, bytes_text ("pending")));
    codec_clear (&error_reply_schema, &failure);
    rig_close (&rig);
}

Test (put, explain_tells_what_each_did)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    request_t request = rig_put ("milk");
    GIVE (request, &request, explain, true);
    rig_ask (&rig, &request);
    put_refuse (&rig, 1, STATUS_READ_ONLY);
    put_minted (&rig, 2, true);
    rig.drive.now_us += 300;
    rig_stored (&rig, 2, STATUS_OK);
    rig_stored (&rig, 3, STATUS_OK);
    write_reply_t written;
    rig_reply (&rig, &write_reply_schema, &written, "ok");
    cr_assert_eq (written.explain.count, 3);
    static const char *const results[] = {"refused", "stored", "stored"};
    for (size_t i = 0; i < 3; i++)
        cr_assert (bytes_equal (written.explain.items[i].result, bytes_text (results[i])));
    cr_assert_eq (written.explain.items[1].took, 300);
    codec_clear (&write_reply_schema, &written);
    rig_close (&rig);
}

Test (put, a_context_of_another_key_or_damaged_is_refused)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    bytes_t blob = rig_blob (ONE, 1);
    request_t request = rig_put ("milk");
    request.key = bytes_text ("another");
    GIVE (request, &request, context, blob);
    rig_ask (&rig, &request);
    rig_failure (&rig, "bad_context");
    request.key = bytes_text (KEY);
    blob.data[3] ^= 1;
    rig_ask (&rig, &request);
    rig_failure (&rig, "bad_context");
    cr_assert_eq (rig.drive.effects.count, 1);
    request.context = bytes_view (NULL, 0);
    rig_ask (&rig, &request);
    cr_assert (codec_equal (&context_schema, &put_mint (&rig, 1)->context, &NOTHING));
    bytes_clear (&blob);
    rig_close (&rig);
}

/* ---- until all have it ---- */

static uint64_t s_settled (rig_t *rig)
{
    return ((coordinator_t *) rig->drive.core)->statistics.filling.settle.count;
}

Test (put, it_has_settled_when_each_slots_owner_has_stored_it)
{
    rig_t rig;
    rig_open (&rig, 3, 1, 1);
    put_ask (&rig, 1);
    rig.drive.now_us += 2 * MS;
    put_minted (&rig, 1, true);
    rig_stored (&rig, 1, STATUS_OK);
    put_written (&rig, 1);
    rig.drive.now_us += 5 * MS;
    rig_stored (&rig, 2, STATUS_OK);
    cr_assert_eq (s_settled (&rig), 0);
    rig.drive.now_us += 5 * MS;
    rig_stored (&rig, 3, STATUS_OK);
    cr_assert_eq (s_settled (&rig), 1);
    cr_assert_eq (((coordinator_t *) rig.drive.core)->statistics.filling.settle.max_us, 12 * MS,
                  "from its arrival on");
    rig_close (&rig);
}

Test (put, a_hint_is_not_settled_and_a_slots_new_owner_is_what_counts)
{
    rig_t rig;
    uint64_t fallbacks[2];
    put_open_lacking (&rig, NODE (3), fallbacks);
    rig_stored_for (&rig, fallbacks[0], 2, STATUS_OK);
    rig_fail_bypasses (&rig);
    put_written (&rig, 3);
    cr_assert_eq (s_settled (&rig), 0);
    rig_close (&rig);

    rig_open_five (&rig, 0, fallbacks);
    put_begun (&rig, 1);
    rig_stored (&rig, 1, STATUS_OK);
    put_written (&rig, 1);
    rig_stored (&rig, 2, STATUS_OK);
    rig_change (&rig, 2, 4, SLOT_REBUILD);
    rig_learn (&rig, 5);
    rig_tick (&rig);
    rig_stored_for (&rig, 4, 2, STATUS_OK);
    cr_assert_eq (s_settled (&rig), 1);
    rig_close (&rig);
}

/* ---- where the last write wins ---- */

static void s_open_latest (rig_t *rig)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    settings.policy = POLICY_LAST_WRITE_WINS;
    rig_open_with (rig, &settings, 3, 0);
}

/*  Sends a write whose context has the time `seen` (0: none). Returns the time in its mint. */
static uint64_t s_time (rig_t *rig, const char *op, uint64_t seen)
{
    bytes_t blob =
        context_seal (&NOTHING, hash_bytes (bytes_text (KEY)), (seen_times_t){.hlc = seen});
    request_t request = strcmp (op, "put") == 0 ? rig_put ("milk") : rig_about (op);
    if (seen > 0 || strcmp (op, "delete") == 0)
        GIVE (request, &request, context, blob);
    rig_ask (rig, &request);
    bytes_clear (&blob);
    const mint_t *mint = put_mint (rig, 1);
    cr_assert_eq (mint->put_id.size, LIMIT_PUT_ID_BYTES, "a delete makes a version as well");
    return mint->hlc;
}

Test (put, the_latest_write_has_the_latest_time)
{
    rig_t rig;
    s_open_latest (&rig);
    uint64_t now = rig.drive.wall_ms << 16;
    cr_assert_eq (s_time (&rig, "put", 0), now);
    cr_assert_eq (s_time (&rig, "delete", 0), now + LIMIT_N, "in the same millisecond");
    cr_assert_eq (s_time (&rig, "put", now + 99), now + 99, "what it has seen counts");
    cr_assert_eq (s_time (&rig, "put", 0), now + UINT64_C (3) * LIMIT_N, "for its key alone");
    rig.drive.wall_ms -= 10;
    cr_assert_eq (s_time (&rig, "put", 0), now + UINT64_C (4) * LIMIT_N,
                  "the clock went back a little");
    rig.drive.wall_ms -= 3600000;
    cr_assert_eq (s_time (&rig, "put", 0), rig.drive.wall_ms << 16, "it was an hour ahead");
    rig_close (&rig);
}

Test (put, each_try_at_a_write_has_the_same_time)
{
    /* Otherwise a home that is asked first and mints last would overtake later writes. */
    rig_t rig;
    s_open_latest (&rig);
    uint64_t first = s_time (&rig, "put", 0);
    bytes_t put_id = drive_sent (&rig.drive, MESSAGE_mint, 0)->message->mint.put_id;
    put_id = bytes_copy (put_id.data, put_id.size);
    rig.drive.wall_ms += 50;
    put_refuse (&rig, 1, STATUS_READ_ONLY);
    const mint_t *second = put_mint (&rig, 2);
    cr_assert_eq (second->hlc, first);
    cr_assert (bytes_equal (second->put_id, put_id));
    bytes_clear (&put_id);
    rig_close (&rig);
}
