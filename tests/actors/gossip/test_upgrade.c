/*  test_upgrade.c - capabilities reach all members, and too old a node is refused. */
#include "actors/gossip/hello.h"
#include "core/capabilities.h"
#include "mesh.h"

/*  Makes a node send what a release without one of the required capabilities would. */
static void s_age (message_t *message)
{
    hello_t *hello = (hello_t *) hello_of (message);
    if (hello != NULL)
        hello->capabilities &= ~(uint64_t) CAPABILITY_MACHINES;
    else if (message->type == MESSAGE_probe)
        message->probe.capabilities &= ~(uint64_t) CAPABILITY_MACHINES;
    else if (message->type == MESSAGE_probe_reply)
        message->probe_reply.capabilities &= ~(uint64_t) CAPABILITY_MACHINES;
}

Test (upgrade, all_members_follow_and_keep_a_capability)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 2, 2);
    mesh_run (&mesh, 3 * SECOND);
    cr_assert_eq (mesh_ring (&mesh, 0)->identity.used, CAPABILITIES_ALWAYS);
    message_t *message = message_new (MESSAGE_use_capabilities);
    message->use_capabilities.capabilities = CAPABILITY_BRIEF;
    mesh_tell (&mesh, 1, ROLE_REPLICA, message);
    mesh_run (&mesh, 3 * SECOND);
    for (size_t i = 0; i < 2; i++) {
        cr_assert_eq (mesh_ring (&mesh, i)->identity.used, CAPABILITIES_ALWAYS | CAPABILITY_BRIEF);
        cr_assert_eq (mesh.nodes[i].folder.identity.used, CAPABILITIES_ALWAYS | CAPABILITY_BRIEF);
    }
    mesh_close (&mesh);
}

Test (upgrade, a_member_that_is_too_old_is_named_and_counts_as_down)
{
    const char *said = "the release of node3 is too old";
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 3);
    mesh_stop (&mesh, 2);
    mesh.nodes[2].alter = s_age;
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 10 * SECOND);
    cr_assert_not (mesh_reaches (&mesh, 0, 2) || mesh_reaches (&mesh, 2, 0));
    cr_assert (mesh_said (&mesh, 0, said) && mesh_said (&mesh, 2, said));
    mesh_stop (&mesh, 2);
    mesh.nodes[2].alter = NULL;
    mesh_start (&mesh, 2);
    cr_assert (mesh_settle (&mesh, 0, 3, 15 * SECOND));
    mesh_close (&mesh);
}

Test (upgrade, neither_of_two_releases_joins_the_other_or_founds_a_second_cluster)
{
    for (size_t old = 0; old < 2; old++) {
        mesh_t mesh;
        mesh_open (&mesh, 2, 16, 3);
        mesh_seed_first (&mesh);
        mesh.nodes[old].alter = s_age;
        mesh_start (&mesh, 0);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 30 * SECOND);
        cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 1);
        cr_assert_eq (mesh.nodes[1].folder.identity.cluster, 0);
        cr_assert (mesh_said (&mesh, 1, "is too old for this one: stop all nodes"));
        mesh_close (&mesh);
    }
}

Test (upgrade, a_new_member_hears_the_purged_promise)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 2);
    mesh.nodes[1].purged_promise_us = 77;
    mesh_run (&mesh, 5 * SECOND);
    mesh_stop (&mesh, 1);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_eq (mesh.nodes[2].peers->peers.purged_promise_us, 77);
    mesh_close (&mesh);
}
