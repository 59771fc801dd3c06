/*  test_field_limits.c - how many fields a key may have, and how many siblings each. */
#include <stdio.h>

#include "actors/replica/replica_state.h"
#include "replica_rig.h"

/*  Puts a value into a field of the key, without a context. */
static message_t *s_mint (rig_t *rig, const char *field, const char *value)
{
    message_t *message = rig_mint (rig, value, &NOTHING);
    message->mint.field = bytes_copy (field, strlen (field));
    return message;
}

static void s_put (rig_t *rig, const char *field, const char *value)
{
    context_t context = rig_minted (rig, s_mint (rig, field, value));
    context_clear (&context);
}

static void s_refused (rig_t *rig, const char *field, const char *value, status_t status)
{
    rig_ask (rig, s_mint (rig, field, value));
    const mint_reply_t *reply = &rig_only (rig, MESSAGE_mint_reply)->mint_reply;
    cr_assert_eq (reply->status, status, "%s", status_name (reply->status));
}

Test (field_limits, each_field_has_its_own_siblings)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    char value[8];
    for (unsigned i = 0; i < rig.settings.siblings_count; i++) {
        snprintf (value, sizeof value, "%u", i);
        s_put (&rig, "milk", value);
        s_put (&rig, "eggs", value);
    }
    s_refused (&rig, "milk", "one more", STATUS_TOO_MANY_SIBLINGS);
    s_put (&rig, "tea", "1");
    s_put (&rig, "", "own");
    rig_close (&rig);
}

/*  Another replica sends a key with as many fields as one may have, each named by its number.
 *  They end at `ends_ms`; 0: never. */
static void s_fill (rig_t *rig, uint64_t ends_ms)
{
    char names[LIMIT_FIELDS_COUNT][8];
    dot_t reach = {.actor = 7, .counter = LIMIT_FIELDS_COUNT};
    object_t object = {.context = {.vv = {&reach, 1}},
                       .siblings = {.items = memory_new (LIMIT_FIELDS_COUNT, sizeof (sibling_t))}};
    for (unsigned i = 0; i < LIMIT_FIELDS_COUNT; i++) {
        snprintf (names[i], sizeof names[i], "%u", i);
        object.siblings.items[object.siblings.count++] = (sibling_t){
            .dot = {.actor = 7, .counter = i + 1}, .field = bytes_text (names[i]), .ends = ends_ms};
    }
    message_t *message = rig_replicate (NULL, 0, "");
    bytes_clear (&message->replicate.state);
    message->replicate.state = object_encode (&object);
    rig_ask (rig, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
    free (object.siblings.items);
}

Test (field_limits, a_key_has_so_many)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_fill (&rig, 0);
    s_refused (&rig, "one more", "1", STATUS_TOO_LARGE);
    s_put (&rig, "500", "2");
    s_put (&rig, "", "own");
    rig_close (&rig);
}

Test (field_limits, expired_fields_bring_no_key_near_a_limit)
{
    rig_t rig;
    rig_open (&rig, DURABILITY_BATCH);
    s_fill (&rig, rig.drive.wall_ms - 1);
    s_put (&rig, "one more", "1");
    cr_assert_eq (((const replica_t *) rig.drive.core)->near_limit, 0);
    rig_close (&rig);
}
