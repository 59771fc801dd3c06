/*  test_follower_list.c - which continuous backups a node lists, and with which lag. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#include "actors/coordinator/reports/follower_list.h"

constexpr uint64_t SECOND_US = 1'000'000;

static void s_note (follower_list_t *list, const char *folder, uint64_t complete_ms,
                    uint64_t now_us)
{
    request_t request = {0};
    GIVE_ADMIN (&request, name, bytes_text ("host"));
    GIVE_ADMIN (&request, folder, bytes_text (folder));
    GIVE_ADMIN (&request, since, complete_ms);
    follower_list_note (list, &request, now_us);
}

Test (follower_list, the_lag_grows_until_the_next_report_and_a_silent_follower_stays_for_a_day)
{
    follower_list_t list = {0};
    follower_list_note (&list, &(request_t){0}, SECOND_US);
    cr_assert_eq (follower_list_report (&list, 0, SECOND_US).count, 0);
    s_note (&list, "/a", 0, SECOND_US);
    s_note (&list, "/b", 0, SECOND_US);
    s_note (&list, "/b", 5000, 2 * SECOND_US);
    s_note (&list, "/ahead", 99000, 2 * SECOND_US);
    follower_status_list_t rows = follower_list_report (&list, 9000, 3 * SECOND_US);
    cr_assert_eq (rows.count, 3);
    cr_assert (!HAS (follower_status, &rows.items[0], lag) && rows.items[0].silent == 2000);
    cr_assert (rows.items[1].lag == 4000 && rows.items[1].silent == 1000);
    cr_assert_eq (rows.items[2].lag, 1000);
    free (rows.items);
    rows = follower_list_report (&list, 9000, FOLLOWER_LIST_KEEP_US + 2 * SECOND_US);
    cr_assert_eq (rows.count, 2);
    free (rows.items);
    follower_list_clear (&list);
}

Test (follower_list, a_full_list_drops_the_follower_that_is_silent_for_the_longest)
{
    follower_list_t list = {0};
    for (unsigned i = 0; i <= LIMIT_FOLLOWERS_COUNT; i++) {
        char folder[16];
        snprintf (folder, sizeof folder, "/%u", i);
        s_note (&list, "/0", 1, i);
        s_note (&list, folder, 1, i);
    }
    follower_status_list_t rows = follower_list_report (&list, 1, SECOND_US);
    cr_assert_eq (rows.count, LIMIT_FOLLOWERS_COUNT);
    cr_assert (bytes_equal (rows.items[0].folder, bytes_text ("/0")));
    cr_assert (bytes_equal (rows.items[1].folder, bytes_text ("/16")));
    free (rows.items);
    follower_list_clear (&list);
}

/*  A gateway whose address begins with `group` is a member of one. */
static bool s_note_gateway (follower_list_t *list, const char *address, uint64_t now_us)
{
    gateway_status_t report = {0};
    if (bytes_begin (bytes_text (address), bytes_text ("group")))
        GIVE (gateway_status, &report, group, bytes_text ("shop"));
    GIVE (gateway_status, &report, name, bytes_text ("host"));
    GIVE (gateway_status, &report, address, bytes_text (address));
    GIVE (gateway_status, &report, silent, 99);
    GIVE (gateway_status, &report, user, 99);
    buffer_t encoded;
    buffer_init (&encoded, LIMIT_GATEWAY_REPORT_BYTES);
    cr_assert_eq (codec_encode (&gateway_status_schema, &report, &encoded), 0);
    bool noted = follower_list_note_gateway (list, buffer_view (&encoded), 7, now_us);
    buffer_clear (&encoded);
    return noted;
}

Test (follower_list, gateways_are_bounded_displace_no_follower_and_stay_for_an_hour)
{
    follower_list_t list = {0};
    s_note (&list, "/backup", 1, 0);
    cr_assert_not (s_note_gateway (&list, "", 0));
    cr_assert_not (follower_list_note_gateway (&list, bytes_text ("\xc1"), 7, 0));
    for (unsigned i = 0; i <= LIMIT_LISTED_GATEWAYS_COUNT; i++) {
        char address[16];
        snprintf (address, sizeof address, i == 2 ? "group:%u" : ":%u", i);
        cr_assert (s_note_gateway (&list, ":0", 1000 * i + 1000) &&
                   s_note_gateway (&list, address, 1000 * i));
    }
    status_reply_t status = {.followers = follower_list_report (&list, 1, SECOND_US)};
    follower_list_report_gateways (&list, 2 * SECOND_US, &status);
    const gateway_status_t *first = status.gateways.items, *more = status.more_gateways.items;
    cr_assert (status.gateways.count == LIMIT_GATEWAYS_COUNT && status.followers.count == 1);
    cr_assert_eq (status.more_gateways.count, LIMIT_LISTED_GATEWAYS_COUNT - LIMIT_GATEWAYS_COUNT);
    cr_assert (bytes_equal (first[0].address, bytes_text ("group:2")),
               "a group's member comes first");
    cr_assert (bytes_equal (first[1].address, bytes_text (":0")), "then the latest report");
    cr_assert (bytes_equal (more[status.more_gateways.count - 1].address, bytes_text (":3")),
               "`:1` has made room");
    cr_assert_eq (first[0].silent, 1998);
    cr_assert_eq (first[1].user, 7, "the node names the user");
    codec_clear (&status_reply_schema, &status);
    follower_list_report_gateways (&list, FOLLOWER_LIST_KEEP_GATEWAY_US + SECOND_US, &status);
    cr_assert (status.gateways.count == 0 && !HAS (status_reply, &status, more_gateways));
    follower_list_clear (&list);
}
