/*  test_repeats.c - which puts get a witness, and when their home counts. */
#include "actors/coordinator/overwrite.h"
#include "core/capabilities.h"
#include "core/key/witness.h"
#include "put_rig.h"

#define PUT_ID bytes_text ("0123456789abcdef")

static void s_peers (rig_t *rig, size_t members, unsigned down, uint32_t capabilities)
{
    message_t *message = message_new (MESSAGE_peers);
    peer_status_list_t *peers = &message->peers.peers;
    peers->items = memory_new (members, sizeof (peer_status_t));
    for (uint64_t node = 2; node <= members; node++)
        peers->items[peers->count++] = (peer_status_t){.node = node,
                                                       .reachable = !(down & NODE (node)),
                                                       .stamp = {.nonce = node, .clock_ms = 7},
                                                       .capabilities = capabilities};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

/*  Begins a put with w = 1 on three nodes that have these capabilities. */
static void s_put (rig_t *rig, uint32_t capabilities, bool again)
{
    rig_open (rig, 3, 2, 1);
    s_peers (rig, 3, 0, capabilities);
    request_t request = rig_put ("milk");
    GIVE (request, &request, put_id, PUT_ID);
    GIVE (request, &request, again, again);
    rig_ask (rig, &request);
}

/*  Node 1 mints and flushes. Returns whether the put has a witness. */
static bool s_finish (rig_t *rig)
{
    sibling_t value = {.dot = {10, 1}, .put_id = PUT_ID};
    object_t object = {.context.vv = {&value.dot, 1}, .siblings = {&value, 1}};
    message_t *message = message_new (MESSAGE_mint_reply);
    message->mint_reply = (mint_reply_t){.request = rig->request,
                                         .version = rig_version (rig, 1, 0),
                                         .state = object_encode (&object)};
    rig_from (rig, 1, message);
    bool resent = rig_asked (rig, MESSAGE_replicate) & NODE (1);
    uint64_t hash =
        hash_bytes (drive_sent (&rig->drive, MESSAGE_replicate, 0)->message->replicate.state);
    rig_stored (rig, 1, STATUS_OK);
    if (resent) {
        cr_assert_not (rig_answered (rig), "the home has not stored the witness");
        rig->hash = hash;
        rig_stored (rig, 1, STATUS_OK);
    }
    write_reply_t written;
    rig_reply (rig, &write_reply_schema, &written, "ok");
    context_t context = rig_context (written.context);
    cr_assert_eq (context_covers (&context, witness_dot (PUT_ID, bytes_text (""))), resent);
    context_clear (&context);
    codec_clear (&write_reply_schema, &written);
    rig_close (rig);
    return resent;
}

Test (repeats, a_resend_gets_a_witness)
{
    rig_t rig;
    s_put (&rig, CAPABILITIES_KNOWN, true);
    cr_assert (s_finish (&rig));
}

Test (repeats, a_first_try_gets_one_only_if_a_second_home_was_asked)
{
    rig_t rig;
    s_put (&rig, CAPABILITIES_KNOWN, false);
    cr_assert_not (s_finish (&rig));
    s_put (&rig, CAPABILITIES_KNOWN, false);
    rig.loses = true;
    put_until (&rig, MESSAGE_mint);
    put_mint (&rig, 1);
    cr_assert_not (s_finish (&rig), "one process remembers its mints");
    s_put (&rig, CAPABILITIES_KNOWN, false);
    while (rig_asked (&rig, MESSAGE_mint) == NODE (1))
        put_until (&rig, MESSAGE_mint);
    cr_assert (s_finish (&rig));
}

Test (repeats, a_delete_after_a_sloppy_read_of_the_first_try_removes_the_twin)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, NODE (2) | NODE (3), fallbacks);
    s_peers (&rig, 5, NODE (2) | NODE (3), CAPABILITIES_KNOWN);
    sibling_t value = {.dot = {10, 1}, .put_id = PUT_ID};
    object_t one = {.context.vv = {&value.dot, 1}, .siblings = {&value, 1}}, twin, deleted, merged;
    rig_get (&rig);
    rig_found (&rig, 1, object_encode (&one));
    rig_found_hint (&rig, fallbacks[0], 1, bytes_view (NULL, 0));
    rig_fail_bypasses (&rig);
    get_reply_t got;
    rig_reply (&rig, &get_reply_schema, &got, "ok");
    context_t seen = rig_context (got.context), reply;
    cr_assert (witness_meets_floor (&one.context, &seen), "the next get would be stale");
    object_delete (&one, &seen, &deleted, &reply);

    value.dot.actor = 11;
    cr_assert_not (witness_meets_floor (&one.context, &seen));
    bytes_t minted = object_encode (&one), second = witness_add (minted, PUT_ID, NULL, &reply);
    cr_assert_eq (object_decode (second, &twin), 0);
    object_merge (&deleted, &twin, &merged);
    cr_assert_eq (merged.siblings.count, 0);
    object_clear (&merged);
    object_clear (&twin);
    object_clear (&deleted);
    bytes_clear (&second);
    bytes_clear (&minted);
    context_clear (&reply);
    context_clear (&seen);
    codec_clear (&get_reply_schema, &got);
    rig_close (&rig);
}

Test (repeats, the_context_of_a_repeated_write_covers_its_twin)
{
    sibling_t twin = {.dot = {11, 1}, .put_id = PUT_ID};
    object_t found = {.context.vv = {&twin.dot, 1}, .siblings = {&twin, 1}};
    context_t floor = {0};
    context_add (&floor, (dot_t){10, 1});
    cr_assert_not (overwrite_covers (&floor, &found));
    context_add (&floor, witness_dot (PUT_ID, bytes_text ("")));
    cr_assert (overwrite_covers (&floor, &found));
    context_clear (&floor);
}

static void s_renew (rig_t *rig, bool again)
{
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("expire"));
    GIVE (request, &request, key, bytes_text (KEY));
    GIVE (request, &request, ttl, 5);
    GIVE (request, &request, put_id, PUT_ID);
    GIVE (request, &request, again, again);
    rig_ask (rig, &request);
}

Test (repeats, a_late_try_renews_no_key_that_its_resend_has_found_missing)
{
    sibling_t value = {.dot = {10, 1}};
    object_t made = {.context.vv = {&value.dot, 1}, .siblings = {&value, 1}};
    for (unsigned resent = 0; resent < 2; resent++) {
        rig_t rig;
        rig_open (&rig, 3, 1, 1);
        message_t *snapshot = drive_snapshot (&rig.settings, 3);
        snapshot->snapshot.settled = true;
        drive_message (&rig.drive, 0, ROLE_GOSSIP, snapshot);
        s_peers (&rig, 3, 0, CAPABILITIES_KNOWN);
        s_renew (&rig, false);
        uint64_t first = rig.request;
        if (resent) {
            s_renew (&rig, true);
            for (uint64_t owner = 1; owner <= 3; owner++) /* A resend asks them all. */
                rig_absent (&rig, owner);
            cr_assert (rig_answered (&rig));
        }
        rig.request = first;
        rig_found (&rig, 1, object_encode (&made));
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_mint), !resent);
        rig_close (&rig);
    }
}
