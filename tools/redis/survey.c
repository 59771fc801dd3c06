/*  survey.c - see survey.h. */
#include "survey.h"

#include "client/clock.h"
#include "messages/codec.h"

#define PING_MS 1000u
#define RING_MS 10000u
#define RETRY_MS 200u

static bool s_decode (const cw_reply_t *reply, const schema_t *schema, void *record)
{
    return codec_decode (schema, bytes_view (reply->data, reply->size), record, NULL) == 0;
}

static void s_run (task_t *task, cw_client_t *client)
{
    survey_t *self = (survey_t *) task;
    cw_reply_t reply = {0};
    ping_reply_t pong;
    ring_reply_t ring;
    cluster_facts_t *found = &self->found;
    cw_status_t status = cw_ping (client, &reply);
    found->reach = status == CW_OK || status == CW_OVERLOADED ? REACH_NODE : REACH_NONE;
    if (status == CW_OK && s_decode (&reply, &ping_reply_schema, &pong)) {
        found->value_bytes = pong.value_limit ? pong.value_limit : LIMIT_VALUE_BYTES;
        codec_clear (&ping_reply_schema, &pong);
    }
    if (status == CW_OK && clock_now_ms () >= self->ring_due_ms &&
        cw_ring (client, &reply) == CW_OK && s_decode (&reply, &ring_reply_schema, &ring)) {
        if (ring.partitions > 0) {
            *found =
                (cluster_facts_t){found->value_bytes, ring.partitions, ring.n, ring.r, REACH_NODE};
            self->ring_due_ms = clock_now_ms () + RING_MS;
        }
        codec_clear (&ring_reply_schema, &ring);
    }
    cw_reply_clear (&reply);
}

static void s_done (task_t *task)
{
    survey_t *self = (survey_t *) task;
    *self->facts = self->found;
    bool good = self->found.partitions > 0 && self->found.reach == REACH_NODE;
    self->due_ms = clock_now_ms () + (good ? PING_MS : RETRY_MS);
}

void survey_tend (survey_t *self, workers_t *workers)
{
    if (clock_now_ms () < self->due_ms)
        return;
    self->due_ms = UINT64_MAX;
    self->found = *self->facts;
    self->task = (task_t){.run = s_run, .done = s_done};
    workers_submit (workers, &self->task);
}
