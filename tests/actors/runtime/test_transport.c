/*  test_transport.c - the transports of two nodes over TCP: round trips and refused frames. */
#include "transport_rig.h"

#include "actors/runtime/net/fragments.h"
#include "messages/minmax.h"

/*  Node 1's coordinator, and node 2's replica with its ROUTER. */
typedef struct {
    prefix_t prefixes[2];
    drop_counters_t drops[2];
    endpoint_text_t endpoints[2];
    transport_t *coordinator;
    transport_t *replica;
} rig_t;

static void s_learn (rig_t *rig, size_t count)
{
    member_t members[2];
    snapshot_t snapshot = toys_snapshot (1, members, count, rig->endpoints);
    transport_learn (rig->coordinator, &snapshot);
    snapshot.identity.node = 2;
    if (count == 1) /* as node 2 sees it when node 1 is gone */
        members[0].node = 2;
    transport_learn (rig->replica, &snapshot);
}

/*  NULL when the port is still taken. */
static transport_t *s_replica (rig_t *rig)
{
    char why[LIMIT_SENTENCE_BYTES] = "";
    rig->prefixes[1] = prefix_new ();
    const transport_options_t options = {
        .prefix = &rig->prefixes[1],
        .role = ROLE_REPLICA,
        .nonce = 200,
        .peers = {.setting = "listen/peer", .endpoint = rig->endpoints[1].text},
        .drops = &rig->drops[1],
    };
    return transport_new (&options, why);
}

static void s_init (rig_t *rig)
{
    memset (rig, 0, sizeof *rig);
    for (int i = 0; i < 2; i++) {
        rig->prefixes[i] = prefix_new ();
        rig->endpoints[i] = loopback_endpoint ();
    }
    cr_assert_not_null (rig->replica = s_replica (rig));
    const transport_options_t options = {
        .prefix = &rig->prefixes[0],
        .role = ROLE_COORDINATOR,
        .nonce = 100,
        .eager = true,
        .drops = &rig->drops[0],
    };
    rig->coordinator = transport_new (&options, NULL);
    s_learn (rig, 2);
}

static void s_clear (rig_t *rig)
{
    transport_destroy (&rig->coordinator);
    transport_destroy (&rig->replica);
    transport_destroy (&rig->replica);
}

static void s_ask (rig_t *rig, uint64_t request)
{
    message_t *message = transport_rig_scan (request);
    transport_rig_post (rig->coordinator, (address_t){2, ROLE_REPLICA}, &message);
    cr_assert_null (message);
}

/*  Sends to node 2's replica until a message arrives, because the connection may not be up yet. */
static message_t *s_deliver (rig_t *rig, uint64_t request)
{
    message_t *heard = NULL;
    AWAIT (({
        s_ask (rig, request);
        cr_assert_null (transport_rig_poll (rig->coordinator, 0)); /* lets a frame go that waits */
        (heard = transport_rig_poll (rig->replica, 10)) != NULL;
    }));
    return heard;
}

/*  Connects, and drains the messages sent for that, so that any later loss is a real one. */
static void s_connect (rig_t *rig)
{
    message_t *heard = s_deliver (rig, 1);
    cr_assert_null (transport_rig_poll (rig->coordinator, 0)); /* the last frame that may wait */
    s_ask (rig, 2);
    while (heard->scan.request != 2) {
        message_destroy (&heard);
        cr_assert_not_null (heard = transport_rig_poll (rig->replica, PATIENCE_US / 1000));
    }
    message_destroy (&heard);
    rig->drops[0].line_pending = false;
}

static void s_reply (rig_t *rig, const message_t *to)
{
    message_t *reply = message_new (MESSAGE_scan_reply);
    reply->scan_reply.request = to->scan.request;
    transport_rig_post (rig->replica, to->from, &reply);
}

Test (transport, there_and_back)
{
    rig_t rig;
    s_init (&rig);
    message_t *heard = s_deliver (&rig, 77);
    cr_assert_eq (heard->type, MESSAGE_scan);
    cr_assert_eq (heard->scan.request, 77);
    cr_assert_eq (heard->from.node, 1);
    cr_assert_eq (heard->from.role, ROLE_COORDINATOR);
    cr_assert_eq (heard->origin.cluster, TOYS_CLUSTER);
    cr_assert_eq (heard->origin.nonce, 100);
    cr_assert_leq (heard->origin.clock_ms, host_now_us () / 1000);
    cr_assert_geq (heard->origin.clock_ms + PATIENCE_US / 1000, host_now_us () / 1000);
    s_reply (&rig, heard);
    message_destroy (&heard);

    message_t *answer = transport_rig_poll (rig.coordinator, PATIENCE_US / 1000);
    cr_assert_not_null (answer);
    cr_assert_eq (answer->type, MESSAGE_scan_reply);
    cr_assert_eq (answer->scan_reply.request, 77);
    cr_assert_eq (answer->from.node, 2);
    cr_assert_eq (answer->from.role, ROLE_REPLICA);
    cr_assert_eq (answer->origin.nonce, 200);
    message_destroy (&answer);
    cr_assert_eq (rig.drops[1].line_pending, false);
    s_clear (&rig);
}

Test (transport, an_own_address_is_inproc_and_both_names_of_it_are_one)
{
    rig_t rig;
    s_init (&rig);
    for (uint64_t node = 0; node <= 2; node += 2) {
        message_t *message = toys_sync (node);
        transport_rig_post (rig.replica, (address_t){node, ROLE_REPLICA}, &message);
        cr_assert_null (message);
    }
    cr_assert_null (transport_rig_poll (rig.replica, 0), "nothing leaves before the flush");
    transport_flush (rig.replica);
    for (uint64_t node = 0; node <= 2; node += 2) {
        message_t *message = node == 0 ? transport_rig_poll (rig.replica, PATIENCE_US / 1000)
                                       : transport_next (rig.replica);
        cr_assert_not_null (message, "both came in one frame");
        cr_assert_eq (message->sync.sequence, node);
        cr_assert_eq (message->from.node, 0);
        cr_assert_eq (message->origin.nonce, 0, "what comes from here has no head");
        message_destroy (&message);
    }
    s_clear (&rig);
}

Test (transport, a_message_to_nobody_is_lost)
{
    rig_t rig;
    s_init (&rig);
    message_t *message = transport_rig_scan (1);
    transport_rig_post (rig.coordinator, (address_t){3, ROLE_REPLICA}, &message);
    cr_assert_null (message);
    message = transport_rig_scan (
        1); /* node 1's coordinator never wrote to it, so there is no way back */
    transport_rig_post (rig.replica, (address_t){1, ROLE_COORDINATOR}, &message);
    cr_assert_eq (rig.drops[0].count[DROP_ADDRESS], 1);
    cr_assert_eq (rig.drops[1].count[DROP_ADDRESS], 1);
    s_clear (&rig);
}

Test (transport, a_stranger_is_refused)
{
    rig_t rig;
    s_init (&rig);
    message_t *heard = s_deliver (&rig, 1);
    s_learn (&rig, 1); /* node 2 now knows itself only, node 1 still knows it not */
    member_t members[2];
    snapshot_t snapshot = toys_snapshot (1, members, 2, rig.endpoints);
    transport_learn (rig.coordinator, &snapshot);
    AWAIT (({
        s_ask (&rig, 2);
        cr_assert_null (transport_rig_poll (rig.replica, 10));
        rig.drops[1].count[DROP_NON_MEMBER] > 0;
    }));
    s_reply (&rig, heard); /* and it is no longer answered */
    cr_assert_eq (rig.drops[1].count[DROP_ADDRESS], 1);
    message_destroy (&heard);
    s_clear (&rig);
}

Test (transport, members_that_left_are_strangers)
{
    rig_t rig;
    s_init (&rig);
    member_t members[2];
    snapshot_t snapshot = toys_snapshot (1, members, 2, rig.endpoints);
    members[1].state = MEMBER_LEFT;
    transport_learn (rig.coordinator, &snapshot);
    s_ask (&rig, 1);
    cr_assert_eq (rig.drops[0].count[DROP_ADDRESS], 1);
    s_clear (&rig);
}

Test (transport, an_endpoint_that_is_none_is_survived)
{
    rig_t rig;
    s_init (&rig);
    snprintf (rig.endpoints[1].text, sizeof rig.endpoints[1].text, "nonsense");
    member_t members[2];
    snapshot_t snapshot = toys_snapshot (1, members, 2, rig.endpoints);
    transport_learn (rig.coordinator, &snapshot);
    s_ask (&rig, 1);
    cr_assert_eq (rig.drops[0].count[DROP_ADDRESS], 1);
    s_clear (&rig);
}

Test (transport, it_reaches_a_peer_that_was_started_again)
{
    rig_t rig;
    s_init (&rig);
    s_connect (&rig);
    transport_destroy (&rig.replica);
    AWAIT (({
        s_ask (&rig, 2);
        rig.drops[0].line_pending;
    }));
    cr_assert_gt (rig.drops[0].count[DROP_PEER], 0);
    AWAIT ((rig.replica = s_replica (&rig)) != NULL); /* the old socket closes in its own time */
    s_learn (&rig, 2);
    message_t *heard = s_deliver (&rig, 3);
    while (heard->scan.request == 2) { /* may have been on its way */
        message_destroy (&heard);
        heard = s_deliver (&rig, 3);
    }
    cr_assert_eq (heard->scan.request, 3);
    s_reply (&rig, heard);
    message_destroy (&heard);
    heard = transport_rig_poll (rig.coordinator, PATIENCE_US / 1000);
    cr_assert_not_null (heard);
    message_destroy (&heard);
    s_clear (&rig);
}

/* ---- frames by hand ---- */

/*  A DEALER without a transport. */
static zsock_t *s_hand (rig_t *rig)
{
    zsock_t *hand = zsock_new (ZMQ_DEALER);
    zsock_set_linger (hand, 0);
    zmq_connect (zsock_resolve (hand), rig->endpoints[1].text);
    return hand;
}

/*  Checks that only the last message arrives: all earlier ones were refused. */
static void s_expect_last (rig_t *rig, uint64_t request)
{
    message_t *heard = NULL;
    AWAIT ((heard = transport_rig_poll (rig->replica, 1000)) != NULL);
    cr_assert_eq (heard->type, MESSAGE_scan);
    cr_assert_eq (heard->scan.request, request);
    message_destroy (&heard);
    cr_assert_null (transport_next (rig->replica));
}

Test (transport, garbage_is_refused_and_survived)
{
    rig_t rig;
    s_init (&rig);
    zsock_t *hand = s_hand (&rig);
    const address_t from = {1, ROLE_COORDINATOR};
    void *handle = zsock_resolve (hand);
    uint8_t noise[4096];
    rng_t rng;
    rng_seed (&rng, 1);
    size_t refused = 0;
    for (size_t i = 0; i < 500; i++, refused++) {
        for (size_t j = 0; j < sizeof noise; j++)
            noise[j] = (uint8_t) rng_next (&rng);
        zmq_send (handle, noise, rng_below (&rng, sizeof noise), 0);
    }
    zmq_send (handle, "", 0, 0);
    zmq_send (handle, "one", 3, ZMQ_SNDMORE);
    zmq_send (handle, "two", 3, ZMQ_SNDMORE);
    zmq_send (handle, "three", 5, 0);
    static const uint8_t former[] = {0x99, 1, 0, 8, 5, 6, 9, 0, 1, 0x90}; /* of version 0.2 */
    zmq_send (handle, former, sizeof former, 0);
    transport_rig_send (hand, transport_rig_scan (9), from, ROLE_REPLICA);
    s_expect_last (&rig, 9);
    cr_assert_eq (rig.drops[1].count[DROP_FRAMES] + rig.drops[1].count[DROP_FRAGMENTS],
                  refused + 2);
    cr_assert_eq (rig.drops[1].count[DROP_VERSION], 1);
    zsock_destroy (&hand);
    s_clear (&rig);
}

static message_t *s_state (message_type_t type, size_t size)
{
    message_t *message = message_new (type);
    uint8_t *data = memory_new (1, size);
    for (size_t i = 0; i < size; i += 1000)
        memset (data + i, (int) (i / 1000), MIN_OF (size - i, 1000));
    bytes_t state = bytes_own (data, size);
    if (type == MESSAGE_replicate) {
        message->replicate.key = bytes_copy ("key", 3);
        message->replicate.state = state;
    } else
        message->read_reply.state = state;
    return message;
}

static void s_expect_state (message_t *message, message_type_t type, size_t size)
{
    message_t *wanted = s_state (type, size);
    cr_assert_eq (message->type, type);
    bytes_t state =
        type == MESSAGE_replicate ? message->replicate.state : message->read_reply.state;
    bytes_t expected =
        type == MESSAGE_replicate ? wanted->replicate.state : wanted->read_reply.state;
    cr_assert (bytes_equal (state, expected));
    message_destroy (&wanted);
    message_destroy (&message);
}

Test (transport, a_large_state_travels_in_fragments)
{
    rig_t rig;
    s_init (&rig);
    s_connect (&rig);
    static const size_t sizes[] = {LIMIT_FRAGMENT_BYTES - 100, LIMIT_FRAGMENT_BYTES, 40u << 20};
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        message_t *message = s_state (MESSAGE_replicate, sizes[i]);
        transport_rig_post (rig.coordinator, (address_t){2, ROLE_REPLICA}, &message);
        message_t *heard = NULL;
        AWAIT ((heard = transport_rig_poll (rig.replica, 10)));
        s_expect_state (heard, MESSAGE_replicate, sizes[i]);
        message = s_state (MESSAGE_read_reply, sizes[i]); /* and back, through the ROUTER */
        transport_rig_post (rig.replica, (address_t){1, ROLE_COORDINATOR}, &message);
        AWAIT ((heard = transport_rig_poll (rig.coordinator, 10)));
        s_expect_state (heard, MESSAGE_read_reply, sizes[i]);
    }
    cr_assert_eq (rig.drops[0].line_pending || rig.drops[1].line_pending, false);
    s_clear (&rig);
}

Test (transport, what_came_in_a_large_frame_may_outlast_it)
{
    rig_t rig;
    s_init (&rig);
    s_connect (&rig);
    message_t *message = s_state (MESSAGE_replicate, 65536), *heard = NULL;
    transport_rig_post (rig.coordinator, (address_t){2, ROLE_REPLICA}, &message);
    AWAIT ((heard = transport_rig_poll (rig.replica, 10)));
    const uint8_t *place = heard->replicate.state.data;
    message = message_new (MESSAGE_read_reply); /* which goes back without a copy of it */
    message->read_reply.state = message_keep (heard, &heard->replicate.state);
    cr_assert_eq (message->read_reply.state.data, place);
    message_destroy (&heard);
    transport_rig_post (rig.replica, (address_t){1, ROLE_COORDINATOR}, &message);
    AWAIT ((heard = transport_rig_poll (rig.coordinator, 10)));
    s_expect_state (heard, MESSAGE_read_reply, 65536);
    s_clear (&rig);
}

Test (transport, a_peer_that_does_not_read_costs_no_more_than_the_bound)
{
    rig_t rig;
    s_init (&rig);
    s_connect (&rig);
    size_t before = host_rss ();
    for (size_t i = 0; i < 400; i++) { /* the replica's transport is not polled from here on */
        message_t *message = s_state (MESSAGE_replicate, 1u << 20);
        transport_rig_post (rig.coordinator, (address_t){2, ROLE_REPLICA}, &message);
        message = s_state (MESSAGE_read_reply, 1u << 20);
        transport_rig_post (rig.replica, (address_t){1, ROLE_COORDINATOR}, &message);
    }
    size_t max = 2 * (LIMIT_PEER_BYTES + LIMIT_ARRIVED_BYTES) + (64u << 20);
    size_t grown = host_rss () - before;
#ifdef INSTRUMENTED
    max = SIZE_MAX; /* they keep what was freed, or a shadow of it */
#endif
    cr_assert_lt (grown, max);
    cr_assert_gt (rig.drops[0].count[DROP_PEER], 200);
    cr_assert_gt (rig.drops[1].count[DROP_PEER], 200);
    s_clear (&rig);
}

Test (transport, a_stranger_has_us_hold_nothing)
{
    rig_t rig;
    s_init (&rig);
    zsock_t *hand = s_hand (&rig);
    message_t *message = s_state (MESSAGE_replicate, 3u << 20);
    message->from = (address_t){77, ROLE_COORDINATOR};
    message->origin = (origin_t){.cluster = TOYS_CLUSTER, .nonce = 5};
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
    cr_assert_eq (message_encode (message, ROLE_REPLICA, &buffer), 0);
    send_window_t *window = send_window_new (NULL, UINT64_MAX);
    bytes_t frame = buffer_view (&buffer);
    fragments_send (window, zsock_resolve (hand), bytes_view (NULL, 0), &frame,
                    LIMIT_FRAGMENT_BYTES, 1);
    transport_rig_send (hand, transport_rig_scan (9), (address_t){1, ROLE_COORDINATOR},
                        ROLE_REPLICA);
    s_expect_last (&rig, 9);
    cr_assert_eq (rig.drops[1].count[DROP_NON_MEMBER], 1);
    cr_assert_eq (rig.drops[1].count[DROP_FRAGMENTS], 1);
    send_window_destroy (&window);
    buffer_clear (&buffer);
    message_destroy (&message);
    zsock_destroy (&hand);
    s_clear (&rig);
}

/*  A frame whose head is as given and whose record is no record. */
static void s_send_hollow (zsock_t *hand, message_type_t type, address_t from, origin_t origin)
{
    message_t *message = transport_rig_scan (1);
    message->from = from;
    message->origin = origin;
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
    cr_assert_eq (message_encode (message, ROLE_REPLICA, &buffer), 0);
    buffer.data[2] = (uint8_t) type;
    buffer.data[buffer.size - 1] = 0xc1; /* a byte that MessagePack never uses */
    zmq_send (zsock_resolve (hand), buffer.data, buffer.size, 0);
    buffer_clear (&buffer);
    message_destroy (&message);
}

Test (transport, what_is_not_for_outside_is_refused)
{
    rig_t rig;
    s_init (&rig);
    zsock_t *hand = s_hand (&rig);
    const address_t from = {1, ROLE_COORDINATOR};
    static const message_type_t local[] = {
        MESSAGE_store_stats,  MESSAGE_store_stats_reply,
        MESSAGE_load_rows,    MESSAGE_load_rows_reply,
        MESSAGE_persist_rows, MESSAGE_persist_rows_reply,
        MESSAGE_snapshot,     MESSAGE_snapshot_ack,
        MESSAGE_peers,        MESSAGE_suspect,
        MESSAGE_admin,        MESSAGE_admin_reply,
        MESSAGE_hint_page,    MESSAGE_hint_page_reply,
        MESSAGE_hint_drop,    MESSAGE_host_stats,
        MESSAGE_sync,         MESSAGE_synced,
        MESSAGE_publish,      MESSAGE_dry_mint,
    };
    size_t count = sizeof local / sizeof *local;
    for (size_t i = 0; i < count; i++)
        s_send_hollow (hand, local[i], from, (origin_t){TOYS_CLUSTER, 5, 0});
    transport_rig_send (hand, transport_rig_scan (1), from,
                        ROLE_GOSSIP); /* not the role of this socket */
    transport_rig_send (hand, transport_rig_scan (1), (address_t){2, ROLE_COORDINATOR},
                        ROLE_REPLICA); /* its own name */
    transport_rig_send (hand, transport_rig_scan (1), (address_t){0, ROLE_COORDINATOR},
                        ROLE_REPLICA); /* no sender */
    transport_rig_send (hand, transport_rig_scan (9), from, ROLE_REPLICA);
    s_expect_last (&rig, 9);
    cr_assert_eq (rig.drops[1].count[DROP_MISDIRECTED], count + 1);
    cr_assert_eq (rig.drops[1].count[DROP_NON_MEMBER], 2);
    cr_assert_eq (rig.drops[1].count[DROP_FRAMES], 0);
    zsock_destroy (&hand);
    s_clear (&rig);
}

Test (transport, a_frame_is_refused_by_its_head_before_it_is_decoded)
{
    rig_t rig;
    s_init (&rig);
    zsock_t *hand = s_hand (&rig);
    const address_t from = {1, ROLE_COORDINATOR};
    s_send_hollow (hand, MESSAGE_scan, (address_t){3, ROLE_COORDINATOR},
                   (origin_t){TOYS_CLUSTER, 5, 0});
    s_send_hollow (hand, MESSAGE_scan, from, (origin_t){TOYS_CLUSTER + 1, 5, 0});
    s_send_hollow (hand, MESSAGE_scan, from, (origin_t){0, 5, 0});
    transport_rig_send (hand, transport_rig_scan (9), from, ROLE_REPLICA);
    s_expect_last (&rig, 9);
    cr_assert_eq (rig.drops[1].count[DROP_NON_MEMBER], 1);
    cr_assert_eq (rig.drops[1].count[DROP_FOREIGN], 2);
    cr_assert_eq (rig.drops[1].count[DROP_FRAMES], 0, "none of them was looked into");
    s_send_hollow (hand, MESSAGE_scan, from, (origin_t){TOYS_CLUSTER, 5, 0});
    s_send_hollow (hand, MESSAGE_scan, from,
                   (origin_t){TOYS_CLUSTER, 0, 0}); /* a process without a nonce */
    transport_rig_send (hand, transport_rig_scan (10), from, ROLE_REPLICA);
    s_expect_last (&rig, 10);
    cr_assert_eq (rig.drops[1].count[DROP_FRAMES], 2);
    zsock_destroy (&hand);
    s_clear (&rig);
}

Test (transport, before_the_first_snapshot_all_are_refused_and_none_is_blamed)
{
    rig_t rig;
    s_init (&rig);
    transport_destroy (&rig.replica);
    AWAIT ((rig.replica = s_replica (&rig)) != NULL);
    zsock_t *hand = s_hand (&rig);
    message_t *message = transport_rig_scan (1);
    message->origin.nonce = 5; /* and no cluster */
    transport_rig_send (hand, message, (address_t){1, ROLE_COORDINATOR}, ROLE_REPLICA);
    transport_rig_send (hand, transport_rig_scan (1), (address_t){1, ROLE_COORDINATOR},
                        ROLE_REPLICA);
    zmq_send (zsock_resolve (hand), "x", 1, 0); /* Its count shows that the others were read. */
    AWAIT (({
        cr_assert_null (transport_rig_poll (rig.replica, 10));
        rig.drops[1].count[DROP_FRAMES] == 1;
    }));
    cr_assert_eq (rig.drops[1].count[DROP_NON_MEMBER], 0);
    cr_assert_eq (rig.drops[1].count[DROP_FOREIGN], 0);

    s_learn (&rig, 2);
    s_send_hollow (hand, MESSAGE_scan, (address_t){1, ROLE_COORDINATOR},
                   (origin_t){TOYS_CLUSTER + 1, 5, 0});
    transport_rig_send (hand, transport_rig_scan (2), (address_t){1, ROLE_COORDINATOR},
                        ROLE_REPLICA);
    s_expect_last (&rig, 2);
    cr_assert_eq (rig.drops[1].count[DROP_FOREIGN], 1, "a real stranger is reported");
    zsock_destroy (&hand);
    s_clear (&rig);
}

Test (transport, one_socket_does_not_starve_the_others)
{
    rig_t rig;
    s_init (&rig);
    zsock_t *hand = s_hand (&rig);
    const address_t from = {1, ROLE_COORDINATOR};
    for (uint64_t i = 0; i < 4 * LIMIT_DRAIN_MESSAGES; i++) {
        transport_rig_send (hand, transport_rig_scan (i), from, ROLE_REPLICA);
        message_t *message = toys_sync (i);
        transport_send (rig.replica, (address_t){0, ROLE_REPLICA}, &message);
        transport_flush (rig.replica);
    }
    size_t here = 0;
    size_t there = 0;
    message_t *message = NULL;
    AWAIT (({ /* turns, until all came */
              size_t there_before = there;
              size_t here_before = here;
              for (message = transport_rig_poll (rig.replica, 1000); message;
                   message = transport_next (rig.replica)) {
                  here += message->type == MESSAGE_sync;
                  there += message->type == MESSAGE_scan;
                  message_destroy (&message);
              }
              cr_assert_leq (here - here_before, LIMIT_DRAIN_MESSAGES);
              cr_assert_leq (there - there_before, LIMIT_DRAIN_MESSAGES);
              here == 4 * LIMIT_DRAIN_MESSAGES &&there == here;
    }));
    zsock_destroy (&hand);
    s_clear (&rig);
}

Test (transport, a_taken_port_is_explained)
{
    rig_t rig;
    s_init (&rig);
    char why[LIMIT_SENTENCE_BYTES] = "";
    const transport_options_t options = {
        .prefix = &rig.prefixes[0],
        .role = ROLE_REPLICA,
        .nonce = 1,
        .peers = {.setting = "listen/peer", .endpoint = rig.endpoints[1].text},
        .drops = &rig.drops[0],
    };
    cr_assert_null (transport_new (&options, why));
    cr_assert_not_null (strstr (why, "listen/peer: cannot bind tcp://"), "%s", why);
    s_clear (&rig);
}

static void s_ask_in_bundle (rig_t *rig, uint64_t request)
{
    message_t *message = transport_rig_scan (request);
    transport_send (rig->coordinator, (address_t){2, ROLE_REPLICA}, &message);
}

Test (transport, bundles_keep_the_order_and_the_way_back)
{
    enum { MESSAGES_COUNT = 3000 }; /* of several bundles */
    rig_t rig;
    s_init (&rig);
    s_connect (&rig);
    s_ask_in_bundle (&rig, 0);
    cr_assert_null (transport_rig_poll (rig.replica, 20), "it waits for the end of the turn");
    for (uint64_t i = 1; i < MESSAGES_COUNT; i++)
        s_ask_in_bundle (&rig, i);
    s_learn (&rig, 2); /* a new ring loses none */
    for (uint64_t i = 0; i < MESSAGES_COUNT; i++) {
        message_t *heard = transport_rig_poll (rig.replica, PATIENCE_US / 1000);
        cr_assert (heard != NULL && heard->scan.request == i);
        message_t *reply = message_new (MESSAGE_scan_reply);
        reply->scan_reply.request = i;
        transport_send (rig.replica, heard->from, &reply);
        message_destroy (&heard);
    }
    transport_flush (rig.replica);
    for (uint64_t i = 0; i < MESSAGES_COUNT; i++) {
        message_t *answer = transport_rig_poll (rig.coordinator, PATIENCE_US / 1000);
        cr_assert (answer != NULL && answer->scan_reply.request == i);
        message_destroy (&answer);
    }
    s_clear (&rig);
}
