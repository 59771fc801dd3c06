/*  test_node_order.c - which node is asked next. */
#include <criterion/criterion.h>

#include "client/routing/node_order.h"

#define NODES 4
#define NOW_MS 1000000u

typedef struct {
    cw_client_t client;
    link_t links[NODES];
    uint64_t asked;
} fixture_t;

static size_t s_first (const fixture_t *self, uint64_t now_ms)
{
    const node_choice_t choice = {NODES, NODES, .first = self->client.current};
    return node_order_choose (&self->client, choice, now_ms);
}

static size_t s_next (const fixture_t *self, size_t from, uint64_t now_ms)
{
    size_t count = self->client.given;
    const node_choice_t choice = {count, count, .first = from + 1, .asked = self->asked};
    return node_order_choose (&self->client, choice, now_ms);
}

static void s_begin (fixture_t *self)
{
    *self = (fixture_t){.client = {.count = NODES, .given = NODES}};
    self->client.links = self->links;
    self->client.traffic.requests = 1;
}

Test (node_order, begins_with_the_node_that_answered_last)
{
    fixture_t self;
    s_begin (&self);
    cr_expect_eq (s_first (&self, NOW_MS), 0);
    node_order_served (&self.client, 2, (bytes_t){0});
    cr_expect_eq (s_first (&self, NOW_MS), 2);
    node_order_failed (&self.client, 2, "", NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 3);
    node_order_failed (&self.client, 3, "", NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 0);
    node_order_failed (&self.client, 0, "", NOW_MS);
    node_order_failed (&self.client, 1, "", NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 2, "where all failed none is avoided");
    cr_expect_eq (s_first (&self, NOW_MS + 500), 2);
}

Test (node_order, goes_round)
{
    fixture_t self;
    s_begin (&self);
    for (size_t i = 0; i < 2 * NODES; i++) {
        self.asked |= node_order_bit (i % NODES);
        cr_expect_eq (s_next (&self, i % NODES, NOW_MS), (i + 1) % NODES);
    }
    self.client.given = 1;
    cr_expect_eq (s_next (&self, 0, NOW_MS), 0);
}

Test (node_order, one_that_failed_comes_after_the_others)
{
    fixture_t self;
    s_begin (&self);
    node_order_failed (&self.client, 1, "", NOW_MS);
    self.asked |= node_order_bit (0);
    cr_expect_eq (s_next (&self, 0, NOW_MS), 2);
    self.asked |= node_order_bit (2);
    self.asked |= node_order_bit (3);
    cr_expect_eq (s_next (&self, 3, NOW_MS), 1, "it was not asked yet");
    self.asked |= node_order_bit (1);
    cr_expect_eq (s_next (&self, 0, NOW_MS), 2, "all were asked, and it failed");
    /* The next call asks again. */
    self.asked = 0;
    self.asked |= node_order_bit (0);
    cr_expect_eq (s_next (&self, 0, NOW_MS + 500), 1, "its time is over");
}

/*  For how long the node is avoided. */
static uint64_t s_avoided_ms (const fixture_t *self, size_t node)
{
    return self->links[node].avoided_until_ms - NOW_MS;
}

Test (node_order, who_fails_again_is_avoided_for_longer)
{
    fixture_t self;
    s_begin (&self);
    uint64_t expected_ms = 500;
    for (int i = 0; i < 10; i++) {
        node_order_failed (&self.client, 0, "", NOW_MS);
        cr_expect_eq (s_avoided_ms (&self, 0), expected_ms);
        expected_ms = expected_ms < 16000 ? 2 * expected_ms : expected_ms;
    }
    node_order_served (&self.client, 0, (bytes_t){0});
    cr_expect_eq (s_first (&self, NOW_MS), 0);
    node_order_failed (&self.client, 0, "", NOW_MS);
    cr_expect_eq (s_avoided_ms (&self, 0), 500);
}

Test (node_order, leaves_the_region_of_the_first_node_only_while_it_fails)
{
    fixture_t self;
    s_begin (&self);
    for (size_t i = 0; i < NODES; i++)
        node_order_served (&self.client, i, bytes_text (i % 2 ? "us" : "eu"));
    cr_expect_eq (s_first (&self, NOW_MS), 0);
    node_order_failed (&self.client, 0, "", NOW_MS);
    cr_expect_eq (s_next (&self, 0, NOW_MS), 2);
    cr_expect_eq (s_first (&self, NOW_MS), 2);
    node_order_failed (&self.client, 2, "", NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 1);
    node_order_served (&self.client, 1, bytes_text ("us"));
    cr_expect_eq (s_first (&self, NOW_MS + 500), 0);
}

Test (node_order, a_reply_does_not_forget_the_question_for_the_members)
{
    fixture_t self;
    s_begin (&self);
    self.links[0].failover = (link_failover_t){.asked = 3, .asked_ms = NOW_MS, .stays = 2};
    node_order_served (&self.client, 0, (bytes_t){0});
    cr_expect_eq (self.links[0].failover.asked, 3);
    cr_expect_eq (self.links[0].failover.asked_ms, NOW_MS);
    cr_expect_eq (self.links[0].failover.stays, 0);
}

Test (node_order, leaves_a_slow_node_for_one_that_has_not_failed)
{
    fixture_t self;
    s_begin (&self);
    outlier_shun (&self.links[0].outlier, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 1);
    node_order_failed (&self.client, 1, "", NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS + 5000), 2);
    cr_expect_eq (s_first (&self, NOW_MS + OUTLIER_SHUN_MS), 0);
}

Test (node_order, leaves_no_slow_node_for_a_spare_port)
{
    fixture_t self;
    s_begin (&self);
    self.client.spares = NODES / 2;
    outlier_shun (&self.links[0].outlier, NOW_MS);
    outlier_shun (&self.links[1].outlier, NOW_MS);
    cr_expect_eq (s_first (&self, NOW_MS), 0);
}
