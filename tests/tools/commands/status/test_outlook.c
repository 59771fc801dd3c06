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

Test (outlook, it_says_where_new_keys_can_be_written)
{
    static const struct {
        uint64_t sloppy, unwritable, ownerless;
        const char *wanted;
    } cases[] = {
        {2, 0, 0,
         "Some reads fail, and others may show old values. New keys can still be written."},
        {1, 0, 1, "... still be written in 3 of 4 partitions, and by `set` or `put` in 1 more."},
        {2, 2, 0, "Writes fail for some keys. New keys can still be written in 2 of 4 partitions."},
        {2, 4, 0, "Writes fail."},
    };
    for (size_t i = 0; i < COUNT_OF (cases); i++) {
        status_reply_t status = {.partitions = 4,
                                 .unreadable = 2,
                                 .sloppy = cases[i].sloppy,
                                 .unwritable = cases[i].unwritable};
        GIVE (status_reply, &status, ownerless, cases[i].ownerless);
        cases_take (outlook_describe (&status, false, false));
        cases_expect (cases[i].wanted, cases[i].wanted);
    }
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
