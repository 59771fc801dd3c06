/*  test_stop_notice.c - the peers of a node that stops know it before the node ends. */
#include "mesh.h"

/*  Two nodes; the second begins to stop. */
static void s_open (mesh_t *mesh)
{
    mesh_open_cluster (mesh, 2, 2);
    mesh_run (mesh, 3 * SECOND);
    mesh_step (mesh, &mesh->nodes[1], (event_t){.kind = EVENT_STOP});
}

static bool s_busy_after (mesh_t *mesh, uint64_t us)
{
    mesh_run (mesh, us);
    return gossip_role.busy (mesh->nodes[1].drive.core);
}

static const peer_status_t *s_peer (const mesh_t *mesh)
{
    return mesh->nodes[0].peers->peers.peers.items;
}

Test (stop_notice, holds_until_the_next_process_has_answered)
{
    mesh_t mesh;
    s_open (&mesh);
    cr_assert (s_busy_after (&mesh, 700 * MS) && s_peer (&mesh)->refuses == 0);
    cr_assert (s_busy_after (&mesh, 200 * MS) && s_peer (&mesh)->refuses == REFUSES_ADDS);
    cr_assert_not (s_busy_after (&mesh, 200 * MS));
    mesh_stop (&mesh, 1);
    mesh.lost[MESSAGE_probe_reply] = true;
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 3 * SECOND);
    cr_assert_eq (s_peer (&mesh)->refuses, REFUSES_ADDS);
    mesh.lost[MESSAGE_probe_reply] = false;
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (s_peer (&mesh)->stamp.nonce, mesh.nodes[1].nonce);
    cr_assert_eq (s_peer (&mesh)->refuses, 0);
    mesh_close (&mesh);
}

Test (stop_notice, a_silent_peer_delays_the_stop_by_two_seconds)
{
    mesh_t mesh;
    s_open (&mesh);
    mesh_stop (&mesh, 0);
    cr_assert (s_busy_after (&mesh, 1900 * MS));
    cr_assert_not (s_busy_after (&mesh, 100 * MS));
    mesh_close (&mesh);
}
