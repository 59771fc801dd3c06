/*  test_leaving.c - a leaving node hands over all its data, and has left when it holds none. A node
 *  that cannot leave gets a refusal.
 */
#include "transfers_rig.h"

#define GIVER 0u
#define JOINER 3u

/*  The third node has left, as it and the first have it. */
static bool s_left (const rig_t *rig)
{
    return rig_table (rig, 2) != NULL && rig_state (rig, 0, 2) == MEMBER_LEFT &&
           rig_state (rig, 2, 2) == MEMBER_LEFT;
}

static status_t s_answer (const rig_t *rig, size_t node)
{
    cr_assert_not_null (rig->mesh.nodes[node].answer, "no answer");
    return rig->mesh.nodes[node].answer->admin_reply.status;
}

Test (leaving, a_node_leaves)
{
    rig_t rig;
    rig_open (&rig, 4, 4);
    rig.discards = false;
    rig_leave (&rig, 2);
    cr_assert_null (rig.mesh.nodes[2].answer, "it is not recorded yet");
    rig_run (&rig, 200 * MS);
    cr_assert_eq (s_answer (&rig, 2), STATUS_OK);
    cr_assert_eq (rig_state (&rig, 0, 2), MEMBER_LEAVING);
    rig_run (&rig, 30 * SECOND);
    cr_assert_eq (rig_load (&rig, 2), 0);
    cr_assert_eq (rig_load (&rig, 0) + rig_load (&rig, 1) + rig_load (&rig, 3), 48);
    cr_assert_eq (rig_state (&rig, 0, 2), MEMBER_LEAVING, "it still holds records");
    rig.discards = true;
    cr_assert (rig_until (&rig, s_left, 10 * SECOND));
    rig_restart (&rig, 2);
    rig_run (&rig, 5 * SECOND);
    cr_assert (s_left (&rig), "and stays away");
    cr_assert_eq (rig_load (&rig, 2), 0);
    rig_close (&rig);
}

Test (leaving, the_end_follows_the_last_slot_within_half_a_second)
{
    for (unsigned phase = 0; phase < 10; phase++) {
        rig_t rig;
        rig_open (&rig, 4, 4);
        rig_run (&rig, phase * 100 * MS);
        rig_leave (&rig, 2);
        while (rig_load (&rig, 2) > 0)
            rig_step (&rig);
        cr_assert (rig_until (&rig, s_left, 500 * MS), "%u", phase);
        rig_close (&rig);
    }
}

Test (leaving, a_node_leaves_and_starts_again_meanwhile)
{
    for (unsigned when = 0; when < 12; when++) {
        rig_t rig;
        rig_open (&rig, 4, 4);
        rig_leave (&rig, 2);
        rig_run (&rig, 200 * MS + when * 500 * MS);
        rig_restart (&rig, 2);
        cr_assert (rig_until (&rig, s_left, 90 * SECOND), "%u", when);
        cr_assert_eq (rig_load (&rig, 0) + rig_load (&rig, 1) + rig_load (&rig, 3), 48);
        rig_close (&rig);
    }
}

/*  A node that owns only empty slots has not left either. */
Test (leaving, who_has_slots_has_not_left)
{
    rig_t rig;
    rig_open (&rig, 4, 4);
    rig.streams = false;
    memset (rig.mesh.nodes[2].full, 0, sizeof rig.mesh.nodes[2].full);
    rig.mesh.nodes[2].keys = 0;
    rig_leave (&rig, 2);
    rig_run (&rig, 20 * SECOND);
    cr_assert_eq (rig_load (&rig, 2), 12);
    cr_assert_eq (rig_state (&rig, 0, 2), MEMBER_LEAVING);
    rig.streams = true;
    cr_assert (rig_until (&rig, s_left, 60 * SECOND));
    rig_close (&rig);
}

/*  Empty slots are given away without a message to the next owner. No member asks a node that has
 *  left, so it has to pass the rows on first. */
Test (leaving, who_has_left_has_told_where_its_slots_went)
{
    rig_t rig = {0};
    mesh_open_cluster (&rig.mesh, 4, 4);
    rig.mesh.lost[MESSAGE_rows] = true;
    rig_leave (&rig, 2);
    mesh_run (&rig.mesh, 20 * SECOND);
    cr_assert_eq (rig_load (&rig, 2), 0);
    cr_assert_eq (rig_state (&rig, 2, 2), MEMBER_LEAVING, "nobody else knows that");
    rig.mesh.lost[MESSAGE_rows] = false;
    mesh_run (&rig.mesh, 20 * SECOND);
    cr_assert (s_left (&rig));
    for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
        for (uint8_t slot = 0; slot < 3; slot++)
            cr_assert_eq (cluster_state_slot (rig_table (&rig, 0), p, slot)->force, 0,
                          "it was given");
    rig_close (&rig);
}

/*  With three nodes no member can take the third node's slots: each partition keeps two copies. */
Test (leaving, fewer_stay_than_there_are_copies)
{
    rig_t rig;
    rig_open (&rig, 3, 3);
    rig_leave (&rig, 2);
    cr_assert (rig_until (&rig, s_left, 60 * SECOND));
    for (size_t viewer = 0; viewer < 3; viewer++) {
        unsigned vacant = 0;
        for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
            for (uint8_t slot = 0; slot < 3; slot++)
                vacant += cluster_state_slot (rig_table (&rig, viewer), p, slot)->owner == 0;
        cr_assert_eq (vacant, RIG_PARTITIONS, "as node%zu has it", viewer + 1);
    }
    cr_assert_eq (rig_load (&rig, 0) + rig_load (&rig, 1), 32);
    rig_close (&rig);
}

Test (leaving, the_last_member_stays)
{
    rig_t rig;
    rig_open (&rig, 2, 1);
    rig_leave (&rig, 0);
    rig_run (&rig, SECOND);
    cr_assert_eq (s_answer (&rig, 0), STATUS_BAD_REQUEST);
    cr_assert_eq (rig_state (&rig, 0, 0), MEMBER_UP);
    cr_assert_eq (rig_load (&rig, 0), 16);
    rig_close (&rig);
}

Test (leaving, of_two_only_one_leaves)
{
    rig_t rig;
    rig_open (&rig, 2, 2);
    rig_leave (&rig, 1);
    rig_run (&rig, 500 * MS);
    rig_leave (&rig, 0);
    rig_run (&rig, 500 * MS);
    cr_assert_eq (s_answer (&rig, 1), STATUS_OK);
    cr_assert_eq (s_answer (&rig, 0), STATUS_BAD_REQUEST, "nobody would be left");
    rig_run (&rig, 30 * SECOND);
    cr_assert_eq (rig_load (&rig, 0), 16);
    cr_assert_eq (rig_load (&rig, 1), 0);
    rig_close (&rig);
}

/*  Whether one member is up with all slots that it can hold, and the others have left. `count`
 *  nodes run. */
static bool s_one_stays (const rig_t *rig, size_t count)
{
    size_t up = 0, left = 0;
    for (size_t node = 0; node < count; node++) {
        if (rig_table (rig, node) == NULL)
            continue;
        up += rig_state (rig, node, node) == MEMBER_UP && rig_load (rig, node) == RIG_PARTITIONS;
        left += rig_state (rig, node, node) == MEMBER_LEFT;
    }
    return up == 1 && left == count - 1;
}

static bool s_one_of_two_stays (const rig_t *rig)
{
    return s_one_stays (rig, 2);
}

static bool s_one_of_four_stays (const rig_t *rig)
{
    return s_one_stays (rig, 4);
}

/*  Both nodes begin to leave before they learn of each other, so no member could take their
 *  data. */
Test (leaving, one_stays_when_all_leave)
{
    rig_t rig;
    rig_open (&rig, 2, 2);
    rig_leave (&rig, 0);
    rig_leave (&rig, 1);
    rig_run (&rig, 200 * MS);
    cr_assert_eq (s_answer (&rig, 0), STATUS_OK);
    cr_assert_eq (s_answer (&rig, 1), STATUS_OK);
    cr_assert (rig_until (&rig, s_one_of_two_stays, 60 * SECOND));
    cr_assert (mesh_said (&rig.mesh, 0, "this one stays") !=
               mesh_said (&rig.mesh, 1, "this one stays"));
    rig_close (&rig);
}

/*  The nodes are told to leave on two sides of a partition, or while a member is down. That member
 *  returns when all others are leaving. */
Test (leaving, one_stays_wherever_they_were_told)
{
    for (unsigned down = 0; down < 2; down++) {
        rig_t rig;
        rig_open (&rig, 4, 4);
        for (size_t i = 0; i < 16; i++)
            rig.mesh.cut[i / 4][i % 4] = !down && i / 4 / 2 != i % 4 / 2;
        rig_run (&rig, 7 * SECOND);
        for (size_t node = 0; node < 4; node++)
            rig_leave (&rig, node);
        rig_run (&rig, 300 * MS);
        if (down)
            mesh_stop (&rig.mesh, 3); /* the last one, perhaps */
        rig_run (&rig, 7 * SECOND);
        memset (rig.mesh.cut, 0, sizeof rig.mesh.cut);
        if (down)
            mesh_start (&rig.mesh, 3);
        cr_assert (rig_until (&rig, s_one_of_four_stays, 120 * SECOND), "%u", down);
        rig_close (&rig);
    }
}

Test (leaving, a_leave_while_joining)
{
    for (unsigned when = 0; when < 8; when++) {
        rig_t rig;
        rig_open (&rig, 4, 3);
        mesh_start (&rig.mesh, JOINER);
        while (rig_table (&rig, JOINER) == NULL)
            rig_step (&rig);
        rig_run (&rig, when * 700 * MS);
        rig_leave (&rig, JOINER);
        for (unsigned spent = 0; spent < 60 && rig_state (&rig, GIVER, JOINER) != MEMBER_LEFT;
             spent++)
            rig_run (&rig, SECOND);
        cr_assert_eq (rig_state (&rig, GIVER, JOINER), MEMBER_LEFT, "%u", when);
        cr_assert_eq (s_answer (&rig, JOINER), STATUS_OK);
        rig_run (&rig, 10 * SECOND);
        cr_assert (rig_at_rest (&rig));
        for (size_t node = 0; node < 3; node++)
            cr_assert_eq (rig_load (&rig, node), 16);
        cr_assert_eq (rig.mesh.nodes[JOINER].keys, 0);
        rig_close (&rig);
    }
}

Test (leaving, one_comes_as_another_goes)
{
    rig_t rig;
    rig_open (&rig, 5, 4);
    mesh_start (&rig.mesh, 4);
    rig_leave (&rig, 2);
    cr_assert (rig_until (&rig, s_left, 120 * SECOND));
    rig_run (&rig, 20 * SECOND);
    cr_assert (rig_at_rest (&rig));
    const size_t stay[] = {0, 1, 3, 4};
    for (size_t i = 0; i < 4; i++)
        cr_assert_eq (rig_load (&rig, stay[i]), 12);
    rig_close (&rig);
}

/*  Slots on their way from the third node to the fourth, as the first has it. */
static size_t s_coming (const rig_t *rig)
{
    size_t count = 0;
    for (uint32_t p = 0; p < RIG_PARTITIONS; p++)
        for (uint8_t slot = 0; slot < 3; slot++) {
            const slot_t *row = cluster_state_slot (rig_table (rig, 0), p, slot);
            count += row->owner == rig_id (rig, 2) && row->pending == rig_id (rig, 3);
        }
    return count;
}

static bool s_comes (const rig_t *rig)
{
    return s_coming (rig) > 0;
}

static bool s_fourth_left (const rig_t *rig)
{
    return rig_state (rig, 0, 3) == MEMBER_LEFT;
}

/*  The owner of a moving slot dies for good, and the receiver leaves. The two remaining members
 *  have slots of the partition already, so no node writes the row again. */
Test (leaving, what_was_to_come_from_who_is_gone_comes_no_more)
{
    rig_t rig;
    rig_open (&rig, 4, 4);
    rig.streams = false;
    rig_leave (&rig, 2);
    cr_assert (rig_until (&rig, s_comes, 20 * SECOND));
    rig_stop (&rig, 2);
    rig_leave (&rig, 3);
    rig.streams = true;
    rig_run (&rig, 20 * SECOND);
    cr_assert (s_comes (&rig), "its giver may come back");
    cr_assert_eq (rig_state (&rig, 0, 3), MEMBER_LEAVING);
    message_t *admin = message_new (MESSAGE_admin);
    admin->admin.op = OP_REMOVE;
    admin->admin.node = bytes_copy ("node3", 5);
    mesh_tell (&rig.mesh, 0, ROLE_COORDINATOR, admin);
    rig_run (&rig, 2 * SECOND);
    cr_assert_eq (rig_state (&rig, 0, 2), MEMBER_REMOVED);
    cr_assert (rig_until (&rig, s_fourth_left, 60 * SECOND));
    cr_assert (s_comes (&rig), "the row is as it was");
    rig_run (&rig, 5 * SECOND); /* its vacated slots are rebuilt once it has left */
    cr_assert_eq (rig_load (&rig, 0) + rig_load (&rig, 1), 32);
    rig_close (&rig);
}

/*  The fourth node comes, as the first has it. */
static bool s_fourth_is_up (const rig_t *rig)
{
    const cluster_state_t *table = rig_table (rig, JOINER);
    const member_t *row = cluster_state_member (rig_table (rig, GIVER), rig_id (rig, JOINER));
    return table != NULL && row != NULL && row->state == MEMBER_UP;
}

/*  Starts the fourth node, whose one seed is the third. */
static void s_start_by_who_left (rig_t *rig)
{
    rig->mesh.nodes[JOINER].settings.seeds_count = 0;
    mesh_seed (&rig->mesh, JOINER, 2);
    mesh_start (&rig->mesh, JOINER);
}

/*  No member would learn of nodes that a former member admits. In seed 700350 of the simulator,
 *  such a node was a member with a lost folder. */
Test (leaving, who_has_left_passes_newcomers_on)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig_leave (&rig, 2);
    cr_assert (rig_until (&rig, s_left, 60 * SECOND));
    rig.mesh.cut[2][0] = rig.mesh.cut[2][1] = true;
    s_start_by_who_left (&rig);
    rig_run (&rig, 3 * SECOND);
    cr_assert_null (rig_table (&rig, JOINER), "it takes in nobody itself");
    rig.mesh.cut[2][0] = rig.mesh.cut[2][1] = false;
    cr_assert (rig_until (&rig, s_fourth_is_up, 30 * SECOND));
    cr_assert_null (cluster_state_find (rig_table (&rig, 2), rig_id (&rig, JOINER)),
                    "nor knows of it");
    uint64_t id = rig_id (&rig, JOINER);
    rig_stop (&rig, JOINER);
    mesh_wipe (&rig.mesh.nodes[JOINER]);
    s_start_by_who_left (&rig);
    rig_run (&rig, 20 * SECOND);
    cr_assert_eq (rig_id (&rig, JOINER), id);
    cr_assert (mesh_reaches (&rig.mesh, GIVER, JOINER) && mesh_reaches (&rig.mesh, JOINER, GIVER));
    rig_close (&rig);
}

/*  A former member's rows may be outdated, and a starting node trusts the first answer. */
Test (leaving, who_has_left_says_nothing_of_members)
{
    rig_t rig;
    rig_open (&rig, 3, 3);
    mesh_seed (&rig.mesh, 1, 2);
    rig_leave (&rig, 2);
    cr_assert (rig_until (&rig, s_left, 60 * SECOND));
    rig_stop (&rig, 1);
    rig.mesh.cut[0][1] = true;
    mesh_start (&rig.mesh, 1);
    rig_run (&rig, SECOND);
    cr_assert_null (rig_table (&rig, 1), "it waits for one that is a member");
    rig.mesh.cut[0][1] = false;
    rig_run (&rig, SECOND);
    cr_assert_not_null (rig_table (&rig, 1));
    rig_close (&rig);
}

/*  The row that vacates a slot may arrive before the row of the leaving member. The deciding owner
 *  then assigns the slot to that member again. */
Test (leaving, who_has_left_takes_no_slot_back)
{
    rig_t rig;
    rig_open (&rig, 3, 3);
    rig_leave (&rig, 2);
    cr_assert (rig_until (&rig, s_left, 60 * SECOND));
    slot_t row = *cluster_state_slot (rig_table (&rig, 2), 0, 0);
    row.owner = rig_id (&rig, 2);
    row.version += 1000000;
    row.force++;
    row.phase = SLOT_REBUILD;
    message_t *rows = message_new (MESSAGE_rows);
    rows->rows.slots.items = memory_new (1, sizeof row);
    rows->rows.slots.items[rows->rows.slots.count++] = row;
    mesh_tell (&rig.mesh, 2, ROLE_COORDINATOR, rows);
    rig_run (&rig, SECOND);
    cr_assert_eq (rig_load (&rig, 2), 0);
    rig_close (&rig);
}

static void s_cancel (rig_t *rig, size_t node)
{
    message_t *admin = message_new (MESSAGE_admin);
    admin->admin.op = OP_LEAVE;
    admin->admin.cancel = true;
    message_destroy (&rig->mesh.nodes[node].answer);
    mesh_tell (&rig->mesh, node, ROLE_COORDINATOR, admin);
}

/*  Among three members it vacates its slots; among four they move. */
Test (leaving, a_leave_is_called_off_at_any_stage)
{
    for (unsigned turn = 0; turn < 12; turn++) {
        size_t count = 3 + turn % 2;
        rig_t rig;
        rig_open (&rig, count, count);
        rig.discards = false;
        rig_leave (&rig, 2);
        rig_run (&rig, (200 + turn / 2 * 450) * MS);
        s_cancel (&rig, 2);
        cr_assert_null (rig.mesh.nodes[2].answer, "it is not recorded yet");
        rig_run (&rig, 200 * MS);
        cr_assert_eq (s_answer (&rig, 2), STATUS_OK);
        rig.discards = true;
        rig_restart (&rig, 2);
        rig_run (&rig, 30 * SECOND);
        cr_assert_eq (rig_state (&rig, 0, 2), MEMBER_UP, "%u", turn);
        cr_assert_eq (rig_load (&rig, 2), 48 / count, "%u", turn);
        rig_close (&rig);
    }
}

Test (leaving, a_leave_goes_on_if_a_new_member_awaits_its_vacated_slots)
{
    rig_t rig;
    rig_open (&rig, 4, 3);
    rig.discards = false;
    rig_leave (&rig, 2);
    rig_run (&rig, 5 * SECOND);
    mesh_start (&rig.mesh, 3);
    rig_run (&rig, 5 * SECOND);
    s_cancel (&rig, 2);
    cr_assert_eq (s_answer (&rig, 2), STATUS_BAD_REQUEST);
    rig_close (&rig);
}
