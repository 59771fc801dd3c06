/*  test_hearsay.c - writes whose context covers versions that their client has never seen. */
#include "replica_rig.h"

#include "core/hlc.h"
#include "core/key/changes.h"
#include "core/key/counter_share.h"
#include "core/key/hearsay.h"
#include "core/key/short_context.h"
#include "core/key/witness.h"

#define PHONE 77u
#define MILK ((dot_t){PHONE, 5})
#define EGGS ((dot_t){PHONE, 9}) /* has replaced MILK */

/*  The parts of a write's reply that a client keeps. */
typedef struct {
    context_t context;
    bytes_t hearsay;
} kept_t;

static void s_clear (kept_t *kept)
{
    context_clear (&kept->context);
    bytes_clear (&kept->hearsay);
}

static void s_merge (rig_t *rig, sibling_t *siblings, size_t count)
{
    dot_t last = siblings[count - 1].dot;
    message_t *message = rig_replicate (&last.actor, 1, "");
    bytes_clear (&message->replicate.state);
    message->replicate.state =
        object_encode (&(object_t){.context.vv = {&last, 1}, .siblings = {siblings, count}});
    rig_ask (rig, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig_synced (rig, store_sequence (rig->store));
}

/*  Opens a home that has this one value. */
static void s_open (rig_t *rig, dot_t dot)
{
    rig_open (rig, DURABILITY_BATCH);
    drive_close (&rig->drive);
    rig_restart (rig, dot.counter); /* Each home needs an actor of its own. */
    message_t *snapshot = drive_snapshot (&rig->settings, 3);
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
    s_merge (rig, &(sibling_t){.dot = dot}, 1);
}

/*  Puts a value, or deletes if it is NULL. The reply replaces `kept`. */
static void s_write (rig_t *rig, const char *value, kept_t *kept)
{
    message_t *message = rig_mint (rig, value ? value : "", &kept->context);
    message->mint.remove = value == NULL;
    message->mint.hearsay = bytes_take (&kept->hearsay);
    context_clear (&kept->context);
    kept->context = rig_minted (rig, message);
    bytes_t list = drive_sent (&rig->drive, MESSAGE_mint_reply, 0)->message->mint_reply.hearsay;
    kept->hearsay = bytes_copy (list.data, list.size);
    rig_synced (rig, store_sequence (rig->store));
}

static bool s_has (rig_t *rig, dot_t dot)
{
    object_t object;
    bytes_t frame;
    rig_state (rig, &object, &frame);
    bool has = object_at (&object, dot) != NULL;
    object_clear (&object);
    bytes_clear (&frame);
    return has;
}

/*  Returns the reply to a blind put at a home that has EGGS. */
static kept_t s_put_beside_eggs (void)
{
    rig_t rig;
    kept_t kept = {0};
    s_open (&rig, EGGS);
    s_write (&rig, "bread", &kept);
    rig_close (&rig);
    cr_assert (context_covers (&kept.context, MILK) && !context_covers (&kept.context, EGGS));
    return kept;
}

Test (hearsay, a_home_without_the_successor_keeps_the_value_until_that_arrives)
{
    const char *values[] = {"butter", NULL};
    for (size_t i = 0; i < 2; i++) {
        rig_t rig;
        kept_t kept = s_put_beside_eggs ();
        s_open (&rig, MILK);
        s_write (&rig, values[i], &kept);
        cr_assert (s_has (&rig, MILK), "a write has removed a value that it had not seen");
        s_write (&rig, "jam", &kept);
        cr_assert (s_has (&rig, MILK), "the next write has removed it");
        s_merge (&rig, &(sibling_t){.dot = EGGS}, 1);
        cr_assert_eq (rig_siblings (&rig), 2, "only the eggs and the jam stay");
        s_clear (&kept);
        rig_close (&rig);
    }
}

Test (hearsay, a_value_that_the_client_has_read_or_written_goes)
{
    rig_t rig;
    kept_t kept = {0};
    context_add (&kept.context, MILK);
    s_open (&rig, EGGS);
    s_write (&rig, "bread", &kept);
    s_write (&rig, "butter", &kept);
    cr_assert_eq (rig_siblings (&rig), 2, "only the eggs and the butter stay");
    rig_close (&rig);
    s_open (&rig, MILK);
    s_write (&rig, "jam", &kept);
    cr_assert (!s_has (&rig, MILK));
    s_clear (&kept);
    rig_close (&rig);
}

Test (hearsay, a_retry_whose_value_was_replaced_still_lets_its_client_replace_that_value)
{
    const bytes_t put_id = bytes_text ("0123456789abcdef");
    sibling_t eggs = {.dot = EGGS};
    sibling_t lagging[] = {{.dot = MILK}, {.dot = {PHONE, 7}, .put_id = put_id}};
    dot_t last = EGGS;
    const object_t home = {.context.vv = {&last, 1}, .siblings = {&eggs, 1}};
    const object_t other_home = {.context.vv = {&lagging[1].dot, 1}, .siblings = {lagging, 2}};
    const context_t reply = {.vv = {&last, 1}, .ex = {&last, 1}};
    bytes_t list = hearsay_after (&(mint_t){.put_id = put_id}, true, &home, &home, &reply);
    context_t spared = {0};
    cr_assert (hearsay_spare (list, &reply, &other_home, &spared));
    cr_assert (!context_covers (&spared, MILK), "the client has never seen the milk");
    cr_assert (context_covers (&spared, lagging[1].dot), "the client has put this value");
    context_clear (&spared);
    bytes_clear (&list);
}

Test (hearsay, the_expiry_time_and_the_increments_stay_with_the_value)
{
    rig_t rig;
    kept_t kept = s_put_beside_eggs ();
    s_open (&rig, MILK);
    uint64_t now_ms = rig.drive.wall_ms;
    addition_t add = {.dot = {PHONE, 6}, .hlc = hlc_at (now_ms, 0), .amount = 3};
    sibling_t all[] = {{.dot = MILK},
                       counter_share_make (&add, add.dot),
                       key_expiry_make ((dot_t){PHONE, 7}, add.hlc, now_ms + 9000)};
    s_merge (&rig, all, 3);
    s_write (&rig, NULL, &kept);
    for (size_t i = 0; i < 3; i++) {
        cr_assert (s_has (&rig, all[i].dot), "version %zu is gone", i);
        codec_clear (&sibling_schema, &all[i]);
    }
    s_clear (&kept);
    rig_close (&rig);
}

Test (hearsay, a_value_does_not_go_with_a_witness_that_the_context_covers_unseen)
{
    const sibling_t milk = {.dot = MILK, .put_id = bytes_text ("0123456789abcdef")};
    const dot_t witness = witness_dot (milk.put_id, milk.field);
    for (unsigned way = 0; way < 4; way++) {
        rig_t rig;
        kept_t kept = s_put_beside_eggs ();
        context_add (&kept.context, witness);
        if (way & 1) /* The client has written beside the value before. */
            context_except (&kept.context, MILK);
        s_open (&rig, (dot_t){PHONE, 1});
        s_merge (&rig, (sibling_t[]){milk}, 1);
        s_write (&rig, way & 2 ? NULL : "butter", &kept);
        cr_assert (s_has (&rig, MILK), "way %u: the value has gone with its witness", way);
        cr_assert (hearsay_has (kept.hearsay, MILK), "way %u: the reply has lost its list", way);
        s_write (&rig, "jam", &kept);
        cr_assert (s_has (&rig, MILK), "way %u: the next write has removed it", way);
        s_merge (&rig, &(sibling_t){.dot = EGGS}, 1);
        cr_assert_eq (rig_siblings (&rig), 2, "only the eggs and the jam stay");
        s_clear (&kept);
        rig_close (&rig);
    }
}

Test (hearsay, the_list_is_bounded_and_a_key_without_siblings_needs_none)
{
    rig_t rig;
    kept_t kept = {0};
    s_open (&rig, EGGS);
    for (uint64_t actor = 100; actor < 112; actor++) {
        s_merge (&rig, &(sibling_t){.dot = {actor, 2}}, 1);
        s_write (&rig, "bread", &kept);
    }
    cr_assert_eq (kept.hearsay.size, LIMIT_HEARSAY_BYTES);
    cr_assert (hearsay_has (kept.hearsay, (dot_t){111, 1}) && !hearsay_has (kept.hearsay, MILK));
    kept.context.ex.count = 0; /* The client has read them all. */
    s_write (&rig, "all", &kept);
    cr_assert_eq (kept.hearsay.size, 0);
    s_clear (&kept);
    rig_close (&rig);
}

Test (hearsay, a_shortened_context_keeps_the_list_if_it_has_room)
{
    kept_t kept = s_put_beside_eggs ();
    short_context_t given = {.context = kept.context, .times.hearsay = kept.hearsay};
    bytes_t whole = context_seal (&given.context, 0, given.times);
    for (size_t lacks = 0; lacks < 2; lacks++) {
        context_t context;
        seen_times_t seen;
        given.max_bytes = whole.size - lacks;
        bytes_t sealed = short_context_trim (&given);
        cr_assert_leq (sealed.size, given.max_bytes);
        cr_assert_eq (context_open (sealed, 0, &context, &seen), 0);
        cr_assert_eq (hearsay_has (seen.hearsay, MILK), !lacks);
        context_clear (&context);
        bytes_clear (&sealed);
    }
    bytes_clear (&whole);
    s_clear (&kept);
}
