/*  test_background.c - background work, tested through the coordinator: the `background` op, the
 *  allowance for each second, and progress reports.
 */
#include "coordinator_rig.h"
#include "actors/coordinator/background.h"

static void s_set (rig_t *rig, const char *work, const char *state)
{
    request_t request = rig_request ("background");
    GIVE_ADMIN (&request, work, bytes_text (work));
    GIVE_ADMIN (&request, state, bytes_text (state));
    rig_ask (rig, &request);
}

/*  The allowance that each role got in this step. */
static allowance_t s_allowed (rig_t *rig)
{
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_allowance), 3);
    const effect_t *one = drive_sent (&rig->drive, MESSAGE_allowance, 0);
    const effect_t *other = drive_sent (&rig->drive, MESSAGE_allowance, 1);
    cr_assert_eq (one->to.node, 0);
    cr_assert_eq (other->to.node, 0);
    cr_assert_eq (one->to.role, ROLE_HANDOFF);
    cr_assert_eq (other->to.role, ROLE_ANTIENTROPY);
    cr_assert (
        codec_equal (&allowance_schema, &one->message->allowance, &other->message->allowance));
    const effect_t *third = drive_sent (&rig->drive, MESSAGE_allowance, 2);
    cr_assert_eq (third->to.role, ROLE_GOSSIP);
    cr_assert (
        codec_equal (&allowance_schema, &one->message->allowance, &third->message->allowance));
    return one->message->allowance;
}

static void s_progress (rig_t *rig, uint64_t repairs, size_t slots)
{
    message_t *message = message_new (MESSAGE_repair_progress);
    repair_progress_t *progress = &message->repair_progress;
    progress->exchanges = repairs + 1;
    progress->repairs = repairs;
    progress->slots.items = memory_new (slots, sizeof (rebuilding_t));
    progress->slots.count = slots;
    for (size_t i = 0; i < slots; i++)
        progress->slots.items[i] = (rebuilding_t){.id = {.partition = (uint32_t) i, .slot = 0},
                                                  .from = i == 0 ? 2 : 0,
                                                  .done = 10 + i,
                                                  .total = 100};
    drive_message (&rig->drive, 0, ROLE_ANTIENTROPY, message);
    cr_assert_eq (rig->drive.effects.count, 0);
}

/*  Delivers the local replica's counters. */
static void s_take_stats (rig_t *rig, uint64_t served, uint64_t hints, uint64_t delivered)
{
    message_t *message = message_new (MESSAGE_store_stats_reply);
    message->store_stats_reply =
        (store_stats_reply_t){.served = served, .hints = hints, .hints_delivered = delivered};
    rig_from (rig, 1, message);
}

/*  A second later; how many slices there are. */
static uint32_t s_second (rig_t *rig)
{
    drive_tick (&rig->drive, 1000 * MS);
    return s_allowed (rig).slices;
}

Test (background, each_second_both_roles_are_told)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    uint64_t began_us = rig.drive.now_us;
    unsigned told = 0;
    while (rig.drive.now_us < began_us + 5500 * MS) {
        rig_tick (&rig);
        if (drive_sent_count (&rig.drive, MESSAGE_allowance) == 0)
            continue;
        cr_assert_lt (s_allowed (&rig).slices, LIMIT_SLICES_COUNT, "nothing is to be done");
        told++;
        cr_assert_eq (rig.drive.now_us, began_us + told * 1000 * MS);
    }
    cr_assert_geq (told, 5);
    rig_close (&rig);
}

Test (background, with_no_client_in_front_of_any_node_there_is_all)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    s_take_stats (&rig, 5, 10, 0);
    s_second (&rig);
    for (uint64_t delivered = 1; delivered < 4; delivered++) {
        cr_assert_geq (drive_sent_count (&rig.drive, MESSAGE_store_stats), 1, "there are hints");
        s_take_stats (&rig, 5, 10, delivered);
        cr_assert_eq (s_second (&rig), LIMIT_SLICES_COUNT);
    }
    s_take_stats (&rig, 6, 10, 4);
    cr_assert_lt (s_second (&rig), LIMIT_SLICES_COUNT / 4, "the client of another node");
    s_take_stats (&rig, 6, 10, 5);
    cr_assert_eq (s_second (&rig), LIMIT_SLICES_COUNT);
    s_progress (&rig, 1, 1);
    cr_assert_lt (s_second (&rig), LIMIT_SLICES_COUNT / 4, "nobody knows");
    rig_close (&rig);
}

/*  Answers so many gets at once. */
static void s_serve (rig_t *rig, unsigned gets)
{
    request_t request = rig_about ("get");
    for (unsigned i = 0; i < gets; i++) {
        rig_ask (rig, &request);
        rig_absent (rig, 1);
    }
}

Test (background, other_nodes_learn_what_a_load_here_needs)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    s_serve (&rig, 1);
    s_second (&rig);
    cr_assert_eq (s_allowed (&rig).withheld, 0, "one request is no load");
    s_serve (&rig, 20);
    s_second (&rig);
    cr_assert_eq (s_allowed (&rig).withheld, 1);
    cr_assert_geq (drive_sent_count (&rig.drive, MESSAGE_store_stats), 1);
    message_t *stats = message_new (MESSAGE_store_stats_reply);
    stats->store_stats_reply.background = 5; /* another node copies from this one */
    rig_from (&rig, 1, stats);
    s_serve (&rig, 20);
    uint32_t slices = s_second (&rig);
    cr_assert_eq (s_allowed (&rig).withheld, LIMIT_SLICES_COUNT - slices);
    s_second (&rig);
    cr_assert_eq (s_allowed (&rig).withheld, 0);
    rig_close (&rig);
}

Test (background, hints_get_the_fewest_slices_of_any_node_under_load)
{
    static const struct {
        int requests;
        uint8_t withheld_elsewhere;
        bool hints_full;
        uint32_t slices;
    } seconds[] = {{1, 0, false, 0},
                   {20, 0, false, 3},
                   {20, LIMIT_SLICES_COUNT - 2, false, 2},
                   {20, 0, true, 0},
                   {0, LIMIT_SLICES_COUNT - 1, false, 1}};
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    for (size_t i = 0; i < sizeof seconds / sizeof *seconds; i++) {
        message_t *message = message_new (MESSAGE_peers);
        message->peers.withheld = seconds[i].withheld_elsewhere;
        drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
        s_serve (&rig, seconds[i].requests);
        message = message_new (MESSAGE_store_stats_reply);
        message->store_stats_reply = (store_stats_reply_t){
            .hints_delivered = i + 1, .writes = 300 * (i + 1), .hints_full = seconds[i].hints_full};
        rig_from (&rig, 1, message);
        s_second (&rig);
        cr_assert_eq (s_allowed (&rig).hint_slices, seconds[i].slices, "second %zu has %u slices",
                      i, s_allowed (&rig).hint_slices);
        cr_assert_eq (s_allowed (&rig).writes, 300);
    }
    rig_close (&rig);
}

Test (background, purges_that_want_more_make_the_slices_grow)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    for (int busy = 1; busy >= 0; busy--) {
        message_t *message = message_new (MESSAGE_repair_progress);
        message->repair_progress.purges_busy = busy;
        drive_message (&rig.drive, 0, ROLE_ANTIENTROPY, message);
        uint32_t slices = 0;
        for (int second = 0; second < 5; second++) {
            s_serve (&rig, 20);
            slices = s_second (&rig);
        }
        cr_assert_eq (slices, busy ? 6 : 1);
    }
    rig_close (&rig);
}

Test (background, it_gives_way_to_the_clients_of_other_nodes)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    s_progress (&rig, 1, 1);
    for (int clients = 1; clients >= 0; clients--) {
        message_t *message = message_new (MESSAGE_peers);
        message->peers.withheld = clients ? LIMIT_SLICES_COUNT - 1 : 0;
        drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
        s_take_stats (&rig, 0, 0, 0);
        cr_assert_eq (s_second (&rig), clients ? 1 : LIMIT_SLICES_COUNT);
        cr_assert_eq (s_allowed (&rig).withheld, 0, "no echo");
    }
    rig_close (&rig);
}

Test (background, a_new_member_waits_for_news_of_the_others_clients)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 2, 1, 1);
    rig_open_with (&rig, &settings, 0, 0);
    s_progress (&rig, 1, 1);
    for (int second = 0; second < 3; second++) {
        if (second == 1)
            rig_ring (&rig, 2, 0);
        s_take_stats (&rig, 0, 0, 0);
        cr_assert_eq (s_second (&rig) == LIMIT_SLICES_COUNT, second == 2);
    }
    rig_close (&rig);
}

Test (background, while_clients_wait_anti_entropy_waits_for_a_large_delivery)
{
    static const struct {
        uint64_t served, delivered;
        bool waits;
    } seconds[] = {
        {1, 10, false}, {2, 500, true}, {2, 1000, false}, {3, 1500, true}, {4, 1500, false}};
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    for (size_t i = 0; i < sizeof seconds / sizeof *seconds; i++) {
        s_take_stats (&rig, seconds[i].served, 10, seconds[i].delivered);
        s_second (&rig);
        cr_assert_eq (s_allowed (&rig).anti_entropy_paused, seconds[i].waits, "second %zu", i);
        cr_assert_eq (s_allowed (&rig).yields, seconds[i].waits, "purges go on");
        cr_assert_eq (s_allowed (&rig).backlog, i > 0, "the other nodes hear of it");
    }
    rig_close (&rig);
}

Test (background, hints_that_nobody_takes_are_no_work)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    uint32_t first = s_second (&rig);
    for (uint64_t served = 1; served < 10; served++) {
        s_take_stats (&rig, served, 10, 0);
        cr_assert_eq (s_second (&rig), first);
    }
    rig_close (&rig);
}

Test (background, it_gives_way_to_clients)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    s_second (&rig);
    uint32_t slices = ((coordinator_t *) rig.drive.core)->throttle.slices = 8;
    request_t request = rig_about ("get");
    for (uint64_t repairs = 1; slices > 1; repairs++) {
        s_progress (&rig, repairs, 1);
        for (int i = 0; i < 3; i++) {
            rig_ask (&rig, &request);
            rig.drive.now_us += 40 * MS; /* the reply is slow */
            rig_absent (&rig, 1);
            cr_assert (rig_answered (&rig));
        }
        drive_tick (&rig.drive, 880 * MS);
        cr_assert_eq (s_allowed (&rig).slices, slices / 2);
        slices /= 2;
    }
    rig_close (&rig);
}

Test (background, requests_that_end_unanswered_count)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    s_second (&rig);
    uint32_t first = ((coordinator_t *) rig.drive.core)->throttle.slices = 8;
    s_progress (&rig, 1, 1);
    request_t request = rig_about ("get");
    rig_ask (&rig, &request);
    rig_wait (&rig, rig.drive.now_us);
    rig_failure (&rig, "timeout");
    for (int i = 0; i < 2; i++) {
        rig_ask (&rig, &request);
        drive_tick (&rig.drive, 1000 * MS);
    }
    cr_assert_leq (s_allowed (&rig).slices, first / 2);
    rig_close (&rig);
}

Test (background, work_is_paused_and_resumed_at_once)
{
    static const struct {
        const char *work;
        bool hints, anti_entropy, transfers;
    } cases[] = {{"hints", true, false, false},
                 {"anti_entropy", false, true, false},
                 {"transfers", false, false, true},
                 {"all", true, true, true}};
    for (size_t i = 0; i < 4; i++) {
        rig_t rig;
        rig_open (&rig, 2, 1, 1);
        for (int pause = 1; pause >= 0; pause--) {
            s_set (&rig, cases[i].work, pause ? "pause" : "run");
            error_reply_t done;
            rig_reply (&rig, &error_reply_schema, &done, "ok");
            cr_assert_not (HAS (error_reply, &done, message));
            allowance_t allowed = s_allowed (&rig);
            cr_assert_eq (allowed.hints_paused, pause && cases[i].hints);
            cr_assert_eq (allowed.anti_entropy_paused, pause && cases[i].anti_entropy);
            cr_assert_eq (allowed.transfers_paused, pause && cases[i].transfers);
            drive_tick (&rig.drive, 1000 * MS);
            cr_assert_eq (s_allowed (&rig).hints_paused, pause && cases[i].hints, "it stays");
        }
        rig_close (&rig);
    }
}

Test (background, one_is_resumed_while_others_stay)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    s_set (&rig, "all", "pause");
    s_set (&rig, "hints", "run");
    allowance_t allowed = s_allowed (&rig);
    cr_assert_not (allowed.hints_paused);
    cr_assert (allowed.anti_entropy_paused);
    cr_assert (allowed.transfers_paused);
    rig_close (&rig);
}

Test (background, it_needs_no_ring)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 1, 1, 1);
    rig_open_with (&rig, &settings, 0, 0);
    s_set (&rig, "all", "pause");
    error_reply_t done;
    rig_reply (&rig, &error_reply_schema, &done, "ok");
    rig_close (&rig);
}

Test (background, words_that_it_does_not_know_name_their_field)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    static const char *const words[][3] = {{"repair", "pause", "work: "},
                                           {"rebuild", "run", "work: "},
                                           {"hints", "stop", "state: "},
                                           {"all", "paused", "state: "}};
    for (size_t i = 0; i < 4; i++) {
        s_set (&rig, words[i][0], words[i][1]);
        error_reply_t failure = rig_failure (&rig, "bad_request");
        cr_assert_eq (memcmp (failure.message.data, words[i][2], strlen (words[i][2])), 0);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_allowance), 0);
    }
    request_t request = rig_request ("background");
    GIVE_ADMIN (&request, work, bytes_text ("all"));
    rig_ask (&rig, &request);
    rig_failure (&rig, "bad_request");
    rig_close (&rig);
}

Test (background, status_names_this_nodes_part_in_a_move)
{
    static const struct {
        uint8_t slot;
        uint64_t pending;
        const char *phase, *from, *to;
    } cases[] = {{0, 3, "dual", "node1", "node3"}, {1, 1, "stream", "node2", "node1"}};
    for (size_t i = 0; i < 2; i++) {
        rig_t rig;
        rig_open (&rig, 2, 1, 1);
        rig_change (&rig, 0, cases[i].slot == 0 ? 1 : 3, SLOT_READY);
        rig_change (&rig, 1, 2, SLOT_READY);
        rig.slots[cases[i].slot].pending = cases[i].pending;
        rig_learn (&rig, 3);
        request_t status = rig_request ("status");
        rig_ask (&rig, &status);
        rig_store_stats (&rig, 0);
        status_reply_t reply;
        rig_reply (&rig, &status_reply_schema, &reply, "ok");
        cr_assert_eq (reply.transfers.count, 1);
        const transfer_t *transfer = &reply.transfers.items[0];
        cr_assert (bytes_equal (transfer->phase, bytes_text (cases[i].phase)));
        cr_assert (bytes_equal (transfer->from, bytes_text (cases[i].from)));
        cr_assert (bytes_equal (transfer->to, bytes_text (cases[i].to)));
        codec_clear (&status_reply_schema, &reply);
        rig_close (&rig);
    }
}

Test (background, status_and_stats_tell_of_what_is_rebuilt_and_mended)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    rig_change (&rig, 0, 1, SLOT_REBUILD);
    rig_learn (&rig, 2);
    s_progress (&rig, 7, 3); /* also of partitions that there are not */
    request_t status = rig_request ("status"), stats = rig_request ("stats");
    rig_ask (&rig, &status);
    rig_store_stats (&rig, 0);
    status_reply_t status_reply;
    rig_reply (&rig, &status_reply_schema, &status_reply, "ok");
    cr_assert_eq (status_reply.transfers.count, 1);
    const transfer_t *transfer = &status_reply.transfers.items[0];
    cr_assert_eq (transfer->partition, 0);
    cr_assert_eq (transfer->slot, 0);
    cr_assert (bytes_equal (transfer->from, bytes_text ("node2")));
    cr_assert (bytes_equal (transfer->to, bytes_text ("node1")));
    cr_assert (bytes_equal (transfer->phase, bytes_text ("rebuild")));
    cr_assert_eq (transfer->done, 10);
    cr_assert_eq (transfer->total, 100);
    codec_clear (&status_reply_schema, &status_reply);
    rig_ask (&rig, &stats);
    rig_store_stats (&rig, 0);
    stats_reply_t stats_reply;
    rig_reply (&rig, &stats_reply_schema, &stats_reply, "ok");
    cr_assert_eq (stats_reply.transfers, 1);
    cr_assert_eq (stats_reply.anti_entropy_repairs, 7);
    cr_assert_eq (stats_reply.anti_entropy_exchanges, 8);
    codec_clear (&stats_reply_schema, &stats_reply);
    rig_change (&rig, 0, 1, SLOT_READY); /* before anti-entropy reports it */
    rig_learn (&rig, 2);
    rig_ask (&rig, &status);
    rig_store_stats (&rig, 0);
    rig_reply (&rig, &status_reply_schema, &status_reply, "ok");
    cr_assert_eq (status_reply.transfers.count, 0);
    codec_clear (&status_reply_schema, &status_reply);
    s_progress (&rig, 9, 0); /* in place of the former */
    rig_ask (&rig, &status);
    rig_store_stats (&rig, 0);
    rig_reply (&rig, &status_reply_schema, &status_reply, "ok");
    cr_assert_eq (status_reply.transfers.count, 0);
    codec_clear (&status_reply_schema, &status_reply);
    rig_close (&rig);
}

Test (background, read_repair_has_its_share_of_the_slices)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    coordinator_t *self = rig.drive.core;
    drive_tick (&rig.drive, 1000 * MS);
    size_t mended[2] = {0, 0};
    for (int few = 0; few < 2; few++) {
        self->allowance.slices = few ? 1 : LIMIT_SLICES_COUNT;
        self->now_us += 5000 * MS;
        while (background_take_repair (self, 2))
            mended[few]++;
    }
    cr_assert_eq (mended[0], 64 * mended[1]);
    cr_assert_gt (mended[1], 0);
    rig_close (&rig);
}

Test (background, the_allowance_has_the_rate_of_the_settings)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 1, 1, 1);
    settings.repair_bytes = 5000000;
    rig_open_with (&rig, &settings, 0, 0);
    s_second (&rig);
    cr_assert_eq (s_allowed (&rig).rate, 5000000);
    rig_close (&rig);
}

Test (background, a_new_rate_holds_at_once_and_resumes_nothing)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    s_set (&rig, "hints", "pause");
    request_t request = rig_request ("background");
    GIVE_ADMIN (&request, rate, 7000000);
    rig_ask (&rig, &request);
    cr_assert_eq (s_allowed (&rig).rate, 7000000);
    cr_assert (s_allowed (&rig).hints_paused);
    s_set (&rig, "all", "run");
    s_second (&rig);
    cr_assert_eq (s_allowed (&rig).rate, 7000000, "it stays");
    rig_close (&rig);
}
