/*  call_report.c - see call_report.h. */
#include "call_report.h"

#include <assert.h>
#include <stdlib.h>

#include "client.h"
#include "messages/memory.h"
#include "process.h"

struct call_report {
    cw_report_t told; /* It owns its `node`. */
    cw_client_t *client;
    call_report_t *outer; /* of the call whose callback has made this one */
    uint64_t began_us;
    uint8_t key[]; /* The caller's may be in a result that the call replaces. */
};

static thread_local call_report_t *s_current;

void cw_set_hook (cw_client_t *self, cw_hook_t *hook, void *argument)
{
    assert (self);
    process_lock (&self->hook_lock);
    self->hook = hook;
    self->hook_argument = argument;
    process_unlock (&self->hook_lock);
}

call_report_t *call_report_new (cw_client_t *client, const char *op, const void *key,
                                size_t key_size)
{
    if (!client->hook)
        return NULL;
    key_size = key_size <= LIMIT_KEY_BYTES ? key_size : 0;
    call_report_t *self = memory_new (1, sizeof *self + key_size);
    *self =
        (call_report_t){{op, .key = {self->key, key_size}}, client, .began_us = clock_now_us ()};
    if (key_size > 0)
        memcpy (self->key, key, key_size);
    return self;
}

call_report_t *call_report_begin (cw_client_t *client, const char *op, const void *key,
                                  size_t key_size)
{
    call_report_t *self = call_report_new (client, op, key, key_size);
    if (self) {
        self->outer = s_current;
        s_current = self;
    }
    return self;
}

call_report_t *call_report_current (const cw_client_t *client)
{
    return client->hook && s_current && s_current->client == client ? s_current : NULL;
}

void call_report_add_tries (call_report_t *self, unsigned tries, const char *node)
{
    if (!self || tries == 0)
        return;
    self->told.tries += tries;
    free ((void *) self->told.node);
    self->told.node = memory_string (node);
}

static void s_tell (call_report_t *self, cw_status_t status)
{
    PROCESS_DEFER_CANCEL;
    if (s_current == self)
        s_current = self->outer;
    self->told.status = status;
    self->told.duration_us = clock_now_us () - self->began_us;
    process_lock (&self->client->hook_lock);
    cw_hook_t *hook = self->client->hook;
    void *argument = self->client->hook_argument;
    process_unlock (&self->client->hook_lock);
    if (hook)
        hook (argument, &self->told);
    call_report_drop (self);
}

cw_status_t call_report_end (call_report_t *self, cw_status_t status)
{
    if (self)
        s_tell (self, status);
    return status;
}

void call_report_drop (call_report_t *self)
{
    if (self)
        free ((void *) self->told.node);
    free (self);
}
