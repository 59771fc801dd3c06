/*  incarnation_rig.h - for tests of a node's identity and the phases of its slots: clusters on the
 *  mesh, restored folders, and each node's view of the slots.
 */
#ifndef CARTWHEEL_INCARNATION_RIG_H
#define CARTWHEEL_INCARNATION_RIG_H

#include "mesh.h"

static inline void rig_open (mesh_t *mesh, size_t nodes, uint8_t n)
{
    mesh_open (mesh, nodes, 16, n);
    for (size_t i = 0; i < nodes; i++) {
        mesh_seed (mesh, i, 0);
        mesh_seed (mesh, i, 1);
    }
}

/*  The first nodes become a cluster. */
static inline void rig_found (mesh_t *mesh, size_t count)
{
    for (size_t i = 0; i < count; i++)
        mesh_start (mesh, i);
    cr_assert (mesh_settle (mesh, 0, count, 15 * SECOND));
    mesh_run (mesh, 3 * SECOND);
}

static inline void rig_cluster (mesh_t *mesh, size_t nodes, size_t count, uint8_t n)
{
    rig_open (mesh, nodes, n);
    rig_found (mesh, count);
}

/*  Slots of `owner` in that phase, as the viewer has them. */
static inline size_t rig_count (const mesh_t *mesh, size_t viewer, uint64_t owner,
                                slot_phase_t phase)
{
    size_t count = 0;
    const snapshot_t *ring = mesh_ring (mesh, viewer);
    for (size_t i = 0; ring != NULL && i < ring->slots.count; i++)
        count += ring->slots.items[i].owner == owner && ring->slots.items[i].phase == phase;
    return count;
}

static inline slot_t rig_slot (const mesh_t *mesh, size_t viewer, uint64_t owner)
{
    const snapshot_t *ring = mesh_ring (mesh, viewer);
    for (size_t i = 0; i < ring->slots.count; i++)
        if (ring->slots.items[i].owner == owner)
            return ring->slots.items[i];
    cr_assert_fail ("it owns no slot");
    return (slot_t) {0};
}

static inline slot_t rig_same_slot (const mesh_t *mesh, size_t viewer, slot_t wanted)
{
    const snapshot_t *ring = mesh_ring (mesh, viewer);
    for (size_t i = 0; i < ring->slots.count; i++)
        if (ring->slots.items[i].partition == wanted.partition &&
            ring->slots.items[i].slot == wanted.slot)
            return ring->slots.items[i];
    return (slot_t) {0};
}

static inline void rig_rebuilt (mesh_t *mesh, size_t node, slot_t slot, uint64_t version)
{
    message_t *rebuilt = message_new (MESSAGE_slot_rebuilt);
    rebuilt->slot_rebuilt.id = (slot_id_t) {.partition = slot.partition, .slot = slot.slot};
    rebuilt->slot_rebuilt.version = version;
    mesh_tell (mesh, node, ROLE_ANTIENTROPY, rebuilt);
    mesh_run (mesh, 50 * MS);
}

static inline void rig_doubt (mesh_t *mesh, size_t node, slot_t slot, uint64_t version)
{
    message_t *doubt = message_new (MESSAGE_slot_damaged);
    doubt->slot_damaged.id = (slot_id_t) {.partition = slot.partition, .slot = slot.slot};
    doubt->slot_damaged.version = version;
    mesh_tell (mesh, node, ROLE_REPLICA, doubt);
    mesh_run (mesh, 50 * MS);
}

/*  Reports all of the node's rebuilds as complete. */
static inline void rig_rebuild (mesh_t *mesh, size_t node)
{
    const snapshot_t *ring = mesh_ring (mesh, node);
    slot_list_t slots = {.items = memory_new (ring->slots.count, sizeof (slot_t))};
    for (size_t i = 0; i < ring->slots.count; i++)
        slots.items[slots.count++] = ring->slots.items[i];
    for (size_t i = 0; i < slots.count; i++)
        if (slots.items[i].owner == mesh_id (mesh, node) && slots.items[i].phase != SLOT_READY)
            rig_rebuilt (mesh, node, slots.items[i], slots.items[i].version);
    free (slots.items);
    cr_assert_eq (rig_count (mesh, node, mesh_id (mesh, node), SLOT_REBUILD), 0);
}

static inline void rig_restart (mesh_t *mesh, size_t node)
{
    mesh_stop (mesh, node);
    mesh_start (mesh, node);
    mesh_run (mesh, 2 * SECOND);
}

/*  The folder of a node that is stopped, to be put back. */
static inline load_rows_reply_t rig_backup (const mesh_t *mesh, size_t node)
{
    load_rows_reply_t backup;
    codec_copy (&load_rows_reply_schema, &mesh->nodes[node].folder, &backup);
    return backup;
}

/*  Takes the backup. */
static inline void rig_restore (mesh_t *mesh, size_t node, load_rows_reply_t *backup)
{
    codec_clear (&load_rows_reply_schema, &mesh->nodes[node].folder);
    mesh->nodes[node].folder = *backup;
}

static inline void rig_cut (mesh_t *mesh, size_t node, bool cut)
{
    for (size_t i = 0; i < mesh->count; i++)
        mesh->cut[node][i] = mesh->cut[i][node] = cut;
}

#endif
