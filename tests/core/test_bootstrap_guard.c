/*  test_bootstrap_guard.c - a node founds no cluster if it knows of one, or of an undecided seed.
 *  No node waits for a cluster that is gone.
 */
#include "tests/actors/gossip/mesh.h"

#include "actors/gossip/hello.h"
#include "core/ring.h"

/*  A cluster of the first `count` nodes, with one record. Each node is its own first seed. */
static void s_open (mesh_t *mesh, size_t count)
{
    mesh_open (mesh, count, 16, 3);
    mesh_seed_selfishly (mesh);
    for (size_t i = 0; i < count; i++)
        mesh_start (mesh, i);
    cr_assert (mesh_settle (mesh, 0, count, 15 * SECOND));
    for (size_t i = 0; i < count; i++)
        mesh_fill (mesh, i, 0);
    mesh_run (mesh, 3 * SECOND);
}

/*  The node's disk is lost. */
static void s_lose (mesh_t *mesh, size_t node)
{
    mesh_stop (mesh, node);
    mesh_wipe (&mesh->nodes[node]);
    mesh->nodes[node].log[0] = '\0';
}

static void s_check_one (const mesh_t *mesh, uint64_t cluster)
{
    for (size_t i = 0; i < mesh->count; i++) {
        cr_assert_not_null (mesh_ring (mesh, i), "node%zu: %s", i + 1, mesh->nodes[i].log);
        cr_assert_eq (mesh_ring (mesh, i)->identity.cluster, cluster, "node%zu: %s", i + 1,
                      mesh->nodes[i].log);
    }
}

Test (bootstrap_guard, a_seed_that_looks_at_its_folder_is_waited_for)
{
    /* After a power cut all but one have lost their disks, and that one boots a little later. */
    for (size_t count = 2; count <= 3; count++)
        for (uint64_t later_us = 0; later_us < 3 * SECOND; later_us += 400 * MS) {
            mesh_t mesh;
            s_open (&mesh, count);
            uint64_t cluster = mesh_ring (&mesh, 0)->identity.cluster;
            for (size_t i = 0; i + 1 < count; i++)
                s_lose (&mesh, i);
            mesh_stop (&mesh, count - 1);
            mesh_run (&mesh, 10 * SECOND);
            for (size_t i = 0; i + 1 < count; i++)
                mesh_start (&mesh, i);
            mesh_run (&mesh, later_us);
            mesh_start (&mesh, count - 1);
            mesh_run (&mesh, 20 * SECOND);
            s_check_one (&mesh, cluster);
            mesh_close (&mesh);
        }
}

Test (bootstrap_guard, who_was_told_of_a_cluster_founds_none)
{
    /* The first seed is replaced at another address. The members that told it of their cluster
     * admit it late, or are gone. */
    for (int gone = 0; gone < 2; gone++) {
        mesh_t mesh;
        s_open (&mesh, 3);
        uint64_t cluster = mesh_ring (&mesh, 0)->identity.cluster;
        s_lose (&mesh, 0);
        mesh_run (&mesh, 10 * SECOND);
        memcpy (mesh.nodes[0].settings.gossip, "tcp://n1:9", sizeof "tcp://n1:9");
        memcpy (mesh.nodes[0].seeds[0], "tcp://n1:9", sizeof "tcp://n1:9");
        mesh.lost[MESSAGE_welcome] = true;
        mesh_start (&mesh, 0);
        mesh_run (&mesh, SECOND);
        for (size_t i = 1; i < 3 && gone; i++)
            mesh_stop (&mesh, i);
        mesh_run (&mesh, 60 * SECOND);
        cr_assert_eq (mesh.nodes[0].folder.identity.cluster, 0, "%s", mesh.nodes[0].log);
        cr_assert_eq (mesh_said (&mesh, 0, "cluster demo exists, but none of its members answers"),
                      gone, "%s", mesh.nodes[0].log);
        mesh.lost[MESSAGE_welcome] = false;
        for (size_t i = 1; i < 3 && gone; i++)
            mesh_start (&mesh, i);
        mesh_run (&mesh, 20 * SECOND);
        s_check_one (&mesh, cluster);
        mesh_close (&mesh);
    }
}

Test (bootstrap_guard, nobody_waits_for_a_cluster_that_is_gone)
{
    /* The founder told the others of its cluster, and loses its disk before it takes them in. */
    mesh_t mesh;
    mesh_open (&mesh, 3, 16, 3);
    mesh_seed_selfishly (&mesh);
    mesh.lost[MESSAGE_welcome] = true;
    for (size_t i = 0; i < 3; i++)
        mesh_start (&mesh, i);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_not_null (mesh_ring (&mesh, 0));
    cr_assert_null (mesh_ring (&mesh, 1));
    s_lose (&mesh, 0);
    mesh.lost[MESSAGE_welcome] = false;
    mesh_start (&mesh, 0);
    cr_assert (mesh_settle (&mesh, 0, 3, 30 * SECOND), "%s", mesh.nodes[1].log);
    mesh_close (&mesh);
}

Test (bootstrap_guard, a_cluster_of_other_settings_is_one)
{
    /* The first seed lost its disk, and its new configuration has a mistake. */
    mesh_t mesh;
    s_open (&mesh, 3);
    uint64_t cluster = mesh_ring (&mesh, 0)->identity.cluster;
    s_lose (&mesh, 0);
    mesh.nodes[0].settings.n = 2;
    mesh_start (&mesh, 0);
    mesh_run (&mesh, 30 * SECOND);
    cr_assert_eq (mesh.nodes[0].folder.identity.cluster, 0, "%s", mesh.nodes[0].log);
    mesh_stop (&mesh, 0);
    mesh.nodes[0].settings.n = 3;
    mesh_start (&mesh, 0);
    mesh_run (&mesh, 20 * SECOND);
    s_check_one (&mesh, cluster);
    mesh_close (&mesh);
}

/*  Restarts the node with an empty folder in place of its old one. */
static void s_set_aside (mesh_t *mesh, size_t node)
{
    mesh_stop (mesh, node);
    mesh_set_aside (&mesh->nodes[node]);
    mesh->nodes[node].log[0] = '\0';
}

Test (bootstrap_guard, a_folder_that_was_moved_aside_leaves_its_cluster)
{
    /* The founder has no seeds, and the last node joins manually. Each comes back, even if its
     * peers are absent at first. */
    for (size_t which = 0; which < 3; which += 2)
        for (int alone = 0; alone < 2; alone++) {
            mesh_t mesh;
            mesh_open (&mesh, 3, 16, 3);
            mesh_seed (&mesh, 1, 0);
            mesh_seed (&mesh, 2, 0);
            for (size_t i = 0; i < 3; i++)
                mesh_start (&mesh, i);
            cr_assert (mesh_settle (&mesh, 0, 3, 15 * SECOND));
            uint64_t cluster = mesh_ring (&mesh, 0)->identity.cluster;
            mesh.nodes[2].settings.join_manual = true;
            for (size_t i = 0; i < 3; i++)
                mesh_fill (&mesh, i, 0);
            mesh_run (&mesh, 2 * SECOND);
            for (size_t i = 0; i < 3 && alone; i++)
                mesh_stop (&mesh, i);
            s_set_aside (&mesh, which);
            mesh_start (&mesh, which);
            mesh_run (&mesh, 20 * SECOND);
            for (size_t i = 0; i < 3 && alone; i++)
                if (i != which)
                    mesh_start (&mesh, i);
            mesh_run (&mesh, 20 * SECOND);
            s_check_one (&mesh, cluster);
            cr_assert_eq (mesh_ring (&mesh, which)->members.count, 3);
            mesh_close (&mesh);
        }
}

Test (bootstrap_guard, nodes_whose_old_data_was_taken_away_found_one_cluster)
{
    for (size_t missing = 0; missing < 2; missing++) {
        mesh_t mesh;
        s_open (&mesh, 3);
        uint64_t cluster = mesh_ring (&mesh, 0)->identity.cluster;
        for (size_t i = 0; i < 3; i++)
            s_set_aside (&mesh, i);
        for (size_t i = 0; i < 3 - missing; i++)
            mesh_start (&mesh, i);
        mesh_run (&mesh, 30 * SECOND);
        cr_assert_eq (mesh_ring (&mesh, 0) == NULL, missing == 1, "the third may have it still: %s",
                      mesh.nodes[0].log);
        for (size_t i = 3 - missing; i < 3; i++)
            mesh_start (&mesh, i);
        cr_assert (mesh_settle (&mesh, 0, 3, 30 * SECOND), "%s", mesh.nodes[0].log);
        cr_assert_neq (mesh_ring (&mesh, 0)->identity.cluster, cluster);
        mesh_close (&mesh);
    }
}

Test (bootstrap_guard, no_cluster_is_founded_over_data_that_was_set_aside)
{
    /* The founder has lost its whole folder, or has set it aside too. */
    for (size_t first = 0; first < 3; first++) {
        mesh_t mesh;
        s_open (&mesh, 3);
        for (size_t i = 0; i < 3; i++) {
            s_set_aside (&mesh, i);
            mesh.nodes[i].asides = i >= first;
        }
        for (size_t i = 0; i < 3; i++)
            mesh_start (&mesh, i);
        mesh_run (&mesh, 60 * SECOND);
        for (size_t i = 0; i < 3; i++)
            cr_assert_null (mesh_ring (&mesh, i), "%s", mesh.nodes[i].log);
        cr_assert_not_null (strstr (mesh.nodes[2].log, "`cartwheeld --export"), "%s",
                            mesh.nodes[2].log);
        mesh_close (&mesh);
    }
}

Test (bootstrap_guard, who_was_no_member_any_more_inherits_nothing)
{
    settings_t settings = drive_settings (16, 3, 1, 1);
    member_t rows[2] = {{.node = 1, .state = MEMBER_UP}, {.node = 2, .state = MEMBER_UP}};
    for (size_t i = 0; i < 2; i++) {
        rows[i].name = bytes_text (i == 0 ? settings.name : "other");
        rows[i].client = rows[i].peer = rows[i].gossip = bytes_text ("tcp://other:3");
        rows[i].weight = 1;
        rows[i].version = 1;
    }
    load_rows_reply_t former = {.identity = {.cluster = 7,
                                             .cluster_name = bytes_text (settings.cluster),
                                             .node = 1,
                                             .node_name = bytes_text (settings.name)},
                                .members = {.items = rows, .count = 2}};
    bootstrap_guard_t guard = {.count = 0};
    cr_assert (bootstrap_guard_inherit (&guard, &settings, &former));
    cr_assert_eq (guard.count, 1);
    bootstrap_guard_clear (&guard);
    rows[0].state = MEMBER_LEFT;
    cr_assert_not (bootstrap_guard_inherit (&guard, &settings, &former));
    rows[0].state = MEMBER_UP;
    former.identity.node_name = bytes_text ("another");
    cr_assert_not (bootstrap_guard_inherit (&guard, &settings, &former), "its operator renamed it");
    cr_assert_eq (guard.count, 0);
}

Test (bootstrap_guard, an_unknown_outlook_counts_as_unsure)
{
    hello_t hello = {.cluster = 7, .outlook = OUTLOOK_NONE};
    cr_assert_eq (bootstrap_guard_outlook (&hello), OUTLOOK_MEMBER);
    hello = (hello_t){.outlook = UINT8_MAX};
    cr_assert_eq (bootstrap_guard_outlook (&hello), OUTLOOK_UNSURE,
                  "a later version knows more words");
    hello = (hello_t){0};
    cr_assert_eq (bootstrap_guard_outlook (&hello), OUTLOOK_UNSURE, "0.3.0 reports none");
}
