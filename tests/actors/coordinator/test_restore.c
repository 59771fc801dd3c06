/*  test_restore.c - reading a key's whole state for an export, and merging it back. */
#include "coordinator_rig.h"

static const uint64_t BOTH[] = {10, 11};

static void s_restore (rig_t *rig, bytes_t state, uint32_t w)
{
    request_t request = rig_about ("restore");
    GIVE (request, &request, object, state);
    GIVE (request, &request, w, w);
    rig_ask (rig, &request);
}

/*  The state that this step sent, which went to these nodes. */
static bytes_t s_sent (rig_t *rig, unsigned nodes)
{
    cr_assert_eq (rig_asked (rig, MESSAGE_replicate), nodes);
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_mint), 0);
    const replicate_t *sent = &drive_sent (&rig->drive, MESSAGE_replicate, 0)->message->replicate;
    rig->request = sent->request;
    return sent->state;
}

static void s_refused (rig_t *rig, const char *status)
{
    error_reply_t failure = rig_failure (rig, status);
    codec_clear (&error_reply_schema, &failure);
}

static void s_open_latest (rig_t *rig)
{
    settings_t settings = drive_settings (1, 1, 1, 1);
    settings.policy = POLICY_LAST_WRITE_WINS;
    rig_open_with (rig, &settings, 1, 0);
}

Test (restore, a_get_answers_the_whole_state)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    bytes_t state = drive_state (BOTH, 2, bytes_text ("milk"));
    request_t request = rig_about ("get");
    GIVE (request, &request, whole, true);
    rig_ask (&rig, &request);
    rig_found (&rig, 1, bytes_copy (state.data, state.size));
    get_reply_t got;
    rig_reply (&rig, &get_reply_schema, &got, "ok");
    cr_assert (bytes_equal (got.object, state));
    cr_assert_not (HAS (get_reply, &got, values));
    codec_clear (&get_reply_schema, &got);
    bytes_clear (&state);
    rig_close (&rig);
}

Test (restore, the_state_goes_to_all_owners_as_it_is)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    bytes_t state = drive_state (BOTH, 2, bytes_text ("milk"));
    s_restore (&rig, state, 2);
    cr_assert (bytes_equal (s_sent (&rig, NODE (1) | NODE (2) | NODE (3)), state));
    rig_stored (&rig, 1, STATUS_OK);
    cr_assert_not (rig_answered (&rig));
    rig_stored (&rig, 2, STATUS_OK);
    write_reply_t written;
    rig_reply (&rig, &write_reply_schema, &written, "ok");
    cr_assert_eq (written.acks, 2);
    context_t context = rig_context (written.context);
    cr_assert (context_covers (&context, (dot_t){.actor = 11, .counter = 1}));
    context_clear (&context);
    codec_clear (&write_reply_schema, &written);
    rig_stored (&rig, 3, STATUS_OK);
    cr_assert_not (drive_busy (&rig.drive));
    bytes_clear (&state);
    rig_close (&rig);
}

/*  Else values of such a file would stay beside each other for ever, where a key has one. */
Test (restore, siblings_become_one_where_the_latest_wins)
{
    rig_t rig;
    s_open_latest (&rig);
    bytes_t state = drive_state (BOTH, 2, bytes_text ("milk"));
    s_restore (&rig, state, 1);
    object_t object;
    cr_assert_eq (object_decode (s_sent (&rig, NODE (1)), &object), 0);
    cr_assert_eq (object.siblings.count, 1);
    cr_assert_eq (object.siblings.items[0].flags, SIBLING_LATEST);
    cr_assert (context_covers (&object.context, (dot_t){.actor = 10, .counter = 1}));
    object_clear (&object);
    bytes_clear (&state);
    rig_close (&rig);
}

Test (restore, what_a_put_may_not_write_is_refused)
{
    rig_t rig;
    s_open_latest (&rig);
    s_restore (&rig, bytes_text ("no state"), 1);
    s_refused (&rig, "bad_request");
    sibling_t sibling = {.dot = {10, 1}, .hlc = UINT64_MAX, .value = bytes_text ("milk")};
    dot_t seen = sibling.dot;
    object_t object = {.context = {.vv = {&seen, 1}}, .siblings = {&sibling, 1}};
    bytes_t ahead = object_encode (&object);
    s_restore (&rig, ahead, 1);
    s_refused (&rig, "bad_request");
    bytes_clear (&ahead);
    sibling.hlc = 1;
    sibling.value = bytes_own (memory_new (2u << 20, 1), 2u << 20);
    bytes_t large = object_encode (&object);
    s_restore (&rig, large, 1);
    s_refused (&rig, "too_large");
    bytes_clear (&large);
    bytes_clear (&sibling.value);
    cr_assert_not (drive_busy (&rig.drive));
    rig_close (&rig);
}
