/*  test_bootstrap.c - nodes find each other in any order and with any first seed, or are refused.
 */
#include "mesh.h"

#include "messages/minmax.h"
#include "messages/request.h"

Test (bootstrap, three_nodes_in_any_order)
{
    static const size_t orders[][3] = {{0, 1, 2}, {0, 2, 1}, {1, 0, 2},
                                       {1, 2, 0}, {2, 0, 1}, {2, 1, 0}};
    static const uint64_t gaps_us[] = {0, 700 * MS, 4 * SECOND};
    for (size_t order = 0; order < 6; order++)
        for (size_t gap = 0; gap < 3; gap++) {
            mesh_t mesh;
            mesh_open (&mesh, 3, 16, 3);
            mesh_seed_first (&mesh);
            for (size_t i = 0; i < 3; i++) {
                mesh_start (&mesh, orders[order][i]);
                mesh_run (&mesh, gaps_us[gap]);
            }
            cr_assert (mesh_settle (&mesh, 0, 3, 10 * SECOND), "order %zu, gap %zu", order, gap);
            cr_assert_eq (mesh_ring (&mesh, 0)->slots.count, 48);
            cr_assert_gt (mesh.nodes[0].unsettled, 0, "while slots were vacant");
            for (size_t i = 0; i < 3; i++)
                cr_assert_eq (mesh_load (&mesh, 0, i), 16);
            mesh_close (&mesh);
        }
}

Test (bootstrap, all_list_themselves_first)
{
    mesh_t mesh;
    mesh_open (&mesh, 5, 64, 3);
    mesh_seed_selfishly (&mesh);
    for (size_t i = 5; i > 0; i--) {
        mesh_start (&mesh, i - 1);
        mesh_run (&mesh, 100 * MS);
    }
    cr_assert (mesh_settle (&mesh, 0, 5, 15 * SECOND));
    mesh_run (&mesh, 100 * MS); /* the last probes are on their way */
    cr_assert (mesh_said (&mesh, 0, "founding"), "the lowest endpoint founds");
    for (size_t i = 1; i < 5; i++)
        cr_assert_not (mesh_said (&mesh, i, "founding cluster"), "node%zu too", i + 1);
    for (size_t i = 0; i < 5; i++) {
        cr_assert_geq (mesh_load (&mesh, 1, i), 38, "even: %zu", mesh_load (&mesh, 1, i));
        cr_assert_leq (mesh_load (&mesh, 1, i), 39);
        for (size_t k = 0; k < 5; k++)
            cr_assert (i == k || mesh_reaches (&mesh, i, k));
    }
    mesh_close (&mesh);
}

Test (bootstrap, a_founder_that_goes_away_does_not_stop_the_others)
{
    mesh_t mesh;
    mesh_open (&mesh, 3, 16, 3);
    mesh_seed_selfishly (&mesh);
    for (size_t i = 0; i < 3; i++)
        mesh_start (&mesh, i);
    mesh_run (&mesh, SECOND);
    mesh_stop (&mesh, 0);
    cr_assert (mesh_settle (&mesh, 1, 3, 20 * SECOND));
    mesh_start (&mesh, 0);
    cr_assert (mesh_settle (&mesh, 0, 3, 20 * SECOND), "and it joins when it is back");
    mesh_close (&mesh);
}

Test (bootstrap, a_difference_is_said_on_both_sides)
{
    static const char *const names[] = {"cluster/name", "cluster/partitions", "cluster/n",
                                        "conflict/policy"};
    for (int which = 0; which < 4; which++) {
        mesh_t mesh;
        mesh_open (&mesh, 2, 16, 3);
        mesh_seed_first (&mesh);
        settings_t *settings = &mesh.nodes[1].settings;
        if (which == 0)
            snprintf (settings->cluster, sizeof settings->cluster, "shop");
        settings->partitions = which == 1 ? 64 : 16;
        settings->n = which == 2 ? 2 : 3;
        settings->policy = which == 3 ? POLICY_LAST_WRITE_WINS : POLICY_SIBLINGS;
        mesh_start (&mesh, 0);
        mesh_run (&mesh, SECOND);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 25 * SECOND);
        cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 1);
        cr_assert_null (mesh_ring (&mesh, 1));
        for (size_t i = 0; i < 2; i++) {
            size_t lines = 0;
            for (const char *at = mesh.nodes[i].log; (at = strstr (at, names[which])); at++)
                lines++;
            cr_assert (lines >= 2 && lines <= 4, "%zu lines: %s", lines, mesh.nodes[i].log);
        }
        mesh_close (&mesh);
    }
}

Test (bootstrap, a_cluster_with_data_takes_who_asks)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 2);
    mesh_fill (&mesh, 0, 3);
    mesh_fill (&mesh, 1, 3);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 12 * SECOND);
    const snapshot_t *ring = mesh_ring (&mesh, 2);
    cr_assert_not_null (ring, "%s", mesh.nodes[2].log);
    cr_assert_eq (ring->members.count, 3);
    for (size_t i = 0; i < ring->slots.count; i++)
        cr_assert (ring->slots.items[i].owner != mesh_id (&mesh, 2) ||
                       ring->slots.items[i].phase == SLOT_REBUILD,
                   "what it is given it has to fetch first");
    mesh_close (&mesh);
}

/*  A request to join comes late: its sender has ended, or another process has its endpoint. */
Test (bootstrap, who_asks_has_to_be_there)
{
    for (size_t other = 0; other < 2; other++) {
        mesh_t mesh;
        mesh_open_cluster (&mesh, 3, 2);
        mesh.nodes[2].settings.join_manual = true;
        if (other)
            mesh_start (&mesh, 2);
        message_t *ask = message_new (MESSAGE_ask_join);
        hello_fill (mesh.nodes[1].drive.core, &ask->ask_join.hello);
        codec_copy (&member_schema, mesh_row (&mesh.nodes[1], mesh_id (&mesh, 1)),
                    &ask->ask_join.member);
        ask->ask_join.hello.cluster = 0;
        ask->ask_join.hello.node = ask->ask_join.member.node = 4711;
        bytes_t *const texts[] = {&ask->ask_join.hello.name, &ask->ask_join.member.name,
                                  &ask->ask_join.hello.gossip, &ask->ask_join.member.gossip};
        for (size_t i = 0; i < 4; i++) {
            const char *text = i < 2 ? "node3" : mesh.nodes[2].settings.gossip;
            bytes_clear (texts[i]);
            *texts[i] = bytes_copy (text, strlen (text));
        }
        mesh_tell (&mesh, 0, ROLE_GOSSIP, ask);
        mesh_run (&mesh, 5 * SECOND);
        cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 2);
        mesh_close (&mesh);
    }
}

/*  Two separate clusters of one node each. The second node may greet the first. */
static void s_two (mesh_t *mesh, bool data_first, bool data_second)
{
    mesh_open (mesh, 2, 16, 3);
    mesh_seed (mesh, 0, 0);
    mesh_seed (mesh, 1, 1);
    mesh_seed (mesh, 1, 0);
    mesh->cut[0][1] = mesh->cut[1][0] = true;
    mesh_start (mesh, 0);
    mesh_start (mesh, 1);
    mesh_run (mesh, 5 * SECOND);
    cr_assert_neq (mesh_ring (mesh, 0)->identity.cluster, mesh_ring (mesh, 1)->identity.cluster);
    if (data_first)
        mesh_fill (mesh, 0, 1);
    if (data_second)
        mesh_fill (mesh, 1, 1);
    mesh_run (mesh, 2 * SECOND);
    mesh->cut[0][1] = mesh->cut[1][0] = false;
}

Test (bootstrap, two_empty_clusters_become_one)
{
    mesh_t mesh;
    s_two (&mesh, false, false);
    uint64_t one = mesh_ring (&mesh, 0)->identity.cluster,
             two = mesh_ring (&mesh, 1)->identity.cluster;
    cr_assert (mesh_settle (&mesh, 0, 2, 120 * SECOND));
    cr_assert_eq (mesh_ring (&mesh, 0)->identity.cluster, MIN_OF (one, two));
    mesh_close (&mesh);
}

Test (bootstrap, two_clusters_with_data_refuse_each_other)
{
    mesh_t mesh;
    s_two (&mesh, true, true);
    mesh_run (&mesh, 120 * SECOND);
    cr_assert_neq (mesh_ring (&mesh, 0)->identity.cluster, mesh_ring (&mesh, 1)->identity.cluster);
    for (size_t i = 0; i < 2; i++)
        cr_assert (mesh_said (&mesh, i, "both hold data"), "%s", mesh.nodes[i].log);
    mesh_close (&mesh);
}

/*  The founder of a cluster with data loses its folder, and is isolated until it founds another. */
static void s_alone (mesh_t *mesh)
{
    mesh_open_cluster (mesh, 3, 3);
    for (size_t i = 1; i < 3; i++) {
        mesh_seed (mesh, 0, i);
        mesh_fill (mesh, i, 1);
    }
    mesh_stop (mesh, 0);
    mesh_wipe (&mesh->nodes[0]);
    for (size_t i = 1; i < 3; i++)
        mesh->cut[0][i] = mesh->cut[i][0] = true;
    mesh_start (mesh, 0);
    mesh_run (mesh, 5 * SECOND);
    cr_assert_eq (mesh_ring (mesh, 0)->members.count, 1, "as the contract has it");
}

static void s_reunite (mesh_t *mesh)
{
    for (size_t i = 1; i < 3; i++)
        mesh->cut[0][i] = mesh->cut[i][0] = false;
}

Test (bootstrap, a_lost_founder_that_wrote_nothing_comes_back)
{
    mesh_t mesh;
    s_alone (&mesh);
    cr_assert (mesh_said (&mesh, 0, "asked: tcp"), "%s", mesh.nodes[0].log);
    cr_assert (mesh_said (&mesh, 0, "has lost its data"), "%s", mesh.nodes[0].log);
    uint64_t cluster = mesh_ring (&mesh, 1)->identity.cluster, id = 0;
    for (size_t i = 0; i < 3; i++)
        if (mesh_ring (&mesh, 1)->members.items[i].node != mesh_id (&mesh, 1) &&
            mesh_ring (&mesh, 1)->members.items[i].node != mesh_id (&mesh, 2))
            id = mesh_ring (&mesh, 1)->members.items[i].node;
    s_reunite (&mesh);
    mesh_run (&mesh, 30 * SECOND);
    cr_assert_eq (mesh_ring (&mesh, 0)->identity.cluster, cluster, "%s", mesh.nodes[0].log);
    cr_assert_eq (mesh_id (&mesh, 0), id, "it is who it was");
    cr_assert_eq (mesh_ring (&mesh, 1)->members.count, 3);
    mesh_close (&mesh);
}

Test (bootstrap, a_lost_founder_that_was_written_to_is_told_what_to_do)
{
    mesh_t mesh;
    s_alone (&mesh);
    mesh_fill (&mesh, 0, 1);
    mesh_run (&mesh, 2 * SECOND);
    uint64_t cluster = mesh_ring (&mesh, 0)->identity.cluster;
    s_reunite (&mesh);
    mesh_run (&mesh, 60 * SECOND);
    cr_assert_eq (mesh_ring (&mesh, 0)->identity.cluster, cluster, "what it took stays there");
    cr_assert (mesh_said (&mesh, 0, "both hold data"), "%s", mesh.nodes[0].log);
    cr_assert (mesh_said (&mesh, 1, "node1 has the address of a member"), "%s", mesh.nodes[1].log);
    mesh_stop (&mesh, 0);
    mesh_wipe (&mesh.nodes[0]);
    mesh_start (&mesh, 0);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_eq (mesh_ring (&mesh, 0)->identity.cluster, mesh_ring (&mesh, 1)->identity.cluster);
    mesh_close (&mesh);
}

Test (bootstrap, a_lost_node_that_is_not_first_among_its_seeds_founds_nothing)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 2, 2);
    mesh_stop (&mesh, 0);
    mesh_wipe (&mesh.nodes[0]);
    mesh.nodes[0].settings.seeds_count = 0;
    mesh_seed (&mesh, 0, 1);
    mesh_seed (&mesh, 0, 0);
    mesh.cut[0][1] = mesh.cut[1][0] = true;
    mesh_start (&mesh, 0);
    mesh_run (&mesh, 30 * SECOND);
    cr_assert_eq (mesh.nodes[0].folder.identity.cluster, 0);
    mesh.cut[0][1] = mesh.cut[1][0] = false;
    cr_assert (mesh_settle (&mesh, 0, 2, 20 * SECOND), "%s", mesh.nodes[0].log);
    mesh_close (&mesh);
}

Test (bootstrap, a_name_is_taken)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 2);
    memcpy (mesh.nodes[2].settings.name, "node2", 6);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 4 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[2].halted, "a member named node2 answers"), "%s",
                        mesh.nodes[2].halted);
    mesh_stop (&mesh, 1);
    uint64_t id = mesh.nodes[1].folder.identity.node;
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_str_empty (mesh.nodes[2].halted);
    cr_assert_eq (mesh_id (&mesh, 2), id, "nobody bears it any more: %s", mesh.nodes[2].log);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[1].halted, "another process of this node"));
    cr_assert (mesh.nodes[2].up && mesh_reaches (&mesh, 0, 2));
    cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 2);
    mesh_close (&mesh);
}

Test (bootstrap, an_endpoint_of_another_member_is_refused)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 2);
    memcpy (mesh.nodes[2].settings.peer, mesh.nodes[1].settings.peer,
            sizeof mesh.nodes[2].settings.peer);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 10 * SECOND);
    cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 2);
    cr_assert_not_null (strstr (mesh.nodes[2].log, "the address of node2: correct its"), "%s",
                        mesh.nodes[2].log);
    mesh_stop (&mesh, 1); /* its place may be another's then */
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_eq (mesh_ring (&mesh, 0)->members.count, 3, "%s", mesh.nodes[2].log);
    mesh_close (&mesh);
}

Test (bootstrap, who_advertises_the_gossip_of_another_is_named)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 2);
    memcpy (mesh.nodes[2].settings.gossip, mesh.nodes[1].settings.gossip,
            sizeof mesh.nodes[2].settings.gossip);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[0].log, "correct advertise/gossip of node3"), "%s",
                        mesh.nodes[0].log);
    mesh_close (&mesh);
}

Test (bootstrap, the_founders_name_is_taken_too)
{
    mesh_t mesh;
    mesh_open (&mesh, 2, 16, 3);
    mesh_seed_first (&mesh);
    memcpy (mesh.nodes[1].settings.name, "node1", 6);
    mesh_start (&mesh, 0);
    mesh_run (&mesh, SECOND);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 3 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[1].halted, "choose another node/name"));
    mesh_close (&mesh);
}

static void s_join (mesh_t *mesh, size_t node, const char *seed)
{
    message_t *admin = message_new (MESSAGE_admin);
    admin->admin.request = 5;
    admin->admin.op = OP_JOIN;
    admin->admin.seed = bytes_copy (seed, strlen (seed));
    mesh_tell (mesh, node, ROLE_COORDINATOR, admin);
}

Test (bootstrap, an_operator_says_when)
{
    mesh_t mesh;
    mesh_open (&mesh, 2, 16, 3);
    mesh_seed (&mesh, 0, 0);
    mesh.nodes[1].settings.join_manual = true;
    for (size_t i = 0; i < 2; i++)
        mesh_start (&mesh, i);
    mesh_run (&mesh, 10 * SECOND);
    cr_assert_null (mesh_ring (&mesh, 1));
    s_join (&mesh, 1, "");
    cr_assert_eq (mesh.nodes[1].answer->admin_reply.status, STATUS_BAD_REQUEST, "no seed");
    message_destroy (&mesh.nodes[1].answer);
    s_join (&mesh, 1, mesh.nodes[0].settings.gossip);
    mesh_run (&mesh, SECOND);
    cr_assert_not_null (mesh.nodes[1].answer);
    cr_assert_eq (mesh.nodes[1].answer->admin_reply.status, STATUS_OK);
    cr_assert_eq (mesh.nodes[1].answer->admin_reply.request, 5);
    cr_assert (mesh_settle (&mesh, 0, 2, 5 * SECOND));
    s_join (&mesh, 1, mesh.nodes[0].settings.gossip);
    cr_assert_eq (mesh.nodes[1].answer->admin_reply.status, STATUS_OK, "asked again");
    s_join (&mesh, 0, mesh.nodes[1].settings.gossip);
    cr_assert_eq (mesh.nodes[0].answer->admin_reply.status, STATUS_BAD_REQUEST, "already one");
    mesh_close (&mesh);
}

Test (bootstrap, a_seed_is_an_endpoint)
{
    static const char *const wrong[] = {"xyz",
                                        "tcp://",
                                        "tcp://127.0.0.1",
                                        "tcp://127.0.0.1:",
                                        "tcp://:7103",
                                        "tcp://127.0.0.1:0",
                                        "tcp://127.0.0.1:65536",
                                        "tcp://127.0.0.1:99999999999999999999",
                                        "tcp://127.0.0.1:7103/",
                                        "tcp://::1:7103",
                                        "tcp://n1:3 tcp://n2:3",
                                        "ipc://n1:3"};
    static const char *const right[] = {"tcp://127.0.0.1:7103", "tcp://[::1]:65535", "tcp://n9:3"};
    mesh_t mesh;
    mesh_open (&mesh, 1, 16, 3);
    mesh.nodes[0].settings.join_manual = true;
    mesh_start (&mesh, 0);
    mesh_run (&mesh, 10 * SECOND);
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        s_join (&mesh, 0, wrong[i]);
        const message_t *answer = mesh.nodes[0].answer;
        cr_assert (answer && answer->admin_reply.status == STATUS_BAD_REQUEST, "%s", wrong[i]);
        cr_assert_eq (memcmp (answer->admin_reply.message.data, "`seed` is not an", 16), 0);
        message_destroy (&mesh.nodes[0].answer);
    }
    for (size_t i = 0; i < sizeof right / sizeof *right; i++) {
        s_join (&mesh, 0, right[i]);
        const message_t *answer = mesh.nodes[0].answer; /* of the join before, if any */
        cr_assert (!answer || answer->admin_reply.status == STATUS_UNAVAILABLE, "%s", right[i]);
        message_destroy (&mesh.nodes[0].answer);
    }
    mesh_close (&mesh);
}

Test (bootstrap, a_crash_while_joining_leaves_nobody_behind)
{
    /* The joining node dies at any moment, and returns with its folder. One member has its name. */
    for (uint64_t at_us = 0; at_us < 12 * MS; at_us += 400) {
        mesh_t mesh;
        mesh_open (&mesh, 2, 16, 3);
        mesh_seed_first (&mesh);
        mesh_start (&mesh, 0);
        mesh_run (&mesh, SECOND);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, at_us);
        mesh_stop (&mesh, 1);
        mesh_run (&mesh, SECOND);
        mesh_start (&mesh, 1);
        cr_assert (mesh_settle (&mesh, 0, 2, 15 * SECOND), "%llu us: %s",
                   (unsigned long long) at_us, mesh.nodes[1].log);
        mesh_close (&mesh);
    }
}

Test (bootstrap, a_copied_folder_does_not_start_beside_its_original)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 2);
    mesh_clone (&mesh, 1, 2);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[2].halted, "another process of this node"));
    cr_assert (mesh_settled (&mesh, 0, 2));
    mesh_close (&mesh);
}

Test (bootstrap, of_two_processes_from_one_folder_the_later_ends)
{
    /* Either the original comes back after its copy, or another copy does. */
    for (size_t later = 1; later <= 4; later += 3) {
        mesh_t mesh;
        mesh_open_cluster (&mesh, 5, 3);
        mesh_stop (&mesh, 1);
        mesh_clone (&mesh, 1, 3);
        mesh_clone (&mesh, 1, 4);
        mesh_start (&mesh, 3);
        mesh_run (&mesh, 20 * SECOND);
        mesh_start (&mesh, later);
        mesh_run (&mesh, 20 * SECOND);
        cr_assert_not_null (strstr (mesh.nodes[later].halted, "another process of this node"));
        cr_assert_str_empty (mesh.nodes[3].halted);
        cr_assert (mesh_reaches (&mesh, 0, 3) && mesh_reaches (&mesh, 2, 3));
        mesh_close (&mesh);
    }
}

Test (bootstrap, a_joiner_may_move_before_it_is_welcomed)
{
    mesh_t mesh;
    mesh_open (&mesh, 2, 16, 3);
    mesh_seed_first (&mesh);
    mesh_start (&mesh, 0);
    mesh_run (&mesh, SECOND);
    mesh_start (&mesh, 1);
    while (mesh_ring (&mesh, 0)->members.count < 2)
        mesh_run (&mesh, 100);
    mesh_stop (&mesh, 1); /* it is a member, and does not know it */
    cr_assert_eq (mesh.nodes[1].folder.identity.cluster, 0);
    memcpy (mesh.nodes[1].settings.gossip, "tcp://elsewhere:3", 18);
    mesh_run (&mesh, SECOND);
    mesh_start (&mesh, 1);
    cr_assert (mesh_settle (&mesh, 0, 2, 15 * SECOND), "%s", mesh.nodes[1].log);
    mesh_run (&mesh, SECOND);
    cr_assert (mesh_reaches (&mesh, 0, 1) && mesh_reaches (&mesh, 1, 0));
    mesh_close (&mesh);
}

Test (bootstrap, the_others_of_a_cluster_follow_one_that_left_it)
{
    /* Only one of the first three nodes has a seed in the second cluster. Either cluster may yield,
     * and one of the other nodes may be down meanwhile. */
    for (uint64_t ids = 0; ids < 8; ids++) {
        mesh_t mesh;
        mesh_open (&mesh, 6, 16, 3);
        mesh.nonces = 37 * ids;
        for (size_t i = 0; i < 6; i++)
            mesh_seed (&mesh, i, i < 3 ? 0 : 3);
        for (size_t i = 0; i < 6; i++)
            mesh_start (&mesh, i);
        cr_assert (mesh_settle (&mesh, 0, 3, 15 * SECOND));
        cr_assert (mesh_settle (&mesh, 3, 6, 15 * SECOND));
        mesh_stop (&mesh, 2);
        mesh.nodes[2].settings.seeds_count = 0;
        mesh_seed (&mesh, 2, 3);
        if (ids % 2 == 1)
            mesh_stop (&mesh, 1);
        mesh_start (&mesh, 2);
        if (ids % 2 == 1)
            mesh_run (&mesh, 60 * SECOND);
        if (ids % 2 == 1)
            mesh_start (&mesh, 1);
        cr_assert (mesh_settle (&mesh, 0, 6, 120 * SECOND), "%llu: %s", (unsigned long long) ids,
                   mesh.nodes[0].log);
        mesh_close (&mesh);
    }
}

Test (bootstrap, who_waits_for_a_cluster_says_so)
{
    mesh_t mesh;
    mesh_open (&mesh, 2, 16, 3);
    mesh_seed_first (&mesh);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 35 * SECOND);
    size_t lines = 0;
    for (const char *at = mesh.nodes[1].log; (at = strstr (at, "no seed has reported")); at++)
        lines++;
    cr_assert (lines >= 2 && lines <= 3, "%s", mesh.nodes[1].log);
    mesh_close (&mesh);
}

/*  Three nodes with one list of seeds, which has none of them as it advertises itself. */
static void s_open_by_aliases (mesh_t *mesh, size_t seeds)
{
    mesh_open (mesh, 3, 16, 3);
    for (size_t i = 0; i < 3; i++)
        for (size_t k = 0; k < seeds; k++)
            memcpy (mesh->nodes[i].seeds[mesh->nodes[i].settings.seeds_count++],
                    mesh->nodes[k].alias, sizeof mesh->nodes[k].alias);
}

Test (bootstrap, the_first_seed_founds_under_another_name)
{
    mesh_t mesh;
    s_open_by_aliases (&mesh, 3);
    mesh_start (&mesh, 1);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert (mesh_ring (&mesh, 1) == NULL && mesh_ring (&mesh, 2) == NULL);
    mesh_start (&mesh, 0);
    cr_assert (mesh_settle (&mesh, 0, 3, 6 * SECOND));
    cr_assert (mesh_said (&mesh, 0, "the seed tcp://alias1:3 is this node"));
    uint64_t cluster = mesh_ring (&mesh, 0)->identity.cluster;
    mesh_stop (&mesh, 0);
    mesh_wipe (&mesh.nodes[0]);
    mesh_start (&mesh, 0);
    cr_assert (mesh_settle (&mesh, 0, 3, 15 * SECOND));
    cr_assert_eq (mesh_ring (&mesh, 0)->identity.cluster, cluster, "it asks the others first");
    mesh_close (&mesh);
}

Test (bootstrap, a_lone_member_does_not_wait_for_itself_under_another_name)
{
    mesh_t mesh;
    s_open_by_aliases (&mesh, 1);
    mesh_start (&mesh, 0);
    cr_assert (mesh_settle (&mesh, 0, 1, 4 * SECOND));
    mesh_stop (&mesh, 0);
    mesh_start (&mesh, 0);
    cr_assert (mesh_settle (&mesh, 0, 1, 200 * MS));
    cr_assert_eq (mesh.nodes[0].enters, -1);
    mesh_close (&mesh);
}

Test (bootstrap, requests_wait_only_while_a_cluster_may_come_soon)
{
    mesh_t mesh;
    mesh_open (&mesh, 4, 16, 3);
    mesh_seed_first (&mesh);
    mesh.nodes[2].settings.join_manual = true;
    mesh.nodes[3].settings.partitions = 32;
    mesh_start (&mesh, 1);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 10 * MS);
    cr_assert_eq (mesh.nodes[1].enters, true);
    cr_assert_eq (mesh.nodes[2].enters, false, "it waits for an operator");
    mesh_run (&mesh, 12 * SECOND);
    cr_assert_not (mesh.nodes[1].enters, "its seed is down");
    mesh_start (&mesh, 0);
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (mesh.nodes[3].enters, false, "it was refused");
    mesh_close (&mesh);
}
