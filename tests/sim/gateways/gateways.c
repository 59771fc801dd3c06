/*  gateways.c - see gateways.h. */
#include "gateways.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "gateway_link.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "right_cluster.h"
#include "simulator/workload.h"

#define GIVEN_MAX_COUNT 3u
constexpr uint64_t REPLY_US = 40'000'000; /* A session may wait for 30 s. */
constexpr uint64_t COMMAND_BYTES = 128;
constexpr uint64_t PASS_US = 50;                   /* the least time between two passes of a loop */
constexpr uint64_t UPTIME_MAX_US = 86'400'000'000; /* of a gateway's machine */
#define ALARM UINT32_MAX /* the `what` of the timer; that of a command is its client */

static const workload_t s_workload;

gateways_t *gateways_of (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

static void s_set_alarm (sim_gateway_t *self, uint64_t at_us)
{
    if (at_us >= self->alarm_us)
        return;
    self->alarm_us = at_us;
    sim_after (self->sim, at_us - self->sim->now_us,
               (action_t){.kind = ACTION_WORKLOAD,
                          .workload = &s_workload,
                          .who = self->index,
                          .what = ALARM,
                          .life = self->life});
}

static void s_start (sim_gateway_t *self)
{
    sim_t *sim = self->sim;
    char endpoints[GIVEN_MAX_COUNT * (LIMIT_ENDPOINT_BYTES + 1) + 1];
    size_t size = 0, nodes = MIN_OF (sim->plan.first_count, PLAN_NODES);
    assert (nodes > 0);
    bool alone = rng_below (&self->rng, 4) == 0 || strstr (self->options, "--no-discovery");
    size_t given = alone ? 1 : MIN_OF (nodes, GIVEN_MAX_COUNT);
    for (size_t i = 0; i < nodes; i++) {
        size_t node = (self->index + i) % nodes;
        if (self->given != 0 ? (self->given >> node & 1) != 0 : i < given)
            size += (size_t) snprintf (endpoints + size, sizeof endpoints - size, "%s%s",
                                       size > 0 ? " " : "", sim->nodes[node].settings.client);
    }
    trace_say (&sim->trace, sim->now_us, "gateway%u starts with %s %s", self->index + 1, endpoints,
               self->options);
    self->site = &sim->nodes[self->index % nodes];
    self->life = ++self->all->serial;
    self->ahead_us = rng_below (&self->rng, UPTIME_MAX_US);
    self->alarm_us = UINT64_MAX;
    self->paused_until_us = 0;
    self->ends = false;
    self->value_bytes = sim->plan.settings.value_bytes;
    self->all->program->start (self, endpoints);
    s_set_alarm (self, sim->now_us + PASS_US);
}

static void s_stop (sim_gateway_t *self)
{
    self->ends = true;
    self->all->program->stop (self);
    assert (LIST_EMPTY (&self->links));
}

static void s_keep_reply (sim_t *sim, const gateway_news_t *news)
{
    bytes_clear (&gateways_of (sim)->reply);
    gateways_of (sim)->counted = news->merged || news->catching_up;
    if (news->ends)
        gateways_of (sim)->reply = bytes_copy (news->reply.data, news->reply.size);
}

void gateways_start (sim_t *sim, uint32_t count, const char *options, gateway_listener_fn *listener)
{
    gateways_start_given (sim, count, (uint32_t[GATEWAYS_MAX_COUNT]){0}, options, listener);
}

void gateways_start_given (sim_t *sim, uint32_t count, const uint32_t *given, const char *options,
                           gateway_listener_fn *listener)
{
    gateways_t *all = gateways_of (sim);
    assert (all != NULL && all->count == 0 && count <= GATEWAYS_MAX_COUNT);
    all->count = count;
    listener = listener != NULL ? listener : s_keep_reply;
    for (uint32_t i = 0; i < count; i++) {
        sim_gateway_t *self = &all->items[i];
        *self = (sim_gateway_t){
            .sim = sim, .all = all, .index = i, .options = options, .listener = listener};
        self->given = given[i];
        rng_seed (&self->rng, (sim->plan.seed ^ 0x67617465776179) + self->all->serial);
        s_start (self);
    }
}

void gateways_stop (sim_t *sim)
{
    gateways_t *all = gateways_of (sim);
    for (uint32_t i = 0; i < all->count; i++)
        s_stop (&all->items[i]);
    bytes_clear (&all->reply);
    all->counted = false;
    all->count = 0;
}

void gateways_restart (sim_t *sim, uint32_t gateway)
{
    trace_say (&sim->trace, sim->now_us, "gateway%u is killed", gateway + 1);
    s_stop (&gateways_of (sim)->items[gateway]);
    s_start (&gateways_of (sim)->items[gateway]);
}

void gateways_pause (sim_t *sim, uint32_t gateway, uint64_t length_us)
{
    trace_say (&sim->trace, sim->now_us, "gateway%u is paused", gateway + 1);
    gateways_of (sim)->items[gateway].paused_until_us = sim->now_us + length_us;
}

static void s_post (sim_t *sim, uint32_t gateway, uint32_t client, bytes_t command)
{
    letter_t *letter = letter_new (ROLE_COORDINATOR);
    letter->frame = command;
    sim_after (sim, scenario_between (&sim->rng_network, 10, 300),
               (action_t){.kind = ACTION_WORKLOAD,
                          .workload = &s_workload,
                          .who = gateway,
                          .what = client,
                          .life = gateways_of (sim)->items[gateway].life,
                          .letter = letter});
}

void gateways_send_words (sim_t *sim, uint32_t gateway, uint32_t client, const bytes_t *words,
                          size_t count)
{
    char head[32];
    buffer_t command;
    buffer_init (&command, LIMIT_PEER_FRAME_BYTES);
    buffer_append (&command, head, (size_t) snprintf (head, sizeof head, "*%zu\r\n", count));
    for (size_t i = 0; i < count; i++) {
        buffer_append (&command, head,
                       (size_t) snprintf (head, sizeof head, "$%zu\r\n", words[i].size));
        buffer_append (&command, words[i].data, words[i].size);
        buffer_append (&command, "\r\n", 2);
    }
    s_post (sim, gateway, client, buffer_take (&command));
}

void gateways_send_pipeline (sim_t *sim, uint32_t gateway, uint32_t client, bytes_t lines)
{
    assert (client != ALARM && lines.size > 0 && lines.data[lines.size - 1] == '\n');
    for (const char *line = (const char *) lines.data, *end = line + lines.size, *next; line < end;
         line = next + 1) {
        next = memchr (line, '\n', (size_t) (end - line));
        trace_say (&sim->trace, sim->now_us, "client %u of gateway%u: %.*s", client, gateway + 1,
                   (int) (next - line), line);
    }
    s_post (sim, gateway, client, bytes_copy (lines.data, lines.size));
}

void gateways_send (sim_t *sim, uint32_t gateway, uint32_t client, const char *format, ...)
{
    char text[COMMAND_BYTES];
    va_list arguments;
    va_start (arguments, format);
    size_t size = (size_t) vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    assert (size < sizeof text);
    text[size] = '\n';
    gateways_send_pipeline (sim, gateway, client, bytes_view (text, size + 1));
}

void gateways_hang_up (sim_t *sim, uint32_t gateway, uint32_t client)
{
    trace_say (&sim->trace, sim->now_us, "client %u of gateway%u hangs up", client, gateway + 1);
    s_post (sim, gateway, client, (bytes_t){0});
}

bytes_t gateways_ask (sim_t *sim, uint32_t gateway, const char *command)
{
    bytes_t *reply = &gateways_of (sim)->reply;
    bytes_clear (reply);
    gateways_send (sim, gateway, 0, "%s", command);
    for (uint64_t until_us = sim->now_us + REPLY_US;
         reply->size == 0 && !sim->failed && sim->now_us < until_us;)
        sim_pass (sim, sim->now_us + 1000, false);
    if (reply->size == 0)
        sim_fail (sim, "answered", "%s gets no reply", command);
    return bytes_lend (*reply);
}

static void s_act (sim_t *sim, const action_t *action)
{
    sim_gateway_t *self = &gateways_of (sim)->items[action->who];
    if (action->who >= gateways_of (sim)->count || self->life != action->life ||
        (action->what == ALARM && self->alarm_us != sim->now_us))
        return;
    if (action->what == ALARM)
        self->alarm_us = UINT64_MAX;
    if (action->letter != NULL)
        self->all->program->receive (self, action->what, action->letter->frame);
    if (sim->now_us < self->paused_until_us) {
        s_set_alarm (self, self->paused_until_us);
        return;
    }
    right_cluster_watch (self);
    uint64_t wait_us = 1000 * (uint64_t) self->all->program->pass (self);
    s_set_alarm (self, sim->now_us + MAX_OF (wait_us, PASS_US));
}

static void s_answer (sim_t *sim, bytes_t connection, bytes_t frame)
{
    gateway_link_answer (sim, gateways_of (sim), connection, frame);
}

static const workload_t s_workload = {
    .name = "gateways",
    .clear = gateways_stop,
    .act = s_act,
    .owns_connection = gateway_link_has,
    .answer = s_answer,
};

void gateways_install (sim_t *sim, const gateway_program_t *program)
{
    gateways_t *all = workload_open (sim, &s_workload, sizeof *all);
    all->workload = &s_workload;
    all->program = program;
}
