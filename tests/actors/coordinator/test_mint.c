/*  test_mint.c - the choice of the minting node while nodes are down or silent, and the reply when
 *  the outcome is unknown.
 */
#include "put_rig.h"

static const char ID[] = "sixteen bytes id";

#define STATES MESSAGE_replicate

/*  Node 1 stays silent until another home is asked to mint. */
static void s_until_another (rig_t *rig)
{
    for (unsigned minters = NODE (1); minters == NODE (1);) {
        put_until (rig, MESSAGE_mint);
        minters = rig_asked (rig, MESSAGE_mint);
    }
}

/*  Sends a put; with `own`, it has the client's put id. Returns the id in the mint that node 1
 *  gets. The caller clears it. */
static bytes_t s_ask (rig_t *rig, bool own)
{
    rig_open (rig, 3, 2, 2);
    request_t request = rig_put ("milk");
    if (own)
        GIVE (request, &request, put_id, bytes_text (ID));
    rig_ask (rig, &request);
    return bytes_copy (put_mint (rig, 1)->put_id.data, LIMIT_PUT_ID_BYTES);
}

Test (mint, every_put_has_an_id)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    uint8_t ids[4][LIMIT_PUT_ID_BYTES];
    for (int i = 0; i < 4; i++) {
        put_ask (&rig, 2);
        bytes_t id = put_mint (&rig, 1)->put_id;
        cr_assert_eq (id.size, LIMIT_PUT_ID_BYTES);
        memcpy (ids[i], id.data, id.size);
        for (int j = 0; j < i; j++)
            cr_assert (memcmp (ids[i], ids[j], sizeof *ids) != 0);
    }
    rig_close (&rig);
}

Test (mint, a_silent_minter_is_asked_again_then_another_home_with_the_same_id)
{
    for (int own = 0; own < 2; own++) {
        rig_t rig;
        bytes_t id = s_ask (&rig, own);
        rig.loses = true;
        uint64_t began_us = rig.drive.now_us;
        unsigned minters = NODE (1), tries = 1;
        while (minters == NODE (1)) {
            put_until (&rig, MESSAGE_mint);
            cr_assert_not (rig_answered (&rig));
            minters = rig_asked (&rig, MESSAGE_mint);
            const mint_t *mint = &drive_sent (&rig.drive, MESSAGE_mint, 0)->message->mint;
            cr_assert (bytes_equal (mint->put_id, id), "two ids are two versions");
            cr_assert (bytes_equal (mint->value, bytes_text ("milk")));
            cr_assert_eq (drive_sent_count (&rig.drive, STATES), 0);
            tries++;
        }
        cr_assert_eq (minters, NODE (2));
        cr_assert_eq (tries, 4);
        cr_assert_lt (rig.drive.now_us, began_us + 500 * MS);
        put_minted (&rig, 2, true);
        cr_assert_eq (put_spread (&rig), NODE (1) | NODE (3), "it is sent the state as well");
        rig_stored (&rig, 2, STATUS_OK);
        rig_stored (&rig, 3, STATUS_OK);
        put_written (&rig, 2);
        bytes_clear (&id);
        rig_close (&rig);
    }
}

/*  Begins a put with w = 3. Node 2 mints it, while node 1 has yet to answer its own mint. */
static void s_second_home_mints (rig_t *rig)
{
    rig_open (rig, 3, 2, 3);
    put_ask (rig, 3);
    s_until_another (rig);
    put_minted (rig, 2, true);
}

Test (mint, a_late_refusal_of_a_mint_does_not_repeat_the_state)
{
    rig_t rig;
    s_second_home_mints (&rig);
    cr_assert_eq (put_spread (&rig), NODE (1) | NODE (3));
    put_refuse (&rig, 1, STATUS_UNAVAILABLE);
    cr_assert_eq (put_spread (&rig), 0, "the state is queued behind the mint");
    for (uint64_t node = 1; node <= 3; node++)
        rig_stored (&rig, node, STATUS_OK);
    put_written (&rig, 3);
    rig_close (&rig);
}

Test (mint, what_two_homes_minted_goes_everywhere)
{
    rig_t rig;
    s_second_home_mints (&rig);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    rig_stored (&rig, 3, STATUS_OK);
    cr_assert_not (rig_answered (&rig), "node 1 may be speaking of what it minted itself");
    put_minted_for (&rig, 1, 0, 11, true);
    bytes_t both = drive_state ((uint64_t[]){10, 11}, 2, bytes_text ("milk"));
    cr_assert_eq (rig_asked (&rig, STATES), NODE (1) | NODE (2) | NODE (3));
    for (size_t i = 0; i < 3; i++)
        cr_assert (
            bytes_equal (drive_sent (&rig.drive, STATES, i)->message->replicate.state, both));
    bytes_clear (&both);
    rig_stored (&rig, 1, STATUS_OK);
    write_reply_t written;
    rig_reply (&rig, &write_reply_schema, &written, "ok");
    context_t context = rig_context (written.context);
    cr_assert (context_covers (&context, (dot_t){.actor = 10, .counter = 1}));
    cr_assert (context_covers (&context, (dot_t){.actor = 11, .counter = 1}), "both are its own");
    context_clear (&context);
    codec_clear (&write_reply_schema, &written);
    rig_close (&rig);
}

/*  A replica has minted `milk` with that id, as requested. */
static void s_minted_for (rig_t *rig, uint64_t node, uint8_t slot, uint64_t actor, bytes_t put_id)
{
    const object_t nothing = {0};
    const context_t unseen = {0};
    const write_t write = {.context = &unseen,
                           .put_id = put_id,
                           .value = bytes_text ("milk"),
                           .dot = {.actor = actor, .counter = 1},
                           .hlc = 1};
    object_t object;
    message_t *message = message_new (MESSAGE_mint_reply);
    mint_reply_t *reply = &message->mint_reply;
    reply->request = rig->request;
    reply->slot = slot;
    reply->version = rig_version (rig, node, reply->slot);
    reply->hlc = 5;
    object_mint (&nothing, &write, &object, &reply->context);
    reply->state = object_encode (&object);
    object_clear (&object);
    rig_from (rig, node, message);
}

static void s_minted_as (rig_t *rig, uint64_t node, uint64_t actor, bytes_t put_id)
{
    s_minted_for (rig, node, (uint8_t) (node - 1), actor, put_id);
}

/*  The state that was sent last has both versions, and the witness that removes them together. */
static void s_expect_twins (rig_t *rig)
{
    object_t object;
    drive_t *drive = &rig->drive;
    cr_assert_eq (object_decode (drive_sent (drive, STATES, 0)->message->replicate.state, &object),
                  0);
    cr_assert_eq (object.siblings.count, 3);
    cr_assert (object_has (&object, KIND_WITNESS));
    cr_assert_not_null (object_at (&object, (dot_t){.actor = 10, .counter = 1}));
    cr_assert_not_null (object_at (&object, (dot_t){.actor = 11, .counter = 1}));
    object_clear (&object);
}

Test (mint, two_versions_of_one_put_share_a_witness)
{
    /* Node 2 replies first, so the client sees only that version, and may delete it at once. */
    for (int own = 0; own < 2; own++)
        for (uint64_t quicker = 10; quicker < 12; quicker++) {
            rig_t rig;
            bytes_t id = s_ask (&rig, own);
            s_until_another (&rig);
            s_minted_as (&rig, 2, quicker, id);
            /* The put has a witness, so the home must store the coordinator's state too. */
            rig.hash = hash_bytes (drive_sent (&rig.drive, STATES, 0)->message->replicate.state);
            rig_stored (&rig, 2, STATUS_OK);
            rig_stored (&rig, 3, STATUS_OK);
            write_reply_t written;
            rig_reply (&rig, &write_reply_schema, &written, "ok");
            codec_clear (&write_reply_schema, &written);
            s_minted_as (&rig, 1, 21 - quicker, id);
            s_expect_twins (&rig);
            bytes_clear (&id);
            rig_close (&rig);
        }
}

/*  The node of a mask of one. */
static uint64_t s_node (unsigned mask)
{
    return (uint64_t) __builtin_ctz (mask);
}

Test (mint, a_late_home_gets_the_witness_also_when_all_slots_had_the_other_version)
{
    rig_t rig;
    char key[6];
    rig_open_apart (&rig, 0, key); /* slots 0 to 2 are of nodes 2 to 4 */
    request_t request = rig_put ("milk");
    request.key = bytes_text (key);
    rig_ask (&rig, &request);
    unsigned late = rig_asked (&rig, MESSAGE_mint);
    bytes_t sent = drive_sent (&rig.drive, MESSAGE_mint, 0)->message->mint.put_id;
    bytes_t id = bytes_copy (sent.data, sent.size);
    rig_peers (&rig, 5, late, 100);
    drive_tick (&rig.drive, 0);
    uint64_t minter = s_node (rig_asked (&rig, MESSAGE_mint));
    s_minted_for (&rig, minter, (uint8_t) (minter - 2), 10, id);
    unsigned others = rig_asked (&rig, STATES);
    uint64_t fallback = rig_hinted (&rig, STATES, (uint8_t) (s_node (late) - 2));
    rig_stored_for (&rig, minter, (uint8_t) (minter - 2), STATUS_OK);
    for (uint64_t node = 2; node <= 4; node++)
        if (others & NODE (node) && node != fallback)
            rig_stored_for (&rig, node, (uint8_t) (node - 2), STATUS_OK);
    rig_stored_for (&rig, fallback, (uint8_t) (s_node (late) - 2), STATUS_OK);
    s_minted_for (&rig, s_node (late), (uint8_t) (s_node (late) - 2), 11, id);
    s_expect_twins (&rig);
    cr_assert (rig_asked (&rig, STATES) & late, "who deletes the value does not know of its own");
    bytes_clear (&id);
    rig_close (&rig);
}

Test (mint, a_minter_that_goes_down_is_replaced_at_once)
{
    rig_t rig;
    char key[6];
    rig_open_apart (&rig, 0, key);
    request_t request = rig_put ("milk");
    request.key = bytes_text (key);
    rig_ask (&rig, &request);
    unsigned first = rig_asked (&rig, MESSAGE_mint);
    rig_peers (&rig, 5, first, 100);
    drive_tick (&rig.drive, 0);
    unsigned second = rig_asked (&rig, MESSAGE_mint);
    cr_assert_neq (second, 0);
    cr_assert_neq (second, first);
    cr_assert_eq (second & (second - 1), 0, "one other");
    rig_close (&rig);
}

Test (mint, where_no_home_is_reachable_a_fallback_mints)
{
    rig_t rig;
    char key[6];
    rig_open_apart (&rig, NODE (2) | NODE (3) | NODE (4), key);
    request_t request = rig_put ("milk");
    request.key = bytes_text (key);
    GIVE (request, &request, w, 2);
    GIVE (request, &request, strict, true);
    rig_ask (&rig, &request);
    rig_failure (&rig, "unavailable");
    request.strict = false;
    rig_ask (&rig, &request);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_mint), 1);
    const effect_t *effect = drive_sent (&rig.drive, MESSAGE_mint, 0);
    cr_assert (effect->message->mint.hint);
    uint8_t slot = effect->message->mint.slot;
    uint64_t minter = effect->to.node == 0 ? 1 : effect->to.node;
    cr_assert (minter == 1 || minter == 5);
    put_minted_for (&rig, minter, slot, 10, true);
    /* The two other slots: the other fallback, and no third. */
    uint64_t holders[3] = {0};
    for (uint8_t i = 0; i < 3; i++)
        holders[i] = rig_hinted (&rig, MESSAGE_replicate, i);
    cr_assert_eq (holders[slot], 0);
    cr_assert_eq (drive_sent_count (&rig.drive, STATES), 2);
    rig_stored_for (&rig, minter, slot, STATUS_OK);
    cr_assert_not (rig_answered (&rig));
    for (uint8_t i = 0; i < 3; i++)
        if (holders[i] != 0 && holders[i] != minter)
            rig_stored_for (&rig, holders[i], i, STATUS_OK);
    rig_fail_bypasses (&rig);
    cr_assert (rig_answered (&rig));
    rig_close (&rig);
}

Test (mint, a_write_that_may_have_been_made_is_never_called_a_failure)
{
    static const status_t statuses[] = {STATUS_READ_ONLY, STATUS_UNAVAILABLE,
                                        STATUS_TOO_MANY_SIBLINGS, STATUS_INTERNAL};
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++) {
        rig_t rig;
        rig_open (&rig, 3, 2, 2);
        put_ask (&rig, 1);
        s_until_another (&rig);
        put_refuse (&rig, 2, statuses[i]);
        if (rig_asked (&rig, MESSAGE_mint) == NODE (3))
            put_refuse (&rig, 3, statuses[i]);
        cr_assert_not (rig_answered (&rig), "node 1 may have made it, and may yet say so");
        put_refuse (&rig, 1, statuses[i]);
        while (!rig_answered (&rig))
            rig_tick (&rig);
        rig_failure (&rig, "unknown");
        rig_close (&rig);
    }
}

Test (mint, when_nobody_ever_answers_it_is_unknown_in_time)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    uint64_t began_us = rig.drive.now_us;
    put_ask (&rig, 2);
    cr_assert_eq (rig_wait (&rig, began_us), rig.settings.timeout_ms * MS);
    error_reply_t failure = rig_failure (&rig, "unknown");
    cr_assert (HAS (error_reply, &failure, acks));
    cr_assert_eq (failure.acks, 0);
    cr_assert_eq (drive_sent_count (&rig.drive, STATES), 0, "there is nothing to keep");
    put_minted (&rig, 1, true);
    rig_silent (&rig);
    rig_close (&rig);
}
