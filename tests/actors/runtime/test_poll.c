/*  test_poll.c - a ready socket is found even if a call on it has reset its descriptor. */
#include "toys.h"

#include "actors/runtime/net/mailbox.h"
#include "actors/runtime/net/socket.h"
#include "actors/runtime/net/poll.h"

typedef struct {
    void *givers[2];
    void *takers[2];
    zmq_pollitem_t items[3]; /* the last has no socket */
} rig_t;

static void s_open (rig_t *rig)
{
    memset (rig, 0, sizeof *rig);
    for (int i = 0; i < 2; i++) {
        prefix_t prefix = prefix_new ();
        inproc_t endpoint = inproc_name (&prefix, "taker");
        rig->takers[i] = socket_new (ZMQ_DEALER);
        rig->givers[i] = socket_new (ZMQ_DEALER);
        cr_assert_eq (zmq_bind (zsock_resolve (rig->takers[i]), endpoint.text), 0);
        cr_assert_eq (zmq_connect (zsock_resolve (rig->givers[i]), endpoint.text), 0);
        rig->items[i] =
            (zmq_pollitem_t){.socket = zsock_resolve (rig->takers[i]), .events = ZMQ_POLLIN};
        poll_used (&rig->items[i]);
    }
}

static void s_close (rig_t *rig)
{
    for (int i = 0; i < 2; i++) {
        socket_close (&rig->givers[i]);
        socket_close (&rig->takers[i]);
    }
}

/*  Which takers are ready within the time, a bit each. */
static unsigned s_ready (rig_t *rig, long timeout_ms)
{
    cr_assert_eq (poll_sockets (rig->items, 3, timeout_ms), 0);
    cr_assert_eq (rig->items[2].revents, 0);
    return (rig->items[0].revents != 0) | (unsigned) (rig->items[1].revents != 0) << 1;
}

static void s_give (rig_t *rig, int i)
{
    cr_assert_eq (socket_send (zsock_resolve (rig->givers[i]), "x", 1, false), 0);
}

static void s_take (rig_t *rig, int i)
{
    zmq_msg_t frame;
    zmq_msg_init (&frame);
    cr_assert_eq (socket_receive (rig->items[i].socket, &frame), 1);
    zmq_msg_close (&frame);
}

Test (poll, finds_what_is_ready_and_no_other)
{
    rig_t rig;
    s_open (&rig);
    cr_assert_eq (s_ready (&rig, 0), 0);
    s_give (&rig, 1);
    cr_assert_eq (s_ready (&rig, 5000), 2);
    s_give (&rig, 0);
    while (s_ready (&rig, 5000) != 3) /* a socket that stays ready hides no other socket */
        ;
    s_take (&rig, 0);
    s_take (&rig, 1);
    cr_assert_eq (s_ready (&rig, 0), 0);
    s_close (&rig);
}

Test (poll, what_was_not_taken_is_found_again)
{
    rig_t rig;
    s_open (&rig);
    s_give (&rig, 0);
    s_give (&rig, 0);
    cr_assert_eq (s_ready (&rig, 5000), 1);
    s_take (&rig, 0);
    while (s_ready (&rig, 5000) != 1)
        ;
    s_take (&rig, 0);
    cr_assert_eq (s_ready (&rig, 0), 0);
    s_close (&rig);
}

Test (poll, a_call_that_takes_the_news_is_made_good_by_a_note)
{
    rig_t rig;
    s_open (&rig);
    cr_assert_eq (s_ready (&rig, 0), 0);
    s_give (&rig, 0);
    int events = 0;
    size_t size = sizeof events;
    while ((events & ZMQ_POLLIN) == 0) /* as a send on the socket may, too */
        cr_assert_eq (zmq_getsockopt (rig.items[0].socket, ZMQ_EVENTS, &events, &size), 0);
    cr_assert_eq (s_ready (&rig, 0), 0, "its descriptor has nothing more to tell");
    poll_used (&rig.items[0]);
    cr_assert_eq (s_ready (&rig, 5000), 1);
    s_close (&rig);
}
