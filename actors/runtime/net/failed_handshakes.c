/*  failed_handshakes.c - see failed_handshakes.h. */
#include "failed_handshakes.h"

#include <arpa/inet.h>

#include "input_hooks.h"
#include "messages/memory.h"
#include "zap.h"

#define HANDSHAKES_COUNT 64u /* handshakes are short, so few are in progress */

typedef struct {
    int fd;
    char address[ZAP_ADDRESS_BYTES];
} handshake_t;

struct failed_handshakes {
    const char *setting;
    bool peers;    /* other nodes connect there */
    bool failed;   /* the next descriptor that is closed belongs to a handshake that failed */
    void *refused; /* PUSH, to the ZAP handler */
    handshake_t items[HANDSHAKES_COUNT];
    size_t count; /* of all that there were */
};

failed_handshakes_t *failed_handshakes_new (listen_t listen)
{
    failed_handshakes_t *self = memory_new (1, sizeof *self);
    self->setting = listen.setting;
    self->peers = zap_kind (listen.setting) == ZAP_NODES;
    self->refused = socket_open (listen.curve, ZMQ_PUSH);
    zmq_connect (self->refused, ZAP_REFUSED);
    return self;
}

void failed_handshakes_destroy (failed_handshakes_t **self_p)
{
    failed_handshakes_t *self = *self_p;
    if (!self)
        return;
    socket_close (&self->refused);
    free (self);
    *self_p = NULL;
}

/*  Keeps the address of a new connection. */
static void s_accepted (failed_handshakes_t *self, int fd)
{
    union {
        struct sockaddr any;
        struct sockaddr_in four;
        struct sockaddr_in6 six;
    } peer = {.six = {.sin6_family = AF_UNSPEC}};
    socklen_t size = sizeof peer;
    handshake_t *handshake = &self->items[self->count++ % HANDSHAKES_COUNT];
    *handshake = (handshake_t){.fd = fd};
    if (getpeername (fd, &peer.any, &size) != 0)
        return; /* it is gone already */
    const void *address = peer.any.sa_family == AF_INET6 ? (const void *) &peer.six.sin6_addr
                                                         : (const void *) &peer.four.sin_addr;
    inet_ntop (peer.any.sa_family, address, handshake->address, sizeof handshake->address);
}

static void s_refused (failed_handshakes_t *self, int fd)
{
    zap_refused_t refusal = {.address = ""};
    snprintf (refusal.setting, sizeof refusal.setting, "%s", self->setting);
    for (size_t i = 0; i < HANDSHAKES_COUNT; i++)
        if (self->items[i].fd == fd)
            memcpy (refusal.address, self->items[i].address, sizeof refusal.address);
    socket_send (self->refused, &refusal, sizeof refusal, false); /* lost when there are too many */
}

void failed_handshakes_notice (failed_handshakes_t *self, int event, uint32_t value)
{
    if (event == ZMQ_EVENT_ACCEPTED)
        s_accepted (self, (int) value);
    else if (event == ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL && self->peers)
        self->failed = value == ZMQ_PROTOCOL_ERROR_ZMTP_MECHANISM_MISMATCH;
    else if (event ==
             ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL) /* the ZAP handler logs its own refusals */
        self->failed = value < ZMQ_PROTOCOL_ERROR_ZAP_UNSPECIFIED;
    else if (event == ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL)
        self->failed = !self->peers && value == INPUT_BROKE_OFF;
    else if (event == ZMQ_EVENT_DISCONNECTED) {
        /* libzmq's single I/O thread sends the failure and the disconnect in direct succession. */
        if (self->failed)
            s_refused (self, (int) value);
        self->failed = false;
    }
}
