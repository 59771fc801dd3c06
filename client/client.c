/*  client.c - creates and destroys a client; its error, counters and log. */
#include "client.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sodium.h>
#include <sys/random.h>

#include "client/routing/directory.h"
#include "client/routing/direct_routing.h"
#include "ticket_cache.h"
#include "messages/memory.h"
#include "node_list.h"
#include "process.h"

#ifndef PACKAGE_VERSION
#define PACKAGE_VERSION "unreleased"
#endif
#define CLIENT_ENDPOINTS_COUNT 256u
#define CLIENT_TIMEOUT_MS 3600000

/* The public statuses have the same numbers as the protocol's. */
#define STATUS(upper, lower) _Static_assert((int) CW_##upper == (int) STATUS_##upper, #lower);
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

/*  With CURVE: the certificates of the nodes, in the order of the endpoints. */
typedef struct {
    const cw_certificate_t *items;
    size_t count;
} nodes_t;

/*  Adds a link for each endpoint. Returns -1 if there are none or too many, or if one lacks a
 *  certificate or is no node. */
static int s_link_all (cw_client_t *self, const char *endpoints, nodes_t nodes)
{
    char *copy = node_list_complete (endpoints);
    char *state = NULL;
    int rc = 0;
    for (char *endpoint = strtok_r (copy, " ", &state); endpoint && !rc;
         endpoint = strtok_r (NULL, " ", &state)) {
        bool known = !self->own || self->count < nodes.count;
        if (self->count == CLIENT_ENDPOINTS_COUNT || strlen (endpoint) > LIMIT_ENDPOINT_BYTES ||
            !known) {
            rc = -1;
            break;
        }
        self->links = memory_resize (self->links, self->count + 1, sizeof *self->links);
        link_t *link = &self->links[self->count];
        link_init (link, endpoint, self->own,
                   self->own ? nodes.items[self->count].public_key : NULL, NULL);
        self->count++;
        rc = link_open (link);
    }
    free (copy);
    self->given = self->count;
    return self->count && (!self->own || self->count == nodes.count) ? rc : -1;
}

static cw_client_t *s_new (const char *endpoints, int timeout_ms, const cw_certificate_t *own,
                           nodes_t nodes)
{
    cw_client_t *self = memory_new (1, sizeof *self);
    self->process = process_id ();
    self->timeout_ms = timeout_ms;
    s_random (&self->id, sizeof self->id);
    const char *discovery = getenv ("CARTWHEEL_DISCOVERY");
    self->discovers = !discovery || strcmp (discovery, "off") != 0;
    self->seeks_owners = self->discovers;
    self->directory = directory_new ();
    if (own) {
        self->own = memory_new (1, sizeof *own);
        *self->own = *own;
    }
    if (!endpoints || timeout_ms < 1 || timeout_ms > CLIENT_TIMEOUT_MS ||
        s_link_all (self, endpoints, nodes)) {
        cw_destroy (&self);
        errno = EINVAL;
    }
    return self;
}

cw_client_t *cw_new_in (void *zmq_context, const char *endpoints, int timeout_ms)
{
    (void) zmq_context;
    return s_new (endpoints, timeout_ms, NULL, (nodes_t){0});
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
    return s_new (endpoints, timeout_ms, own, (nodes_t){.items = nodes, .count = nodes_count});
}

cw_client_t *cw_new (const char *endpoints, int timeout_ms)
{
    return s_new (endpoints, timeout_ms, NULL, (nodes_t){0});
}

void cw_destroy (cw_client_t **self_p)
{
    assert (self_p);
    cw_client_t *self = *self_p;
    if (!self)
        return;
    direct_routing_destroy (&self->homes);
    if (!self->service)
        directory_destroy (&self->directory);
    ticket_cache_free (self);
    free (self->doubts);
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
    direct_routing_destroy (&self->homes);
    while (self->count > self->given)
        link_clear (&self->links[--self->count]);
    self->members.version = self->members.count = 0;
}

void cw_set_discovery (cw_client_t *self, bool discovery)
{
    assert (self);
    self->discovers = self->seeks_owners = discovery;
    if (!discovery && !self->direct)
        s_forget_ring (self);
}

void cw_set_direct (cw_client_t *self, bool direct)
{
    assert (self);
    if (direct == self->direct)
        return;
    s_forget_ring (self);
    self->direct = direct;
    self->homes = direct ? direct_routing_new () : NULL;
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
