/*  test_regions.c - nodes 1 to 3 own the local slots of a partition, and nodes 4 to 6 far ones. */
#include "fence_rig.h"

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

Test (regions, in_a_cut_a_write_becomes_one_entry_of_the_outbox)
{
    rig_t rig;
    s_open (&rig, FAR);
    s_put (&rig, "each");
    rig_failure (&rig, "unavailable");
    s_put (&rig, "local");
    put_minted (&rig, 1, true);
    for (uint8_t slot = 3; slot < 6; slot++)
        cr_assert_eq (rig_hinted (&rig, MESSAGE_replicate, slot), slot == 3 ? 1 : 0);
    rig_close (&rig);
}

static void s_put_locally (rig_t *rig)
{
    s_put (rig, "local");
    put_minted (rig, 1, true);
}

Test (regions, a_late_link_gets_no_copy_and_no_further_state_until_it_answers)
{
    rig_t rig;
    s_open (&rig, 0);
    s_put_locally (&rig);
    uint64_t first = rig.request;
    for (uint64_t node = 1; node <= 3; node++)
        rig_stored (&rig, node, STATUS_OK);
    for (int i = 0; i < 300; i++) {
        drive_tick (&rig.drive, 10 * MS);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 0);
    }
    s_put_locally (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate) & FAR, 0);
    cr_assert_eq (rig_hinted (&rig, MESSAGE_replicate, 3), 1);
    rig.request = first;
    for (uint64_t node = 4; node <= 6; node++)
        rig_stored (&rig, node, STATUS_OK);
    s_put_locally (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate) & FAR, 1u << 4);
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

typedef enum { SLOPPY, STRICT } strictness_t;

static void s_read (rig_t *rig, const char *quorum, strictness_t strictness)
{
    request_t request = rig_about ("get");
    if (strictness == STRICT)
        GIVE (request, &request, strict, true);
    GIVE (request, &request, quorum, bytes_text (quorum));
    rig_ask (rig, &request);
}

/*  The other region may lack the writes of that slot, so `not_found` would be wrong. */
Test (regions, each_needs_the_last_slot_also_if_it_is_out_of_reach)
{
    rig_t rig;
    s_open (&rig, 0);
    for (uint8_t slot = 3; slot < 6; slot++) {
        rig_change (&rig, slot, slot == 3 ? 4 : 0, SLOT_READY);
        rig.slots[slot].stage = slot == 3 ? STAGE_CLOSING : STAGE_CLOSED;
    }
    s_learn (&rig, FAR);
    s_read (&rig, "each", SLOPPY);
    fence_got (&rig, "unavailable");
    rig_close (&rig);
}

/*  The region of slot `first` has only that slot, which opens. */
static void s_open_region (rig_t *rig, uint8_t first, unsigned unreachable)
{
    s_open (rig, 0);
    for (uint8_t slot = first; slot < first + 3; slot++) {
        bool opens = slot == first;
        rig_change (rig, slot, opens ? slot + 1u : 0, opens ? SLOT_REBUILD : SLOT_READY);
        rig->slots[slot].stage = opens ? STAGE_OPENING : STAGE_CLOSED;
    }
    s_learn (rig, unreachable);
}

/*  The slot may be open by now, and answer the requests of its region alone. */
Test (regions, each_needs_a_first_slot_that_opens)
{
    rig_t rig;
    s_open_region (&rig, 3, FAR);
    s_put (&rig, "each");
    rig_failure (&rig, "unavailable");
    s_read (&rig, "each", STRICT);
    rig_failure (&rig, "unavailable");
    s_read (&rig, "each", SLOPPY);
    rig_failure (&rig, "unavailable");
    s_learn (&rig, 0);
    s_put (&rig, "each");
    put_minted (&rig, 1, true);
    for (uint64_t node = 1; node <= 3; node++)
        rig_stored (&rig, node, STATUS_OK);
    cr_assert_not (rig_answered (&rig));
    rig_stored (&rig, 4, STATUS_OK);
    cr_assert (rig_answered (&rig));
    rig_close (&rig);
}

/*  The region of slot `first` grows from one replica to two. A read there asks one of them. */
static void s_grow_region (rig_t *rig, uint8_t first, unsigned unreachable)
{
    s_open (rig, 0);
    rig_change (rig, first + 1, first + 2u, SLOT_REBUILD);
    rig->slots[first + 1].stage = STAGE_OPENING;
    rig_change (rig, first + 2, 0, SLOT_READY);
    rig->slots[first + 2].stage = STAGE_CLOSED;
    s_learn (rig, unreachable);
}

Test (regions, each_waits_for_both_slots_of_a_region_that_grows)
{
    for (uint8_t first = 0; first <= 3; first += 3) {
        rig_t rig;
        s_grow_region (&rig, first, 0);
        s_put (&rig, "each");
        put_minted (&rig, 1, true);
        uint64_t last = first == 0 ? 2 : 4;
        for (uint64_t node = 1; node <= 6; node++)
            if (node != last && node != first + 3u)
                rig_stored (&rig, node, STATUS_OK);
        cr_assert_not (rig_answered (&rig), "in the region of slot %u", first);
        rig_stored (&rig, last, STATUS_OK);
        cr_assert (rig_answered (&rig));
        rig_close (&rig);
    }
}

Test (regions, each_fails_if_only_the_slot_that_opens_is_left_of_a_far_region)
{
    rig_t rig;
    s_grow_region (&rig, 3, 1u << 4);
    s_put (&rig, "each");
    rig_failure (&rig, "unavailable");
    rig_close (&rig);
}

Test (regions, the_owner_of_a_first_slot_does_not_count_again_for_its_hint)
{
    rig_t rig;
    s_open_region (&rig, 0, 1u << 5);
    s_put (&rig, "each");
    put_minted (&rig, 4, true);
    cr_assert_eq (rig_hinted (&rig, MESSAGE_replicate, 4), 1);
    rig_stored (&rig, 4, STATUS_OK);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored_for (&rig, 1, 4, STATUS_OK);
    cr_assert_not (rig_answered (&rig));
    rig_stored (&rig, 6, STATUS_OK);
    put_written (&rig, 3);
    rig_close (&rig);
}

/*  The far region may have opened, which only the owners would know. */
Test (regions, fallbacks_alone_do_not_acknowledge_each)
{
    for (int each = 0; each < 2; each++) {
        rig_t rig;
        s_open (&rig, 0);
        for (uint8_t slot = 0; slot < 6; slot++) {
            rig_change (&rig, slot, slot == 1 ? 2 : 0, SLOT_READY);
            rig.slots[slot].stage = slot == 1 ? STAGE_OPEN : STAGE_CLOSED;
        }
        s_learn (&rig, 1u << 2 | 1u << 3);
        s_put (&rig, each ? "each" : "local");
        put_minted_for (&rig, 1, 1, 10, false);
        cr_assert_eq (rig_answered (&rig), !each);
        rig_close (&rig);
    }
}

Test (regions, a_strict_read_waits_until_a_first_slot_says_that_it_still_opens)
{
    for (uint8_t first = 0; first <= 3; first += 3) {
        rig_t rig;
        s_open_region (&rig, first, 0);
        s_read (&rig, first == 0 ? "local" : "each", STRICT);
        cr_assert (rig_asked (&rig, MESSAGE_read) >> (first + 1) & 1);
        for (uint64_t node = 4u - first; node < 7u - first; node++)
            rig_absent (&rig, node);
        cr_assert_not (rig_answered (&rig));
        rig_refused (&rig, first + 1u, STATUS_UNAVAILABLE);
        fence_got (&rig, "not_found");
        rig_close (&rig);
    }
}

Test (regions, a_sloppy_read_with_each_waits_for_a_first_slot_too)
{
    rig_t rig;
    s_open_region (&rig, 3, 0);
    s_read (&rig, "each", SLOPPY);
    cr_assert (rig_asked (&rig, MESSAGE_read) >> 4 & 1);
    for (uint64_t node = 1; node <= 3; node++)
        rig_absent (&rig, node);
    cr_assert_not (rig_answered (&rig));
    rig_refused (&rig, 4, STATUS_UNAVAILABLE);
    fence_got (&rig, "not_found");
    rig_close (&rig);
}

Test (regions, a_first_slot_that_is_open_by_now_holds_the_read_back)
{
    rig_t rig;
    s_open_region (&rig, 3, 0);
    s_read (&rig, "each", STRICT);
    for (uint64_t node = 1; node <= 3; node++)
        rig_absent (&rig, node);
    rig_change (&rig, 3, 4, SLOT_READY);
    fence_behind (&rig, 4, MESSAGE_read_reply);
    fence_passed_on (&rig);
    cr_assert_not (rig_answered (&rig));
    rig_close (&rig);
}

static void s_scanned (rig_t *rig, uint64_t node, result_t result)
{
    message_t *message = message_new (MESSAGE_scan_reply);
    message->scan_reply = (scan_reply_t){.request = rig->request,
                                         .slot = (uint8_t) (node - 1),
                                         .result = result,
                                         .status = STATUS_UNAVAILABLE,
                                         .version = rig->slots[node - 1].version};
    rig_from (rig, node, message);
}

Test (regions, a_listing_asks_a_first_slot_too)
{
    rig_t rig;
    request_t request = rig_request ("keys");
    GIVE (request, &request, partition, 0);
    s_open_region (&rig, 0, 0);
    rig_ask (&rig, &request);
    cr_assert_eq (rig_asked (&rig, MESSAGE_scan), 1u << 1 | FAR);
    for (uint64_t node = 4; node <= 6; node++)
        s_scanned (&rig, node, RESULT_FOUND);
    cr_assert_not (rig_answered (&rig));
    s_scanned (&rig, 1, RESULT_REFUSED);
    keys_reply_t listed;
    rig_reply (&rig, &keys_reply_schema, &listed, "ok");
    codec_clear (&keys_reply_schema, &listed);
    rig_close (&rig);
}
