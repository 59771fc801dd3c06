/*  test_group_list.c - which reports make a gateway a member of a Sentinel group. */
#include <criterion/criterion.h>

#include "tools/gateways/redis/sentinel/group_list.h"

static gateway_status_t s_row (uint64_t instance, uint64_t user)
{
    gateway_status_t row = {.instance = instance,
                            .group = bytes_text ("shop"),
                            .announced = bytes_text ("host:6379"),
                            .sentinel = bytes_text ("host:26379")};
    GIVE (gateway_status, &row, user, user);
    return row;
}

/*  The second of two nodes has these rows. The first says that `user` has asked. */
static size_t s_read (group_list_t *list, gateway_status_t *rows, size_t count, uint64_t user,
                      bool borrowed)
{
    monitor_search_t search = {.borrowed = borrowed, .count = 2};
    search.answers[0].status = (status_reply_t){.members.count = 2};
    GIVE (status_reply, &search.answers[0].status, user, user);
    search.answers[1].status = (status_reply_t){.gateways = {.items = rows, .count = count}};
    group_list_read (list, &search);
    return list->result.found;
}

Test (group_list, only_a_fresh_report_of_the_own_user_and_group_counts)
{
    gateway_status_t rows[] = {s_row (1, 7), s_row (2, 7), s_row (3, 7),
                               s_row (4, 7), s_row (5, 8), s_row (6, 7)};
    rows[0].group = bytes_text ("other");
    rows[1].ended = true;
    rows[2].silent = 10000;
    rows[3].announced = bytes_text ("no port");
    group_list_t list = {.group = "shop"};
    cr_assert_eq (s_read (&list, rows, 6, 7, false), 1);
    cr_assert (list.result.own && list.found[0].instance == 6);
    group_list_read (&list, &(monitor_search_t){0});
    cr_assert (!list.result.own && list.result.found == 0, "no node has answered");
}

Test (group_list, a_lent_token_changes_nobodys_membership)
{
    gateway_status_t rows[] = {s_row (1, 0), s_row (2, 8), s_row (3, 7)};
    group_list_t list = {.group = "shop"};
    cr_assert_eq (s_read (&list, rows, 3, 8, true), 0, "the own user is not known yet");
    s_read (&list, rows, 3, 7, false);
    cr_assert_eq (s_read (&list, rows, 3, 8, true), 1);
    cr_assert (!list.result.own && list.found[0].instance == 3);
}
