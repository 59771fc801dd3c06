/*  test_recent_writes.c - for which writes a replica vouches when a resend asks. */
#include "replica_rig.h"

#include "damage.h"

#define PUT_ID bytes_text ("the first put_id")

static void s_put (rig_t *rig, bool hint)
{
    message_t *message = rig_mint (rig, "milk", &NOTHING);
    message->mint.put_id = PUT_ID;
    message->mint.hint = hint;
    message->mint.slot = hint;
    context_t reply = rig_minted (rig, message);
    context_clear (&reply);
}

static bool s_knows (rig_t *rig, const char *key, const char *field)
{
    put_name_t name;
    put_name_of_write (
        &name,
        &(named_write_t){.context = &NOTHING, .put_id = PUT_ID, .field = bytes_text (field)});
    message_t *message = rig_read (rig, key);
    message->read.sought = bytes_copy (name.data, name.size);
    rig_ask (rig, message);
    return drive_sent (&rig->drive, MESSAGE_read_reply, 0)->message->read_reply.knows;
}

Test (recent_writes, a_name_is_of_one_key_and_field_and_lasts_a_minute)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    cr_assert_not (s_knows (&rig, KEY, ""));
    s_put (&rig, false);
    cr_assert (s_knows (&rig, KEY, ""));
    cr_assert_not (s_knows (&rig, KEY, "field"));
    cr_assert_not (s_knows (&rig, "other key", ""));
    rig.drive.now_us += 62000000;
    cr_assert_not (s_knows (&rig, KEY, ""));
    rig_close (&rig);
}

Test (recent_writes, a_hint_gets_no_name)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_put (&rig, true);
    cr_assert_not (s_knows (&rig, KEY, ""));
    rig_close (&rig);
}

Test (recent_writes, the_read_that_gives_up_the_only_copy_vouches_for_nothing)
{
    rig_t rig = {.settings = drive_settings (1, 1, 1, 1), .request = 1000};
    rig.settings.durability = DURABILITY_BATCH;
    rig.store = memory_store_new (DURABILITY_BATCH);
    rig_restart (&rig, 1);
    s_put (&rig, false);
    damage_record (rig.store, place_of (1, bytes_text (KEY)), false);
    cr_assert_not (s_knows (&rig, KEY, ""));
    rig_close (&rig);
}
