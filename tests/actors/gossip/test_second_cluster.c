/*  test_second_cluster.c - when nodes report another cluster of their name. */
#include "incarnation_rig.h"
#include "removal_rig.h"

enum { OCCUPANT = 3, OTHER = 4 };

/*  Returns the nodes that report a second cluster after a while, as bits. */
static unsigned s_reporters (mesh_t *mesh)
{
    unsigned reporters = 0;
    mesh_run (mesh, 12 * SECOND);
    for (size_t i = 0; i < mesh->count; i++) {
        const gossip_t *gossip = mesh->nodes[i].drive.core;
        reporters |= (unsigned) (mesh->nodes[i].up && gossip->second.logged) << i;
    }
    return reporters;
}

/*  The machine of OCCUPANT joins OTHER in a cluster of that name. Both clusters have data. */
static void s_reuse (mesh_t *mesh, const char *name)
{
    mesh_stop (mesh, OCCUPANT);
    mesh_wipe (&mesh->nodes[OCCUPANT]);
    mesh_fill (mesh, 0, 1);
    mesh_run (mesh, 5 * SECOND);
    for (size_t i = OTHER; i >= OCCUPANT; i--) {
        settings_t *settings = &mesh->nodes[i].settings;
        snprintf (settings->cluster, sizeof settings->cluster, "%s", name);
        settings->seeds_count = 0;
        mesh_seed (mesh, i, OTHER);
        mesh_start (mesh, i);
    }
    cr_assert (mesh_settle (mesh, OCCUPANT, OTHER + 1, 15 * SECOND));
    mesh_fill (mesh, OTHER, 1);
}

Test (second_cluster, all_nodes_report_it_until_the_member_is_removed_or_the_occupant_stops)
{
    for (int stops = 0; stops < 2; stops++) {
        mesh_t mesh;
        rig_cluster (&mesh, 5, 4, 3);
        s_reuse (&mesh, mesh.nodes[0].settings.cluster);
        cr_assert_eq (s_reporters (&mesh), 0x1f);
        for (size_t i = 0; i < mesh.count; i++) {
            cr_assert (mesh_said (&mesh, i, "node4 has the address of a member of the cluster"));
            cr_assert (mesh_said (&mesh, i, "node4 (tcp://n4:3) is in cluster "));
            cr_assert (mesh_said (&mesh, i, i < OCCUPANT ? "3 of 4 nodes" : "2 of 2 nodes"));
            cr_assert (mesh_said (&mesh, i, "find your case in recovery.md"));
            cr_assert_not (mesh_said (&mesh, i, "merge"), "%s", mesh.nodes[i].log);
        }
        if (stops)
            mesh_stop (&mesh, OCCUPANT);
        else
            cr_assert_eq (removal_answer (&mesh, 0, "node4", ""), STATUS_OK);
        cr_assert_eq (s_reporters (&mesh), 0);
        mesh_close (&mesh);
    }
}

Test (second_cluster, another_name_is_no_cause)
{
    mesh_t mesh;
    rig_cluster (&mesh, 5, 4, 3);
    s_reuse (&mesh, "staging");
    cr_assert_eq (s_reporters (&mesh), 0);
    mesh_close (&mesh);
}

Test (second_cluster, a_node_that_has_left_is_no_cause_on_either_side)
{
    for (size_t leaver = 2; leaver <= OCCUPANT; leaver++) {
        mesh_t mesh;
        rig_cluster (&mesh, 5, 4, 3);
        message_t *leave = message_new (MESSAGE_admin);
        leave->admin.op = OP_LEAVE;
        mesh_tell (&mesh, leaver, ROLE_COORDINATOR, leave);
        mesh_run (&mesh, 20 * SECOND);
        cr_assert (gossip_has_left (mesh.nodes[leaver].drive.core));
        s_reuse (&mesh, mesh.nodes[0].settings.cluster);
        for (size_t i = 0; leaver != OCCUPANT && i < 2; i++)
            mesh_stop (&mesh, i); /* Only the leaver still sends to the address. */
        cr_assert_eq (s_reporters (&mesh), 0);
        mesh_close (&mesh);
    }
}

Test (second_cluster, a_seed_is_no_cause)
{
    mesh_t mesh;
    mesh_open (&mesh, 2, 16, 3);
    mesh_seed_selfishly (&mesh);
    rig_cut (&mesh, 0, true);
    for (size_t i = 0; i < 2; i++) {
        mesh_start (&mesh, i);
        mesh_fill (&mesh, i, 1);
    }
    mesh_run (&mesh, 7 * SECOND);
    rig_cut (&mesh, 0, false);
    cr_assert_eq (s_reporters (&mesh), 0);
    cr_assert (mesh_said (&mesh, 0, "both hold data. node1 (tcp://n1:3) is in cluster "));
    cr_assert_not (mesh_said (&mesh, 0, "merge"), "%s", mesh.nodes[0].log);
    mesh_close (&mesh);
}
