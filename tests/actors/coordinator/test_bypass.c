/*  test_bypass.c - fallbacks count only when too few owners can answer, also through a relay. */
#include "put_rig.h"

#include "core/capabilities.h"

#define CUT (NODE (2) | NODE (3))

/*  Opens five nodes that have these capabilities. */
static void s_open (rig_t *rig, unsigned unreachable, uint32_t capabilities, uint64_t *fallbacks)
{
    rig_open_five (rig, unreachable, fallbacks);
    rig_peers_with (rig, 5, unreachable, 7000, capabilities);
}

/*  Begins a put that node 1 stores, and then a fallback for node 2. */
static void s_put_with_hint (rig_t *rig, uint64_t fallback)
{
    put_begun (rig, 2);
    rig_stored (rig, 1, STATUS_OK);
    rig_stored_for (rig, fallback, 1, STATUS_OK);
}

/*  Returns the owners to which this step has sent a bypass of this type through the relay. */
static unsigned s_bypasses (rig_t *rig, uint64_t relay, message_type_t type)
{
    unsigned owners = 0;
    for (size_t i = 0; i < drive_sent_count (&rig->drive, MESSAGE_bypass); i++) {
        const effect_t *effect = drive_sent (&rig->drive, MESSAGE_bypass, i);
        cr_assert_eq (effect->to.node, relay);
        cr_assert_eq (effect->message->bypass.type, type);
        owners |= NODE (effect->message->bypass.owner);
    }
    return owners;
}

/*  Delivers the relay's answer. Takes `reply`; NULL says that the relay does not reach the
 *  owner. */
static void s_return (rig_t *rig, uint64_t relay, uint64_t owner, message_t *reply)
{
    rig_from (rig, relay, message_wrap (reply, rig->request, (uint8_t) (owner - 1), owner));
    message_destroy (&reply);
}

static message_t *s_stored (const rig_t *rig, uint64_t owner)
{
    message_t *reply = message_new (MESSAGE_replicate_reply);
    reply->replicate_reply = (replicate_reply_t){.request = rig->request,
                                                 .slot = (uint8_t) (owner - 1),
                                                 .version = 1,
                                                 .result = RESULT_STORED,
                                                 .coordinator = 1,
                                                 .bypass = true};
    return reply;
}

Test (bypass, a_hint_does_not_count_before_an_owner_that_is_in_time)
{
    rig_t rig;
    uint64_t fallbacks[2];
    s_open (&rig, NODE (2), CAPABILITIES_KNOWN, fallbacks);
    s_put_with_hint (&rig, fallbacks[0]);
    rig_silent (&rig);
    rig_stored (&rig, 3, STATUS_OK);
    put_written (&rig, 3);
    rig_close (&rig);
}

Test (bypass, a_write_reaches_its_owners_through_the_fallback)
{
    rig_t rig;
    uint64_t fallbacks[2];
    s_open (&rig, CUT, CAPABILITIES_KNOWN, fallbacks);
    s_put_with_hint (&rig, fallbacks[0]);
    cr_assert_not (rig_answered (&rig));
    cr_assert_eq (s_bypasses (&rig, fallbacks[0], MESSAGE_replicate), CUT);
    s_return (&rig, fallbacks[0], 2, s_stored (&rig, 2));
    put_written (&rig, 2);
    rig_close (&rig);
}

Test (bypass, a_read_shows_what_only_the_cut_owners_have)
{
    rig_t rig;
    uint64_t fallbacks[2];
    s_open (&rig, CUT, CAPABILITIES_KNOWN, fallbacks);
    rig_get (&rig);
    rig_found (&rig, 1, drive_state ((uint64_t[]){10}, 1, bytes_text ("milk")));
    rig_found_hint (&rig, fallbacks[0], 1, bytes_view (NULL, 0));
    cr_assert_not (rig_answered (&rig));
    cr_assert_eq (s_bypasses (&rig, fallbacks[0], MESSAGE_read), CUT);
    message_t *reply = message_new (MESSAGE_read_reply);
    reply->read_reply =
        (read_reply_t){.request = rig.request,
                       .slot = 2,
                       .version = 1,
                       .result = RESULT_FOUND,
                       .coordinator = 1,
                       .state = drive_state ((uint64_t[]){11}, 1, bytes_text ("tea"))};
    s_return (&rig, fallbacks[0], 3, reply);
    get_reply_t got;
    rig_reply (&rig, &get_reply_schema, &got, "ok");
    cr_assert_eq (got.values.count, 2);
    codec_clear (&get_reply_schema, &got);
    rig_close (&rig);
}

Test (bypass, a_hint_counts_at_once_when_the_relay_reaches_no_owner)
{
    rig_t rig;
    uint64_t fallbacks[2];
    s_open (&rig, CUT, CAPABILITIES_KNOWN, fallbacks);
    s_put_with_hint (&rig, fallbacks[0]);
    s_return (&rig, fallbacks[0], 2, NULL);
    s_return (&rig, fallbacks[0], 3, NULL);
    cr_assert_eq (rig_wait (&rig, rig.drive.now_us), 0);
    put_written (&rig, 2);
    rig_close (&rig);
}

Test (bypass, frozen_owners_cost_one_time_out_until_they_answer)
{
    rig_t rig;
    uint64_t fallbacks[2];
    s_open (&rig, CUT, CAPABILITIES_KNOWN, fallbacks);
    s_put_with_hint (&rig, fallbacks[0]);
    cr_assert_leq (rig_wait (&rig, rig.drive.now_us), 250 * MS);
    put_written (&rig, 2);
    s_put_with_hint (&rig, fallbacks[0]);
    put_written (&rig, 2);
    cr_assert_eq (s_bypasses (&rig, fallbacks[0], MESSAGE_replicate), CUT);
    s_return (&rig, fallbacks[0], 2, s_stored (&rig, 2));
    s_put_with_hint (&rig, fallbacks[0]);
    cr_assert_not (rig_answered (&rig));
    rig_close (&rig);
}

Test (bypass, owners_get_half_of_a_short_time_out)
{
    rig_t rig;
    uint64_t fallbacks[2];
    s_open (&rig, CUT, CAPABILITIES_KNOWN, fallbacks);
    request_t request = rig_about ("get");
    GIVE (request, &request, timeout, 40);
    rig_ask (&rig, &request);
    uint64_t began_us = rig.drive.now_us;
    rig_found (&rig, 1, drive_state ((uint64_t[]){10}, 1, bytes_text ("milk")));
    rig_found_hint (&rig, fallbacks[0], 1, bytes_view (NULL, 0));
    cr_assert_eq (rig_wait (&rig, began_us), 20 * MS);
    get_reply_t got;
    rig_reply (&rig, &get_reply_schema, &got, "ok");
    codec_clear (&get_reply_schema, &got);
    rig_close (&rig);
}
