/*  report.c - see report.h. */
#include "report.h"
#include "attempts.h"

#include <stdlib.h>
#include <string.h>

#include "messages/certificate.h"
#include "messages/memory.h"
#include "messages/pack.h"
#include "reply.h"
#include "plan.h"
#include "core/release.h"
#include "core/availability.h"
#include "core/wall_clocks.h"

#define PROTOCOL 1
#define PAUSABLE 3u /* kinds of background work */
#define HASH_NAME "xxh3-64"
#define SURVEY_WAIT_US 500000u  /* the wait for a survey; then the previous one is used */
#define SURVEY_AGE_US 30000000u /* the age limit of that one: the disk then counts as dead */

void report_ping (coordinator_t *self, operation_t *operation, effects_t *effects)
{
    pong_t pong = {0};
    GIVE (pong, &pong, node, bytes_text (self->settings.name));
    GIVE (pong, &pong, version, bytes_text (self->version));
    GIVE (pong, &pong, protocol, PROTOCOL);
    GIVE (pong, &pong, value_limit, self->settings.value_bytes);
    GIVE (pong, &pong, clock, self->stepped_us / 1000);
    REPLY (self, operation, pong, &pong, STATUS_OK, effects);
}

/* ---- ring ---- */

/*  A node and its place in a list, for a binary search by node. */
typedef struct {
    uint64_t node;
    size_t index;
} seat_t;

static int s_by_node (const void *a, const void *b)
{
    const seat_t *one = a, *other = b;
    return (one->node > other->node) - (one->node < other->node);
}

/*  The seat of a node among `count` that are sorted, or NULL. */
static const seat_t *s_seat (const seat_t *seats, size_t count, uint64_t node)
{
    const seat_t wanted = {.node = node};
    return bsearch (&wanted, seats, count, sizeof *seats, s_by_node);
}

/*  One entry a partition: the owners of its filled slots, as indexes into `nodes`. */
static bytes_t s_owners (const ring_t *ring, const seat_t *seats, size_t count)
{
    const charter_t *charter = ring_charter (ring);
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    pack_array (&buffer, charter->partitions);
    for (uint32_t partition = 0; partition < charter->partitions; partition++) {
        size_t indexes[LIMIT_N];
        size_t filled = 0;
        for (uint8_t slot = 0; slot < charter->n; slot++) {
            const seat_t *seat = s_seat (seats, count, ring_slot (ring, partition, slot)->owner);
            if (seat != NULL)
                indexes[filled++] = seat->index;
        }
        pack_array (&buffer, filled);
        for (size_t i = 0; i < filled; i++)
            pack_uint (&buffer, indexes[i]);
    }
    return buffer_take (&buffer);
}

/*  A member's public key as text, or empty. The caller owns it. */
static bytes_t s_key (const member_t *member)
{
    char text[CERTIFICATE_KEY_CHARS + 1];
    if (member->public_key.size != LIMIT_PUBLIC_KEY_BYTES)
        return bytes_view (NULL, 0);
    certificate_encode (member->public_key.data, text);
    return bytes_copy (text, CERTIFICATE_KEY_CHARS);
}

/*  The version of a member's program; empty if it has not reported one. */
static bytes_t s_version (const coordinator_t *self, uint64_t node)
{
    return node == ring_self (self->ring) ? bytes_text (self->version)
                                          : release_text (ring_release (self->ring, node));
}

void report_ring (coordinator_t *self, operation_t *operation, effects_t *effects)
{
    size_t count;
    const member_t *members = ring_members (self->ring, &count);
    peer_list_t peers = {.items = memory_new (count, sizeof (peer_t))};
    seat_t *seats = memory_new (count, sizeof *seats);
    for (size_t i = 0; i < count; i++) {
        if (members[i].state > MEMBER_LEAVING)
            continue;
        peer_t *peer = &peers.items[peers.count];
        GIVE (peer, peer, name, bytes_lend (members[i].name));
        GIVE (peer, peer, client, bytes_lend (members[i].client));
        GIVE (peer, peer, zone, bytes_lend (members[i].zone));
        GIVE (peer, peer, weight, members[i].weight);
        GIVE (peer, peer, state, bytes_text (member_state_name (members[i].state)));
        if (members[i].public_key.size > 0)
            GIVE (peer, peer, key, s_key (&members[i]));
        bytes_t version = s_version (self, members[i].node);
        if (version.size > 0)
            GIVE (peer, peer, version, version);
        seats[peers.count] = (seat_t){.node = members[i].node, .index = peers.count};
        peers.count++;
    }
    qsort (seats, peers.count, sizeof *seats, s_by_node);
    rings_t rings = {0};
    GIVE (rings, &rings, cluster, bytes_text (self->settings.cluster));
    GIVE (rings, &rings, version, ring_version (self->ring));
    GIVE (rings, &rings, partitions, self->settings.partitions);
    GIVE (rings, &rings, n, self->settings.n);
    GIVE (rings, &rings, r, self->settings.r);
    GIVE (rings, &rings, w, self->settings.w);
    GIVE (rings, &rings, hash, bytes_text (HASH_NAME));
    GIVE (rings, &rings, owners, s_owners (self->ring, seats, peers.count));
    GIVE (rings, &rings, nodes, peers);
    REPLY (self, operation, rings, &rings, STATUS_OK, effects);
    codec_clear (&rings_schema, &rings);
    free (seats);
}

/* ---- plan ---- */

void report_plan (coordinator_t *self, operation_t *operation, const request_t *request,
                  effects_t *effects)
{
    planned_t planned;
    char why[LIMIT_SENTENCE_BYTES];
    plan_disk_t disk = {
        .bytes = self->survey.bytes, .disk_free = self->host.disk_free, .keys = self->survey.keys};
    if (!plan_make (self->ring, request, &self->settings, disk, &planned, why, sizeof why)) {
        reply_failure (self, operation, effects, STATUS_BAD_REQUEST, "%s", why);
        return;
    }
    REPLY (self, operation, planned, &planned, STATUS_OK, effects);
    codec_clear (&planned_schema, &planned);
}

/* ---- status ---- */

/*  Whether each slot that a member could hold is held, and each of ours answers reads. */
static bool s_slots_ready (const ring_t *ring)
{
    const charter_t *charter = ring_charter (ring);
    for (uint32_t partition = 0; partition < charter->partitions; partition++) {
        bool vacant = false;
        for (uint8_t slot = 0; slot < charter->n; slot++) {
            const slot_t *row = ring_slot (ring, partition, slot);
            vacant = vacant || row->owner == 0;
            if (row->owner == ring_self (ring) && row->phase != SLOT_READY)
                return false;
        }
        if (vacant && ring_fillable (ring, partition))
            return false;
    }
    return true;
}

/*  Whether each other member has sent a message to this process, or had the time to be found
 *  down. */
static bool s_all_known (const coordinator_t *self, uint64_t now_us)
{
    size_t count;
    const member_t *members = ring_members (self->ring, &count);
    for (size_t i = 0; i < count; i++) {
        if (members[i].state <= MEMBER_LEAVING &&
            attempts_is_awaited (self, members[i].node, now_us))
            return false;
    }
    return true;
}

static bool s_ready (const coordinator_t *self, uint64_t now_us)
{
    if (self->ring == NULL || self->stopping || !ring_settled (self->ring))
        return false;
    const member_t *own = ring_member (self->ring, ring_self (self->ring));
    return own != NULL && own->state == MEMBER_UP && s_slots_ready (self->ring) &&
           s_all_known (self, now_us);
}

/*  The slots of a member. */
typedef struct {
    uint64_t slots;
    uint64_t rebuilding; /* of these */
} load_t;

/*  The load of each member, in the members' order. The caller frees the result. */
static load_t *s_loads (const ring_t *ring, const member_t *members, size_t count)
{
    seat_t *seats = memory_new (count, sizeof *seats);
    for (size_t i = 0; i < count; i++)
        seats[i] = (seat_t){.node = members[i].node, .index = i};
    qsort (seats, count, sizeof *seats, s_by_node);
    load_t *loads = memory_new (count, sizeof *loads);
    const charter_t *charter = ring_charter (ring);
    for (uint32_t partition = 0; partition < charter->partitions; partition++)
        for (uint8_t slot = 0; slot < charter->n; slot++) {
            const slot_t *row = ring_slot (ring, partition, slot);
            const seat_t *seat = s_seat (seats, count, row->owner);
            if (seat == NULL)
                continue;
            loads[seat->index].slots++;
            loads[seat->index].rebuilding += row->phase != SLOT_READY;
        }
    free (seats);
    return loads;
}

/*  Whether another member advertises the same peer endpoint. One of the two then gets no
 *  messages. */
static bool s_contested (const member_t *members, size_t count, const member_t *one)
{
    for (size_t i = 0; i < count && one->peer.size > 0; i++)
        if (members[i].node != one->node && members[i].state <= MEMBER_LEAVING &&
            bytes_equal (members[i].peer, one->peer))
            return true;
    return false;
}

static fellow_list_t s_fellows (const coordinator_t *self, uint8_t refuses)
{
    const ring_t *ring = self->ring;
    size_t count = 0;
    const member_t *members = ring ? ring_members (ring, &count) : NULL;
    load_t *loads = ring ? s_loads (ring, members, count) : NULL;
    uint64_t median_ms = ring ? wall_clocks_median_ms (ring, self->wall_ms, self->stepped_us) : 0;
    fellow_list_t fellows = {.items = memory_new (count, sizeof (fellow_t))};
    for (size_t i = 0; i < count; i++) {
        bool own = members[i].node == ring_self (ring);
        if (members[i].state > MEMBER_LEAVING && !own)
            continue; /* a former member */
        fellow_t *fellow = &fellows.items[fellows.count++];
        GIVE (fellow, fellow, name, bytes_lend (members[i].name));
        GIVE (fellow, fellow, state, bytes_text (member_state_name (members[i].state)));
        GIVE (fellow, fellow, reachable, own || members[i].reachable);
        GIVE (fellow, fellow, zone, bytes_lend (members[i].zone));
        GIVE (fellow, fellow, weight, members[i].weight);
        GIVE (fellow, fellow, slots, loads[i].slots);
        GIVE (fellow, fellow, client, bytes_lend (members[i].client));
        if (members[i].public_key.size > 0)
            GIVE (fellow, fellow, key, s_key (&members[i]));
        bytes_t version = s_version (self, members[i].node);
        if (version.size > 0)
            GIVE (fellow, fellow, version, version);
        uint8_t lacks = own ? refuses : ring_refuses (ring, members[i].node);
        GIVE (fellow, fellow, rebuilding, loads[i].rebuilding);
        GIVE (fellow, fellow, disk_full, (lacks & REFUSES_WRITES) != 0);
        GIVE (fellow, fellow, hints_full, (lacks & REFUSES_HINTS) != 0);
        if (lacks & REFUSES_REPAIR)
            GIVE (fellow, fellow, counting, true);
        GIVE (fellow, fellow, contested, s_contested (members, count, &members[i]));
        uint64_t its_ms = ring_wall_ms (ring, members[i].node, self->wall_ms, self->stepped_us);
        if (fellow->reachable && its_ms > 0 && (its_ms | median_ms) <= INT64_MAX)
            GIVE (fellow, fellow, clock_offset, (int64_t) its_ms - (int64_t) median_ms);
    }
    free (loads);
    return fellows;
}

/*  This node's part in a slot's transfer or rebuild; NULL: none. The slot may come from
 *  anti-entropy's report, which is up to a second old. */
static const char *s_phase (const ring_t *ring, slot_id_t id)
{
    if (id.partition >= ring_charter (ring)->partitions || id.slot >= ring_charter (ring)->n)
        return NULL;
    const slot_t *row = ring_slot (ring, id.partition, id.slot);
    if (row->owner == ring_self (ring) && row->phase != SLOT_READY)
        return "rebuild";
    if (row->pending == 0)
        return NULL;
    if (row->pending == ring_self (ring))
        return "stream";
    return row->owner == ring_self (ring) ? "dual" : NULL;
}

/*  Anti-entropy's progress with a slot, or NULL. Its list has one slot a partition, in rising
 *  order. */
static const rebuilding_t *s_progress (const coordinator_t *self, slot_id_t id)
{
    const rebuilding_list_t *slots = &self->progress.slots;
    size_t least = 0, most = slots->count;
    while (least < most) {
        size_t middle = (least + most) / 2;
        if (slots->items[middle].id.partition < id.partition)
            least = middle + 1;
        else
            most = middle;
    }
    bool found = least < slots->count && slots->items[least].id.partition == id.partition &&
                 slots->items[least].id.slot == id.slot;
    return found ? &slots->items[least] : NULL;
}

/*  Describes a slot that moves or is rebuilt. A rebuild is listed once anti-entropy reports it. */
static bool s_transfer (const coordinator_t *self, slot_id_t id, transfer_t *transfer)
{
    const char *phase = s_phase (self->ring, id);
    const rebuilding_t *progress = phase != NULL ? s_progress (self, id) : NULL;
    const slot_t *row = ring_slot (self->ring, id.partition, id.slot);
    if (phase == NULL || (progress == NULL && row->pending == 0))
        return false;
    if (transfer == NULL)
        return true;
    uint64_t from = row->pending != 0 ? row->owner : progress->from;
    uint64_t to = row->pending != 0 ? row->pending : row->owner;
    GIVE (transfer, transfer, partition, id.partition);
    GIVE (transfer, transfer, slot, id.slot);
    GIVE (transfer, transfer, from, reply_node_name (self, from));
    GIVE (transfer, transfer, to, reply_node_name (self, to));
    GIVE (transfer, transfer, phase, bytes_text (phase));
    GIVE (transfer, transfer, done, progress != NULL ? progress->done : 0);
    GIVE (transfer, transfer, total, progress != NULL ? progress->total : 0);
    if (progress != NULL && progress->waits != 0)
        GIVE (transfer, transfer, waits, reply_node_name (self, progress->waits));
    return true;
}

/*  Counts those slots, and fills `transfers` unless it is NULL. It must have room for all. */
static size_t s_transfers (const coordinator_t *self, transfer_t *transfers)
{
    size_t count = 0;
    const charter_t *charter = self->ring != NULL ? ring_charter (self->ring) : NULL;
    for (uint32_t partition = 0; charter != NULL && partition < charter->partitions; partition++)
        for (uint8_t slot = 0; slot < charter->n; slot++) {
            slot_id_t id = {.partition = partition, .slot = slot};
            count += s_transfer (self, id, transfers != NULL ? &transfers[count] : NULL);
        }
    return count;
}

/*  Fills in availability (availability.h) and paused work. `paused` has room for all kinds. */
static void s_serve (const coordinator_t *self, condition_t *condition, label_t *paused)
{
    const settings_t *settings = &self->settings;
    availability_t availability = availability_compute (
        self->ring, settings->partitions, settings->r, settings->w, ring_refused (&self->survey));
    GIVE (condition, condition, partitions, settings->partitions);
    GIVE (condition, condition, n, settings->n);
    GIVE (condition, condition, r, settings->r);
    GIVE (condition, condition, w, settings->w);
    GIVE (condition, condition, unreadable, availability.unreadable);
    GIVE (condition, condition, unwritable, availability.unwritable);
    GIVE (condition, condition, spare_reads, availability.spare_reads);
    GIVE (condition, condition, spare_writes, availability.spare_writes);
    label_list_t list = {.items = paused};
    if (self->allowance.hints_paused)
        paused[list.count++].name = bytes_text ("hints");
    if (self->allowance.anti_entropy_paused)
        paused[list.count++].name = bytes_text ("anti_entropy");
    if (self->allowance.transfers_paused)
        paused[list.count++].name = bytes_text ("transfers");
    GIVE (condition, condition, paused, list);
    GIVE (condition, condition, rate, settings->repair_bytes);
}

static void s_status (coordinator_t *self, operation_t *operation, uint64_t now_us,
                      effects_t *effects)
{
    condition_t condition = {0};
    GIVE (condition, &condition, node, bytes_text (self->settings.name));
    GIVE (condition, &condition, cluster, bytes_text (self->settings.cluster));
    GIVE (condition, &condition, version, self->ring ? ring_version (self->ring) : 0);
    GIVE (condition, &condition, uptime, (now_us - self->started_us) / 1000000);
    GIVE (condition, &condition, ready, s_ready (self, now_us));
    GIVE (condition, &condition, members, s_fellows (self, ring_refused (&self->survey)));
    GIVE (condition, &condition, hints, self->survey.hints);
    transfer_list_t transfers = {.count = s_transfers (self, NULL)};
    transfers.items = memory_new (transfers.count, sizeof *transfers.items);
    s_transfers (self, transfers.items);
    GIVE (condition, &condition, transfers, transfers);
    GIVE (condition, &condition, keys, self->survey.keys);
    if (self->survey.counting)
        GIVE (condition, &condition, counted, self->survey.counted);
    GIVE (condition, &condition, expiry_waits, reply_node_name (self, self->survey.expiry_waits));
    if (self->settings.monitor[0])
        GIVE (condition, &condition, monitor, bytes_text (self->settings.monitor));
    s_serve (self, &condition, memory_new (PAUSABLE, sizeof (label_t)));
    REPLY (self, operation, condition, &condition, STATUS_OK, effects);
    codec_clear (&condition_schema, &condition);
}

/* ---- stats ---- */

static void s_peers (const coordinator_t *self, stats_t *stats)
{
    size_t count = 0;
    const member_t *members = self->ring ? ring_members (self->ring, &count) : NULL;
    for (size_t i = 0; i < count; i++) {
        if (members[i].node == ring_self (self->ring) || members[i].state > MEMBER_LEAVING)
            continue;
        stats->peers_up += members[i].reachable;
        stats->peers_down += !members[i].reachable;
    }
}

static void s_gather (const coordinator_t *self, stats_t *stats)
{
    counters_report (&self->counters, stats);
    stats->node = bytes_text (self->settings.name);
    stats->time = self->wall_ms;
    stats->hints = self->survey.hints;
    stats->hint_oldest = self->survey.hint_oldest;
    stats->keys = self->survey.keys;
    stats->tombstones = self->survey.tombstones;
    stats->expiring = self->survey.expiring;
    stats->expired = self->survey.expired;
    stats->hints_stored = self->survey.hints_stored;
    stats->hints_delivered = self->survey.hints_delivered;
    stats->hints_refused = self->survey.hints_refused;
    stats->hints_full = self->survey.hints_full;
    stats->disk_full = self->survey.read_only;
#define SURVEYED(kind, name, least, most) stats->name = self->survey.name;
    FIELDS_READS (SURVEYED)
#undef SURVEYED
    stats->paused = (uint8_t) (self->allowance.hints_paused + self->allowance.anti_entropy_paused +
                               self->allowance.transfers_paused);
    stats->anti_entropy_repairs = self->progress.repairs;
    stats->anti_entropy_exchanges = self->progress.exchanges;
    stats->transfers = s_transfers (self, NULL);
    stats->in_flight = self->unanswered;
    stats->in_flight_limit = admission_limit (&self->admission, self->stepped_us);
    stats->allowance = self->allowance.slices;
    stats->rss = self->host.rss;
    stats->disk = self->host.disk;
    stats->disk_free = self->host.disk_free;
    s_peers (self, stats);
}

static bytes_t s_event (const stats_t *stats)
{
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_EVENT_BYTES);
    codec_encode (&stats_schema, stats, &buffer);
    return buffer_take (&buffer);
}

static void s_stats (coordinator_t *self, operation_t *operation, effects_t *effects)
{
    stats_t stats;
    s_gather (self, &stats);
    tally_t tally = {0};
#define TALLY_F(kind, name, least, most) GIVE (tally, &tally, name, stats.name);
#define TALLY_L(record, name, most)
#define TALLY_R(record, name) GIVE (tally, &tally, name, stats.name);
    FIELDS_STATS (TALLY_F, TALLY_L, TALLY_R)
#undef TALLY_F
#undef TALLY_L
#undef TALLY_R
    GIVE (tally, &tally, stats, s_event (&stats));
    GIVE (tally, &tally, interval, self->settings.monitor_ms);
    spread_list_t spreads;
    counters_durations (&self->counters, &spreads);
    GIVE (tally, &tally, spreads, spreads);
    REPLY (self, operation, tally, &tally, STATUS_OK, effects);
    codec_clear (&tally_schema, &tally);
}

bool report_begin (operation_t *operation, effects_t *effects)
{
    message_t *message = message_new (MESSAGE_survey);
    bool asked = operation->client.size > 0; /* the event has its interval: an idle node sleeps */
    message->survey.request = operation->id;
    message->survey.turn = !asked;
    effects_send_here (effects, ROLE_REPLICA, &message);
    if (asked) {
        uint64_t half_us = (operation->deadline_us - operation->began_us) / 2;
        operation_wake (operation, operation->began_us +
                                       (half_us < SURVEY_WAIT_US ? half_us : SURVEY_WAIT_US));
    }
    return false;
}

bool report_reply (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects)
{
    if (operation->client.size == 0) {
        operation->answered = true;
        uint64_t interval_us = self->settings.monitor_ms * (uint64_t) 1000;
        if (now_us < self->turned_us + interval_us / 2) /* the last event was late, and is enough */
            return true;
        self->turned_us = now_us;
        counters_turn (&self->counters);
        stats_t stats;
        s_gather (self, &stats);
        effects_publish (effects, "stats", &stats_schema, &stats);
    } else if (operation->op == OP_STATUS)
        s_status (self, operation, now_us, effects);
    else
        s_stats (self, operation, effects);
    return true;
}

bool report_tick (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects)
{
    if (self->surveyed_us > 0 && now_us < self->surveyed_us + SURVEY_AGE_US)
        return report_reply (self, operation, now_us, effects);
    if (now_us < operation->deadline_us)
        return false;
    reply_failure (self, operation, effects, STATUS_TIMEOUT,
                   "the node's storage did not answer in time; try again");
    return true;
}
