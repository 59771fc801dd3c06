/*  crowd.c - see crowd.h. */
#include "crowd.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "core/capabilities.h"
#include "tests/core/claim_target.h"
#include "actors/gossip/gossip_state.h"
#include "core/ring.h"
#include "messages/memory.h"
#include "messages/minmax.h"

#define N 3u
constexpr uint64_t SECOND_US = 1'000'000;
#define CLUSTER 0xc0ffee
constexpr uint64_t LINK_US = 1'000;  /* a frame takes so long, or up to twice that */
constexpr uint64_t LOCAL_US = 100;   /* from role to role */
constexpr uint64_t FLUSH_US = 2'000; /* to the disk */
#define ID_SHIFT 48 /* the id of a first node is its number + 1, shifted: it is found by its id */
#define TIMED 31u   /* of so many steps one is timed */
/* The first nodes start within that time, so that they do not beat as one. */
constexpr uint64_t START_US = 1'000'000;

static void s_die (const char *what)
{
    fprintf (stderr, "bench-gossip: %s\n", what);
    exit (1);
}

/* ---- who is where ---- */

static face_t *s_by_id (crowd_t *self, uint64_t id)
{
    size_t index = (size_t) (id >> ID_SHIFT);
    if (index > 0 && index <= self->first && id == (uint64_t) index << ID_SHIFT)
        return &self->nodes[index - 1];
    for (size_t i = self->first; i < self->count; i++)
        if (self->nodes[i].id == id)
            return &self->nodes[i];
    return NULL;
}

static void s_endpoint (char *text, size_t index, unsigned port)
{
    snprintf (text, LIMIT_ENDPOINT_BYTES, "tcp://10.77.%u.%u:%u", (unsigned) index / 250,
              (unsigned) index % 250, port);
}

static face_t *s_by_endpoint (crowd_t *self, bytes_t endpoint)
{
    char text[LIMIT_ENDPOINT_BYTES + 1] = "";
    if (endpoint.size < sizeof "tcp://10.77." || endpoint.size > LIMIT_ENDPOINT_BYTES)
        return NULL;
    memcpy (text, endpoint.data, endpoint.size);
    char *end;
    size_t index = 250 * strtoul (text + strlen ("tcp://10.77."), &end, 10);
    index += strtoul (end + 1, NULL, 10);
    return index < self->count ? &self->nodes[index] : NULL;
}

static void s_configure (face_t *node, size_t index, uint32_t partitions)
{
    settings_t *settings = &node->settings;
    *settings = (settings_t){.weight = 1,
                             .cluster = "crowd",
                             .seeds = node->seeds,
                             .seeds_count = 1,
                             .partitions = partitions,
                             .n = N,
                             .r = 2,
                             .w = 2,
                             .timeout_ms = 1000};
    node->index = index;
    node->nonce = 1000 + index;
    node->alarm_us = UINT64_MAX;
    snprintf (settings->name, sizeof settings->name, "node%zu", index + 1);
    snprintf (settings->zone, sizeof settings->zone, "zone%zu", index % 5 + 1);
    s_endpoint (settings->client, index, 7301);
    s_endpoint (settings->peer, index, 7302);
    s_endpoint (settings->gossip, index, 7303);
    s_endpoint (node->seeds[0], 0, 7303);
}

member_list_t crowd_members (const face_t *nodes, size_t count)
{
    member_list_t list = {.items = memory_new (count, sizeof (member_t)), .count = count};
    for (size_t i = 0; i < count; i++) {
        const settings_t *settings = &nodes[i].settings;
        list.items[i] = (member_t){
            .node = (uint64_t) (i + 1) << ID_SHIFT,
            .name = bytes_text (settings->name),
            .client = bytes_text (settings->client),
            .peer = bytes_text (settings->peer),
            .gossip = bytes_text (settings->gossip),
            .zone = bytes_text (settings->zone),
            .weight = settings->weight,
            .state = MEMBER_UP,
            .version = 1,
            .joined = i + 1,
            .capabilities = CAPABILITIES_KNOWN,
            .boots = 2, /* as the node will write it that opens its folder for the second time */
            .nonce = nodes[i].nonce};
    }
    return list;
}

/* ---- the queue ---- */

static void s_post (crowd_t *self, size_t to, uint64_t life, uint64_t delay_us, letter_t *letter)
{
    queue_push (&self->queue, (action_t){.at_us = self->now_us + delay_us,
                                         .kind = ACTION_ARRIVE,
                                         .who = (uint32_t) to,
                                         .life = life,
                                         .letter = letter});
}

/*  A message of a role of the node to its gossip. Takes it. */
static void s_post_here (crowd_t *self, face_t *node, role_id_t from, uint64_t delay_us,
                         message_t *message)
{
    message->from = (address_t){.role = from};
    letter_t *letter = letter_new (ROLE_GOSSIP);
    letter->message = message;
    s_post (self, node->index, node->life, delay_us, letter);
}

static void s_send (crowd_t *self, face_t *node, effect_t *effect)
{
    message_t *message = effect->message;
    face_t *to = effect->endpoint.size > 0 ? s_by_endpoint (self, effect->endpoint)
                                           : s_by_id (self, effect->to.node);
    message->from = (address_t){.node = node->id, .role = ROLE_GOSSIP};
    message->origin =
        (origin_t){.cluster = node->cluster, .nonce = node->nonce, .clock_ms = self->now_us / 1000};
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_GOSSIP_FRAME_BYTES);
    if (message_encode (message, ROLE_GOSSIP, &buffer) != 0)
        s_die ("a frame is larger than gossip may send");
    letter_t *letter = letter_new (ROLE_GOSSIP);
    letter->frame = buffer_take (&buffer);
    node->frames++;
    self->counts.frames++;
    self->counts.bytes += letter->frame.size;
    self->counts.bytes_by_type[message->type] += letter->frame.size;
    uint64_t delay_us = LINK_US + self->frame_us;
    if (message->type == MESSAGE_probe_reply)
        delay_us += self->answer_us + node->answer_us;
    if (to == NULL)
        letter_destroy (&letter);
    else
        s_post (self, to->index, 0, delay_us + rng_below (&self->rng, LINK_US), letter);
}

/* ---- the other roles of a node, as toys ---- */

static const member_t *s_row (const member_list_t *members, uint64_t node)
{
    for (size_t min = 0, max = members->count; min < max;) {
        size_t middle = (min + max) / 2;
        if (members->items[middle].node == node)
            return &members->items[middle];
        if (members->items[middle].node < node)
            min = middle + 1;
        else
            max = middle;
    }
    return NULL;
}

static void s_look (crowd_t *self, face_t *node, const snapshot_t *snapshot)
{
    node->id = snapshot->identity.node;
    node->cluster = snapshot->identity.cluster;
    node->version = snapshot->version;
    node->settled = snapshot->settled;
    const member_t *row =
        self->sought != 0 && !node->knows ? s_row (&snapshot->members, self->sought) : NULL;
    if (row == NULL || row->version < self->min)
        return;
    node->knows = true;
    if (self->knowing++ == 0)
        self->sought_us = self->now_us;
}

static void s_keep (message_t **place, effect_t *effect)
{
    message_destroy (place);
    *place = effect->message;
    effect->message = NULL;
}

static void s_persist (crowd_t *self, face_t *node, const persist_rows_t *persist)
{
    message_t *reply = message_new (MESSAGE_persist_rows_reply);
    reply->persist_rows_reply.request = persist->request;
    codec_copy (&persist_rows_reply_schema,
                &(persist_rows_reply_t){.empty_moves = persist->empty_moves},
                &reply->persist_rows_reply);
    reply->persist_rows_reply.request = persist->request;
    s_post_here (self, node, ROLE_REPLICA, FLUSH_US, reply);
}

/*  A message to a role of the same node. */
static void s_take_here (crowd_t *self, face_t *node, effect_t *effect)
{
    const message_t *message = effect->message;
    if (message->type == MESSAGE_persist_rows)
        s_persist (self, node, &message->persist_rows);
    else if (message->type == MESSAGE_store_stats) {
        message_t *reply = message_new (MESSAGE_store_stats_reply);
        reply->store_stats_reply.request = message->store_stats.request;
        s_post_here (self, node, ROLE_REPLICA, LOCAL_US, reply);
    } else if (message->type == MESSAGE_load_rows && node->index >= self->first)
        s_post_here (self, node, ROLE_REPLICA, LOCAL_US, message_new (MESSAGE_load_rows_reply));
    else if (message->type == MESSAGE_snapshot) {
        message_t *seen = message_new (MESSAGE_snapshot_ack);
        seen->snapshot_ack.sequence = message->snapshot.sequence;
        s_post_here (self, node, effect->to.role, LOCAL_US, seen);
        s_look (self, node, &message->snapshot);
        if (node->index == self->kept && effect->to.role == ROLE_REPLICA)
            s_keep (&self->ring, effect);
    } else if (message->type == MESSAGE_peers && node->index == self->kept)
        s_keep (&self->peers, effect);
}

/* ---- steps ---- */

static uint64_t s_clock_ns (void)
{
    struct timespec now;
    clock_gettime (CLOCK_THREAD_CPUTIME_ID, &now);
    return (uint64_t) now.tv_sec * 1000000000 + (uint64_t) now.tv_nsec;
}

static void s_carry_out (crowd_t *self, face_t *node, effect_t *effect)
{
    if (effect->kind == EFFECT_SEND && effect->to.node == 0 && effect->endpoint.size == 0)
        s_take_here (self, node, effect);
    else if (effect->kind == EFFECT_SEND)
        s_send (self, node, effect);
    else if (effect->kind == EFFECT_HALT || effect->kind == EFFECT_ASIDE)
        s_die (effect->text);
}

/*  Lends the shared claim to a first node, or takes it back. */
static void s_swap_claim (crowd_t *self, face_t *node)
{
    gossip_t *gossip = node->core;
    if (node->index >= self->first)
        return;
    claim_t *own = gossip->placement.claims[0];
    gossip->placement.claims[0] = self->claim;
    self->claim = own;
}

static void s_step (crowd_t *self, face_t *node, event_t event)
{
    event.now_us = self->now_us;
    event.wall_ms = self->now_us / 1000;
    bool timed = self->counts.steps++ % TIMED == 0;
    uint64_t before_ns = timed ? s_clock_ns () : 0;
    s_swap_claim (self, node);
    gossip_role.step (node->core, &event, &self->effects);
    s_swap_claim (self, node);
    self->counts.step_ns += timed ? s_clock_ns () - before_ns : 0;
    self->counts.timed += timed;
    uint64_t wake_us = self->effects.wake_us;
    for (size_t i = 0; i < self->effects.count; i++)
        s_carry_out (self, node, &self->effects.items[i]);
    effects_reset (&self->effects);
    if (wake_us >= node->alarm_us)
        return;
    node->alarm_us = wake_us > self->now_us ? wake_us : self->now_us + 1;
    if (self->stall_us > 0)
        node->alarm_us += rng_below (&self->rng, self->stall_us);
    queue_push (&self->queue, (action_t){.at_us = node->alarm_us,
                                         .kind = ACTION_TICK,
                                         .who = (uint32_t) node->index,
                                         .life = node->life});
}

static void s_start (crowd_t *self, face_t *node)
{
    setup_t setup = {.settings = &node->settings, .nonce = node->nonce, .version = "bench"};
    rng_seed (&setup.rng, rng_next (&self->rng));
    node->core = gossip_role.create (&setup);
    node->life++;
    node->alarm_us = UINT64_MAX;
    s_step (self, node, (event_t){.kind = EVENT_START});
    s_post_here (self, node, ROLE_COORDINATOR, 0, message_new (MESSAGE_path_report));
}

static void s_arrive (crowd_t *self, face_t *node, letter_t *letter)
{
    role_id_t to;
    const char *why = "";
    if (letter->message == NULL)
        letter->message = message_decode (&letter->frame, &to, &why);
    if (letter->message == NULL)
        s_die (why);
    s_step (self, node, (event_t){.kind = EVENT_MESSAGE, .message = letter->message});
}

static void s_do (crowd_t *self, action_t *action)
{
    face_t *node = &self->nodes[action->who];
    bool alive = node->core != NULL && (action->life == 0 || action->life == node->life);
    if (action->kind == ACTION_RESTART)
        s_start (self, node);
    else if (action->kind == ACTION_TICK && alive && node->alarm_us == action->at_us) {
        node->alarm_us = UINT64_MAX;
        s_step (self, node, (event_t){.kind = EVENT_TICK});
    } else if (action->kind == ACTION_ARRIVE && alive)
        s_arrive (self, node, action->letter);
    letter_destroy (&action->letter);
}

void crowd_pass (crowd_t *self, uint64_t us)
{
    uint64_t until_us = self->now_us + us;
    action_t action;
    while (self->queue.count > 0 && self->queue.items[0].at_us <= until_us &&
           queue_pop (&self->queue, &action)) {
        self->now_us = action.at_us;
        s_do (self, &action);
    }
    self->now_us = until_us;
}

void crowd_count_anew (crowd_t *self)
{
    self->counts = (counts_t){.since_us = self->now_us};
    for (size_t i = 0; i < self->count; i++)
        self->nodes[i].frames = 0;
}

double crowd_busiest (const crowd_t *self)
{
    uint64_t max = 0;
    for (size_t i = 0; i < self->count; i++)
        max = MAX_OF (self->nodes[i].frames, max);
    return (double) max * SECOND_US / (double) (self->now_us - self->counts.since_us);
}

void crowd_calm (crowd_t *self)
{
    crowd_pass (self, 2 * SECOND_US);
    crowd_hear_all (self);
    crowd_pass (self, 4 * SECOND_US);
}

/* ---- life ---- */

/*  Gives a node what its folder has, as its replica would. */
static void s_load (crowd_t *self, face_t *node, const member_list_t *members,
                    const slot_list_t *slots, uint64_t boots)
{
    message_t *message = message_new (MESSAGE_load_rows_reply);
    const load_rows_reply_t loaded = {.identity = {.cluster = CLUSTER,
                                                   .cluster_name = bytes_text ("crowd"),
                                                   .node = (uint64_t) (node->index + 1) << ID_SHIFT,
                                                   .node_name = bytes_text (node->settings.name),
                                                   .partitions = node->settings.partitions,
                                                   .n = N,
                                                   .boots = boots},
                                      .members = *members,
                                      .slots = *slots};
    codec_copy (&load_rows_reply_schema, &loaded, &message->load_rows_reply);
    message->from = (address_t){.role = ROLE_REPLICA};
    s_step (self, node, (event_t){.kind = EVENT_MESSAGE, .message = message});
    message_destroy (&message);
}

static slot_list_t s_slots (uint32_t partitions, const member_list_t *members)
{
    size_t places = (size_t) partitions * N;
    uint64_t *owners = memory_new (places, sizeof *owners);
    claim_target (partitions, N, members, owners);
    slot_list_t list = {.items = memory_new (places, sizeof (slot_t))};
    for (size_t i = 0; i < places; i++)
        if (owners[i] != 0)
            list.items[list.count++] = (slot_t){.partition = (uint32_t) (i / N),
                                                .slot = (uint8_t) (i % N),
                                                .version = 1,
                                                .owner = owners[i]};
    free (owners);
    return list;
}

/*  Without one confirmed node, all would wait for the last one, and then beat as one. */
static void s_confirm (gossip_t *gossip)
{
    gossip->incarnation.answered = true;
    gossip->incarnation.until_us = gossip->now_us;
}

crowd_t *crowd_new (size_t count, uint32_t partitions)
{
    crowd_t *self = memory_new (1, sizeof *self);
    self->nodes = memory_new (count + CROWD_LATE, sizeof *self->nodes);
    self->first = self->count = count;
    self->now_us = 5000000000;
    rng_seed (&self->rng, 1);
    effects_init (&self->effects);
    for (size_t i = 0; i < count + CROWD_LATE; i++)
        s_configure (&self->nodes[i], i, partitions);
    member_list_t members = crowd_members (self->nodes, count);
    slot_list_t slots = s_slots (partitions, &members);
    for (size_t i = 0; i < count; i++) {
        crowd_pass (self, START_US / count);
        s_start (self, &self->nodes[i]);
        s_load (self, &self->nodes[i], &members, &slots, 1);
        if (i == 0)
            s_confirm (self->nodes[0].core);
    }
    free (members.items);
    free (slots.items);
    return self;
}

void crowd_destroy (crowd_t **self_p)
{
    crowd_t *self = *self_p;
    if (self == NULL)
        return;
    for (size_t i = 0; i < self->count; i++)
        gossip_role.destroy (&self->nodes[i].core);
    claim_destroy (&self->claim);
    queue_clear (&self->queue);
    effects_clear (&self->effects);
    message_destroy (&self->ring);
    message_destroy (&self->peers);
    free (self->nodes);
    free (self);
    *self_p = NULL;
}

size_t crowd_join (crowd_t *self)
{
    if (self->count == self->first + CROWD_LATE)
        s_die ("there is room for no more nodes");
    size_t index = self->count++;
    s_start (self, &self->nodes[index]);
    return index;
}

void crowd_restart (crowd_t *self)
{
    face_t *node = &self->nodes[self->kept];
    message_t *ring = message_copy (self->ring);
    gossip_role.destroy (&node->core);
    node->nonce += 1000000;
    s_start (self, node);
    s_load (self, node, &ring->snapshot.members, &ring->snapshot.slots,
            s_row (&ring->snapshot.members, node->id)->boots);
    message_destroy (&ring);
}

void crowd_kill (crowd_t *self, size_t index)
{
    gossip_role.destroy (&self->nodes[index].core);
}

/* ---- what all know ---- */

bool crowd_detected (const crowd_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        const gossip_t *gossip = self->nodes[i].core;
        for (size_t k = 0; gossip != NULL && k < self->count; k++)
            if (k != i && failure_detector_reachable (&gossip->detector, self->nodes[k].id) !=
                              (self->nodes[k].core != NULL))
                return false;
    }
    return true;
}

void crowd_seek (crowd_t *self, uint64_t member, uint64_t version)
{
    self->sought = member;
    self->min = version;
    self->knowing = 0;
    for (size_t i = 0; i < self->count; i++)
        self->nodes[i].knows = false;
}

bool crowd_knows (const crowd_t *self)
{
    return self->knowing == self->count;
}

bool crowd_settled (const crowd_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        if (!self->nodes[i].settled || self->nodes[i].version != self->nodes[0].version)
            return false;
    return true;
}

void crowd_hear_all (crowd_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        gossip_t *gossip = self->nodes[i].core;
        for (size_t k = 0; k < gossip->detector.count; k++)
            failure_detector_listen (&gossip->detector, gossip->detector.items[k].node, 0);
    }
}
