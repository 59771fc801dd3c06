/*  test_machines.c - the claim among machines and shards. */
#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#include "claim_target.h"
#include "core/hash.h"
#include "core/machines.h"
#include "core/ring.h"
#include "core/rng.h"
#include "core/vote_rule.h"

#define MEMBERS 24
#define PARTITIONS 256u
#define N 3u
#define PLACES ((size_t) PARTITIONS * N)

typedef struct {
    member_t items[MEMBERS];
    member_list_t list;
    uint64_t owners[PLACES];
} fleet_t;

static const char s_letters[] = "abcdefghijklmnopqrstuvwx";

static bytes_t s_letter (size_t index)
{
    return bytes_view (s_letters + index, 1);
}

/*  Member i has the id i + 1, and joins last. */
static member_t *s_join (fleet_t *self, size_t machine)
{
    size_t i = self->list.count++;
    self->list.items = self->items;
    self->items[i] = (member_t){.node = i + 1,
                                .name = s_letter (i),
                                .machine = s_letter (machine),
                                .weight = 1,
                                .state = MEMBER_UP,
                                .joined = 2 * i};
    return &self->items[i];
}

static void s_add_shard (fleet_t *self, size_t first, uint8_t number)
{
    member_t *shard = s_join (self, first);
    shard->shard_of = s_letter (first);
    shard->shard = number;
}

static void s_claim (fleet_t *self)
{
    claim_target (PARTITIONS, N, &self->list, self->owners);
}

/*  Begins the spreading after all joins so far, and claims. */
static void s_spread (fleet_t *self)
{
    self->items[0].spread_time = 2 * self->list.count - 1;
    s_claim (self);
}

static const member_t *s_owner (const fleet_t *self, size_t place)
{
    cr_assert_neq (self->owners[place], 0);
    return &self->items[self->owners[place] - 1];
}

/*  The slots whose machine, or zone, has an earlier slot of the partition. */
static size_t s_crowded (const fleet_t *self, bool by_zone)
{
    size_t count = 0;
    for (size_t place = 0; place < PLACES; place++) {
        bool again = false;
        for (size_t other = place - place % N; other < place; other++) {
            const member_t *a = s_owner (self, place), *b = s_owner (self, other);
            again |= by_zone ? bytes_equal (a->zone, b->zone) : machines_id (a) == machines_id (b);
        }
        count += again;
    }
    return count;
}

static size_t s_moves (const fleet_t *self, const fleet_t *before)
{
    size_t count = 0;
    for (size_t place = 0; place < PLACES; place++) {
        const uint64_t *row = before->owners + place - place % N;
        count += self->owners[place] != row[0] && self->owners[place] != row[1] &&
                 self->owners[place] != row[2];
    }
    return count;
}

static size_t s_held (const fleet_t *self, size_t member)
{
    size_t count = 0;
    for (size_t place = 0; place < PLACES; place++)
        count += self->owners[place] == member + 1;
    return count;
}

/*  Draws members on `machines`, of which some leave, but never the first three. */
static void s_draw (fleet_t *self, rng_t *rng, size_t machines, size_t zones)
{
    *self = (fleet_t){0};
    size_t count = 4 + rng_below (rng, 7);
    for (size_t i = 0; i < count; i++) {
        size_t machine = i < N ? i : rng_below (rng, machines);
        member_t *member = s_join (self, machine);
        member->zone = s_letter (machine % zones);
        member->weight = rng_below (rng, 3) ? 1 : (double) (1 + rng_below (rng, 8)) / 2;
        if (i >= N && rng_below (rng, 4) == 0) {
            member->state = MEMBER_LEFT;
            member->left = member->joined + 1 + rng_below (rng, 8);
        }
    }
}

Test (machines, is_the_host_of_the_peer_endpoint_unless_it_is_named)
{
    member_t one = {.peer = bytes_text ("tcp://[fd00::1]:7102")};
    member_t other = {.peer = bytes_text ("tcp://[fd00::1]:7202")};
    cr_assert (bytes_equal (machines_of (&one), bytes_text ("fd00::1")));
    cr_assert_eq (machines_id (&one), machines_id (&other));
    other.region = bytes_text ("us");
    cr_assert_neq (machines_id (&one), machines_id (&other));
    one.machine = bytes_text ("db1");
    cr_assert (bytes_equal (machines_of (&one), bytes_text ("db1")));
}

/*  The number comes from the claim of 0.8.0. */
Test (machines, until_the_spreading_the_claim_is_that_of_0_8_0)
{
    uint64_t sum = 0;
    rng_t rng;
    rng_seed (&rng, 1);
    for (size_t round = 0; round < 40; round++) {
        fleet_t fleet;
        uint8_t owners[PLACES];
        s_draw (&fleet, &rng, 5, 1 + round % 4);
        s_claim (&fleet);
        for (size_t place = 0; place < PLACES; place++)
            owners[place] = (uint8_t) fleet.owners[place];
        sum = sum * 31 + hash_bytes (bytes_view (owners, sizeof owners));
    }
    cr_assert_eq (sum, 5694272262952680250u);
}

Test (machines, the_spreading_moves_only_crowded_slots)
{
    rng_t rng;
    rng_seed (&rng, 2);
    for (size_t round = 0; round < 30; round++) {
        fleet_t fleet;
        s_draw (&fleet, &rng, 3 + round % 3, 1 + round / 3 % 2);
        s_claim (&fleet);
        const fleet_t before = fleet;
        fleet.items[1].spread_time = 100;
        s_claim (&fleet);
        cr_assert_eq (s_crowded (&fleet, false), 0, "round %zu", round);
        cr_assert_eq (s_moves (&fleet, &before), s_crowded (&before, false), "round %zu", round);
    }
}

Test (machines, equal_machines_stay_even)
{
    fleet_t fleet = {0};
    for (size_t i = 0; i < 9; i++)
        s_join (&fleet, i % 3);
    s_spread (&fleet);
    for (size_t i = 0; i < 9; i++)
        cr_assert (s_held (&fleet, i) == 85 || s_held (&fleet, i) == 86, "%zu", s_held (&fleet, i));
}

Test (machines, joins_and_leaves_keep_replicas_apart_and_need_no_new_fold)
{
    rng_t rng;
    rng_seed (&rng, 3);
    for (size_t round = 0; round < 12; round++) {
        fleet_t fleet;
        uint64_t followed[PLACES];
        claim_t *claim = claim_new (PARTITIONS, N);
        s_draw (&fleet, &rng, 3 + round % 4, 1 + round % 3);
        fleet.items[0].spread_time = 1 + rng_below (&rng, 6);
        size_t count = fleet.list.count;
        for (fleet.list.count = N; fleet.list.count <= count; fleet.list.count++) {
            s_claim (&fleet);
            claim_follow (claim, &fleet.list, followed);
            cr_assert_eq (s_crowded (&fleet, false), 0, "round %zu", round);
            cr_assert_arr_eq (followed, fleet.owners, sizeof followed);
        }
        claim_destroy (&claim);
    }
}

Test (machines, weights_yield_and_zones_do_not)
{
    fleet_t fleet = {0};
    s_join (&fleet, 0)->spread_time = 1;
    s_join (&fleet, 1);
    s_join (&fleet, 2)->weight = 0.01;
    s_join (&fleet, 0)->weight = 100;
    s_claim (&fleet);
    cr_assert_eq (s_held (&fleet, 2), PARTITIONS);
    /* The first machine now has the only members of two zones. */
    fleet.items[0].zone = s_letter (0);
    fleet.items[3].zone = s_letter (1);
    s_claim (&fleet);
    cr_assert_eq (s_crowded (&fleet, true), 0);
    cr_assert_eq (s_crowded (&fleet, false), PARTITIONS);
}

Test (machines, zones_may_cross_machines)
{
    static const size_t places[][2] = {{0, 0}, {1, 0}, {2, 1}, {1, 1}, {2, 2},
                                       {0, 1}, {0, 2}, {1, 2}, {2, 0}}; /* zone, machine */
    for (size_t count = 5; count <= 9; count++)
        for (uint64_t time = 1; time <= 100; time += 99) {
            fleet_t fleet = {0};
            for (size_t i = 0; i < count; i++)
                s_join (&fleet, places[i][1])->zone = s_letter (places[i][0]);
            fleet.items[0].spread_time = time;
            s_claim (&fleet);
            cr_assert_eq (s_crowded (&fleet, true) + s_crowded (&fleet, false), 0, "%zu", count);
        }
}

Test (machines, on_one_machine_nothing_moves_and_of_two_none_has_all_replicas)
{
    fleet_t fleet = {0};
    for (size_t i = 0; i < 5; i++)
        s_join (&fleet, 0);
    s_claim (&fleet);
    const fleet_t before = fleet;
    s_spread (&fleet);
    cr_assert_eq (s_moves (&fleet, &before), 0);
    s_join (&fleet, 1);
    s_claim (&fleet);
    cr_assert_eq (s_crowded (&fleet, false), PARTITIONS);
}

Test (machines, a_further_shard_takes_its_part_from_its_own_node)
{
    fleet_t fleet = {0};
    for (size_t i = 0; i < 3; i++)
        s_join (&fleet, i);
    s_spread (&fleet);
    for (uint8_t number = 1; number < 8; number++) {
        for (size_t first = 0; first < 3; first++) {
            const fleet_t before = fleet;
            s_add_shard (&fleet, first, number);
            s_claim (&fleet);
            cr_assert_eq (s_moves (&fleet, &before), PARTITIONS / (number + 1u));
            cr_assert_eq (s_crowded (&fleet, false), 0);
        }
        for (size_t i = 0; i < fleet.list.count; i++)
            cr_assert_leq (s_held (&fleet, i) - PARTITIONS / (number + 1u), 1);
        for (size_t place = 0; place < PLACES; place++)
            cr_assert_eq (s_owner (&fleet, place)->shard,
                          s_owner (&fleet, place - place % N)->shard);
    }
}

Test (machines, shards_go_with_their_first_and_add_no_replica)
{
    fleet_t fleet = {0};
    s_join (&fleet, 0);
    s_join (&fleet, 1);
    s_add_shard (&fleet, 1, 1);
    s_spread (&fleet);
    cr_assert_eq (s_held (&fleet, 1) + s_held (&fleet, 2), PARTITIONS);
    fleet.items[1].state = MEMBER_LEAVING;
    s_claim (&fleet);
    cr_assert_eq (s_held (&fleet, 1) + s_held (&fleet, 2), 0);
}

/*  Members 1, 4 and 5 are the shards of node a. Members 2 and 3 are plain nodes. */
static void s_join_unequal (fleet_t *self)
{
    *self = (fleet_t){0};
    for (size_t machine = 0; machine < 3; machine++)
        s_join (self, machine);
    s_add_shard (self, 0, 1);
    s_add_shard (self, 0, 2);
}

static size_t s_count_units (const fleet_t *self)
{
    uint64_t *units = machines_units (&self->list);
    size_t count = machines_count_ids (units, self->list.count);
    free (units);
    return count;
}

Test (machines, shards_count_once_unless_their_node_is_lone)
{
    static fleet_t fleet;
    s_join_unequal (&fleet);
    cr_assert_eq (s_count_units (&fleet), 3);
    fleet.items[1].region = bytes_text ("us");
    cr_assert_eq (s_count_units (&fleet), 3, "the third member is not reachable, and counts");
    fleet.items[2].state = MEMBER_LEAVING;
    cr_assert_eq (s_count_units (&fleet), 3);
    fleet.items[2].state = MEMBER_REMOVED;
    cr_assert_eq (s_count_units (&fleet), 5);
}

Test (machines, plain_nodes_on_one_host_count_each)
{
    static fleet_t fleet;
    for (size_t i = 0; i < 3; i++)
        s_join (&fleet, 0);
    cr_assert_eq (s_count_units (&fleet), 3);
    s_add_shard (&fleet, 0, 1);
    cr_assert_eq (s_count_units (&fleet), 3);
}

static void s_fill_rows (slot_t rows[N], uint64_t one, uint64_t two, uint64_t three)
{
    const uint64_t owners[N] = {one, two, three};
    for (uint8_t slot = 0; slot < N; slot++)
        rows[slot] = (slot_t){.slot = slot, .version = 1, .owner = owners[slot]};
}

Test (machines, coshards_have_one_vote)
{
    static fleet_t fleet;
    slot_t rows[N];
    s_join_unequal (&fleet);
    s_fill_rows (rows, 1, 2, 4);
    partition_view_t view = {rows, N, fleet.items, fleet.list.count};
    vote_rule_t rule = vote_rule (&view, 0);
    cr_assert_not (vote_rule_decides (&rule, 05));
    cr_assert (vote_rule_decides (&rule, 03) && vote_rule_decides (&rule, 06));
    cr_assert_eq (vote_rule_spare (&rule, 07), 0);
    s_fill_rows (rows, 1, 5, 4);
    fleet.items[1].state = fleet.items[2].state = MEMBER_LEFT;
    rule = vote_rule (&view, 0);
    cr_assert (vote_rule_decides (&rule, 05), "a lone node");
}

Test (machines, a_vacant_slot_waits_for_no_shard_of_an_owner)
{
    static fleet_t fleet;
    slot_t rows[N];
    s_join_unequal (&fleet);
    s_fill_rows (rows, 4, 2, 0);
    partition_view_t view = {rows, N, fleet.items, fleet.list.count};
    cr_assert_not (voters_is_still (&view));
    fleet.items[2].state = MEMBER_REMOVED;
    cr_assert (voters_is_still (&view));
}

Test (machines, a_first_shard_clears_out_only_when_its_node_has_no_slot)
{
    static fleet_t fleet;
    member_t *first = s_join (&fleet, 0), *second = &fleet.items[1], *third = &fleet.items[2];
    s_add_shard (&fleet, 0, 1);
    s_add_shard (&fleet, 0, 2);
    s_join (&fleet, 3);
    first->state = second->state = third->state = MEMBER_LEAVING;
    const slot_t slots[] = {{.owner = 4}, {.owner = second->node}};
    cr_assert (machines_clears_out (&fleet.list, first, slots, 1));
    cr_assert_not (machines_clears_out (&fleet.list, first, slots, 2));
    cr_assert_not (machines_clears_out (&fleet.list, second, slots, 2));
    cr_assert (machines_clears_out (&fleet.list, third, slots, 2), "it waits for no other shard");
    second->state = MEMBER_REMOVED;
    cr_assert (machines_clears_out (&fleet.list, first, slots, 2));
}
