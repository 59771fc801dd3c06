/*  test_horizon.c - a cluster with thousands of former members admits another node, and still
 *  refuses the former ones.
 */
#include "mesh.h"

#define FORMER 0x1000000000000000u /* the first of their ids */

/*  Three members whose folders list so many former members. The fourth node has not joined yet. */
static void s_age (mesh_t *mesh, unsigned former)
{
    mesh_open_cluster (mesh, 4, 3);
    for (size_t node = 0; node < 3; node++)
        mesh_stop (mesh, node);
    for (unsigned i = 0; i < former; i++) {
        char name[32];
        snprintf (name, sizeof name, "vm-%u", i);
        const member_t row = {.node = FORMER + i,
                              .name = bytes_text (name),
                              .gossip = bytes_text ("tcp://10.0.0.1:3"),
                              .weight = 1,
                              .state = i % 2 ? MEMBER_LEFT : MEMBER_REMOVED,
                              .version = 5,
                              .joined = 2 * i + 10,
                              .left = 2 * i + 11,
                              .boots = 1,
                              .nonce = i + 1};
        for (size_t node = 0; node < 3; node++)
            mesh_keep_member (&mesh->nodes[node], &row);
    }
}

static bool s_joined (const mesh_t *mesh)
{
    const snapshot_t *ring = mesh_ring (mesh, 3);
    return ring != NULL && ring->identity.cluster != 0;
}

/* tier: release, sanitized: never */
Test (horizon, who_went_long_ago_makes_room)
{
    static mesh_t mesh;
    s_age (&mesh, LIMIT_MEMBERS_COUNT - 3);
    mesh_start (&mesh, 0);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 5 * SECOND);
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 15 * SECOND);
    cr_assert_not (s_joined (&mesh), "the third might know of them still");
    cr_assert (mesh_said (&mesh, 3, "table of members is full"), "%s", mesh.nodes[3].log);
    mesh_start (&mesh, 2);
    for (unsigned spent = 0; spent < 90 && !s_joined (&mesh); spent++)
        mesh_run (&mesh, SECOND);
    cr_assert (s_joined (&mesh), "%s", mesh.nodes[3].log);
    mesh_run (&mesh, 10 * SECOND);
    for (size_t node = 0; node < 4; node++) {
        cr_assert_lt (mesh_ring (&mesh, node)->members.count, LIMIT_MEMBERS_COUNT * 3 / 4);
        cr_assert_eq (mesh_ring (&mesh, node)->version, mesh_ring (&mesh, 0)->version);
        cr_assert_eq (mesh.nodes[node].folder.members.count, mesh_ring (&mesh, node)->members.count,
                      "the disk has no more");
        cr_assert (mesh_ring (&mesh, node)->heard);
    }
    mesh_close (&mesh);
}

/*  A machine that was removed while it was off is found years later, and started. */
Test (horizon, who_is_forgotten_does_not_come_back)
{
    static mesh_t mesh;
    mesh_open_cluster (&mesh, 4, 4);
    uint64_t gone = mesh_id (&mesh, 3);
    mesh_stop (&mesh, 3);
    mesh_run (&mesh, 8 * SECOND);
    for (size_t node = 0; node < 3; node++) {
        cluster_state_t *table = &((gossip_t *) mesh.nodes[node].drive.core)->table;
        const node_id_list_t nobody = {0};
        cluster_state_exclude (table, gone, mesh_id (&mesh, 0), &nobody);
    }
    mesh_run (&mesh, 3 * SECOND);
    member_t row; /* one member raises its horizon above all former members */
    gossip_t *first = mesh.nodes[0].drive.core;
    codec_copy (&member_schema, &cluster_state_find (&first->table, first->node)->newest, &row);
    row.forgets = cluster_state_time (&first->table);
    row.version++;
    cluster_state_offer_member (&first->table, &row);
    codec_clear (&member_schema, &row);
    mesh_run (&mesh, 5 * SECOND);
    for (size_t node = 0; node < 3; node++)
        cr_assert_null (mesh_row (&mesh.nodes[node], gone), "node%zu", node + 1);
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_not (mesh.nodes[3].up);
    cr_assert_not_null (strstr (mesh.nodes[3].halted, "was removed"));
    for (size_t node = 0; node < 3; node++)
        cr_assert_null (mesh_row (&mesh.nodes[node], gone));
    mesh_close (&mesh);
}
