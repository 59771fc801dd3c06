/*  test_unconfirmed.c - what the refusal of a get says about a key that too few owners lack. */
#include "coordinator_rig.h"
#include "messages/absence.h"

/*  Sends the get. Each node that is asked has nothing. Returns the absence in the refusal. */
static absence_t s_refusal (rig_t *rig, request_t get)
{
    uint64_t hinted[3] = {0};
    rig_ask (rig, &get);
    for (unsigned owners = 0, steps = 0; !rig_answered (rig); steps++) {
        cr_assert_lt (steps, 100);
        owners |= rig_asked (rig, MESSAGE_read);
        uint8_t next = 3;
        for (uint8_t slot = 0; slot < 3; slot++) {
            hinted[slot] = hinted[slot] ? hinted[slot] : rig_hinted (rig, MESSAGE_read, slot);
            next = hinted[slot] ? slot : next;
        }
        if (owners != 0) {
            rig_absent (rig, (uint64_t) __builtin_ctz (owners));
            owners &= owners - 1;
        } else if (next < 3) {
            rig_found_hint (rig, hinted[next], next, bytes_view (NULL, 0));
            hinted[next] = 0;
        } else
            rig_tick (rig);
    }
    rig_failure (rig, "unavailable");
    absence_t absence = absence_read (drive_effect (&rig->drive, EFFECT_REPLY)->frame);
    rig_close (rig);
    return absence;
}

/*  Nodes 1 to 3 own the key, and node 1 is the coordinator. */
static absence_level_t s_level (unsigned unreachable, request_t get)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, unreachable, fallbacks);
    return s_refusal (&rig, get).level;
}

Test (unconfirmed, the_level_follows_the_nodes_in_reach)
{
    request_t get = rig_about ("get");
    cr_expect_eq (s_level (NODE (2) | NODE (3), get), ABSENCE_LIKELY);
    cr_expect_eq (s_level (NODE (2) | NODE (3) | NODE (4), get), ABSENCE_DOUBTFUL);
    cr_expect_eq (s_level (NODE (2) | NODE (3) | NODE (4) | NODE (5), get), ABSENCE_UNREAD);
    rig_t rig;
    char key[6];
    rig_open_apart (&rig, NODE (2) | NODE (3) | NODE (4), key);
    GIVE (request, &get, key, bytes_text (key));
    cr_expect_eq (s_refusal (&rig, get).level, ABSENCE_NO_OWNER);
}

Test (unconfirmed, a_strict_get_is_told_nothing)
{
    request_t get = rig_about ("get");
    GIVE (request, &get, strict, true);
    cr_expect_eq (s_level (NODE (2) | NODE (3), get), ABSENCE_UNSAID);
}

Test (unconfirmed, an_owner_that_misses_the_floor_is_doubted)
{
    request_t get = rig_about ("get");
    bytes_t floor = rig_blob ((const uint64_t[]){10}, 1);
    GIVE (request, &get, floor, bytes_lend (floor));
    cr_expect_eq (s_level (NODE (2) | NODE (3), get), ABSENCE_DOUBTFUL);
    bytes_clear (&floor);
}

Test (unconfirmed, so_is_one_that_is_rebuilt_or_comes_from_a_backup)
{
    for (slot_phase_t phase = SLOT_READY; phase <= SLOT_DOUBT; phase++) {
        rig_t rig;
        uint64_t fallbacks[2];
        rig_open_five (&rig, NODE (2) | NODE (3), fallbacks);
        message_t *snapshot = drive_snapshot (&rig.settings, 5);
        snapshot->snapshot.members.items[1].reachable = false;
        snapshot->snapshot.members.items[2].reachable = false;
        snapshot->snapshot.slots.items[0].phase = phase;
        snapshot->snapshot.slots.items[0].copied = phase == SLOT_READY;
        drive_message (&rig.drive, 0, ROLE_GOSSIP, snapshot);
        cr_expect_eq (s_refusal (&rig, rig_about ("get")).level, ABSENCE_DOUBTFUL, "%d", phase);
    }
}

/*  Nodes 1 and 2 have nothing, node 2 runs on a backup, and node 3 is down. */
static void s_open_with_backup (rig_t *rig)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    rig_open_with (rig, &settings, 3, NODE (3));
    message_t *snapshot = drive_snapshot (&rig->settings, 3);
    snapshot->snapshot.members.items[2].reachable = false;
    snapshot->snapshot.slots.items[1].copied = true;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
}

Test (unconfirmed, an_owner_on_a_backup_does_not_complete_r_for_a_redis_read)
{
    rig_t rig;
    request_t get = rig_about ("get");
    GIVE (request, &get, overrules, true);
    s_open_with_backup (&rig);
    cr_expect_eq (s_refusal (&rig, get).level, ABSENCE_DOUBTFUL);
}

Test (unconfirmed, the_refusal_tells_the_policy_and_the_time)
{
    for (int keeps = 0; keeps < 2; keeps++) {
        rig_t rig;
        settings_t settings = drive_settings (1, 3, 2, 2);
        settings.policy = keeps ? POLICY_SIBLINGS : POLICY_LAST_WRITE_WINS;
        rig_open_with (&rig, &settings, 5, NODE (2) | NODE (3));
        absence_t absence = s_refusal (&rig, rig_about ("get"));
        cr_expect_eq (absence.siblings, keeps);
        cr_expect_gt (absence.now_ms, 0);
    }
}
