/*  plan.c - see plan.h. It takes the members after the change, and the claim's target for them.
 *  Then it counts the differences, partition by partition, and writes the sentences.
 *
 *  A partition is below r (or w) if fewer owners than that would answer a read (take a write),
 *  after the change or before lost slots are rebuilt. Fallbacks do not count, although a sloppy
 *  quorum may use them. */
#include "plan.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/pack.h"
#include "core/claim.h"
#include "core/hash.h"
#include "core/quorum_rule.h"
#include "core/rate_limit.h"
#include "core/replication.h"

#define NOBODY SIZE_MAX
#define NAMES_COUNT 3u    /* nodes in one sentence */
#define WEIGHT_SLACK 0.05 /* a share that is so much below its weight gets a warning */

typedef enum { FATE_STAYS, FATE_GONE, FATE_LOST, FATE_LEAVES, FATE_JOINS } fate_t;

/*  The place of a member in the list, by its node. */
typedef struct {
    uint64_t node;
    size_t index;
} seat_t;

typedef struct {
    const ring_t *ring;
    const settings_t *settings;
    replication_t wanted;
    quorum_rule_t rule;    /* after the change */
    member_list_t members; /* after the change; their bytes are lent */
    fate_t *fates;         /* of each member */
    uint64_t *load;        /* slots that each would have */
    uint64_t *fills;       /* slots that each has yet to copy */
    seat_t *seats;         /* sorted by node */
    uint64_t *target;      /* partition * n + slot: a node, or 0 */
    bool loses;
    uint64_t moves;
    uint64_t gains;   /* slots that this node would get */
    uint64_t below_r; /* partitions */
    uint64_t below_w;
    uint64_t lost;
    uint64_t crowded;   /* partitions with two replicas in one named zone */
    uint64_t unsettled; /* slots that move or are rebuilt at present */
    plan_reply_t *planned;
} plan_t;

/*  Names in a sentence: "node1, node2, node3 and 5 more". */
typedef struct {
    char text[NAMES_COUNT * (LIMIT_NAME_BYTES + 2) + 32];
    size_t count;
} names_t;

/* ---- members after the change ---- */

static bool s_wrong (char *why, size_t size, const char *field, bytes_t name, const char *what)
{
    snprintf (why, size, "%s: %.*s %s", field, (int) name.size, (const char *) name.data, what);
    return false;
}

/*  The place of the member of that name; NOBODY: there is none. If two members have the name, one
 *  of them is dead: that one is lost, and the other one leaves. */
static size_t s_find (const plan_t *self, bytes_t name, fate_t fate)
{
    size_t found = NOBODY;
    for (size_t i = 0; i < self->members.count; i++) {
        const member_t *member = &self->members.items[i];
        if (self->fates[i] == FATE_GONE || !bytes_equal (member->name, name))
            continue;
        if (member->reachable != (fate == FATE_LOST))
            return i;
        found = found == NOBODY ? i : found;
    }
    return found;
}

/*  A Lamport time later than all in the membership's log. */
static uint64_t s_time (const plan_t *self)
{
    uint64_t time = 0;
    for (size_t i = 0; i < self->members.count; i++) {
        const member_t *member = &self->members.items[i];
        time = member->joined > time ? member->joined : time;
        time = member->left > time ? member->left : time;
    }
    return time < UINT64_MAX ? time + 1 : time;
}

static bool s_depart (plan_t *self, const label_list_t *names, const char *field, fate_t fate,
                      char *why, size_t size)
{
    uint64_t time = s_time (self);
    for (size_t i = 0; i < names->count; i++) {
        size_t found = s_find (self, names->items[i].name, fate);
        if (found == NOBODY || self->fates[found] == FATE_JOINS)
            return s_wrong (why, size, field, names->items[i].name,
                            "is not a member; `cartwheel status` lists the members");
        if (self->fates[found] != FATE_STAYS)
            return s_wrong (why, size, field, names->items[i].name, "is named twice");
        member_t *member = &self->members.items[found];
        if (member->state <= MEMBER_UP || member->left == 0)
            member->left = time;
        member->state = fate == FATE_LOST ? MEMBER_REMOVED : MEMBER_LEAVING;
        self->fates[found] = fate;
    }
    return true;
}

/*  An id for a node that has none yet: one that no member has, the same each time. */
static uint64_t s_invent_id (const plan_t *self, bytes_t name)
{
    uint64_t id = hash_bytes (name);
    for (size_t i = 0; i < self->members.count; i++)
        if (id == 0 || self->members.items[i].node == id) {
            id++;
            i = SIZE_MAX; /* to begin at the first */
        }
    return id;
}

static bool s_arrive (plan_t *self, const candidate_list_t *candidates, char *why, size_t size)
{
    uint64_t time = s_time (self);
    for (size_t i = 0; i < candidates->count; i++) {
        const candidate_t *candidate = &candidates->items[i];
        for (size_t k = 0; k < self->members.count; k++) {
            bool same = bytes_equal (self->members.items[k].name, candidate->name);
            if (same && self->fates[k] == FATE_JOINS)
                return s_wrong (why, size, "join", candidate->name, "is named twice");
            if (same && self->fates[k] == FATE_STAYS)
                return s_wrong (why, size, "join", candidate->name, "is a member already");
        }
        bool weighs = HAS (candidate, candidate, weight);
        self->fates[self->members.count] = FATE_JOINS;
        self->members.items[self->members.count++] =
            (member_t){.node = s_invent_id (self, candidate->name),
                       .name = bytes_lend (candidate->name),
                       .zone = bytes_lend (candidate->zone),
                       .region = region_stored (HAS (candidate, candidate, region)
                                                    ? candidate->region
                                                    : ring_identity (self->ring)->region),
                       .weight = weighs ? candidate->weight : 1,
                       .state = MEMBER_JOINING,
                       .joined = time,
                       .reachable = true};
    }
    return true;
}

static bool s_remains (const plan_t *self, size_t index)
{
    return self->fates[index] == FATE_STAYS ? self->members.items[index].state <= MEMBER_UP
                                            : self->fates[index] == FATE_JOINS;
}

static size_t s_count_remaining (const plan_t *self)
{
    size_t count = 0;
    for (size_t i = 0; i < self->members.count; i++)
        count += s_remains (self, i);
    return count;
}

static bool s_members (plan_t *self, const request_t *request, char *why, size_t size)
{
    size_t known;
    const member_t *members = ring_members (self->ring, &known);
    size_t most = known + request->join.count;
    self->members.items = memory_new (most, sizeof *members);
    self->fates = memory_new (most, sizeof *self->fates);
    self->load = memory_new (most, sizeof *self->load);
    self->fills = memory_new (most, sizeof *self->fills);
    self->seats = memory_new (most, sizeof *self->seats);
    for (size_t i = 0; i < known; i++) {
        self->members.items[i] = members[i];
        self->members.items[i].reachable = ring_reachable (self->ring, members[i].node);
        self->fates[i] = members[i].state <= MEMBER_LEAVING ? FATE_STAYS : FATE_GONE;
    }
    self->members.count = known;
    self->loses = request->lose.count > 0;
    if (!s_depart (self, &request->lose, "lose", FATE_LOST, why, size) ||
        !s_arrive (self, &request->join, why, size) ||
        !s_depart (self, &request->leave, "leave", FATE_LEAVES, why, size))
        return false;
    if (request->leave.count > 0 && s_count_remaining (self) == 0)
        return s_wrong (why, size, "leave", request->leave.items[0].name,
                        "would have no member to hand its data to");
    return true;
}

static bool s_replicas (plan_t *self, const request_t *request, char *why, size_t size)
{
    const char *wrong = NULL;
    self->wanted = replication_of (self->ring);
    if (request->n > 0 || request->regions.count > 0)
        wrong = replication_change (&self->wanted, (uint8_t) request->n, &request->regions,
                                    &self->members);
    self->rule = quorum_rule_at (self->settings, self->wanted.n);
    if (wrong != NULL)
        snprintf (why, size, "%s", wrong);
    return wrong == NULL;
}

/* ---- owners ---- */

static int s_by_node (const void *a, const void *b)
{
    const seat_t *one = a, *other = b;
    return (one->node > other->node) - (one->node < other->node);
}

/*  The place of a member after the change; NOBODY for a vacant slot, and for an owner that is none
 *  any more. */
static size_t s_seat (const plan_t *self, uint64_t node)
{
    const seat_t wanted = {.node = node};
    if (node == 0)
        return NOBODY;
    const seat_t *seat =
        bsearch (&wanted, self->seats, self->members.count, sizeof wanted, s_by_node);
    return seat != NULL && self->fates[seat->index] != FATE_GONE ? seat->index : NOBODY;
}

static void s_target (plan_t *self)
{
    const identity_t *identity = ring_identity (self->ring);
    for (size_t i = 0; i < self->members.count; i++)
        self->seats[i] = (seat_t){.node = self->members.items[i].node, .index = i};
    qsort (self->seats, self->members.count, sizeof *self->seats, s_by_node);
    claim_t *claims[LIMIT_REGIONS] = {NULL};
    self->target = replication_target (&self->wanted, identity->partitions, &self->members, claims);
    replication_forget (claims);
}

/* ---- the walk ---- */

/*  The replicas of one partition. */
typedef struct {
    bool whole;       /* an owner has all of it ... */
    bool kept;        /* ... and one such owner is not lost */
    uint32_t reading; /* owners that are not lost and would answer a read */
    uint32_t writing; /* owners that are not lost and would take a write */
    uint32_t after;   /* owners that would answer after the change */
} health_t;

/*  Counts one present slot. */
static void s_count_present (plan_t *self, const slot_t *slot, health_t *health)
{
    size_t owner = s_seat (self, slot->owner);
    if (owner == NOBODY)
        return;
    bool lost = self->fates[owner] == FATE_LOST;
    self->unsettled += slot->phase != SLOT_READY || slot->pending != 0 || row_changes (slot);
    if (slot->phase != SLOT_REBUILD) {
        health->whole = true;
        health->kept |= !lost;
    }
    if (lost || !row_serves (slot) || !self->members.items[owner].reachable)
        return;
    health->writing++;
    health->reading += slot->phase == SLOT_READY;
}

/*  Counts one slot after the change. `wanted` are the partition's owners then. */
static void s_count_target (plan_t *self, uint32_t partition, const uint64_t *wanted, uint8_t slot,
                            health_t *health)
{
    size_t owner = s_seat (self, wanted[slot]);
    if (owner == NOBODY)
        return;
    self->load[owner]++;
    health->after += self->members.items[owner].reachable;
    int held = ring_slot_of (self->ring, partition, wanted[slot]);
    self->fills[owner] +=
        held < 0 || ring_slot (self->ring, partition, (uint8_t) held)->phase == SLOT_REBUILD;
    if (held >= 0)
        return;
    self->moves++;
    self->gains += wanted[slot] == ring_self (self->ring);
}

/*  Whether two owners of the partition would be in the same named zone. */
static bool s_is_crowded (const plan_t *self, const uint64_t *wanted, uint8_t n)
{
    for (uint8_t i = 0; i < n; i++)
        for (uint8_t k = 0; k < i; k++) {
            size_t one = s_seat (self, wanted[i]), other = s_seat (self, wanted[k]);
            if (one == NOBODY || other == NOBODY)
                continue;
            bytes_t zone = self->members.items[one].zone;
            if (zone.size > 0 && bytes_equal (zone, self->members.items[other].zone))
                return true;
        }
    return false;
}

static void s_walk (plan_t *self)
{
    const identity_t *identity = ring_identity (self->ring);
    for (uint32_t partition = 0; partition < identity->partitions; partition++) {
        const uint64_t *wanted = self->target + (size_t) partition * self->rule.n;
        health_t health = {0};
        for (uint8_t slot = 0; slot < identity->n; slot++)
            s_count_present (self, ring_slot (self->ring, partition, slot), &health);
        for (uint8_t slot = 0; slot < self->rule.n; slot++)
            s_count_target (self, partition, wanted, slot, &health);
        quorum_rule_t now = quorum_rule (self->ring, self->settings, partition);
        self->below_r += health.after < self->rule.r || (self->loses && health.reading < now.r);
        self->below_w += health.after < self->rule.w || (self->loses && health.writing < now.w);
        self->lost += health.whole && !health.kept;
        self->crowded += s_is_crowded (self, wanted, self->rule.n);
    }
}

/* ---- sentences ---- */

static void s_warn (plan_t *self, const char *format, ...) __attribute__ ((format (printf, 2, 3)));

static void s_warn (plan_t *self, const char *format, ...)
{
    char text[LIMIT_SENTENCE_BYTES + 1];
    va_list arguments;
    va_start (arguments, format);
    int size = vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    assert (size > 0);
    warning_list_t *list = &self->planned->warnings;
    assert (list->count < LIMIT_WARNINGS_COUNT);
    list->items = memory_grow (list->items, list->count, sizeof *list->items);
    list->items[list->count++].text = bytes_copy (text, strlen (text));
}

static void s_name (names_t *self, bytes_t name)
{
    size_t at = strlen (self->text);
    if (self->count++ < NAMES_COUNT)
        snprintf (self->text + at, sizeof self->text - at, "%s%.*s", at > 0 ? ", " : "",
                  (int) name.size, (const char *) name.data);
}

/*  The names as a sentence has them; ends the list. */
static const char *s_names (names_t *self)
{
    size_t at = strlen (self->text);
    if (self->count > NAMES_COUNT)
        snprintf (self->text + at, sizeof self->text - at, " and %zu more",
                  self->count - NAMES_COUNT);
    return self->text;
}

static void s_warn_of_members (plan_t *self)
{
    size_t count = s_count_remaining (self);
    uint8_t n = self->rule.n;
    if (self->lost > 0)
        s_warn (self,
                "partitions that would be lost, because no complete replica would remain: %llu",
                (unsigned long long) self->lost);
    if (count < self->rule.r)
        s_warn (self, "fewer members (%zu) than r = %u: reads would be unavailable", count,
                self->rule.r);
    if (count < self->rule.w)
        s_warn (self, "fewer members (%zu) than w = %u: writes would be unavailable", count,
                self->rule.w);
    if (count < n)
        s_warn (self,
                "fewer members (%zu) than n = %u: each partition would have fewer than n replicas",
                count, n);
}

/*  Zones of the members after the change; 0: none has a name. */
static size_t s_count_zones (const plan_t *self)
{
    size_t count = 0;
    bool named = false;
    for (size_t i = 0; i < self->members.count; i++) {
        if (!s_remains (self, i))
            continue;
        bytes_t zone = self->members.items[i].zone;
        named |= zone.size > 0;
        size_t first = 0;
        while (!s_remains (self, first) || !bytes_equal (self->members.items[first].zone, zone))
            first++;
        count += first == i;
    }
    return named ? count : 0;
}

static void s_warn_of_zones (plan_t *self)
{
    size_t zones = s_count_zones (self);
    uint8_t n = self->rule.n;
    if (zones > 0 && zones < n)
        s_warn (self,
                "fewer zones (%zu) than n = %u: some replicas of a partition must share a zone",
                zones, n);
    if (self->crowded > 0)
        s_warn (self, "partitions whose replicas would share a zone: %llu",
                (unsigned long long) self->crowded);
}

/*  Warns of members that would hold fewer slots than their weight asks for. */
static void s_warn_of_weights (plan_t *self)
{
    double weights = 0, slots = 0;
    for (size_t i = 0; i < self->members.count; i++)
        if (s_remains (self, i) && self->members.items[i].weight > 0) {
            weights += self->members.items[i].weight;
            slots += (double) self->load[i];
        }
    names_t names = {.text = ""};
    for (size_t i = 0; i < self->members.count; i++) {
        double fair = slots / weights * self->members.items[i].weight;
        if (s_remains (self, i) && (double) self->load[i] + 1 < fair * (1 - WEIGHT_SLACK))
            s_name (&names, self->members.items[i].name);
    }
    if (names.count > 0)
        s_warn (self,
                "the weight of %s cannot be met: a node holds at most one replica of each key, and "
                "spreading replicas over zones takes priority",
                s_names (&names));
}

static void s_warn_of_present (plan_t *self)
{
    names_t names = {.text = ""};
    for (size_t i = 0; i < self->members.count; i++)
        if (self->fates[i] != FATE_GONE && self->fates[i] != FATE_LOST &&
            !self->members.items[i].reachable)
            s_name (&names, self->members.items[i].name);
    if (names.count > 0)
        s_warn (self, "unreachable now, and counted as down in this plan: %s", s_names (&names));
    if (self->unsettled > 0)
        s_warn (self,
                "slots that are moving or being rebuilt now: %llu; plan again when they are done",
                (unsigned long long) self->unsettled);
    else if (!ring_settled (self->ring))
        s_warn (self, "slots are still waiting to move; plan again when `status` is ready");
}

/*  Estimates the bytes from this node's own slots. Warns if this node has no room for its part. */
static uint64_t s_estimate_bytes (plan_t *self, plan_disk_t disk)
{
    const identity_t *identity = ring_identity (self->ring);
    uint64_t own = 0;
    for (uint32_t partition = 0; partition < identity->partitions; partition++)
        own += ring_slot_of (self->ring, partition, ring_self (self->ring)) >= 0;
    if (own == 0 && self->moves > 0)
        s_warn (
            self,
            "this node holds no data, so it cannot estimate the bytes to move; ask another node");
    double slot_bytes = own > 0 ? (double) disk.bytes / (double) own : 0;
    double room = disk.disk_free > LIMIT_DISK_RESERVE_BYTES
                      ? (double) (disk.disk_free - LIMIT_DISK_RESERVE_BYTES)
                      : 0;
    double need = slot_bytes * (double) self->gains;
    if (disk.disk_free > 0 && need > room)
        s_warn (self,
                "disk space is short on this node: %llu slots would need about %.0f MB, and %.0f "
                "MB are free above the reserve",
                (unsigned long long) self->gains, need / 1048576, room / 1048576);
    double bytes = slot_bytes * (double) self->moves;
    return bytes < 9e18 ? (uint64_t) bytes : (uint64_t) 9e18;
}

/*  Members copy side by side, so the one with the most slots to fill sets the time. The slots that
 *  are complete here give the size of one. */
static uint64_t s_estimate_seconds (const plan_t *self, plan_disk_t disk)
{
    uint64_t whole = 0, most = 0;
    for (uint32_t partition = 0; partition < ring_identity (self->ring)->partitions; partition++) {
        int slot = ring_slot_of (self->ring, partition, ring_self (self->ring));
        whole +=
            slot >= 0 && ring_slot (self->ring, partition, (uint8_t) slot)->phase != SLOT_REBUILD;
    }
    for (size_t i = 0; i < self->members.count; i++)
        most = self->fills[i] > most ? self->fills[i] : most;
    if (whole == 0 || most == 0 || self->settings->repair_bytes == 0)
        return 0;
    double bytes = (double) disk.bytes + (double) disk.keys * RATE_LIMIT_STATE_BYTES;
    double seconds = bytes / (double) whole * (double) most /
                     (double) rate_limit_least (self->settings->repair_bytes);
    return seconds < 9e18 ? (uint64_t) seconds + (seconds > 0) : (uint64_t) 9e18;
}

/* ---- the reply ---- */

/*  A map from each member after the change to its slots. */
static bytes_t s_load (const plan_t *self)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    pack_map (&buffer, s_count_remaining (self));
    for (size_t i = 0; i < self->members.count; i++)
        if (s_remains (self, i)) {
            pack_text (&buffer, self->members.items[i].name);
            pack_uint (&buffer, self->load[i]);
        }
    return buffer_take (&buffer);
}

static void s_tell (plan_t *self, plan_disk_t disk)
{
    plan_reply_t *planned = self->planned;
    s_warn_of_members (self);
    s_warn_of_zones (self);
    s_warn_of_weights (self);
    GIVE (plan_reply, planned, bytes, s_estimate_bytes (self, disk));
    GIVE (plan_reply, planned, seconds, s_estimate_seconds (self, disk));
    s_warn_of_present (self);
    GIVE (plan_reply, planned, moves, self->moves);
    GIVE (plan_reply, planned, load, s_load (self));
    GIVE (plan_reply, planned, below_r, self->below_r);
    GIVE (plan_reply, planned, below_w, self->below_w);
    GIVE (plan_reply, planned, lost, self->lost);
    planned->has |= CODEC_BIT (plan_reply, warnings);
}

bool plan_make (const ring_t *ring, const request_t *request, const settings_t *settings,
                plan_disk_t disk, plan_reply_t *planned, char *why, size_t size)
{
    assert (ring != NULL && size > 0);
    memset (planned, 0, sizeof *planned);
    plan_t self = {.ring = ring, .settings = settings, .planned = planned};
    bool fits = s_members (&self, request, why, size) && s_replicas (&self, request, why, size);
    if (fits) {
        s_target (&self);
        s_walk (&self);
        s_tell (&self, disk);
    }
    free (self.target);
    free (self.seats);
    free (self.fills);
    free (self.load);
    free (self.fates);
    free (self.members.items);
    return fits;
}
