/*  test_ring.c - the partition of a hash, the table of slots, and invalid rings. */
#include "drive.h"

#include "core/rng.h"

Test (ring, a_partition_is_the_share_of_the_hash)
{
    static const uint32_t partitions[] = {1, 2, 256, 65536};
    rng_t rng;
    rng_seed (&rng, 1);
    for (size_t i = 0; i < 4; i++) {
        uint64_t share = UINT64_MAX / partitions[i] + (partitions[i] > 1);
        for (unsigned round = 0; round < 10000; round++) {
            uint64_t hash = rng_next (&rng);
            uint32_t wanted = partitions[i] == 1 ? 0 : (uint32_t) (hash / share);
            cr_assert_eq (ring_partition (partitions[i], hash), wanted);
        }
        for (uint32_t p = 1; p < partitions[i]; p++) {
            cr_assert_eq (ring_partition (partitions[i], share * p), p, "its first hash");
            cr_assert_eq (ring_partition (partitions[i], share * p - 1), p - 1, "the one before");
        }
        cr_assert_eq (ring_partition (partitions[i], 0), 0);
        cr_assert_eq (ring_partition (partitions[i], UINT64_MAX), partitions[i] - 1);
    }
}

Test (ring, the_hash_is_the_contracts)
{
    /* XXH3-64 with seed 0, from its specification's sanity check; clients compute it themselves. */
    cr_assert_eq (hash_bytes (bytes_view (NULL, 0)), 0x2d06800538d394c2u);
    cr_assert_neq (hash_bytes (bytes_text ("a")), hash_bytes (bytes_text ("b")));
}

Test (ring, a_table_is_read_back)
{
    settings_t settings = drive_settings (8, 3, 2, 2);
    message_t *message = drive_snapshot (&settings, 2);
    message->snapshot.members.items[1].state = MEMBER_REMOVED;
    message->snapshot.slots.items[1].pending = 1; /* no slot moves from a removed member */
    ring_t *ring = ring_new (&message->snapshot);
    message_destroy (&message); /* the ring has its own */
    cr_assert_not_null (ring);
    cr_assert_eq (ring_version (ring), 2 + 16);
    cr_assert_eq (ring_self (ring), 1);
    cr_assert_eq (ring_identity (ring)->partitions, 8);
    size_t count;
    cr_assert_not_null (ring_members (ring, &count));
    cr_assert_eq (count, 2);
    cr_assert (bytes_equal (ring_member (ring, 2)->name, bytes_text ("node2")));
    cr_assert_null (ring_member (ring, 3));
    for (uint32_t p = 0; p < 8; p++) {
        for (uint8_t slot = 0; slot < 2; slot++) {
            bool gone = (p + slot) % 2 == 1;
            cr_assert_eq (ring_slot (ring, p, slot)->owner, gone ? 0 : 1, "its owner is gone");
            cr_assert_eq (ring_slot (ring, p, slot)->version, 1);
        }
        slot_list_t rows;
        ring_rows (ring, p, &rows);
        cr_assert_eq (rows.count, 2);
        cr_assert_eq (rows.items[0].owner, p % 2 + 1, "the row itself is what it was");
        cr_assert_eq (rows.items[1].owner, (p + 1) % 2 + 1);
        cr_assert_eq (rows.items[1].pending, p == 0);
        cr_assert_eq (ring_slot (ring, p, 1)->pending, 0);
        cr_assert (ring_calm (ring, p));
        free (rows.items);
        cr_assert_eq (ring_slot (ring, p, 2)->owner, 0, "vacant");
        cr_assert_eq (ring_slot (ring, p, 2)->partition, p);
        cr_assert_eq (ring_slot (ring, p, 2)->slot, 2);
        cr_assert_eq (ring_slot_of (ring, p, 1), (int) (p % 2));
        cr_assert_eq (ring_slot_of (ring, p, 3), -1);
    }
    cr_assert_eq (drive_load (ring, 1), 8);
    cr_assert_eq (drive_load (ring, 3), 0);
    ring_destroy (&ring);
    cr_assert_null (ring);
    ring_destroy (&ring);
}

/*  Changes to one row or the identity of a valid table with 4 partitions and 2 slots. */
typedef enum {
    AS_IT_IS,
    NO_PARTITIONS,
    THREE_PARTITIONS,
    TOO_MANY_PARTITIONS,
    NO_SLOTS,
    TOO_MANY_SLOTS,
    PARTITION_OUTSIDE,
    SLOT_OUTSIDE,
    SLOT_TWICE,
    SLOT_TWICE_WITHOUT_VERSION,
    CHANGES
} ring_change_t;

static bool s_taken (ring_change_t change)
{
    settings_t settings = drive_settings (4, 2, 1, 1);
    message_t *message = drive_snapshot (&settings, 2);
    identity_t *identity = &message->snapshot.identity;
    slot_t *row = &message->snapshot.slots.items[5]; /* slot 1 of partition 2 */
    switch (change) {
    case NO_PARTITIONS: identity->partitions = 0; break;
    case THREE_PARTITIONS: identity->partitions = 6; break;
    case TOO_MANY_PARTITIONS: identity->partitions = 2 * LIMIT_PARTITIONS_COUNT; break;
    case NO_SLOTS: identity->n = 0; break;
    case TOO_MANY_SLOTS: identity->n = LIMIT_N + 1; break;
    case PARTITION_OUTSIDE: row->partition = 4; break;
    case SLOT_OUTSIDE: row->slot = 2; break;
    case SLOT_TWICE: row->slot = 0; break;
    case SLOT_TWICE_WITHOUT_VERSION:
        row->slot = 0;
        row[-1].version = row->version = 0;
        break;
    case AS_IT_IS:
    case CHANGES: break;
    }
    ring_t *ring = ring_new (&message->snapshot);
    bool taken = ring != NULL;
    ring_destroy (&ring);
    message_destroy (&message);
    return taken;
}

/*  Three nodes and three slots. Then one node leaves, and gives up its slot. */
Test (ring, a_vacant_slot_is_for_who_stays_and_owns_none)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    message_t *message = drive_snapshot (&settings, 3);
    member_t *members = message->snapshot.members.items;
    slot_t *slots = message->snapshot.slots.items;
    uint64_t firsts[] = {1, 2, 3, 0};
    ring_t *ring = NULL;
    for (size_t i = 0; i < 4; i++) {
        ring = ring_new (&message->snapshot);
        cr_assert_eq (ring_first (ring, 0), firsts[i]);
        cr_assert_eq (ring_fillable (ring, 0, 0), i > 0);
        ring_destroy (&ring);
        slots[i < 3 ? i : 0].owner = 0;
    }
    slots[1].owner = 2;
    slots[2].owner = 3;
    static const bool fillable[] = {true, true, false, false, false};
    for (member_state_t state = MEMBER_JOINING; state <= MEMBER_REMOVED; state++) {
        members[0].state = state;
        ring = ring_new (&message->snapshot);
        cr_assert_eq (ring_fillable (ring, 0, 0), fillable[state], "%u", (unsigned) state);
        ring_destroy (&ring);
    }
    message_destroy (&message);
}

Test (ring, a_table_that_contradicts_itself_is_refused)
{
    cr_assert (s_taken (AS_IT_IS));
    for (int change = AS_IT_IS + 1; change < CHANGES; change++)
        cr_assert_not (s_taken ((ring_change_t) change), "change %d", change);
}

/*  The ring of an actor that gets the slots of `original` as shared memory. */
static ring_t *s_follower (message_t *original)
{
    effects_t effects;
    effects_init (&effects);
    ring_t *ring = NULL;
    message_t *message = message_share_slots (original);
    cr_assert (codec_equal (&snapshot_schema, &message->snapshot, &original->snapshot));
    ring_follow (&ring, message, &effects);
    message_destroy (&message);
    effects_clear (&effects);
    return ring;
}

Test (ring, actors_share_the_slots_until_one_persists_a_row)
{
    for (uint32_t partitions = 4; partitions <= 4096; partitions *= 32) {
        settings_t settings = drive_settings (partitions, 3, 2, 2);
        message_t *message = drive_snapshot (&settings, 3);
        ring_t *one = s_follower (message), *other = s_follower (message);
        message_destroy (&message);
        cr_assert_eq (ring_slot (one, 0, 0), ring_slot (other, 0, 0));
        slot_t row = {.partition = 1, .slot = 2, .version = 1, .owner = 9};
        ring_apply_rows (one, &(slot_list_t){.items = &row, .count = 1});
        cr_assert_eq (ring_slot (one, 0, 0), ring_slot (other, 0, 0), "the row is not newer");
        row.version = 2;
        ring_apply_rows (one, &(slot_list_t){.items = &row, .count = 1});
        cr_assert_eq (ring_slot (one, 1, 2)->owner, 9);
        cr_assert_eq (ring_slot (other, 1, 2)->owner, 1);
        ring_destroy (&other);
        cr_assert_eq (ring_slot (one, partitions - 1, 2)->owner, (partitions + 1) % 3 + 1);
        ring_destroy (&one);
    }
}

Test (ring, a_table_that_is_used_again_has_the_new_rows_and_names_gone_owners)
{
    effects_t effects;
    effects_init (&effects);
    ring_t *ring = NULL;
    for (uint32_t round = 0; round < 6; round++) {
        settings_t settings = drive_settings (round < 3 ? 4 : 4096, 3, 2, 2);
        message_t *original = drive_snapshot (&settings, 4);
        for (size_t i = 0; i < original->snapshot.slots.count; i++)
            original->snapshot.slots.items[i].owner = i % 3 + 1;
        original->snapshot.members.items[3].state = MEMBER_LEFT;
        message_t *message = message_share_slots (original);
        ring_follow (&ring, message, &effects);
        message_destroy (&message);
        message_destroy (&original);
        slot_t row = {.partition = round % 3, .slot = 2, .version = 2, .owner = 4};
        ring_apply_rows (ring, &(slot_list_t){.items = &row, .count = 1});
        for (uint32_t p = 0; p < 4; p++) {
            slot_list_t rows = {0};
            ring_rows (ring, p, &rows);
            cr_assert_eq (ring_slot (ring, p, 2)->owner, p == row.partition ? 0 : 3);
            cr_assert_eq (rows.items[2].owner, p == row.partition ? 4 : 3);
            free (rows.items);
        }
    }
    ring_destroy (&ring);
    effects_clear (&effects);
}

Test (ring, shared_slots_give_the_same_table_as_copied_ones)
{
    enum { WHOLE, ROW_MISSING, OWNER_GONE, OUT_OF_ORDER, NO_VERSION, NO_ROWS, CASES };
    settings_t settings = drive_settings (4, 3, 2, 2);
    for (int i = 0; i < CASES; i++) {
        message_t *message = drive_snapshot (&settings, 3);
        slot_list_t *rows = &message->snapshot.slots;
        rows->count = i == NO_ROWS ? 0 : rows->count - (i == ROW_MISSING);
        message->snapshot.members.items[1].state = i == OWNER_GONE ? MEMBER_LEFT : MEMBER_UP;
        rows->items[0].slot = i == OUT_OF_ORDER;
        rows->items[1].slot = i != OUT_OF_ORDER;
        rows->items[2].version = i != NO_VERSION;
        ring_t *copied = ring_new (&message->snapshot), *shared = s_follower (message);
        message_destroy (&message);
        cr_assert_eq (shared == NULL, i == NO_VERSION);
        for (uint8_t place = 0; shared != NULL && place < 4 * 3; place++)
            cr_assert (codec_equal (&slot_schema, ring_slot (copied, place / 3, place % 3),
                                    ring_slot (shared, place / 3, place % 3)),
                       "case %d, place %u", i, place);
        ring_destroy (&copied);
        ring_destroy (&shared);
    }
}

Test (ring, following_takes_the_new_and_says_so)
{
    settings_t settings = drive_settings (4, 2, 1, 1);
    effects_t effects;
    effects_init (&effects);
    ring_t *ring = NULL;
    message_t *message = drive_snapshot (&settings, 1);
    message->from = (address_t){.role = ROLE_GOSSIP};
    message->snapshot.sequence = 41;
    ring_follow (&ring, message, &effects);
    cr_assert_not_null (ring);
    cr_assert_eq (effects.count, 1);
    cr_assert_eq (effects.items[0].to.role, ROLE_GOSSIP);
    cr_assert_eq (effects.items[0].message->type, MESSAGE_snapshot_ack);
    cr_assert_eq (effects.items[0].message->snapshot_ack.sequence, 41);
    message_destroy (&message);
    effects_reset (&effects);

    message = drive_snapshot (&settings, 2);
    message->snapshot.slots.items[3].partition = 4;
    ring_follow (&ring, message, &effects);
    cr_assert_eq (effects.count, 0, "what was passed over was not seen");
    cr_assert_eq (ring_version (ring), 5, "and the old one holds");
    message->snapshot.slots.items[3].partition = 1;
    ring_follow (&ring, message, &effects);
    cr_assert_eq (ring_version (ring), 10);
    message_destroy (&message);
    effects_clear (&effects);
    ring_destroy (&ring);
}

Test (ring, a_tables_version_is_the_sum_of_its_rows)
{
    settings_t settings = drive_settings (4, 2, 1, 1);
    message_t *message = drive_snapshot (&settings, 3);
    cr_assert_eq (ring_sum (&message->snapshot), 3 + 8);
    message->snapshot.members.items[2].version = 6;
    cr_assert_eq (ring_sum (&message->snapshot), 3 + 8 + 5);
    message->snapshot.slots.items[7].version = 3;
    cr_assert_eq (ring_sum (&message->snapshot), 3 + 8 + 5 + 2);
    message_destroy (&message);
}

/*  A ring of `count` members, as node 1 has it. */
static ring_t *s_ring (uint32_t partitions, uint8_t n, size_t count)
{
    settings_t settings = drive_settings (partitions, n, 1, 1);
    message_t *message = drive_snapshot (&settings, count);
    ring_t *ring = ring_new (&message->snapshot);
    cr_assert_not_null (ring);
    message_destroy (&message);
    return ring;
}

Test (ring, what_is_heard_of_peers_outlives_a_snapshot)
{
    ring_t *ring = s_ring (4, 2, 3);
    uint32_t age_ms;
    cr_assert_eq (ring_stamp (ring, 2, 5000000, &age_ms).nonce, 0, "never heard of");
    peer_status_t items[] = {{.node = 2, .reachable = true, .stamp = {.nonce = 7, .clock_ms = 90}},
                             {.node = 3, .reachable = false},
                             {.node = 9, .reachable = true}};
    peers_t peers = {.peers = {.items = items, .count = 3}};
    ring_apply_peers (ring, &peers, 5000000);
    cr_assert (ring_reachable (ring, 1), "itself");
    cr_assert (ring_reachable (ring, 2));
    cr_assert_not (ring_reachable (ring, 3));
    cr_assert_not (ring_reachable (ring, 9), "a stranger");
    for (uint64_t node = 1; node <= 9; node++)
        cr_assert_eq (ring_takes_states (ring, node), node <= 2);

    settings_t settings = drive_settings (4, 2, 1, 1);
    message_t *message = drive_snapshot (&settings, 4);
    effects_t effects;
    effects_init (&effects);
    ring_follow (&ring, message, &effects);
    stamp_t stamp = ring_stamp (ring, 2, 5250000, &age_ms);
    cr_assert_eq (stamp.nonce, 7);
    cr_assert_eq (stamp.clock_ms, 90);
    cr_assert_eq (age_ms, 250);
    cr_assert_eq (ring_stamp (ring, 4, 5250000, &age_ms).nonce, 0);
    cr_assert_eq (ring_stamp (ring, 1, 5250000, &age_ms).nonce, 0, "our own replica needs none");
    message_destroy (&message);
    effects_clear (&effects);
    ring_destroy (&ring);
}

Test (ring, the_clock_of_a_member_that_is_not_listed_is_unknown)
{
    ring_t *ring = s_ring (4, 2, 3);
    peer_status_t items[] = {{.node = 2, .wall_ms = 1000}, {.node = 3, .wall_ms = 1000}};
    ring_apply_peers (ring, &(peers_t){.peers = {.items = items, .count = 2}}, 5000000);
    cr_assert_eq (ring_wall_ms (ring, 3, 0, 6000000), 2000);
    ring_apply_peers (ring, &(peers_t){.peers = {.items = items, .count = 1}}, 9000000);
    cr_assert_eq (ring_wall_ms (ring, 3, 0, 9000000), 0);
    ring_destroy (&ring);
}

Test (ring, only_a_higher_version_is_put_in_place)
{
    ring_t *ring = s_ring (4, 2, 3);
    slot_t rows[] = {{.partition = 1, .slot = 0, .version = 2, .owner = 3},
                     {.partition = 1, .slot = 1, .version = 1, .owner = 1},
                     {.partition = 4, .slot = 0, .version = 9, .owner = 1},
                     {.partition = 0, .slot = 2, .version = 9, .owner = 1}};
    slot_list_t list = {.items = rows, .count = 4};
    ring_apply_rows (ring, &list);
    cr_assert_eq (ring_slot (ring, 1, 0)->owner, 3);
    cr_assert_eq (ring_slot (ring, 1, 1)->owner, 3, "version 1 was there before");
    ring_destroy (&ring);
}

Test (ring, fallbacks_are_the_others_in_an_order_of_the_partitions_own)
{
    ring_t *ring = s_ring (64, 3, 7);
    size_t first_of[8] = {0};
    for (uint32_t p = 0; p < 64; p++) {
        uint64_t nodes[7];
        cr_assert_eq (ring_fallbacks (ring, p, 0, 0, nodes, 7), 4);
        for (size_t i = 0; i < 4; i++) {
            cr_assert_lt (ring_slot_of (ring, p, nodes[i]), 0, "an owner is no fallback");
            for (size_t k = 0; k < i; k++)
                cr_assert_neq (nodes[i], nodes[k]);
        }
        uint64_t again[2];
        cr_assert_eq (ring_fallbacks (ring, p, 0, 0, again, 2), 2);
        cr_assert_eq (again[0], nodes[0]);
        cr_assert_eq (again[1], nodes[1]);
        first_of[nodes[0]]++;
    }
    for (size_t node = 1; node <= 7; node++)
        cr_assert_gt (first_of[node], 0, "node %zu is never the first", node);
    ring_destroy (&ring);
}

/*  Returns the first fallback of a slot. Nodes 1 to 3 are the owners, and 4 to 6 share their
 *  zones. */
static uint64_t s_first_fallback (uint8_t slot)
{
    static const char *const zones[] = {"a", "b", "c"};
    settings_t settings = drive_settings (1, 3, 2, 2);
    message_t *message = drive_snapshot (&settings, 6);
    for (size_t i = 0; i < 6; i++) {
        member_t *member = &message->snapshot.members.items[i];
        bytes_clear (&member->zone);
        member->zone = bytes_text (zones[i % 3]);
    }
    ring_t *ring = ring_new (&message->snapshot);
    uint64_t nodes[6];
    cr_assert_eq (ring_fallbacks (ring, 0, slot, 0, nodes, 6), 3);
    ring_destroy (&ring);
    message_destroy (&message);
    return nodes[0];
}

Test (ring, a_fallback_in_the_zone_of_another_owner_comes_last)
{
    for (uint8_t slot = 0; slot < 3; slot++)
        cr_assert_eq (s_first_fallback (slot), 4u + slot);
}

/*  Returns true if node 4, which joins and is the only member without a slot, is a fallback. */
static bool s_stands_in (uint8_t shard, uint8_t refuses)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    message_t *message = drive_snapshot (&settings, 4);
    member_t *member = &message->snapshot.members.items[3];
    member->state = MEMBER_JOINING;
    member->shard = shard;
    member->shard_of = bytes_text (shard > 0 ? "node1" : "");
    ring_t *ring = ring_new (&message->snapshot);
    peer_status_t peer = {.node = 4, .reachable = true, .refuses = refuses};
    ring_apply_peers (ring, &(peers_t){.peers = {.items = &peer, .count = 1}}, 1);
    uint64_t node;
    size_t count = ring_fallbacks (ring, 0, 0, 0, &node, 1);
    ring_destroy (&ring);
    message_destroy (&message);
    return count == 1;
}

Test (ring, a_joining_member_is_a_fallback_unless_it_is_an_unchecked_shard)
{
    cr_assert_not (s_stands_in (1, REFUSES_UNCHECKED));
    cr_assert (s_stands_in (1, 0));
    cr_assert (s_stands_in (0, REFUSES_UNCHECKED));
}

Test (ring, states_have_names)
{
    cr_assert_str_eq (member_state_name (MEMBER_UP), "up");
    cr_assert_str_eq (member_state_name (MEMBER_JOINING), "joining");
    cr_assert_str_eq (member_state_name (MEMBER_LEFT), "left");
    cr_assert_str_eq (member_state_name (200), "removed");
}
