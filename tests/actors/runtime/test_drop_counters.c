/*  test_drop_counters.c - drops are counted, and logged at a bounded rate. */
#include <criterion/criterion.h>
#include <string.h>

#include "actors/runtime/drop_counters.h"

Test (drop_counters, one_line_a_kind_and_quiet_time)
{
    drop_counters_t drops = {.line_pending = false};
    char line[512];
    cr_assert_not (drop_counters_line (&drops, 5, line, sizeof line));
    drop_counters_add (&drops, DROP_MAILBOX, 3, "replica");
    drop_counters_add (&drops, DROP_FRAMES, 1, NULL);
    cr_assert (drop_counters_line (&drops, 5, line, sizeof line));
    cr_assert_eq (strncmp (line, "3 messages", 10), 0, "%s", line);
    cr_assert_not_null (strstr (line, "(replica)"), "%s", line);
    cr_assert (drop_counters_line (&drops, 5, line, sizeof line));
    cr_assert_eq (strncmp (line, "1 malformed", 11), 0, "%s", line);
    cr_assert_not (drop_counters_line (&drops, 5, line, sizeof line));

    for (int i = 0; i < 1000; i++)
        drop_counters_add (&drops, DROP_MAILBOX, 1, "gossip");
    cr_assert_not (drop_counters_line (&drops, 4 + DROP_COUNTERS_QUIET_US, line, sizeof line));
    cr_assert (drop_counters_line (&drops, 5 + DROP_COUNTERS_QUIET_US, line, sizeof line));
    cr_assert_eq (strncmp (line, "1000 messages", 13), 0, "%s", line);
    cr_assert_not (drop_counters_line (&drops, 5 + DROP_COUNTERS_QUIET_US, line, sizeof line));
    cr_assert_eq (drops.count[DROP_MAILBOX], 1003);
}

Test (drop_counters, nothing_is_no_news)
{
    drop_counters_t drops = {.line_pending = false};
    drop_counters_add (&drops, DROP_PEER, 0, NULL);
    cr_assert_not (drops.line_pending);
}
