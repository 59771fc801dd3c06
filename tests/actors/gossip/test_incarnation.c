/*  test_incarnation.c - an outdated, copied or wiped folder is detected. No healthy node stops, and
 *  no slot answers reads while it may lack acknowledged writes.
 */
#include "incarnation_rig.h"

/*  A cluster, n = 3, that holds data, and the id of its second node. */
static uint64_t s_open_filled (mesh_t *mesh, size_t nodes, size_t count)
{
    rig_cluster (mesh, nodes, count, 3);
    for (size_t i = 0; i < count; i++)
        mesh_fill (mesh, i, 3);
    return mesh_id (mesh, 1);
}

/*  The second node is stopped, and has its folder of so many starts ago. */
static void s_put_back (mesh_t *mesh, size_t starts)
{
    mesh_stop (mesh, 1);
    load_rows_reply_t backup = rig_backup (mesh, 1);
    mesh_start (mesh, 1);
    mesh_run (mesh, SECOND);
    for (size_t i = 1; i < starts; i++)
        rig_restart (mesh, 1);
    mesh_stop (mesh, 1);
    rig_restore (mesh, 1, &backup);
}

/* ---- starting ---- */

Test (incarnation, each_process_is_in_its_nodes_row)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    for (uint64_t boots = 1; boots < 4; boots++) {
        for (size_t i = 0; i < 3; i++) {
            const member_t *row = mesh_row (&mesh.nodes[i], mesh_id (&mesh, 1));
            cr_assert_eq (row->boots, boots);
            cr_assert_eq (row->nonce, mesh.nodes[1].nonce);
        }
        rig_restart (&mesh, 1);
    }
    cr_assert_eq (rig_count (&mesh, 0, mesh_id (&mesh, 1), SLOT_READY), 16,
                  "and it is what it was");
    mesh_close (&mesh);
}

Test (incarnation, a_restart_waits_for_one_answer_or_for_all)
{
    mesh_t mesh;
    rig_cluster (&mesh, 4, 4, 3);
    for (size_t all = 0; all < 2; all++) {
        for (size_t i = 0; i < 4; i++)
            mesh_stop (&mesh, i);
        if (all == 0) /* one of four is back already */
            mesh_start (&mesh, 0);
        mesh_run (&mesh, 4 * SECOND);
        for (size_t i = all == 0; i < 4; i++) /* or all start at once, and none serves yet */
            mesh_start (&mesh, i);
        mesh_run (&mesh, 10 * MS);
        for (size_t i = 0; i < 4; i++)
            cr_assert_not_null (mesh_ring (&mesh, i), "node%zu", i + 1);
    }
    for (size_t i = 0; i < 4; i++)
        mesh_stop (&mesh, i);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 2900 * MS);
    cr_assert_null (mesh_ring (&mesh, 2), "nobody else is there, so it waits");
    mesh_run (&mesh, 300 * MS);
    cr_assert_not_null (mesh_ring (&mesh, 2));
    mesh_close (&mesh);
}

static bool s_is_confirmed (const mesh_t *mesh, size_t node)
{
    return mesh_ring (mesh, node) != NULL && !mesh_ring (mesh, node)->unconfirmed;
}

static uint64_t s_sent_count;

static void s_count_sent (message_t *message)
{
    (void) message;
    s_sent_count++;
}

Test (incarnation, a_start_of_all_but_one_takes_ten_seconds)
{
    /* The second node starts with the first, or when that already serves. */
    for (uint64_t later_s = 0; later_s <= 30; later_s += 30) {
        mesh_t mesh;
        rig_cluster (&mesh, 3, 3, 3);
        for (size_t i = 0; i < 3; i++)
            mesh_stop (&mesh, i);
        mesh_start (&mesh, 0);
        mesh_run (&mesh, later_s * SECOND);
        mesh_start (&mesh, 1);
        s_sent_count = 0;
        mesh.nodes[0].alter = s_count_sent;
        mesh_run (&mesh, 9500 * MS);
        cr_assert_lt (s_sent_count, 1000, "the two greet each other without a pause");
        for (size_t i = 0; i < 2; i++) {
            cr_assert (mesh_ring (&mesh, i)->unconfirmed);
            cr_assert (mesh_said (&mesh, i, "serves alone for up to 10 s, and waits for node3"));
        }
        mesh_run (&mesh, 550 * MS);
        cr_assert (s_is_confirmed (&mesh, 0) && s_is_confirmed (&mesh, 1));
        mesh_close (&mesh);
    }
}

Test (incarnation, the_last_member_ends_the_wait)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    for (size_t i = 0; i < 3; i++)
        mesh_stop (&mesh, i);
    for (size_t i = 0; i < 3; i++) {
        mesh_run (&mesh, 4 * SECOND);
        mesh_start (&mesh, i);
    }
    mesh_run (&mesh, 300 * MS);
    for (size_t i = 0; i < 3; i++)
        cr_assert (s_is_confirmed (&mesh, i), "node%zu", i + 1);
    mesh_close (&mesh);
}

Test (incarnation, a_cluster_of_one_waits_for_nobody)
{
    mesh_t mesh;
    mesh_open (&mesh, 1, 16, 3);
    mesh_seed (&mesh, 0, 0);
    mesh_start (&mesh, 0);
    mesh_run (&mesh, SECOND);
    mesh_stop (&mesh, 0);
    mesh_start (&mesh, 0);
    mesh_run (&mesh, MS);
    cr_assert_not_null (mesh_ring (&mesh, 0));
    cr_assert (mesh_ring (&mesh, 0)->heard);
    mesh_close (&mesh);
}

/* ---- restored ---- */

Test (incarnation, an_older_folder_is_put_aside)
{
    /* The copy is of a stopped node. After one more start its number of starts is equal; after
     * several it is lower. */
    for (size_t starts = 1; starts < 4; starts++) {
        mesh_t mesh;
        uint64_t id = s_open_filled (&mesh, 3, 3);
        s_put_back (&mesh, starts);
        mesh_run (&mesh, SECOND);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 50 * MS);
        cr_assert_eq (mesh.nodes[1].asides, 1, "%zu starts", starts);
        cr_assert_not_null (strstr (mesh.nodes[1].aside, "older copy"), "%s", mesh.nodes[1].aside);
        mesh_run (&mesh, 5 * SECOND);
        cr_assert_eq (mesh.nodes[1].asides, 1);
        cr_assert_eq (mesh_id (&mesh, 1), id);
        cr_assert_eq (rig_count (&mesh, 0, id, SLOT_REBUILD), 16, "and rebuilt: %s",
                      mesh.nodes[1].log);
        cr_assert_eq (mesh_row (&mesh.nodes[0], id)->state, MEMBER_UP);
        rig_rebuild (&mesh, 1);
        rig_restart (&mesh, 1);
        cr_assert_eq (mesh.nodes[1].asides, 1, "now it is the newest");
        cr_assert_eq (rig_count (&mesh, 2, id, SLOT_READY), 16);
        mesh_close (&mesh);
    }
}

Test (incarnation, an_older_folder_that_served_unasked_is_put_aside_later)
{
    for (size_t starts = 1; starts < 4; starts++) {
        mesh_t mesh;
        uint64_t id = s_open_filled (&mesh, 3, 3);
        s_put_back (&mesh, starts);
        rig_cut (&mesh, 1, true);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 6 * SECOND);
        cr_assert_eq (rig_count (&mesh, 1, id, SLOT_READY), 16, "it cannot know");
        cr_assert_eq (mesh_ring (&mesh, 1)->identity.boots, 2);
        cr_assert (mesh_ring (&mesh, 1)->unconfirmed);
        rig_cut (&mesh, 1, false);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert_eq (mesh.nodes[1].asides, 1);
        cr_assert_not (mesh_ring (&mesh, 1)->unconfirmed);
        for (size_t i = 0; i < 3; i++) {
            cr_assert_eq (rig_count (&mesh, i, id, SLOT_REBUILD), 16, "%zu starts: %s", starts,
                          mesh.nodes[1].log);
            cr_assert_eq (mesh_row (&mesh.nodes[i], id)->nonce, mesh.nodes[1].nonce);
            cr_assert_gt (mesh_row (&mesh.nodes[i], id)->boots, starts + 1, "above the other's");
        }
        cr_assert_eq (mesh.nodes[1].folder.identity.boots, mesh_row (&mesh.nodes[0], id)->boots);
        rig_rebuild (&mesh, 1);
        rig_restart (&mesh, 1);
        cr_assert_eq (rig_count (&mesh, 0, id, SLOT_READY), 16);
        mesh_close (&mesh);
    }
}

/*  Starts the second node cut off, with its clock at `wall_ms`, and lets it serve. */
static void s_start_alone (mesh_t *mesh, uint64_t wall_ms)
{
    rig_cut (mesh, 1, true);
    mesh_start (mesh, 1);
    mesh->nodes[1].drive.wall_ms = wall_ms;
    mesh_run (mesh, 6 * SECOND);
}

Test (incarnation, an_older_folder_keeps_the_versions_since_its_first_unconfirmed_start)
{
    const uint64_t first_ms = 1800000000000, hour_ms = 3600000;
    const struct {
        uint64_t stored_ms, second_ms, kept_ms;
    } cases[] = {{first_ms, first_ms + hour_ms, first_ms},
                 {first_ms, first_ms - hour_ms, first_ms - hour_ms}, /* the clock is set back */
                 {0, first_ms + hour_ms, first_ms - 23 * hour_ms}};  /* 0.6.0 made the first */
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        mesh_t mesh;
        s_open_filled (&mesh, 3, 3);
        s_put_back (&mesh, 1);
        mesh.nodes[1].settings.grace_s = 24 * 3600;
        s_start_alone (&mesh, first_ms);
        mesh_stop (&mesh, 1);
        if (cases[i].stored_ms == 0)
            mesh.nodes[1].folder.identity.unconfirmed_ms = 0;
        s_start_alone (&mesh, cases[i].second_ms);
        rig_cut (&mesh, 1, false);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert_eq (mesh.nodes[1].asides, 1);
        cr_assert_leq (mesh.nodes[1].cutoff_ms, cases[i].kept_ms, "case %zu", i);
        cr_assert_geq (mesh.nodes[1].cutoff_ms, cases[i].kept_ms - 5000, "case %zu", i);
        mesh_close (&mesh);
    }
}

/*  The second and third node are stopped, and have older folders. The first is cut off. */
static void s_put_back_two (mesh_t *mesh)
{
    s_open_filled (mesh, 3, 3);
    load_rows_reply_t backups[] = {rig_backup (mesh, 1), rig_backup (mesh, 2)};
    rig_restart (mesh, 1);
    rig_restart (mesh, 2);
    for (size_t i = 1; i < 3; i++) {
        mesh_stop (mesh, i);
        rig_restore (mesh, i, &backups[i - 1]);
    }
    rig_cut (mesh, 0, true);
}

Test (incarnation, one_older_folder_does_not_confirm_another)
{
    const struct {
        uint64_t apart_s, cut_s; /* between the two starts, and from the second to the first node */
        bool wiped, met;         /* The third node is empty; the two have met long ago. */
    } cases[] = {{0, 2, false, false},
                 {0, 9, false, false},
                 {30, 9, false, false},
                 {30, 9, true, false},
                 {30, 9, false, true}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        mesh_t mesh;
        s_put_back_two (&mesh);
        mesh_start (&mesh, 1);
        if (cases[i].met) {
            mesh_start (&mesh, 2);
            mesh_run (&mesh, SECOND);
            mesh_stop (&mesh, 2);
        }
        mesh_run (&mesh, cases[i].apart_s * SECOND);
        if (cases[i].wiped)
            rig_restore (&mesh, 2, &(load_rows_reply_t){0});
        mesh_start (&mesh, 2);
        mesh_run (&mesh, cases[i].cut_s * SECOND);
        rig_cut (&mesh, 0, false);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert_eq (mesh.nodes[1].asides, 1, "case %zu: %s", i, mesh.nodes[1].log);
        cr_assert_eq (mesh.nodes[2].asides, !cases[i].wiped, "case %zu", i);
        cr_assert_eq (mesh.nodes[1].cutoff_ms > 0, cases[i].cut_s > 3, "it keeps what it took");
        for (size_t k = 1; k < 3; k++)
            cr_assert_eq (rig_count (&mesh, 0, mesh_id (&mesh, k), SLOT_REBUILD), 16, "case %zu",
                          i);
        mesh_close (&mesh);
    }
}

Test (incarnation, an_unconfirmed_member_that_knows_better_is_believed_at_once)
{
    mesh_t mesh;
    s_open_filled (&mesh, 3, 3);
    s_put_back (&mesh, 1);
    mesh_stop (&mesh, 0);
    mesh_stop (&mesh, 2);
    mesh_start (&mesh, 0);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 50 * MS);
    cr_assert_eq (mesh.nodes[1].asides, 1);
    mesh_close (&mesh);
}

Test (incarnation, where_nobody_else_has_a_copy_an_older_folder_is_used)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 1);
    uint64_t id = mesh_id (&mesh, 1);
    size_t slots = rig_count (&mesh, 0, id, SLOT_READY);
    s_put_back (&mesh, 1);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 3 * SECOND);
    cr_assert_eq (mesh.nodes[1].asides, 0);
    cr_assert_eq (rig_count (&mesh, 0, id, SLOT_REBUILD), slots);
    mesh_close (&mesh);
}

/* ---- copied ---- */

Test (incarnation, a_copy_ends_beside_its_original_which_goes_on)
{
    for (uint64_t nonces = 0; nonces < 2; nonces++) {
        mesh_t mesh;
        rig_open (&mesh, 4, 3);
        mesh.nonces = 100;
        rig_found (&mesh, 3);
        mesh_clone (&mesh, 1, 3);
        mesh.nonces = 1000 * nonces; /* the larger one may be the elder's, or the younger's */
        mesh_start (&mesh, 3);
        mesh_run (&mesh, 3 * SECOND);
        cr_assert_not_null (strstr (mesh.nodes[3].halted, "another process of this node answers"));
        cr_assert_eq (mesh.nodes[3].asides, 0);
        cr_assert (mesh.nodes[1].up);
        cr_assert_eq (rig_count (&mesh, 0, mesh_id (&mesh, 1), SLOT_READY), 16);
        mesh_close (&mesh);
    }
}

Test (incarnation, of_two_copies_started_together_one_goes_on)
{
    for (uint64_t gap_us = 0; gap_us < 5 * MS; gap_us += 700)
        for (size_t first = 3; first < 5; first++) {
            mesh_t mesh;
            rig_cluster (&mesh, 5, 3, 3);
            mesh_stop (&mesh, 1);
            mesh_clone (&mesh, 1, 3);
            mesh_clone (&mesh, 1, 4);
            mesh_start (&mesh, first);
            mesh_run (&mesh, gap_us);
            mesh_start (&mesh, 7 - first);
            mesh_run (&mesh, 30 * SECOND);
            cr_assert_eq (mesh.nodes[3].up + mesh.nodes[4].up, 1, "after %llu us: %s / %s",
                          (unsigned long long) gap_us, mesh.nodes[3].halted, mesh.nodes[4].halted);
            size_t left = mesh.nodes[3].up ? 3 : 4;
            cr_assert (mesh_reaches (&mesh, 0, left) && mesh_reaches (&mesh, 2, left));
            mesh_close (&mesh);
        }
}

/*  Both serve, each on its side of a cut, and meet. */
Test (incarnation, two_that_served_apart_are_one_again_and_rebuild)
{
    mesh_t mesh;
    uint64_t id = s_open_filled (&mesh, 4, 3);
    mesh_clone (&mesh, 1, 3);
    mesh.cut[1][0] = mesh.cut[0][1] = mesh.cut[1][2] = mesh.cut[2][1] = true;
    mesh.cut[1][3] = mesh.cut[3][1] = true;
    mesh_run (&mesh, 6 * SECOND);
    mesh_stop (&mesh, 0);
    mesh_stop (&mesh, 2); /* no member can answer */
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 4 * SECOND);
    mesh_start (&mesh, 0);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert (mesh_reaches (&mesh, 0, 3), "the copy is in use");
    memset (mesh.cut, 0, sizeof mesh.cut);
    mesh_run (&mesh, 30 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[3].halted, "another process of this node"), "%s",
                        mesh.nodes[1].halted);
    cr_assert (mesh.nodes[1].up);
    cr_assert_eq (mesh_row (&mesh.nodes[0], id)->nonce, mesh.nodes[1].nonce);
    cr_assert_eq (rig_count (&mesh, 0, id, SLOT_REBUILD), 16, "the copy may have taken writes: %s",
                  mesh.nodes[1].log);
    mesh_close (&mesh);
}

Test (incarnation, an_older_copy_at_another_address_ends)
{
    for (int cut = 0; cut < 2; cut++) {
        mesh_t mesh;
        uint64_t id = s_open_filled (&mesh, 4, 3);
        mesh_clone (&mesh, 1, 3);
        rig_restart (&mesh, 1);
        mesh_stop (&mesh, 1);
        rig_cut (&mesh, 3, cut);
        mesh_start (&mesh, 3);
        mesh_run (&mesh, 5 * SECOND);
        rig_cut (&mesh, 3, false);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert_not_null (strstr (mesh.nodes[3].halted, "last ran at tcp://n2:3"));
        rig_restart (&mesh, 1);
        cr_assert_eq (mesh.nodes[1].asides + mesh.nodes[3].asides, 0);
        cr_assert_eq (rig_count (&mesh, 1, id, SLOT_READY), 16);
        mesh_stop (&mesh, 1);
        mesh.nodes[3].settings.lose_data = true;
        mesh_start (&mesh, 3);
        mesh_run (&mesh, 15 * SECOND);
        cr_assert_eq (rig_count (&mesh, 3, id, SLOT_REBUILD), 16);
        mesh_close (&mesh);
    }
}

/* ---- wiped ---- */

Test (incarnation, a_wiped_folder_takes_up_its_id)
{
    /* The cluster holds data, and others are down. At its old endpoint or at another. */
    for (int moved = 0; moved < 2; moved++) {
        mesh_t mesh;
        uint64_t id = s_open_filled (&mesh, 5, 5);
        size_t slots = rig_count (&mesh, 0, id, SLOT_READY);
        slot_t before = rig_slot (&mesh, 0, id);
        for (size_t i = 1; i < 4; i++)
            mesh_stop (&mesh, i);
        mesh_run (&mesh, 7 * SECOND);
        mesh_wipe (&mesh.nodes[1]);
        if (moved)
            memcpy (mesh.nodes[1].settings.gossip, "tcp://elsewhere:3", 18);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert_eq (mesh_id (&mesh, 1), 0, "all other owners of some partitions are down");
        mesh_start (&mesh, 2);
        mesh_run (&mesh, 10 * SECOND);
        cr_assert_eq (mesh_id (&mesh, 1), id, "%s", mesh.nodes[1].log);
        cr_assert (mesh.nodes[1].folder.identity.adopted);
        cr_assert_gt (mesh.nodes[1].folder.identity.boots, 2, "nobody may know the last ones");
        cr_assert_eq (mesh_row (&mesh.nodes[4], id)->state, MEMBER_UP);
        for (size_t i = 0; i < 5; i += 4) {
            cr_assert_eq (rig_count (&mesh, i, id, SLOT_REBUILD), slots);
            cr_assert_eq (rig_count (&mesh, i, id, SLOT_READY), 0);
            cr_assert_gt (rig_same_slot (&mesh, i, before).version, before.version + 1);
        }
        cr_assert (mesh_reaches (&mesh, 0, 1) && mesh_reaches (&mesh, 1, 4));
        rig_rebuild (&mesh, 1);
        rig_restart (&mesh, 1);
        cr_assert_eq (rig_count (&mesh, 1, id, SLOT_READY), slots);
        mesh_start (&mesh, 3);
        cr_assert (mesh_settle (&mesh, 0, 5, 20 * SECOND));
        cr_assert (mesh_ring (&mesh, 1)->settled);
        mesh_close (&mesh);
    }
}

Test (incarnation, a_wiped_folder_at_the_same_endpoint_does_not_wait)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    uint64_t id = mesh_id (&mesh, 2);
    mesh_stop (&mesh, 2);
    cr_assert (mesh_reaches (&mesh, 0, 2), "they have not noticed");
    mesh_wipe (&mesh.nodes[2]);
    mesh_start (&mesh, 2);
    mesh_run (&mesh, 100 * MS);
    cr_assert_eq (mesh_id (&mesh, 2), id);
    cr_assert_gt (mesh_ring (&mesh, 2)->identity.boots, 2);
    mesh_run (&mesh, 2 * SECOND);
    cr_assert_eq (rig_count (&mesh, 0, id, SLOT_REBUILD), 16);
    mesh_close (&mesh);
}

/*  The member that welcomes it may have missed the last starts on the lost folder. */
Test (incarnation, a_wiped_folder_that_has_started_often_still_leaps_over_the_lost_one)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    uint64_t id = mesh_id (&mesh, 2);
    for (size_t i = 0; i < 3; i++)
        mesh_stop (&mesh, i);
    mesh_wipe (&mesh.nodes[2]);
    for (int i = 0; i < 5; i++) {
        mesh_stop (&mesh, 2);
        mesh_start (&mesh, 2);
        mesh_run (&mesh, 100 * MS);
    }
    mesh_start (&mesh, 0);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 10 * SECOND);
    cr_assert_eq (mesh_id (&mesh, 2), id);
    cr_assert_gt (mesh_ring (&mesh, 2)->identity.boots, 1000);
    mesh_close (&mesh);
}

/*  The node loses its folder, and receives the row of an own slot before all other rows. */
static void s_wipe_and_tell (mesh_t *mesh, size_t node, slot_t heard)
{
    mesh_stop (mesh, node);
    mesh_wipe (&mesh->nodes[node]);
    mesh->lost[MESSAGE_rows] = mesh->lost[MESSAGE_digest] = true;
    mesh_start (mesh, node);
    mesh_run (mesh, 100 * MS);
    cr_assert_neq (mesh_id (mesh, node), 0, "%s", mesh->nodes[node].log);
    message_t *rows = message_new (MESSAGE_rows);
    rows->rows.slots = (slot_list_t){.items = memory_new (1, sizeof heard), .count = 1};
    rows->rows.slots.items[0] = heard;
    mesh_tell (mesh, node, ROLE_COORDINATOR, rows);
    mesh_run (mesh, 50 * MS);
    slot_t taken = rig_same_slot (mesh, node, heard);
    cr_assert_eq (taken.phase, SLOT_REBUILD);
    rig_rebuilt (mesh, node, heard, taken.version);
    mesh->lost[MESSAGE_rows] = mesh->lost[MESSAGE_digest] = false;
    mesh_run (mesh, 3 * SECOND);
}

Test (incarnation, a_folder_that_is_lost_twice_is_noticed_twice)
{
    /* The second time a frame that was sent before the first loss comes late. */
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    slot_t former = rig_slot (&mesh, 0, mesh_id (&mesh, 2));
    s_wipe_and_tell (&mesh, 2, former);
    slot_t once = rig_same_slot (&mesh, 0, former);
    cr_assert_gt (once.version, former.version);
    rig_rebuild (&mesh, 0); /* the node had one row of the partition, and assigned the others */
    s_wipe_and_tell (&mesh, 2, former);
    slot_t twice = rig_same_slot (&mesh, 0, former);
    cr_assert_gt (twice.version, once.version, "%d is not above %d", (int) twice.version,
                  (int) once.version);
    mesh_close (&mesh);
}

Test (incarnation, a_wiped_folder_whose_seeds_are_down_is_found_at_once)
{
    mesh_t mesh;
    uint64_t id = s_open_filled (&mesh, 3, 3);
    for (size_t i = 1; i < 3; i++) {
        mesh.nodes[i].settings.seeds_count = 0;
        mesh_seed (&mesh, i, 0);
        rig_restart (&mesh, i);
    }
    mesh_run (&mesh, 2 * SECOND);
    mesh_stop (&mesh, 0);
    for (size_t round = 0; round < 5; round++) {
        mesh_stop (&mesh, 1);
        mesh_run (&mesh, 7 * SECOND);
        mesh_wipe (&mesh.nodes[1]);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 3 * SECOND);
        cr_assert_eq (mesh_id (&mesh, 1), id, "%s", mesh.nodes[1].log);
    }
    mesh_close (&mesh);
}

Test (incarnation, the_founder_may_be_wiped)
{
    mesh_t mesh;
    s_open_filled (&mesh, 3, 3);
    mesh_run (&mesh, 2 * SECOND);
    uint64_t id = mesh_id (&mesh, 0), cluster = mesh_ring (&mesh, 0)->identity.cluster;
    for (size_t alone = 0; alone < 2; alone++) {
        mesh_stop (&mesh, 0);
        mesh_wipe (&mesh.nodes[0]);
        if (alone == 1) /* it founds another cluster, and gives it up when the others find it */
            mesh.nodes[0].settings.seeds_count = 0;
        mesh_run (&mesh, 6 * SECOND);
        mesh_start (&mesh, 0);
        mesh_run (&mesh, 90 * SECOND);
        cr_assert_eq (mesh_ring (&mesh, 0)->identity.cluster, cluster, "%s", mesh.nodes[0].log);
        cr_assert_eq (mesh_id (&mesh, 0), id);
        cr_assert_eq (rig_count (&mesh, 1, id, SLOT_REBUILD), 16);
    }
    mesh_close (&mesh);
}

Test (incarnation, a_name_that_answers_is_not_given_away)
{
    mesh_t mesh;
    rig_cluster (&mesh, 4, 3, 3);
    memcpy (mesh.nodes[3].settings.name, "node2", 6);
    mesh_start (&mesh, 3);
    mesh_run (&mesh, 4 * SECOND);
    cr_assert_not_null (strstr (mesh.nodes[3].halted, "a member named node2 answers"));
    cr_assert (mesh_settled (&mesh, 0, 3));
    cr_assert_eq (rig_count (&mesh, 0, mesh_id (&mesh, 1), SLOT_READY), 16);
    mesh_close (&mesh);
}
