/*  test_zmtp.c - the client's ZMTP against a scripted peer: split, misordered and excess input. */
#include <criterion/criterion.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "client/transport/link.h"
#include "client/transport/zmtp.h"
#include "messages/limits.h"
#include "tests/fake_names.h"

constexpr uint64_t PATIENCE_MS = 20'000;

static const char s_greeting[64] = {(char) 0xff, 0,    0, 0, 0,   0,   0,   0,
                                    1,           0x7f, 3, 1, 'N', 'U', 'L', 'L'};
static const char s_ready[] = "\x04\x06\x05READY"; /* ZMTP asks for no metadata */

typedef struct {
    int listener;
    int peer; /* the connection that was accepted */
    zmtp_t *zmtp;
} rig_t;

typedef zmtp_t *maker_t (const char *endpoint, const cw_certificate_t *own, const uint8_t *node);

static void s_open_as (rig_t *self, maker_t *make)
{
    char endpoint[64];
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_addr.s_addr = htonl (INADDR_LOOPBACK)};
    socklen_t size = sizeof address;
    self->listener = socket (AF_INET, SOCK_STREAM, 0);
    cr_assert_eq (bind (self->listener, (struct sockaddr *) &address, size), 0);
    cr_assert_eq (listen (self->listener, 8), 0);
    getsockname (self->listener, (struct sockaddr *) &address, &size);
    snprintf (endpoint, sizeof endpoint, "tcp://127.0.0.1:%u", ntohs (address.sin_port));
    self->zmtp = make (endpoint, NULL, NULL);
    cr_assert_not_null (self->zmtp);
    zmtp_ready (self->zmtp);
    self->peer = accept (self->listener, NULL, NULL);
    cr_assert_geq (self->peer, 0);
}

static void s_open (rig_t *self)
{
    s_open_as (self, zmtp_new);
}

static void s_close (rig_t *self)
{
    zmtp_destroy (&self->zmtp);
    close (self->peer);
    close (self->listener);
}

static void s_say (rig_t *self, const char *data, size_t size)
{
    cr_assert_eq (send (self->peer, data, size, MSG_NOSIGNAL), (ssize_t) size);
}

static void s_wait (zmtp_t *zmtp, int max_ms)
{
    struct pollfd item = zmtp_pollfd (zmtp);
    poll (&item, 1, max_ms);
    channel_flush (zmtp_channel (zmtp));
}

static bool s_until_ready (rig_t *self)
{
    for (uint64_t until_ms = clock_now_ms () + PATIENCE_MS; clock_now_ms () < until_ms;) {
        if (zmtp_ready (self->zmtp))
            return true;
        if (zmtp_pollfd (self->zmtp).fd < 0 || zmtp_status (self->zmtp).stage == ZMTP_REFUSED)
            return false;
        s_wait (self->zmtp, 100);
    }
    return false;
}

static void s_greet (rig_t *self)
{
    s_say (self, s_greeting, sizeof s_greeting);
    s_say (self, s_ready, sizeof s_ready - 1);
    cr_assert (s_until_ready (self));
}

/*  The next message, or the error in its place. */
static int s_next (rig_t *self, bytes_t *body)
{
    int got = 0;
    for (uint64_t until_ms = clock_now_ms () + PATIENCE_MS;
         clock_now_ms () < until_ms && got == 0;) {
        got = zmtp_receive (self->zmtp, body);
        if (got == 0 && zmtp_connection_id (self->zmtp) == 0)
            return 0;
        if (got == 0)
            s_wait (self->zmtp, 100);
    }
    return got;
}

Test (zmtp, what_comes_byte_by_byte_is_one_message)
{
    rig_t self;
    bytes_t body;
    s_open (&self);
    for (size_t i = 0; i < sizeof s_greeting; i++)
        s_say (&self, s_greeting + i, 1);
    s_say (&self, s_ready, sizeof s_ready - 1);
    cr_assert (s_until_ready (&self));
    static const char message[] = "\x01\x00\x00\x05hello";
    for (size_t i = 0; i < sizeof message - 1; i++) {
        cr_expect_eq (zmtp_receive (self.zmtp, &body), 0);
        s_say (&self, message + i, 1);
    }
    cr_assert_eq (s_next (&self, &body), 1);
    cr_expect (bytes_equal (body, bytes_text ("hello")));
    s_close (&self);
}

Test (zmtp, several_messages_in_one_piece_come_one_by_one)
{
    rig_t self;
    bytes_t body;
    s_open (&self);
    s_greet (&self);
    static const char messages[] = "\x01\x00\x00\x01"
                                   "a\x01\x00\x00\x01"
                                   "b\x00\x01"
                                   "c\x01\x01x\x00\x01"
                                   "d\x01\x00\x00\x01"
                                   "e";
    s_say (&self, messages, sizeof messages - 1);
    cr_expect_eq (s_next (&self, &body), 1);
    cr_expect (bytes_equal (body, bytes_text ("a")));
    cr_expect_eq (s_next (&self, &body), 1);
    cr_expect (bytes_equal (body, bytes_text ("b")));
    cr_expect_eq (s_next (&self, &body), -1, "without a delimiter");
    cr_expect_eq (s_next (&self, &body), -1, "with one that is not empty");
    cr_expect_eq (s_next (&self, &body), 1);
    cr_expect (bytes_equal (body, bytes_text ("e")));
    s_close (&self);
}

Test (zmtp, a_large_message_goes_both_ways)
{
    static uint8_t value[3000000];
    rig_t self;
    s_open (&self);
    s_greet (&self);
    for (size_t i = 0; i < sizeof value; i++)
        value[i] = (uint8_t) (i * 7 / 5);
    cr_assert_eq (zmtp_send (self.zmtp, bytes_view (value, sizeof value)), 0);
    uint8_t head[9 + 2];
    size_t read = 0, wanted = 64 + 2 + 41 + sizeof head +
                              sizeof value; /* greeting, READY, delimiter, frame */
    static uint8_t got[64 + 2 + 41 + sizeof head + sizeof value];
    while (read < wanted) { /* the kernel took a part; the rest goes with the waits */
        ssize_t some = recv (self.peer, got + read, wanted - read, MSG_DONTWAIT);
        if (some > 0)
            read += (size_t) some;
        else
            s_wait (self.zmtp, 10);
    }
    cr_expect_eq (memcmp (got + wanted - sizeof value, value, sizeof value), 0);
    s_close (&self);
}

Test (zmtp, a_ping_is_answered_with_its_own_text)
{
    rig_t self;
    bytes_t body;
    char got[256];
    s_open (&self);
    s_greet (&self);
    static const char ping[] = "\x04\x0a\x04PING\x00\x10"
                               "abc\x01\x00\x00\x01x";
    s_say (&self, ping, sizeof ping - 1);
    cr_expect_eq (s_next (&self, &body), 1);
    size_t hello = 64 + 2 + 41, size = 0;
    static const char pong[] = "\x04\x08\x04PONGabc";
    while (size < hello + sizeof pong - 1) {
        ssize_t some = recv (self.peer, got + size, sizeof got - size, 0);
        cr_assert_gt (some, 0);
        size += (size_t) some;
    }
    cr_expect_eq (size, hello + sizeof pong - 1);
    cr_expect_eq (memcmp (got + hello, pong, sizeof pong - 1), 0);
    s_close (&self);
}

Test (zmtp, a_frame_beyond_all_limits_ends_the_connection_and_takes_no_memory)
{
    rig_t self;
    bytes_t body;
    s_open (&self);
    s_greet (&self);
    static const char frame[] = "\x02\x7f\xff\xff\xff\xff\xff\xff\xff";
    s_say (&self, frame, sizeof frame - 1);
    cr_expect_eq (s_next (&self, &body), 0);
    cr_expect_eq (zmtp_connection_id (self.zmtp), 0);
    cr_expect_not_null (strstr (zmtp_status (self.zmtp).failure, "too large"));
    s_close (&self);
}

Test (zmtp, who_speaks_something_else_is_named)
{
    rig_t self;
    s_open (&self);
    static const char http[] =
        "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";
    s_say (&self, http, sizeof http - 1);
    cr_expect_not (s_until_ready (&self));
    cr_expect_not_null (strstr (zmtp_status (self.zmtp).failure, "not a Cartwheel node"));
    s_close (&self);

    s_open (&self);
    static const char curve[] = {'C', 'U', 'R', 'V', 'E'};
    char greeting[64];
    memcpy (greeting, s_greeting, sizeof greeting);
    memcpy (greeting + 12, curve, sizeof curve);
    s_say (&self, greeting, sizeof greeting);
    cr_expect_not (s_until_ready (&self));
    cr_expect_not_null (strstr (zmtp_status (self.zmtp).failure, "security/curve = yes"));
    s_close (&self);
}

Test (zmtp, a_connection_that_broke_is_made_anew_and_has_another_number)
{
    rig_t self;
    s_open (&self);
    s_greet (&self);
    uint64_t first = zmtp_connection_id (self.zmtp);
    cr_expect_neq (first, 0);
    shutdown (self.peer, SHUT_RDWR);
    while (zmtp_connection_id (self.zmtp) != 0) {
        s_wait (self.zmtp, 100);
        zmtp_process (self.zmtp);
    }
    cr_expect_eq (zmtp_send (self.zmtp, bytes_text ("x")), -1);
    do
        s_wait (self.zmtp, 10);
    while (!zmtp_ready (self.zmtp) && zmtp_pollfd (self.zmtp).fd < 0);
    close (self.peer);
    self.peer = accept (self.listener, NULL, NULL);
    s_greet (&self);
    cr_expect_neq (zmtp_connection_id (self.zmtp), first);
    s_close (&self);
}

Test (zmtp, a_host_refuses_if_nothing_listens_at_any_of_its_addresses, .timeout = 60)
{
    char endpoint[64];
    struct sockaddr_in address = {.sin_family = AF_INET,
                                  .sin_addr.s_addr = htonl (INADDR_LOOPBACK)};
    socklen_t size = sizeof address;
    int holder = socket (AF_INET, SOCK_STREAM, 0); /* It keeps the port, and does not listen. */
    cr_assert_eq (bind (holder, (struct sockaddr *) &address, size), 0);
    getsockname (holder, (struct sockaddr *) &address, &size);
    snprintf (endpoint, sizeof endpoint, "tcp://node.toys:%u", ntohs (address.sin_port));
    fake_names_set ("127.0.0.1 127.0.0.2");
    zmtp_t *zmtp = zmtp_new (endpoint, NULL, NULL);
    while (!zmtp_status (zmtp).is_refused) {
        cr_assert_not (zmtp_ready (zmtp));
        s_wait (zmtp, 10);
    }
    zmtp_destroy (&zmtp);
    close (holder);
}

Test (zmtp, a_subscriber_asks_for_topics_and_takes_messages_that_have_one)
{
    rig_t self;
    bytes_t body;
    char got[256];
    s_open_as (&self, zmtp_new_sub);
    s_greet (&self);
    cr_expect_eq (zmtp_subscribe (self.zmtp, bytes_text ("log")), 0);
    static const char said[] = "\x04\x19\x05READY\x0bSocket-Type\0\0\0\x03SUB\0\x04\x01log";
    const size_t greeting = 64, wanted = greeting + sizeof said - 1;
    for (size_t size = 0; size < wanted;) {
        ssize_t some = recv (self.peer, got + size, wanted - size, 0);
        cr_assert_gt (some, 0);
        size += (size_t) some;
    }
    cr_expect_eq (memcmp (got + greeting, said, sizeof said - 1), 0);

    static const char messages[] = "\x01\x03log\x00\x01"
                                   "a\x00\x03log\x01\x21"
                                   "a topic that is longer than it is\x00\x01"
                                   "b\x01\x05store\x00\x01"
                                   "c";
    s_say (&self, messages, sizeof messages - 1);
    cr_expect_eq (s_next (&self, &body), 1);
    cr_expect (bytes_equal (body, bytes_text ("a")));
    cr_expect (bytes_equal (zmtp_topic (self.zmtp), bytes_text ("log")));
    cr_expect_eq (s_next (&self, &body), -1, "without a topic");
    cr_expect_eq (s_next (&self, &body), -1, "with one that is too long");
    cr_expect_eq (s_next (&self, &body), 1);
    cr_expect (bytes_equal (body, bytes_text ("c")));
    cr_expect (bytes_equal (zmtp_topic (self.zmtp), bytes_text ("store")));
    s_close (&self);
}

Test (zmtp, what_is_no_endpoint_is_refused)
{
    static const char *const wrong[] = {"",
                                        "tcp://",
                                        "tcp://host",
                                        "tcp://host:",
                                        "tcp://:1",
                                        "tcp://host:0",
                                        "tcp://host:65536",
                                        "tcp://host:1x",
                                        "udp://host:1",
                                        "tcp://::1:1",
                                        "tcp://[]:1"};
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
        cr_expect_null (zmtp_new (wrong[i], NULL, NULL), "%s", wrong[i]);
}
