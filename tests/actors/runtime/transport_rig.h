/*  transport_rig.h - for tests of the transport: polling one, and frames made by hand. */
#ifndef CARTWHEEL_TRANSPORT_RIG_H
#define CARTWHEEL_TRANSPORT_RIG_H

#include "toys.h"

#include "actors/runtime/net/poll.h"
#include "actors/runtime/net/transport.h"

/*  The next message within `timeout_ms`, or NULL. One empty poll proves nothing: a poll also ends
 *  when a connection comes up for a queued frame, which changes the set of sockets. */
static inline message_t *transport_rig_poll (transport_t *transport, uint32_t timeout_ms)
{
    uint64_t end_us = host_now_us () + timeout_ms * UINT64_C (1000);
    for (;;) {
        size_t count;
        zmq_pollitem_t *items = transport_items (transport, &count);
        for (size_t i = 0; i < TRANSPORT_SPARE; i++)
            items[i] = (zmq_pollitem_t) {.fd = -1};
        uint64_t now_us = host_now_us ();
        long left_ms = now_us < end_us ? (long) ((end_us - now_us + 999) / 1000) : 0;
        message_t *message =
            poll_sockets (items, count, left_ms) == 0 ? transport_next (transport) : NULL;
        if (message || left_ms == 0)
            return message;
    }
}

/*  Sends the message, and ends the turn, so that it waits in no bundle. */
static inline void transport_rig_post (transport_t *transport, address_t to, message_t **message_p)
{
    transport_send (transport, to, message_p);
    transport_flush_peers (transport);
}

static inline message_t *transport_rig_scan (uint64_t request)
{
    message_t *message = message_new (MESSAGE_scan);
    message->scan.request = request;
    message->scan.limit = 1;
    return message;
}

static inline void transport_rig_send (zsock_t *hand, message_t *message, address_t from,
                                       role_id_t to)
{
    message->from = from;
    if (message->origin.nonce == 0)
        message->origin = (origin_t) {.cluster = TOYS_CLUSTER, .nonce = 5};
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
    cr_assert_eq (message_encode (message, to, &buffer), 0);
    zmq_send (zsock_resolve (hand), buffer.data, buffer.size, 0);
    buffer_clear (&buffer);
    message_destroy (&message);
}

#endif
