/*  test_join_merge.c - a node leaves its cluster for another of the same name. It is admitted,
 *  refused, or killed on the way.
 */
#include "mesh.h"

#include "messages/request.h"

/*  A cluster of the first two nodes, and one of the third alone: which of the two hold records. */
static void s_open_with (mesh_t *mesh, bool theirs, bool own)
{
    mesh_open (mesh, 3, 16, 3);
    mesh_seed (mesh, 0, 0);
    mesh_seed (mesh, 1, 0);
    mesh_seed (mesh, 2, 2);
    for (size_t i = 0; i < 3; i++)
        mesh_start (mesh, i);
    cr_assert (mesh_settle (mesh, 0, 2, 15 * SECOND));
    for (size_t i = 0; i < 3; i++)
        if (i < 2 ? theirs : own)
            mesh_fill (mesh, i, 1);
    mesh_run (mesh, 2 * SECOND);
    cr_assert_neq (mesh_ring (mesh, 0)->identity.cluster, mesh_ring (mesh, 2)->identity.cluster);
}

static void s_open (mesh_t *mesh)
{
    s_open_with (mesh, true, true);
}

static void s_wish (mesh_t *mesh, size_t node, const char *seed, bool merge)
{
    message_destroy (&mesh->nodes[node].answer);
    message_t *admin = message_new (MESSAGE_admin);
    admin->admin.request = 5;
    admin->admin.op = OP_JOIN;
    admin->admin.merge = merge;
    admin->admin.seed = bytes_copy (seed, strlen (seed));
    mesh_tell (mesh, node, ROLE_COORDINATOR, admin);
}

static int s_status (const mesh_t *mesh, size_t node)
{
    const message_t *answer = mesh->nodes[node].answer;
    return answer != NULL ? answer->admin_reply.status : -1;
}

/*  Whether the third node is in the first node's cluster with its records, and its own cluster is
 *  gone. */
static bool s_is_over (const mesh_t *mesh)
{
    uint64_t cluster = mesh_ring (mesh, 0)->identity.cluster;
    return mesh_ring (mesh, 2) != NULL && mesh_ring (mesh, 2)->identity.cluster == cluster &&
           mesh->nodes[2].folder.identity.cluster == cluster && mesh->nodes[2].keys == 1;
}

Test (join_merge, a_node_goes_over_with_what_it_holds)
{
    mesh_t mesh;
    s_open (&mesh);
    const char *seed = mesh.nodes[1].settings.gossip;
    s_wish (&mesh, 2, seed, false);
    cr_assert_eq (s_status (&mesh, 2), STATUS_BAD_REQUEST, "only with `merge`");
    s_wish (&mesh, 2, seed, true);
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (s_status (&mesh, 2), STATUS_OK, "%s", mesh.nodes[2].log);
    cr_assert (s_is_over (&mesh));
    cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 3);
    s_wish (&mesh, 2, seed, true);
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (s_status (&mesh, 2), STATUS_OK, "asked again it is fine too");
    mesh_close (&mesh);
}

Test (join_merge, it_goes_over_whoever_holds_data)
{
    for (int who = 0; who < 3; who++) {
        mesh_t mesh;
        s_open_with (&mesh, who == 0, who == 1);
        uint64_t cluster = mesh_ring (&mesh, 0)->identity.cluster;
        s_wish (&mesh, 2, mesh.nodes[0].settings.gossip, true);
        mesh_run (&mesh, 5 * SECOND);
        cr_assert_eq (s_status (&mesh, 2), STATUS_OK, "%d: %s", who, mesh.nodes[2].log);
        cr_assert_eq (mesh_ring (&mesh, 2)->identity.cluster, cluster);
        cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 3);
        cr_assert_eq (mesh.nodes[2].keys, who == 1);
        mesh_close (&mesh);
    }
}

Test (join_merge, of_two_that_go_to_each_other_one_cluster_is_left)
{
    /* The other nodes hold no data, and learn of this node's cluster while it asks to join. */
    for (uint64_t after_us = 0; after_us < 1100 * MS; after_us += 25 * MS) {
        mesh_t mesh;
        s_open_with (&mesh, false, true);
        gossip_t *mover = mesh.nodes[2].drive.core;
        mesh_seed (&mesh, 2, 0);
        mover->settings.seeds_count = mesh.nodes[2].settings.seeds_count;
        mesh_run (&mesh, after_us);
        s_wish (&mesh, 2, mesh.nodes[0].settings.gossip, true);
        mesh_run (&mesh, 5 * SECOND);
        cr_assert_eq (s_status (&mesh, 2), STATUS_OK, "%u: %s", (unsigned) after_us,
                      mesh.nodes[2].log);
        cr_assert (mesh_settle (&mesh, 0, 3, 15 * SECOND), "%u: %s", (unsigned) after_us,
                   mesh.nodes[2].log);
        cr_assert_eq (mesh.nodes[2].keys, 1);
        mesh_close (&mesh);
    }
}

Test (join_merge, who_is_not_taken_in_stays_where_it_is)
{
    for (int why = 0; why < 4; why++) {
        mesh_t mesh;
        s_open (&mesh);
        uint64_t cluster = mesh_ring (&mesh, 2)->identity.cluster;
        gossip_t *mover = mesh.nodes[2].drive.core;
        if (why == 0)
            mesh_stop (&mesh, 0);
        else if (why == 1)
            mover->settings.policy = POLICY_LAST_WRITE_WINS;
        else if (why == 2) /* a live member has its name */
            memcpy (mover->settings.name, "node2", 6);
        else
            mesh.lost[MESSAGE_welcome] = true;
        s_wish (&mesh, 2, mesh.nodes[0].settings.gossip, true);
        mesh_run (&mesh, 20 * SECOND);
        cr_assert_eq (s_status (&mesh, 2), STATUS_BAD_REQUEST, "%d", why);
        cr_assert (mesh_said (&mesh, 2, "stays in its own cluster"), "%s", mesh.nodes[2].log);
        cr_assert_eq (mesh_ring (&mesh, 2)->identity.cluster, cluster);
        cr_assert_eq (mesh.nodes[2].folder.identity.cluster, cluster);
        if (why == 3) { /* it is a member there already, and is known when it asks again */
            mesh.lost[MESSAGE_welcome] = false;
            s_wish (&mesh, 2, mesh.nodes[0].settings.gossip, true);
            mesh_run (&mesh, 5 * SECOND);
            cr_assert (s_is_over (&mesh));
            cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 3);
        }
        mesh_close (&mesh);
    }
}

Test (join_merge, a_kill_at_any_moment_leaves_it_in_one_of_the_two)
{
    size_t over = 0, rounds = 0;
    for (uint64_t after_us = 0; after_us < 60 * MS; after_us += 500, rounds++) {
        mesh_t mesh;
        s_open (&mesh);
        uint64_t own = mesh_ring (&mesh, 2)->identity.cluster;
        uint64_t other = mesh_ring (&mesh, 0)->identity.cluster;
        mesh.nodes[2].flush_us = 5 * MS;
        s_wish (&mesh, 2, mesh.nodes[0].settings.gossip, true);
        mesh_run (&mesh, after_us);
        mesh_stop (&mesh, 2);
        uint64_t now = mesh.nodes[2].folder.identity.cluster;
        cr_assert (now == own || now == other, "after %u us", (unsigned) after_us);
        over += now == other;
        mesh_start (&mesh, 2);
        mesh_run (&mesh, 6 * SECOND);
        s_wish (&mesh, 2, mesh.nodes[0].settings.gossip, true);
        mesh_run (&mesh, 5 * SECOND);
        cr_assert (s_is_over (&mesh), "after %u us: %s", (unsigned) after_us, mesh.nodes[2].log);
        mesh_close (&mesh);
    }
    cr_assert (over > 0 && over < rounds, "before and after the change: %zu", over);
}

/*  The member that lost its folder has founded a cluster, and taken writes there. */
Test (join_merge, a_member_that_was_alone_comes_back)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 3);
    for (size_t i = 0; i < 3; i++)
        mesh_fill (&mesh, i, 1);
    uint64_t id = mesh_id (&mesh, 0);
    mesh_run (&mesh, 2 * SECOND);
    mesh_stop (&mesh, 0);
    mesh_wipe (&mesh.nodes[0]);
    for (size_t i = 1; i < 3; i++)
        mesh.cut[0][i] = mesh.cut[i][0] = true;
    mesh_start (&mesh, 0);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_neq (mesh_ring (&mesh, 0)->identity.cluster, mesh_ring (&mesh, 1)->identity.cluster);
    mesh_fill (&mesh, 0, 1);
    mesh_run (&mesh, 2 * SECOND);
    for (size_t i = 1; i < 3; i++)
        mesh.cut[0][i] = mesh.cut[i][0] = false;
    s_wish (&mesh, 0, mesh.nodes[1].settings.gossip, true);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_eq (s_status (&mesh, 0), STATUS_OK, "%s", mesh.nodes[0].log);
    cr_assert_eq (mesh_ring (&mesh, 0)->identity.cluster, mesh_ring (&mesh, 1)->identity.cluster);
    cr_assert_eq (mesh_id (&mesh, 0), id, "it is who it was");
    cr_assert_eq (mesh_ring (&mesh, 1)->members.count, 3);
    cr_assert_eq (mesh.nodes[0].keys, 1);
    mesh_close (&mesh);
}
