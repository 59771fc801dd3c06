/*  report.c - see report.h. */
#include "report.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/bundle.h"
#include "messages/certificate.h"
#include "messages/memory.h"
#include "messages/pack.h"
#include "messages/purge_cause.h"
#include "actors/coordinator/permission.h"
#include "actors/coordinator/reply.h"
#include "crowding.h"
#include "lag.h"
#include "margins.h"
#include "actors/coordinator/load/paths.h"
#include "plan.h"
#include "slow_member.h"
#include "stale_tokens.h"
#include "actors/coordinator/warmup.h"
#include "core/machines.h"
#include "core/release.h"
#include "core/replication.h"
#include "core/wall_clocks.h"
#include "messages/minmax.h"

#define PROTOCOL 1
#define PAUSABLE 3u /* kinds of background work */
#define HASH_NAME "xxh3-64"
/* The wait for store_stats; then the previous ones are used. */
constexpr uint64_t STATS_WAIT_US = 500'000;
/* The age limit of that one: the disk then counts as dead. */
constexpr uint64_t STATS_AGE_US = 30'000'000;

/*  The caller owns the text. */
static bytes_t s_cluster_id (const ring_t *ring)
{
    char id[sizeof "0123456789abcdef"];
    snprintf (id, sizeof id, "%016llx", (unsigned long long) ring_identity (ring)->cluster);
    return bytes_copy (id, strlen (id));
}

void report_ping (coordinator_t *self, operation_t *operation)
{
    ping_reply_t pong = {0};
    GIVE (ping_reply, &pong, node, bytes_text (self->settings.name));
    GIVE (ping_reply, &pong, version, bytes_text (self->version));
    GIVE (ping_reply, &pong, protocol, PROTOCOL);
    GIVE (ping_reply, &pong, value_limit, self->settings.value_bytes);
    GIVE (ping_reply, &pong, clock, self->now_us / 1000);
    /* An export needs the node's time, and its token may not allow `stats`. */
    if (self->access.keyring.stage != KEYS_NONE)
        GIVE (ping_reply, &pong, time, self->wall_ms);
    GIVE (ping_reply, &pong, bundles, BUNDLE_REQUESTS_COUNT);
    GIVE (ping_reply, &pong, gateways, LIMIT_LISTED_GATEWAYS_COUNT);
    GIVE (ping_reply, &pong, overrules, true);
    GIVE (ping_reply, &pong, ranks, true);
    if (self->ring)
        GIVE (ping_reply, &pong, cluster_id, s_cluster_id (self->ring));
    if (operation->user != NULL && operation->user->prefixes.count > 0)
        GIVE (ping_reply, &pong, prefixes, operation->user->prefixes);
    if (operation->user != NULL)
        GIVE (ping_reply, &pong, user, bytes_lend (operation->user->name));
    REPLY (self, operation, ping_reply, &pong, STATUS_OK);
    bytes_clear (&pong.cluster_id);
}

void report_slow (coordinator_t *self, operation_t *operation)
{
    slow_reply_t reply = {0};
    GIVE (slow_reply, &reply, node, bytes_text (self->settings.name));
    GIVE (slow_reply, &reply, threshold, self->settings.slow_ms);
    GIVE (slow_reply, &reply, count, self->slow_requests.count);
    GIVE (slow_reply, &reply, requests, slow_requests_list (&self->slow_requests));
    permission_conceal (operation, &reply.requests);
    REPLY (self, operation, slow_reply, &reply, STATUS_OK);
    free (reply.requests.items);
}

/* ---- ring ---- */

/*  Encodes the owners of each partition's local open slots, as indexes into the reply's `nodes`.
 *  `places` has each member's index. Raises `n` to the longest list, which clients check. */
static bytes_t s_owners (const ring_t *ring, const member_t *members, const size_t *places,
                         uint8_t *n)
{
    const identity_t *identity = ring_identity (ring);
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    pack_array (&buffer, identity->partitions);
    for (uint32_t partition = 0; partition < identity->partitions; partition++) {
        size_t indexes[LIMIT_N];
        size_t filled = 0;
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            const slot_t *row = ring_slot (ring, partition, slot);
            const member_t *owner = ring_member (ring, row->owner);
            if (owner != NULL && owner->state <= MEMBER_LEAVING && row_stage (row) == STAGE_OPEN &&
                row->region == ring_local_region (ring, partition))
                indexes[filled++] = places[owner - members];
        }
        *n = filled > *n ? (uint8_t) filled : *n;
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

void report_ring (coordinator_t *self, operation_t *operation)
{
    size_t count;
    const member_t *members = ring_members (self->ring, &count);
    ring_node_list_t peers = {.items = memory_new (count, sizeof (ring_node_t))};
    size_t *places = memory_new (count, sizeof *places);
    for (size_t i = 0; i < count; i++) {
        if (members[i].state > MEMBER_LEAVING)
            continue;
        ring_node_t *peer = &peers.items[peers.count];
        GIVE (ring_node, peer, name, bytes_lend (members[i].name));
        GIVE (ring_node, peer, client, bytes_lend (members[i].client));
        GIVE (ring_node, peer, zone, bytes_lend (members[i].zone));
        if (ring_has_regions (self->ring))
            GIVE (ring_node, peer, region, region_shown (members[i].region));
        GIVE (ring_node, peer, machine, machines_of (&members[i]));
        if (members[i].shard > 0)
            GIVE (ring_node, peer, shard_of, bytes_lend (members[i].shard_of));
        GIVE (ring_node, peer, weight, members[i].weight);
        GIVE (ring_node, peer, state, bytes_text (member_state_name (members[i].state)));
        if (members[i].public_key.size > 0)
            GIVE (ring_node, peer, key, s_key (&members[i]));
        bytes_t version = s_version (self, members[i].node);
        if (version.size > 0)
            GIVE (ring_node, peer, version, version);
        places[i] = peers.count++;
    }
    ring_reply_t ring = {0};
    GIVE (ring_reply, &ring, cluster, bytes_text (self->settings.cluster));
    GIVE (ring_reply, &ring, cluster_id, s_cluster_id (self->ring));
    GIVE (ring_reply, &ring, version, ring_version (self->ring));
    GIVE (ring_reply, &ring, partitions, self->settings.partitions);
    uint8_t n = self->rule.n;
    GIVE (ring_reply, &ring, owners, s_owners (self->ring, members, places, &n));
    GIVE (ring_reply, &ring, n, n);
    GIVE (ring_reply, &ring, r, quorum_rule_at (&self->settings, n).r);
    GIVE (ring_reply, &ring, w, quorum_rule_at (&self->settings, n).w);
    GIVE (ring_reply, &ring, hash, bytes_text (HASH_NAME));
    GIVE (ring_reply, &ring, nodes, peers);
    if (ring_has_regions (self->ring))
        GIVE (ring_reply, &ring, region, region_shown (ring_identity (self->ring)->region));
    REPLY (self, operation, ring_reply, &ring, STATUS_OK);
    codec_clear (&ring_reply_schema, &ring);
    free (places);
}

/* ---- plan ---- */

void report_plan (coordinator_t *self, operation_t *operation, const request_t *request)
{
    plan_reply_t planned;
    char why[LIMIT_SENTENCE_BYTES];
    plan_disk_t disk = {.bytes = self->store_stats.bytes,
                        .room = self->store_stats.room,
                        .low = self->store_stats.disk_low,
                        .keys = self->store_stats.keys,
                        .compressed_file_bytes = self->store_stats.compressed_file};
    status_t status =
        plan_make (self->ring, request, &self->settings, disk, &planned, why, sizeof why);
    if (status != STATUS_OK) {
        reply_send_failure (self, operation, status, "%s", why);
        return;
    }
    REPLY (self, operation, plan_reply, &planned, STATUS_OK);
    codec_clear (&plan_reply_schema, &planned);
}

/* ---- status ---- */

/*  Whether each other member has sent a message to this process, or had the time to be found
 *  down. */
static bool s_all_known (const coordinator_t *self)
{
    size_t count;
    const member_t *members = ring_members (self->ring, &count);
    for (size_t i = 0; i < count; i++) {
        if (members[i].state <= MEMBER_LEAVING && warmup_is_awaited (self, members[i].node))
            return false;
    }
    return true;
}

static bool s_survey_readiness (coordinator_t *self)
{
    if (self->ring == NULL || self->stopping)
        return false;
    const member_t *own = ring_member (self->ring, ring_self (self->ring));
    return own != NULL && own->state == MEMBER_UP && ring_survey_slots (self)->ready &&
           s_all_known (self);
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

static member_status_list_t s_member_statuses (coordinator_t *self, uint8_t refuses)
{
    const ring_t *ring = self->ring;
    size_t count = 0;
    const member_t *members = ring ? ring_members (ring, &count) : NULL;
    const member_load_t *loads = ring ? ring_survey_slots (self)->loads : NULL;
    uint64_t median_ms = wall_clocks_median_ms (&self->clocks, self->wall_ms, self->now_us);
    member_status_list_t statuses = {.items = memory_new (count, sizeof (member_status_t))};
    size_t *order = ring ? crowding_interleave (ring) : NULL;
    for (size_t position = 0; position < count; position++) {
        size_t i = order[position];
        bool own = members[i].node == ring_self (ring);
        if (members[i].state > MEMBER_LEAVING && !own)
            continue; /* a former member */
        member_status_t *member = &statuses.items[statuses.count++];
        GIVE (member_status, member, name, bytes_lend (members[i].name));
        GIVE (member_status, member, state, bytes_text (member_state_name (members[i].state)));
        paths_describe (self, members[i].node, member);
        slow_member_describe (self, &members[i], member);
        if (ring_peer (ring, members[i].node)->empty_folder)
            GIVE (member_status, member, empty_folder, true);
        if (members[i].joined == 0 && members[i].boots == 1)
            GIVE (member_status, member, founder, true);
        if (ring_peer (ring, members[i].node)->last_copy)
            GIVE (member_status, member, last_copy, true);
        if (ring_peer (ring, members[i].node)->too_many_down)
            GIVE (member_status, member, too_many_down, true);
        GIVE (member_status, member, zone, bytes_lend (members[i].zone));
        if (ring_has_regions (ring))
            GIVE (member_status, member, region, region_shown (members[i].region));
        GIVE (member_status, member, machine, machines_of (&members[i]));
        if (members[i].shard > 0)
            GIVE (member_status, member, shard_of, bytes_lend (members[i].shard_of));
        GIVE (member_status, member, weight, members[i].weight);
        GIVE (member_status, member, slots, loads[i].slots);
        GIVE (member_status, member, client, bytes_lend (members[i].client));
        GIVE (member_status, member, gossip, bytes_lend (members[i].gossip));
        if (members[i].public_key.size > 0)
            GIVE (member_status, member, key, s_key (&members[i]));
        bytes_t version = s_version (self, members[i].node);
        if (version.size > 0)
            GIVE (member_status, member, version, version);
        uint8_t lacks = own ? refuses : ring_refuses (ring, members[i].node);
        GIVE (member_status, member, rebuilding, loads[i].rebuilding);
        GIVE (member_status, member, disk_full, (lacks & REFUSES_WRITES) != 0);
        GIVE (member_status, member, hints_full, (lacks & REFUSES_HINTS) != 0);
        if (lacks & REFUSES_COPIES)
            GIVE (member_status, member, disk_low, true);
        if (lacks & REFUSES_REPAIR)
            GIVE (member_status, member, counting, true);
        GIVE (member_status, member, contested, s_contested (members, count, &members[i]));
        uint64_t its_ms = ring_wall_ms (ring, members[i].node, self->wall_ms, self->now_us);
        if (member->reachable && its_ms > 0 && (its_ms | median_ms) <= INT64_MAX)
            GIVE (member_status, member, clock_offset, (int64_t) its_ms - (int64_t) median_ms);
    }
    free (order);
    return statuses;
}

/*  Anti-entropy's progress with a slot, or NULL. Its list has one slot a partition, in rising
 *  order. */
static const rebuilding_t *s_progress (const coordinator_t *self, slot_id_t id)
{
    const rebuilding_list_t *slots = &self->progress.slots;
    size_t min = 0, max = slots->count;
    while (min < max) {
        size_t middle = (min + max) / 2;
        if (slots->items[middle].id.partition < id.partition)
            min = middle + 1;
        else
            max = middle;
    }
    bool found = min < slots->count && slots->items[min].id.partition == id.partition &&
                 slots->items[min].id.slot == id.slot;
    return found ? &slots->items[min] : NULL;
}

/*  Describes a slot that moves or is rebuilt. A rebuild is listed once anti-entropy reports it. */
static bool s_transfer (const coordinator_t *self, busy_slot_t busy, transfer_t *transfer)
{
    slot_id_t id = busy.id;
    const rebuilding_t *progress = s_progress (self, id);
    const slot_t *row = ring_slot (self->ring, id.partition, id.slot);
    if (progress == NULL && row->pending == 0)
        return false;
    if (transfer == NULL)
        return true;
    uint64_t from = row->pending != 0 ? row->owner : progress->from;
    uint64_t to = row->pending != 0 ? row->pending : row->owner;
    if (strcmp (busy.phase, "close") == 0) {
        to = from;
        from = row->owner;
    }
    GIVE (transfer, transfer, partition, id.partition);
    GIVE (transfer, transfer, slot, id.slot);
    GIVE (transfer, transfer, from, reply_node_name (self, from));
    GIVE (transfer, transfer, to, reply_node_name (self, to));
    GIVE (transfer, transfer, phase, bytes_text (busy.phase));
    GIVE (transfer, transfer, done, progress != NULL ? progress->done : 0);
    GIVE (transfer, transfer, total, progress != NULL ? progress->total : 0);
    if (progress != NULL && progress->waits != 0)
        GIVE (transfer, transfer, waits, reply_node_name (self, progress->waits));
    return true;
}

/*  Counts those slots, and fills `transfers` unless it is NULL. It must have room for all. */
static size_t s_transfers (coordinator_t *self, transfer_t *transfers)
{
    size_t count = 0;
    const slots_survey_t *slots = self->ring != NULL ? ring_survey_slots (self) : NULL;
    for (size_t i = 0; slots != NULL && i < slots->busy_count; i++)
        count += s_transfer (self, slots->busy[i], transfers != NULL ? &transfers[count] : NULL);
    return count;
}

/*  Fills in availability (availability.h) and paused work. `paused` has room for all kinds. */
static void s_serve (coordinator_t *self, status_reply_t *status, label_t *paused)
{
    const settings_t *settings = &self->settings;
    availability_t availability =
        self->ring != NULL ? ring_survey_service (self)->availability : paths_availability (self);
    GIVE (status_reply, status, confirmed, paths_confirmed (self));
    GIVE (status_reply, status, partitions, settings->partitions);
    GIVE (status_reply, status, n, self->rule.n);
    GIVE (status_reply, status, r, self->rule.r);
    GIVE (status_reply, status, w, self->rule.w);
    if (self->ring != NULL) {
        replication_t wanted = replication_of (self->ring);
        GIVE (status_reply, status, replicas,
              replication_in (&wanted, ring_local_region (self->ring, 0)));
        one_copy_t cause = replication_one_copy (&wanted, ring_identity (self->ring));
        if (cause != ONE_COPY_CHOSEN)
            GIVE (status_reply, status, one_copy,
                  bytes_text (cause == ONE_COPY_DEFAULT ? "default" : "inherited"));
        GIVE (status_reply, status, machines, ring_survey_slots (self)->machines);
        if (self->host.advised_shards > 0)
            GIVE (machine_status, &status->machines, advised_shards, self->host.advised_shards);
        crowding_note_missing (self->ring, settings, &status->machines);
        GIVE (status_reply, status, steps, ring_survey_slots (self)->steps);
        if (ring_survey_slots (self)->moves > 0)
            GIVE (status_reply, status, moves, ring_survey_slots (self)->moves);
    }
    GIVE (status_reply, status, unreadable, availability.unreadable);
    GIVE (status_reply, status, unwritable, availability.unwritable);
    GIVE (status_reply, status, ownerless, availability.ownerless);
    GIVE (status_reply, status, spare_reads, availability.spare_reads);
    GIVE (status_reply, status, spare_writes, availability.spare_writes);
    GIVE (status_reply, status, undecidable, availability.undecidable);
    GIVE (status_reply, status, spare_votes, availability.spare_votes);
    if (availability.sloppy > 0)
        GIVE (status_reply, status, sloppy, availability.sloppy);
    label_list_t list = {.items = paused};
    if (self->allowance.hints_paused)
        paused[list.count++].name = bytes_text ("hints");
    if (self->allowance.anti_entropy_paused)
        paused[list.count++].name = bytes_text ("anti_entropy");
    if (self->allowance.transfers_paused)
        paused[list.count++].name = bytes_text ("transfers");
    GIVE (status_reply, status, paused, list);
    GIVE (status_reply, status, rate, settings->repair_bytes);
}

/*  The further settings that `cartwheeld --join` needs, or that `cartwheel status` compares. */
static void s_shared_settings (const coordinator_t *self, status_reply_t *status)
{
    const char *durability = durability_name (self->settings.durability);
    GIVE (status_reply, status, durability,
          bytes_text (self->volatile_store ? "memory" : durability));
    GIVE (status_reply, status, policy, bytes_text (policy_name (self->settings.policy)));
    GIVE (status_reply, status, value_limit, self->settings.value_bytes);
    GIVE (status_reply, status, siblings_limit, self->settings.siblings_count);
    GIVE (status_reply, status, grace, self->settings.grace_s);
    if (self->ring)
        GIVE (status_reply, status, cluster_id, s_cluster_id (self->ring));
}

constexpr uint64_t OVERLAP_US = 2'500'000; /* One report may be lost. */

/*  Fills in `expiry_waits` and `purge_overdue` (replica/purge/overdue.h), with its cause. */
static void s_purges (const coordinator_t *self, status_reply_t *status)
{
    const store_stats_reply_t *stats = &self->store_stats;
    /* The replica names that member until its next pass. */
    bool is_back = self->ring != NULL && ring_reachable (self->ring, stats->expiry_waits);
    GIVE (status_reply, status, expiry_waits,
          reply_node_name (self, is_back ? 0 : stats->expiry_waits));
    GIVE (status_reply, status, purge_overdue, stats->purge_overdue);
    if (stats->purge_overdue == 0 || stats->purge_cause >= PURGE_CAUSES)
        return;
    /* The replica does not know of a pause. */
    bool paused = self->allowance.anti_entropy_paused && stats->purge_cause < PURGE_CAUSE_PAUSED;
    purge_cause_t cause = paused ? PURGE_CAUSE_PAUSED : stats->purge_cause;
    GIVE (status_reply, status, purge_cause, bytes_text (purge_cause_name (cause)));
    if (!paused && stats->purge_member != 0)
        GIVE (status_reply, status, purge_member, reply_node_name (self, stats->purge_member));
    if (stats->disk_lasts > 0)
        GIVE (status_reply, status, disk_lasts, stats->disk_lasts);
}

void report_take_overlap (coordinator_t *self, const event_t *event)
{
    bytes_t text = event->message->overlap_report.text;
    snprintf (self->second_cluster, sizeof self->second_cluster, "%.*s", (int) text.size,
              text.size > 0 ? (const char *) text.data : "");
    self->second_cluster_until_us = self->now_us + OVERLAP_US;
}

/*  Fills in what the replica has said about its records and its disk. */
static void s_store (const store_stats_reply_t *stats, status_reply_t *status)
{
    GIVE (status_reply, status, keys, stats->keys);
    GIVE (status_reply, status, bytes, stats->bytes);
    if (stats->room > 0 || stats->disk_low)
        GIVE (status_reply, status, room, stats->room);
    if (stats->counting)
        GIVE (status_reply, status, counted, stats->counted);
    GIVE (status_reply, status, near_limit, stats->near_limit);
    GIVE (status_reply, status, scrubbed, stats->scrubbed);
    if (stats->compressed)
        GIVE (status_reply, status, compressed, true);
    if (stats->compressed_file > 0) {
        GIVE (status_reply, status, compression, bytes_text ("zstd"));
        GIVE (status_reply, status, file_bytes, stats->compressed_file);
    }
}

static void s_status (coordinator_t *self, operation_t *operation)
{
    status_reply_t status = {0};
    GIVE (status_reply, &status, node, bytes_text (self->settings.name));
    GIVE (status_reply, &status, cluster, bytes_text (self->settings.cluster));
    GIVE (status_reply, &status, version, self->ring ? ring_version (self->ring) : 0);
    GIVE (status_reply, &status, uptime, (self->now_us - self->started_us) / 1000000);
    GIVE (status_reply, &status, ready, s_survey_readiness (self));
    GIVE (status_reply, &status, members,
          s_member_statuses (self, ring_refused (&self->store_stats)));
    GIVE (status_reply, &status, hints, self->store_stats.hints);
    transfer_list_t transfers = {.count = s_transfers (self, NULL)};
    transfers.items = memory_new (transfers.count, sizeof *transfers.items);
    s_transfers (self, transfers.items);
    GIVE (status_reply, &status, transfers, transfers);
    s_store (&self->store_stats, &status);
    GIVE (status_reply, &status, asides, self->host.asides);
    GIVE (status_reply, &status, cpu_ms, self->host.cpu_us / 1000);
    GIVE (status_reply, &status, cpu_percent, self->host.cpu_percent);
    GIVE (status_reply, &status, followers,
          follower_list_report (&self->followers, self->time_ms, self->now_us));
    follower_list_report_gateways (&self->followers, self->now_us, &status);
    if (operation->asker != 0) /* Another member has forwarded the request otherwise. */
        GIVE (status_reply, &status, user, operation->asker);
    s_purges (self, &status);
    if (self->ring == NULL && self->obstacle[0] != '\0')
        GIVE (status_reply, &status, obstacle, bytes_text (self->obstacle));
    GIVE (status_reply, &status, second_cluster,
          bytes_text (self->now_us < self->second_cluster_until_us ? self->second_cluster : ""));
    permission_report (self, &status);
    stale_tokens_report (self, &status);
    stale_tokens_conceal (operation, &status);
    if (self->settings.monitor[0])
        GIVE (status_reply, &status, monitor, bytes_text (self->settings.monitor));
    if (self->ring != NULL && ring_has_regions (self->ring))
        GIVE (status_reply, &status, regions, lag_regions (self, ring_survey_service (self)));
    if (self->ring != NULL)
        margins_report (self->ring, ring_survey_service (self), &status);
    s_shared_settings (self, &status);
    s_serve (self, &status, memory_new (PAUSABLE, sizeof (label_t)));
    REPLY (self, operation, status_reply, &status, STATUS_OK);
    codec_clear (&status_reply_schema, &status);
}

/* ---- stats ---- */

static void s_peers (const coordinator_t *self, stats_t *stats)
{
    size_t count = 0;
    const member_t *members = self->ring ? ring_members (self->ring, &count) : NULL;
    for (size_t i = 0; i < count; i++) {
        if (members[i].node == ring_self (self->ring) || members[i].state > MEMBER_LEAVING)
            continue;
        stats->peers_up += paths_serves (self, members[i].node);
        stats->peers_down += !paths_serves (self, members[i].node);
    }
}

static void s_gather (coordinator_t *self, stats_t *stats)
{
    statistics_report (&self->statistics, stats);
    stats->node = bytes_text (self->settings.name);
    stats->time = self->wall_ms;
    stats->hints = self->store_stats.hints;
    stats->hint_oldest = self->store_stats.hint_oldest;
    stats->keys = self->store_stats.keys;
    stats->tombstones = self->store_stats.tombstones;
    stats->expiring = self->store_stats.expiring;
    stats->expired = self->store_stats.expired;
    stats->known_resends = self->store_stats.known_resends;
    stats->resend_window = self->store_stats.resend_window;
    stats->hints_stored = self->store_stats.hints_stored;
    stats->hints_delivered = self->store_stats.hints_delivered;
    stats->hints_refused = self->store_stats.hints_refused;
    stats->hints_full = self->store_stats.hints_full;
    stats->disk_full = self->store_stats.read_only;
#define FROM_STORE(kind, name, min, max) stats->name = self->store_stats.name;
    FIELDS_READS (FROM_STORE)
#undef FROM_STORE
    stats->paused = (uint8_t) (self->allowance.hints_paused + self->allowance.anti_entropy_paused +
                               self->allowance.transfers_paused);
    stats->anti_entropy_repairs = self->progress.repairs;
    stats->anti_entropy_exchanges = self->progress.exchanges;
    stats->transfers = s_transfers (self, NULL);
    stats->in_flight = self->unanswered;
    stats->in_flight_limit = admission_limit (&self->admission, self->now_us);
    stats->allowance = self->allowance.slices;
    stats->rss = self->host.rss;
    stats->disk = self->host.disk;
    stats->disk_free = self->host.disk_free;
    s_peers (self, stats);
}

static bytes_t s_event (const stats_t *stats)
{
    return codec_encode_or_empty (&stats_schema, stats, LIMIT_EVENT_BYTES);
}

static void s_stats (coordinator_t *self, operation_t *operation)
{
    stats_t stats;
    s_gather (self, &stats);
    stats_reply_t stats_reply = {0};
#define STATS_F(kind, name, min, max) GIVE (stats_reply, &stats_reply, name, stats.name);
#define STATS_L(record, name, max)
#define STATS_R(record, name) GIVE (stats_reply, &stats_reply, name, stats.name);
    FIELDS_STATS (STATS_F, STATS_L, STATS_R)
#undef STATS_F
#undef STATS_L
#undef STATS_R
    GIVE (stats_reply, &stats_reply, stats, s_event (&stats));
    GIVE (stats_reply, &stats_reply, interval, self->settings.monitor_ms);
    GIVE (stats_reply, &stats_reply, ready, s_survey_readiness (self));
    GIVE (stats_reply, &stats_reply, spreads,
          statistics_durations (&self->statistics, STATISTICS_REPLY_HISTOGRAMS));
    if (operation->user == NULL)
        GIVE (stats_reply, &stats_reply, top_keys, top_keys_list (&self->top_keys));
    REPLY (self, operation, stats_reply, &stats_reply, STATUS_OK);
    codec_clear (&stats_reply_schema, &stats_reply);
}

step_t report_begin (coordinator_t *self, operation_t *operation)
{
    message_t *message = message_new (MESSAGE_store_stats);
    /* Only a request gets a short timer. The `stats` event has none, so an idle node can sleep. */
    bool asked = operation->client.size > 0 || operation->forward.from != 0;
    message->store_stats.request = operation->id;
    message->store_stats.turn = !asked;
    effects_send_here (EFFECTS (self), ROLE_REPLICA, &message);
    if (asked) {
        uint64_t half_us = (operation->deadline_us - operation->began_us) / 2;
        operation_wake (operation, operation->began_us + MIN_OF (half_us, STATS_WAIT_US));
    }
    return STEP_CONTINUE;
}

step_t report_reply (coordinator_t *self, operation_t *operation)
{
    if (operation->client.size == 0 && operation->forward.from == 0) {
        operation->answered = true;
        uint64_t interval_us = self->settings.monitor_ms * (uint64_t) 1000;
        /* If the last event was late, it is enough. */
        if (self->now_us < self->interval_ended_us + interval_us / 2)
            return STEP_DONE;
        self->interval_ended_us = self->now_us;
        statistics_end_interval (&self->statistics);
        stats_t stats;
        s_gather (self, &stats);
        GIVE (stats, &stats, started, self->started_us / 1000);
        GIVE (stats, &stats, spreads,
              statistics_durations (&self->statistics, STATISTICS_EVENT_HISTOGRAMS));
        GIVE (stats, &stats, no_cluster, self->ring == NULL);
        GIVE (stats, &stats, stood_still, self->pauses.longest_us);
        self->pauses.longest_us = 0;
        effects_publish (EFFECTS (self), "stats", &stats_schema, &stats);
        codec_clear (&stats_schema, &stats);
    } else if (operation->op == OP_STATUS)
        s_status (self, operation);
    else
        s_stats (self, operation);
    return STEP_DONE;
}

step_t report_tick (coordinator_t *self, operation_t *operation)
{
    if (self->store_stats_us > 0 && self->now_us < self->store_stats_us + STATS_AGE_US)
        return report_reply (self, operation);
    if (self->now_us < operation->deadline_us)
        return STEP_CONTINUE;
    return reply_failure (self, operation, STATUS_TIMEOUT,
                          "the node's storage did not answer in time; try again");
}
