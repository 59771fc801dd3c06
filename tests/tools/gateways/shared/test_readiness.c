/*  test_readiness.c - when a node's view lets a gateway serve. test_readiness.py cuts real nodes off. */
#include <criterion/criterion.h>

#include "tools/gateways/shared/readiness.h"

/*  Each letter is a member: `+` is reached, `-` is not, `f` has a full disk, and `c` lacks CPU time.
 *  Those behind a blank are in another region. The first member is the node itself. */
static bool s_serves (const char *text, options_t options, bool decides, uint64_t unreadable)
{
    member_status_t members[8] = {{.name = bytes_text ("own")}};
    region_status_t regions[] = {{.name = bytes_text ("eu"), .n = 3},
                                 {.name = bytes_text ("us"), .n = 3}};
    status_reply_t status = {.node = bytes_text ("own"),
                             .members.items = members,
                             .regions = {.items = regions, .count = 1},
                             .partitions = 4,
                             .unreadable = unreadable,
                             .n = 3,
                             .r = 2,
                             .w = 2};
    for (; *text; text++) {
        status.regions.count += *text == ' ';
        if (*text == ' ')
            continue;
        member_status_t *member = &members[status.members.count++];
        member->region = regions[status.regions.count - 1].name;
        member->reachable = *text == '+' || *text == 'f';
        member->disk_full = *text == 'f';
        member->fault = bytes_text (*text == 'c' ? "cpu" : "");
    }
    return readiness_serves (&(readiness_t){.options = &options, .decides = decides}, &status);
}

Test (readiness, one_read_or_write_is_enough)
{
    const options_t plain = {0}, alone = {.r = 1, .w = 1}, each = {.quorum = CW_QUORUM_EACH};
    cr_assert (s_serves ("++-", plain, false, 0));
    cr_assert (s_serves ("ff-", plain, false, 0));
    cr_assert (s_serves ("+cc", plain, true, 4), "overload is no outage");
    cr_assert_not (s_serves ("+--", plain, false, 4));
    cr_assert (s_serves ("+--", alone, false, 4));
    cr_assert_not (s_serves ("+--", alone, true, 4));
    cr_assert (s_serves ("+--", (options_t){.w = 1}, false, 4));
    cr_assert_not (s_serves ("f--", (options_t){.w = 1}, false, 4));
    cr_assert (s_serves ("++----", plain, false, 4), "a fallback takes writes");
    cr_assert_not (s_serves ("++----", (options_t){.strict = true}, false, 4));
    cr_assert (s_serves ("++----", (options_t){.strict = true}, false, 3));
    cr_assert_not (s_serves ("+-- +++", plain, false, 4));
    cr_assert (s_serves ("+++ +--", plain, false, 0));
    cr_assert_not (s_serves ("+++ +--", each, false, 0));
    cr_assert (s_serves ("++- ++-", each, false, 0));
}
