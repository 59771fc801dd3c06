/*  test_outlook.c - the second line of `status`, about conditional writes and zones. */
#include "tests/tools/cases.h"
#include "tools/commands/status/outlook.h"

static void s_expect (status_reply_t status, const char *wanted)
{
    status.partitions = 4;
    status.has = CODEC_BIT (status_reply, spare_reads) | CODEC_BIT (status_reply, spare_votes);
    cases_take (outlook_describe (&status, false, false));
    cases_expect (wanted, wanted);
}

Test (outlook, conditional_writes_count_among_the_writes)
{
    s_expect ((status_reply_t){.spare_reads = 2, .spare_writes = 3, .spare_votes = 1},
              "Reads and writes continue if 1 node fails.");
    s_expect ((status_reply_t){.spare_reads = 1, .spare_writes = 1},
              "One failure can stop conditional writes (locks).");
    s_expect ((status_reply_t){.spare_writes = 1},
              "One failure can stop reads and conditional writes.");
    s_expect ((status_reply_t){.undecidable = 4, .unwritable = 4}, "Writes fail.");
    s_expect ((status_reply_t){.undecidable = 1, .unreadable = 1},
              "Reads fail for some keys. Conditional writes (locks) fail for some keys.");
    region_status_t silent = {.nodes = 1, .votes = true};
    s_expect ((status_reply_t){.undecidable = 4, .spare_reads = 1, .regions = {&silent, 1}},
              "Conditional writes (locks) fail: repair the link, or remove ...");
}

Test (outlook, it_names_zones_that_may_fail_or_have_failed)
{
    label_t zones[] = {{bytes_text ("a")}, {bytes_text ("b")}, {bytes_text ("c")}};
    s_expect ((status_reply_t){.spare_zones = {zones, 3}},
              "... Zone a, b or c may fail as a whole.");
    member_status_t members[] = {{.zone = zones[0].name, .reachable = true},
                                 {.zone = zones[1].name},
                                 {.zone = zones[1].name},
                                 {.zone = zones[1].name, .reachable = true}};
    status_reply_t status = {.members = {members, 4}};
    cr_expect_eq (outlook_failed_zone (&status).size, 0);
    members[3].reachable = false;
    cr_expect (bytes_equal (outlook_failed_zone (&status), zones[1].name));
    members[0].reachable = false;
    cr_expect_eq (outlook_failed_zone (&status).size, 0);
}
