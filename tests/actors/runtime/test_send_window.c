/*  test_send_window.c - bytes that ZeroMQ holds are counted, whichever side frees them last. No
 *  receiver can take the whole window.
 */
#include <malloc.h>

#include "toys.h"

#include "actors/runtime/net/send_window.h"
#include "actors/runtime/net/client_table.h"
#include "actors/runtime/net/socket.h"
#include "messages/limits.h"

constexpr uint64_t MB = 1 << 20;

/*  A pair of sockets. Messages from the first are queued until the second reads. */
typedef struct {
    void *from;
    void *to;
} pair_t;

static pair_t s_pair (const char *endpoint)
{
    pair_t pair = {.from = socket_new (ZMQ_PUSH), .to = socket_new (ZMQ_PULL)};
    zsock_set_sndhwm (pair.from, 0);
    zsock_set_rcvhwm (pair.to, 0);
    cr_assert_eq (zmq_bind (zsock_resolve (pair.to), endpoint), 0);
    cr_assert_eq (zmq_connect (zsock_resolve (pair.from), endpoint), 0);
    return pair;
}

static void s_close (pair_t *pair)
{
    socket_close (&pair->from);
    socket_close (&pair->to);
}

static void s_read (pair_t *pair, size_t size)
{
    zmq_msg_t frame;
    zmq_msg_init (&frame);
    cr_assert_eq (socket_receive (zsock_resolve (pair->to), &frame), (int) size);
    zmq_msg_close (&frame);
}

Test (send_window, frames_count_until_they_are_let_go_of)
{
    pair_t pair = s_pair ("inproc://window-counts");
    void *handle = zsock_resolve (pair.from);
    send_window_t *whole = send_window_new (NULL, 100 * MB);
    send_window_t *window = send_window_new (whole, 10 * MB);
    bytes_t frame = bytes_own (memory_new (1, MB), MB);
    cr_assert_eq (send_window_send_own (window, handle, &frame), 0);
    cr_assert_eq (frame.size, 0);
    uint64_t one = send_window_held (window);
    cr_assert_geq (one, MB);
    cr_assert_lt (one, MB + 1000);
    cr_assert_eq (send_window_send (window, handle, bytes_text ("small")), 0);
    cr_assert_eq (
        send_window_send_joined (window, handle, bytes_text ("head"), bytes_text ("tail")), 0);
    cr_assert_gt (send_window_held (window), one);
    cr_assert_eq (send_window_held (whole), send_window_held (window));
    s_read (&pair, MB);
    s_read (&pair, 5);
    s_read (&pair, 8);
    cr_assert_eq (send_window_held (window), 0);
    cr_assert_eq (send_window_held (whole), 0);
    send_window_destroy (&window);
    send_window_destroy (&whole);
    send_window_destroy (&whole);
    s_close (&pair);
}

Test (send_window, frames_outlive_their_window)
{
    pair_t pair = s_pair ("inproc://window-outlives");
    send_window_t *whole = send_window_new (NULL, 100 * MB);
    send_window_t *window = send_window_new (whole, 10 * MB);
    send_window_send (window, zsock_resolve (pair.from), bytes_text ("frame"));
    send_window_destroy (&window);
    cr_assert_gt (send_window_held (whole), 0);
    send_window_destroy (&whole);
    s_read (&pair, 5);
    s_close (&pair);
}

Test (send_window, one_that_cannot_be_sent_counts_no_longer)
{
    void *socket = socket_new (ZMQ_PUSH); /* not connected */
    send_window_t *window = send_window_new (NULL, 10 * MB);
    cr_assert_eq (send_window_send (window, zsock_resolve (socket), bytes_text ("frame")), -1);
    bytes_t frame = bytes_copy ("frame", 5);
    cr_assert_eq (send_window_send_own (window, zsock_resolve (socket), &frame), -1);
    cr_assert_eq (send_window_held (window), 0);
    send_window_destroy (&window);
    socket_close (&socket);
}

/*  Sends megabytes while there is room. */
static unsigned s_fill_large (send_window_t *window, pair_t *pair)
{
    unsigned count = 0;
    for (; send_window_has_room (window, MB); count++) {
        bytes_t frame = bytes_own (memory_new (1, MB), MB);
        send_window_send_own (window, zsock_resolve (pair->from), &frame);
    }
    return count;
}

Test (send_window, a_small_frame_has_a_little_more_room)
{
    pair_t pair = s_pair ("inproc://window-small");
    send_window_t *whole = send_window_new (NULL, 1000 * MB);
    send_window_t *window = send_window_new (whole, 4 * MB);
    cr_assert_not (send_window_crowded (window));
    cr_assert_eq (s_fill_large (window, &pair), 4);
    cr_assert (send_window_crowded (window));
    cr_assert (send_window_has_room (window, 100));
    bytes_t frame = bytes_own (memory_new (1, MB), MB);
    send_window_send_own (window, zsock_resolve (pair.from), &frame);
    cr_assert_not (send_window_has_room (window, 100), "but not without end");
    send_window_destroy (&window);
    send_window_destroy (&whole);
    s_close (&pair);
}

Test (send_window, those_who_hold_much_leave_room_for_others)
{
    pair_t pair = s_pair ("inproc://window-shares");
    send_window_t *whole = send_window_new (NULL, 64 * MB);
    send_window_t *windows[200];
    for (size_t i = 0; i < 200; i++) {
        windows[i] = send_window_new (whole, 32 * MB);
        unsigned sent = s_fill_large (windows[i], &pair);
        cr_assert_geq (sent, 1, "window %zu finds none", i);
        if (send_window_held (whole) > 60 * MB) {
            cr_assert_gt (i, 7, "a few have taken nearly all");
            for (size_t k = 0; k <= i; k++)
                send_window_destroy (&windows[k]);
            break;
        }
    }
    cr_assert_leq (send_window_held (whole), 64 * MB);
    send_window_destroy (&whole);
    s_close (&pair);
}

/* ---- clients ---- */

constexpr uint64_t NAME_BYTES = 32;

static bytes_t s_name (char *text, unsigned number)
{
    snprintf (text, NAME_BYTES, "client %u", number);
    return bytes_text (text);
}

Test (send_window, clients_who_have_read_all_are_forgotten)
{
    pair_t pair = s_pair ("inproc://window-clients");
    client_table_t *clients = client_table_new (LIMIT_REPLIES_BYTES);
    char text[NAME_BYTES];
    client_t *deaf = client_table_get (clients, bytes_text ("deaf"));
    send_window_send (deaf->window, zsock_resolve (pair.from), bytes_text ("reply"));
    size_t before = mallinfo2 ().uordblks;
    for (unsigned i = 0; i < 10000; i++) {
        client_t *client = client_table_get (clients, s_name (text, i));
        cr_assert_eq (client_table_get (clients, s_name (text, i)), client);
        client->unanswered = i == 17; /* it waits for an answer */
    }
    cr_assert_leq (mallinfo2 ().uordblks, before + 128 * 1024, "1 KiB for each of 128 clients");
    cr_assert_eq (client_table_get (clients, bytes_text ("deaf")), deaf);
    cr_assert_eq (client_table_get (clients, s_name (text, 17))->unanswered, 1);
    cr_assert_gt (send_window_held (deaf->window), 0);
    s_read (&pair, 5);
    cr_assert_eq (send_window_held (deaf->window), 0);
    client_table_destroy (&clients);
    client_table_destroy (&clients);
    s_close (&pair);
}

Test (send_window, there_are_as_many_as_hold_something)
{
    pair_t pair = s_pair ("inproc://window-many");
    client_table_t *clients = client_table_new (LIMIT_REPLIES_BYTES);
    char text[NAME_BYTES];
    for (unsigned i = 0; i < 1000; i++)
        send_window_send (client_table_get (clients, s_name (text, i))->window,
                          zsock_resolve (pair.from), bytes_text ("reply"));
    for (unsigned i = 0; i < 1000; i++) {
        send_window_t *window = client_table_get (clients, s_name (text, i))->window;
        cr_assert_gt (send_window_held (window), 0);
    }
    client_table_destroy (&clients);
    s_close (&pair);
}
