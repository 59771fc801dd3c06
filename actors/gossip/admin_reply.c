/*  admin_reply.c - see admin_reply.h. */
#include "admin_reply.h"

#include <string.h>

#include "messages/memory.h"

static void s_send (uint64_t request, status_t status, reason_t reason, const char *sentence,
                    effects_t *effects)
{
    message_t *reply = message_new (MESSAGE_admin_reply);
    reply->admin_reply.request = request;
    reply->admin_reply.status = (uint8_t) status;
    reply->admin_reply.reason = (uint8_t) reason;
    reply->admin_reply.message = bytes_copy (sentence, strlen (sentence));
    effects_send_here (effects, ROLE_COORDINATOR, &reply);
}

void admin_reply (uint64_t request, status_t status, const char *sentence, effects_t *effects)
{
    s_send (request, status, REASON_NONE, sentence, effects);
}

void admin_reply_for (uint64_t request, reason_t reason, const char *sentence, effects_t *effects)
{
    s_send (request, reason_status (reason), reason, sentence, effects);
}

void admin_reply_join (gossip_t *self, status_t status, const char *sentence, effects_t *effects)
{
    if (self->admin.join_waits)
        admin_reply (self->admin.join_request, status, sentence, effects);
    self->admin.join_waits = false;
}

void admin_reply_leave (gossip_t *self, status_t status, const char *sentence, effects_t *effects)
{
    if (self->admin.leave_waits)
        admin_reply (self->admin.leave_request, status, sentence, effects);
    self->admin.leave_waits = false;
}
