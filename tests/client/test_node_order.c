/*  test_node_order.c - which node is asked next. */
#include <criterion/criterion.h>
#include <string.h>

#include "cases.h"
#include "client/client.h"
#include "client/routing/node_order.h"

#define NODES 4
constexpr uint64_t NOW_MS = 1'000'000;

typedef struct {
    cw_client_t client;
    link_t links[NODES];
} fixture_t;

static size_t s_first (const fixture_t *self, uint64_t now_ms)
{
    const node_choice_t choice = {NODES, NODES, .first = self->client.current};
    return node_order_choose (&self->client, choice, now_ms);
}

static void s_fail (fixture_t *self, size_t node, uint64_t now_ms)
{
    node_health_observe (&self->links[node].health, SEEN_FAILURE, now_ms);
}

static void s_begin (fixture_t *self)
{
    *self = (fixture_t){.client = {.count = NODES, .given = NODES}};
    self->client.links = self->links;
    self->client.traffic.requests = 1;
}

/*  Gives the link the state that a row of cases.json has in words. */
static void s_describe (link_t *link, const char *words)
{
    static const struct {
        const char *word;
        observation_t seen;
        uint64_t at_ms;
    } marks[] = {{"failed", SEEN_FAILURE, 1},
                 {"backing_off", SEEN_FAILURE, NOW_MS},
                 {"ejected", SEEN_STALL, NOW_MS},
                 {"unresponsive", SEEN_SILENCE, NOW_MS},
                 {"foreign", SEEN_STRANGER, NOW_MS}};
    for (size_t i = 0; i < sizeof marks / sizeof *marks; i++)
        if (strstr (words, marks[i].word))
            node_health_observe (&link->health, marks[i].seen, marks[i].at_ms);
    if (strstr (words, "slow"))
        outlier_mark_slow (&link->health.outlier, NOW_MS);
    link->member = (link_member_t){.listed = strstr (words, "learned"),
                                   .ready = strstr (words, "ready"),
                                   .remote = strstr (words, "remote")};
    memcpy (link->region, link->member.remote ? "us" : "eu", sizeof "eu");
}

static void s_play (json_t *row)
{
    fixture_t self;
    s_begin (&self);
    const char *name;
    json_t *nodes;
    int first, chosen, spills = false;
    cr_assert_eq (json_unpack (row, "{sssosisis?b}", "name", &name, "nodes", &nodes, "first",
                               &first, "chosen", &chosen, "spills", &spills),
                  0);
    node_choice_t choice = {
        .members_end = json_array_size (nodes), .first = (size_t) first, .spills = spills};
    cr_assert_leq (choice.members_end, NODES);
    for (size_t i = 0; i < choice.members_end; i++) {
        const char *words = json_string_value (json_array_get (nodes, i));
        s_describe (&self.links[i], words);
        choice.link_count += !self.links[i].member.listed;
        choice.asked |= (uint64_t) (strstr (words, "asked") != NULL) << i;
    }
    self.client.given = choice.node_count = choice.link_count;
    cr_expect_eq (node_order_choose (&self.client, choice, NOW_MS), (size_t) chosen, "%s", name);
}

Test (node_order, follows_the_table)
{
    cases_play ("choices", s_play);
}

Test (node_order, begins_with_the_node_that_answered_last)
{
    fixture_t self;
    s_begin (&self);
    cr_expect_eq (s_first (&self, NOW_MS), 0);
    node_order_served (&self.client, 2, (bytes_t){0});
    cr_expect_eq (s_first (&self, NOW_MS), 2);
    s_fail (&self, 2, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 3);
    s_fail (&self, 3, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 0);
    s_fail (&self, 0, NOW_MS);
    s_fail (&self, 1, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 2, "where all failed none is passed over");
    cr_expect_eq (s_first (&self, NOW_MS + 500), 2);
}

Test (node_order, leaves_the_region_of_the_first_node_only_while_it_fails)
{
    fixture_t self;
    s_begin (&self);
    for (size_t i = 0; i < NODES; i++)
        node_order_served (&self.client, i, bytes_text (i % 2 ? "us" : "eu"));
    cr_expect_eq (s_first (&self, NOW_MS), 0);
    s_fail (&self, 0, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 2);
    s_fail (&self, 2, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 1);
    node_order_served (&self.client, 1, bytes_text ("us"));
    cr_expect_eq (s_first (&self, NOW_MS + 500), 0);
}

Test (node_order, leaves_a_slow_node_for_one_that_has_not_failed)
{
    fixture_t self;
    s_begin (&self);
    outlier_mark_slow (&self.links[0].health.outlier, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 1);
    s_fail (&self, 1, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS + 5000), 2);
    cr_expect_eq (s_first (&self, NOW_MS + OUTLIER_SLOW_MS), 0);
}

Test (node_order, returns_to_a_slow_node_despite_a_reply_that_was_under_way)
{
    fixture_t self;
    s_begin (&self);
    uint64_t back_ms = NOW_MS + OUTLIER_SLOW_MS + 1;
    outlier_mark_slow (&self.links[0].health.outlier, NOW_MS);
    self.links[1].answered_us = back_ms * 1000;
    node_order_served (&self.client, 1, (bytes_t){0});
    cr_expect_eq (s_first (&self, back_ms), 0);
}

Test (node_order, leaves_no_slow_node_for_a_spare_port)
{
    fixture_t self;
    s_begin (&self);
    self.client.spares = NODES / 2;
    outlier_mark_slow (&self.links[0].health.outlier, NOW_MS);
    outlier_mark_slow (&self.links[1].health.outlier, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 0);
}
