/*  test_shard_duty.c - further shards follow their setting and their first shard. */
#include "mesh.h"

#include "messages/request.h"

enum { OTHER, FIRST, SECOND_SHARD, THIRD_SHARD, NODES };

static mesh_t s_mesh;

static void s_open (size_t running)
{
    mesh_open (&s_mesh, NODES, 16, 2);
    mesh_seed (&s_mesh, FIRST, OTHER);
    for (size_t i = FIRST; i < NODES; i++) {
        settings_t *settings = &s_mesh.nodes[i].settings;
        snprintf (settings->machine, sizeof settings->machine, "big");
        settings->shards = settings->sharers = 3;
        settings->shard = (uint8_t) (i - FIRST);
        if (i == FIRST)
            continue;
        snprintf (settings->shard_of, sizeof settings->shard_of, "node2");
        mesh_seed (&s_mesh, i, FIRST);
    }
    for (size_t i = 0; i < running; i++) {
        mesh_start (&s_mesh, i);
        cr_assert (mesh_settle (&s_mesh, 0, i + 1, 30 * SECOND));
    }
}

static void s_begin (void)
{
    s_open (NODES);
}

static void s_end (void)
{
    mesh_close (&s_mesh);
}

TestSuite (shard_duty, .init = s_begin, .fini = s_end);

static uint8_t s_state (size_t node)
{
    return mesh_row (&s_mesh.nodes[OTHER], mesh_id (&s_mesh, node))->state;
}

static void s_leave (size_t node)
{
    message_t *message = message_new (MESSAGE_admin);
    message->admin.op = OP_LEAVE;
    mesh_tell (&s_mesh, node, ROLE_COORDINATOR, message);
}

Test (shard_duty, a_shard_above_the_setting_leaves)
{
    mesh_stop (&s_mesh, THIRD_SHARD);
    s_mesh.nodes[THIRD_SHARD].settings.shards = 2;
    mesh_start (&s_mesh, THIRD_SHARD);
    mesh_run (&s_mesh, 15 * SECOND);
    cr_assert_eq (s_state (THIRD_SHARD), MEMBER_LEFT);
    cr_assert_eq (mesh_load (&s_mesh, OTHER, FIRST), 8);
    cr_assert_eq (mesh_load (&s_mesh, OTHER, SECOND_SHARD), 8);
}

Test (shard_duty, a_shard_within_the_setting_calls_its_leave_off)
{
    s_mesh.nodes[THIRD_SHARD].keys = 1;
    mesh_stop (&s_mesh, THIRD_SHARD);
    s_mesh.nodes[THIRD_SHARD].settings.shards = 2;
    mesh_start (&s_mesh, THIRD_SHARD);
    for (int i = 0; i < 150 && (i == 0 || s_state (THIRD_SHARD) == MEMBER_UP); i++)
        mesh_run (&s_mesh, SECOND / 10);
    cr_assert_eq (s_state (THIRD_SHARD), MEMBER_LEAVING);
    mesh_stop (&s_mesh, THIRD_SHARD);
    s_mesh.nodes[THIRD_SHARD].settings.shards = 3;
    mesh_start (&s_mesh, THIRD_SHARD);
    mesh_run (&s_mesh, 15 * SECOND);
    cr_assert_eq (s_state (THIRD_SHARD), MEMBER_UP);
    cr_assert (mesh_said (&s_mesh, THIRD_SHARD, "this shard stays"));
}

Test (shard_duty, all_leave_with_the_first_shard_which_has_left_last)
{
    mesh_stop (&s_mesh, THIRD_SHARD);
    s_leave (FIRST);
    mesh_run (&s_mesh, 15 * SECOND);
    cr_assert_eq (s_state (SECOND_SHARD), MEMBER_LEFT);
    cr_assert_eq (s_state (FIRST), MEMBER_LEAVING);
    mesh_start (&s_mesh, THIRD_SHARD);
    mesh_run (&s_mesh, 15 * SECOND);
    cr_assert_eq (s_state (THIRD_SHARD), MEMBER_LEFT);
    cr_assert_eq (s_state (FIRST), MEMBER_LEFT);
}

Test (shard_duty, only_another_node_confirms_a_shard)
{
    for (size_t i = 0; i < NODES; i++)
        mesh_stop (&s_mesh, i);
    for (size_t i = FIRST; i < NODES; i++)
        mesh_start (&s_mesh, i);
    mesh_run (&s_mesh, 15 * SECOND);
    for (size_t i = FIRST; i < NODES; i++)
        cr_assert_gt (s_mesh.nodes[i].folder.identity.unconfirmed, 0);
    mesh_start (&s_mesh, OTHER);
    cr_assert (mesh_settle (&s_mesh, 0, NODES, 30 * SECOND));
    for (size_t i = FIRST; i < NODES; i++)
        cr_assert_eq (s_mesh.nodes[i].folder.identity.unconfirmed, 0);
}

static void s_restart_with (uint8_t shards)
{
    for (size_t i = FIRST; i < NODES; i++) {
        mesh_stop (&s_mesh, i);
        s_mesh.nodes[i].settings.shards = shards;
    }
    for (size_t i = FIRST; i < NODES; i++)
        mesh_start (&s_mesh, i);
    mesh_run (&s_mesh, 20 * SECOND);
}

Test (shard_duty, a_shard_that_no_other_node_has_ever_reached_leaves)
{
    mesh_close (&s_mesh);
    s_open (THIRD_SHARD);
    s_mesh.cut[OTHER][THIRD_SHARD] = true;
    mesh_start (&s_mesh, THIRD_SHARD);
    s_mesh.letters_count--; /* Its coordinator does not report that the ports are open. */
    message_destroy (&s_mesh.letters[s_mesh.letters_count].message);
    mesh_run (&s_mesh, 15 * SECOND);
    cr_assert_eq (s_state (THIRD_SHARD), MEMBER_JOINING);
    s_restart_with (2);
    cr_assert_eq (s_state (THIRD_SHARD), MEMBER_LEFT);
}

Test (shard_duty, the_first_shard_confirms_no_shard_that_has_slots)
{
    s_mesh.cut[OTHER][THIRD_SHARD] = true;
    s_restart_with (3);
    cr_assert_eq (s_mesh.nodes[FIRST].folder.identity.unconfirmed, 0);
    cr_assert_gt (s_mesh.nodes[THIRD_SHARD].folder.identity.unconfirmed, 0);
}
