/*  test_merkle.c - hash trees: the tree node of a key hash, and independence of insertion order. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "core/ring.h"
#include "core/rng.h"
#include "core/merkle.h"
#include "messages/limits.h"

Test (merkle, the_trees_of_all_partitions_stay_small)
{
    for (uint32_t partitions = 1; partitions <= LIMIT_PARTITIONS_COUNT; partitions *= 2) {
        unsigned depth = merkle_depth (partitions);
        cr_assert (depth >= 1 && depth <= LIMIT_TREE_DEPTH);
        size_t nodes = 0;
        for (unsigned i = 0; i <= depth; i++)
            nodes += merkle_width (i);
        cr_assert_leq (nodes * partitions * sizeof (uint64_t), 40u << 20, "%u", partitions);
    }
    cr_assert_eq (merkle_width (0), 1);
    cr_assert_eq (merkle_width (3), 4096);
}

Test (merkle, a_node_has_the_key_hashes_from_its_first_to_before_the_next)
{
    rng_t rng;
    rng_seed (&rng, 1);
    for (uint32_t partitions = 1; partitions <= LIMIT_PARTITIONS_COUNT; partitions *= 2)
        for (unsigned i = 0; i < 1000; i++) {
            uint64_t hash = i == 0 ? 0 : i == 1 ? UINT64_MAX : rng_next (&rng);
            uint32_t partition = ring_partition (partitions, hash);
            for (unsigned depth = 0; depth <= merkle_depth (partitions); depth++) {
                uint32_t node = merkle_node (partitions, depth, hash);
                cr_assert_lt (node, merkle_width (depth));
                uint64_t first = merkle_first (partitions, partition, depth, node);
                uint64_t last = merkle_first (partitions, partition, depth, node + 1ull) - 1;
                cr_assert (first <= hash && hash <= last, "%u partitions, depth %u", partitions,
                           depth);
                cr_assert_eq (merkle_node (partitions, depth, first), node);
                cr_assert_eq (merkle_node (partitions, depth, last), node);
                cr_assert_eq (ring_partition (partitions, first), partition);
                cr_assert_eq (ring_partition (partitions, last), partition);
                if (depth > 0)
                    cr_assert_eq (merkle_node (partitions, depth - 1, hash),
                                  node / LIMIT_TREE_WIDTH);
            }
        }
}

/*  Checks that each node is the combination of its children. */
static void s_check (const merkle_t *merkle, uint32_t partition)
{
    for (unsigned depth = 0; depth < merkle->depth; depth++)
        for (uint32_t node = 0; node < merkle_width (depth); node++) {
            uint64_t sum = 0;
            for (uint32_t child = 0; child < LIMIT_TREE_WIDTH; child++)
                sum ^= merkle_hash (merkle, partition, depth + 1, node * LIMIT_TREE_WIDTH + child);
            cr_assert_eq (merkle_hash (merkle, partition, depth, node), sum);
        }
}

Test (merkle, a_tree_is_what_is_in_it_whatever_the_order)
{
    enum { COUNT = 3000 };
    static uint64_t hashes[COUNT];
    rng_t rng;
    rng_seed (&rng, 2);
    for (uint32_t partitions = 1; partitions <= 32768; partitions *= 8) {
        merkle_t one, other;
        merkle_init (&one, partitions);
        merkle_init (&other, partitions);
        for (unsigned i = 0; i < COUNT; i++) {
            hashes[i] = rng_next (&rng);
            merkle_toggle (&one, ring_partition (partitions, hashes[i]), hashes[i], i);
        }
        for (unsigned i = COUNT; i-- > 0;)
            merkle_toggle (&other, ring_partition (partitions, hashes[i]), hashes[i], i);
        for (uint32_t partition = 0; partition < partitions; partition++)
            cr_assert_eq (merkle_hash (&one, partition, 0, 0),
                          merkle_hash (&other, partition, 0, 0));
        uint32_t partition = ring_partition (partitions, hashes[7]);
        s_check (&one, partition);
        /* One key of another state: all nodes above it differ, and no other. */
        merkle_toggle (&one, partition, hashes[7], 7);
        merkle_toggle (&one, partition, hashes[7], 8);
        s_check (&one, partition);
        for (unsigned depth = 0; depth <= one.depth; depth++)
            for (uint32_t node = 0; node < merkle_width (depth); node++)
                cr_assert_eq (merkle_hash (&one, partition, depth, node) !=
                                  merkle_hash (&other, partition, depth, node),
                              node == merkle_node (partitions, depth, hashes[7]));
        for (unsigned i = 0; i < COUNT; i++)
            merkle_toggle (&one, ring_partition (partitions, hashes[i]), hashes[i], i == 7 ? 8 : i);
        for (uint32_t i = 0; i < partitions; i++)
            for (unsigned depth = 0; depth <= one.depth; depth++)
                for (uint32_t node = 0; node < merkle_width (depth); node++)
                    cr_assert_eq (merkle_hash (&one, i, depth, node), 0);
        merkle_clear (&one);
        merkle_clear (&other);
        merkle_clear (&other); /* may be called twice */
    }
}

Test (merkle, equal_changes_do_not_cancel_each_other_out)
{
    /* A XOR of plain hashes would miss two keys that swap states or change by the same bits. */
    merkle_t one, other;
    merkle_init (&one, 1);
    merkle_init (&other, 1);
    merkle_toggle (&one, 0, 1, 10);
    merkle_toggle (&one, 0, 2, 20);
    merkle_toggle (&other, 0, 1, 20);
    merkle_toggle (&other, 0, 2, 10);
    cr_assert_neq (merkle_hash (&one, 0, 0, 0), merkle_hash (&other, 0, 0, 0));
    merkle_toggle (&one, 0, 3, 3);
    cr_assert_neq (merkle_hash (&one, 0, 0, 0), merkle_hash (&other, 0, 0, 0));
    merkle_clear (&one);
    merkle_clear (&other);
}

Test (merkle, a_node_that_is_none_has_no_hash)
{
    merkle_t merkle;
    merkle_init (&merkle, 4);
    merkle_toggle (&merkle, 1, (uint64_t) 1 << 62, 5);
    cr_assert_neq (merkle_hash (&merkle, 1, 0, 0), 0);
    cr_assert_eq (merkle_hash (&merkle, 0, 0, 0), 0);
    cr_assert_eq (merkle_hash (&merkle, 4, 0, 0), 0);
    cr_assert_eq (merkle_hash (&merkle, UINT32_MAX, 0, 0), 0);
    cr_assert_eq (merkle_hash (&merkle, 1, 4, 0), 0);
    cr_assert_eq (merkle_hash (&merkle, 1, 0, 1), 0);
    cr_assert_eq (merkle_hash (&merkle, 1, 3, UINT32_MAX), 0);
    merkle_clear (&merkle);
}
