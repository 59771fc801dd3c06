/*  test_outlier.c - the rule for slow nodes follows the table in cases.json. */
#include <criterion/criterion.h>
#include <string.h>

#include "cases.h"
#include "client/transport/outlier.h"

#define NODES_COUNT 4

static void s_play (json_t *row)
{
    outlier_t nodes[NODES_COUNT] = {0}, *others[NODES_COUNT];
    const char *name, *shunned;
    json_t *replies;
    int count, now_ms, node, class, took_ms;
    cr_assert_eq (
        json_unpack (row, "{sssiso}", "name", &name, "nodes", &count, "replies", &replies), 0);
    cr_assert_leq (count, NODES_COUNT);
    for (size_t i = 0; i < json_array_size (replies); i++) {
        cr_assert_eq (json_unpack (json_array_get (replies, i), "[iiiis]", &now_ms, &node, &class,
                                   &took_ms, &shunned),
                      0);
        for (int k = 0; k < count - 1; k++)
            others[k] = &nodes[k + (k >= node)];
        outlier_take (&nodes[node], others, (size_t) count - 1, (unsigned) class,
                      (uint32_t) took_ms, (uint64_t) now_ms);
        for (int k = 0; k < count; k++)
            cr_expect_eq (outlier_is_slow (&nodes[k], (uint64_t) now_ms),
                          strchr (shunned, '0' + k) != NULL, "%s: node %d at %d ms", name, k,
                          now_ms);
    }
}

Test (outlier, follows_the_table)
{
    cases_play ("outliers", s_play);
}
