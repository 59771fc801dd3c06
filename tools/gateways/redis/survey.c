/*  survey.c - see survey.h. */
#include "survey.h"

#include "client/answer.h"
#include "client/clock.h"
#include "core/release.h"

#define PING_MS 1000u
#define RING_MS 10000u
#define RETRY_MS 200u

/*  Returns true unless a node says that only one region has replicas. */
static bool s_spans_regions (cw_client_t *client)
{
    answer_t answer;
    bool known = answer_ask (&answer, client, "status", NULL) == CW_OK;
    size_t count = 0;
    for (size_t i = 0; known && i < answer.status.regions.count; i++)
        count += answer.status.regions.items[i].n > 0;
    answer_clear (&answer);
    return !known || count > 1;
}

static void s_run (task_t *task, cw_client_t *client)
{
    survey_t *self = (survey_t *) task;
    answer_t answer;
    cluster_facts_t *found = &self->found;
    cw_status_t status = answer_ask (&answer, client, "ping", NULL);
    found->reach =
        status == CW_OK || status == CW_OVERLOADED || (task->login && status == CW_FORBIDDEN)
            ? REACH_NODE
            : REACH_NONE;
    if (status == CW_OK) {
        found->value_bytes = answer.ping.value_limit ? answer.ping.value_limit : LIMIT_VALUE_BYTES;
        found->old = release_is_old_version (answer.ping.version);
    }
    /* A token's rights never change, so the first answer stays. */
    if (!task->login && answer.ping.prefixes.count > 0 && found->pong.prefixes.count == 0)
        codec_copy (&ping_reply_schema, &answer.ping, &found->pong);
    answer_clear (&answer);
    if (status == CW_OK && clock_now_ms () >= self->ring_due_ms &&
        answer_ask (&answer, client, "ring", NULL) == CW_OK && answer.ring.partitions > 0) {
        found->partitions = answer.ring.partitions;
        found->n = answer.ring.n;
        found->r = answer.ring.r;
        found->w = answer.ring.w;
        found->regions = answer.ring.region.size > 0 && s_spans_regions (client);
        self->ring_due_ms = clock_now_ms () + RING_MS;
    }
    answer_clear (&answer);
}

static void s_done (task_t *task)
{
    survey_t *self = (survey_t *) task;
    *self->facts = self->found;
    bool good = self->found.partitions > 0 && self->found.reach == REACH_NODE;
    self->due_ms = clock_now_ms () + (good ? PING_MS : RETRY_MS);
}

void survey_tend (survey_t *self, workers_t *workers, login_t *login)
{
    if (clock_now_ms () < self->due_ms)
        return;
    self->due_ms = UINT64_MAX;
    self->found = *self->facts;
    self->task = (task_t){.run = s_run, .done = s_done, .login = login};
    workers_submit (workers, &self->task);
}
