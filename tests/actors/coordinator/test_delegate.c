/*  test_delegate.c - `events` and `backup`: the role that the coordinator delegates each to
 *  (delegate.c), and the reply to the client.
 */
#include "coordinator_rig.h"

/*  Sends the request, and returns the message that `helper` gets for it. */
static delegated_t s_ask (rig_t *rig, const request_t *request, role_id_t helper)
{
    rig_ask (rig, request);
    const effect_t *effect = drive_sent (&rig->drive, MESSAGE_delegated, 0);
    cr_assert_eq (effect->to.node, 0);
    cr_assert_eq (effect->to.role, helper);
    return effect->message->delegated;
}

static void s_answer (rig_t *rig, uint64_t request, status_t status)
{
    message_t *message = message_new (MESSAGE_delegated_reply);
    message->delegated_reply.request = request;
    message->delegated_reply.status = status;
    message->delegated_reply.message = bytes_text ("the disk is full");
    message->delegated_reply.events = bytes_text ("\x91\x80"); /* one empty map */
    message->delegated_reply.bytes = 4711;
    drive_message (&rig->drive, 0, ROLE_MONITOR, message);
}

Test (delegated, events_are_the_monitors)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("events");
    delegated_t delegated = s_ask (&rig, &request, ROLE_MONITOR);
    cr_assert_eq (delegated.since, 0);
    cr_assert_eq (delegated.limit, 1000);
    GIVE_ADMIN (&request, since, 5);
    GIVE (request, &request, limit, 7);
    delegated = s_ask (&rig, &request, ROLE_MONITOR);
    cr_assert_eq (delegated.since, 5);
    cr_assert_eq (delegated.limit, 7);
    s_answer (&rig, delegated.request, STATUS_OK);
    events_reply_t reply;
    rig_reply (&rig, &events_reply_schema, &reply, "ok");
    cr_assert (bytes_equal (reply.events, bytes_text ("\x91\x80")));
    codec_clear (&events_reply_schema, &reply);
    rig_close (&rig);
}

Test (delegated, a_backup_is_the_checkpointers)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("backup");
    GIVE_ADMIN (&request, folder, bytes_text ("/copy"));
    delegated_t delegated = s_ask (&rig, &request, ROLE_CHECKPOINTER);
    s_answer (&rig, delegated.request, STATUS_OK);
    backup_reply_t reply;
    rig_reply (&rig, &backup_reply_schema, &reply, "ok");
    cr_assert_eq (reply.bytes, 4711);
    codec_clear (&backup_reply_schema, &reply);
    delegated = s_ask (&rig, &request, ROLE_CHECKPOINTER);
    s_answer (&rig, delegated.request, STATUS_READ_ONLY);
    cr_assert (
        bytes_equal (rig_failure (&rig, "read_only").message, bytes_text ("the disk is full")));
    rig_close (&rig);
}

Test (delegated, a_client_does_not_wait_for_ever)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("backup");
    GIVE_ADMIN (&request, folder, bytes_text ("/copy"));
    uint64_t asked = s_ask (&rig, &request, ROLE_CHECKPOINTER).request;
    rig_wait (&rig, rig.drive.now_us);
    rig_failure (&rig, "timeout");
    s_answer (&rig, asked, STATUS_OK);
    rig_silent (&rig);
    rig_close (&rig);
}
