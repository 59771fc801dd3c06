/*  client.c - see client.h. It also has the small public calls that need no node. */
#include "client.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sodium.h>
#include <sys/random.h>

#include "client/routing/directory.h"
#include "client/routing/direct_routing.h"
#include "counter.h"
#include "messages/memory.h"
#include "mode.h"
#include "process.h"

#ifndef PACKAGE_VERSION
#define PACKAGE_VERSION "unreleased"
#endif

/* The public statuses have the same numbers as the protocol's. */
#define STATUS(upper, lower) static_assert ((int) CW_##upper == (int) STATUS_##upper, #lower);
STATUSES (STATUS)
#undef STATUS

const char *cw_status_name (cw_status_t status)
{
    /* A caller may pass any number, and a status_t has only 8 bits. */
    return status_name ((unsigned) status < STATUS_COUNT ? (status_t) status : STATUS_COUNT);
}

/*  For so few bytes, getrandom does not fail once the machine has booted. */
static void s_random (void *data, size_t size)
{
    PROCESS_DEFER_CANCEL;
    while (getrandom (data, size, 0) != (ssize_t) size)
        assert (errno == EINTR);
}

void cw_put_id (uint8_t put_id[CW_PUT_ID_BYTES])
{
    s_random (put_id, CW_PUT_ID_BYTES);
}

cw_client_t *client_new (int timeout_ms)
{
    cw_client_t *self = memory_new (1, sizeof *self);
    self->first = self;
    self->timeout_ms = timeout_ms;
    self->directory = directory_new ();
    self->errors = last_errors_new ();
    s_random (&self->id, sizeof self->id);
    return self;
}

cw_client_t *client_new_beside (cw_client_t *first)
{
    cw_client_t *self = memory_new (1, sizeof *self);
    *self = (cw_client_t){.first = first,
                          .mode = first->mode,
                          .discovery = first->discovery,
                          .own = first->own,
                          .spares = first->spares,
                          .directory = first->directory,
                          .expected = first->expected,
                          .timeout_ms = first->timeout_ms,
                          .log = first->log};
    s_random (&self->id, sizeof self->id);
    directory_share_health (first);
    directory_share_health (self);
    for (; self->given < first->given; self->given++) {
        call_add_link (self, first->links[self->given].endpoint, first->links[self->given].key);
        link_open (&self->links[self->given]); /* cannot fail: the endpoint was accepted earlier */
    }
    if (self->mode == CLIENT_DIRECT)
        self->routing = memory_new (1, sizeof *self->routing);
    if (client_is_service (self)) /* Each of its sets chooses its usual node (owners.h). */
        return self;
    self->current = first->current;
    self->spreads_later = first->spreads_later;
    self->upload_pace = first->upload_pace;
    for (size_t i = 0; i < self->given; i++) {
        self->links[i].health = first->links[i].health;
        self->links[i].host_cluster = first->links[i].host_cluster;
        memcpy (self->links[i].region, first->links[i].region, sizeof self->links[i].region);
    }
    return self;
}

void client_destroy (cw_client_t **self_p)
{
    cw_client_t *self = *self_p;
    if (!self)
        return;
    direct_routing_destroy (&self->routing);
    counter_free_tickets (self);
    for (size_t i = 0; i < self->count; i++)
        link_clear (&self->links[i]);
    free (self->links);
    if (self->first == self) {
        if (!client_is_service (self))
            directory_destroy (&self->directory);
        if (self->own)
            sodium_memzero (self->own, sizeof *self->own);
        free (self->own);
        free (self->doubtful_put_ids);
        last_errors_destroy (&self->errors);
    }
    free (self);
    *self_p = NULL;
}

void client_reconnect (cw_client_t *self)
{
    self->check.began_ms = 0;
    for (size_t i = 0; i < self->count; i++)
        if (self->links[i].zmtp) {
            link_close (&self->links[i]);
            link_open (&self->links[i]); /* cannot fail: the endpoint was accepted earlier */
        }
}

const char *cw_error (const cw_client_t *self)
{
    assert (self);
    return last_errors_get (self->errors)->text;
}

const char *cw_reason (const cw_client_t *self)
{
    assert (self);
    return reason_name (call_reason (self));
}

const char *cw_version (void)
{
    return PACKAGE_VERSION;
}
