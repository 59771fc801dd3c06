/*  test_slot_phase.c - only a slot's owner sets READY, REBUILD or DOUBT, each time under a new
 *  version.
 */
#include "incarnation_rig.h"

Test (slot_phase, only_what_was_rebuilt_is_ready)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    uint64_t id = mesh_id (&mesh, 1);
    slot_t slot = rig_slot (&mesh, 1, id);
    rig_doubt (&mesh, 1, slot, slot.version + 1);
    cr_assert_eq (rig_same_slot (&mesh, 1, slot).version, slot.version, "another version");
    slot_t others = rig_slot (&mesh, 1, mesh_id (&mesh, 0));
    rig_doubt (&mesh, 1, others, others.version);
    cr_assert_eq (rig_same_slot (&mesh, 1, others).version, others.version, "not ours");
    rig_doubt (&mesh, 1, (slot_t){.partition = 16}, 1);
    rig_doubt (&mesh, 1, (slot_t){.slot = 3}, 1);

    rig_doubt (&mesh, 1, slot, slot.version);
    for (size_t i = 0; i < 3; i++) {
        cr_assert_eq (rig_same_slot (&mesh, i, slot).version, slot.version + 1);
        cr_assert_eq (rig_same_slot (&mesh, i, slot).phase, SLOT_REBUILD);
    }
    cr_assert_eq (mesh_ring (&mesh, 1)->members.items[1].state, MEMBER_UP);
    cr_assert (mesh_ring (&mesh, 1)->settled);
    cr_assert (mesh_said (&mesh, 1, "damaged"));
    rig_doubt (&mesh, 1, slot, slot.version + 1);
    cr_assert_eq (rig_same_slot (&mesh, 1, slot).version, slot.version + 2, "it begins anew");

    rig_rebuilt (&mesh, 1, slot, slot.version);
    cr_assert_eq (rig_same_slot (&mesh, 1, slot).phase, SLOT_REBUILD, "under another version");
    rig_rebuilt (&mesh, 1, slot, slot.version + 2);
    for (size_t i = 0; i < 3; i++) {
        cr_assert_eq (rig_same_slot (&mesh, i, slot).version, slot.version + 3);
        cr_assert_eq (rig_same_slot (&mesh, i, slot).phase, SLOT_READY);
    }
    rig_rebuilt (&mesh, 1, slot, slot.version + 3);
    cr_assert_eq (rig_same_slot (&mesh, 1, slot).version, slot.version + 3, "nothing to change");
    mesh_close (&mesh);
}

Test (slot_phase, damage_is_mended_from_slots_that_are_being_rebuilt_too)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    for (size_t i = 0; i < 3; i++) {
        slot_t slot = rig_slot (&mesh, i, mesh_id (&mesh, i));
        slot.partition = 0;
        for (slot.slot = 0; rig_same_slot (&mesh, i, slot).owner != mesh_id (&mesh, i);)
            slot.slot++;
        slot = rig_same_slot (&mesh, i, slot);
        rig_doubt (&mesh, i, slot, slot.version);
        cr_assert_eq (rig_same_slot (&mesh, i, slot).phase, SLOT_REBUILD, "node %zu", i + 1);
    }
    mesh_close (&mesh);
}

Test (slot_phase, damage_without_another_copy_is_said)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 1);
    slot_t slot = rig_slot (&mesh, 0, mesh_id (&mesh, 0));
    rig_doubt (&mesh, 0, slot, slot.version);
    rig_doubt (&mesh, 0, slot, slot.version);
    cr_assert_eq (rig_same_slot (&mesh, 0, slot).phase, SLOT_READY);
    const char *first = strstr (mesh.nodes[0].log, "no other node has a copy");
    cr_assert_not_null (first);
    cr_assert_null (strstr (first + 1, "no other node has a copy"), "once in a while");
    mesh_close (&mesh);
}

Test (slot_phase, an_unclean_stop_is_in_doubt_before_it_serves)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    uint64_t id = mesh_id (&mesh, 1);
    slot_t slot = rig_slot (&mesh, 1, id);
    mesh_stop (&mesh, 1);
    mesh.nodes[1].unclean = true;
    mesh_start (&mesh, 1);
    while (mesh_ring (&mesh, 1) == NULL)
        mesh_run (&mesh, 100);
    cr_assert_eq (rig_count (&mesh, 1, id, SLOT_DOUBT), 16, "in the first ring that anybody sees");
    mesh_run (&mesh, SECOND);
    cr_assert_eq (rig_same_slot (&mesh, 0, slot).version, slot.version + 1);
    rig_rebuilt (&mesh, 1, slot, slot.version + 1);
    cr_assert_eq (rig_same_slot (&mesh, 0, slot).phase, SLOT_READY);
    /* A slot in REBUILD stays so after the next unclean stop, under a new version. */
    rig_doubt (&mesh, 1, slot, slot.version + 2);
    rig_restart (&mesh, 1);
    cr_assert_eq (rig_count (&mesh, 0, id, SLOT_DOUBT), 15);
    cr_assert_eq (rig_same_slot (&mesh, 0, slot).phase, SLOT_REBUILD);
    cr_assert_eq (rig_same_slot (&mesh, 0, slot).version, slot.version + 4);
    mesh_close (&mesh);
}

/*  Gives the node a slot's row as if member `member_status` had sent it `ago_us` ago, or as if it
 *  came from the coordinator here. */
static void s_throw_late (mesh_t *mesh, size_t node, size_t member, slot_t row, uint64_t ago_us)
{
    message_t *rows = message_new (MESSAGE_rows);
    rows->rows.slots.items = memory_new (1, sizeof (slot_t));
    rows->rows.slots.items[rows->rows.slots.count++] = row;
    if (member == node)
        rows->from = (address_t){.role = ROLE_COORDINATOR};
    else {
        rows->from = (address_t){.node = mesh_id (mesh, member), .role = ROLE_GOSSIP};
        rows->origin = (origin_t){.cluster = mesh_ring (mesh, node)->identity.cluster,
                                  .nonce = mesh->nodes[member].nonce,
                                  .clock_ms = (mesh->now_us - ago_us) / 1000};
    }
    mesh_step (mesh, &mesh->nodes[node], (event_t){.kind = EVENT_MESSAGE, .message = rows});
    message_destroy (&rows);
    mesh_run (mesh, 50 * MS);
}

static void s_throw (mesh_t *mesh, size_t node, size_t member, slot_t row)
{
    s_throw_late (mesh, node, member, row, 0);
}

/*  The last process may have owned the slot for a moment, and acknowledged writes that are lost. */
Test (slot_phase, what_was_given_to_us_before_an_unclean_stop_is_rebuilt)
{
    for (int unclean = 0; unclean < 2; unclean++) {
        mesh_t mesh;
        rig_cluster (&mesh, 3, 3, 1);
        mesh_fill (&mesh, 0, 0); /* so that no slot is given away at once */
        mesh_stop (&mesh, 1);
        mesh.nodes[1].unclean = unclean;
        mesh_start (&mesh, 1);
        mesh_run (&mesh, 2 * SECOND);
        slot_t row = rig_slot (&mesh, 1, mesh_id (&mesh, 0));
        row.version++;
        row.owner = mesh_id (&mesh, 1);
        s_throw (&mesh, 1, 0, row);
        const slot_t *now = cluster_state_slot (&((gossip_t *) mesh.nodes[1].drive.core)->table,
                                                row.partition, row.slot);
        cr_assert_eq (now->phase, unclean ? SLOT_REBUILD : SLOT_READY);
        mesh_close (&mesh);
    }
}

Test (slot_phase, nobody_else_makes_our_slots_ready)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    uint64_t id = mesh_id (&mesh, 1);
    slot_t row = rig_slot (&mesh, 1, id);
    for (slot_phase_t phase = SLOT_READY; phase <= SLOT_DOUBT; phase++) {
        row.version += 3; /* only another process of this node can have written it */
        row.phase = phase;
        s_throw (&mesh, 1, 0, row);
        slot_t now = rig_same_slot (&mesh, 1, row);
        cr_assert_eq (now.phase, SLOT_REBUILD);
        cr_assert_gt (now.version, row.version, "acknowledgements under the other do not count");
        row.version = now.version;
    }
    row.phase = SLOT_READY;
    s_throw (&mesh, 1, 0, row);
    cr_assert_eq (rig_same_slot (&mesh, 1, row).phase, SLOT_REBUILD, "nothing new");
    row.version = ((uint64_t) 1 << 62) - 1;
    s_throw (&mesh, 1, 0, row);
    cr_assert_lt (rig_same_slot (&mesh, 1, row).version, 10000, "no version that nobody takes");
    mesh_close (&mesh);
}

Test (slot_phase, an_adopted_node_takes_no_slot_for_ready)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    uint64_t id = mesh_id (&mesh, 1);
    mesh_stop (&mesh, 1);
    mesh_wipe (&mesh.nodes[1]);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 3 * SECOND);
    rig_rebuild (&mesh, 1);
    rig_restart (&mesh, 1); /* it stays adopted */
    slot_t row = rig_slot (&mesh, 1, mesh_id (&mesh, 0));
    row.version++;
    row.owner = id; /* a snapshot of long ago, of a slot that went to and fro since */
    s_throw (&mesh, 1, 0, row);
    cr_assert_eq (rig_same_slot (&mesh, 1, row).phase, SLOT_REBUILD);
    cr_assert_gt (rig_same_slot (&mesh, 1, row).version, row.version);
    mesh_close (&mesh);
}

Test (slot_phase, who_lost_its_folder_takes_back_no_slot_that_it_had_given_away)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    uint64_t id = mesh_id (&mesh, 1);
    mesh_stop (&mesh, 1);
    mesh_wipe (&mesh.nodes[1]);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 2 * SECOND);
    slot_t now = rig_slot (&mesh, 1, mesh_id (&mesh, 0)), former = now;
    former.version++; /* newer than its table, and older than its last row before the loss */
    former.owner = id;
    s_throw_late (&mesh, 1, 0, former, 3 * SECOND);
    cr_assert_eq (rig_same_slot (&mesh, 1, now).owner, now.owner);
    cr_assert_eq (rig_same_slot (&mesh, 1, now).version, now.version);
    mesh_close (&mesh);
}

Test (slot_phase, rows_that_the_coordinator_met_are_taken)
{
    mesh_t mesh;
    rig_cluster (&mesh, 3, 3, 3);
    slot_t row = rig_slot (&mesh, 1, mesh_id (&mesh, 0));
    row.version++;
    row.phase = SLOT_REBUILD;
    rig_cut (&mesh, 1, true);
    s_throw (&mesh, 1, 1, row);
    cr_assert_eq (rig_same_slot (&mesh, 1, row).version, row.version);
    cr_assert_eq (rig_same_slot (&mesh, 1, row).phase, SLOT_REBUILD);
    slot_t bad = row;
    bad.version++;
    bad.phase = 9;
    s_throw (&mesh, 1, 1, bad);
    bad = (slot_t){.partition = 99, .version = 1, .owner = row.owner};
    s_throw (&mesh, 1, 1, bad);
    cr_assert_eq (rig_same_slot (&mesh, 1, row).version, row.version);
    mesh_close (&mesh);
}

Test (slot_phase, slots_are_ready_at_once_only_while_the_cluster_is_founded)
{
    for (int later = 0; later < 2; later++) {
        mesh_t mesh;
        rig_cluster (&mesh, 3, 2, 3);
        cr_assert_eq (rig_count (&mesh, 0, mesh_id (&mesh, 1), SLOT_READY), 16);
        if (later)
            rig_restart (&mesh, 0);
        if (later)
            rig_restart (&mesh, 1);
        mesh_start (&mesh, 2);
        cr_assert (mesh_settle (&mesh, 0, 3, 10 * SECOND));
        cr_assert_eq (rig_count (&mesh, 0, mesh_id (&mesh, 2), SLOT_REBUILD), later ? 16 : 0);
        cr_assert_eq (rig_count (&mesh, 0, mesh_id (&mesh, 2), SLOT_READY), later ? 0 : 16);
        mesh_close (&mesh);
    }
}

/* ---- heard ---- */

Test (slot_phase, each_member_has_to_be_heard)
{
    mesh_t mesh;
    rig_cluster (&mesh, 4, 4, 3);
    for (size_t i = 0; i < 4; i++)
        cr_assert (mesh_ring (&mesh, i)->heard, "node%zu", i + 1);
    mesh.cut[3][1] = true;
    mesh_stop (&mesh, 1);
    mesh_start (&mesh, 1);
    mesh_run (&mesh, 20 * SECOND);
    cr_assert_not (mesh_ring (&mesh, 1)->heard, "not by the fourth");
    cr_assert (mesh_ring (&mesh, 0)->heard, "whom it knew before");
    mesh.cut[3][1] = false;
    mesh_run (&mesh, 4 * SECOND);
    cr_assert (mesh_ring (&mesh, 1)->heard);
    slot_t slot = rig_slot (&mesh, 1, mesh_id (&mesh, 1));
    mesh.cut[3][1] = true;
    rig_doubt (&mesh, 1, slot, slot.version);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_not (mesh_ring (&mesh, 1)->heard, "once more, for each rebuild");
    mesh_close (&mesh);
}
