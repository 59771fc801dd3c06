/*  test_cluster_state.c - rows merge in any order and any number of times, and take effect only
 *  when they are on disk. Equal rows have equal hashes.
 */
#include "tests/core/drive.h"

#include "actors/gossip/cluster_state.h"

static const identity_t s_identity = {.cluster = 9, .node = 1, .partitions = 128, .n = 3};

#define REVISION_OF_0_3_0 0x9d2b3c8778092c51u

static member_t s_member (uint64_t node, uint64_t version)
{
    return (member_t){.node = node,
                      .name = bytes_text ("name"),
                      .gossip = bytes_text ("tcp://a:1"),
                      .weight = 1,
                      .version = version};
}

/*  The queued rows are written and take effect. */
static void s_persist (cluster_state_t *table)
{
    persist_rows_t persist = {0};
    cluster_state_flush (table, &persist);
    cluster_state_persisted (table, &persist.members, &persist.slots);
    codec_clear (&persist_rows_schema, &persist);
}

Test (cluster_state, rows_take_effect_when_they_are_on_disk)
{
    cluster_state_t table;
    cluster_state_init (&table, &s_identity);
    cr_assert (cluster_state_waits (&table), "the identity does");
    member_t row = s_member (5, 1);
    slot_t slot = {.partition = 7, .slot = 2, .version = 1, .owner = 5};
    cr_assert (cluster_state_offer_member (&table, &row));
    cr_assert_not (cluster_state_offer_member (&table, &row), "once");
    cr_assert (cluster_state_offer_slot (&table, &slot));
    cr_assert_not (cluster_state_offer_slot (&table, &slot));
    cr_assert_null (cluster_state_member (&table, 5));
    cr_assert_not_null (cluster_state_find (&table, 5));
    cr_assert_eq (cluster_state_slot (&table, 7, 2)->version, 0);

    persist_rows_t persist = {0};
    cluster_state_flush (&table, &persist);
    cr_assert_not (cluster_state_waits (&table));
    cr_assert_eq (persist.identity.cluster, 9);
    cr_assert_eq (persist.members.count, 1);
    cr_assert_eq (persist.slots.count, 1);
    cr_assert_null (cluster_state_member (&table, 5), "on its way is not there yet");
    row.version = 2; /* meanwhile something newer comes */
    cr_assert (cluster_state_offer_member (&table, &row));
    cluster_state_persisted (&table, &persist.members, &persist.slots);
    cr_assert_eq (cluster_state_member (&table, 5)->version, 1);
    cr_assert_eq (cluster_state_slot (&table, 7, 2)->owner, 5);
    cr_assert (cluster_state_active (&table, 5));
    codec_clear (&persist_rows_schema, &persist);

    cluster_state_flush (&table, &persist);
    cr_assert_eq (persist.identity.node, 0, "the identity is written once");
    cr_assert_eq (persist.members.count, 1);
    cr_assert_eq (persist.slots.count, 0);
    cluster_state_persisted (&table, &persist.members, &persist.slots);
    cr_assert_eq (cluster_state_member (&table, 5)->version, 2);
    codec_clear (&persist_rows_schema, &persist);
    cluster_state_clear (&table);
}

Test (cluster_state, of_many_rows_the_newest_waits)
{
    cluster_state_t table;
    cluster_state_init (&table, &s_identity);
    s_persist (&table);
    for (uint64_t version = 1; version < 10; version++) {
        member_t row = s_member (5, version);
        slot_t slot = {.partition = 1, .version = version, .owner = 5};
        cluster_state_offer_member (&table, &row);
        cluster_state_offer_slot (&table, &slot);
    }
    persist_rows_t persist = {0};
    cluster_state_flush (&table, &persist);
    cr_assert_eq (persist.members.count, 1);
    cr_assert_eq (persist.members.items[0].version, 9);
    cr_assert_eq (persist.slots.count, 1);
    cr_assert_eq (persist.slots.items[0].version, 9);
    codec_clear (&persist_rows_schema, &persist);
    cluster_state_clear (&table);
}

Test (cluster_state, merging_is_the_same_in_any_order)
{
    member_t rows[6] = {s_member (5, 1), s_member (5, 1), s_member (5, 3),
                        s_member (5, 2), s_member (5, 1), s_member (5, 2)};
    rows[1].joined = 4;
    rows[3].state = MEMBER_UP;
    rows[4].state = MEMBER_REMOVED; /* for ever, whatever the versions say */
    rows[5].state = MEMBER_LEFT;
    slot_t slots[4] = {{.version = 5, .owner = 1},
                       {.version = 5, .owner = 2},
                       {.version = 9, .owner = 3},
                       {.version = 1, .owner = 4, .force = 1}};
    rng_t rng;
    rng_seed (&rng, 1);
    for (int round = 0; round < 500; round++) {
        cluster_state_t table;
        cluster_state_init (&table, &s_identity);
        bool given[6] = {false};
        size_t max = round % 2 ? 6 : 4; /* with and without the two that end it */
        for (size_t left = max; left > 0;) {
            size_t i = (size_t) rng_below (&rng, max);
            left -= !given[i];
            given[i] = true;
            cluster_state_offer_member (&table, &rows[i]);
            cluster_state_offer_slot (&table, &slots[i % 4]);
            if (rng_below (&rng, 3) == 0)
                s_persist (&table);
        }
        s_persist (&table);
        const member_t *row = cluster_state_member (&table, 5);
        cr_assert_eq (row->version, round % 2 ? 1 : 3);
        cr_assert_eq (row->state, round % 2 ? MEMBER_REMOVED : MEMBER_JOINING);
        cr_assert_eq (cluster_state_slot (&table, 0, 0)->owner, 4, "force goes before version");
        cluster_state_clear (&table);
    }
}

Test (cluster_state, two_processes_of_one_node_are_told_apart_everywhere)
{
    /* They wrote under one version; whatever the order, all tables have the same row. */
    member_t rows[3] = {s_member (5, 2), s_member (5, 2), s_member (5, 2)};
    rows[0].boots = 3;
    rows[0].nonce = 9;
    rows[1].boots = rows[2].boots = 4;
    rows[1].nonce = 7;
    rows[2].nonce = 8;
    for (size_t first = 0; first < 3; first++) {
        cluster_state_t table;
        cluster_state_init (&table, &s_identity);
        for (size_t i = 0; i < 3; i++)
            cluster_state_offer_member (&table, &rows[(first + i) % 3]);
        s_persist (&table);
        cr_assert_eq (cluster_state_member (&table, 5)->nonce, 8);
        cluster_state_clear (&table);
    }
}

Test (cluster_state, the_identity_is_written_anew)
{
    cluster_state_t table;
    cluster_state_init (&table, &s_identity);
    s_persist (&table);
    cr_assert_not (cluster_state_waits (&table));
    cluster_state_set_identity (&table, 17, true);
    cr_assert (cluster_state_waits (&table));
    persist_rows_t persist = {0};
    cluster_state_flush (&table, &persist);
    cr_assert_eq (persist.identity.boots, 17);
    cr_assert (persist.identity.adopted);
    cr_assert_eq (persist.identity.cluster, 9);
    codec_clear (&persist_rows_schema, &persist);
    cluster_state_clear (&table);
}

Test (cluster_state, what_is_known_may_be_newer_than_what_is_in_effect)
{
    cluster_state_t table;
    cluster_state_init (&table, &s_identity);
    slot_t row = {.partition = 1, .version = 3, .owner = 5, .phase = SLOT_DOUBT};
    cr_assert (row_slot_valid (&table.identity, &row));
    cr_assert (cluster_state_takes_slot (&table, &row));
    cluster_state_offer_slot (&table, &row);
    cr_assert_not (cluster_state_takes_slot (&table, &row));
    cr_assert_eq (cluster_state_newest_slot (&table, 1, 0)->version, 3);
    cr_assert_eq (cluster_state_slot (&table, 1, 0)->version, 0);
    row.phase = SLOT_DOUBT + 1;
    cr_assert_not (row_slot_valid (&table.identity, &row));
    row = (slot_t){.partition = 1, .version = 4};
    cr_assert (row_slot_valid (&table.identity, &row), "it may become vacant again");
    row.pending = 5;
    cr_assert_not (row_slot_valid (&table.identity, &row), "who could give it?");
    cluster_state_clear (&table);
}

Test (cluster_state, members_are_sorted_and_bounded)
{
    cluster_state_t table;
    cluster_state_init (&table, &s_identity);
    for (uint64_t i = 0; i < LIMIT_MEMBERS_COUNT + 10; i++) {
        member_t row = s_member (1 + i * 7919 % 4099 * 5, 1);
        cr_assert_eq (cluster_state_offer_member (&table, &row), i < LIMIT_MEMBERS_COUNT);
    }
    cr_assert_eq (table.members_count, LIMIT_MEMBERS_COUNT);
    for (size_t i = 1; i < table.members_count; i++)
        cr_assert_lt (table.members[i - 1].newest.node, table.members[i].newest.node);
    cr_assert_null (cluster_state_find (&table, 2));
    cluster_state_clear (&table);
}

Test (cluster_state, equal_slots_have_equal_hashes)
{
    cluster_state_t one, other;
    cluster_state_init (&one, &s_identity);
    cluster_state_init (&other, &s_identity);
    cr_assert_eq (cluster_state_groups (&one), 64);
    for (uint32_t p = 0; p < 128; p++)
        cr_assert_eq (cluster_state_group (&one, p), p / 2);
    for (uint32_t p = 0; p < 128; p++) {
        slot_t row = {.partition = p, .version = 1, .owner = p + 1};
        cluster_state_offer_slot (&one, &row);
        row.partition = 127 - p;
        row.owner = 128 - p;
        cluster_state_offer_slot (&other, &row);
    }
    s_persist (&one);
    for (size_t i = 0; i < 64; i++)
        cr_assert_neq (cluster_state_group_hash (&one, i), cluster_state_group_hash (&other, i),
                       "not in effect");
    s_persist (&other);
    for (size_t i = 0; i < 64; i++)
        cr_assert_eq (cluster_state_group_hash (&one, i), cluster_state_group_hash (&other, i));
    /* Each field counts. */
    const slot_t changes[] = {{.partition = 9, .version = 2, .owner = 10},
                              {.partition = 9, .version = 2, .owner = 11},
                              {.partition = 9, .version = 2, .owner = 11, .force = 1},
                              {.partition = 9, .version = 3, .owner = 11, .force = 1, .phase = 1},
                              {.partition = 9, .version = 4, .owner = 11, .force = 1, .pending = 3},
                              {.partition = 9, .slot = 1, .version = 1, .owner = 4}};
    uint64_t last = cluster_state_group_hash (&one, 4);
    for (size_t i = 0; i < sizeof changes / sizeof *changes; i++) {
        cr_assert (cluster_state_offer_slot (&one, &changes[i]));
        s_persist (&one);
        cr_assert_neq (cluster_state_group_hash (&one, 4), last);
        last = cluster_state_group_hash (&one, 4);
        cr_assert_eq (cluster_state_group_hash (&one, 5), cluster_state_group_hash (&other, 5));
    }
    cluster_state_clear (&one);
    cluster_state_clear (&other);
}

Test (cluster_state, a_snapshot_is_what_is_in_effect)
{
    cluster_state_t table;
    cluster_state_init (&table, &s_identity);
    member_t row = s_member (5, 4);
    slot_t slot = {.partition = 1, .version = 3, .owner = 5};
    cluster_state_load_member (&table, &row);
    cluster_state_load_slot (&table, &slot);
    row.node = 6;
    slot.partition = 2;
    cluster_state_offer_member (&table, &row);
    cluster_state_offer_slot (&table, &slot);
    snapshot_t snapshot;
    cluster_state_snapshot (&table, &snapshot);
    cr_assert_eq (snapshot.members.count, 1);
    cr_assert_eq (snapshot.slots.count, 1);
    cr_assert_eq (snapshot.version, 7);
    cr_assert_eq (snapshot.identity.cluster, 9);
    codec_clear (&snapshot_schema, &snapshot);
    cluster_state_clear (&table);
}

/*  Nodes of 0.3.0 compare the same number, which they make from the fields that they know. */
Test (cluster_state, a_digest_says_the_same_of_a_removed_member_as_that_of_an_older_node)
{
    member_t row = s_member (5, 4);
    row.state = MEMBER_REMOVED;
    row.left = 7;
    cr_assert_eq (cluster_state_revision (&row), REVISION_OF_0_3_0);
    exclusion_t exclusion = {.time = 7, .author = 1};
    row.exclusions = (exclusion_list_t){.items = &exclusion, .count = 1};
    cr_assert_eq (cluster_state_revision (&row), REVISION_OF_0_3_0);
}

/*  The first node removed the fifth, which removed the sixth. Rows come in any order, and
 *  repeatedly. */
Test (cluster_state, a_removal_by_one_who_was_removed_does_not_stand_whatever_comes_first)
{
    exclusion_t first = {.time = 7, .author = 1}, second = {.time = 8, .author = 5};
    member_t rows[3] = {s_member (5, 4), s_member (6, 4), s_member (6, 4)};
    rows[0].state = rows[1].state = MEMBER_REMOVED;
    rows[2].state = MEMBER_UP;
    rows[0].exclusions = (exclusion_list_t){.items = &first, .count = 1};
    rows[1].exclusions = (exclusion_list_t){.items = &second, .count = 1};
    rng_t rng;
    rng_seed (&rng, 2);
    for (int round = 0; round < 500; round++) {
        cluster_state_t table;
        cluster_state_init (&table, &s_identity);
        bool given[3] = {false};
        for (size_t left = 3; left > 0;) {
            size_t i = (size_t) rng_below (&rng, 3);
            left -= !given[i];
            given[i] = true;
            cluster_state_offer_member (&table, &rows[i]);
            if (rng_below (&rng, 3) == 0)
                s_persist (&table);
        }
        s_persist (&table);
        cr_assert (cluster_state_gone (&table, 5));
        cr_assert (cluster_state_active (&table, 6));
        cr_assert_eq (cluster_state_member (&table, 6)->state, MEMBER_UP);
        cr_assert_eq (cluster_state_member (&table, 6)->left, 0);
        rows[2].version = 9;
        cr_assert (cluster_state_offer_member (&table, &rows[2]), "it has its say again");
        rows[2].version = 4;
        cluster_state_clear (&table);
    }
}

Test (cluster_state, two_removals_of_one_member_become_one)
{
    for (unsigned order = 0; order < 2; order++) {
        cluster_state_t table;
        cluster_state_init (&table, &s_identity);
        member_t rows[2];
        for (uint64_t i = 0; i < 2; i++) {
            rows[i] = s_member (5, 4);
            rows[i].state = MEMBER_REMOVED;
            rows[i].left = 7 + i;
        }
        cr_assert_neq (cluster_state_revision (&rows[0]), cluster_state_revision (&rows[1]),
                       "digests differ");
        cluster_state_offer_member (&table, &rows[order]);
        cluster_state_offer_member (&table, &rows[1 - order]);
        bool first = cluster_state_revision (&rows[0]) > cluster_state_revision (&rows[1]);
        cr_assert_eq (cluster_state_find (&table, 5)->newest.left, first ? 7 : 8);
        member_t later = s_member (5, 400);
        cr_assert_lt (cluster_state_revision (&later), cluster_state_revision (&rows[order]));
        cr_assert_not (cluster_state_offer_member (&table, &later), "it does not come back");
        later.state = MEMBER_LEFT;
        cr_assert_not (cluster_state_offer_member (&table, &later));
        s_persist (&table);
        cr_assert (cluster_state_gone (&table, 5));
        cr_assert_not (cluster_state_gone (&table, 6));
        cr_assert_eq (cluster_state_time (&table), 8, "of all that happened");
        cluster_state_clear (&table);
    }
}
