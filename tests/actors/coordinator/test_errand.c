/*  test_errand.c - `events` and `backup`: the role that the coordinator delegates each to
 *  (delegate.c), and the reply to the client.
 */
#include "coordinator_rig.h"

/*  Sends the request, and returns the errand that `helper` gets for it. */
static errand_t s_ask (rig_t *rig, const request_t *request, role_id_t helper)
{
    rig_ask (rig, request);
    const effect_t *effect = drive_sent (&rig->drive, MESSAGE_errand, 0);
    cr_assert_eq (effect->to.node, 0);
    cr_assert_eq (effect->to.role, helper);
    return effect->message->errand;
}

static void s_answer (rig_t *rig, uint64_t request, status_t status)
{
    message_t *message = message_new (MESSAGE_errand_reply);
    message->errand_reply.request = request;
    message->errand_reply.status = (uint8_t) status;
    message->errand_reply.message = bytes_text ("the disk is full");
    message->errand_reply.events = bytes_text ("\x91\x80"); /* one empty map */
    message->errand_reply.bytes = 4711;
    drive_message (&rig->drive, 0, ROLE_MONITOR, message);
}

Test (errand, events_are_the_monitors)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("events");
    errand_t errand = s_ask (&rig, &request, ROLE_MONITOR);
    cr_assert_eq (errand.since, 0);
    cr_assert_eq (errand.limit, 1000);
    GIVE (request, &request, since, 5);
    GIVE (request, &request, limit, 7);
    errand = s_ask (&rig, &request, ROLE_MONITOR);
    cr_assert_eq (errand.since, 5);
    cr_assert_eq (errand.limit, 7);
    s_answer (&rig, errand.request, STATUS_OK);
    recorded_t recorded;
    rig_reply (&rig, &recorded_schema, &recorded, "ok");
    cr_assert (bytes_equal (recorded.events, bytes_text ("\x91\x80")));
    codec_clear (&recorded_schema, &recorded);
    rig_close (&rig);
}

Test (errand, a_backup_is_the_checkpointers)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("backup");
    GIVE (request, &request, folder, bytes_text ("/copy"));
    errand_t errand = s_ask (&rig, &request, ROLE_CHECKPOINTER);
    s_answer (&rig, errand.request, STATUS_OK);
    copied_t copied;
    rig_reply (&rig, &copied_schema, &copied, "ok");
    cr_assert_eq (copied.bytes, 4711);
    codec_clear (&copied_schema, &copied);
    errand = s_ask (&rig, &request, ROLE_CHECKPOINTER);
    s_answer (&rig, errand.request, STATUS_READ_ONLY);
    cr_assert (
        bytes_equal (rig_failure (&rig, "read_only").message, bytes_text ("the disk is full")));
    rig_close (&rig);
}

Test (errand, a_client_does_not_wait_for_ever)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("backup");
    GIVE (request, &request, folder, bytes_text ("/copy"));
    uint64_t asked = s_ask (&rig, &request, ROLE_CHECKPOINTER).request;
    rig_wait (&rig, rig.drive.now_us);
    rig_failure (&rig, "timeout");
    s_answer (&rig, asked, STATUS_OK);
    rig_silent (&rig);
    rig_close (&rig);
}
