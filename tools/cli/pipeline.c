/*  pipeline.c - see pipeline.h. */
#include "pipeline.h"

#include <stdlib.h>

#include "client/dispatch/dispatcher.h"
#include "connect.h"
#include "messages/memory.h"

constexpr uint64_t LOOK_US = 10'000;    /* between two attempts to connect */
constexpr uint64_t OTHERS_US = 100'000; /* once one connection is up, the others get so long */

typedef struct {
    dispatch_t job; /* must be the first member */
    uint64_t began_us;
    request_t request; /* owned */
    bool busy;
} place_t;

struct pipeline {
    const options_t *options;
    cw_client_t *client;
    dispatcher_t *dispatcher;
    size_t depth;
    size_t nodes_count; /* link i leads to node i % nodes_count */
    bool rotates;
    dispatch_pace_t pace;
    bool stays;
    size_t started; /* requests since pipeline_rotate */
    uint32_t patience_ms;
    place_t *places;
    size_t places_count;
    size_t *gathered; /* places whose requests have yet to start; NULL: they start at once */
    size_t gathered_count;
};

size_t pipeline_places (const pipeline_t *self)
{
    return self->places_count;
}

size_t pipeline_nodes (const pipeline_t *self)
{
    return self->nodes_count;
}

void pipeline_rotate (pipeline_t *self)
{
    self->rotates = true;
}

void pipeline_rush (pipeline_t *self)
{
    self->pace = PACE_NONE;
}

static void s_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    (void) argument;
    prepared->call = (call_t){.request = ((place_t *) job)->request};
}

/*  Waits for the connections, and returns whether one is up. */
static bool s_connect (pipeline_t *self, int timeout_ms)
{
    uint64_t now_us = clock_now_us (), until_us = now_us + (uint64_t) timeout_ms * 1000;
    size_t up = 0;
    while (up < call_count_links (self->client) && now_us < until_us) {
        dispatcher_wait (self->dispatcher, now_us + LOOK_US);
        dispatcher_next (self->dispatcher, &(dispatch_outcome_t){0});
        now_us = clock_now_us ();
        up = 0;
        for (size_t i = 0; i < call_count_links (self->client); i++)
            up += call_connection (self->client, i) != 0;
        if (up > 0 && now_us + OTHERS_US < until_us)
            until_us = now_us + OTHERS_US;
    }
    return up > 0;
}

pipeline_t *pipeline_new (const options_t *options, size_t connections, size_t depth,
                          unsigned patience_ms)
{
    cw_client_t *client = connect_cluster (options);
    if (!client) {
        command_say ("invalid endpoints \"%s\"; expected one like " OPTIONS_NODE,
                     options->endpoints);
        return NULL;
    }
    bool bulk = depth > 1;
    if (patience_ms == 0) /* A request then has no spare time for a failed try at an owner. */
        cw_set_discovery (client, false);
    const dispatcher_options_t dispatching = {.prepare = s_prepare,
                                              .persists = patience_ms > 0,
                                              .connections = connections,
                                              .bulk = bulk,
                                              .owners = DISPATCHER_OWNERS_COUNT};
    pipeline_t *self = memory_new (1, sizeof *self);
    self->options = options;
    self->client = client;
    self->nodes_count = call_count_links (client);
    self->dispatcher = dispatcher_new (client, &dispatching);
    self->depth = depth;
    self->pace = patience_ms > 0 ? PACE_YIELDS : PACE_NONE;
    self->stays = patience_ms == 0;
    self->patience_ms = patience_ms ? patience_ms : (uint32_t) options->timeout_ms;
    self->places_count = connections * depth;
    self->places = memory_new (self->places_count, sizeof *self->places);
    self->gathered = bulk ? memory_new (self->places_count, sizeof *self->gathered) : NULL;
    if (!s_connect (self, options->timeout_ms)) {
        const char *why = call_connection_failure (client);
        command_say ("no_node: none of %s could be reached within %d ms%s%s", options->endpoints,
                     options->timeout_ms, why[0] ? ": " : "", why);
        pipeline_destroy (&self);
    }
    return self;
}

/*  Starts the gathered requests together, so that they share bundles. The dispatcher is corked only
 *  here, because the caller may block between two completions. */
static void s_start_gathered (pipeline_t *self)
{
    if (!self->gathered || self->gathered_count == 0)
        return;
    dispatcher_cork (self->dispatcher, true);
    for (size_t i = 0; i < self->gathered_count; i++)
        dispatcher_start (self->dispatcher, &self->places[self->gathered[i]].job);
    self->gathered_count = 0;
    dispatcher_cork (self->dispatcher, false);
}

void pipeline_destroy (pipeline_t **self_p)
{
    pipeline_t *self = *self_p;
    if (!self)
        return;
    s_start_gathered (self);
    dispatcher_stop (self->dispatcher);
    while (dispatcher_pending (self->dispatcher) > 0)
        pipeline_next (self, &(completion_t){0}, UINT64_MAX);
    dispatcher_destroy (&self->dispatcher);
    cw_destroy (&self->client);
    for (size_t i = 0; i < self->places_count; i++)
        codec_clear (&request_schema, &self->places[i].request);
    free (self->places);
    free (self->gathered);
    free (self);
    *self_p = NULL;
}

/*  The next node's next link. Some nodes may have one link more than others. */
static size_t s_next_link (pipeline_t *self)
{
    size_t nodes = self->nodes_count, sequence = self->started++, node = sequence % nodes;
    size_t links = (call_count_links (self->client) - node + nodes - 1) / nodes;
    return node + sequence / nodes % links * nodes;
}

void pipeline_start (pipeline_t *self, size_t number, const request_t *request)
{
    place_t *place = &self->places[number];
    codec_clear (&request_schema, &place->request);
    codec_copy (&request_schema, request, &place->request);
    place->busy = true;
    place->began_us = clock_now_us ();
    place->job.timeout_ms = self->patience_ms;
    place->job.pace = self->pace;
    place->job.for_one_node = self->stays;
    place->job.link = (uint32_t) (self->rotates ? s_next_link (self) : number / self->depth);
    if (self->gathered)
        self->gathered[self->gathered_count++] = number;
    else
        dispatcher_start (self->dispatcher, &place->job);
}

void pipeline_send (pipeline_t *self, size_t place, const char *op, bytes_t key, request_t *request)
{
    uint8_t put_id[CW_PUT_ID_BYTES];
    bool reads = !strcmp (op, "get");
    GIVE (request, request, op, bytes_text (op));
    GIVE (request, request, key, bytes_lend (key));
    if (reads && self->options->r)
        GIVE (request, request, r, self->options->r);
    if (!reads && self->options->w)
        GIVE (request, request, w, self->options->w);
    if (self->options->strict && !HAS (request, request, strict))
        GIVE (request, request, strict, true);
    if (!reads && !HAS (request, request, put_id) && !HAS (request, request, amount) &&
        !dispatch_restores (request)) {
        cw_put_id (put_id);
        GIVE (request, request, put_id, bytes_view (put_id, sizeof put_id));
    }
    pipeline_start (self, place, request);
}

void pipeline_get_whole (pipeline_t *self, size_t place, bytes_t key)
{
    request_t request = {0};
    GIVE (request, &request, whole, true);
    GIVE (request, &request, strict, true);
    pipeline_send (self, place, "get", key, &request);
}

void pipeline_set_replace (pipeline_t *self, size_t place, replace_t *replace)
{
    self->places[place].job.replace = replace;
}

bool pipeline_is_idle (const pipeline_t *self, size_t place)
{
    return !self->places[place].busy;
}

static status_t s_status (const dispatch_t *job, cw_status_t outcome)
{
    if (outcome == CW_UNKNOWN && job->status == CW_TOO_MANY_SIBLINGS)
        return STATUS_TOO_MANY_SIBLINGS;
    return outcome == CW_NO_NODE ? STATUS_TIMEOUT : (status_t) outcome;
}

bool pipeline_next (pipeline_t *self, completion_t *completion, uint64_t until_us)
{
    dispatch_outcome_t outcome;
    place_t *place;
    for (bool waited = false; !(place = (place_t *) dispatcher_next (self->dispatcher, &outcome));
         waited = true) {
        s_start_gathered (self);
        if (waited && clock_now_us () >= until_us)
            return false;
        dispatcher_wait (self->dispatcher, until_us);
    }
    place->busy = false;
    status_t status = s_status (&place->job, outcome.status);
    *completion = (completion_t){.place = (size_t) (place - self->places),
                                 .status = status,
                                 .reason = reason_for (place->job.reason, status),
                                 .message = bytes_text (outcome.message),
                                 .context = outcome.context,
                                 .reply = outcome.reply,
                                 .sent_us = place->began_us,
                                 .ended_us = clock_now_us ()};
    return true;
}

bool pipeline_wait (pipeline_t *self, completion_t *completion)
{
    return dispatcher_pending (self->dispatcher) + self->gathered_count > 0 &&
           pipeline_next (self, completion, UINT64_MAX);
}

command_exit_t pipeline_fail (const completion_t *completion)
{
    status_t status = completion->status;
    command_say ("%s: %.*s", status_name (status), (int) completion->message.size,
                 (const char *) completion->message.data);
    return status == STATUS_TIMEOUT || status == STATUS_UNKNOWN ? COMMAND_LATE : COMMAND_REFUSED;
}
