/*  test_coordinator.c - rules for all requests: the order of checks, repeated ids, the table of
 *  operations and its limits, the clock. The rules of single ops are in test_get.c, test_put.c,
 *  test_key_listing.c and test_report.c.
 */
#include "coordinator_rig.h"

static void s_send (rig_t *rig, const char *frame, size_t size)
{
    drive_step (&rig->drive, (event_t){.kind = EVENT_REQUEST,
                                       .client = bytes_text (CLIENT),
                                       .frame = bytes_view (frame, size)});
}

/* ---- ids ---- */

/*  Encoded ids of each type, and none. */
static const struct {
    const char *data;
    size_t size;
} s_ids[] = {{"", 0}, {"\x07", 1}, {"\xd0\x80", 2}, {"\xa3xyz", 4}, {"\xc4\x02\x00\xff", 4}};

#define IDS_COUNT (sizeof s_ids / sizeof *s_ids)

static void s_check_id (rig_t *rig, bytes_t id)
{
    error_reply_t head;
    cr_assert (rig_answered (rig));
    bytes_t frame = drive_effect (&rig->drive, EFFECT_REPLY)->frame;
    cr_assert_eq (codec_decode (&error_reply_schema, frame, &head, NULL), 0);
    cr_assert_eq (HAS (error_reply, &head, id), id.size > 0);
    cr_assert (bytes_equal (head.id, id));
}

static void s_give_id (request_t *request, bytes_t id)
{
    request->has &= ~CODEC_BIT (request, id);
    if (id.size > 0)
        GIVE (request, request, id, id);
}

Test (coordinator, each_reply_repeats_its_requests_id)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    for (size_t i = 0; i < IDS_COUNT; i++) {
        bytes_t id = bytes_view (s_ids[i].data, s_ids[i].size);
        request_t ping = rig_request ("ping"), get = rig_about ("get"), plan = rig_request ("plan"),
                  leave = rig_request ("leave"), wrong = rig_request ("dance"),
                  many = rig_about ("get"), foreign = rig_put ("milk"),
                  stats = rig_request ("stats");
        GIVE (request, &many, r, 2);
        GIVE (request, &foreign, context, bytes_text ("no context"));
        request_t *const now[] = {&ping, &plan, &wrong, &many, &foreign};
        for (size_t j = 0; j < sizeof now / sizeof *now; j++) {
            s_give_id (now[j], id);
            rig_ask (&rig, now[j]);
            s_check_id (&rig, id);
        }
        s_give_id (&leave, id);
        rig_ask (&rig, &leave);
        rig_decided (&rig, STATUS_OK, "");
        s_check_id (&rig, id);
        s_give_id (&get, id);
        rig_ask (&rig, &get);
        rig_absent (&rig, 1);
        s_check_id (&rig, id);
        rig_ask (&rig, &get);
        drive_tick (&rig.drive, 1000 * MS);
        rig_note (&rig);
        s_check_id (&rig, id);
        s_give_id (&stats, id);
        rig_ask (&rig, &stats);
        rig_store_stats (&rig, 1);
        s_check_id (&rig, id);
    }
    rig_close (&rig);
}

Test (coordinator, answers_in_any_order_find_their_requests)
{
    enum { COUNT = 40 };
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    uint64_t requests[COUNT];
    uint8_t ids[COUNT];
    for (uint8_t i = 0; i < (uint8_t) COUNT; i++) {
        request_t request = rig_about ("get");
        ids[i] = i;
        GIVE (request, &request, id, bytes_view (&ids[i], 1));
        rig_ask (&rig, &request);
        requests[i] = rig.request;
    }
    for (unsigned i = 0; i < COUNT; i++) {
        unsigned which = i * 7 % COUNT;
        rig.request = requests[which];
        rig_absent (&rig, 1);
        s_check_id (&rig, bytes_view (&ids[which], 1));
        rig_absent (&rig, 1);
        rig_silent (&rig);
    }
    cr_assert_not (drive_busy (&rig.drive));
    rig_close (&rig);
}

/* ---- checks ---- */

Test (coordinator, what_is_no_request_is_told_so)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    s_send (&rig, "\xc1", 1);
    rig_failure (&rig, "bad_request");
    s_send (&rig, "", 0);
    rig_failure (&rig, "bad_request");
    drive_step (&rig.drive, (event_t){.kind = EVENT_GARBAGE,
                                      .client = bytes_text (CLIENT),
                                      .text = "two body frames are one too many"});
    error_reply_t failure = rig_failure (&rig, "bad_request");
    cr_assert (bytes_equal (failure.message, bytes_text ("two body frames are one too many")));
    drive_step (&rig.drive, (event_t){.kind = EVENT_GARBAGE, .text = "from nobody"});
    rig_silent (&rig);
    rig_close (&rig);
}

Test (coordinator, sizes_are_checked_before_contexts_before_quorums)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    rig_ring (&rig, 3, NODE (2) | NODE (3));
    char *large = memory_new (rig.settings.value_bytes + 1, 1);
    request_t request = rig_put ("");
    request.value = bytes_view (large, rig.settings.value_bytes + 1);
    GIVE (request, &request, context, bytes_text ("no context"));
    GIVE (request, &request, w, 4);
    rig_ask (&rig, &request);
    rig_failure (&rig, "too_large");
    request.value.size--;
    rig_ask (&rig, &request);
    rig_failure (&rig, "bad_context");
    request.context = bytes_view (NULL, 0);
    rig_ask (&rig, &request);
    rig_failure (&rig, "bad_request");
    request.w = 2;
    rig_ask (&rig, &request);
    rig_failure (&rig, "unavailable");
    request.w = 1;
    rig_ask (&rig, &request);
    cr_assert_not (rig_answered (&rig), "then it goes on");
    cr_assert_eq (drive_sent (&rig.drive, MESSAGE_mint, 0)->message->mint.value.size,
                  rig.settings.value_bytes);

    request = rig_about ("inspect");
    request.key = bytes_view (large, LIMIT_KEY_BYTES + 1);
    rig_ask (&rig, &request);
    rig_failure (&rig, "too_large");
    request.key.size--;
    rig_ask (&rig, &request);
    cr_assert_not (rig_answered (&rig));
    free (large);
    rig_close (&rig);
}

/*  Inspects the key, of which node 5 says nothing. Returns how often gossip is told of it. */
static size_t s_inspect_beside_silence (uint32_t timeout_ms)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    request_t request = rig_about ("inspect");
    GIVE (request, &request, timeout, timeout_ms);
    rig_ask (&rig, &request);
    for (uint64_t node = 1; node <= 4; node++)
        for (uint8_t slot = 0; slot < 3; slot++)
            rig_found_hint (&rig, node, slot, bytes_view (NULL, 0));
    rig_wait (&rig, 0);
    size_t count = drive_sent_count (&rig.drive, MESSAGE_suspect);
    for (size_t i = 0; i < count; i++)
        cr_assert_eq (drive_sent (&rig.drive, MESSAGE_suspect, i)->message->suspect.node, 5);
    rig_close (&rig);
    return count;
}

Test (coordinator, an_inspect_reports_a_silent_member_unless_its_time_out_is_short)
{
    cr_assert_eq (s_inspect_beside_silence (1000), 1);
    cr_assert_eq (s_inspect_beside_silence (30), 0);
}

Test (coordinator, a_node_without_a_ring_is_unavailable)
{
    static const char *const ops[] = {"get", "put", "inspect", "keys", "ring"};
    rig_t rig;
    settings_t settings = drive_settings (1, 1, 1, 1);
    rig_open_with (&rig, &settings, 0, 0);
    rig_outside (&rig, false);
    for (size_t i = 0; i < 5; i++) {
        request_t request = i == 1  ? rig_put ("milk")
                            : i < 3 ? rig_about (ops[i])
                                    : rig_request (ops[i]);
        if (i == 3)
            GIVE (request, &request, partition, 0);
        rig_ask (&rig, &request);
        rig_failure (&rig, "unavailable");
        cr_assert_eq (rig.drive.effects.count, 1);
    }
    request_t ping = rig_request ("ping");
    rig_ask (&rig, &ping);
    ping_reply_t pong;
    rig_reply (&rig, &ping_reply_schema, &pong, "ok");
    rig_close (&rig);
}

Test (coordinator, a_ring_that_contradicts_itself_is_not_followed)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    message_t *message = drive_snapshot (&rig.settings, 1);
    message->snapshot.slots.items[0].slot = 5;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    rig_silent (&rig);
    request_t request = rig_about ("get");
    rig_ask (&rig, &request);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (1));
    rig_close (&rig);
}

Test (coordinator, a_node_that_is_no_member_any_more_is_unavailable)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 3, 1, 1);
    rig_open_with (&rig, &settings, 3, 0);
    message_t *message = drive_snapshot (&settings, 3);
    message->snapshot.members.items[0].state = MEMBER_REMOVED;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    request_t get = rig_about ("get"), put = rig_put ("milk");
    rig_ask (&rig, &get);
    rig_failure (&rig, "unavailable");
    rig_ask (&rig, &put);
    rig_failure (&rig, "unavailable");
    rig_close (&rig);
}

Test (coordinator, operators_wishes_are_gossips_to_decide)
{
    for (size_t members = 0; members < 2; members++) {
        rig_t rig;
        settings_t settings = drive_settings (1, 1, 1, 1);
        rig_open_with (&rig, &settings, members, 0);
        if (members == 0)
            rig_outside (&rig, false);
        request_t join = rig_request ("join"), leave = rig_request ("leave"),
                  remove = rig_request ("remove");
        GIVE_ADMIN (&join, seed, bytes_text ("tcp://127.0.0.1:7"));
        GIVE_ADMIN (&remove, node, bytes_text ("node9"));
        request_t *const requests[] = {&join, &leave, &remove};
        static const op_t ops[] = {OP_JOIN, OP_LEAVE, OP_REMOVE};
        for (size_t i = 0; i < 3; i++)
            for (int well = 0; well < 2; well++) {
                rig_ask (&rig, requests[i]);
                const effect_t *effect = drive_sent (&rig.drive, MESSAGE_admin, 0);
                cr_assert_eq (effect->to.node, 0);
                cr_assert_eq (effect->to.role, ROLE_GOSSIP);
                const admin_t *admin = &effect->message->admin;
                cr_assert_eq (admin->op, ops[i]);
                cr_assert (
                    bytes_equal (admin->seed, i == 0 ? join.admin.seed : bytes_view (NULL, 0)));
                cr_assert (
                    bytes_equal (admin->node, i == 2 ? remove.admin.node : bytes_view (NULL, 0)));
                if (well) {
                    error_reply_t done;
                    rig_decided (&rig, STATUS_OK, "");
                    rig_reply (&rig, &error_reply_schema, &done, "ok");
                    cr_assert_not (HAS (error_reply, &done, message));
                } else {
                    rig_decided (&rig, STATUS_BAD_REQUEST, "node: no member has this name");
                    error_reply_t failure = rig_failure (&rig, "bad_request");
                    cr_assert (bytes_equal (failure.message,
                                            bytes_text ("node: no member has this name")));
                }
            }
        rig_ask (&rig, &leave);
        drive_tick (&rig.drive, 1000 * MS);
        rig_failure (&rig, "timeout");
        rig_decided (&rig, STATUS_OK, "");
        cr_assert_not (rig_answered (&rig), "late");
        rig_close (&rig);
    }
}

/* ---- limits and time ---- */

Test (coordinator, more_than_in_flight_is_overloaded)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 1, 1, 1);
    settings.in_flight_count = 4;
    rig_open_with (&rig, &settings, 1, 0);
    request_t request = rig_about ("get");
    for (int i = 0; i < 4; i++) {
        rig_ask (&rig, &request);
        cr_assert_not (rig_answered (&rig));
    }
    for (int i = 0; i < 3; i++) {
        uint64_t asked = rig.request;
        rig_ask (&rig, &request);
        rig_failure (&rig, "overloaded");
        cr_assert_eq (rig.drive.effects.count, 1);
        rig.request = asked;
        rig_absent (&rig, 1);
        cr_assert (rig_answered (&rig));
        rig_ask (&rig, &request);
        cr_assert_not (rig_answered (&rig), "one place is free again");
    }
    rig_close (&rig);
}

Test (coordinator, waits_for_the_status_of_other_members_refuse_no_get)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 3, 2, 2);
    settings.in_flight_count = 2;
    rig_open_with (&rig, &settings, 3, 0);
    request_t requests[] = {rig_request ("status"), rig_about ("get")};
    GIVE_ADMIN (&requests[0], node, bytes_text ("node2"));
    for (int i = 0; i < 6; i++) {
        rig_ask (&rig, &requests[i / 3]);
        if (i % 3 == 2)
            rig_failure (&rig, "overloaded");
        else
            cr_assert_not (rig_answered (&rig), "request %d", i);
    }
    rig_close (&rig);
}

Test (coordinator, a_crowd_is_let_in_as_fast_as_it_is_served)
{
    enum { COUNT_MAX = 600 };
    rig_t rig;
    settings_t settings = drive_settings (1, 1, 1, 1);
    settings.in_flight_count = COUNT_MAX;
    rig_open_with (&rig, &settings, 1, 0);
    request_t request = rig_about ("get");
    uint64_t asked[COUNT_MAX];
    for (size_t i = 0; i < COUNT_MAX; i++) {
        rig_ask (&rig, &request);
        cr_assert_not (rig_answered (&rig));
        asked[i] = rig.request;
    }
    rig_ask (&rig, &request);
    rig_failure (&rig, "overloaded");
    rig.drive.now_us += 200 * MS;
    for (size_t i = 0; i < COUNT_MAX / 2; i++) {
        rig.request = asked[i];
        rig_absent (&rig, 1);
        cr_assert (rig_answered (&rig));
    }
    rig_ask (&rig, &request);
    rig_failure (&rig, "overloaded"); /* 300 wait for too long */
    for (size_t i = COUNT_MAX / 2; i < COUNT_MAX; i++) {
        rig.request = asked[i];
        rig_absent (&rig, 1);
    }
    for (size_t i = 0; i < COUNT_MAX; i++) {
        rig_ask (&rig, &request);
        cr_assert_not (rig_answered (&rig), "nothing was in progress: that crowd is gone");
    }
    rig_close (&rig);
}

Test (coordinator, requests_that_linger_do_not_fill_the_table)
{
    /* Answered at once, their last owners silent: each stays a while for read repair. */
    rig_t rig;
    settings_t settings = drive_settings (1, 2, 1, 1);
    settings.in_flight_count = 8;
    rig_open_with (&rig, &settings, 2, 0);
    unsigned refused = 0;
    for (int i = 0; i < 1000; i++) {
        request_t request = rig_about ("get");
        rig_ask (&rig, &request);
        refused += rig_answered (&rig);
        rig_absent (&rig, 1);
        drive_tick (&rig.drive, 20 * MS);
    }
    cr_assert_eq (refused, 0, "%u were refused", refused);
    rig_close (&rig);
}

Test (coordinator, bytes_in_progress_have_a_limit)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 1, 1, 1);
    settings.in_flight_count = 1000;
    settings.value_bytes = LIMIT_VALUE_BYTES;
    rig_open_with (&rig, &settings, 1, 0);
    char *large = memory_new (LIMIT_VALUE_BYTES, 1);
    request_t request = rig_put ("");
    request.value = bytes_view (large, LIMIT_VALUE_BYTES);
    unsigned taken = 0;
    for (rig_ask (&rig, &request); !rig_answered (&rig); rig_ask (&rig, &request))
        taken++;
    rig_failure (&rig, "overloaded");
    /* Each is expected to hold its value twice: as it came, and in the state that is made of it. */
    cr_assert_eq (taken, LIMIT_IN_FLIGHT_BYTES / LIMIT_VALUE_BYTES / 2 - 1);
    request_t small = rig_about ("get");
    rig_ask (&rig, &small);
    cr_assert_not (rig_answered (&rig));
    free (large);
    drive_tick (&rig.drive, 2000 * MS);
    cr_assert_not (drive_busy (&rig.drive));
    rig_ask (&rig, &small);
    cr_assert_not (rig_answered (&rig));
    rig_close (&rig);
}

Test (coordinator, states_that_are_kept_count_as_bytes_in_progress)
{
    rig_t rig;
    rig_open (&rig, 3, 3, 3);
    const coordinator_t *self = rig.drive.core;
    const uint64_t actor = 10;
    char *large = memory_new (1u << 20, 1);
    bytes_t value = bytes_view (large, 1u << 20);
    request_t get = rig_about ("get");
    rig_ask (&rig, &get);
    for (uint64_t node = 1; node <= 3; node++) {
        cr_assert_leq (self->bytes - (node - 1) * value.size, 3000);
        rig_found (&rig, node, drive_state (&actor, 1, value));
    }
    cr_assert (rig_answered (&rig));
    cr_assert_eq (self->bytes, 0);
    request_t put = rig_put ("");
    put.value = value;
    rig_ask (&rig, &put);
    message_t *minted = message_new (MESSAGE_mint_reply);
    minted->mint_reply.request = rig.request;
    minted->mint_reply.version = 1;
    minted->mint_reply.state = drive_state (&actor, 1, value);
    rig_from (&rig, 1, minted);
    cr_assert_geq (self->bytes, value.size, "as long as an owner is silent");
    cr_assert_leq (self->bytes, 2 * value.size + 3000, "until the client has its answer");
    drive_tick (&rig.drive, 2000 * MS);
    cr_assert_eq (self->bytes, 0);
    free (large);
    rig_close (&rig);
}

Test (coordinator, a_full_table_still_publishes_stats)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 2, 1, 1);
    settings.in_flight_count = 4;
    rig_open_with (&rig, &settings, 2, 0);
    rig_store_stats (&rig, 0);
    drive_tick (&rig.drive, 950 * MS); /* the next request is still open at the next interval */
    request_t request = rig_put ("milk");
    for (int i = 0; i < 20; i++) { /* answered at once, the other owner silent */
        rig_ask (&rig, &request);
        if (rig_answered (&rig))
            break;
        message_t *minted = message_new (MESSAGE_mint_reply);
        minted->mint_reply.request = rig.request;
        minted->mint_reply.version = 1;
        minted->mint_reply.state = drive_state ((uint64_t[]){10}, 1, bytes_text ("milk"));
        rig_from (&rig, 1, minted);
        rig_stored (&rig, 1, STATUS_OK);
        cr_assert (rig_answered (&rig));
    }
    rig_ask (&rig, &request);
    rig_failure (&rig, "overloaded");
    drive_tick (&rig.drive, 50 * MS);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_store_stats), 2, "one is the throttle's");
    rig_close (&rig);
}

Test (coordinator, each_request_has_its_own_deadline)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    uint64_t began_us = rig.drive.now_us;
    static const uint32_t timeouts[] = {300, 30, 700, 1};
    for (uint8_t i = 0; i < 4; i++) {
        request_t request = rig_about ("get");
        GIVE (request, &request, timeout, timeouts[i]);
        rig_ask (&rig, &request);
    }
    static const uint32_t order[] = {1, 30, 300, 700};
    for (size_t at = 0; at < 4;) {
        rig.drive.now_us = rig.drive.effects.wake_us;
        cr_assert_leq (rig.drive.now_us, began_us + order[at] * MS, "woken too late");
        drive_kind (&rig.drive, EVENT_TICK);
        if (rig.drive.now_us == began_us + order[at] * MS) {
            rig_failure (&rig, "timeout");
            at++;
        } else
            cr_assert_not (rig_answered (&rig));
    }
    cr_assert_not (drive_busy (&rig.drive));
    rig_close (&rig);
}

Test (coordinator, a_write_that_comes_after_its_time_is_refused)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t get = rig_about ("get"), put = rig_put ("milk");
    rig_ask (&rig, &get);
    rig_absent (&rig, 1);
    get_reply_t got;
    bytes_t frame = drive_effect (&rig.drive, EFFECT_REPLY)->frame;
    cr_assert_eq (codec_decode (&get_reply_schema, frame, &got, NULL), 0);
    cr_assert (HAS (get_reply, &got, clock));
    GIVE (request, &put, until, got.clock + 100);
    codec_clear (&get_reply_schema, &got);
    rig.drive.now_us += 100 * MS;
    rig_ask (&rig, &put);
    cr_expect_eq (drive_sent_count (&rig.drive, MESSAGE_mint), 1, "it is in time");
    rig.drive.now_us += MS;
    rig_ask (&rig, &put);
    cr_expect_eq (drive_sent_count (&rig.drive, MESSAGE_mint), 0);
    error_reply_t failure = rig_failure (&rig, "overloaded");
    cr_expect_eq (failure.clock, put.until + 1, "so that its client can do better");
    rig_close (&rig);
}

Test (coordinator, a_stop_lets_requests_end)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_about ("get");
    rig_ask (&rig, &request);
    drive_kind (&rig.drive, EVENT_STOP);
    cr_assert (drive_busy (&rig.drive));
    drive_tick (&rig.drive, 0);
    rig_absent (&rig, 1);
    cr_assert (rig_answered (&rig));
    cr_assert_not (drive_busy (&rig.drive));
    drive_tick (&rig.drive, 5000 * MS);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_store_stats), 0, "nothing new is begun");
    rig_close (&rig);
}

Test (coordinator, what_is_in_progress_at_the_end_is_freed)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    request_t get = rig_about ("get"), put = rig_put ("milk"), stats = rig_request ("stats");
    bytes_t floor = rig_blob ((uint64_t[]){10}, 1);
    GIVE (request, &get, floor, floor);
    rig_ask (&rig, &get);
    rig_found (&rig, 1, drive_state ((uint64_t[]){11}, 1, bytes_text ("milk")));
    rig_ask (&rig, &put);
    rig_ask (&rig, &stats);
    cr_assert (drive_busy (&rig.drive));
    bytes_clear (&floor);
    rig_close (&rig);
}
