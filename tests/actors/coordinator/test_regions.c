/*  test_regions.c - nodes 1 to 3 own the local slots of a partition, and nodes 4 to 6 far ones. */
#include "put_rig.h"

#include "core/capabilities.h"

#define FAR (1u << 4 | 1u << 5 | 1u << 6)

static void s_learn (rig_t *rig, unsigned unreachable)
{
    message_t *message = drive_snapshot (&rig->settings, 6);
    message->snapshot.identity.used = CAPABILITY_REGIONS;
    for (size_t i = 0; i < 6; i++) {
        member_t *member = &message->snapshot.members.items[i];
        member->region = bytes_text (i < 3 ? "" : "us");
        member->reachable = !(unreachable >> (i + 1) & 1);
        rig->slots[i].region = region_id (member->region);
        message->snapshot.slots.items[i] = rig->slots[i];
    }
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

static void s_open (rig_t *rig, unsigned unreachable)
{
    rig_open (rig, 6, 1, 1);
    s_learn (rig, unreachable);
}

static void s_put (rig_t *rig, const char *quorum)
{
    request_t request = rig_put ("milk");
    GIVE (request, &request, quorum, bytes_text (quorum));
    rig_ask (rig, &request);
}

Test (regions, a_state_crosses_once_and_far_owners_do_not_count)
{
    rig_t rig;
    s_open (&rig, 0);
    s_put (&rig, "local");
    put_minted (&rig, 1, true);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), 1u << 2 | 1u << 3 | 1u << 4);
    cr_assert_eq (drive_sent (&rig.drive, MESSAGE_replicate, 2)->message->replicate.relays.count,
                  2);
    for (uint64_t node = 3; node <= 6; node++) {
        rig_stored (&rig, node, STATUS_OK);
        cr_assert_not (rig_answered (&rig));
    }
    rig_stored (&rig, 1, STATUS_OK);
    put_written (&rig, 2);
    rig_close (&rig);
}

Test (regions, each_needs_a_majority_in_both)
{
    rig_t rig;
    s_open (&rig, 0);
    s_put (&rig, "each");
    put_minted (&rig, 1, true);
    for (uint64_t node = 1; node <= 4; node++) {
        rig_stored (&rig, node, STATUS_OK);
        cr_assert_not (rig_answered (&rig));
    }
    rig_stored (&rig, 6, STATUS_OK);
    put_written (&rig, 4);
    rig_close (&rig);
}

Test (regions, in_a_cut_far_slots_get_hints_here)
{
    rig_t rig;
    s_open (&rig, FAR);
    s_put (&rig, "each");
    rig_failure (&rig, "unavailable");
    s_put (&rig, "local");
    put_minted (&rig, 1, true);
    for (uint8_t slot = 3; slot < 6; slot++)
        cr_assert_eq (rig_hinted (&rig, MESSAGE_replicate, slot), 1);
    rig_close (&rig);
}

Test (regions, a_local_read_stays_in_its_region)
{
    rig_t rig;
    s_open (&rig, 1u << 2);
    cr_assert_eq (rig_get (&rig), 1u << 1 | 1u << 3);
    rig_close (&rig);
}

Test (regions, a_read_needs_the_last_slot_while_it_closes)
{
    rig_t rig;
    s_open (&rig, 0);
    for (uint8_t slot = 0; slot < 3; slot++) {
        rig_change (&rig, slot, slot == 0, SLOT_READY);
        rig.slots[slot].stage = slot == 0 ? STAGE_CLOSING : STAGE_CLOSED;
    }
    s_learn (&rig, 1u << 6);
    cr_assert_eq (rig_get (&rig), 1u << 1 | 1u << 4 | 1u << 5);
    rig_absent (&rig, 4);
    rig_absent (&rig, 5);
    cr_assert_not (rig_answered (&rig));
    rig_absent (&rig, 1);
    cr_assert (rig_answered (&rig));
    rig_close (&rig);
}
