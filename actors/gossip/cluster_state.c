/*  cluster_state.c - see cluster_state.h. */
#include "cluster_state.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "removal_conflicts.h"
#include "core/hash.h"
#include "core/ring.h"
#include "messages/minmax.h"

constexpr uint64_t SLOT_BYTES = 34; /* size of a row as it is hashed */

#define END_SHIFT 62u /* above all versions, for a row that is final */
/* number of fields of a member that its revision covers; all releases must agree on it */
#define REVISED_FIELDS 15u
/* versions that are tried for a higher revision of a final row */
#define TRIES_MIN_COUNT (1u << 10)
#define TRIES_MAX_COUNT (1u << 20)

static size_t s_places (const cluster_state_t *self)
{
    return (size_t) self->identity.partitions * self->identity.n;
}

static size_t s_place (const cluster_state_t *self, const slot_t *row)
{
    return (size_t) row->partition * self->identity.n + row->slot;
}

static void s_allocate (cluster_state_t *self)
{
    const identity_t *identity = &self->identity;
    self->slots = memory_new (s_places (self), sizeof *self->slots);
    self->newest = memory_new (s_places (self), sizeof *self->newest);
    self->queued = memory_new (s_places (self), sizeof *self->queued);
    for (size_t i = 0; i < s_places (self); i++)
        self->newest[i] = self->slots[i] =
            row_blank (identity, (uint32_t) (i / identity->n), (uint8_t) (i % identity->n));
}

void cluster_state_widen (cluster_state_t *self, uint8_t slot)
{
    if (slot < self->identity.n)
        return;
    size_t count = s_places (self);
    slot_t *slots = self->slots, *newest = self->newest;
    bool *queued = self->queued;
    row_widen (&self->identity, slot);
    self->identity_queued = true;
    s_allocate (self);
    for (size_t i = 0; i < count; i++) {
        size_t place = s_place (self, &slots[i]);
        self->slots[place] = slots[i];
        self->newest[place] = newest[i];
        self->queued[place] = queued[i];
    }
    free (slots);
    free (newest);
    free (queued);
}

void cluster_state_init (cluster_state_t *self, const identity_t *identity)
{
    assert (identity->partitions > 0 && identity->partitions <= LIMIT_PARTITIONS_COUNT);
    assert (identity->n > 0 && identity->n <= LIMIT_N);
    memset (self, 0, sizeof *self);
    codec_copy (&identity_schema, identity, &self->identity);
    self->identity_queued = true;
    s_allocate (self);
    memset (self->stale, true, sizeof self->stale);
}

void cluster_state_clear (cluster_state_t *self)
{
    codec_clear (&identity_schema, &self->identity);
    for (size_t i = 0; i < self->members_count; i++) {
        codec_clear (&member_schema, &self->members[i].now);
        codec_clear (&member_schema, &self->members[i].newest);
    }
    free (self->members);
    free (self->forgotten);
    free (self->slots);
    free (self->newest);
    free (self->queued);
    memset (self, 0, sizeof *self);
}

uint64_t cluster_state_revision (const member_t *row)
{
    if (row->state < MEMBER_LEFT)
        return row->version;
    member_t view = *row;
    view.reachable = false; /* differs from node to node */
    schema_t revised = member_schema;
    revised.count = REVISED_FIELDS;
    revised.tail = 0;
    bytes_t packed = codec_encode_or_empty (&revised, &view, SIZE_MAX);
    uint64_t revision =
        ((uint64_t) (row->state - MEMBER_LEFT + 1) << END_SHIFT) | hash_bytes (packed) >> 2;
    bytes_clear (&packed);
    return revision;
}

/* ---- members ---- */

/*  The index of the node's entry, or where it would be inserted. */
static size_t s_index (const cluster_state_t *self, uint64_t node)
{
    size_t min = 0, max = self->members_count;
    while (min < max) {
        size_t middle = (min + max) / 2;
        if (self->members[middle].newest.node < node)
            min = middle + 1;
        else
            max = middle;
    }
    return min;
}

const entry_t *cluster_state_find (const cluster_state_t *self, uint64_t node)
{
    size_t index = s_index (self, node);
    if (index == self->members_count || self->members[index].newest.node != node)
        return NULL;
    return &self->members[index];
}

const member_t *cluster_state_member (const cluster_state_t *self, uint64_t node)
{
    const entry_t *entry = cluster_state_find (self, node);
    return entry == NULL || entry->now.node == 0 ? NULL : &entry->now;
}

bool cluster_state_active (const cluster_state_t *self, uint64_t node)
{
    const member_t *member = cluster_state_member (self, node);
    return member != NULL && member->state <= MEMBER_LEAVING;
}

bool cluster_state_gone (const cluster_state_t *self, uint64_t node)
{
    const member_t *member = cluster_state_member (self, node);
    return member != NULL && member->state >= MEMBER_LEFT;
}

uint64_t cluster_state_went (const member_t *row)
{
    uint64_t time = row->left;
    for (size_t i = 0; i < row->exclusions.count; i++)
        if (row->exclusions.items[i].time > time)
            time = row->exclusions.items[i].time;
    return time;
}

uint64_t cluster_state_time (const cluster_state_t *self)
{
    uint64_t time = 0;
    for (size_t i = 0; i < self->members_count; i++) {
        const member_t *row = &self->members[i].newest;
        time = MAX_OF (row->joined, time);
        time = MAX_OF (cluster_state_went (row), time);
    }
    return time;
}

/*  The node's entry. It is created if there is none; NULL if there are too many. */
static entry_t *s_entry (cluster_state_t *self, uint64_t node)
{
    size_t index = s_index (self, node);
    if (index < self->members_count && self->members[index].newest.node == node)
        return &self->members[index];
    if (self->members_count == LIMIT_MEMBERS_COUNT)
        return NULL;
    self->members = memory_resize (self->members, self->members_count + 1, sizeof *self->members);
    memmove (self->members + index + 1, self->members + index,
             (self->members_count - index) * sizeof *self->members);
    self->members_count++;
    memset (&self->members[index], 0, sizeof *self->members);
    return &self->members[index];
}

static void s_set_member (member_t *place, const member_t *row)
{
    member_t copy;
    codec_copy (&member_schema, row, &copy);
    codec_clear (&member_schema, place);
    *place = copy;
    place->reachable = false;
}

static void s_queue (cluster_state_t *self, bool *queued)
{
    self->queued_count += !*queued;
    *queued = true;
}

/*  A member that has left never comes back, and a removed member only if its exclusion falls.
 *  Otherwise the higher version wins. Two rows with one version are ordered by a rule that is the
 *  same everywhere, until the member's own next row. */
static bool s_member_wins (const member_t *row, const member_t *over)
{
    uint64_t revision = cluster_state_revision (row);
    uint64_t revision_over = cluster_state_revision (over);
    if (revision != revision_over)
        return revision > revision_over;
    if (row->state != over->state)
        return row->state > over->state;
    if (row->joined != over->joined)
        return row->joined > over->joined;
    if (row->boots != over->boots)
        return row->boots > over->boots;
    /* Folders of 0.8.0 have the rows of others without their machines. */
    return row->nonce != over->nonce ? row->nonce > over->nonce
                                     : row->machine.size > over->machine.size;
}

/* ---- exclusions ---- */

/*  Takes a row's exclusions. In folders of 0.3.0, a row says only when the last exclusion was.
 *  Returns whether one of them was unknown. */
static bool s_hear (cluster_state_t *self, entry_t *entry, const member_t *row)
{
    exclusion_t former = {.time = row->left > 0 ? row->left : 1};
    exclusion_list_t told = row->exclusions;
    if (row->state == MEMBER_REMOVED && told.count == 0)
        told = (exclusion_list_t){.items = &former, .count = 1};
    while (told.count > 0 && told.items[0].time <= self->horizon) { /* that is final */
        told.items++;
        told.count--;
    }
    if (!removal_conflicts_unite (&entry->newest.exclusions, &told))
        return false;
    s_queue (self, &entry->queued);
    return self->unjudged = true;
}

void cluster_state_hear (cluster_state_t *self, const member_list_t *rows)
{
    for (size_t i = 0; i < rows->count; i++)
        if (cluster_state_find (self, rows->items[i].node) != NULL)
            s_hear (self, s_entry (self, rows->items[i].node), &rows->items[i]);
    cluster_state_judge (self);
}

/*  Restores a row for which no exclusion stands. The member itself sends its earlier state. */
static void s_restore (member_t *row)
{
    row->state = MEMBER_UP;
    row->left = 0;
}

/*  Writes the first valid exclusion of each member to `first`, at the member's index. */
static void s_rule (cluster_state_t *self, const exclusion_t **first)
{
    size_t count = 0;
    for (size_t i = 0; i < self->members_count; i++)
        count += self->members[i].newest.exclusions.count;
    ruling_t *rulings = memory_new (count, sizeof *rulings);
    count = 0;
    for (size_t i = 0; i < self->members_count; i++) {
        const member_t *row = &self->members[i].newest;
        for (size_t k = 0; k < row->exclusions.count; k++)
            rulings[count++] = (ruling_t){.victim = row->node, .item = &row->exclusions.items[k]};
    }
    removal_conflicts_judge (rulings, count);
    self->last_exclusion = (exclusion_t){0};
    for (size_t i = 0; i < count; i++) {
        size_t place = s_index (self, rulings[i].victim);
        /* Of two removals of one member on the same base, only the first shows that both are known
         * (removal_conflicts.h). */
        if (!rulings[i].stands ||
            (first[place] != NULL && first[place]->after_time == rulings[i].item->after_time &&
             first[place]->after_author == rulings[i].item->after_author))
            continue;
        self->last_exclusion =
            (exclusion_t){.time = rulings[i].item->time, .author = rulings[i].item->author};
        if (first[place] == NULL)
            first[place] = rulings[i].item;
    }
    free (rulings);
}

void cluster_state_judge (cluster_state_t *self)
{
    if (!self->unjudged)
        return;
    self->unjudged = false;
    const exclusion_t **first = memory_new (self->members_count, sizeof (exclusion_t *));
    s_rule (self, first);
    for (size_t i = 0; i < self->members_count; i++) {
        entry_t *entry = &self->members[i];
        if ((entry->newest.state == MEMBER_REMOVED) == (first[i] != NULL))
            continue;
        if (first[i] != NULL) {
            entry->newest.state = MEMBER_REMOVED;
            entry->newest.left = first[i]->time;
            entry->newest.version++;
        } else
            s_restore (&entry->newest);
        s_queue (self, &entry->queued);
    }
    free (first);
}

void cluster_state_exclude (cluster_state_t *self, uint64_t node, uint64_t author,
                            const node_id_list_t *side)
{
    cluster_state_judge (self);
    exclusion_t exclusion = {.time = cluster_state_time (self) + 1,
                             .author = author,
                             .after_time = self->last_exclusion.time,
                             .after_author = self->last_exclusion.author,
                             .side = *side};
    const exclusion_list_t one = {.items = &exclusion, .count = 1};
    if (cluster_state_find (self, node) == NULL || exclusion.time >= ROW_VERSION_MAX)
        return;
    entry_t *entry = s_entry (self, node);
    if (entry->newest.version + 1 < ROW_VERSION_MAX)
        self->unjudged |= removal_conflicts_unite (&entry->newest.exclusions, &one);
    cluster_state_judge (self);
}

static int s_latest_first (const void *a, const void *b)
{
    const exclusion_list_t *one = &(*(const member_t *const *) a)->exclusions;
    const exclusion_list_t *other = &(*(const member_t *const *) b)->exclusions;
    uint64_t time = one->items[one->count - 1].time, over = other->items[other->count - 1].time;
    return (time < over) - (time > over);
}

void cluster_state_excluded (const cluster_state_t *self, size_t max, member_list_t *rows)
{
    const member_t **found = memory_new (self->members_count, sizeof (member_t *));
    size_t count = 0;
    for (size_t i = 0; i < self->members_count; i++)
        if (self->members[i].newest.exclusions.count > 0)
            found[count++] = &self->members[i].newest;
    if (count > 1)
        qsort (found, count, sizeof (member_t *), s_latest_first);
    count = MIN_OF (count, max);
    rows->items = memory_new (count, sizeof *rows->items);
    for (; rows->count < count; rows->count++)
        codec_copy (&member_schema, found[rows->count], &rows->items[rows->count]);
    free (found);
}

/* ---- rows of members ---- */

void cluster_state_load_member (cluster_state_t *self, const member_t *row)
{
    entry_t *entry = s_entry (self, row->node);
    if (entry == NULL)
        return;
    s_set_member (&entry->now, row);
    s_set_member (&entry->newest, row);
    s_hear (self, entry, row); /* from a folder of 0.3.0 */
    self->unjudged |= row->exclusions.count > 0;
}

/*  Replaces a row, but keeps its exclusions. */
static void s_replace (member_t *place, const member_t *row)
{
    exclusion_list_t exclusions = place->exclusions;
    member_t bare = *row;
    place->exclusions = bare.exclusions = (exclusion_list_t){0};
    s_set_member (place, &bare);
    place->exclusions = exclusions;
}

void cluster_state_forget (cluster_state_t *self, uint64_t horizon)
{
    size_t left = 0;
    cluster_state_judge (self);
    self->horizon = horizon;
    self->forgotten = memory_resize (self->forgotten, self->forgotten_count + self->members_count,
                                     sizeof *self->forgotten);
    for (size_t i = 0; i < self->members_count; i++) {
        entry_t *entry = &self->members[i];
        if (entry->newest.state < MEMBER_LEFT || cluster_state_went (&entry->newest) > horizon) {
            removal_conflicts_settle (&entry->newest.exclusions, horizon);
            self->members[left++] = *entry;
            continue;
        }
        self->forgotten[self->forgotten_count++] = entry->newest.node;
        self->queued_count -= entry->queued;
        codec_clear (&member_schema, &entry->now);
        codec_clear (&member_schema, &entry->newest);
    }
    self->members_count = left;
}

bool cluster_state_offer_member (cluster_state_t *self, const member_t *row)
{
    if (row->state >= MEMBER_LEFT && self->horizon > 0 && cluster_state_went (row) <= self->horizon)
        return false;
    entry_t *entry = s_entry (self, row->node);
    if (entry == NULL)
        return false;
    bool known = entry->newest.node != 0;
    bool there = known && entry->newest.state != MEMBER_REMOVED;
    bool news = s_hear (self, entry, row);
    member_t offered = *row;
    if (known) {
        cluster_state_judge (self);
        bool gone = entry->newest.state == MEMBER_REMOVED;
        if (row->state == MEMBER_REMOVED && !gone)
            s_restore (&offered);
        bool last = row->state == MEMBER_REMOVED && gone && there; /* by the node that removed it */
        if (!last && !s_member_wins (&offered, &entry->newest))
            return news;
    }
    s_replace (&entry->newest, &offered);
    s_queue (self, &entry->queued);
    return true;
}

/*  All releases order final rows by a hash that covers the version, but not the machine. So this
 *  tries versions, and takes the one with the next higher revision, which leaves room for later
 *  changes. Each name has other versions, so that two rival changes differ in their revisions. */
void cluster_state_rename_machine (cluster_state_t *self, uint64_t node, bytes_t machine)
{
    member_t row = cluster_state_find (self, node)->newest, renamed = {0};
    uint64_t present = cluster_state_revision (&row), next = UINT64_MAX;
    row.machine = bytes_lend (machine);
    row.version += (uint32_t) hash_bytes (machine);
    for (uint32_t i = 0; i < (renamed.node != 0 ? TRIES_MIN_COUNT : TRIES_MAX_COUNT); i++) {
        row.version++;
        uint64_t revision = cluster_state_revision (&row);
        if (revision > present && revision < next) {
            next = revision;
            s_set_member (&renamed, &row);
        }
    }
    if (row_member_valid (&renamed))
        cluster_state_offer_member (self, &renamed);
    codec_clear (&member_schema, &renamed);
}

void cluster_state_queue_member (cluster_state_t *self, uint64_t node)
{
    if (cluster_state_find (self, node) != NULL)
        s_queue (self, &s_entry (self, node)->queued);
}

member_list_t cluster_state_members (const cluster_state_t *self)
{
    member_list_t list = {.items = memory_new (self->members_count, sizeof (member_t))};
    for (size_t i = 0; i < self->members_count; i++)
        if (self->members[i].now.node != 0)
            list.items[list.count++] = self->members[i].now;
    return list;
}

replication_t cluster_state_replication (const cluster_state_t *self)
{
    replication_t replication = replication_first (&self->identity);
    for (size_t i = 0; i < self->members_count; i++)
        replication_merge (&replication, &self->members[i].now);
    return replication;
}

/* ---- slots ---- */

const slot_t *cluster_state_slot (const cluster_state_t *self, uint32_t partition, uint8_t slot)
{
    return &self->slots[(size_t) partition * self->identity.n + slot];
}

const slot_t *cluster_state_newest_slot (const cluster_state_t *self, uint32_t partition,
                                         uint8_t slot)
{
    return &self->newest[(size_t) partition * self->identity.n + slot];
}

static bool s_slot_wins (const slot_t *row, const slot_t *over)
{
    if (row->force != over->force)
        return row->force > over->force;
    if (row->version != over->version)
        return row->version > over->version;
    return row->owner > over->owner;
}

void cluster_state_load_slot (cluster_state_t *self, const slot_t *row)
{
    cluster_state_widen (self, row->slot);
    self->slots[s_place (self, row)] = *row;
    self->newest[s_place (self, row)] = *row;
    self->stale[cluster_state_group (self, row->partition)] = true;
}

bool cluster_state_takes_slot (const cluster_state_t *self, const slot_t *row)
{
    return row->slot >= self->identity.n || s_slot_wins (row, &self->newest[s_place (self, row)]);
}

bool cluster_state_offer_slot (cluster_state_t *self, const slot_t *row)
{
    cluster_state_widen (self, row->slot);
    size_t place = s_place (self, row);
    if (!cluster_state_takes_slot (self, row))
        return false;
    self->newest[place] = *row;
    s_queue (self, &self->queued[place]);
    return true;
}

/* ---- to the disk ---- */

void cluster_state_set_identity (cluster_state_t *self, uint64_t boots, bool adopted)
{
    self->identity.boots = boots;
    self->identity.adopted = adopted;
    self->identity_queued = true;
}

void cluster_state_set_unconfirmed (cluster_state_t *self, uint64_t boots, uint64_t since_ms)
{
    self->identity_queued |=
        self->identity.unconfirmed != boots || self->identity.unconfirmed_ms != since_ms;
    self->identity.brand = boots > 0 ? self->identity.brand : 0;
    self->identity.unconfirmed = boots;
    self->identity.unconfirmed_ms = since_ms;
}

void cluster_state_set_one_copy (cluster_state_t *self, one_copy_t cause)
{
    self->identity.one_copy = (uint8_t) cause;
    self->identity_queued = true;
}

void cluster_state_use (cluster_state_t *self, uint32_t capabilities)
{
    self->identity.used = capabilities;
    self->identity_queued = true;
}

bool cluster_state_waits (const cluster_state_t *self)
{
    return self->identity_queued || self->queued_count + self->forgotten_count > 0;
}

void cluster_state_flush (cluster_state_t *self, persist_rows_t *persist)
{
    cluster_state_judge (self);
    if (self->identity_queued)
        codec_copy (&identity_schema, &self->identity, &persist->identity);
    self->identity_queued = false;
    persist->members.items =
        memory_new (self->members_count + self->forgotten_count, sizeof (member_t));
    for (size_t i = 0; i < self->members_count; i++) {
        entry_t *entry = &self->members[i];
        if (entry->queued)
            codec_copy (&member_schema, &entry->newest,
                        &persist->members.items[persist->members.count++]);
        entry->queued = false;
    }
    size_t slots = self->queued_count - persist->members.count;
    persist->slots.items = memory_new (slots, sizeof (slot_t));
    for (size_t i = 0; persist->slots.count < slots; i++) {
        if (self->queued[i])
            persist->slots.items[persist->slots.count++] = self->newest[i];
        self->queued[i] = false;
    }
    self->queued_count = 0;
    for (size_t i = 0; i < self->forgotten_count; i++)
        persist->members.items[persist->members.count++] =
            (member_t){.node = self->forgotten[i], .state = MEMBER_FORGOTTEN};
    self->forgotten_count = 0;
}

void cluster_state_persisted (cluster_state_t *self, const member_list_t *members,
                              const slot_list_t *slots)
{
    for (size_t i = 0; i < members->count; i++) {
        uint64_t node = members->items[i].node;
        if (cluster_state_find (self, node) != NULL)
            s_set_member (&s_entry (self, node)->now, &members->items[i]);
    }
    for (size_t i = 0; i < slots->count; i++) {
        const slot_t *row = &slots->items[i];
        if (!row_slot_valid (&self->identity, row) || row->slot >= self->identity.n)
            continue;
        self->slots[s_place (self, row)] = *row;
        if (s_slot_wins (row, &self->newest[s_place (self, row)]))
            self->newest[s_place (self, row)] = *row;
        self->stale[cluster_state_group (self, row->partition)] = true;
    }
}

void cluster_state_snapshot (const cluster_state_t *self, snapshot_t *snapshot)
{
    member_list_t members = cluster_state_members (self);
    snapshot_t view = {.identity = self->identity, .members = members};
    codec_copy (&snapshot_schema, &view, snapshot);
    free (members.items);
    slot_list_t *slots = &snapshot->slots;
    slots->items = memory_resize (NULL, s_places (self), sizeof *slots->items);
    for (size_t i = 0; i < s_places (self); i++)
        if (self->slots[i].version != 0)
            slots->items[slots->count++] = self->slots[i];
    snapshot->version = ring_sum (snapshot);
}

/* ---- the hashes of groups of slots ---- */

size_t cluster_state_groups (const cluster_state_t *self)
{
    return MIN_OF (self->identity.partitions, LIMIT_GROUPS_COUNT);
}

size_t cluster_state_group (const cluster_state_t *self, uint32_t partition)
{
    return (size_t) ((uint64_t) partition * cluster_state_groups (self) /
                     self->identity.partitions);
}

static uint8_t *s_pack (uint8_t *data, uint64_t number, unsigned bytes)
{
    bytes_write_number (data, number, bytes);
    return data + bytes;
}

static uint64_t s_hash_group (const cluster_state_t *self, size_t group)
{
    size_t share = self->identity.partitions / cluster_state_groups (self) * self->identity.n;
    uint8_t *data = memory_new (share, SLOT_BYTES);
    uint8_t *end = data;
    for (size_t i = group * share; i < (group + 1) * share; i++) {
        const slot_t *row = &self->slots[i];
        if (row->version == 0)
            continue;
        end = s_pack (end, row->partition, 4);
        end = s_pack (end, row->slot, 1);
        end = s_pack (end, row->version, 8);
        end = s_pack (end, row->force, 4);
        end = s_pack (end, row->owner, 8);
        end = s_pack (end, row->pending, 8);
        end = s_pack (end, row->phase, 1);
    }
    uint64_t hash = hash_bytes (bytes_view (data, (size_t) (end - data)));
    free (data);
    return hash;
}

uint64_t cluster_state_group_hash (cluster_state_t *self, size_t group)
{
    if (self->stale[group])
        self->groups[group] = s_hash_group (self, group);
    self->stale[group] = false;
    return self->groups[group];
}
