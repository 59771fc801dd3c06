/*  test_direct_routing.c - libcartwheel routes to a key's homes, while they die, move or report
 *  wrong rings.
 */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/routing/greeting.h"
#include "client/routing/direct_routing.h"
#include "messages/pack.h"
#include "quiet_clock.h"
#include "server.h"

constexpr uint64_t TIMEOUT_MS = 6'000;
constexpr uint64_t PATIENCE_MS = 20'000;
#define HOMES 2

/*  A node that holds nothing, and two that are the homes of each key. */
typedef struct {
    server_t *any;
    server_t *homes[HOMES];
    cw_client_t *client;
} fixture_t;

/*  A ring of one partition. It outlives the servers in it. */
typedef struct {
    ring_reply_t ring_reply;
    char endpoints[HOMES][64];
    ring_node_t peers[HOMES];
    buffer_t owners;
} shown_t;

static void s_show_init (shown_t *self, uint64_t version, server_t *const *homes, size_t count)
{
    *self = (shown_t){0};
    buffer_init (&self->owners, 4096);
    pack_array (&self->owners, 1);
    pack_array (&self->owners, count);
    for (size_t i = 0; i < count; i++) {
        memcpy (self->endpoints[i], homes[i]->endpoint, sizeof self->endpoints[i]);
        GIVE (ring_node, &self->peers[i], client, bytes_text (self->endpoints[i]));
        pack_uint (&self->owners, i);
    }
    ring_reply_t *ring = &self->ring_reply;
    GIVE (ring_reply, ring, status, bytes_text ("ok"));
    GIVE (ring_reply, ring, cluster, bytes_text ("test"));
    GIVE (ring_reply, ring, cluster_id, bytes_text ("1d"));
    GIVE (ring_reply, ring, version, version);
    GIVE (ring_reply, ring, partitions, 1);
    GIVE (ring_reply, ring, n, HOMES);
    GIVE (ring_reply, ring, hash, bytes_text ("xxh3-64"));
    GIVE (ring_reply, ring, nodes, (ring_node_list_t){.items = self->peers, .count = count});
    GIVE (ring_reply, ring, owners, buffer_view (&self->owners));
}

static void s_tell (fixture_t *self, const shown_t *shown)
{
    atomic_store (&self->any->ring, &shown->ring_reply);
    for (size_t i = 0; i < HOMES; i++)
        if (self->homes[i])
            atomic_store (&self->homes[i]->ring, &shown->ring_reply);
}

static void s_begin (fixture_t *self, const step_t *steps, size_t steps_count)
{
    self->any = server_new (STEPS (STEP_OK));
    for (size_t i = 0; i < HOMES; i++)
        self->homes[i] = server_new (steps, steps_count);
    self->client = cw_new (self->any->endpoint, TIMEOUT_MS);
    cw_set_direct (self->client, true);
}

static void s_stop (fixture_t *self)
{
    server_stop (self->any);
    for (size_t i = 0; i < HOMES; i++)
        if (self->homes[i])
            server_stop (self->homes[i]);
}

static void s_end (fixture_t *self)
{
    cw_destroy (&self->client);
    server_destroy (&self->any);
    for (size_t i = 0; i < HOMES; i++)
        server_destroy (&self->homes[i]);
}

static cw_status_t s_get (cw_client_t *client)
{
    cw_result_t result = {0};
    cw_status_t status = cw_get (client, "key", 3, NULL, &result);
    cw_result_clear (&result);
    return status;
}

static cw_traffic_t s_traffic (const fixture_t *self)
{
    cw_traffic_t traffic;
    cw_traffic (self->client, &traffic);
    return traffic;
}

/*  Repeats a get until it starts at a home. Pauses between gets, because a server records only 64
 *  requests. */
static void s_get_until_direct (fixture_t *self)
{
    uint64_t began_ms = clock_now_ms ();
    uint64_t before = s_traffic (self).direct;
    while (s_traffic (self).direct == before) {
        cr_expect_eq (s_get (self->client), CW_OK);
        cr_assert_lt (clock_now_ms (), began_ms + PATIENCE_MS);
        quiet_clock_pause (20);
    }
}

/*  Repeats a get, with longer pauses, until the client has taken `rings` rings. */
static void s_get_until_rings (fixture_t *self, uint64_t ring)
{
    uint64_t began_ms = clock_now_ms ();
    while (s_traffic (self).rings < ring) {
        cr_expect_eq (s_get (self->client), CW_OK);
        cr_assert_lt (clock_now_ms (), began_ms + PATIENCE_MS);
        quiet_clock_pause (200);
    }
}

Test (direct_routing, requests_go_straight_home)
{
    fixture_t self;
    s_begin (&self, STEPS (STEP_OK));
    shown_t shown;
    s_show_init (&shown, 1, self.homes, HOMES);
    s_tell (&self, &shown);
    s_get_until_direct (&self);
    size_t before = s_traffic (&self).requests - 1;
    for (int i = 0; i < 10; i++)
        cr_expect_eq (cw_put (self.client, "key", 3, "value", 5, NULL, NULL), CW_OK);
    cw_reply_t reply = {0};
    cr_expect_eq (cw_ping (self.client, &reply), CW_OK);
    cw_reply_clear (&reply);
    cr_expect_eq (s_traffic (&self).direct, 11);
    cr_expect_eq (s_traffic (&self).rings, 1);
    s_stop (&self);
    cr_expect_eq (self.any->count, before + 1, "what has no key goes where it went");
    cr_expect (self.homes[0]->count == 11 || self.homes[1]->count == 11,
               "all with one key to one home");
    s_end (&self);
    buffer_clear (&shown.owners);
}

Test (direct_routing, only_where_it_was_turned_on)
{
    fixture_t self;
    s_begin (&self, STEPS (STEP_OK));
    shown_t shown;
    s_show_init (&shown, 1, self.homes, HOMES);
    s_tell (&self, &shown);
    s_get_until_direct (&self);
    cr_expect_gt (self.client->count, 1);
    cw_set_direct (self.client, false);
    cr_expect_eq (self.client->count, 1);
    unsigned told = atomic_load (&self.any->rings_told);
    for (int i = 0; i < 10; i++)
        cr_expect_eq (s_get (self.client), CW_OK);
    cr_expect_eq (s_traffic (&self).direct, 1);
    cr_expect_eq (atomic_load (&self.any->rings_told), told);
    s_end (&self);
    buffer_clear (&shown.owners);
}

/*  The homes that are left serve, and then any node; no call fails, and none waits for the dead. */
Test (direct_routing, dead_homes_are_passed_over)
{
    fixture_t self;
    s_begin (&self, STEPS (STEP_OK));
    shown_t shown;
    s_show_init (&shown, 1, self.homes, HOMES);
    s_tell (&self, &shown);
    s_get_until_direct (&self);
    for (size_t i = 0; i < HOMES; i++) {
        server_destroy (&self.homes[i]);
        uint64_t began_ms = clock_now_ms ();
        for (int j = 0; j < 10; j++)
            cr_expect_eq (s_get (self.client), CW_OK);
        cr_expect_leq (clock_now_ms (), began_ms + 2000);
    }
    s_stop (&self);
    cr_expect_geq (self.any->count, 10);
    s_end (&self);
    buffer_clear (&shown.owners);
}

/*  Sets the recent latency of each home, because a mock server cannot be made slow on demand. */
static void s_give_times (const fixture_t *self, size_t slow, uint64_t slow_us, uint64_t quick_us)
{
    for (size_t i = 1; i < self->client->count; i++) {
        link_t *link = &self->client->links[i];
        link->took_us[0] = i == slow ? slow_us : quick_us;
        link->took_ms[0] = clock_now_ms ();
    }
}

static size_t s_first (cw_client_t *client, bool write, uint64_t now_ms)
{
    return direct_routing_first (client, bytes_text ("key"), write, 0, &(uint64_t){0}, now_ms);
}

Test (direct_routing, a_slow_home_comes_after_a_quick_one_for_a_while)
{
    fixture_t self;
    s_begin (&self, STEPS (STEP_OK));
    shown_t shown;
    s_show_init (&shown, 1, self.homes, HOMES);
    s_tell (&self, &shown);
    s_get_until_direct (&self);
    cw_client_t *client = self.client;
    cr_assert_eq (client->count, 1 + HOMES);
    uint64_t began_ms = clock_now_ms ();
    while (!greeting_is_answered (&client->links[1]) || !greeting_is_answered (&client->links[2])) {
        cr_assert_lt (clock_now_ms (), began_ms + PATIENCE_MS);
        cr_assert_eq (s_get (client), CW_OK);
        quiet_clock_pause (20);
    }
    uint64_t now_ms = clock_now_ms ();
    s_give_times (&self, 0, 0, 0);
    size_t first = s_first (client, false, now_ms);
    cr_assert (first == 1 || first == 2);
    s_give_times (&self, first, 40000, 500);
    cr_expect_eq (s_first (client, false, now_ms), 3 - first);
    cr_expect_eq (s_first (client, true, now_ms), first, "writes were not slow");
    cr_expect_eq (s_first (client, false, now_ms + 10000), first, "it may be well now");
    s_give_times (&self, first, 2500, 500);
    cr_expect_eq (s_first (client, false, now_ms), first, "2 ms are no slow node");
    s_give_times (&self, first, 40000, 30000);
    cr_expect_eq (s_first (client, false, now_ms), first, "both are as slow");
    /* One late answer is chance, three are not. */
    s_give_times (&self, first, 500, 500);
    direct_routing_served (client, first, false, 1000000);
    cr_expect_eq (s_first (client, false, now_ms), first);
    for (int i = 0; i < 9; i++)
        direct_routing_served (client, first, false, 1000000);
    cr_expect_eq (s_first (client, false, now_ms), 3 - first);
    s_end (&self);
    buffer_clear (&shown.owners);
}

Test (direct_routing, a_write_leaves_a_frozen_home_for_another)
{
    fixture_t self;
    s_begin (&self, STEPS (STEP_OK));
    shown_t shown;
    s_show_init (&shown, 1, self.homes, HOMES);
    s_tell (&self, &shown);
    s_get_until_direct (&self);
    server_stop (self.homes[0]);
    server_stop (self.homes[1]);
    size_t first = self.homes[0]->count > 0 ? 0 : 1;
    cr_assert_eq (self.homes[first]->count, 1, "it answered the one get");
    s_end (&self);
    buffer_clear (&shown.owners);

    /* The same place in the ring has the same key's first home again. */
    step_t deaf[] = {STEP_OK, STEP_SILENT, STEP_SILENT};
    self.any = server_new (STEPS (STEP_OK));
    self.homes[first] = server_new (deaf, 3);
    self.homes[1 - first] = server_new (STEPS (STEP_OK));
    self.client = cw_new (self.any->endpoint, TIMEOUT_MS);
    cw_set_direct (self.client, true);
    s_show_init (&shown, 1, self.homes, HOMES);
    s_tell (&self, &shown);
    s_get_until_direct (&self);
    cr_expect_eq (cw_put (self.client, "key", 3, "value", 5, NULL, NULL), CW_OK);
    s_stop (&self);
    server_t *silent = self.homes[first];
    server_t *other = self.homes[1 - first];
    cr_assert_eq (silent->count, 2);
    cr_assert_eq (other->count, 2, "a ping, and the put");
    cr_expect (bytes_equal (silent->requests[1].put_id, other->requests[1].put_id));
    s_end (&self);
    buffer_clear (&shown.owners);
}

Test (direct_routing, what_is_no_ring_changes_nothing)
{
    fixture_t self;
    s_begin (&self, STEPS (STEP_OK));
    shown_t shown;
    s_show_init (&shown, 1, self.homes, HOMES);
    GIVE (ring_reply, &shown.ring_reply, hash, bytes_text ("md5"));
    s_tell (&self, &shown);
    uint64_t began_ms = clock_now_ms ();
    while (s_traffic (&self).refused == 0 && clock_now_ms () < began_ms + PATIENCE_MS) {
        cr_expect_eq (s_get (self.client), CW_OK);
        quiet_clock_pause (100);
    }
    cr_expect_eq (s_traffic (&self).refused, 1);
    cr_expect_eq (s_traffic (&self).direct, 0);
    cr_expect_eq (self.client->count, 1);
    s_end (&self);
    buffer_clear (&shown.owners);
}

/*  A former home replies `unavailable`. The client soon fetches the ring again, and closes that
 *  connection. */
Test (direct_routing, a_ring_that_changed_is_noticed_by_what_fails)
{
    fixture_t self;
    s_begin (&self, STEPS (STEP_OK, STEP_UNAVAILABLE, STEP_UNAVAILABLE));
    shown_t before, after;
    s_show_init (&before, 1, &self.homes[0], 1);
    s_show_init (&after, 2, &self.homes[1], 1);
    s_tell (&self, &before);
    s_get_until_direct (&self);
    cr_expect_str_eq (self.client->links[1].endpoint, self.homes[0]->endpoint);
    s_tell (&self, &after);
    uint64_t began_ms = clock_now_ms ();
    cr_expect_eq (s_get (self.client), CW_OK, "the other node serves it");
    s_get_until_rings (&self, 2);
    cr_expect_leq (clock_now_ms (), began_ms + 6000, "sooner than by age");
    cr_expect_eq (self.client->count, 2);
    cr_expect_str_eq (self.client->links[1].endpoint, self.homes[1]->endpoint);
    /* A node that is behind shows the old one again. */
    s_tell (&self, &before);
    unsigned told = atomic_load (&self.any->rings_told) + atomic_load (&self.homes[1]->rings_told);
    began_ms = clock_now_ms ();
    while (atomic_load (&self.any->rings_told) + atomic_load (&self.homes[1]->rings_told) == told) {
        cr_expect_eq (s_get (self.client), CW_OK);
        cr_assert_lt (clock_now_ms (), began_ms + PATIENCE_MS);
        quiet_clock_pause (300);
    }
    cr_expect_eq (s_get (self.client), CW_OK);
    cr_expect_eq (s_get (self.client), CW_OK);
    cr_expect_eq (s_traffic (&self).rings, 2);
    s_end (&self);
    buffer_clear (&before.owners);
    buffer_clear (&after.owners);
}
