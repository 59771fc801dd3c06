/*  test_removal_drain.c - a member that is removed while it runs hands over its data, and ends.
 */
#include "mesh.h"

#include "core/capabilities.h"
#include "messages/request.h"

/*  Three members with records. The first two remove the third while it runs, and reach it again
 *  after `away_us`. */
static uint64_t s_open (mesh_t *mesh, uint64_t calm_us, uint64_t away_us)
{
    mesh_open (mesh, 3, 16, 3);
    for (size_t i = 0; i < 3; i++) {
        mesh_seed (mesh, i, 0);
        mesh->nodes[i].settings.repair_s = 5;
        mesh->nodes[i].settings.grace_s = 100;
        mesh_start (mesh, i);
        mesh->nodes[i].drive.wall_ms = 1700000000000;
    }
    cr_assert (mesh_settle (mesh, 0, 3, 15 * SECOND));
    for (size_t i = 0; i < 3; i++)
        mesh_fill (mesh, i, 1);
    mesh_run (mesh, calm_us);
    uint64_t id = mesh_id (mesh, 2);
    for (size_t i = 0; i < 2; i++)
        mesh->cut[2][i] = mesh->cut[i][2] = true;
    mesh_run (mesh, 10 * SECOND);
    message_t *admin = message_new (MESSAGE_admin);
    admin->admin.op = OP_REMOVE;
    admin->admin.node = bytes_copy ("node3", 5);
    mesh_tell (mesh, 0, ROLE_COORDINATOR, admin);
    mesh_run (mesh, away_us);
    cr_assert_eq (mesh_row (&mesh->nodes[0], id)->state, MEMBER_REMOVED);
    for (size_t i = 0; i < 2; i++)
        mesh->cut[2][i] = mesh->cut[i][2] = false;
    return id;
}

/*  The state of the member that bears the third node's name and is not gone; -1: there is none. */
static int s_state (const mesh_t *mesh)
{
    const snapshot_t *ring = mesh_ring (mesh, 0);
    for (size_t i = 0; i < ring->members.count; i++)
        if (bytes_equal (ring->members.items[i].name, bytes_text ("node3")) &&
            ring->members.items[i].state <= MEMBER_LEAVING)
            return ring->members.items[i].state;
    return -1;
}

Test (removal_drain, it_ends_when_nothing_is_left)
{
    mesh_t mesh;
    uint64_t id = s_open (&mesh, 20 * SECOND, 2 * SECOND);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert (mesh.nodes[2].up, "%s", mesh.nodes[2].halted);
    cr_assert_eq (s_state (&mesh), MEMBER_LEAVING, "it holds a record still: %s",
                  mesh.nodes[2].log);
    cr_assert_neq (mesh_id (&mesh, 2), id);
    cr_assert_eq (mesh_load (&mesh, 0, 2), 0, "it gets no slot");
    mesh.nodes[2].keys = 0; /* they are with the others: actors/antientropy/cleanup.h */
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[2].halted, "has handed over all"), "%s",
                        mesh.nodes[2].log);
    cr_assert_eq (s_state (&mesh), -1, "the others know that it has left");
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 10 * SECOND);
    cr_assert_eq (s_state (&mesh), -1, "and it stays so");
    mesh_close (&mesh);
}

Test (removal_drain, who_was_out_of_touch_keeps_what_it_holds)
{
    for (int late = 0; late < 2; late++) {
        mesh_t mesh;
        s_open (&mesh, late ? 20 * SECOND : 2 * SECOND, late ? 60 * SECOND : 2 * SECOND);
        mesh_run (&mesh, 20 * SECOND);
        cr_assert_not_null (strstr (mesh.nodes[2].halted, "removed from the cluster"));
        cr_assert (mesh_said (&mesh, 2, "is not handed over"));
        cr_assert_eq (s_state (&mesh), -1);
        mesh_close (&mesh);
    }
}

Test (removal_drain, nobody_takes_it)
{
    mesh_t mesh;
    s_open (&mesh, 20 * SECOND, 2 * SECOND);
    mesh.lost[MESSAGE_welcome] = true;
    mesh_run (&mesh, 60 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[2].halted, "no member has taken"), "%s",
                        mesh.nodes[2].log);
    cr_assert_eq (mesh.nodes[2].keys, 1);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[2].halted, "removed from the cluster"),
                        "its folder remembers");
    mesh_close (&mesh);
}

Test (removal_drain, it_leaves_out_old_versions_once_brief_tombstones_are_purged)
{
    mesh_t mesh;
    s_open (&mesh, 20 * SECOND, 2 * SECOND);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_eq (mesh.nodes[2].peers->peers.cutoff_ms, 0);
    message_t *use = message_new (MESSAGE_use_capabilities);
    use->use_capabilities.capabilities = CAPABILITY_BRIEF;
    mesh_tell (&mesh, 0, ROLE_REPLICA, use);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_gt (mesh.nodes[2].peers->peers.cutoff_ms, 0);
    cr_assert_eq (mesh.nodes[0].peers->peers.cutoff_ms, 0);
    mesh_close (&mesh);
}
