/*  gateway_machine.c - see gateway_machine.h. */
#include "gateway_machine.h"

#include <assert.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/random.h>

#include "client/clock.h"
#include "client/transport/zmtp.h"
#include "gateway_link.h"

static sim_gateway_t *s_gateway;

/* ---- the clock and the randomness ---- */

uint64_t clock_now_us (void)
{
    return s_gateway->sim->now_us + s_gateway->ahead_us;
}

uint64_t clock_now_ms (void)
{
    return clock_now_us () / 1000;
}

/*  Libraries may ask while no gateway runs, as when they are loaded. */
static void s_fill (void *const data, const size_t size)
{
    static rng_t others;
    if (s_gateway == NULL)
        rng_seed (&others, rng_next (&others) + 1);
    for (size_t i = 0; i < size; i++)
        ((uint8_t *) data)[i] = (uint8_t) rng_next (s_gateway ? &s_gateway->rng : &others);
}

ssize_t getrandom (void *buffer, size_t length, unsigned flags)
{
    (void) flags;
    s_fill (buffer, length);
    return (ssize_t) length;
}

static uint32_t s_draw (void)
{
    return (uint32_t) rng_next (&s_gateway->rng);
}

int gateway_machine_descriptor (void)
{
    static int descriptor = -1;
    if (descriptor < 0)
        descriptor = open ("/dev/null", O_RDONLY | O_CLOEXEC);
    assert (descriptor >= 0);
    return descriptor;
}

void gateway_machine_enter (sim_gateway_t *gateway)
{
    static randombytes_implementation seeded = {.random = s_draw, .buf = s_fill};
    randombytes_set_implementation (&seeded);
    /* Only its first call draws bytes, so no gateway may be the one to make it. */
    if (sodium_init () < 0)
        abort ();
    s_gateway = gateway;
}

/* ---- connections: a zmtp_t is a gateway_link_t ---- */

static gateway_link_t *s_link (zmtp_t *self)
{
    return (gateway_link_t *) self;
}

static const gateway_link_t *s_view (const zmtp_t *self)
{
    return (const gateway_link_t *) self;
}

zmtp_t *zmtp_new (const char *endpoint, const cw_certificate_t *own, const uint8_t *node)
{
    (void) own, (void) node;
    return (zmtp_t *) gateway_link_new (s_gateway, endpoint);
}

void zmtp_destroy (zmtp_t **self_p)
{
    gateway_link_t *link = s_link (*self_p);
    gateway_link_destroy (&link);
    *self_p = NULL;
}

bool zmtp_ready (zmtp_t *self)
{
    return gateway_link_open (s_link (self));
}

uint64_t zmtp_connection_id (const zmtp_t *self)
{
    return gateway_link_number (s_view (self));
}

zmtp_status_t zmtp_status (const zmtp_t *self)
{
    return (zmtp_status_t){.stage =
                               zmtp_connection_id (self) != 0 ? ZMTP_ADMITTED : ZMTP_UNCONNECTED,
                           .failure = "",
                           .is_refused = gateway_link_is_refused (s_view (self))};
}

/*  No poll follows, so the item has its `revents` already. */
struct pollfd zmtp_pollfd (const zmtp_t *self)
{
    if (!gateway_link_has_socket (s_view (self)))
        return (struct pollfd){.fd = -1};
    return (struct pollfd){gateway_machine_descriptor (), POLLIN,
                           gateway_link_is_readable (s_view (self)) ? POLLIN : 0};
}

int zmtp_send (zmtp_t *self, bytes_t body)
{
    if (zmtp_connection_id (self) == 0)
        return -1;
    gateway_link_send (s_link (self), body);
    return 0;
}

int zmtp_receive (zmtp_t *self, bytes_t *body)
{
    return gateway_link_receive (s_link (self), body);
}

/* ---- a link has no buffer, no name, no token and no keys ---- */

void zmtp_process (zmtp_t *self)
{
    (void) self;
}

void zmtp_resume (zmtp_t *self)
{
    (void) self;
}

/*  It never connects, so it has no name and no queued bytes. */
channel_t *zmtp_channel (const zmtp_t *self)
{
    static channel_t *idle;
    (void) self;
    return idle ? idle : (idle = channel_new ("tcp://127.0.0.1:1"));
}

/* ---- the other commands of `cartwheel` are linked too, but never run ---- */

zmtp_t *zmtp_new_sub (const char *endpoint, const cw_certificate_t *own, const uint8_t *node)
{
    (void) endpoint, (void) own, (void) node;
    abort ();
}

int zmtp_subscribe (zmtp_t *self, bytes_t topic)
{
    (void) self, (void) topic;
    abort ();
}

bytes_t zmtp_topic (const zmtp_t *self)
{
    (void) self;
    abort ();
}
