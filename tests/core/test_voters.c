/*  test_voters.c - the choice of voters, and the conditions for the steps of a change. */
#include "voters_scene.h"

static replication_t s_wanted (uint8_t eu, uint8_t us, uint8_t ap, const char *deciding)
{
    replication_t wanted = {0};
    region_replicas_t named[] = {{.name = scene_name (EU), .n = eu},
                                 {.name = scene_name (US), .n = us},
                                 {.name = scene_name (AP), .n = ap}};
    cr_assert_null (
        replication_change (&wanted, 0, &(region_replicas_list_t){named, 3}, &(member_list_t){0}));
    cr_assert_null (replication_choose (&wanted, bytes_text (deciding)));
    return wanted;
}

static void s_expect (const char *picture, replication_t wanted, unsigned founder, unsigned voters)
{
    scene_t scene;
    scene_draw (&scene, picture);
    voters_t chosen = voters_choose (&scene.view, &wanted, scene_id (founder));
    voters_t expected = scene_record (1, voters);
    cr_expect_eq (memcmp (chosen.regions, expected.regions, sizeof chosen.regions), 0, "%s",
                  picture);
}

Test (voters, three_regions_all_vote_and_of_two_one_decides)
{
    s_expect ("oooo..o..", s_wanted (3, 1, 1, "us"), EU, EU | US | AP);
    s_expect ("oooo..+..", s_wanted (3, 1, 1, "us"), EU, US);
    s_expect ("oooo..v..", s_wanted (3, 1, 1, "ap"), US, EU);
    s_expect ("o..o.....", s_wanted (1, 1, 0, ""), US, US);
    s_expect ("o..o.....", s_wanted (1, 1, 0, ""), AP, EU);
    s_expect ("oooo.....", s_wanted (0, 1, 0, ""), EU, US);
    s_expect ("ovvooo...", s_wanted (3, 3, 0, "eu"), EU, US); /* eu returns node by node. */
    s_expect ("oovooo...", s_wanted (3, 3, 0, "eu"), EU, EU);
    s_expect ("ovvovv...", s_wanted (3, 3, 0, ""), US, US);
    s_expect ("ooo+.....", s_wanted (0, 1, 0, ""), US, EU);
}

Test (voters, the_choice_of_an_operator_lasts_while_its_region_has_replicas)
{
    replication_t wanted = s_wanted (1, 1, 0, "us"), before = s_wanted (1, 1, 0, "");
    cr_assert_neq (replication_compare (&wanted, &before), 0);
    cr_assert_not_null (replication_choose (&wanted, scene_name (AP)));
    replication_change (&wanted, 3, &(region_replicas_list_t){0}, &(member_list_t){0});
    cr_assert_eq (replication_deciding (&wanted)->region, scene_id (US));
    region_replicas_t none = {.name = scene_name (US)};
    replication_change (&wanted, 0, &(region_replicas_list_t){&none, 1}, &(member_list_t){0});
    cr_assert_null (replication_deciding (&wanted));
}

Test (voters, one_region_needs_no_record)
{
    scene_t scene;
    scene_draw (&scene, "ooo......");
    replication_t one = s_wanted (3, 0, 0, ""), two = s_wanted (3, 1, 0, "");
    cr_assert (voters_are_at_rest (&scene.view, &one, scene_id (EU)));
    voters_t next;
    cr_assert (voters_are_due (&scene.view, &two, scene_id (EU), &next));
    cr_assert (voters_are_unsettled (next));
}

Test (voters, the_passes_wait_until_each_owner_has_the_record)
{
    scene_t scene;
    scene_draw (&scene, "oovo.....");
    for (uint8_t slot = 0; slot < 4; slot++) {
        cr_assert_not (voters_may_settle (&scene.view));
        voters_raise (&scene.rows[slot], scene_record (3, US));
    }
    cr_assert (voters_may_settle (&scene.view));
    scene.members[2].state = MEMBER_UP; /* It may own the vacant slot, by a row on its way. */
    cr_assert_not (voters_may_settle (&scene.view));
}

Test (voters, only_the_removal_of_a_majority_takes_the_voters)
{
    scene_t scene;
    scene_draw (&scene, "v..o..o..");
    voters_raise (&scene.rows[0], scene_record (2, EU | US | AP));
    cr_assert_not (voters_are_gone (&scene.view));
    voters_raise (&scene.rows[0], scene_record (4, EU));
    cr_assert (voters_are_gone (&scene.view));
    scene.members[1].state = MEMBER_JOINING;
    cr_assert_not (voters_are_gone (&scene.view));
}

/*  A source refuses a comparison whose sender has other stages. The sender then begins again. */
Test (voters, comparisons_notice_a_record_and_during_a_change_any_row)
{
    scene_t scene;
    scene_draw (&scene, "ooooo....");
    uint32_t none = row_stages (scene.rows, LIMIT_N);
    voters_raise (&scene.rows[0], scene_record (2, EU));
    uint32_t settled = row_stages (scene.rows, LIMIT_N);
    cr_assert_neq (settled, none);
    scene.rows[3].version++;
    cr_assert_eq (row_stages (scene.rows, LIMIT_N), settled);
    voters_raise (&scene.rows[0], scene_record (3, US));
    uint32_t unsettled = row_stages (scene.rows, LIMIT_N);
    scene.rows[3].version++;
    cr_assert_neq (row_stages (scene.rows, LIMIT_N), unsettled);
}

Test (voters, a_malformed_record_is_refused)
{
    const identity_t identity = {.partitions = 1, .n = 1};
    cr_assert (row_slot_valid (&identity, &(slot_t){.version = 1, .term = 1}));
    cr_assert_not (row_slot_valid (&identity, &(slot_t){.version = 1, .voter_0 = 1}));
    cr_assert_not (row_slot_valid (&identity, &(slot_t){.version = 1, .term = 2, .voter_1 = 1}));
}
