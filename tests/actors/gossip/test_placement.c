/*  test_placement.c - from any placement, moves lead to the target's owners. Only a slot's owner
 *  moves it, and no node ever holds two slots of a partition.
 */
#include "tests/core/drive.h"

#include "core/capabilities.h"
#include "tests/core/claim_target.h"
#include "actors/gossip/moves/placement.h"

#define N 3
#define NODES 6

static cluster_state_t s_table (uint32_t partitions)
{
    const identity_t identity = {.cluster = 1, .node = 1, .partitions = partitions, .n = N};
    cluster_state_t table;
    cluster_state_init (&table, &identity);
    return table;
}

static void s_own (cluster_state_t *table, uint32_t partition, uint8_t slot, uint64_t owner)
{
    slot_t row = {.partition = partition, .slot = slot, .version = 1, .owner = owner};
    cluster_state_load_slot (table, &row);
}

static void s_apply (cluster_state_t *table, const slot_list_t *rows)
{
    for (size_t i = 0; i < rows->count; i++) {
        const slot_t *before =
            cluster_state_slot (table, rows->items[i].partition, rows->items[i].slot);
        cr_assert_eq (rows->items[i].version, before->version + 1);
        cluster_state_load_slot (table, &rows->items[i]);
    }
}

Test (placement, a_founder_gives_away_what_is_vacant)
{
    cluster_state_t table = s_table (2);
    const uint64_t target[] = {1, 2, 0, 2, 1, 0};
    s_own (&table, 0, 0, 1);
    s_own (&table, 1, 0, 1);
    placement_t plan;
    placement_make (&plan, &table, target, 1, true, false, SLOT_READY);
    cr_assert_eq (plan.assigned.count, 2);
    cr_assert_eq (plan.empty_moves.count, 0, "which of the two has which slot does not matter");
    cr_assert_eq (plan.vacant, 2);
    cr_assert_eq (plan.coming, 0);
    cr_assert_eq (plan.assigned.items[0].owner, 2);
    cr_assert_eq (plan.assigned.items[0].slot, 1);
    cr_assert_eq (plan.assigned.items[0].phase, SLOT_READY);
    placement_clear (&plan);
    placement_make (&plan, &table, target, 2, true, false, SLOT_READY);
    cr_assert_eq (plan.assigned.count, 0, "it is not the other's to assign");
    cr_assert_eq (plan.coming, 2);
    placement_clear (&plan);
    placement_make (&plan, &table, target, 2, false, false, SLOT_READY);
    cr_assert_eq (plan.coming, 2, "vacant slots are filled with data elsewhere too");
    placement_clear (&plan);
    placement_make (&plan, &table, target, 1, false, false, SLOT_REBUILD);
    cr_assert_eq (plan.assigned.items[1].phase, SLOT_REBUILD, "not at once, later on");
    placement_clear (&plan);
    cluster_state_clear (&table);
}

Test (placement, a_slot_moves_within_its_machine_if_it_can)
{
    cluster_state_t table = s_table (1);
    cluster_state_use (&table, CAPABILITY_MACHINES);
    static const char *const machines[] = {"a", "b", "c", "d", "a", "b"};
    for (uint64_t node = 1; node <= NODES; node++)
        cluster_state_load_member (
            &table, &(member_t){.node = node, .machine = bytes_text (machines[node - 1])});
    for (uint8_t slot = 0; slot < N; slot++)
        s_own (&table, 0, slot, slot + 1);
    const uint64_t target[] = {6, 4, 5}, takers[] = {5, 6, 4};
    for (uint64_t node = 1; node <= N; node++) {
        placement_t plan;
        placement_make (&plan, &table, target, node, false, false, SLOT_READY);
        cr_assert_eq (plan.moves.count, 1);
        cr_assert_eq (plan.moves.items[0].pending, takers[node - 1]);
        placement_clear (&plan);
    }
    cluster_state_clear (&table);
}

/*  Nodes 1 and 2 have a slot each, and the third is vacant. Node 3 is a further shard of node 1. */
static cluster_state_t s_table_with_coshard (void)
{
    cluster_state_t table = s_table (1);
    cluster_state_use (&table, CAPABILITY_MACHINES);
    static const char *const names[] = {"a", "b", "a#2", "c"};
    for (uint64_t node = 1; node <= 4; node++)
        cluster_state_load_member (&table,
                                   &(member_t){.node = node,
                                               .name = bytes_text (names[node - 1]),
                                               .shard_of = bytes_text (node == 3 ? "a" : ""),
                                               .shard = node == 3});
    s_own (&table, 0, 0, 1);
    s_own (&table, 0, 1, 2);
    return table;
}

Test (placement, a_shard_gets_the_slot_of_its_coshard_and_no_vacant_one)
{
    cluster_state_t table = s_table_with_coshard ();
    for (uint64_t third = 0; third <= 4; third += 4) {
        const uint64_t target[] = {3, 2, third};
        placement_t plan;
        placement_make (&plan, &table, target, 1, false, false, SLOT_REBUILD);
        cr_assert_eq (plan.assigned.count, third != 0);
        cr_assert (third == 0 || plan.assigned.items[0].owner == third);
        cr_assert_eq (plan.moves.count, 1);
        cr_assert_eq (plan.moves.items[0].pending, 3);
        placement_clear (&plan);
    }
    cluster_state_clear (&table);
}

Test (placement, a_shard_waits_while_a_slot_moves_to_its_coshard)
{
    cluster_state_t table = s_table_with_coshard ();
    cluster_state_load_slot (&table, &(slot_t){.version = 2, .owner = 4, .pending = 1});
    const uint64_t target[] = {3, 2, 0};
    placement_t plan;
    placement_make (&plan, &table, target, 4, false, false, SLOT_REBUILD);
    cr_assert_eq (plan.assigned.count + plan.moves.count, 0);
    placement_clear (&plan);
    placement_make (&plan, &table, target, 3, false, false, SLOT_REBUILD);
    cr_assert_eq (plan.coming, 1);
    placement_clear (&plan);
    cluster_state_clear (&table);
}

Test (placement, what_is_filled_moves_only_if_it_may)
{
    cluster_state_t table = s_table (1);
    const uint64_t target[] = {1, 2, 4};
    for (uint8_t slot = 0; slot < 3; slot++)
        s_own (&table, 0, slot, slot + 1);
    for (uint64_t node = 1; node < 5; node++) {
        placement_t plan;
        placement_make (&plan, &table, target, node, true, false, SLOT_READY);
        cr_assert_eq (plan.empty_moves.count, node == 3);
        cr_assert_eq (plan.coming, node == 4);
        cr_assert_eq (plan.misplaced, 1);
        cr_assert (plan.whole);
        placement_clear (&plan);
        placement_make (&plan, &table, target, node, false, false, SLOT_READY);
        cr_assert_eq (plan.empty_moves.count + plan.misplaced, 0);
        cr_assert_eq (plan.moves.count, node == 3);
        placement_clear (&plan);
    }
    cluster_state_clear (&table);
}

Test (placement, what_is_about_to_change_is_not_given_away)
{
    cluster_state_t table = s_table (1);
    const uint64_t target[] = {4, 2, 3};
    for (uint8_t slot = 0; slot < 3; slot++)
        s_own (&table, 0, slot, slot + 1);
    slot_t row = *cluster_state_slot (&table, 0, 0);
    row.version++;
    cluster_state_offer_slot (&table, &row);
    placement_t plan;
    placement_make (&plan, &table, target, 1, true, false, SLOT_READY);
    cr_assert_eq (plan.empty_moves.count + plan.moves.count, 0,
                  "one version would have two owners");
    cr_assert_eq (plan.misplaced, 1);
    placement_clear (&plan);
    cluster_state_load_slot (&table, &row);
    placement_make (&plan, &table, target, 1, true, false, SLOT_READY);
    cr_assert_eq (plan.empty_moves.count, 1);
    cr_assert_eq (plan.empty_moves.items[0].version, 3);
    placement_clear (&plan);
    cluster_state_clear (&table);
}

Test (placement, a_slot_that_moves_does_not_become_ready)
{
    const uint8_t phases[] = {SLOT_READY, SLOT_REBUILD, SLOT_DOUBT};
    const uint64_t target[] = {4, 2, 3};
    for (size_t i = 0; i < 6; i++) {
        cluster_state_t table = s_table (1);
        s_own (&table, 0, 1, 2);
        s_own (&table, 0, 2, 3);
        slot_t row = {.version = 1, .owner = 1, .phase = phases[i % 3]};
        cluster_state_load_slot (&table, &row);
        placement_t plan;
        placement_make (&plan, &table, target, 1, true, false, i < 3 ? SLOT_READY : SLOT_REBUILD);
        cr_assert_eq (plan.empty_moves.items[0].phase, i == 0 ? SLOT_READY : SLOT_REBUILD);
        placement_clear (&plan);
        cluster_state_clear (&table);
    }
}

Test (placement, who_holds_two_slots_gives_one_away)
{
    cluster_state_t table = s_table (1);
    const uint64_t target[] = {1, 2, 3};
    s_own (&table, 0, 0, 1);
    s_own (&table, 0, 1, 2);
    s_own (&table, 0, 2, 2);
    placement_t plan;
    placement_make (&plan, &table, target, 2, true, false, SLOT_READY);
    cr_assert_eq (plan.empty_moves.count, 1);
    cr_assert_eq (plan.empty_moves.items[0].slot, 2);
    cr_assert_eq (plan.empty_moves.items[0].owner, 3);
    placement_clear (&plan);
    cluster_state_clear (&table);
}

/*  The owner of the first slot assigned a vacant slot while another was moving to the same node. */
Test (placement, who_holds_two_slots_gives_up_the_one_that_is_to_be_rebuilt)
{
    const uint64_t targets[][N] = {{1, 2, 3},
                                   {1, 2, 0}}; /* with and without another member for it */
    for (unsigned i = 0; i < 16; i++) {
        cluster_state_t table = s_table (1);
        uint8_t spare = i & 1 ? 1 : 2;
        bool both = i & 2, empty_moves = i & 4;
        const uint64_t *target = targets[i >> 3];
        s_own (&table, 0, 0, 1);
        for (uint8_t slot = 1; slot < N; slot++) {
            slot_t row = {.slot = slot, .version = 1, .owner = 2};
            row.phase = both || slot == spare ? SLOT_REBUILD : SLOT_READY;
            cluster_state_load_slot (&table, &row);
        }
        placement_t plan;
        placement_make (&plan, &table, target, 1, empty_moves, false, SLOT_REBUILD);
        cr_assert_eq (plan.vacated.count, 0, "it is not ours");
        placement_clear (&plan);
        placement_make (&plan, &table, target, 2, empty_moves, false, SLOT_REBUILD);
        cr_assert_eq (plan.moves.count, 0);
        if (empty_moves && target[2] != 0)
            cr_assert_eq (plan.empty_moves.count, 1, "nothing is in it");
        else {
            cr_assert_eq (plan.vacated.count, 1);
            cr_assert_eq (plan.vacated.items[0].slot, both ? 2 : spare);
            cr_assert_eq (plan.vacated.items[0].owner, 0);
            s_apply (&table, &plan.vacated);
            placement_clear (&plan);
            placement_make (&plan, &table, target, 1, empty_moves, false, SLOT_REBUILD);
            cr_assert_eq (plan.assigned.count, target[2] != 0, "who should have it gets it");
        }
        placement_clear (&plan);
        cluster_state_clear (&table);
    }
}

Test (placement, an_empty_table_is_not_whole)
{
    cluster_state_t table = s_table (2);
    const uint64_t target[] = {1, 2, 3, 1, 2, 3};
    s_own (&table, 0, 0, 1);
    placement_t plan;
    placement_make (&plan, &table, target, 1, true, false, SLOT_READY);
    cr_assert_not (plan.whole);
    cr_assert_eq (plan.assigned.count, 2, "only where there is an owner who may");
    placement_clear (&plan);
    cluster_state_clear (&table);
}

/*  A random placement, and every node's moves in turn, until none is left. */
static void s_converge (uint64_t seed)
{
    rng_t rng;
    rng_seed (&rng, seed);
    uint32_t partitions = 1u << rng_below (&rng, 6);
    member_list_t members = {.items = memory_new (NODES, sizeof (member_t)),
                             .count = 1 + (size_t) rng_below (&rng, NODES)};
    for (size_t i = 0; i < members.count; i++)
        members.items[i] = (member_t){.node = i + 1, .weight = 1, .joined = i, .state = MEMBER_UP};
    cluster_state_t table = s_table (partitions);
    for (uint32_t p = 0; p < partitions; p++)
        for (uint8_t slot = 0; slot < N; slot++) {
            uint64_t owner = 1 + rng_below (&rng, NODES); /* also some that are members no more */
            bool taken = false;
            for (uint8_t k = 0; k < slot; k++)
                taken |= cluster_state_slot (&table, p, k)->owner == owner;
            if (slot == 0 || (!taken && rng_below (&rng, 3) != 0))
                s_own (&table, p, slot, owner);
        }
    uint64_t *target = memory_new ((size_t) partitions * N, sizeof *target);
    claim_target (partitions, N, &members, target);
    bool moved = true;
    for (int round = 0; moved; round++) {
        cr_assert_lt (round, 3, "two rounds are enough");
        moved = false;
        for (uint64_t node = 1; node <= NODES; node++) {
            placement_t plan;
            placement_make (&plan, &table, target, node, true, false, SLOT_READY);
            moved |= plan.assigned.count + plan.empty_moves.count > 0;
            s_apply (&table, &plan.assigned);
            s_apply (&table, &plan.empty_moves);
            placement_clear (&plan);
        }
    }
    placement_t plan;
    placement_make (&plan, &table, target, 1, true, false, SLOT_READY);
    cr_assert_eq (plan.vacant + plan.misplaced, 0);
    placement_clear (&plan);
    for (uint32_t p = 0; p < partitions; p++)
        for (uint8_t slot = 0; slot < N; slot++) {
            uint64_t wanted = target[p * N + slot];
            size_t held = 0;
            for (uint8_t k = 0; k < N; k++)
                held += cluster_state_slot (&table, p, k)->owner == wanted;
            cr_assert (wanted == 0 || held == 1, "seed %llu: node %llu has %zu slots of %u",
                       (unsigned long long) seed, (unsigned long long) wanted, held, p);
        }
    free (target);
    free (members.items);
    cluster_state_clear (&table);
}

Test (placement, it_ends_at_the_target)
{
    for (uint64_t seed = 1; seed <= 300; seed++)
        s_converge (seed);
}

static void s_member (cluster_state_t *table, uint64_t node, member_state_t state)
{
    const member_t row = {.node = node,
                          .name = bytes_text ("name"),
                          .gossip = bytes_text ("tcp://a:1"),
                          .weight = 1,
                          .version = 1,
                          .state = state};
    cluster_state_load_member (table, &row);
}

Test (placement, what_a_removed_one_owned_goes_by_force_to_who_should_have_it)
{
    cluster_state_t table = s_table (1);
    for (uint64_t node = 1; node < 5; node++)
        s_member (&table, node, node == 1 ? MEMBER_REMOVED : MEMBER_UP);
    for (uint8_t slot = 0; slot < 3; slot++)
        s_own (&table, 0, slot, slot + 1);
    const uint64_t target[] = {4, 2, 3};
    for (uint64_t node = 2; node < 5; node++) {
        placement_t plan;
        placement_make (&plan, &table, target, node, false, false, SLOT_READY);
        cr_assert_eq (plan.vacant, 1);
        cr_assert_eq (plan.lost, 0);
        cr_assert (plan.whole);
        cr_assert_eq (plan.assigned.count, node == 2, "the lowest survivor decides");
        if (node == 2) {
            const slot_t *row = &plan.assigned.items[0];
            cr_assert_eq (row->slot, 0);
            cr_assert_eq (row->owner, 4);
            cr_assert_eq (row->force, 1);
            cr_assert_eq (row->phase, SLOT_REBUILD, "also while others are founding");
            cr_assert_gt (row->version, 1000, "ahead of whatever the dead one wrote");
        }
        placement_clear (&plan);
    }
    const uint64_t fewer[] = {0, 2, 3};
    placement_t plan;
    placement_make (&plan, &table, fewer, 2, false, false, SLOT_READY);
    cr_assert_eq (plan.vacant + plan.assigned.count, 0, "there is nobody to have it");
    placement_clear (&plan);
    cluster_state_clear (&table);
}

/*  Two of three owners leave, and a fourth node joins. The second has vacated its slot. Data that
 *  only it and the first have is on its way to the third. */
Test (placement, nothing_is_rebuilt_without_what_those_have_who_leave)
{
    cluster_state_t table = s_table (1);
    const uint64_t target[] = {3, 4, 0};
    s_member (&table, 1, MEMBER_LEAVING);
    s_member (&table, 2, MEMBER_LEAVING);
    s_member (&table, 3, MEMBER_UP);
    s_member (&table, 4, MEMBER_UP);
    s_own (&table, 0, 0, 1);
    s_own (&table, 0, 1, 0);
    s_own (&table, 0, 2, 3);
    placement_t plan;
    placement_make (&plan, &table, target, 1, false, true, SLOT_REBUILD);
    cr_assert_eq (plan.vacant, 1);
    cr_assert_eq (plan.assigned.count, 0, "the new owner would lack it");
    cr_assert_eq (plan.vacated.count, 0, "nor may the other copy go, ...");
    cr_assert_eq (plan.moves.count, 1, "... unless it goes there");
    placement_clear (&plan);
    s_member (&table, 2, MEMBER_LEFT);
    placement_make (&plan, &table, target, 1, false, true, SLOT_REBUILD);
    cr_assert_eq (plan.assigned.count, 1);
    cr_assert_eq (plan.vacated.count, 0, "it is rebuilt from this one too");
    slot_t row = plan.assigned.items[0];
    cr_assert_eq (row.owner, 4);
    placement_clear (&plan);
    row.phase = SLOT_READY;
    cluster_state_load_slot (&table, &row);
    placement_make (&plan, &table, target, 1, false, true, SLOT_REBUILD);
    cr_assert_eq (plan.vacated.count, 1);
    placement_clear (&plan);
    cluster_state_clear (&table);
}

/*  Two of three owners leave. The first one's data is still on its way to the owner that stays.
 *  Until it arrives, a joining node gets no slot: one lost disk could lose data of the other
 *  two. */
Test (placement, who_leaves_keeps_its_slot_while_another_clears_out)
{
    for (unsigned i = 0; i < 3; i++) {
        cluster_state_t table = s_table (2);
        const uint64_t target[] = {3, 0, 0, 3, 0, 0};
        s_member (&table, 1, MEMBER_LEAVING);
        s_member (&table, 2, i == 1 ? MEMBER_LEFT : MEMBER_LEAVING);
        s_member (&table, 3, MEMBER_UP);
        s_own (&table, 0, 0, 1);
        s_own (&table, 0, 1, 0);
        s_own (&table, 0, 2, 3);
        s_own (&table, 1, 0, i == 2 ? 2 : 0);
        s_own (&table, 1, 1, 3);
        placement_t plan;
        placement_make (&plan, &table, target, 1, false, true, SLOT_REBUILD);
        cr_assert_eq (plan.vacated.count, i != 0, "they would wait for each other");
        placement_clear (&plan);
        cluster_state_clear (&table);
    }
}

Test (placement, what_nobody_has_is_given_up_by_one)
{
    cluster_state_t table = s_table (2);
    for (uint64_t node = 1; node < 5; node++)
        s_member (&table, node, node == 1 ? MEMBER_REMOVED : MEMBER_UP);
    s_own (&table, 0, 0, 1);
    s_own (&table, 1, 0, 2);
    const uint64_t target[] = {4, 2, 3, 2, 3, 4};
    size_t given_up = 0;
    for (uint64_t node = 2; node < 5; node++) {
        placement_t plan;
        uint32_t partitions[2];
        placement_make (&plan, &table, target, node, false, false, SLOT_REBUILD);
        cr_assert_eq (plan.lost, 1);
        cr_assert_not (plan.whole);
        cr_assert_eq (plan.assigned.count, node == 2 ? 2 : 0, "of the other partition");
        size_t before = plan.assigned.count;
        if (placement_give_up (&plan, &table, target, node, partitions) == 1) {
            given_up++;
            cr_assert_eq (partitions[0], 0);
            cr_assert_eq (plan.assigned.count, before + 3);
            for (uint8_t i = 0; i < 3; i++) {
                cr_assert_eq (plan.assigned.items[before + i].slot, i);
                cr_assert_eq (plan.assigned.items[before + i].owner, target[i]);
                cr_assert_eq (plan.assigned.items[before + i].phase, SLOT_READY);
            }
        }
        placement_clear (&plan);
    }
    cr_assert_eq (given_up, 1);
    cluster_state_clear (&table);
}

/*  The founder is gone for good before it sent any slot's row. The members that it admitted divide
 *  the slots. */
Test (placement, who_was_never_up_begins_when_nobody_else_is_left)
{
    const uint64_t target[] = {2, 3, 0};
    const member_state_t founder[] = {MEMBER_UP, MEMBER_LEAVING, MEMBER_LEFT, MEMBER_REMOVED};
    for (size_t i = 0; i < 4; i++) {
        cluster_state_t table = s_table (1);
        s_member (&table, 1, founder[i]);
        s_member (&table, 2, MEMBER_JOINING);
        s_member (&table, 3, MEMBER_JOINING);
        size_t given_up = 0;
        for (uint64_t node = 2; node < 4; node++) {
            placement_t plan;
            uint32_t partition;
            placement_make (&plan, &table, target, node, false, false, SLOT_REBUILD);
            cr_assert_eq (plan.lost, founder[i] >= MEMBER_LEFT);
            given_up += placement_give_up (&plan, &table, target, node, &partition);
            placement_clear (&plan);
        }
        cr_assert_eq (given_up, founder[i] >= MEMBER_LEFT, "by one of them");
        cluster_state_clear (&table);
    }
}

/*  Each has vacated one slot, which closes only after it has left. */
Test (placement, two_that_leave_go_on_after_n_is_lowered)
{
    cluster_state_t table = s_table (2);
    const uint64_t target[] = {3, 3};
    const member_t stays = {.node = 3,
                            .name = bytes_text ("three"),
                            .state = MEMBER_UP,
                            .version = 1,
                            .replicas_time = 1,
                            .replicas = {.items = &(factor_t){.n = 1}, .count = 1}};
    cluster_state_load_member (&table, &stays);
    for (uint32_t partition = 0; partition < 2; partition++) {
        s_member (&table, partition + 1, MEMBER_LEAVING);
        s_own (&table, partition, 0, partition + 1);
        s_own (&table, partition, 1, 0);
        s_own (&table, partition, 2, 3);
    }
    placement_t plan;
    placement_make (&plan, &table, target, 1, false, true, SLOT_REBUILD);
    cr_assert_eq (plan.vacated.count, 1);
    placement_clear (&plan);
    cluster_state_clear (&table);
}

/*  Node 1 leaves, and has a slot of partition 0, whose second slot is vacated. Node 2 leaves too,
 *  and has a slot of partition 1. Node 3 stays. */
static cluster_state_t s_table_with_two_leaving (void)
{
    cluster_state_t table = s_table (2);
    for (uint64_t node = 1; node <= 3; node++)
        s_member (&table, node, node < 3 ? MEMBER_LEAVING : MEMBER_UP);
    s_own (&table, 0, 0, 1);
    s_own (&table, 0, 1, 0);
    s_own (&table, 1, 0, 2);
    return table;
}

/*  Returns the only row that node 1 assigns, or one of version 0. */
static slot_t s_assigned (cluster_state_t *table, const uint64_t *target)
{
    placement_t plan;
    placement_make (&plan, table, target, 1, false, true, SLOT_REBUILD);
    cr_assert_leq (plan.assigned.count, 1);
    slot_t row = plan.assigned.count > 0 ? plan.assigned.items[0] : (slot_t){0};
    placement_clear (&plan);
    return row;
}

Test (placement, a_vacant_opening_slot_waits_for_no_leave)
{
    cluster_state_t table = s_table_with_two_leaving ();
    cluster_state_load_slot (&table, &(slot_t){.slot = 2, .version = 1, .stage = STAGE_OPENING});
    slot_t row = s_assigned (&table, (const uint64_t[]){3, 0, 0, 3, 0, 0});
    cr_assert (row.slot == 2 && row_stage (&row) == STAGE_CLOSING, "it stops the move of node 1");
    cluster_state_clear (&table);
}

Test (placement, a_vacated_slot_waits_for_no_member_of_another_region)
{
    cluster_state_t table = s_table_with_two_leaving ();
    const uint64_t target[] = {3, 0, 0, 3, 0, 0};
    cr_assert_eq (s_assigned (&table, target).version, 0);
    member_t row = *cluster_state_member (&table, 2), far;
    row.region = bytes_text ("us");
    codec_copy (&member_schema, &row, &far);
    cluster_state_load_member (&table, &far);
    codec_clear (&member_schema, &far);
    cr_assert_eq (s_assigned (&table, target).owner, 3);
    cluster_state_clear (&table);
}

Test (placement, a_region_without_replicas_waits_only_for_a_member_that_clears_out)
{
    cluster_state_t table = s_table_with_two_leaving ();
    factor_t elsewhere = {.region = region_id (bytes_text ("us")), .n = 1};
    cluster_state_load_member (&table, &(member_t){.node = 3,
                                                   .region = bytes_text ("us"),
                                                   .state = MEMBER_UP,
                                                   .version = 2,
                                                   .replicas_time = 1,
                                                   .replicas = {.items = &elsewhere, .count = 1}});
    const uint64_t target[] = {3, 3};
    slot_t row = s_assigned (&table, target);
    cr_assert_eq (row_stage (&row), STAGE_CLOSING, "node 2 may wait for node 1 in the same way");
    s_own (&table, 1, 0, 3);
    cr_assert_eq (s_assigned (&table, target).version, 0);
    cluster_state_clear (&table);
}
