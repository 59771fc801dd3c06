/*  transfers_rig.h - for tests of moving slots: a cluster with data on the mesh, and a model of its
 *  replicas and of anti-entropy.
 *
 *  The model tracks whether a node has all acknowledged writes of its slot. A copy is valid only
 *  under the row by which it was streamed. After a new row or a restart of the receiver, the owner
 *  may have acknowledged writes that were not forwarded. Invariants are checked every 10 ms.
 */
#ifndef CARTWHEEL_TEST_TRANSFERS_RIG_H
#define CARTWHEEL_TEST_TRANSFERS_RIG_H

#include "mesh.h"

#define RIG_PARTITIONS 16u
constexpr uint64_t RIG_STEP_US = 10 * MS;
#define RIG_WHOLE UINT64_MAX

typedef struct {
    mesh_t mesh;
    /* A node's data of a partition: RIG_WHOLE, or the version of the row under which it was
     * streamed; 0: incomplete. */
    uint64_t has[MESH_NODES][RIG_PARTITIONS];
    bool streams;     /* slots that come are copied */
    bool silent;      /* ... but gossip gets no `slot_rebuilt` */
    bool mends;       /* slots in REBUILD are rebuilt */
    bool discards;    /* leftovers are deleted */
    unsigned rebuilt; /* slots that were rebuilt */
} rig_t;

/* ---- rows ---- */

/*  The table in effect at a node; NULL where it is not up or in no cluster. */
static inline const cluster_state_t *rig_table (const rig_t *rig, size_t node)
{
    const mesh_node_t *at = &rig->mesh.nodes[node];
    if (!at->up || gossip_cluster (at->drive.core) == 0)
        return NULL;
    return &((const gossip_t *) at->drive.core)->table;
}

static inline uint64_t rig_id (const rig_t *rig, size_t node)
{
    return rig->mesh.nodes[node].folder.identity.node;
}

/*  The index of the node with that id; MESH_NODES: there is none. */
static inline size_t rig_index (const rig_t *rig, uint64_t id)
{
    size_t node = 0;
    while (node < MESH_NODES && (id == 0 || rig_id (rig, node) != id))
        node++;
    return node;
}

/*  Whether the node owns a slot of the partition, or waits for one, as it knows itself. */
static inline bool rig_concerns (const rig_t *rig, size_t node, uint32_t partition)
{
    const cluster_state_t *table = rig_table (rig, node);
    for (uint8_t slot = 0; table != NULL && slot < table->identity.n; slot++) {
        const slot_t *row = cluster_state_slot (table, partition, slot);
        if (row->owner == rig_id (rig, node) ||
            (row->pending == rig_id (rig, node) && !cluster_state_gone (table, row->owner)))
            return true;
    }
    return false;
}

/*  Slots of a node, as it knows itself. */
static inline size_t rig_load (const rig_t *rig, size_t node)
{
    const cluster_state_t *table = rig_table (rig, node);
    size_t load = 0;
    for (uint32_t p = 0; table != NULL && p < table->identity.partitions; p++)
        for (uint8_t slot = 0; slot < table->identity.n; slot++)
            load += cluster_state_slot (table, p, slot)->owner == rig_id (rig, node);
    return load;
}

static inline member_state_t rig_state (const rig_t *rig, size_t viewer, size_t node)
{
    const member_t *row = cluster_state_member (rig_table (rig, viewer), rig_id (rig, node));
    cr_assert_not_null (row);
    return row->state;
}

/* ---- the model of replicas ---- */

static inline void rig_tell (rig_t *rig, size_t node, const slot_t *row)
{
    message_t *rebuilt = message_new (MESSAGE_slot_rebuilt);
    rebuilt->slot_rebuilt.id = (slot_id_t) {.partition = row->partition, .slot = row->slot};
    rebuilt->slot_rebuilt.version = row->version;
    mesh_tell (&rig->mesh, node, ROLE_ANTIENTROPY, rebuilt);
}

static inline void rig_store (rig_t *rig, size_t node, uint32_t partition, uint64_t what)
{
    mesh_node_t *at = &rig->mesh.nodes[node];
    rig->has[node][partition] = what;
    if (!at->full[partition])
        mesh_fill (&rig->mesh, node, partition);
}

/*  A slot comes to the node: the copy is whole as of this row. */
static inline void rig_stream (rig_t *rig, size_t node, const slot_t *row)
{
    size_t owner = rig_index (rig, row->owner);
    if (!rig->streams || owner == MESH_NODES || !rig->mesh.nodes[owner].up)
        return;
    const cluster_state_t *theirs = rig_table (rig, owner);
    if (theirs == NULL ||
        cluster_state_slot (theirs, row->partition, row->slot)->version != row->version)
        return; /* the owner would refuse: it goes by another row */
    cr_assert_eq (rig->has[owner][row->partition], RIG_WHOLE);
    rig_store (rig, node, row->partition, row->version);
    if (!rig->silent)
        rig_tell (rig, node, row);
}

static inline void rig_mend (rig_t *rig, size_t node, const slot_t *row)
{
    if (!rig->mends)
        return;
    rig->rebuilt++;
    rig_store (rig, node, row->partition, RIG_WHOLE);
    rig_tell (rig, node, row);
}

/*  Does the work of a node's replica and anti-entropy for one partition. */
static inline void rig_work (rig_t *rig, size_t node, uint32_t partition)
{
    mesh_node_t *at = &rig->mesh.nodes[node];
    const cluster_state_t *table = rig_table (rig, node);
    if (table == NULL)
        return;
    if (!rig_concerns (rig, node, partition)) {
        rig->has[node][partition] = 0;
        if (at->full[partition] && rig->discards) {
            at->full[partition] = false;
            at->keys--;
        }
        return;
    }
    for (uint8_t slot = 0; slot < table->identity.n && rig_table (rig, node) != NULL; slot++) {
        const slot_t row = *cluster_state_slot (table, partition, slot);
        if (row.pending == rig_id (rig, node))
            rig_stream (rig, node, &row);
        else if (row.owner == rig_id (rig, node) && row.phase != SLOT_READY)
            rig_mend (rig, node, &row);
    }
}

/* ---- what must hold ---- */

/*  Checks a slot of the node: no other node owns it, and a READY slot has all its data. */
static inline void rig_check_own (rig_t *rig, size_t node, const slot_t *row)
{
    uint32_t p = row->partition;
    for (size_t other = 0; other < rig->mesh.count; other++) {
        const cluster_state_t *table = other != node ? rig_table (rig, other) : NULL;
        cr_assert (table == NULL ||
                       cluster_state_slot (table, p, row->slot)->owner != rig_id (rig, other),
                   "%u/%u belongs to node%zu and node%zu", p, row->slot, node + 1, other + 1);
    }
    if (row->phase != SLOT_READY)
        return;
    uint64_t *has = &rig->has[node][p];
    cr_assert (*has == RIG_WHOLE || (*has != 0 && *has + 1 == row->version),
               "node%zu answers for %u/%u by row %llu, and has what row %llu had", node + 1, p,
               row->slot, (unsigned long long) row->version, (unsigned long long) *has);
    *has = RIG_WHOLE;
}

static inline void rig_check (rig_t *rig)
{
    for (size_t node = 0; node < rig->mesh.count; node++) {
        const cluster_state_t *table = rig_table (rig, node);
        for (uint32_t p = 0; table != NULL && p < table->identity.partitions; p++) {
            unsigned held = 0;
            for (uint8_t slot = 0; slot < table->identity.n; slot++) {
                const slot_t *row = cluster_state_slot (table, p, slot);
                held += row->owner == rig_id (rig, node) || row->pending == rig_id (rig, node);
                if (row->owner == rig_id (rig, node))
                    rig_check_own (rig, node, row);
            }
            cr_assert_leq (held, 1, "node%zu has %u slots of partition %u", node + 1, held, p);
        }
    }
}

/*  Whether no slot moves or is rebuilt, in any node's table. */
static inline bool rig_at_rest (const rig_t *rig)
{
    for (size_t node = 0; node < rig->mesh.count; node++) {
        const cluster_state_t *table = rig_table (rig, node);
        for (uint32_t p = 0; table != NULL && p < RIG_PARTITIONS; p++)
            for (uint8_t slot = 0; slot < 3; slot++) {
                const slot_t *row = cluster_state_slot (table, p, slot);
                if (row->pending != 0 || row->phase != SLOT_READY)
                    return false;
            }
    }
    return true;
}

/* ---- time ---- */

static inline void rig_step (rig_t *rig)
{
    mesh_run (&rig->mesh, RIG_STEP_US);
    rig_check (rig);
    for (size_t node = 0; node < rig->mesh.count; node++)
        for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
            rig_work (rig, node, p);
    rig_check (rig);
}

static inline void rig_run (rig_t *rig, uint64_t us)
{
    for (uint64_t spent = 0; spent < us; spent += RIG_STEP_US)
        rig_step (rig);
}

/*  Lets at most `us` pass until it holds. Whether it does. */
static inline bool rig_until (rig_t *rig, bool (*holds) (const rig_t *rig), uint64_t us)
{
    for (uint64_t spent = 0; spent < us && !holds (rig); spent += RIG_STEP_US)
        rig_step (rig);
    return holds (rig);
}

/*  Ends a node's process. Copies of slots that were moving to it become incomplete. */
static inline void rig_stop (rig_t *rig, size_t node)
{
    const slot_list_t *rows = &rig->mesh.nodes[node].folder.slots;
    bool owns[RIG_PARTITIONS] = {false};
    for (size_t i = 0; i < rows->count; i++)
        if (rows->items[i].owner == rig_id (rig, node))
            owns[rows->items[i].partition] = true;
    mesh_stop (&rig->mesh, node);
    for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
        rig->has[node][p] = owns[p] && rig->has[node][p] != 0 ? RIG_WHOLE : 0;
}

static inline void rig_restart (rig_t *rig, size_t node)
{
    rig_stop (rig, node);
    mesh_start (&rig->mesh, node);
}

/* ---- life ---- */

/*  The first `count` of the nodes are a cluster, n = 3, with a record in each of its slots. */
static inline void rig_open (rig_t *rig, size_t nodes, size_t count)
{
    memset (rig, 0, sizeof *rig);
    rig->streams = rig->mends = rig->discards = true;
    mesh_open_cluster (&rig->mesh, nodes, count);
    for (size_t node = 0; node < count; node++)
        for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
            if (rig_concerns (rig, node, p))
                rig_store (rig, node, p, RIG_WHOLE);
    rig_run (rig, 3 * SECOND);
}

static inline void rig_close (rig_t *rig)
{
    mesh_close (&rig->mesh);
}

/*  Slots of a node that are on their way to another one. */
static inline unsigned rig_going (const rig_t *rig, size_t node)
{
    unsigned going = 0;
    for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
        for (uint8_t slot = 0; slot < 3; slot++) {
            const slot_t *row = cluster_state_slot (rig_table (rig, node), p, slot);
            going += row->owner == rig_id (rig, node) && row->pending != 0;
        }
    return going;
}

static inline void rig_leave (rig_t *rig, size_t node)
{
    message_t *admin = message_new (MESSAGE_admin);
    admin->admin.request = 7;
    admin->admin.op = OP_LEAVE;
    mesh_tell (&rig->mesh, node, ROLE_COORDINATOR, admin);
}

#endif
