/*  test_replication.c - the factors of regions, and the quorums that follow from the slots'
 *  stages. */
#include "drive.h"

#include "core/quorum_rule.h"
#include "core/replication.h"

/*  The rule of a partition with n slots, whose last one is in that stage. The file has n = 1. */
static quorum_rule_t s_rule (uint8_t n, slot_stage_t stage)
{
    settings_t settings = drive_settings (1, n, 1, 1);
    message_t *message = drive_snapshot (&settings, n);
    message->snapshot.slots.items[n - 1].stage = (uint16_t) stage;
    ring_t *ring = ring_new (&message->snapshot);
    settings.n = 1;
    quorum_rule_t rule = quorum_rule (ring, &settings, 0);
    ring_destroy (&ring);
    message_destroy (&message);
    return rule;
}

Test (replication, quorums_overlap_across_each_step)
{
    for (uint8_t n = 2; n <= LIMIT_REPLICAS; n++) {
        quorum_rule_t small = s_rule (n, STAGE_CLOSED), large = s_rule (n, STAGE_OPEN);
        quorum_rule_t opens = s_rule (n, STAGE_OPENING), closes = s_rule (n, STAGE_CLOSING);
        cr_assert (small.r + small.w == n && large.r + large.w == n + 1 && 2 * large.w > n);
        cr_assert_gt (opens.w + opens.opening + small.r, n);
        cr_assert_gt (large.w + closes.r, n);
        cr_assert (opens.r <= opens.n && closes.r <= closes.n && closes.w <= closes.n);
    }
}

Test (replication, the_files_quorums_hold_for_its_n_alone)
{
    settings_t settings = drive_settings (1, 3, 3, 1);
    cr_assert (quorum_rule_at (&settings, 3).r == 3 && quorum_rule_at (&settings, 3).w == 1);
    cr_assert (quorum_rule_at (&settings, 4).r == 2 && quorum_rule_at (&settings, 4).w == 3);
}

static bool s_takes (replication_t *self, const char *name, uint8_t n)
{
    region_replicas_t named = {.name = bytes_text (name), .n = n};
    return replication_change (self, 0, &(region_replicas_list_t){.items = &named, .count = 1},
                               &(member_list_t){0}) == NULL;
}

Test (replication, regions_that_are_not_named_keep_theirs)
{
    replication_t wanted = replication_first (&(identity_t){.n = 5});
    cr_assert_not (s_takes (&wanted, "default", 0), "no replica would remain");
    cr_assert_not (s_takes (&wanted, "us", 1), "five slots fill two blocks");
    cr_assert (s_takes (&wanted, "default", 3) && s_takes (&wanted, "us", 2) &&
               s_takes (&wanted, "eu", 1));
    cr_assert_not (s_takes (&wanted, "asia", 1));
    cr_assert_eq (wanted.n, 6);
    cr_assert (s_takes (&wanted, "default", 0));
    cr_assert_eq (replication_in (&wanted, 0), 0);
    cr_assert_eq (replication_in (&wanted, region_id (bytes_text ("us"))), 2);
}

Test (replication, rival_factors_have_one_winner)
{
    factor_t factors[] = {{.region = 1, .n = 3}, {.region = 3, .n = 3}, {.region = 5, .n = 2}};
    for (size_t first = 0; first < 3; first++) {
        replication_t known = replication_first (&(identity_t){.n = 7});
        for (size_t i = 0; i < 3; i++)
            replication_merge (
                &known, &(member_t){.replicas_time = 1,
                                    .replicas = {.items = &factors[(first + i) % 3], .count = 1}});
        cr_assert (known.n == 3 && replication_in (&known, 3) == 3);
    }
}
