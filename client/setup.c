/*  setup.c - how a program creates, configures and destroys a client, with all its sets of
 *  connections. */
#include <assert.h>
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "client/loop/loop.h"
#include "client/routing/direct_routing.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "mode.h"
#include "node_list.h"
#include "process.h"

#define CLIENT_ENDPOINTS_COUNT 256u
constexpr int CLIENT_TIMEOUT_MS = 3'600'000;

/* ---- creation and destruction ---- */

/*  Adds a link for each endpoint. With CURVE, `nodes` are their certificates. Returns -1 if there
 *  are none or too many, or if one lacks a certificate or is no node. */
static int s_link_all (cw_client_t *self, const char *endpoints, const cw_certificate_t *nodes,
                       size_t nodes_count)
{
    char *copy = node_list_complete (endpoints), *state = NULL;
    char *word = strtok_r (copy, " ", &state);
    size_t max = self->own ? MIN_OF (nodes_count, CLIENT_ENDPOINTS_COUNT) : CLIENT_ENDPOINTS_COUNT;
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
    cw_client_t *self = client_new (timeout_ms);
    self->loop = loop_new (self);
    const char *discovery = getenv ("CARTWHEEL_DISCOVERY");
    self->discovery = discovery && strcmp (discovery, "off") == 0 ? DISCOVERY_OFF : DISCOVERY_ON;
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

cw_client_t *cw_new_curve (void *zmq_context, const char *endpoints, int timeout_ms,
                           const cw_certificate_t *own, const cw_certificate_t *nodes,
                           size_t nodes_count)
{
    (void) zmq_context;
    assert (own && nodes);
    PROCESS_DEFER_CANCEL;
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
    PROCESS_DEFER_CANCEL;
    cw_client_t *self = *self_p;
    if (self && loop_destroy (&self->loop))
        client_destroy (&self);
    *self_p = NULL;
}

/* ---- settings ---- */

/*  While jobs are pending, the links stay. The dispatcher closes each when it has no try. */
static void s_forget_ring (connection_set_t *set)
{
    cw_client_t *self = set->client;
    direct_routing_destroy (&self->routing);
    self->members.version = self->members.count = 0;
    for (size_t i = 0; i < self->count; i++)
        self->links[i].in_ring = self->links[i].member.listed = false;
    if (set->dispatcher && dispatcher_pending (set->dispatcher) > 0)
        return;
    dispatcher_destroy (&set->dispatcher);
    while (self->count > self->given)
        link_clear (&self->links[--self->count]);
}

static void s_set_discovery (connection_set_t *set, bool discovery)
{
    cw_client_t *self = set->client;
    if (discovery)
        self->discovery = DISCOVERY_ON;
    else
        self->discovery = client_discovers_eagerly (self) ? DISCOVERY_PAUSED : DISCOVERY_OFF;
    if (!client_seeks_owners (self))
        s_forget_ring (set);
}

static void s_set_direct (connection_set_t *set, bool direct)
{
    cw_client_t *self = set->client;
    assert (self->mode <= CLIENT_DIRECT);
    if (direct == (self->mode == CLIENT_DIRECT))
        return;
    s_forget_ring (set);
    self->mode = direct ? CLIENT_DIRECT : CLIENT_LIBRARY;
    self->routing = direct ? memory_new (1, sizeof *self->routing) : NULL;
}

/*  Changes a setting in each set of connections. Before its first call, a client has none. */
static void s_set_all (cw_client_t *self, void (*change) (connection_set_t *, bool), bool value)
{
    assert (self);
    connection_set_t *sets = loop_hold (self)->sets;
    bool has_set = false;
    for (connection_set_t *set = sets; set < sets + SETS_COUNT; set++)
        if (set->client) {
            change (set, value);
            has_set = true;
        }
    if (!has_set)
        change (&(connection_set_t){.client = self}, value);
    loop_release (self);
}

void cw_set_discovery (cw_client_t *self, bool discovery)
{
    s_set_all (self, s_set_discovery, discovery);
}

void cw_set_direct (cw_client_t *self, bool direct)
{
    s_set_all (self, s_set_direct, direct);
}

void cw_set_quorum (cw_client_t *self, cw_quorum_t quorum)
{
    assert (self);
    self->quorum = quorum;
}

/* ---- counters ---- */

void cw_traffic (const cw_client_t *self, cw_traffic_t *traffic)
{
    assert (self && traffic);
    const connection_set_t *sets = loop_hold (self)->sets;
    *traffic = self->traffic;
    for (const connection_set_t *set = sets; set < sets + SETS_COUNT; set++) {
        if (!set->client || set->client == self)
            continue;
        const cw_traffic_t *more = &set->client->traffic;
        traffic->requests += more->requests;
        traffic->resends += more->resends;
        traffic->failovers += more->failovers;
        traffic->late += more->late;
        traffic->refused += more->refused;
        traffic->direct += more->direct;
        traffic->rings += more->rings;
    }
    loop_release (self);
}
