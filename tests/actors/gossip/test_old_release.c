/*  test_old_release.c - running nodes before 0.9.0 are refused by name, and their rows are not. */
#include "release_rig.h"

#define OF_0_4_0 (CAPABILITY_TYPES | CAPABILITY_BUNDLES | CAPABILITY_HEARTBEATS)
#define OF_0_5_0 (OF_0_4_0 | CAPABILITY_CHANGES | CAPABILITY_REPLICAS | CAPABILITY_REGIONS)
#define OF_0_6_0                                                                                 \
    (OF_0_5_0 | CAPABILITY_LIFETIMES | CAPABILITY_OUTBOX | CAPABILITY_PAXOS | CAPABILITY_USERS | \
     CAPABILITY_DELTAS | CAPABILITY_LARGE_KEYS)
#define OF_0_7_0                                                                         \
    (OF_0_6_0 | CAPABILITY_REFUSES_0_5 | CAPABILITY_DECIDED_ADDS | CAPABILITY_BYPASSES | \
     CAPABILITY_BRIEF | CAPABILITY_VOTERS | CAPABILITY_LAST_USE)
#define OF_0_8_0 (CAPABILITIES_REQUIRED & ~CAPABILITY_MACHINES)

static void s_as_0_3_0 (message_t *message)
{
    release_rig_age (message, 0);
}

static void s_as_0_4_0 (message_t *message)
{
    release_rig_age (message, OF_0_4_0);
}

static void s_as_0_5_0 (message_t *message)
{
    release_rig_age (message, OF_0_5_0);
}

static void s_as_0_6_0 (message_t *message)
{
    release_rig_age (message, OF_0_6_0);
}

static void s_as_0_7_0 (message_t *message)
{
    release_rig_age (message, OF_0_7_0);
}

static void s_as_0_8_0 (message_t *message)
{
    release_rig_age (message, OF_0_8_0);
}

static void s_start (mesh_t *mesh, size_t node, void (*alter) (message_t *))
{
    mesh->nodes[node].alter = alter;
    mesh_start (mesh, node);
}

static bool s_serves (const mesh_t *mesh, size_t node)
{
    return gossip_cluster (mesh->nodes[node].drive.core) != 0;
}

/*  Three stopped members, whose folders were last used by 0.8.0. */
static void s_open_stopped (mesh_t *mesh)
{
    mesh_open_cluster (mesh, 3, 3);
    for (size_t i = 0; i < 3; i++) {
        mesh_stop (mesh, i);
        member_list_t *rows = &mesh->nodes[i].folder.members;
        for (size_t k = 0; k < rows->count; k++)
            rows->items[k].capabilities = OF_0_8_0;
    }
}

Test (old_release, a_member_that_comes_back_with_one_is_named_and_left_out)
{
    void (*const releases[]) (message_t *) = {s_as_0_3_0, s_as_0_4_0, s_as_0_5_0,
                                              s_as_0_6_0, s_as_0_7_0, s_as_0_8_0};
    const char *const said[] = {"node3 runs 0.3.0", "node3 runs 0.4.0", "node3 runs 0.5.0",
                                "node3 runs 0.6.0", "node3 runs 0.7.0", "node3 runs 0.8.0"};
    for (size_t i = 0; i < 6; i++) {
        mesh_t mesh;
        mesh_open_cluster (&mesh, 3, 3);
        mesh_stop (&mesh, 2);
        s_start (&mesh, 2, releases[i]);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert_not (mesh_reaches (&mesh, 0, 2) || mesh_reaches (&mesh, 2, 0));
        cr_assert (mesh_said (&mesh, 0, said[i]) && mesh_said (&mesh, 2, said[i]));
        cr_assert_eq (mesh.nodes[0].folder.identity.used, 0, "the cluster may still go back");
        mesh_stop (&mesh, 1);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 500 * MS);
        cr_assert (mesh_reaches (&mesh, 1, 0), "it stops no other member");
        mesh_stop (&mesh, 2);
        s_start (&mesh, 2, NULL);
        cr_assert (mesh_settle (&mesh, 0, 3, 15 * SECOND));
        mesh_close (&mesh);
    }
}

Test (old_release, a_node_that_is_started_too_early_exits_and_writes_nothing)
{
    mesh_t mesh;
    s_open_stopped (&mesh);
    uint64_t boots = mesh.nodes[0].folder.identity.boots;
    s_start (&mesh, 2, s_as_0_8_0);
    mesh_run (&mesh, 5 * SECOND);
    mesh_start (&mesh, 0);
    mesh_run (&mesh, 10 * SECOND);
    const char *why = mesh.nodes[0].halted;
    cr_assert (strstr (why, "node3 runs 0.8.0") && strstr (why, "stop all nodes"), "%s", why);
    cr_assert_eq (mesh.nodes[0].folder.identity.boots, boots);
    mesh_close (&mesh);
}

Test (old_release, a_stopped_cluster_starts_while_a_member_is_down_or_old)
{
    mesh_t mesh;
    s_open_stopped (&mesh);
    mesh_start (&mesh, 0);
    mesh_run (&mesh, 4 * SECOND);
    cr_assert (s_serves (&mesh, 0));
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 4 * SECOND);
    s_start (&mesh, 2, s_as_0_8_0);
    mesh_run (&mesh, 8 * SECOND);
    cr_assert (mesh_reaches (&mesh, 1, 0));
    message_t *message = message_new (MESSAGE_use_capabilities);
    message->use_capabilities.capabilities = CAPABILITIES_REQUIRED;
    mesh_tell (&mesh, 0, ROLE_COORDINATOR, message);
    mesh_run (&mesh, 100 * MS);
    cr_assert_eq (mesh.nodes[0].folder.identity.used, CAPABILITIES_REQUIRED);
    mesh_close (&mesh);
}

Test (old_release, neither_joins_the_cluster_of_the_other)
{
    for (size_t old = 0; old < 2; old++) {
        mesh_t mesh;
        mesh_open (&mesh, 2, 16, 3);
        mesh_seed_first (&mesh);
        for (size_t i = 0; i < 2; i++)
            s_start (&mesh, i, i == old ? s_as_0_8_0 : NULL);
        mesh_run (&mesh, 30 * SECOND);
        cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 1);
        cr_assert_eq (mesh.nodes[1].folder.identity.cluster, 0);
        cr_assert (mesh_said (&mesh, 1, "runs 0.8.0, and releases before 0.9.0 form no cluster"));
        mesh_close (&mesh);
    }
}
