/*  push.c - see push.h. */
#include "push.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "removal_conflicts.h"
#include "hello.h"
#include "actors/gossip/detector/neighbours.h"
#include "actors/gossip/detector/probe_budget.h"
#include "core/ring.h"
#include "messages/minmax.h"

#define PUSHES 3
#define ODDS 10                     /* one second in so many has these extra greetings */
constexpr uint64_t ANYWHERE_S = 30; /* one second in so many, any member may get news */
/* A lagging node greets a down member once in so many seconds. */
constexpr uint64_t LAG_PERIOD_S = 6;
#define MEMBERS_MAX 1024u              /* rows in a message: within LIMIT_GOSSIP_FRAME_BYTES */
constexpr uint64_t ROW_PAUSE_US = 250; /* for each slot row that a digest called for, ... */
constexpr uint64_t PAUSE_MAX_US = 6'000'000; /* ... up to this */

/* ---- rows on their way out ---- */

/*  Rows for one node, in as many messages as they need. */
typedef struct {
    gossip_t *gossip;
    uint64_t node;
    bytes_t endpoint;
    message_t *message; /* The message that collects the rows, or NULL before the first row. */
} row_batch_t;

static void s_dispatch (row_batch_t *self)
{
    if (self->message != NULL)
        gossip_send (self->gossip, self->node, self->endpoint, &self->message);
}

static rows_t *s_open (row_batch_t *self)
{
    if (self->message == NULL)
        self->message = message_new (MESSAGE_rows);
    return &self->message->rows;
}

static void s_put_member (row_batch_t *self, const member_t *row)
{
    member_list_t *list = &s_open (self)->members;
    if (list->items == NULL)
        list->items = memory_new (MIN_OF (self->gossip->table.members_count, MEMBERS_MAX),
                                  sizeof *list->items);
    codec_copy (&member_schema, row, &list->items[list->count++]);
    if (list->count == MEMBERS_MAX)
        s_dispatch (self);
}

static void s_put_partition (row_batch_t *self, uint32_t partition)
{
    const cluster_state_t *table = &self->gossip->table;
    uint8_t n = table->identity.n;
    slot_list_t *list = &s_open (self)->slots;
    for (uint8_t slot = 0; slot < n; slot++) {
        const slot_t *row = cluster_state_slot (table, partition, slot);
        if (row->version == 0)
            continue;
        list->items = memory_grow (list->items, list->count, sizeof *list->items);
        list->items[list->count++] = *row;
    }
    if (list->count + n > LIMIT_GOSSIP_SLOTS)
        s_dispatch (self);
}

/* ---- whom to talk to ---- */

typedef enum { WHO_REACHABLE, WHO_NEW, WHO_DOWN } who_t;

static who_t s_who (const watched_peer_t *peer)
{
    if (peer->reachable)
        return WHO_REACHABLE;
    return peer->settled ? WHO_DOWN : WHO_NEW;
}

/*  A random peer of that kind that is not marked. NULL: there is none. A reachable one is mostly a
 *  neighbour, but not always: failures could split the graph of neighbours. */
static const watched_peer_t *s_pick (gossip_t *self, who_t who, const bool *marked)
{
    const failure_detector_t *detector = &self->detector;
    uint64_t *nodes = memory_new (detector->count, sizeof *nodes);
    size_t count = 0;
    for (size_t i = 0; i < detector->count; i++)
        if (s_who (&detector->items[i]) == who && (marked == NULL || !marked[i]))
            nodes[count++] = detector->items[i].node;
    bool anywhere = (self->now_us / GOSSIP_SECOND_US + self->node) % ANYWHERE_S == 0;
    if (who == WHO_REACHABLE && !anywhere)
        count = neighbours_select (self->node, detector->count, nodes, count);
    uint64_t chosen = count > 0 ? nodes[rng_below (&self->rng, count)] : 0;
    free (nodes);
    return failure_detector_find (detector, chosen);
}

/* ---- digests ---- */

static message_t *s_digest (gossip_t *self, bool answer, bool unheard)
{
    message_t *message = message_new (MESSAGE_digest);
    digest_t *digest = &message->digest;
    hello_fill (self, &digest->hello);
    digest->answer = answer;
    digest->excludes = true;
    digest->unheard = unheard;
    digest->members.items = memory_new (self->table.members_count, sizeof (row_id_t));
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].now;
        if (row->node != 0)
            digest->members.items[digest->members.count++] =
                (row_id_t){.node = row->node,
                           .version = cluster_state_revision (row),
                           .exclusions = removal_conflicts_hash (&row->exclusions)};
    }
    digest->groups.count = cluster_state_groups (&self->table);
    digest->groups.items = memory_new (digest->groups.count, sizeof (hash_t));
    for (size_t i = 0; i < digest->groups.count; i++)
        digest->groups.items[i].hash = cluster_state_group_hash (&self->table, i);
    return message;
}

void push_digest (gossip_t *self, uint64_t node, bytes_t endpoint, bool answer)
{
    const watched_peer_t *peer = failure_detector_find (&self->detector, node);
    message_t *message = s_digest (self, answer, peer != NULL && !peer->heard);
    gossip_send (self, node, endpoint, &message);
}

void push_ask_table (gossip_t *self, uint64_t node)
{
    message_t *message = s_digest (self, false, true);
    gossip_send (self, node, bytes_view (NULL, 0), &message);
}

/*  Whether this second has an extra greeting. A large cluster as a whole sends one a second,
 *  because one node has to answer them all. */
static bool s_greets (gossip_t *self)
{
    return rng_below (&self->rng, MAX_OF (self->detector.count, ODDS)) == 0;
}

/*  Greets one of the seeds, other than this node. */
static void s_greet_seed (gossip_t *self)
{
    const settings_t *settings = &self->settings;
    size_t others[LIMIT_SEEDS_COUNT];
    size_t count = 0;
    for (size_t i = 0; i < settings->seeds_count; i++)
        if (!gossip_is_own (self, bytes_text (settings->seeds[i])))
            others[count++] = i;
    if (count > 0)
        hello_greet_seed (self, others[rng_below (&self->rng, count)]);
}

/*  Sends digests to members that have not shown their tables. */
static void s_ask_unheard (gossip_t *self)
{
    const failure_detector_t *detector = &self->detector;
    size_t first = detector->count > 0 ? (size_t) rng_below (&self->rng, detector->count) : 0;
    size_t asked = 0;
    for (size_t i = 0; i < detector->count && asked < PUSHES; i++) {
        const watched_peer_t *peer = &detector->items[(first + i) % detector->count];
        if (peer->heard || s_who (peer) == WHO_DOWN)
            continue;
        push_digest (self, peer->node, bytes_view (NULL, 0), false);
        asked++;
    }
}

/*  Greets members that are down. One may be back with an empty folder, while all its seeds are
 *  down. A member that answers late needs no greeting. */
static void s_greet_down (gossip_t *self, size_t max)
{
    bool *marked = memory_new (self->detector.count, sizeof *marked);
    for (size_t i = 0; i < self->detector.count; i++)
        marked[i] = probe_budget_answered_late (&self->detector.items[i], self->now_us);
    for (size_t greeted = 0; greeted < max; greeted++) {
        const watched_peer_t *peer = s_pick (self, WHO_DOWN, marked);
        if (peer == NULL)
            break;
        marked[peer - self->detector.items] = true;
        hello_greet (self, cluster_state_member (&self->table, peer->node)->gossip);
    }
    free (marked);
}

/*  Greets a removed member. It may run on the other side of a partition, and have removed this
 *  node. The greetings tell both sides which removal stands. */
static void s_greet_removed (gossip_t *self, bool alone)
{
    const member_t *chosen = NULL;
    uint64_t seen = 0;
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].now;
        if (row->node != 0 && row->state == MEMBER_REMOVED && rng_below (&self->rng, ++seen) == 0)
            chosen = row;
    }
    if (chosen != NULL && (alone || s_greets (self)))
        hello_greet (self, chosen->gossip);
}

void push_beat (gossip_t *self)
{
    const watched_peer_t *peer = s_pick (self, WHO_REACHABLE, NULL);
    if (peer == NULL)
        peer = s_pick (self, WHO_NEW, NULL);
    bool lags = probe_budget_lags (&self->detector, self->now_us);
    bool alone = peer == NULL && !lags;
    bool pauses = self->now_us < self->digest_us;
    size_t greetings = PUSHES;
    if (lags) { /* a greeting causes three messages, and takes the place of three digests */
        uint64_t second = self->now_us / GOSSIP_SECOND_US % LAG_PERIOD_S;
        greetings = second == 0;
        pauses |= second < 3 && s_pick (self, WHO_DOWN, NULL) != NULL;
    }
    if (peer != NULL && peer->heard && !pauses)
        push_digest (self, peer->node, bytes_view (NULL, 0), false);
    if (!pauses)
        s_ask_unheard (self);
    s_greet_down (self, greetings);
    if (self->settings.join_hosts_count > 0 && !failure_detector_all_reachable (&self->detector) &&
        (alone || !failure_detector_large (&self->detector) || s_greets (self)))
        hello_greet_hosts (self);
    if (alone || s_greets (self))
        s_greet_seed (self);
    s_greet_removed (self, alone);
}

/*  The digest's entry for a node; zeros: there is none. A digest is sorted. If it is not, some rows
 *  are sent in vain. */
static row_id_t s_told (const row_id_list_t *list, uint64_t node)
{
    size_t min = 0, max = list->count;
    while (min < max) {
        size_t middle = (min + max) / 2;
        if (list->items[middle].node == node)
            return list->items[middle];
        if (list->items[middle].node < node)
            min = middle + 1;
        else
            max = middle;
    }
    return (row_id_t){0};
}

/*  Whether the sender of the digest has other exclusions in this row. */
static bool s_excludes_others (const row_id_t *told, const member_t *row)
{
    return told->exclusions != removal_conflicts_hash (&row->exclusions);
}

/*  Whether the digest has a row that this node lacks, or has an older version of. */
static bool s_lacking (const gossip_t *self, const digest_t *digest)
{
    for (size_t i = 0; i < digest->members.count; i++) {
        const row_id_t *told = &digest->members.items[i];
        const entry_t *entry = cluster_state_find (&self->table, told->node);
        if (entry == NULL || entry->now.node == 0 || s_excludes_others (told, &entry->now))
            return true;
        if (cluster_state_revision (&entry->now) < told->version)
            return true;
    }
    return false;
}

/*  Whether the sender of the digest, with the process `nonce`, lacks this row. It also lacks its
 *  own row if another process wrote that under the same version. */
static bool s_wanted (const digest_t *digest, uint64_t nonce, const member_t *row)
{
    row_id_t told = s_told (&digest->members, row->node);
    bool twin = row->node == digest->hello.node &&
                (row->nonce != nonce || !bytes_equal (row->gossip, digest->hello.gossip));
    uint64_t revision = cluster_state_revision (row);
    return revision > told.version || (twin && revision == told.version) ||
           s_excludes_others (&told, row);
}

/*  While many slots move, each digest makes both sides send most of their tables, and the more so
 *  the further a busy node is behind. So a node of a large cluster pauses its own digests. */
static void s_pause_digests (gossip_t *self, uint64_t rows)
{
    if (!failure_detector_large (&self->detector))
        return;
    uint64_t pause_us = self->digest_us > self->now_us ? self->digest_us - self->now_us : 0;
    pause_us += rows * ROW_PAUSE_US;
    self->digest_us = self->now_us + MIN_OF (pause_us, PAUSE_MAX_US);
}

/*  Whether this node has sent so many rows that it passes over digests which call for more. */
static bool s_overdrawn (const gossip_t *self)
{
    return self->digest_us > self->now_us + PAUSE_MAX_US / 2;
}

/*  Packs the slots of each group that differs, unless overdrawn. Returns whether any did. */
static bool s_put_groups (row_batch_t *batch, const digest_t *digest)
{
    cluster_state_t *table = &batch->gossip->table;
    bool differs[LIMIT_GROUPS_COUNT];
    bool any = false;
    for (size_t i = 0; i < digest->groups.count; i++) {
        differs[i] = cluster_state_group_hash (table, i) != digest->groups.items[i].hash;
        any = any || differs[i];
    }
    if (s_overdrawn (batch->gossip))
        return any;
    for (uint32_t partition = 0; any && partition < table->identity.partitions; partition++)
        if (differs[cluster_state_group (table, partition)]) {
            s_put_partition (batch, partition);
            s_pause_digests (batch->gossip, table->identity.n);
        }
    return any;
}

void push_missing (gossip_t *self, const message_t *message)
{
    const digest_t *digest = &message->digest;
    row_batch_t batch = {
        .gossip = self, .node = message->from.node, .endpoint = digest->hello.gossip};
    bool lacking = s_lacking (self, digest), differs = lacking;
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].now;
        if (row->node == 0 || !s_wanted (digest, message->origin.nonce, row))
            continue;
        s_put_member (&batch, row);
        differs = true;
    }
    bool overdrawn = s_overdrawn (self);
    bool groups = s_put_groups (&batch, digest);
    differs |= groups;
    s_dispatch (&batch);
    if (!lacking && !groups &&
        failure_detector_recent (&self->detector, message->from.node, &message->origin))
        failure_detector_listen (&self->detector, message->from.node,
                                 failure_detector_sent_us (&self->detector, message->from.node,
                                                           &message->origin, self->now_us));
    if ((differs || digest->unheard) && !digest->answer && !(groups && overdrawn))
        push_digest (self, message->from.node, digest->hello.gossip, true);
}

/* ---- pushes ---- */

static void s_push_to (gossip_t *self, uint64_t node, const member_list_t *members,
                       const bool *partitions)
{
    row_batch_t batch = {.gossip = self, .node = node};
    for (size_t i = 0; i < members->count; i++) {
        const member_t *row = cluster_state_member (&self->table, members->items[i].node);
        if (row != NULL)
            s_put_member (&batch, row);
    }
    for (uint32_t partition = 0; partition < self->table.identity.partitions; partition++)
        if (partitions[partition])
            s_put_partition (&batch, partition);
    s_dispatch (&batch);
}

static int s_by_node (const void *a, const void *b)
{
    const push_t *one = a, *other = b;
    if (one->node != other->node)
        return one->node < other->node ? -1 : 1;
    return (one->partition > other->partition) - (one->partition < other->partition);
}

void push_partitions (gossip_t *self, push_t *pushes, size_t count)
{
    qsort (pushes, count, sizeof *pushes, s_by_node);
    row_batch_t batch = {.gossip = self};
    for (size_t i = 0; i < count; i++) {
        if (pushes[i].node != batch.node)
            s_dispatch (&batch);
        batch.node = pushes[i].node;
        if (i == 0 || s_by_node (&pushes[i - 1], &pushes[i]) != 0)
            s_put_partition (&batch, pushes[i].partition);
    }
    s_dispatch (&batch);
}

void push_changes (gossip_t *self, const member_list_t *members, const slot_list_t *slots,
                   const slot_list_t *empty_moves)
{
    if (members->count + slots->count + empty_moves->count == 0 || self->detector.count == 0 ||
        self->incarnation.unconfirmed) /* its new row would hide that the folder is older */
        return;
    bool *partitions = memory_new (self->table.identity.partitions, sizeof *partitions);
    bool *marked = memory_new (self->detector.count, sizeof *marked);
    const slot_list_t *const lists[] = {slots, empty_moves};
    for (size_t k = 0; k < 2; k++)
        for (size_t i = 0; i < lists[k]->count; i++)
            partitions[lists[k]->items[i].partition] = true;
    for (size_t pushed = 0; pushed < PUSHES; pushed++) {
        const watched_peer_t *peer = s_pick (self, WHO_REACHABLE, marked);
        if (peer == NULL)
            peer = s_pick (self, WHO_NEW, marked);
        if (peer == NULL)
            break;
        marked[peer - self->detector.items] = true;
        s_push_to (self, peer->node, members, partitions);
    }
    free (marked);
    free (partitions);
}
