/*  contact.c - see contact.h. */
#include "contact.h"

#include <stdlib.h>

#include "messages/memory.h"

static void s_prepare (void *call, dispatch_t *job, data_request_t *prepared)
{
    (void) job;
    prepared->call = *(const call_t *) call;
}

static bool s_attach (contact_t *self, cw_client_t *client)
{
    self->client = client;
    if (!client)
        return false;
    self->dispatcher =
        dispatcher_new (client, &(dispatcher_options_t){s_prepare, .argument = &self->call});
    self->items = memory_new (dispatcher_max_items (self->dispatcher), sizeof *self->items);
    return true;
}

bool contact_open (contact_t *self, const options_t *options, const char *endpoint,
                   const uint8_t *key)
{
    *self = (contact_t){.endpoint = memory_string (endpoint)};
    if (options->certificate)
        memcpy (self->key.public_key, key, CW_KEY_BYTES);
    return s_attach (self, connect_member (options, endpoint, &self->key, LIMIT_TIMEOUT_MS));
}

void contact_close (contact_t *self)
{
    while (self->busy) {
        dispatcher_stop (self->dispatcher);
        contact_work (self);
    }
    dispatcher_destroy (&self->dispatcher);
    cw_destroy (&self->client);
    free (self->items);
    answer_clear (&self->answer);
    free (self->endpoint);
}

void contact_expect (contact_t *self, bytes_t cluster_id)
{
    call_copy_text (self->cluster_id, sizeof self->cluster_id, cluster_id);
}

void contact_ask (contact_t *self, const char *op, const request_t *request, uint32_t timeout_ms)
{
    answer_clear (&self->answer);
    cluster_check_expect (self->client, bytes_text (self->cluster_id));
    self->call = answer_prepare (&self->answer, op, request);
    self->job = (dispatch_t){.timeout_ms = timeout_ms, .for_one_node = true};
    self->asked_us = clock_now_us ();
    self->busy = true;
    dispatcher_start (self->dispatcher, &self->job);
}

void contact_ask_through (contact_t *self, const options_t *options, const char *member,
                          const char *op, uint32_t timeout_ms)
{
    request_t request = {0};
    free (self->endpoint);
    self->endpoint = memory_string (member);
    GIVE_ADMIN (&request, node, bytes_text (self->endpoint));
    if (self->client || s_attach (self, connect_cluster (options)))
        contact_ask (self, op, &request, timeout_ms);
}

struct pollfd contact_poll (const contact_t *self)
{
    if (!self->busy)
        return (struct pollfd){.fd = -1};
    dispatcher_poll (self->dispatcher, self->items);
    return self->items[self->job.link];
}

bool contact_work (contact_t *self)
{
    if (!self->busy)
        return false;
    dispatch_outcome_t outcome;
    for (size_t i = dispatcher_poll (self->dispatcher, self->items); i-- > 0;)
        self->items[i].revents = self->items[i].events;
    dispatcher_wake (self->dispatcher, self->items);
    if (!dispatcher_next (self->dispatcher, &outcome))
        return false;
    self->busy = false;
    self->answered_us = clock_now_us ();
    self->status = call_fail (self->client, outcome.status, "%s", outcome.message);
    call_set_reason (self->client, outcome.reason);
    if (outcome.decoded)
        self->answer.frame = outcome.decoded->call.frame;
    if (self->status == CW_OK && self->answer.schema == &status_reply_schema) {
        self->status =
            cluster_check_take (self->client, self->job.link, self->answer.status.cluster_id);
        if (self->status != CW_OK)
            answer_clear (&self->answer);
    }
    return true;
}
