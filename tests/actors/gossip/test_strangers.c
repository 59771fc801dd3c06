/*  test_strangers.c - which cluster of its name a node joins. */
#include "incarnation_rig.h"

static bool s_together (const mesh_t *mesh, size_t one, size_t other)
{
    return mesh->nodes[one].folder.identity.cluster == mesh->nodes[other].folder.identity.cluster;
}

/*  Nodes 0 and 1 are a cluster with data, and each other's seeds. The machine of node 1 is new. */
static void s_open (mesh_t *mesh)
{
    rig_cluster (mesh, 3, 2, 3);
    mesh_fill (mesh, 0, 1);
    mesh_stop (mesh, 1);
    mesh_wipe (&mesh->nodes[1]);
    mesh->nodes[1].settings.seeds_count = mesh->nodes[2].settings.seeds_count = 0;
}

Test (strangers, an_empty_cluster_gives_way_only_to_that_of_its_seed)
{
    for (size_t full = 0; full < 2; full++) {
        mesh_t mesh;
        mesh_open (&mesh, 2, 16, 3);
        mesh_seed (&mesh, 1, 1);
        mesh_seed (&mesh, 1, 0);
        rig_cut (&mesh, 0, true);
        mesh_start (&mesh, 0);
        mesh_start (&mesh, 1);
        mesh_fill (&mesh, full, 1);
        mesh_run (&mesh, 7 * SECOND);
        uint64_t cluster = mesh_ring (&mesh, full)->identity.cluster;
        rig_cut (&mesh, 0, false);
        mesh_run (&mesh, 30 * SECOND);
        cr_assert_eq (mesh_ring (&mesh, full)->identity.cluster, cluster);
        cr_assert_eq (s_together (&mesh, 0, 1), full == 0);
        mesh_close (&mesh);
    }
}

Test (strangers, a_node_without_seeds_returns_only_under_the_members_name)
{
    for (int renamed = 0; renamed < 2; renamed++) {
        mesh_t mesh;
        s_open (&mesh);
        if (renamed)
            mesh.nodes[1].settings.name[0] = 'm';
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 30 * SECOND);
        cr_assert_eq (s_together (&mesh, 0, 1), !renamed);
        cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 2);
        mesh_close (&mesh);
    }
}

Test (strangers, a_node_waits_for_its_seed_although_it_has_a_members_name_and_address)
{
    mesh_t mesh;
    s_open (&mesh);
    mesh_seed (&mesh, 1, 2);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_eq (mesh_id (&mesh, 1), 0);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 30 * SECOND);
    cr_assert (mesh_settled (&mesh, 1, 3));
    mesh_close (&mesh);
}

Test (strangers, a_seed_at_a_members_address_leads_into_no_other_cluster)
{
    for (int aside = 0; aside < 2; aside++) {
        mesh_t mesh;
        rig_cluster (&mesh, 2, 2, 3);
        mesh_stop (&mesh, 0);
        mesh_stop (&mesh, 1);
        mesh_wipe (&mesh.nodes[0]);
        mesh.nodes[0].settings.seeds_count = 0;
        mesh_fill (&mesh, 0, 1);
        if (aside)
            mesh_set_aside (&mesh.nodes[1]);
        mesh_start (&mesh, 0);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 30 * SECOND);
        cr_assert_not (s_together (&mesh, 0, 1));
        mesh_close (&mesh);
    }
}
