/*  test_disk_space.c - which writes a replica takes on a full disk, and when it resumes. */
#include "replica_rig.h"

static void s_disk_free (rig_t *rig, uint64_t mb)
{
    message_t *host = message_new (MESSAGE_host_stats);
    host->host_stats.disk_free = mb << 20;
    drive_message (&rig->drive, 0, ROLE_MONITOR, host);
}

Test (disk_space, what_was_moved_aside_is_named_when_it_is_in_the_way)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    message_t *host = message_new (MESSAGE_host_stats);
    host->host_stats.disk_free = 50 << 20;
    host->host_stats.aside = 5 << 20;
    drive_message (&rig.drive, 0, ROLE_MONITOR, host);
    effect_t *log = drive_effect (&rig.drive, EFFECT_LOG);
    cr_assert_not_null (strstr (log->text, "(aside-* in the data directory) take 5 MB: move them"));
    rig_close (&rig);
}

Test (disk_space, a_full_disk_takes_no_writes_and_gives_reads)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    context_t context = rig_minted (&rig, rig_mint (&rig, "milk", &NOTHING));
    context_clear (&context);
    uint64_t mb = 1000;
    for (s_disk_free (&rig, mb); rig.drive.effects.count == 0 && mb > 0;)
        s_disk_free (&rig, --mb);
    cr_assert_gt (mb, 50, "before the store breaks");
    uint64_t full_mb = mb;
    cr_assert_eq (drive_count (&rig.drive, EFFECT_LOG), 1);
    effect_t *event = drive_sent (&rig.drive, MESSAGE_publish, 0);
    cr_assert_not_null (event);
    cr_assert (bytes_equal (event->message->publish.topic, bytes_text ("store")));
    s_disk_free (&rig, mb - 1);
    rig_silent (&rig); /* reported only once */
    rig_refused (&rig, rig_mint (&rig, "eggs", &NOTHING), STATUS_READ_ONLY);
    const uint64_t actors[] = {5};
    message_t *replicate = message_new (MESSAGE_replicate);
    replicate->replicate.key = bytes_copy (KEY, 4);
    replicate->replicate.state = drive_state (actors, 1, bytes_text ("v"));
    rig_ask (&rig, replicate);
    cr_assert_eq (rig_only (&rig, MESSAGE_replicate_reply)->replicate_reply.status,
                  STATUS_READ_ONLY);
    cr_assert_eq (rig_siblings (&rig), 1);
    message_t *stats = message_new (MESSAGE_store_stats);
    rig_ask (&rig, stats);
    cr_assert (rig_only (&rig, MESSAGE_store_stats_reply)->store_stats_reply.read_only);
    for (s_disk_free (&rig, mb); rig.drive.effects.count == 0 && mb < 1000;)
        s_disk_free (&rig, ++mb);
    cr_assert_gt (mb, full_mb + 8, "at the same mark it would flicker");
    cr_assert_eq (drive_count (&rig.drive, EFFECT_LOG), 1);
    context = rig_minted (&rig, rig_mint (&rig, "eggs", &NOTHING));
    context_clear (&context);
    rig_close (&rig);
}

/*  The answer to a state of KEY with one value of `actor`; with `deleted`, without that value. */
static status_t s_replicated (rig_t *rig, uint64_t actor, bool deleted)
{
    message_t *replicate = message_new (MESSAGE_replicate);
    bytes_t state = drive_state (&actor, 1, bytes_text ("v"));
    object_t object;
    cr_assert_eq (object_decode (state, &object), 0);
    object_t sent = deleted ? (object_t){.context = object.context} : object;
    replicate->replicate.key = bytes_copy (KEY, 4);
    replicate->replicate.state = object_encode (&sent);
    object_clear (&object);
    bytes_clear (&state);
    rig_ask (rig, replicate);
    const effect_t *refusal = drive_sent (&rig->drive, MESSAGE_replicate_reply, 0);
    return refusal ? refusal->message->replicate_reply.status : STATUS_OK;
}

Test (disk_space, a_full_disk_takes_deletes_of_clients_and_of_replicas)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    context_t context = rig_minted (&rig, rig_mint (&rig, "milk", &NOTHING));
    cr_assert_eq (s_replicated (&rig, 5, false), STATUS_OK);
    s_disk_free (&rig, 50);
    cr_assert_eq (s_replicated (&rig, 6, false), STATUS_READ_ONLY);
    cr_assert_eq (s_replicated (&rig, 5, false), STATUS_OK, "it brings nothing new");
    cr_assert_eq (s_replicated (&rig, 6, true), STATUS_OK, "or the tombstone is never purged");
    cr_assert_eq (s_replicated (&rig, 5, true), STATUS_OK);
    cr_assert_eq (rig_siblings (&rig), 1);
    message_t *mint = rig_mint (&rig, "", &context);
    mint->mint.remove = true;
    context_clear (&context);
    context = rig_minted (&rig, mint);
    context_clear (&context);
    cr_assert_eq (rig_siblings (&rig), 0);
    rig_close (&rig);
}

Test (disk_space, a_refusal_between_two_measurements_logs_the_estimate)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_disk_free (&rig, LIMIT_DISK_RESERVE_BYTES >> 20);
    rig_silent (&rig);
    rig_ask (&rig, rig_mint (&rig, "milk", &NOTHING));
    bool said = false;
    for (size_t i = 0; i < rig.drive.effects.count; i++) {
        const effect_t *effect = &rig.drive.effects.items[i];
        said =
            said || (effect->kind == EFFECT_LOG && strstr (effect->text, "may leave 63 MB free"));
    }
    cr_assert (said);
    rig_close (&rig);
}

Test (disk_space, a_small_margin_is_enough_once_it_has_lasted)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_disk_free (&rig, 50);
    s_disk_free (&rig, 70);
    rig_refused (&rig, rig_mint (&rig, "eggs", &NOTHING), STATUS_READ_ONLY);
    rig.drive.now_us += LIMIT_DISK_STEADY_MS * 1000ull;
    s_disk_free (&rig, 70);
    context_t context = rig_minted (&rig, rig_mint (&rig, "eggs", &NOTHING));
    context_clear (&context);
    rig_close (&rig);
}

/*  Whether a state from that actor of this node is refused. */
static bool s_refuses (rig_t *rig, role_id_t role)
{
    message_t *replicate = message_new (MESSAGE_replicate);
    replicate->replicate.key = bytes_copy (KEY, 4);
    replicate->replicate.state = drive_state (&(uint64_t){5}, 1, bytes_text ("v"));
    rig_message (rig, 0, role, replicate);
    const effect_t *reply = drive_sent (&rig->drive, MESSAGE_replicate_reply, 0);
    return reply != NULL && reply->message->replicate_reply.status == STATUS_READ_ONLY;
}

Test (disk_space, a_copy_stops_before_clients_and_repairs_do)
{
    for (slot_phase_t phase = SLOT_READY; phase <= SLOT_DOUBT; phase++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        message_t *ring = drive_snapshot (&rig.settings, 3);
        ring->snapshot.slots.items[0].phase = phase;
        drive_message (&rig.drive, 0, ROLE_GOSSIP, ring);
        s_disk_free (&rig, 90);
        cr_assert_eq (s_refuses (&rig, ROLE_ANTIENTROPY), phase == SLOT_REBUILD);
        cr_assert_not (s_refuses (&rig, ROLE_COORDINATOR));
        s_disk_free (&rig, 100);
        cr_assert_not (s_refuses (&rig, ROLE_ANTIENTROPY));
        rig_close (&rig);
    }
}
