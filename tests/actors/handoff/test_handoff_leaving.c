/*  test_handoff_leaving.c - hints of a leaving node, and hints for vacant slots, are passed to
 *  other nodes for delivery.
 */
#include "handoff_rig.h"

/* ---- when this node leaves ---- */

#define AWAY 2u /* owns slot 0 of partition 1, of which 5 and 6 are fallbacks */

/*  A ring of six nodes, with this node in `state`. `first` and `second` get the fallbacks of
 *  partition 1. */
static void s_six (rig_t *rig, member_state_t state, uint64_t *first, uint64_t *second)
{
    message_t *snapshot = drive_snapshot (&rig->settings, 6);
    member_list_t *members = &snapshot->snapshot.members;
    members->items[0].state = state;
    members->items[0].version += (uint64_t) state;
    for (size_t i = 1; i < members->count; i++)
        members->items[i].reachable = rig->reachable >> members->items[i].node & 1;
    snapshot->snapshot.version = ring_sum (&snapshot->snapshot);
    ring_t *ring = ring_new (&snapshot->snapshot);
    uint64_t nodes[4];
    size_t count = ring_fallbacks (ring, 1, 0, 0, nodes, 4);
    cr_assert_eq (count, state == MEMBER_UP ? 3 : 2, "who leaves is none");
    *first = nodes[0];
    *second = nodes[1];
    ring_destroy (&ring);
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
    rig_react (rig);
    rig_peers_up_to (rig, 6);
    rig_tick (rig, 0);
    rig_drained (rig);
}

static void s_open_leaving (rig_t *rig, uint64_t unreachable, uint64_t *first, uint64_t *second)
{
    rig_open (rig);
    rig_keep (rig, 1, 0, 3, 10);
    rig_keep (rig, 1, 1, 2, 10);
    rig->reachable = 0x7e & ~unreachable;
    s_six (rig, MEMBER_LEAVING, first, second);
}

Test (handoff_leaving, who_leaves_passes_on_what_it_cannot_deliver)
{
    rig_t rig;
    uint64_t first, second;
    s_open_leaving (&rig, 1u << AWAY, &first, &second);
    cr_assert_eq (rig.sent_count, 5);
    for (size_t i = 0; i < 5; i++) {
        cr_assert_eq (rig.to[i], i < 3 ? first : 3);
        cr_assert_eq (rig.sent[i]->replicate.hint, i < 3, "to its owner it goes as ever");
        cr_assert_eq (rig.sent[i]->replicate.slot, i < 3 ? 0 : 1);
        cr_assert_eq (rig.sent[i]->replicate.stamp.nonce, rig.nonce + rig.to[i]);
    }
    rig_answer (&rig, true, 1);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 1, "but for the one whose state was another there");
    cr_assert_eq (rig.delivered, 4);
    rig_tick (&rig, 2000 * MS);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

Test (handoff_leaving, to_the_first_fallback_that_can_be_reached)
{
    rig_t rig;
    uint64_t first, second;
    s_open_leaving (&rig, 1u << AWAY, &first, &second);
    uint64_t away = (uint64_t) 1 << first;
    rig_close (&rig);
    s_open_leaving (&rig, 1u << AWAY | away, &first, &second);
    cr_assert_eq (rig.to[0], second);
    cr_assert (rig.sent[0]->replicate.hint);
    rig_close (&rig);
    s_open_leaving (&rig, 1u << AWAY | 1u << 5 | 1u << 6, &first, &second);
    cr_assert_eq (rig.sent_count, 2, "nobody can take the others");
    cr_assert_eq (rig.to[0], 3);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 3);
    rig_close (&rig);
}

Test (handoff_leaving, who_stays_keeps_what_it_cannot_deliver)
{
    rig_t rig;
    uint64_t first, second;
    rig_open (&rig);
    rig_keep (&rig, 1, 0, 3, 10);
    rig.reachable = 0x7e & ~(1u << AWAY);
    s_six (&rig, MEMBER_UP, &first, &second);
    cr_assert_eq (rig.sent_count, 0);
    s_six (&rig, MEMBER_LEAVING, &first, &second);
    cr_assert_eq (rig.sent_count, 3, "and passes it on as soon as it leaves");
    rig_close (&rig);
}

/*  All peers become unreachable while a page is requested. The page arrives, and nothing is
 *  sent. */
Test (handoff_leaving, a_page_that_nobody_can_take_any_more)
{
    rig_t rig;
    uint64_t first, second;
    rig_open (&rig);
    rig_keep (&rig, 1, 0, 3, 10);
    rig.mute = true;
    rig.reachable = 0x7e & ~(1u << AWAY);
    s_six (&rig, MEMBER_LEAVING, &first, &second);
    rig.mute = false;
    rig.reachable = 0;
    s_six (&rig, MEMBER_LEAVING, &first, &second);
    rig_tick (&rig, 2000 * MS); /* the lost request is repeated */
    cr_assert_eq (rig.sent_count, 0);
    cr_assert_eq (rig_held (&rig), 3);
    rig_close (&rig);
}

Test (handoff_leaving, an_owner_that_comes_back_gets_the_rest_itself)
{
    rig_t rig;
    uint64_t first, second;
    rig_open (&rig);
    rig_keep (&rig, 1, 0, OUTSTANDING + 30, 10);
    rig.reachable = 0x7e & ~(1u << AWAY);
    s_six (&rig, MEMBER_LEAVING, &first, &second);
    cr_assert_eq (rig.sent_count, OUTSTANDING);
    rig.reachable = 0x7e;
    s_six (&rig, MEMBER_LEAVING, &first, &second);
    for (unsigned i = 0; i < OUTSTANDING; i++) {
        cr_assert_eq (rig.to[0], first);
        rig_answer (&rig, true, 0);
    }
    rig_drained (&rig);
    rig_tick (&rig, 10);
    cr_assert_eq (rig.sent_count, 30);
    for (size_t i = 0; i < rig.sent_count; i++) {
        cr_assert_eq (rig.to[i], AWAY);
        cr_assert_not (rig.sent[i]->replicate.hint);
    }
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

/* ---- vacant slots ---- */

/*  A ring of `count` nodes, with node 1 in `state`. Its slot 2 of partition 1 is vacant. */
static void s_vacated (rig_t *rig, size_t count, member_state_t state, bool heard)
{
    message_t *snapshot = drive_snapshot (&rig->settings, 3);
    slot_list_t slots = snapshot->snapshot.slots;
    snapshot->snapshot.slots = (slot_list_t){0};
    message_destroy (&snapshot);
    snapshot = drive_snapshot (&rig->settings, count);
    free (snapshot->snapshot.slots.items);
    snapshot->snapshot.slots = slots; /* as they were before others came */
    cr_assert_eq (slots.items[5].owner, 1);
    slots.items[5].owner = 0;
    slots.items[5].version++;
    snapshot->snapshot.members.items[0].state = state;
    snapshot->snapshot.version = ring_sum (&snapshot->snapshot);
    snapshot->snapshot.heard = heard;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
    rig_react (rig);
    rig_peers (rig);
    rig_tick (rig, 0);
    rig_drained (rig);
}

/*  Of three nodes with three slots, one is leaving, and its slot is vacant. A fourth node gets that
 *  slot only after the leave. If the leaving node waited for the fourth, neither would finish. */
Test (handoff_leaving, hints_of_who_leaves_for_a_slot_that_is_nobodys_go_to_an_owner_of_another)
{
    for (size_t members = 3; members < 5; members++) {
        rig_t rig;
        rig_open (&rig);
        rig_keep (&rig, 1, 2, 3, 10);
        s_vacated (&rig, members, MEMBER_LEAVING, false);
        cr_assert_eq (rig.sent_count, 0, "somebody who was not heard yet may own it");
        s_vacated (&rig, members, MEMBER_LEAVING, true);
        rig_tick (&rig, 6000 * MS);
        cr_assert_eq (rig.sent_count, 3);
        for (size_t i = 0; i < 3; i++) {
            cr_assert_eq (rig.to[i], 2);
            cr_assert_eq (rig.sent[i]->replicate.slot, 0, "into the slot that it owns");
            cr_assert_not (rig.sent[i]->replicate.hint);
        }
        rig_answer_all (&rig);
        cr_assert_eq (rig_held (&rig), 0);
        rig_close (&rig);
    }
}

Test (handoff_leaving, hints_for_a_slot_that_will_be_given_to_somebody_wait)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 1, 2, 3, 10);
    s_vacated (&rig, 3, MEMBER_UP, true);
    cr_assert_eq (rig.sent_count, 0, "we are to have it");
    rig_tick (&rig, 6000 * MS);
    cr_assert_eq (rig.sent_count, 0);
    cr_assert_eq (rig_held (&rig), 3);
    rig_close (&rig);
}
