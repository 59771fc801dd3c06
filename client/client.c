/*  client.c - creates and destroys a client; its error, counters and log. */
#include "client.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sodium.h>
#include <sys/param.h>
#include <sys/random.h>

#include "client/routing/directory.h"
#include "client/routing/direct_routing.h"
#include "counter.h"
#include "messages/memory.h"
#include "mode.h"
#include "node_list.h"
#include "process.h"

#ifndef PACKAGE_VERSION
#define PACKAGE_VERSION "unreleased"
#endif
#define CLIENT_ENDPOINTS_COUNT 256u
#define CLIENT_TIMEOUT_MS 3600000

/* The public statuses have the same numbers as the protocol's. */
#define STATUS(upper, lower) static_assert ((int) CW_##upper == (int) STATUS_##upper, #lower);
STATUSES (STATUS)
#undef STATUS

const char *cw_status_name (cw_status_t status)
{
    return status_name ((status_t) status);
}

/*  For so few bytes, getrandom does not fail once the machine has booted. */
static void s_random (void *data, size_t size)
{
    while (getrandom (data, size, 0) != (ssize_t) size)
        assert (errno == EINTR);
}

void cw_put_id (uint8_t put_id[CW_PUT_ID_BYTES])
{
    s_random (put_id, CW_PUT_ID_BYTES);
}

/*  Adds a link for each endpoint. With CURVE, `nodes` are their certificates. Returns -1 if there
 *  are none or too many, or if one lacks a certificate or is no node. */
static int s_link_all (cw_client_t *self, const char *endpoints, const cw_certificate_t *nodes,
                       size_t nodes_count)
{
    char *copy = node_list_complete (endpoints), *state = NULL;
    char *word = strtok_r (copy, " ", &state);
    size_t max = self->own ? MIN (nodes_count, CLIENT_ENDPOINTS_COUNT) : CLIENT_ENDPOINTS_COUNT;
    for (; word && self->given < max && strlen (word) <= LIMIT_ENDPOINT_BYTES;
         word = strtok_r (NULL, " ", &state)) {
        call_add_link (self, word, self->own ? nodes[self->given].public_key : NULL);
        if (link_open (&self->links[self->given++]))
            break;
    }
    bool is_whole = !word && self->given > 0 && (!self->own || self->given == nodes_count);
    free (copy);
    return is_whole ? 0 : -1;
}

static cw_client_t *s_new (const char *endpoints, int timeout_ms, const cw_certificate_t *own,
                           const cw_certificate_t *nodes, size_t nodes_count)
{
    cw_client_t *self = memory_new (1, sizeof *self);
    self->process = process_id ();
    self->timeout_ms = timeout_ms;
    s_random (&self->id, sizeof self->id);
    const char *discovery = getenv ("CARTWHEEL_DISCOVERY");
    self->discovery = discovery && strcmp (discovery, "off") == 0 ? DISCOVERY_OFF : DISCOVERY_ON;
    self->directory = directory_new ();
    if (own) {
        self->own = memory_new (1, sizeof *own);
        *self->own = *own;
    }
    if (!endpoints || timeout_ms < 1 || timeout_ms > CLIENT_TIMEOUT_MS ||
        s_link_all (self, endpoints, nodes, nodes_count)) {
        cw_destroy (&self);
        errno = EINVAL;
    }
    return self;
}

cw_client_t *cw_new_in (void *zmq_context, const char *endpoints, int timeout_ms)
{
    (void) zmq_context;
    return s_new (endpoints, timeout_ms, NULL, NULL, 0);
}

cw_client_t *cw_new_curve (void *zmq_context, const char *endpoints, int timeout_ms,
                           const cw_certificate_t *own, const cw_certificate_t *nodes,
                           size_t nodes_count)
{
    (void) zmq_context;
    assert (own && nodes);
    if (sodium_init () < 0) { /* never fall back to an unencrypted connection */
        errno = ENOTSUP;
        return NULL;
    }
    return s_new (endpoints, timeout_ms, own, nodes, nodes_count);
}

cw_client_t *cw_new (const char *endpoints, int timeout_ms)
{
    return s_new (endpoints, timeout_ms, NULL, NULL, 0);
}

void cw_destroy (cw_client_t **self_p)
{
    assert (self_p);
    cw_client_t *self = *self_p;
    if (!self)
        return;
    direct_routing_destroy (&self->routing);
    if (!client_is_service (self))
        directory_destroy (&self->directory);
    counter_free_tickets (self);
    free (self->doubtful_put_ids);
    for (size_t i = 0; i < self->count; i++)
        link_clear (&self->links[i]);
    free (self->links);
    if (self->own)
        sodium_memzero (self->own, sizeof *self->own);
    free (self->own);
    free (self);
    *self_p = NULL;
}

static void s_forget_ring (cw_client_t *self)
{
    direct_routing_destroy (&self->routing);
    while (self->count > self->given)
        link_clear (&self->links[--self->count]);
    self->members.version = self->members.count = 0;
}

void cw_set_discovery (cw_client_t *self, bool discovery)
{
    assert (self);
    if (discovery)
        self->discovery = DISCOVERY_ON;
    else
        self->discovery = client_discovers_eagerly (self) ? DISCOVERY_PAUSED : DISCOVERY_OFF;
    if (!client_seeks_owners (self))
        s_forget_ring (self);
}

void cw_set_direct (cw_client_t *self, bool direct)
{
    assert (self && self->mode <= CLIENT_DIRECT);
    if (direct == (self->mode == CLIENT_DIRECT))
        return;
    s_forget_ring (self);
    self->mode = direct ? CLIENT_DIRECT : CLIENT_LIBRARY;
    self->routing = direct ? memory_new (1, sizeof *self->routing) : NULL;
}

void cw_set_quorum (cw_client_t *self, cw_quorum_t quorum)
{
    assert (self);
    self->quorum = quorum;
}

const char *cw_error (const cw_client_t *self)
{
    assert (self);
    return self->error;
}

const char *cw_reason (const cw_client_t *self)
{
    assert (self);
    return reason_name (call_reason (self));
}

void cw_traffic (const cw_client_t *self, cw_traffic_t *traffic)
{
    assert (self && traffic);
    *traffic = self->traffic;
}

void cw_set_log (cw_client_t *self, cw_log_t *log, void *argument)
{
    assert (self);
    self->log = log;
    self->log_argument = argument;
}

const char *cw_version (void)
{
    return PACKAGE_VERSION;
}
