/*  test_restored_folder.c - a folder is restored from a copy of the time of its last process. The
 *  watermarks that this process reported reveal that, and cause no false alarm.
 */
#include "actors/gossip/gossip_state.h"
#include "incarnation_rig.h"

/*  Raises the node's watermark, and waits until all members know it. */
static void s_write (mesh_t *mesh, size_t node, uint64_t more)
{
    mesh->nodes[node].folder.mark += more;
    mesh_run (mesh, 3 * SECOND);
}

/*  A cluster whose second node has written; `backup` is its folder from before the last of that. */
static void s_open (mesh_t *mesh, uint8_t n, load_rows_reply_t *backup)
{
    rig_cluster (mesh, 3, 3, n);
    for (size_t i = 0; i < 3; i++)
        mesh_fill (mesh, i, 3);
    s_write (mesh, 1, 100);
    *backup = rig_backup (mesh, 1);
    s_write (mesh, 1, 1);
}

static void s_restore (mesh_t *mesh, load_rows_reply_t *backup)
{
    mesh_stop (mesh, 1);
    rig_restore (mesh, 1, backup);
    mesh_run (mesh, SECOND);
}

static void s_expect_sound (mesh_t *mesh, const char *when)
{
    cr_assert_eq (mesh->nodes[1].asides, 0, "%s: %s", when, mesh->nodes[1].aside);
    cr_assert (mesh->nodes[1].up);
    cr_assert_eq (rig_count (mesh, 0, mesh_id (mesh, 1), SLOT_READY), 16, "%s: %s", when,
                  mesh->nodes[1].log);
}

Test (restored_folder, a_copy_of_the_same_life_is_put_aside)
{
    mesh_t mesh;
    load_rows_reply_t backup;
    s_open (&mesh, 3, &backup);
    uint64_t id = mesh_id (&mesh, 1);
    s_restore (&mesh, &backup);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 50 * MS);
    cr_assert_eq (mesh.nodes[1].asides, 1);
    cr_assert_not_null (strstr (mesh.nodes[1].aside, "older copy"), "%s", mesh.nodes[1].aside);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_eq (mesh.nodes[1].asides, 1);
    cr_assert_eq (mesh_id (&mesh, 1), id);
    cr_assert_eq (rig_count (&mesh, 0, id, SLOT_REBUILD), 16, "%s", mesh.nodes[1].log);
    /* The empty store begins again below what the one before it told. */
    rig_rebuild (&mesh, 1);
    s_write (&mesh, 1, 5);
    rig_restart (&mesh, 1);
    cr_assert_eq (mesh.nodes[1].asides, 1, "%s", mesh.nodes[1].aside);
    cr_assert_eq (rig_count (&mesh, 2, id, SLOT_READY), 16);
    mesh_close (&mesh);
}

Test (restored_folder, what_was_told_is_there_after_any_end)
{
    mesh_t mesh;
    load_rows_reply_t backup;
    s_open (&mesh, 3, &backup);
    codec_clear (&load_rows_reply_schema, &backup);
    rig_restart (&mesh, 1);
    s_expect_sound (&mesh, "as far as was told");
    mesh.nodes[1].folder.mark += 7;
    rig_restart (&mesh, 1);
    s_expect_sound (&mesh, "further");
    for (int i = 0; i < 3; i++) { /* no member learns of some of its processes */
        mesh_stop (&mesh, 1);
        mesh_start (&mesh, 1);
        mesh_run (&mesh, (uint64_t) i * MS);
    }
    mesh_run (&mesh, 5 * SECOND);
    s_expect_sound (&mesh, "after short lives");
    mesh_close (&mesh);
}

Test (restored_folder, an_equal_copy_is_no_older_one)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    s_write (&mesh, 1, 100);
    load_rows_reply_t backup = rig_backup (&mesh, 1);
    s_restore (&mesh, &backup);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 5 * SECOND);
    s_expect_sound (&mesh, "equal");
    mesh_close (&mesh);
}

Test (restored_folder, who_heard_nothing_tells_nothing)
{
    mesh_t mesh;
    load_rows_reply_t backup;
    s_open (&mesh, 3, &backup);
    mesh_stop (&mesh, 1);
    rig_restart (&mesh, 0);
    rig_restart (&mesh, 2);
    s_restore (&mesh, &backup);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 5 * SECOND);
    s_expect_sound (&mesh, "the others have started since");
    mesh_close (&mesh);
}

/*  The mark of another process may be of another store, even with the same number of starts. */
Test (restored_folder, only_the_last_process_of_the_folder_counts)
{
    for (unsigned ours = 0; ours < 2; ours++) {
        mesh_t mesh;
        load_rows_reply_t backup;
        s_open (&mesh, 3, &backup);
        codec_clear (&load_rows_reply_schema, &backup);
        member_t row;
        codec_copy (&member_schema, mesh_row (&mesh.nodes[0], mesh_id (&mesh, 1)), &row);
        mesh_stop (&mesh, 1);
        rig_cut (&mesh, 1, true); /* the one that answers is this test */
        mesh_start (&mesh, 1);
        message_t *message = message_new (MESSAGE_greeting);
        greeting_t *greeting = &message->greeting;
        codec_clear (&hello_schema, &greeting->hello);
        hello_fill (mesh.nodes[0].drive.core, &greeting->hello);
        greeting->you.items = memory_new (1, sizeof (member_t));
        greeting->you.count = 1;
        greeting->you.items[0] = row;
        greeting->you.items[0].nonce += !ours;
        greeting->mark = 1000;
        message->from = (address_t){.node = mesh_id (&mesh, 0), .role = ROLE_GOSSIP};
        message->origin = (origin_t){.cluster = mesh_ring (&mesh, 0)->identity.cluster,
                                     .nonce = mesh.nodes[0].nonce,
                                     .clock_ms = mesh.now_us / 1000};
        mesh_run (&mesh, MS); /* it has loaded */
        mesh_step (&mesh, &mesh.nodes[1], (event_t){.kind = EVENT_MESSAGE, .message = message});
        message_destroy (&message);
        cr_assert_eq (mesh.nodes[1].asides, ours);
        mesh_close (&mesh);
    }
}

Test (restored_folder, where_nobody_else_has_a_copy_an_older_one_is_used)
{
    mesh_t mesh;
    load_rows_reply_t backup;
    s_open (&mesh, 1, &backup);
    uint64_t id = mesh_id (&mesh, 1);
    size_t slots = rig_count (&mesh, 0, id, SLOT_READY);
    uint64_t boots = backup.identity.boots;
    s_restore (&mesh, &backup);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 3 * SECOND);
    cr_assert_eq (mesh.nodes[1].asides, 0);
    cr_assert_eq (rig_count (&mesh, 0, id, SLOT_REBUILD), slots);
    cr_assert_eq (mesh_ring (&mesh, 1)->identity.boots, boots + 1);
    cr_assert (mesh_said (&mesh, 1, "error: the data directory is an older copy"));
    mesh_close (&mesh);
}

Test (restored_folder, a_stored_mark_tells_after_all_members_have_restarted)
{
    mesh_t mesh;
    load_rows_reply_t backup;
    s_open (&mesh, 3, &backup);
    for (size_t i = 0; i < 3; i += 2) { /* as their replicas do at a purge */
        uint8_t marks[16];
        const peer_status_t *peer = mesh.nodes[i].peers->peers.peers.items;
        peer += peer->node != mesh_id (&mesh, 1);
        bytes_write_number (marks, peer->stamp.nonce, 8);
        bytes_write_number (marks + 8, peer->mark, 8);
        mesh.nodes[i].folder.marks = bytes_copy (marks, sizeof marks);
    }
    s_restore (&mesh, &backup);
    rig_restart (&mesh, 0);
    rig_restart (&mesh, 2);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_eq (mesh.nodes[1].asides, 1);
    mesh_close (&mesh);
}

/*  The mesh cannot take a node's memory back, so this lowers what gossip knows of its store. */
static void s_revert (mesh_t *mesh, uint64_t mark)
{
    mesh->nodes[1].folder.mark = mark;
    ((gossip_t *) mesh->nodes[1].drive.core)->store.store_watermark = mark;
    mesh_run (mesh, 2 * SECOND);
}

Test (restored_folder, a_machine_that_is_reverted_with_its_memory_puts_its_folder_aside)
{
    for (uint8_t n = 1; n <= 3; n += 2) {
        mesh_t mesh;
        load_rows_reply_t backup;
        s_open (&mesh, n, &backup);
        s_revert (&mesh, backup.mark);
        cr_assert_eq (mesh.nodes[1].asides, n > 1, "only a node without other replicas stays");
        cr_assert_not_null (strstr (n > 1 ? mesh.nodes[1].aside : mesh.nodes[1].log, "reverted"));
        codec_clear (&load_rows_reply_schema, &backup);
        mesh_close (&mesh);
    }
}

/*  After a reboot, its `sent_us` may seem to be from the time of the present process. */
Test (restored_folder, a_late_reply_to_an_earlier_process_tells_nothing)
{
    mesh_t mesh;
    load_rows_reply_t backup;
    s_open (&mesh, 3, &backup);
    gossip_t *gossip = mesh.nodes[1].drive.core;
    message_t *reply = message_new (MESSAGE_probe_reply);
    reply->from.node = mesh_id (&mesh, 0);
    reply->origin.cluster = gossip_cluster (gossip);
    reply->probe_reply = (probe_reply_t){
        .sent_us = gossip->now_us, .your_nonce = gossip->nonce + 1, .your_mark = UINT64_MAX};
    effects_t effects = {0};
    gossip->effects = &effects;
    cr_assert_not (incarnation_defers (gossip, reply));
    cr_assert_eq (effects.count, 0, "the folder stays");
    message_destroy (&reply);
    codec_clear (&load_rows_reply_schema, &backup);
    mesh_close (&mesh);
}
