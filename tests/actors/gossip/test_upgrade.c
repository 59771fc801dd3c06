/*  test_upgrade.c - a capability is used once all members know it. Older nodes are refused
 *  from then on. CAPABILITY_REFUSES_OLD stands for a feature that the last release lacks.
 */
#include "core/capabilities.h"
#include "release_rig.h"

#define NEWER CAPABILITY_REFUSES_OLD

static void s_age (message_t *message)
{
    release_rig_age (message, CAPABILITIES_REQUIRED);
}

static void s_adopt (mesh_t *mesh, size_t node)
{
    message_t *message = message_new (MESSAGE_use_capabilities);
    message->use_capabilities.capabilities = NEWER;
    mesh_tell (mesh, node, ROLE_COORDINATOR, message);
    mesh_run (mesh, 3 * SECOND);
}

static uint32_t s_used (const mesh_t *mesh, size_t node)
{
    return mesh_ring (mesh, node)->identity.used;
}

Test (upgrade, all_members_follow_and_keep_it)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 2, 2);
    mesh_run (&mesh, 3 * SECOND);
    cr_assert_eq (s_used (&mesh, 0), 0);
    s_adopt (&mesh, 1);
    cr_assert_eq (s_used (&mesh, 0), NEWER);
    cr_assert_eq (s_used (&mesh, 1), NEWER);
    for (size_t i = 0; i < 2; i++)
        cr_assert_eq (mesh.nodes[i].folder.identity.used, NEWER);
    mesh_close (&mesh);
}

Test (upgrade, nothing_is_used_that_a_member_does_not_know)
{
    mesh_t mesh;
    mesh_open (&mesh, 2, 16, 3);
    mesh_seed_first (&mesh);
    mesh.nodes[1].alter = s_age;
    mesh_start (&mesh, 0);
    mesh_start (&mesh, 1);
    cr_assert (mesh_settle (&mesh, 0, 2, 15 * SECOND));
    s_adopt (&mesh, 0);
    cr_assert_eq (s_used (&mesh, 0), 0);
    mesh.nodes[1].alter = NULL; /* it is upgraded */
    mesh_stop (&mesh, 1);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 3 * SECOND);
    s_adopt (&mesh, 0);
    cr_assert_eq (s_used (&mesh, 0), NEWER);
    mesh_close (&mesh);
}

Test (upgrade, a_member_that_goes_back_to_an_older_release_is_named_and_left_out)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 2);
    mesh_run (&mesh, 3 * SECOND);
    s_adopt (&mesh, 0);
    mesh_stop (&mesh, 1);
    mesh.nodes[1].alter = mesh.nodes[2].alter = s_age;
    mesh_start (&mesh, 1);
    mesh_start (&mesh, 2); /* a new one fares no better */
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_not (mesh_reaches (&mesh, 0, 1));
    cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 2);
    cr_assert (mesh_said (&mesh, 0, "the release of node2 does not support"), "%s",
               mesh.nodes[0].log);
    cr_assert (mesh_said (&mesh, 0, "the release of node3 does not support"), "%s",
               mesh.nodes[0].log);
    mesh_close (&mesh);
}

/*  Restarts the third of three members, which then sends as `alter` says. */
static void s_replace_third (mesh_t *mesh, void (*alter) (message_t *))
{
    mesh_stop (mesh, 2);
    mesh->nodes[2].alter = alter;
    mesh_start (mesh, 2);
    mesh_run (mesh, 3 * SECOND);
}

/*  All three stop, and the first two come back. Returns what a write brings into use then. */
static uint32_t s_used_by_two (mesh_t *mesh)
{
    for (size_t i = 0; i < 3; i++)
        mesh_stop (mesh, i);
    mesh_start (mesh, 0);
    mesh_start (mesh, 1);
    mesh_run (mesh, 11 * SECOND); /* They wait for the third. */
    s_adopt (mesh, 0);
    return s_used (mesh, 0);
}

Test (upgrade, those_of_an_absent_member_are_remembered_over_a_restart)
{
    void (*const releases[]) (message_t *) = {NULL, s_age};
    for (size_t i = 0; i < 2; i++) {
        mesh_t mesh;
        mesh_open_cluster (&mesh, 3, 3);
        s_replace_third (&mesh, releases[i]);
        cr_assert_eq (s_used_by_two (&mesh), releases[i] == s_age ? 0 : NEWER, "%zu", i);
        mesh_close (&mesh);
    }
}

Test (upgrade, a_member_that_was_away_learns_of_a_step_back_from_the_others)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 3);
    mesh_stop (&mesh, 0);
    s_replace_third (&mesh, s_age);
    cr_assert_eq (s_used_by_two (&mesh), 0);
    mesh_close (&mesh);
}

Test (upgrade, a_member_that_runs_is_asked_before_its_row_counts)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 3);
    mesh_stop (&mesh, 0);
    mesh_stop (&mesh, 1);
    s_replace_third (&mesh, s_age);
    mesh_start (&mesh, 0);
    while (mesh_ring (&mesh, 0) == NULL)
        mesh_run (&mesh, 100);
    for (int i = 0; i < 4; i++) /* Both wait for the second member meanwhile. */
        s_adopt (&mesh, 0);
    cr_assert_eq (s_used (&mesh, 0), 0);
    cr_assert (mesh_reaches (&mesh, 0, 2));
    mesh_close (&mesh);
}

Test (upgrade, a_member_that_went_back_unseen_is_left_out)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 3);
    cr_assert_eq (s_used_by_two (&mesh), NEWER);
    s_replace_third (&mesh, s_age);
    mesh_run (&mesh, 10 * SECOND);
    cr_assert_not (mesh_reaches (&mesh, 0, 2) || mesh_reaches (&mesh, 2, 0));
    cr_assert (mesh_said (&mesh, 0, "the release of node3 does not support"));
    mesh_close (&mesh);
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
