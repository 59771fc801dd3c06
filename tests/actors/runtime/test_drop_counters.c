/*  test_drop_counters.c - drops are counted, and logged at a bounded rate. */
#include <criterion/criterion.h>
#include <string.h>

#include "actors/runtime/net/drop_counters.h"

Test (drop_counters, one_line_a_kind_and_quiet_time)
{
    drop_counters_t drops = {.line_pending = false};
    char line[512];
    level_t level;
    cr_assert_not (drop_counters_line (&drops, 5, &level, line, sizeof line));
    drop_counters_add (&drops, DROP_MAILBOX, 3, "replica");
    drop_counters_add (&drops, DROP_FRAMES, 1, NULL);
    cr_assert (drop_counters_line (&drops, 5, &level, line, sizeof line));
    cr_assert_eq (strncmp (line, "3 messages", 10), 0, "%s", line);
    cr_assert_not_null (strstr (line, "(replica)"), "%s", line);
    cr_assert_eq (level, LEVEL_WARNING);
    cr_assert (drop_counters_line (&drops, 5, &level, line, sizeof line));
    cr_assert_str_eq (line, "1 malformed message was refused at the ports for other nodes");
    cr_assert_not (drop_counters_line (&drops, 5, &level, line, sizeof line));

    for (int i = 0; i < 1000; i++)
        drop_counters_add (&drops, DROP_MAILBOX, 1, "gossip");
    cr_assert_not (
        drop_counters_line (&drops, 4 + DROP_COUNTERS_QUIET_US, &level, line, sizeof line));
    cr_assert (drop_counters_line (&drops, 5 + DROP_COUNTERS_QUIET_US, &level, line, sizeof line));
    cr_assert_eq (strncmp (line, "1000 messages", 13), 0, "%s", line);
    cr_assert_not (
        drop_counters_line (&drops, 5 + DROP_COUNTERS_QUIET_US, &level, line, sizeof line));
    cr_assert_eq (drops.count[DROP_MAILBOX], 1003);
}

Test (drop_counters, one_node_is_not_blamed_for_the_drops_of_another)
{
    drop_counters_t drops = {.line_pending = false};
    char line[512];
    level_t level;
    drop_counters_add (&drops, DROP_PEER, 50, "node2");
    drop_counters_add (&drops, DROP_PEER, 1, "node3");
    drop_counters_add (&drops, DROP_PEER, 1, "node3");
    cr_assert (drop_counters_line (&drops, 0, &level, line, sizeof line));
    cr_assert_not_null (strstr (line, " (the last: node3)"), "%s", line);
    drop_counters_add (&drops, DROP_PEER, 1, "node2");
    cr_assert (drop_counters_line (&drops, DROP_COUNTERS_QUIET_US, &level, line, sizeof line));
    cr_assert_str_eq (line,
                      "1 message to another node was not sent, because it is down or slow (node2)");
}

Test (drop_counters, a_peer_causes_a_warning_only_if_its_drops_go_on)
{
    /* For each second: d is a drop. In the log, n is a notice, and W a warning. */
    static const char drops_at[] = "ddd.................dddddddddddddd.................d";
    static const char expected[] = "n.........n.........n.........W.........W..........n";
    char logged[sizeof expected] = "", line[512];
    drop_counters_t drops = {.line_pending = false};
    for (uint64_t second = 0; drops_at[second]; second++) {
        level_t level;
        drop_counters_add (&drops, DROP_PEER, drops_at[second] == 'd', "node2");
        logged[second] = '.';
        if (drop_counters_line (&drops, (100 + second) * 1000000, &level, line, sizeof line))
            logged[second] = level == LEVEL_WARNING ? 'W' : 'n';
    }
    cr_assert_str_eq (logged, expected);
}

Test (drop_counters, nothing_is_no_news)
{
    drop_counters_t drops = {.line_pending = false};
    drop_counters_add (&drops, DROP_PEER, 0, NULL);
    cr_assert_not (drops.line_pending);
}
