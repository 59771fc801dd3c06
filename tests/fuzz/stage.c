/*  stage.c - see stage.h. */
#include "stage.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/hash.h"
#include "core/ring.h"
#include "feed.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/request.h"
#include "messages/skim.h"
#include "rings.h"
#include "store/memory/memory_store.h"
#include "store/record.h"

#define EVENTS_MAX 200u
#define EFFECTS_MAX 70000u /* of one step; a snapshot for each role is far below */
#define MAIL_MAX 64u
#define RUN_STEPS 24u
#define CLIENTS_MAX EVENTS_MAX
#define REPLICAS 3u
/* The time for a stopped node to send all pending replies. */
constexpr uint64_t PATIENCE_US = 26'000'000;
#define TICKS_MAX 20000u

/*  A message on its way: to the role under test, or to a replica. */
typedef struct {
    size_t to; /* 0: the role; else the node whose replica it is for */
    message_t *message;
} mail_t;

typedef struct {
    const role_t *role;
    void *core;
    feed_t feed;
    settings_t settings;
    char seeds[2][LIMIT_ENDPOINT_BYTES + 1];
    effects_t effects;
    uint64_t now_us;
    uint64_t wall_ms;
    uint64_t wake_us;
    uint64_t sequence; /* of snapshots */
    size_t members;
    bool halted;
    bool stopped;
    bool damaged;                  /* something on disk was overwritten, or its disk fails */
    store_t *stores[REPLICAS + 1]; /* by node */
    void *replicas[REPLICAS + 1];  /* of the role under test there is none: its own is `core` */
    mail_t mail[MAIL_MAX];
    size_t mail_count;
    bool owed[CLIENTS_MAX]; /* by request: its answer */
    size_t clients_count;
} stage_t;

static void s_must (bool condition, const char *what)
{
    if (condition)
        return;
    fprintf (stderr, "trap: %s\n", what);
    abort ();
}

/* ---- mail ---- */

static void s_post (stage_t *self, size_t to, message_t **message_p)
{
    message_t *message = *message_p;
    *message_p = NULL;
    if (self->mail_count == MAIL_MAX)
        message_destroy (&message);
    else
        self->mail[self->mail_count++] = (mail_t){.to = to, .message = message};
}

/* ---- effects of the role under test and of the replicas ---- */

/*  The event on the monitor stream is MessagePack. */
static void s_check_notice (const publish_t *notice)
{
    s_must (notice->event.size > 0 &&
                skim_check (notice->event, LIMIT_NESTING_DEPTH, LIMIT_REQUEST_ITEMS) == NULL,
            "an event that is not MessagePack");
}

static void s_synced (stage_t *self, size_t node, uint64_t sequence)
{
    message_t *message = message_new (MESSAGE_synced);
    message->from.role = ROLE_SYNCER;
    message->synced.sequence = sequence;
    (void) store_flush (self->stores[node]);
    s_post (self, self->role == &replica_role && node == 1 ? 0 : node, &message);
}

/*  Node `node` sends; 1 is the one with the role under test. */
static void s_send (stage_t *self, size_t node, role_id_t from, effect_t *effect)
{
    message_t *message = effect->message;
    size_t to = effect->endpoint.size > 0 ? 9 : effect->to.node ? effect->to.node : node;
    effect->message = NULL;
    message->from = (address_t){.node = to == node ? 0 : node, .role = from};
    message->origin = (origin_t){.cluster = 99, .nonce = 1000 + node};
    message->origin.clock_ms = self->now_us / 1000;
    if (to != node) {
        s_must (message->type <= MESSAGE_TRAVELS_LAST, "a message that may not leave the node");
        message_t *frame = feed_frame (message, effect->to.role);
        s_must (frame != NULL, "a message that does not encode");
        message_destroy (&message);
        message = frame;
    }
    if (message->type == MESSAGE_publish)
        s_check_notice (&message->publish);
    if (node == 1 && message->type != MESSAGE_publish)
        feed_learn (&self->feed, message_schema (message->type), message_record (message));
    if (message->type == MESSAGE_sync && to == node)
        s_synced (self, node, message->sync.sequence);
    else if (to == 1 && effect->to.role == self->role->id && effect->endpoint.size == 0)
        s_post (self, 0, &message);
    else if (effect->to.role == ROLE_REPLICA && to <= REPLICAS && self->replicas[to] != NULL)
        s_post (self, to, &message);
    message_destroy (&message);
}

static void s_replied (stage_t *self, const effect_t *effect)
{
    error_reply_t head;
    s_must (codec_decode (&error_reply_schema, effect->frame, &head, NULL) == 0, "no reply");
    s_must (HAS (error_reply, &head, status), "a reply without a status");
    codec_clear (&error_reply_schema, &head);
    s_must (effect->substitute.size == 0 ||
                codec_decode (&error_reply_schema, effect->substitute, &head, NULL) == 0,
            "no reply for one that reads too little");
    codec_clear (&error_reply_schema, &head);
    get_reply_t got;
    if (codec_decode (&get_reply_schema, effect->frame, &got, NULL) == 0) {
        feed_learn_blob (&self->feed, got.context);
        codec_clear (&get_reply_schema, &got);
    }
    uint32_t number;
    s_must (effect->client.size == sizeof number, "a client that is none");
    memcpy (&number, effect->client.data, sizeof number);
    s_must (number < self->clients_count && self->owed[number], "a second reply");
    self->owed[number] = false;
}

static void s_halted (stage_t *self, const effect_t *effect)
{
    s_must (effect->text != NULL && effect->text[0] != '\0', "an end without a sentence");
    s_must (self->damaged || self->role->id == ROLE_GOSSIP, effect->text);
    self->halted = true;
}

/*  Carries out the effects of a role of `node`. */
static void s_carry_out (stage_t *self, size_t node, role_id_t from, effects_t *effects)
{
    s_must (effects->lost == 0 && effects->count <= EFFECTS_MAX, "too many effects");
    for (size_t i = 0; i < effects->count; i++) {
        effect_t *effect = &effects->items[i];
        if (effect->kind == EFFECT_SEND)
            s_send (self, node, from, effect);
        else if (effect->kind == EFFECT_REPLY)
            s_replied (self, effect);
        else if (node == 1 && from == self->role->id &&
                 (effect->kind == EFFECT_HALT || effect->kind == EFFECT_ASIDE))
            s_halted (self, effect);
    }
    effects_reset (effects);
}

static void s_step (stage_t *self, event_t event)
{
    event.now_us = self->now_us;
    event.wall_ms = self->wall_ms;
    effects_reset (&self->effects);
    self->role->step (self->core, &event, &self->effects);
    self->wake_us = self->effects.wake_us;
    s_carry_out (self, 1, self->role->id, &self->effects);
}

static void s_step_replica (stage_t *self, size_t node, message_t *message)
{
    effects_t effects;
    effects_init (&effects);
    event_t event = {.kind = message ? EVENT_MESSAGE : EVENT_TICK,
                     .message = message,
                     .now_us = self->now_us,
                     .wall_ms = self->wall_ms};
    replica_role.step (self->replicas[node], &event, &effects);
    bool wakes = message != NULL && effects.wake_us <= self->now_us;
    s_carry_out (self, node, ROLE_REPLICA, &effects);
    event.message = NULL;
    if (wakes) { /* lets the backlog run */
        event.kind = EVENT_TICK;
        replica_role.step (self->replicas[node], &event, &effects);
        s_carry_out (self, node, ROLE_REPLICA, &effects);
    }
    event.kind = EVENT_DRAINED;
    replica_role.step (self->replicas[node], &event, &effects);
    s_carry_out (self, node, ROLE_REPLICA, &effects);
    effects_clear (&effects);
}

/*  The letter at a place arrives; `again`: and stays on its way. */
static void s_deliver (stage_t *self, size_t place, bool again)
{
    mail_t mail = self->mail[place];
    if (again)
        mail.message = message_copy (mail.message);
    else {
        self->mail_count--;
        memmove (&self->mail[place], &self->mail[place + 1],
                 (self->mail_count - place) * sizeof *self->mail);
    }
    if (mail.to == 0)
        s_step (self, (event_t){.kind = EVENT_MESSAGE, .message = mail.message});
    else
        s_step_replica (self, mail.to, mail.message);
    message_destroy (&mail.message);
}

static void s_deliver_all (stage_t *self, size_t max)
{
    for (size_t i = 0; i < max && self->mail_count > 0 && !self->halted; i++)
        s_deliver (self, 0, false);
}

/* ---- rings ---- */

/*  The role and the replicas get a ring. */
static void s_tell_ring (stage_t *self, bool wild)
{
    message_t *message = message_new (MESSAGE_snapshot);
    message->from.role = ROLE_GOSSIP;
    rings_fill (&self->feed, &self->settings, self->members, wild, &message->snapshot);
    message->snapshot.sequence = ++self->sequence;
    for (size_t node = 1; node <= REPLICAS; node++) {
        if (self->replicas[node] == NULL)
            continue;
        message_t *copy = message_copy (message);
        copy->snapshot.identity.node = node;
        s_step_replica (self, node, copy);
        message_destroy (&copy);
    }
    if (self->role->id != ROLE_GOSSIP) /* gossip sends this, and does not receive it */
        s_step (self, (event_t){.kind = EVENT_MESSAGE, .message = message});
    message_destroy (&message);
}

static void s_tell_peers (stage_t *self, bool wild)
{
    message_t *message = message_new (MESSAGE_peers);
    message->from.role = ROLE_GOSSIP;
    peer_status_list_t *peers = &message->peers.peers;
    peers->items = memory_new (self->members, sizeof (peer_status_t));
    for (size_t node = 2; node <= self->members; node++)
        peers->items[peers->count++] =
            (peer_status_t){.node = node,
                            .reachable = !wild || feed_byte (&self->feed) % 2,
                            .stamp = {.nonce = 1000 + node, .clock_ms = self->now_us / 1000}};
    for (size_t node = 1; node <= REPLICAS; node++)
        if (self->replicas[node] != NULL)
            s_step_replica (self, node, message);
    if (self->role->id != ROLE_GOSSIP)
        s_step (self, (event_t){.kind = EVENT_MESSAGE, .message = message});
    message_destroy (&message);
}

/* ---- events ---- */

/*  A message as a frame from another node brings it, to the role or to a replica. */
static void s_foreign (stage_t *self)
{
    message_type_t type = feed_type (&self->feed, self->role->id);
    message_t *message = message_new (type);
    message->from.node = 2 + feed_byte (&self->feed) % 4;
    message->from.role = (role_id_t) (feed_byte (&self->feed) % ROLE_COUNT);
    message->origin.cluster = feed_byte (&self->feed) % 16 ? 99 : 0;
    message->origin.nonce = 1000 + message->from.node + (feed_byte (&self->feed) % 16 == 0);
    message->origin.clock_ms = self->now_us / 1000;
    feed_fill (&self->feed, message_schema (type), message_record (message));
    message_t *arrived = feed_frame (message, self->role->id);
    message_destroy (&message);
    if (arrived != NULL)
        s_step (self, (event_t){.kind = EVENT_MESSAGE, .message = arrived});
    message_destroy (&arrived);
}

/*  Delivers a message from a local role, within its schema's bounds. Gossip's snapshots and its
 *  exclusive requests to the replica are never made up. */
static void s_local (stage_t *self)
{
    message_type_t type = (message_type_t) (feed_byte (&self->feed) % MESSAGE_COUNT);
    if (type == MESSAGE_snapshot || type == MESSAGE_load_rows_reply ||
        type == MESSAGE_persist_rows || type == MESSAGE_persist_rows_reply)
        return;
    message_t *message = message_new (type);
    message->from.role = (role_id_t) (feed_byte (&self->feed) % ROLE_COUNT);
    feed_fill (&self->feed, message_schema (type), message_record (message));
    if (type == MESSAGE_delegated_reply) { /* the timeline has checked that they are MessagePack */
        bytes_clear (&message->delegated_reply.events);
        message->delegated_reply.events = bytes_text ("\x90");
    }
    s_step (self, (event_t){.kind = EVENT_MESSAGE, .message = message});
    message_destroy (&message);
}

static void s_request (stage_t *self)
{
    if (self->role->id != ROLE_COORDINATOR || self->clients_count == CLIENTS_MAX || self->stopped)
        return;
    uint32_t number = (uint32_t) self->clients_count++;
    self->owed[number] = true;
    request_t request = {0};
    feed_fill (&self->feed, &request_schema, &request);
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    event_t event = {.kind = EVENT_REQUEST, .client = bytes_view (&number, sizeof number)};
    uint8_t choice = feed_byte (&self->feed);
    if (codec_encode (&request_schema, &request, &buffer) != 0 || choice < 8)
        event.frame = bytes_view (self->feed.data + self->feed.at,
                                  self->feed.size - self->feed.at); /* anything */
    else
        event.frame = buffer_view (&buffer);
    if (choice == 8) {
        event.kind = EVENT_GARBAGE;
        event.text = "two frames are no request";
    }
    event.has_unread_replies = choice == 9;
    s_step (self, event);
    buffer_clear (&buffer);
    codec_clear (&request_schema, &request);
}

static void s_tick (stage_t *self)
{
    uint8_t choice = feed_byte (&self->feed);
    uint64_t wait_us = choice < 64 ? 1000u * choice : choice < 128 ? 1000000u : 0;
    if (choice >= 248)
        wait_us = 40000000;
    if (wait_us == 0 && self->wake_us != UINT64_MAX && self->wake_us > self->now_us)
        wait_us = self->wake_us - self->now_us;
    self->now_us += MIN_OF (wait_us, 60000000);
    self->wall_ms += choice == 247 ? (uint64_t) -3600000 : wait_us / 1000;
    self->feed.clock_ms = self->now_us / 1000;
    s_step (self, (event_t){.kind = EVENT_TICK});
    for (size_t node = 1; node <= REPLICAS; node++)
        if (self->replicas[node] != NULL)
            s_step_replica (self, node, NULL);
}

/*  One replica gets a state that the others may not have. */
static void s_scatter (stage_t *self)
{
    size_t node = 1 + feed_byte (&self->feed) % REPLICAS;
    message_t *message = message_new (MESSAGE_replicate);
    message->from.role = ROLE_HANDOFF;
    feed_fill (&self->feed, &replicate_schema, &message->replicate);
    uint32_t partition =
        ring_partition (self->settings.partitions, hash_bytes (message->replicate.key));
    if (feed_byte (&self->feed) % 8 !=
        0) { /* as an owner, which it is unless the ring is another */
        message->replicate.slot =
            (uint8_t) ((node + 2 * self->members - 1 - partition % self->members) % self->members) %
            LIMIT_N;
        message->replicate.hint = false;
    }
    message->replicate.stamp = (stamp_t){0};
    message->replicate.versions.count = 0;
    if (self->replicas[node] != NULL)
        s_step_replica (self, node, message);
    else
        s_step (self, (event_t){.kind = EVENT_MESSAGE, .message = message});
    message_destroy (&message);
}

/*  Corrupts a record of this node, or makes its commit fail. */
static void s_damage (stage_t *self)
{
    store_t *store = self->stores[1];
    uint8_t data[RECORD_KEY_BYTES];
    uint8_t junk[64];
    bytes_t key = feed_key (&self->feed);
    uint8_t choice = feed_byte (&self->feed);
    self->damaged = true;
    if (choice < 8)
        memory_store_fail_commit (store);
    for (size_t i = 0; i < sizeof junk; i++)
        junk[i] = feed_byte (&self->feed);
    if (choice < 8)
        return;
    uint64_t hash = hash_bytes (key);
    uint32_t partition = ring_partition (self->settings.partitions, hash);
    bytes_t place = record_key (data, partition, hash, key);
    (void) store_put (store, STORE_DATA, place, bytes_view (junk, choice % sizeof junk));
}

/*  Advances time to each timer, and delivers all messages. */
static void s_run (stage_t *self)
{
    uint64_t end_us = self->now_us + 200000u * (uint64_t) feed_byte (&self->feed);
    for (size_t i = 0; i < RUN_STEPS && !self->halted && self->now_us <= end_us; i++) {
        s_deliver_all (self, MAIL_MAX);
        if (self->halted)
            return;
        s_step (self, (event_t){.kind = EVENT_DRAINED});
        if (self->mail_count > 0)
            continue;
        uint64_t wake_us = MIN_OF (self->wake_us, end_us);
        self->now_us = wake_us > self->now_us ? wake_us : self->now_us + 1000;
        self->feed.clock_ms = self->now_us / 1000;
        s_step (self, (event_t){.kind = EVENT_TICK});
        if (i % 8 == 0)
            s_tell_peers (self, false);
    }
}

static void s_event (stage_t *self)
{
    uint8_t choice = feed_byte (&self->feed) % 32;
    if (choice < 8 && self->mail_count > 0)
        s_deliver (self, feed_byte (&self->feed) % self->mail_count, choice == 0);
    else if (choice < 8)
        s_step (self, (event_t){.kind = EVENT_DRAINED});
    else if (choice < 11)
        s_foreign (self);
    else if (choice < 16)
        s_request (self);
    else if (choice < 20)
        s_tick (self);
    else if (choice < 22)
        s_step (self, (event_t){.kind = EVENT_DRAINED});
    else if (choice < 25)
        s_scatter (self);
    else if (choice == 25)
        s_tell_ring (self, true);
    else if (choice == 26)
        s_tell_peers (self, true);
    else if (choice == 27)
        s_local (self);
    else if (choice == 28)
        s_step (self, (event_t){.kind = EVENT_GARBAGE, .text = "no message"});
    else if (choice == 29)
        s_damage (self);
    else if (choice == 30)
        s_deliver_all (self, 32);
    else
        s_run (self);
}

/* ---- life ---- */

static void s_settle (stage_t *self)
{
    feed_t *feed = &self->feed;
    uint8_t choice = feed_byte (feed);
    settings_t *settings = &self->settings;
    *settings = (settings_t){.name = "node1",
                             .weight = 1,
                             .client = "tcp://10.0.0.1:7101",
                             .peer = "tcp://10.0.0.1:7102",
                             .gossip = "tcp://10.0.0.1:7103",
                             .cluster = "demo",
                             .seeds = self->seeds,
                             .timeout_ms = 1000,
                             .sync_ms = 100,
                             .value_bytes = 1024,
                             .siblings_count = 4,
                             .hints_bytes = 4096,
                             .in_flight_count = 8,
                             .grace_s = 60,
                             .repair_s = 10,
                             .monitor_ms = 1000};
    memcpy (self->seeds[0], "tcp://10.0.0.2:7103", 20);
    memcpy (self->seeds[1], "tcp://10.0.0.1:7103", 20);
    settings->seeds_count = choice % 3;
    settings->partitions = choice & 4 ? 4 : choice & 8 ? 16 : 1;
    settings->n = 1 + feed_byte (feed) % 3;
    settings->r = settings->w = (uint8_t) (settings->n / 2 + 1);
    settings->durability = choice & 16 ? DURABILITY_BATCH : DURABILITY_PERIODIC;
    settings->policy = choice & 64 ? POLICY_LAST_WRITE_WINS : POLICY_SIBLINGS;
    self->members = 1 + feed_byte (feed) % 4;
    self->feed.partitions = settings->partitions;
    self->feed.n = settings->n;
    self->now_us = 5000 * (uint64_t) 1000000;
    self->feed.clock_ms = self->now_us / 1000;
    self->wall_ms = 1700000000000;
}

static void *s_create (stage_t *self, const role_t *role, size_t node)
{
    setup_t setup = {.settings = &self->settings,
                     .nonce = node == 1 ? FEED_NONCE : 1000 + node,
                     .version = "fuzz",
                     .unclean = feed_byte (&self->feed) % 4 == 0};
    if (role->id == ROLE_REPLICA)
        setup.store = self->stores[node];
    rng_seed (&setup.rng, node);
    return role->create (&setup);
}

/*  Sometimes the folder of this node has a cluster in it already. */
static void s_furnish (stage_t *self)
{
    if (feed_byte (&self->feed) % 2 == 0)
        return;
    message_t *message = message_new (MESSAGE_persist_rows);
    message_t *snapshot = message_new (MESSAGE_snapshot);
    snapshot_t *ring = &snapshot->snapshot;
    rings_fill (&self->feed, &self->settings, self->members, true, ring);
    message->from.role = ROLE_GOSSIP;
    codec_copy (&identity_schema, &ring->identity, &message->persist_rows.identity);
    message->persist_rows.members = ring->members;
    message->persist_rows.slots = ring->slots;
    ring->members = (member_list_t){0};
    ring->slots = (slot_list_t){0};
    if (self->replicas[1] != NULL)
        s_step_replica (self, 1, message);
    message_destroy (&message);
    message_destroy (&snapshot);
}

static void s_begin (stage_t *self, const role_t *role)
{
    self->role = role;
    effects_init (&self->effects);
    for (size_t node = 1; node <= REPLICAS; node++) {
        self->stores[node] = memory_store_new (self->settings.durability);
        if (node > 1 || role->id != ROLE_REPLICA)
            self->replicas[node] = s_create (self, &replica_role, node);
    }
    self->core = s_create (self, role, 1);
    if (role->id == ROLE_GOSSIP)
        s_furnish (self);
    s_step (self, (event_t){.kind = EVENT_START});
    for (size_t node = 1; node <= REPLICAS; node++)
        if (self->replicas[node] != NULL)
            s_step_replica (self, node, NULL);
    if (feed_byte (&self->feed) % 16 != 0) {
        s_tell_ring (self, false);
        s_tell_peers (self, false);
    }
    s_deliver_all (self, 32);
}

/*  A stopped node sends its pending replies, and sleeps no longer than that takes. */
static void s_end (stage_t *self)
{
    self->stopped = true;
    if (!self->halted)
        s_step (self, (event_t){.kind = EVENT_STOP});
    uint64_t end_us = self->now_us + PATIENCE_US;
    for (size_t i = 0; i < TICKS_MAX && self->now_us < end_us && !self->halted; i++) {
        if (self->role->busy == NULL || !self->role->busy (self->core))
            break;
        if (self->mail_count > 0) {
            s_deliver_all (self, MAIL_MAX);
            continue;
        }
        s_must (self->wake_us != UINT64_MAX || self->role->id != ROLE_COORDINATOR,
                "it owes an answer and sleeps for ever");
        if (self->wake_us > self->now_us)
            self->now_us = MIN_OF (self->wake_us, end_us);
        self->now_us++;
        s_step (self, (event_t){.kind = EVENT_TICK});
        if (!self->halted)
            s_step (self, (event_t){.kind = EVENT_DRAINED});
    }
    if (self->halted || self->role->id != ROLE_COORDINATOR)
        return;
    for (size_t i = 0; i < self->clients_count; i++)
        s_must (!self->owed[i], "a request without a reply");
    s_must (!self->role->busy (self->core), "it is busy for ever");
}

static void s_clear (stage_t *self)
{
    self->role->destroy (&self->core);
    for (size_t node = 1; node <= REPLICAS; node++) {
        replica_role.destroy (&self->replicas[node]);
        store_destroy (&self->stores[node]);
    }
    while (self->mail_count > 0)
        message_destroy (&self->mail[--self->mail_count].message);
    effects_clear (&self->effects);
    feed_clear (&self->feed);
}

int stage_run (const role_t *role, const uint8_t *data, size_t size)
{
    stage_t *self = memory_new (1, sizeof *self);
    feed_init (&self->feed, data, size);
    s_settle (self);
    s_begin (self, role);
    for (size_t i = 0; i < EVENTS_MAX && !self->halted && !feed_over (&self->feed); i++)
        s_event (self);
    s_end (self);
    s_clear (self);
    free (self);
    return 0;
}
