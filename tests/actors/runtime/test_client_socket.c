/*  test_client_socket.c - framing of client messages, and replies to clients that come and go. */
#include "toys.h"

#include "actors/runtime/net/client_socket.h"

constexpr uint64_t VALUE_BYTES = 64 * 1024;

typedef struct {
    drop_counters_t drops;
    client_socket_t *clients;
    zsock_t *client; /* DEALER */
    endpoint_text_t endpoint;
} rig_t;

static void s_init (rig_t *rig)
{
    memset (rig, 0, sizeof *rig);
    rig->endpoint = loopback_endpoint ();
    char why[LIMIT_SENTENCE_BYTES] = "";
    listen_t listen = {.setting = "listen/client", .endpoint = rig->endpoint.text};
    rig->clients = client_socket_new (listen, VALUE_BYTES, &rig->drops, why);
    cr_assert_not_null (rig->clients, "%s", why);
    rig->client = zsock_new (ZMQ_DEALER);
    zsock_set_linger (rig->client, 0);
    zmq_connect (zsock_resolve (rig->client), rig->endpoint.text);
}

static void s_clear (rig_t *rig)
{
    zsock_destroy (&rig->client);
    client_socket_destroy (&rig->clients);
    client_socket_destroy (&rig->clients);
}

static void s_send (rig_t *rig, size_t count, const char *const *frames)
{
    for (size_t i = 0; i < count; i++)
        zmq_send (zsock_resolve (rig->client), frames[i], strlen (frames[i]),
                  i + 1 < count ? ZMQ_SNDMORE : 0);
}
#define SEND(rig, ...)                                                     \
    s_send (rig, sizeof ((const char *[]){__VA_ARGS__}) / sizeof (char *), \
            (const char *[]){__VA_ARGS__})

static void s_reply (rig_t *rig, bytes_t client, bytes_t *frame)
{
    bytes_t instead = bytes_view (NULL, 0);
    client_socket_reply (rig->clients, client, frame, &instead);
}

static client_socket_outcome_t s_next (rig_t *rig, event_t *event)
{
    memset (event, 0, sizeof *event);
    cr_assert (toys_readable (client_socket_handle (rig->clients), 20000));
    return client_socket_next (rig->clients, event);
}

Test (client_socket, a_request_is_one_frame_behind_an_empty_one)
{
    rig_t rig;
    s_init (&rig);
    SEND (&rig, "", "body");
    event_t event;
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert_eq (event.kind, EVENT_REQUEST);
    cr_assert (bytes_equal (event.frame, bytes_text ("body")));
    cr_assert_gt (event.client.size, 0);

    bytes_t reply = bytes_copy ("answer", 6);
    s_reply (&rig, event.client, &reply);
    cr_assert_eq (reply.size, 0);
    char *empty = NULL;
    char *answer = NULL;
    cr_assert_eq (zstr_recvx (rig.client, &empty, &answer, NULL), 2);
    cr_assert_str_eq (empty, "");
    cr_assert_str_eq (answer, "answer");
    zstr_free (&empty);
    zstr_free (&answer);
    cr_assert_eq (client_socket_next (rig.clients, &event), CLIENT_SOCKET_EMPTY);
    cr_assert_eq (rig.drops.line_pending, false);
    s_clear (&rig);
}

Test (client_socket, each_request_of_a_bundle_counts_and_the_replies_share_one)
{
    static const uint8_t bundle[] = {0xc2, 0, 1, 'a', 0, 1, 'b', 0, 1, 'c'};
    rig_t rig;
    s_init (&rig);
    zstr_sendm (rig.client, "");
    zmq_send (zsock_resolve (rig.client), bundle, sizeof bundle, 0);
    event_t event;
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    bytes_t replies[3];
    for (size_t i = 0; i < 3; i++) {
        cr_assert (i == 0 || client_socket_next (rig.clients, &event) == CLIENT_SOCKET_EVENT);
        cr_assert_eq (event.unanswered, i);
        cr_assert_eq (client_socket_has_rest (rig.clients), i < 2);
        replies[i] = bytes_copy (event.frame.data, event.frame.size);
    }
    for (size_t i = 0; i < 3; i++)
        s_reply (&rig, event.client, &replies[i]);
    cr_assert (client_socket_flush (rig.clients));
    uint8_t got[sizeof bundle];
    cr_assert_eq (zmq_recv (zsock_resolve (rig.client), got, sizeof got, 0), 0);
    cr_assert_eq (zmq_recv (zsock_resolve (rig.client), got, sizeof got, 0), (int) sizeof bundle);
    cr_assert_arr_eq (got, bundle, sizeof bundle);
    s_clear (&rig);
}

Test (client_socket, a_req_socket_may_number_its_requests)
{
    rig_t rig;
    s_init (&rig);
    zsock_t *client = zsock_new (ZMQ_REQ);
    zsock_set_linger (client, 0);
    zsock_set_req_relaxed (client, 1);
    zsock_set_req_correlate (client, 1);
    zmq_connect (zsock_resolve (client), rig.endpoint.text);
    zstr_send (client, "first");
    event_t event;
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    bytes_t late = bytes_copy (event.client.data, event.client.size);
    zstr_send (client, "second");
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert (bytes_equal (event.frame, bytes_text ("second")));
    cr_assert_eq (event.unanswered, 1, "it is one client");
    bytes_t reply = bytes_copy ("one", 3);
    s_reply (&rig, late, &reply);
    reply = bytes_copy ("two", 3);
    s_reply (&rig, event.client, &reply);
    char *answer = zstr_recv (client);
    cr_assert_str_eq (answer, "two", "ZeroMQ drops what it does not wait for any more");
    zstr_free (&answer);
    bytes_clear (&late);
    zsock_destroy (&client);
    s_clear (&rig);
}

Test (client_socket, a_large_body_may_outlast_the_next_one)
{
    rig_t rig;
    s_init (&rig);
    char *body = memory_new (BYTES_SHARED_MIN + 1, 1);
    memset (body, 'a', BYTES_SHARED_MIN);
    SEND (&rig, "", body);
    SEND (&rig, "", "small");
    event_t event;
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    bytes_t kept = bytes_share_part (event.frame, bytes_view (event.frame.data + 100, 1000));
    cr_assert_eq (kept.data, event.frame.data + 100);
    bytes_clear (&event.frame);
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert (bytes_equal (event.frame, bytes_text ("small")));
    bytes_clear (&event.frame);
    cr_assert_eq (memcmp (kept.data, body, kept.size), 0);
    bytes_clear (&kept);
    free (body);
    s_clear (&rig);
}

Test (client_socket, an_empty_body_is_a_request)
{
    rig_t rig;
    s_init (&rig);
    SEND (&rig, "", "");
    event_t event;
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert_eq (event.kind, EVENT_REQUEST);
    cr_assert_eq (event.frame.size, 0);
    s_clear (&rig);
}

Test (client_socket, no_body_and_two_bodies_are_garbage)
{
    rig_t rig;
    s_init (&rig);
    SEND (&rig, "");
    SEND (&rig, "", "one", "two", "three");
    SEND (&rig, "", "fine");
    event_t event;
    for (int i = 0; i < 2; i++) {
        cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
        cr_assert_eq (event.kind, EVENT_GARBAGE);
        cr_assert_gt (event.client.size, 0);
        cr_assert_gt (strlen (event.text), 10);
    }
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert_eq (event.kind, EVENT_REQUEST, "what comes after is whole");
    cr_assert (bytes_equal (event.frame, bytes_text ("fine")));
    s_clear (&rig);
}

Test (client_socket, without_the_empty_frame_it_is_dropped)
{
    rig_t rig;
    s_init (&rig);
    SEND (&rig, "body");
    SEND (&rig, "no number", "", "body");
    SEND (&rig, "", "fine");
    event_t event;
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_DROPPED);
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_DROPPED);
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert_eq (event.kind, EVENT_REQUEST);
    cr_assert_eq (rig.drops.count[DROP_UNDELIMITED], 1);
    cr_assert_eq (rig.drops.count[DROP_PROXIED], 1, "a proxy puts an identity first");
    s_clear (&rig);
}

Test (client_socket, a_reply_to_nobody_is_lost)
{
    rig_t rig;
    s_init (&rig);
    bytes_t reply = bytes_copy ("answer", 6);
    s_reply (&rig, bytes_view ("\0nobody", 7), &reply);
    cr_assert_eq (rig.drops.count[DROP_REPLIES], 1);
    bytes_t lent = bytes_text ("lent");
    s_reply (&rig, bytes_view ("\0nobody", 7), &lent);
    cr_assert_eq (rig.drops.count[DROP_REPLIES], 2);

    SEND (&rig, "", "body");
    event_t event;
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    bytes_t client = bytes_copy (event.client.data, event.client.size);
    zsock_destroy (&rig.client);
    AWAIT ((reply = bytes_copy ("late", 4), s_reply (&rig, client, &reply),
            rig.drops.count[DROP_REPLIES] == 3));
    bytes_clear (&client);
    s_clear (&rig);
}

Test (client_socket, a_message_over_the_limit_closes_its_connection_only)
{
    rig_t rig;
    s_init (&rig);
    size_t max = VALUE_BYTES + 1024 * 1024;
    char *large = memory_new (max + 1, 1);
    void *client = zsock_resolve (rig.client);
    zmq_send (client, "", 0, ZMQ_SNDMORE);
    zmq_send (client, large, max, 0);
    event_t event;
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert_eq (event.frame.size, max);
    bytes_clear (&event.frame);

    zmq_send (client, "", 0, ZMQ_SNDMORE);
    zmq_send (client, large, max + 1, 0);
    zsock_t *other = zsock_new (ZMQ_DEALER);
    zmq_connect (zsock_resolve (other), rig.endpoint.text);
    zmq_send (zsock_resolve (other), "", 0, ZMQ_SNDMORE);
    zmq_send (zsock_resolve (other), "fine", 4, 0);
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert (bytes_equal (event.frame, bytes_text ("fine")));
    zsock_destroy (&other);
    free (large);
    s_clear (&rig);
}

constexpr uint64_t MB = 1 << 20;
#define SMALL 3000u

/*  Sends large replies until one is lost, and returns their number. They are views, for speed: the
 *  connection is closed if the client reads nothing for too long. */
static unsigned s_drown (rig_t *rig, bytes_t client, size_t instead)
{
    static const uint8_t zeros[MB];
    uint64_t lost = rig->drops.count[DROP_REPLIES];
    unsigned sent = 0;
    for (; rig->drops.count[DROP_REPLIES] == lost && sent < 10000; sent++) {
        bytes_t reply = bytes_view (zeros, MB);
        bytes_t other = bytes_view (zeros, instead);
        client_socket_reply (rig->clients, client, &reply, &other);
    }
    return sent;
}

Test (client_socket, replies_to_a_client_that_does_not_read_are_bounded_in_bytes)
{
    rig_t rig;
    s_init (&rig);
    zsock_destroy (&rig.client); /* replaced by a client with a queue of one message */
    rig.client = zsock_new (ZMQ_DEALER);
    zsock_set_linger (rig.client, 0);
    zsock_set_rcvhwm (rig.client, 1);
    zmq_connect (zsock_resolve (rig.client), rig.endpoint.text);
    zsock_t *other = zsock_new (ZMQ_DEALER);
    zmq_connect (zsock_resolve (other), rig.endpoint.text);
    SEND (&rig, "", "body");
    event_t event;
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert_not (event.has_unread_replies);
    bytes_t client = bytes_copy (event.client.data, event.client.size);
    /* Bytes in the kernel and in the client's queue do not count against the limit. */
    cr_assert_lt (s_drown (&rig, client, 0), LIMIT_CLIENT_BYTES / MB + 64);
    SEND (&rig, "", "another");
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert (event.has_unread_replies, "it is to be refused");
    /* Refusals have room for a while, then its requests are dropped. */
    AWAIT (({
        s_drown (&rig, client, SMALL);
        SEND (&rig, "", "another");
        s_next (&rig, &event) == CLIENT_SOCKET_DROPPED;
    }));
    cr_assert_eq (rig.drops.count[DROP_UNREAD], 1);
    /* Others do not notice. */
    zmq_send (zsock_resolve (other), "", 0, ZMQ_SNDMORE);
    zmq_send (zsock_resolve (other), "fine", 4, 0);
    cr_assert_eq (s_next (&rig, &event), CLIENT_SOCKET_EVENT);
    cr_assert_not (event.has_unread_replies);
    uint64_t lost = rig.drops.count[DROP_REPLIES];
    bytes_t reply = bytes_own (memory_new (1, MB), MB);
    s_reply (&rig, event.client, &reply);
    cr_assert_eq (rig.drops.count[DROP_REPLIES], lost);
    /* A client that resumes reading gets replies again. */
    zsock_set_rcvtimeo (rig.client, 10);
    size_t small = 0;
    AWAIT (({
        for (zmsg_t *message; (message = zmsg_recv (rig.client)); zmsg_destroy (&message))
            small += zframe_size (zmsg_last (message)) == SMALL;
        SEND (&rig, "", "another");
        s_next (&rig, &event) == CLIENT_SOCKET_EVENT && !event.has_unread_replies && small > 1000;
    }));
    bytes_clear (&client);
    zsock_destroy (&other);
    s_clear (&rig);
}

Test (client_socket, a_taken_port_is_explained)
{
    rig_t rig;
    s_init (&rig);
    char why[LIMIT_SENTENCE_BYTES] = "";
    listen_t listen = {.setting = "listen/client", .endpoint = rig.endpoint.text};
    cr_assert_null (client_socket_new (listen, VALUE_BYTES, &rig.drops, why));
    cr_assert_not_null (strstr (why, "listen/client: cannot bind tcp://127."), "%s", why);
    cr_assert_not_null (strstr (why, "choose another port"), "%s", why);
    listen.endpoint = "tcp://192.0.2.1:7101";
    cr_assert_null (client_socket_new (listen, VALUE_BYTES, &rig.drops, why));
    cr_assert_not_null (strstr (why, "no such address"), "%s", why);
    s_clear (&rig);
}
