/*  test_redis_info.c - what two replies to INFO tell of the time between them. */
#include <criterion/criterion.h>

#include "tools/backup/redis/redis_info.h"

#define RUN(id) "\nrun_id:" #id "\r"
#define CALLS(command, count) "\ncmdstat_" #command ":calls=" #count ",usec=1\r"
#define COMMANDS(count) "\ntotal_commands_processed:" #count "\r"
#define RESET(us) "\ncmdstat_config|resetstat:calls=1,usec=" #us "\r"
#define REPLICA(id) "\nrole:slave\r\nmaster_replid:" #id "\r"
#define KEYS(database, count) "\ndb" #database ":keys=" #count ",expires=0\r"

Test (redis_info, tells_a_loss_from_a_reset)
{
    static const struct {
        const char *before, *after;
        redis_loss_t loss;
    } cases[] = {
        {RUN (a), RUN (a) CALLS (info, 1), REDIS_LOSS_NONE},
        {RUN (a), RUN (b) CALLS (info, 1), REDIS_LOSS_SEEN},
        {RUN (a), RUN (a), REDIS_LOSS_UNCOUNTED},
        {CALLS (flushdb, 2), CALLS (flushdb, 2) CALLS (info, 1), REDIS_LOSS_NONE},
        {CALLS (flushdb, 2), CALLS (flushdb, 3) CALLS (info, 1), REDIS_LOSS_SEEN},
        {"", CALLS (swapdb, 1) CALLS (info, 1), REDIS_LOSS_SEEN},
        {CALLS (flushall, 1) CALLS (info, 5), CALLS (info, 1), REDIS_LOSS_UNCOUNTED},
        {CALLS (flushall, 1) CALLS (info, 5), CALLS (flushall, 1), REDIS_LOSS_SEEN},
        {COMMANDS (9), COMMANDS (2) CALLS (info, 1), REDIS_LOSS_UNCOUNTED},
        {RESET (30), RESET (41) CALLS (info, 1), REDIS_LOSS_UNCOUNTED},
        {REPLICA (a), REPLICA (a) CALLS (info, 1), REDIS_LOSS_NONE},
        {REPLICA (a), REPLICA (b) CALLS (info, 1), REDIS_LOSS_SEEN},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        redis_info_t before = redis_info_read (cases[i].before),
                     after = redis_info_read (cases[i].after);
        cr_expect_eq (redis_info_compare (&before, &after), cases[i].loss, "case %zu", i + 1);
    }
}

Test (redis_info, suspects_a_swap_by_the_sizes_of_databases)
{
    static const struct {
        const char *before, *after;
        bool swapped;
    } cases[] = {
        {KEYS (0, 9), KEYS (0, 2), false},
        {KEYS (0, 1), "", false},
        {KEYS (0, 90) KEYS (3, 5), KEYS (0, 80) KEYS (3, 9), false},
        {KEYS (0, 90) KEYS (3, 5), KEYS (0, 6) KEYS (3, 91), true},
        {KEYS (0, 5) KEYS (3, 5), KEYS (0, 5) KEYS (3, 5), true},
        {KEYS (0, 9), KEYS (20, 9), true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        redis_info_t before = redis_info_read (cases[i].before),
                     after = redis_info_read (cases[i].after);
        cr_expect_eq (redis_info_may_have_swapped (&before, &after), cases[i].swapped, "case %zu",
                      i + 1);
    }
}
