/*  test_departure.c - a node learns that a member has left or was removed before it gets that
 *  member's last slot rows.
 */
#include "removal_rig.h"
#include "transfers_rig.h"

#define LEAVER 2u
#define LAGGARD 0u

static size_t s_forced (const rig_t *rig, size_t viewer)
{
    size_t forced = 0;
    for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
        for (uint8_t slot = 0; slot < 3; slot++)
            forced += cluster_state_slot (rig_table (rig, viewer), p, slot)->force > 0;
    return forced;
}

/*  The slots of the leaver, by the table of `viewer`. */
static size_t s_abandoned (const rig_t *rig, size_t viewer)
{
    return mesh_load (&rig->mesh, viewer, LEAVER);
}

/*  A node of an empty cluster of five gives its slots away and leaves. One node gets no slot
 *  rows. */
static void s_open (rig_t *rig)
{
    *rig = (rig_t){0};
    mesh_open_cluster (&rig->mesh, 5, 5);
    mesh_run (&rig->mesh, 3 * SECOND);
    rig->mesh.nodes[LAGGARD].misses_slots = true;
    rig_leave (rig, LEAVER);
    mesh_run (&rig->mesh, 20 * SECOND);
    cr_assert_eq (rig_state (rig, LAGGARD, LEAVER), MEMBER_LEFT);
    cr_assert_gt (s_abandoned (rig, LAGGARD), 0);
}

static void s_catch_up (rig_t *rig)
{
    rig->mesh.nodes[LAGGARD].misses_slots = false;
    mesh_run (&rig->mesh, 5 * SECOND);
    cr_assert_eq (s_abandoned (rig, LAGGARD), 0);
    cr_assert_eq (s_forced (rig, LAGGARD), 0);
    cr_assert (mesh_ring (&rig->mesh, LAGGARD)->heard);
}

Test (departure, late_rows_cause_no_assignment_by_force)
{
    rig_t rig;
    s_open (&rig);
    s_catch_up (&rig);
    rig_close (&rig);
}

Test (departure, a_restart_does_not_end_the_wait)
{
    rig_t rig;
    s_open (&rig);
    rig_restart (&rig, LAGGARD);
    mesh_run (&rig.mesh, 20 * SECOND);
    s_catch_up (&rig);
    rig_close (&rig);
}

Test (departure, the_wait_ends_after_a_minute)
{
    rig_t rig;
    s_open (&rig);
    mesh_run (&rig.mesh, 35 * SECOND);
    cr_assert_eq (s_forced (&rig, LAGGARD), 0);
    mesh_run (&rig.mesh, 15 * SECOND);
    cr_assert_gt (s_forced (&rig, LAGGARD), 0);
    rig_close (&rig);
}

Test (departure, a_slot_given_to_a_member_that_left_is_assigned_within_seconds)
{
    rig_t rig;
    s_open (&rig);
    s_catch_up (&rig);
    slot_t empty_move = *cluster_state_slot (rig_table (&rig, LAGGARD), 0, 1);
    size_t giver = rig_index (&rig, empty_move.owner);
    empty_move.version++;
    empty_move.owner = rig_id (&rig, LEAVER);
    cluster_state_offer_slot (&((gossip_t *) rig.mesh.nodes[giver].drive.core)->table, &empty_move);
    mesh_run (&rig.mesh, 6 * SECOND);
    cr_assert_eq (s_abandoned (&rig, LAGGARD), 0);
    cr_assert_eq (s_forced (&rig, LAGGARD), 1);
    rig_close (&rig);
}

/*  The fourth node joins and gets slots. Then one of the givers dies. */
Test (departure, a_removed_members_slots_wait_for_the_table_of_a_new_member)
{
    for (int catches_up = 0; catches_up < 2; catches_up++) {
        rig_t rig = {0};
        mesh_open_cluster (&rig.mesh, 4, 3);
        mesh_run (&rig.mesh, 3 * SECOND);
        rig.mesh.nodes[LAGGARD].misses_slots = true;
        mesh_start (&rig.mesh, 3);
        mesh_run (&rig.mesh, 5 * SECOND);
        size_t owned = mesh_load (&rig.mesh, LEAVER, LEAVER);
        cr_assert_lt (owned, s_abandoned (&rig, LAGGARD));
        mesh_stop (&rig.mesh, LEAVER);
        mesh_run (&rig.mesh, 20 * SECOND);
        removal_wish (&rig.mesh, 1, "node3");
        mesh_run (&rig.mesh, 7 * SECOND);
        cr_assert_eq (rig_state (&rig, LAGGARD, LEAVER), MEMBER_REMOVED);
        cr_assert_eq (s_forced (&rig, LAGGARD), 0);
        rig.mesh.nodes[LAGGARD].misses_slots = !catches_up;
        mesh_run (&rig.mesh, 7 * SECOND);
        if (catches_up)
            cr_assert_eq (s_forced (&rig, LAGGARD), owned);
        else
            cr_assert_gt (s_forced (&rig, LAGGARD), 0, "the wait has ended");
        rig_close (&rig);
    }
}

static bool s_awaits (const rig_t *rig, size_t node)
{
    for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
        for (uint8_t slot = 0; slot < 3; slot++)
            if (cluster_state_slot (rig_table (rig, node), p, slot)->pending == rig_id (rig, node))
                return true;
    return false;
}

/*  The taker of a slot regards its copy as a leftover when the giver has left. The rig checks that
 *  a READY slot has all its data. */
Test (departure, a_slot_that_arrives_after_its_giver_left_is_rebuilt)
{
    rig_t rig;
    rig_open (&rig, 7, 7);
    rig.streams = false;
    rig_leave (&rig, LEAVER);
    rig_run (&rig, 5 * SECOND);
    cr_assert (s_awaits (&rig, LAGGARD));
    rig.mesh.nodes[LAGGARD].misses_slots = rig.streams = true;
    rig_run (&rig, 20 * SECOND);
    cr_assert_eq (rig_state (&rig, LAGGARD, LEAVER), MEMBER_LEFT);
    cr_assert (s_awaits (&rig, LAGGARD));
    rig.mesh.nodes[LAGGARD].misses_slots = false;
    rig_run (&rig, 5 * SECOND);
    cr_assert (rig_at_rest (&rig));
    cr_assert_gt (rig.rebuilt, 0);
    cr_assert_eq (s_forced (&rig, LAGGARD), 0);
    rig_close (&rig);
}
