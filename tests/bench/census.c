/*  census.c - see census.h. */
#include "census.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "actors/gossip/horizon.h"
#include "actors/gossip/gossip_state.h"
#include "actors/runtime/config/config.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "simulator/run.h"
#include "simulator/checkers/replies.h"
#include "simulator/names.h"
#include "simulator/sim_node.h"
#include "simulator/trial.h"

constexpr uint64_t SECOND_US = 1'000'000;
#define KEYS 1000u
#define ZONES 5u

/*  The simulator's observers, with some replaced. */
typedef struct {
    observers_t observers; /* first, so that sim->observers points to the whole */
    const observers_t *usual;
    load_rows_reply_t rows; /* views, but for the items of the lists */
} harness_t;

static void s_require (bool holds, const char *otherwise)
{
    if (holds)
        return;
    fprintf (stderr, "census: %s\n", otherwise);
    exit (1);
}

static void s_pass (sim_t *sim, uint64_t us)
{
    sim_pass (sim, sim->now_us + us, false);
    s_require (!sim->failed, sim->what);
}

static gossip_t *s_gossip (const sim_t *sim, size_t node)
{
    return sim->nodes[node].actors[ROLE_GOSSIP].core;
}

/* ---- settings ---- */

/*  The configuration of the first node, which is the seed of all. */
static config_t *s_load (void)
{
    char lines[][48] = {"node/name=node1",
                        "node/data=unused",
                        "listen/client=tcp://10.77.0.0:7301",
                        "listen/peer=tcp://10.77.0.0:7302",
                        "listen/gossip=tcp://10.77.0.0:7303",
                        "cluster/seeds=tcp://10.77.0.0:7303",
                        "cluster/bootstrap=timeout",
                        "security/trusted=yes",
                        "cluster/name=census",
                        "cluster/partitions=1024"};
    char *overrides[sizeof lines / sizeof *lines];
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++)
        overrides[i] = lines[i];
    buffer_t mistakes;
    buffer_init (&mistakes, SIZE_MAX);
    config_t *config =
        config_load ("/dev/null", overrides, sizeof lines / sizeof *lines, &mistakes);
    s_require (config != NULL, "the configuration is refused");
    buffer_clear (&mistakes);
    return config;
}

static void s_name (settings_t *settings, unsigned index)
{
    char *const endpoints[] = {settings->client, settings->peer, settings->gossip};
    snprintf (settings->name, sizeof settings->name, "node%u", index + 1);
    snprintf (settings->zone, sizeof settings->zone, "zone%u", index % ZONES + 1);
    for (unsigned i = 0; i < 3; i++)
        snprintf (endpoints[i], sizeof settings->client, "tcp://10.77.%u.%u:%u", index / 250,
                  index % 250, 7301 + i);
}

/* ---- the start ---- */

/*  Each row is as its node writes it at the next start, so the start changes no row. */
static member_list_t s_members (sim_t *sim)
{
    member_list_t list = {.count = sim->plan.nodes_count};
    list.items = memory_new (list.count, sizeof *list.items);
    for (size_t i = 0; i < list.count; i++) {
        const settings_t *settings = &sim->nodes[i].settings;
        sim->nodes[i].nonce = rng_next (&sim->rng_nodes) | 1;
        list.items[i] = (member_t){.node = i + 1,
                                   .name = bytes_text (settings->name),
                                   .client = bytes_text (settings->client),
                                   .peer = bytes_text (settings->peer),
                                   .gossip = bytes_text (settings->gossip),
                                   .zone = bytes_text (settings->zone),
                                   .weight = settings->weight,
                                   .state = MEMBER_UP,
                                   .version = 1,
                                   .joined = i + 1,
                                   .boots = 2,
                                   .nonce = sim->nodes[i].nonce,
                                   .forgets = HORIZON_NONE};
    }
    return list;
}

static slot_list_t s_slots (const settings_t *settings, claim_t *claim,
                            const member_list_t *members)
{
    slot_list_t list = {.count = (size_t) settings->partitions * settings->n};
    list.items = memory_new (list.count, sizeof *list.items);
    uint64_t *owners = memory_new (list.count, sizeof *owners);
    claim_follow (claim, members, owners);
    for (size_t i = 0; i < list.count; i++)
        list.items[i] = (slot_t){.partition = (uint32_t) (i / settings->n),
                                 .slot = (uint8_t) (i % settings->n),
                                 .version = 1,
                                 .owner = owners[i]};
    free (owners);
    return list;
}

/*  Gives gossip the prepared rows in place of those of the empty store. */
static void s_act (sim_t *sim, action_t *action)
{
    const harness_t *harness = (const harness_t *) sim->observers;
    message_t *message = action->letter ? action->letter->message : NULL;
    if (message && message->type == MESSAGE_load_rows_reply) {
        const settings_t *settings = &sim->nodes[action->who].settings;
        load_rows_reply_t rows = harness->rows;
        rows.identity = (identity_t){.cluster = 1,
                                     .cluster_name = bytes_text (settings->cluster),
                                     .node = action->who + 1,
                                     .node_name = bytes_text (settings->name),
                                     .partitions = settings->partitions,
                                     .n = settings->n,
                                     .boots = 1};
        codec_copy (&load_rows_reply_schema, &rows, &message->load_rows_reply);
    }
    harness->usual->act (sim, action);
}

/*  Starts the nodes within a second, so that they do not beat as one. */
static void s_start (sim_t *sim, claim_t *claim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        sim_node_start (sim, &sim->nodes[i]);
        s_gossip (sim, i)->placement.claims[0] = claim;
        s_pass (sim, SECOND_US / sim->plan.nodes_count);
    }
    s_pass (sim, 2 * SECOND_US);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            failure_detector_listen (&s_gossip (sim, i)->detector, k + 1, 0);
}

/* ---- keys ---- */

static void s_taken (sim_t *sim, const node_t *node, bytes_t connection)
{
    (void) sim;
    (void) node;
    (void) connection;
}

static void s_answered (sim_t *sim, const node_t *node, bytes_t connection, bytes_t frame)
{
    (void) node;
    (void) connection;
    status_t status = replies_status (frame);
    if (status != STATUS_COUNT)
        sim->score.statuses[status]++;
}

/*  Puts or gets each key within a second, through random nodes. */
static void s_ask (sim_t *sim, op_t op)
{
    sim->score.statuses[STATUS_OK] = 0;
    for (uint32_t key = 0; key < KEYS; key++) {
        char text[32];
        request_t request = {0};
        bytes_t name = names_key (key, text, sizeof text);
        GIVE (request, &request, op, bytes_text (op_name (op)));
        GIVE (request, &request, key, name);
        if (op == OP_PUT)
            GIVE (request, &request, value, name);
        buffer_t buffer;
        buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
        (void) codec_encode (&request_schema, &request, &buffer);
        letter_t *letter = letter_new (ROLE_COORDINATOR);
        letter->client = bytes_copy (&key, sizeof key);
        letter->frame = buffer_take (&buffer);
        uint32_t node = (uint32_t) rng_below (&sim->rng_clients, sim->plan.nodes_count);
        sim_after (sim, key * (SECOND_US / 2 / KEYS),
                   (action_t){.kind = ACTION_ARRIVE, .who = node, .letter = letter});
    }
    s_pass (sim, SECOND_US);
    s_require (sim->score.statuses[STATUS_OK] == KEYS, "a request was not answered `ok`");
}

/* ---- the count ---- */

static void s_rest (sim_t *sim, census_t *census)
{
    size_t count = sim->plan.nodes_count;
    for (size_t i = 0; i < count; i++)
        memset (sim->nodes[i].sent, 0, sizeof sim->nodes[i].sent);
    clock_t before = clock ();
    s_pass (sim, census->rest_s * SECOND_US);
    census->cpu_ms =
        (double) (clock () - before) * 1000 / CLOCKS_PER_SEC / (double) count / census->rest_s;
    for (size_t i = 0; i < count; i++) {
        s_require (s_gossip (sim, i)->placement.settled &&
                       s_gossip (sim, i)->detector.count == count - 1 &&
                       failure_detector_all_reachable (&s_gossip (sim, i)->detector),
                   "a node does not reach all others, or slots move");
        double all = 0;
        for (size_t role = 0; role < ROLE_COUNT; role++) {
            double rate = (double) sim->nodes[i].sent[role] / census->rest_s;
            census->mean[role] += rate / (double) count;
            census->max[role] = MAX_OF (rate, census->max[role]);
            all += rate;
        }
        census->mean_all += all / (double) count;
        census->max_all = MAX_OF (all, census->max_all);
        census->min_all = i == 0 || all < census->min_all ? all : census->min_all;
    }
}

/*  The machines and the network are those of a trial, without faults. */
static sim_t *s_new (const settings_t *own, uint32_t nodes)
{
    const scenario_t plan = {.seed = 1,
                             .own = own,
                             .prepared = true,
                             .settings = own[0],
                             .nodes_count = nodes,
                             .first_count = nodes,
                             .link_delay_us = TRIAL_LINK_MIN_US,
                             .link_jitter_us = TRIAL_LINK_MAX_US - TRIAL_LINK_MIN_US,
                             .flush_us = TRIAL_FLUSH_MAX_US,
                             .mailbox_count = UINT32_MAX,
                             .batch_count = 64,
                             .keep_timers = true};
    sim_t *sim = sim_new_planned (&plan, false);
    sim->trace.muted = true;
    return sim;
}

census_t census_take (uint32_t nodes, uint32_t repair_s)
{
    config_t *config = s_load ();
    if (repair_s > 0)
        config->settings.repair_s = repair_s;
    census_t census = {.repair_s = config->settings.repair_s};
    census.rest_s = census.repair_s + (census.repair_s + 9) / 10;
    s_require (nodes >= config->settings.n && nodes <= LIMIT_MEMBERS_COUNT,
               "too few or too many nodes");
    settings_t *own = memory_new (nodes, sizeof *own);
    for (unsigned i = 0; i < nodes; i++) {
        own[i] = config->settings;
        s_name (&own[i], i);
    }
    sim_t *sim = s_new (own, nodes);
    harness_t harness = {.observers = *sim->observers, .usual = sim->observers};
    harness.observers.act = s_act;
    harness.observers.taken = s_taken;
    harness.observers.answered = s_answered;
    sim->observers = &harness.observers;
    claim_t *claim = claim_new (own->partitions, own->n);
    harness.rows.members = s_members (sim);
    harness.rows.slots = s_slots (own, claim, &harness.rows.members);
    s_start (sim, claim);
    s_ask (sim, OP_PUT);
    s_ask (sim, OP_GET);
    s_rest (sim, &census);
    for (size_t i = 0; i < nodes; i++)
        s_gossip (sim, i)->placement.claims[0] = NULL;
    claim_destroy (&claim);
    sim_destroy (&sim);
    free (harness.rows.members.items);
    free (harness.rows.slots.items);
    free (own);
    config_destroy (&config);
    return census;
}
