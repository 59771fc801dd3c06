/*  test_node_health.c - a node's circuit breaker follows the table in cases.json. */
#include <criterion/criterion.h>
#include <string.h>

#include "cases.h"
#include "client/transport/node_health.h"

static void s_play (json_t *row)
{
    static const char *const seens[] = {"success", "failure",  "stall", "silence",
                                        "life",    "stranger", "member"};
    static const char *const states[] = {"up",      "slow",         "backing_off",
                                         "ejected", "unresponsive", "foreign"};
    node_health_t health = {0};
    const char *name, *seen, *state;
    json_t *steps;
    int now_ms;
    cr_assert_eq (json_unpack (row, "{ssso}", "name", &name, "steps", &steps), 0);
    for (size_t i = 0; i < json_array_size (steps); i++) {
        cr_assert_eq (json_unpack (json_array_get (steps, i), "[iss]", &now_ms, &seen, &state), 0);
        if (strcmp (seen, "outlier") == 0)
            outlier_mark_slow (&health.outlier, (uint64_t) now_ms);
        for (unsigned k = SEEN_SUCCESS; k <= SEEN_MEMBER; k++)
            if (strcmp (seen, seens[k]) == 0)
                node_health_observe (&health, (observation_t) k, (uint64_t) now_ms);
        cr_expect_str_eq (states[node_health_state (&health, (uint64_t) now_ms)], state,
                          "%s: at %d ms", name, now_ms);
    }
}

Test (node_health, follows_the_table)
{
    cases_play ("health", s_play);
}

Test (node_health, the_clients_of_a_gateway_share_a_silence_but_no_backoff)
{
    static health_table_t table;
    node_health_t one = {0}, other = {0};
    node_health_share (&one, &table, 7);
    node_health_share (&other, &table, 7);
    node_health_observe (&one, SEEN_SILENCE, 1);
    node_health_observe (&one, SEEN_FAILURE, 1);
    cr_expect_eq (node_health_state (&other, 2), NODE_UNRESPONSIVE);
    node_health_observe (&other, SEEN_LIFE, 2);
    cr_expect_eq (node_health_state (&other, 3), NODE_UP);
    cr_expect_eq (node_health_state (&one, 3), NODE_BACKING_OFF);
}
