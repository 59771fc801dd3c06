/*  test_capabilities.c - a capability is used once all members know it. Older nodes are refused
 *  from then on.
 */
#include "core/capabilities.h"
#include "mesh.h"

/*  Changes a message to the form that release 0.3.0 sends. */
static void s_age (message_t *message)
{
    hello_t *hello = message->type == MESSAGE_greet      ? &message->greet.hello
                     : message->type == MESSAGE_greeting ? &message->greeting.hello
                     : message->type == MESSAGE_refusal  ? &message->refusal.hello
                     : message->type == MESSAGE_ask_join ? &message->ask_join.hello
                     : message->type == MESSAGE_welcome  ? &message->welcome.hello
                     : message->type == MESSAGE_digest   ? &message->digest.hello
                                                         : NULL;
    if (hello != NULL)
        hello->capabilities = 0;
    else if (message->type == MESSAGE_probe)
        message->probe.capabilities = message->probe.wall_ms = 0;
    else if (message->type == MESSAGE_probe_reply)
        message->probe_reply.capabilities = message->probe_reply.wall_ms = 0;
}

static void s_adopt (mesh_t *mesh, size_t node)
{
    message_t *message = message_new (MESSAGE_adopt);
    message->adopt.capabilities = CAPABILITY_TYPES;
    mesh_tell (mesh, node, ROLE_COORDINATOR, message);
    mesh_run (mesh, 3 * SECOND);
}

static uint32_t s_used (const mesh_t *mesh, size_t node)
{
    return mesh_ring (mesh, node)->charter.used;
}

Test (capabilities, all_members_follow_and_keep_it)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 2, 2);
    mesh_run (&mesh, 3 * SECOND);
    cr_assert_eq (s_used (&mesh, 0), 0);
    s_adopt (&mesh, 1);
    cr_assert_eq (s_used (&mesh, 0), CAPABILITY_TYPES);
    cr_assert_eq (s_used (&mesh, 1), CAPABILITY_TYPES);
    for (size_t i = 0; i < 2; i++)
        cr_assert_eq (mesh.nodes[i].folder.charter.used, CAPABILITY_TYPES);
    mesh_close (&mesh);
}

Test (capabilities, nothing_is_used_that_a_member_does_not_know)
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
    cr_assert_eq (s_used (&mesh, 0), CAPABILITY_TYPES);
    mesh_close (&mesh);
}

Test (capabilities, a_member_that_goes_back_to_an_older_release_is_named_and_left_out)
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
    cr_assert (mesh_said (&mesh, 0, "node2 runs a release that does not know them"), "%s",
               mesh.nodes[0].log);
    cr_assert (mesh_said (&mesh, 0, "node3 runs a release that does not know them"), "%s",
               mesh.nodes[0].log);
    mesh_close (&mesh);
}
