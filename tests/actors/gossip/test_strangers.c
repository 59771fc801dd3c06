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

/*  The machines of the nodes before `end` have new addresses, and those are the hosts of --join. */
static void s_renumber (mesh_t *mesh, size_t end)
{
    for (size_t i = 0; i < end; i++) {
        settings_t *settings = &mesh->nodes[i].settings;
        mesh_stop (mesh, i);
        snprintf (settings->gossip, sizeof settings->gossip, "tcp://new%zu:3", i + 1);
        settings->join_hosts_count = mesh->count;
        for (size_t k = 0; k < mesh->count; k++)
            snprintf (settings->join_hosts[k], sizeof *settings->join_hosts, "tcp://new%zu:1",
                      k + 1);
    }
}

Test (strangers, members_with_new_addresses_meet_at_the_hosts_of_join)
{
    for (int cut = 0; cut < 2; cut++) {
        mesh_t mesh;
        rig_cluster (&mesh, 4, 4, 3);
        s_renumber (&mesh, 4);
        for (size_t i = 0; i < 4; i++) {
            for (size_t k = 0; k < 4; k++)
                mesh.cut[i][k] = cut && i / 2 != k / 2; /* Two pairs meet first. */
            mesh_start (&mesh, i);
        }
        mesh_run (&mesh, 20 * SECOND);
        cr_assert_eq (mesh_reaches (&mesh, 0, 3), !cut);
        memset (mesh.cut, 0, sizeof mesh.cut);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert (mesh_settled (&mesh, 0, 4));
        for (size_t i = 0; i < 4; i++)
            cr_assert (mesh_reaches (&mesh, i, (i + 1) % 4) && mesh.nodes[i].asides == 0);
        mesh_close (&mesh);
    }
}

Test (strangers, a_host_of_join_in_another_cluster_dissolves_neither_cluster)
{
    for (size_t full = 0; full < 3; full += 2) {
        mesh_t mesh;
        rig_cluster (&mesh, 3, 2, 3);
        s_renumber (&mesh, 2);
        settings_t *other = &mesh.nodes[2].settings;
        snprintf (other->gossip, sizeof other->gossip, "tcp://new3:3");
        other->seeds_count = 0;
        mesh_fill (&mesh, full, 1);
        mesh_start (&mesh, 2);
        mesh_run (&mesh, 5 * SECOND);
        mesh_start (&mesh, 0);
        mesh_run (&mesh, 10 * SECOND);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 20 * SECOND);
        /* An answer of that host may also come when all members are up again. */
        message_t *late = message_new (MESSAGE_greeting);
        hello_fill (mesh.nodes[2].drive.core, &late->greeting.hello);
        mesh_tell (&mesh, 1, ROLE_GOSSIP, late);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert (mesh_settled (&mesh, 0, 2) && mesh_settled (&mesh, 2, 3));
        cr_assert_not (s_together (&mesh, 0, 2));
        mesh_close (&mesh);
    }
}
