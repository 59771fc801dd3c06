/*  test_peer_sockets.c - an idle connection to a peer is closed, and opened again on demand. */
#include "toys.h"

#include "actors/runtime/net/peer_sockets.h"

/*  Sends one frame, and returns the ROUTER's id of the connection that carried it. */
static zframe_t *s_route (peer_sockets_t *sockets, peer_socket_t *dealer, zsock_t *router)
{
    bytes_t frame = bytes_text ("frame");
    cr_assert_eq (peer_socket_send (dealer, &frame), 0);
    AWAIT (({
        zmq_pollitem_t item = {0}, watch = {0};
        peer_sockets_items (sockets, &item, &watch);
        if (zmq_poll (&item, 1, 10) > 0 && (item.revents & ZMQ_POLLOUT))
            cr_assert_eq (peer_sockets_connected (sockets, 0), 0);
        (zsock_events (router) & ZMQ_POLLIN) != 0;
    }));
    zmsg_t *message = zmsg_recv (router);
    zframe_t *route = zmsg_pop (message);
    zmsg_destroy (&message);
    return route;
}

Test (peer_sockets, an_idle_connection_is_closed_and_the_next_frame_arrives)
{
    endpoint_text_t endpoint = loopback_endpoint ();
    zsock_t *router = zsock_new_router (endpoint.text);
    send_window_t *whole = send_window_new (NULL, LIMIT_PEERS_BYTES);
    peer_sockets_t *sockets = peer_sockets_new ((peer_sockets_options_t){
        .message_bytes = 4096, .fragment_bytes = 4096, .frames = 8, .whole = whole});
    peer_socket_t *dealer =
        peer_sockets_get (sockets, bytes_text (endpoint.text), bytes_view (NULL, 0), true);
    zframe_t *routes[3];
    for (size_t i = 0; i < 3; i++) {
        routes[i] = s_route (sockets, dealer, router);
        peer_sockets_suspend (sockets, 0);
        peer_sockets_suspend (sockets, i == 0 ? UINT64_MAX : 0);
    }
    cr_assert (zframe_eq (routes[0], routes[1]), "a connection in use stays");
    cr_assert_not (zframe_eq (routes[1], routes[2]));
    for (size_t i = 0; i < 3; i++)
        zframe_destroy (&routes[i]);
    peer_sockets_destroy (&sockets);
    send_window_destroy (&whole);
    zsock_destroy (&router);
}

Test (peer_sockets, a_connection_with_unsent_frames_is_not_idle)
{
    enum { FRAMES = 24, FRAME_BYTES = 1 << 20 };
    endpoint_text_t endpoint = loopback_endpoint ();
    zsock_t *router = zsock_new (ZMQ_ROUTER);
    zsock_set_rcvhwm (router, 1);
    cr_assert_geq (zsock_bind (router, "%s", endpoint.text), 0);
    send_window_t *whole = send_window_new (NULL, LIMIT_PEERS_BYTES);
    peer_sockets_t *sockets =
        peer_sockets_new ((peer_sockets_options_t){.message_bytes = 4096,
                                                   .fragment_bytes = FRAME_BYTES,
                                                   .frames = 2 * FRAMES,
                                                   .whole = whole});
    peer_socket_t *dealer =
        peer_sockets_get (sockets, bytes_text (endpoint.text), bytes_view (NULL, 0), true);
    zframe_t *route = s_route (sockets, dealer, router);
    uint8_t *data = calloc (FRAME_BYTES, 1);
    for (size_t i = 0; i < FRAMES; i++) {
        bytes_t frame = bytes_view (data, FRAME_BYTES);
        cr_assert_eq (peer_socket_send (dealer, &frame), 0);
    }
    peer_sockets_suspend (sockets, 0);
    peer_sockets_suspend (sockets, 0);
    for (size_t i = 0; i < FRAMES; i++) {
        AWAIT (zsock_events (router) & ZMQ_POLLIN);
        zmsg_t *message = zmsg_recv (router);
        zmsg_destroy (&message);
    }
    free (data);
    zframe_destroy (&route);
    peer_sockets_destroy (&sockets);
    send_window_destroy (&whole);
    zsock_destroy (&router);
}

Test (peer_sockets, a_burst_and_a_large_frame_wait_for_the_connection_in_order)
{
    enum { FRAMES = 100, LARGE_BYTES = 3 << 19 };
    endpoint_text_t endpoint = loopback_endpoint ();
    zsock_t *router = zsock_new_router (endpoint.text);
    send_window_t *whole = send_window_new (NULL, LIMIT_PEERS_BYTES);
    peer_sockets_t *sockets = peer_sockets_new ((peer_sockets_options_t){
        .message_bytes = 4096, .fragment_bytes = LARGE_BYTES, .frames = FRAMES, .whole = whole});
    peer_sockets_queue (sockets, FRAMES);
    uint8_t *data = calloc (LARGE_BYTES, 1);
    peer_socket_t *dealer =
        peer_sockets_get (sockets, bytes_text (endpoint.text), bytes_view (NULL, 0), true);
    zmq_pollitem_t item = {0}, watch = {0};
    for (size_t i = 0; i < FRAMES; i++) {
        data[0] = (uint8_t) i;
        bytes_t frame = bytes_view (data, i == 0 ? LARGE_BYTES : 1);
        peer_sockets_items (sockets, &item, &watch);
        if (i == FRAMES - 1) /* the last frame finds the connection, and must not overtake */
            AWAIT (zsock_events (item.socket) & ZMQ_POLLOUT);
        cr_assert_eq (peer_socket_send (dealer, &frame), 0);
    }
    for (size_t i = 0; i < FRAMES; i++) {
        AWAIT (zsock_events (router) & ZMQ_POLLIN);
        zmsg_t *message = zmsg_recv (router);
        cr_assert_eq (zframe_data (zmsg_last (message))[0], i);
        cr_assert_eq (zframe_size (zmsg_last (message)), i == 0 ? LARGE_BYTES : 1);
        zmsg_destroy (&message);
    }
    free (data);
    peer_sockets_destroy (&sockets);
    send_window_destroy (&whole);
    zsock_destroy (&router);
}
