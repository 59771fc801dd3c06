/*  disk_space.c - see disk_space.h. */
#include "disk_space.h"

#include <stdio.h>

#include "core/key/paxos.h"
#include "core/machines.h"

#define LOG_COPIES 3u /* log bytes for each written byte: old, new and overhead */

void disk_space_announce (replica_t *self, level_t level, const char *name, const char *text,
                          uint64_t wall_ms)
{
    effects_log (EFFECTS (self), level, "%s", text);
    store_event_t event = {0};
    GIVE (store_event, &event, node, bytes_text (self->settings.name));
    GIVE (store_event, &event, time, wall_ms);
    GIVE (store_event, &event, event, bytes_text (name));
    GIVE (store_event, &event, took, 0);
    GIVE (store_event, &event, message, bytes_text (text));
    effects_publish (EFFECTS (self), "store", &store_event_schema, &event);
}

unsigned disk_space_parts (const settings_t *settings)
{
    if (settings->shard < settings->shards && settings->shards < settings->sharers)
        return settings->shards;
    return settings->sharers > 0 ? settings->sharers : 1;
}

/*  The free bytes at the last measurement, less the log of what was written since. */
static uint64_t s_left (const replica_t *self)
{
    uint64_t logged = (store_written (self->store) - self->disk_written) * LOG_COPIES;
    return self->disk_free > logged ? self->disk_free - logged : 0;
}

static void s_set_read_only (replica_t *self, bool full, uint64_t wall_ms)
{
    /* A shard counts its part of the disk, and an operator the whole. */
    uint64_t parts = disk_space_parts (&self->settings);
    uint64_t resume = parts * (store_reserve (self->store) + LIMIT_DISK_RESUME_BYTES);
    self->read_only = full;
    const char *estimated = s_left (self) < self->disk_free ? "recent writes may leave " : "";
    char text[LIMIT_SENTENCE_BYTES];
    if (full && self->aside_bytes > 0)
        snprintf (text, sizeof text,
                  "the disk is nearly full (%s%llu MB free): writes are refused until %llu MB are "
                  "free; the quarantined directories (aside-* in the data directory) take %llu MB: "
                  "move them to another disk, since they may have the only copy of some writes",
                  estimated, (unsigned long long) (parts * s_left (self) >> 20),
                  (unsigned long long) resume >> 20,
                  (unsigned long long) (self->aside_bytes >> 20));
    else if (full)
        snprintf (
            text, sizeof text,
            "the disk is nearly full (%s%llu MB free): writes are refused until %llu MB are free; "
            "delete keys, delete files outside node/data, or move the directory to a larger disk",
            estimated, (unsigned long long) (parts * s_left (self) >> 20),
            (unsigned long long) resume >> 20);
    else
        snprintf (text, sizeof text, "the disk has room again: writes are accepted");
    disk_space_announce (self, full ? LEVEL_ERROR : LEVEL_NOTICE, full ? "disk_full" : "disk_room",
                         text, wall_ms);
}

/*  Whether writes fit into the space that deletes have freed in the files. */
static bool s_has_spare (replica_t *self)
{
    uint64_t spare = store_spare (self->store);
    self->spare_until = store_written (self->store) + spare;
    return self->read_only ? spare >= LIMIT_DISK_SPARE_BYTES : spare > 0;
}

void disk_space_measured (replica_t *self, const host_stats_t *host, uint64_t wall_ms)
{
    self->disk_free = host->disk_free;
    self->disk_written = store_written (self->store);
    self->aside_bytes = host->aside;
    uint64_t min = store_reserve (self->store);
    if (!self->read_only || host->disk_free < min + LIMIT_DISK_STEADY_BYTES)
        self->short_us = self->now_us;
    /* The margin is a log file, since the free space rises and falls by so much under writes. A
     * small disk may never have that much. */
    if (self->read_only && self->now_us - self->short_us < LIMIT_DISK_STEADY_MS * 1000ull)
        min += LIMIT_DISK_RESUME_BYTES;
    bool full = host->disk_free < min && !s_has_spare (self);
    if (full != self->read_only)
        s_set_read_only (self, full, wall_ms);
}

void disk_space_count (replica_t *self, uint64_t wall_ms)
{
    if (!self->read_only && s_left (self) < store_reserve (self->store) &&
        store_written (self->store) >= self->spare_until && !s_has_spare (self))
        s_set_read_only (self, true, wall_ms);
}

static bool s_needs_no_room (const object_t *local, const object_t *merged)
{
    if (object_live (merged) < object_live (local) &&
        object_value_bytes (merged) <= object_value_bytes (local))
        return true;
    for (size_t i = 0; i < merged->siblings.count; i++) {
        const sibling_t *sibling = &merged->siblings.items[i];
        if (sibling_is (sibling, KINDS_LIVE) &&
            !context_covers_in (&local->context, sibling->field, sibling->dot))
            return false;
    }
    return true;
}

bool disk_space_takes (const replica_t *self, const object_t *local, const object_t *merged)
{
    if (!self->read_only)
        return true;
    object_t before, after; /* A proposal counts as stored, so that its commit is never refused. */
    paxos_base (local, &before);
    paxos_base (merged, &after);
    bool takes = s_needs_no_room (&before, &after);
    object_clear (&before);
    object_clear (&after);
    return takes;
}

/*  Returns true if another shard of this node is handing over its slots. */
static bool s_inherits (const replica_t *self)
{
    size_t count = 0;
    const member_t *own = self->ring ? ring_member (self->ring, ring_self (self->ring)) : NULL;
    const member_t *members = own != NULL ? ring_members (self->ring, &count) : NULL;
    for (size_t i = 0; i < count && own->state <= MEMBER_UP; i++)
        if (members[i].state == MEMBER_LEAVING && machines_share_node (own, &members[i]))
            return true;
    return false;
}

static bool s_fits_copies (const replica_t *self, uint64_t free_bytes, uint64_t reserve)
{
    if (free_bytes > reserve + LIMIT_DISK_COPIES_BYTES)
        return true;
    return s_inherits (self) &&
           (free_bytes > reserve + LIMIT_DISK_STEADY_BYTES || store_spare (self->store) > 0);
}

bool disk_space_stops_copy (const replica_t *self, const message_t *message, slot_id_t id)
{
    if (message->from.node != 0 || message->from.role != ROLE_ANTIENTROPY ||
        s_fits_copies (self, s_left (self), store_reserve (self->store)))
        return false;
    if (!replica_serves (self, id.partition, id.slot, false))
        return replica_awaits (self, id.partition, id.slot);
    const slot_t *row = ring_slot (self->ring, id.partition, id.slot);
    return row->phase == SLOT_REBUILD && row_serves (row);
}

void disk_space_report (const replica_t *self, store_stats_reply_t *stats)
{
    uint64_t kept = LIMIT_DISK_RESERVE_BYTES + LIMIT_DISK_COPIES_BYTES;
    compression_t compression = store_compression (self->store);
    stats->compressed = compression != COMPRESSION_NONE;
    if (compression == COMPRESSION_ZSTD)
        stats->compressed_file = store_size (self->store, STORE_DATA);
    stats->read_only = self->read_only;
    stats->disk_low = !s_fits_copies (self, self->disk_free, LIMIT_DISK_RESERVE_BYTES);
    stats->room =
        self->disk_free <= kept || self->disk_free == UINT64_MAX ? 0 : self->disk_free - kept;
}

void disk_space_count_hints (replica_t *self, uint64_t wall_ms)
{
    bool full = hints_full (&self->hints);
    if (full == self->hints_full_logged)
        return;
    self->hints_full_logged = full;
    char text[LIMIT_SENTENCE_BYTES];
    if (full)
        snprintf (
            text, sizeof text,
            "limits/hints is reached: this node keeps no more writes for nodes that are down, so "
            "they must catch up by repair. Start those nodes, or raise limits/hints. Remove a "
            "member only if it will never return");
    else
        snprintf (text, sizeof text,
                  "limits/hints has room again: this node keeps writes for nodes that are down");
    disk_space_announce (self, full ? LEVEL_WARNING : LEVEL_NOTICE,
                         full ? "hints_full" : "hints_room", text, wall_ms);
}
