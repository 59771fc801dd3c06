/*  admin_reply.c - see admin_reply.h. */
#include "admin_reply.h"

#include <string.h>

#include "messages/memory.h"

static void s_send (gossip_t *self, uint64_t request, status_t status, reason_t reason,
                    const char *sentence)
{
    message_t *reply = message_new (MESSAGE_admin_reply);
    reply->admin_reply.request = request;
    reply->admin_reply.status = status;
    reply->admin_reply.reason = reason;
    reply->admin_reply.message = bytes_copy (sentence, strlen (sentence));
    effects_send_here (EFFECTS (self), ROLE_COORDINATOR, &reply);
}

void admin_reply (gossip_t *self, uint64_t request, status_t status, const char *sentence)
{
    s_send (self, request, status, REASON_NONE, sentence);
}

void admin_reply_for (gossip_t *self, uint64_t request, reason_t reason, const char *sentence)
{
    s_send (self, request, reason_status (reason), reason, sentence);
}

void admin_reply_join (gossip_t *self, status_t status, const char *sentence)
{
    if (self->admin.join_waits)
        admin_reply (self, self->admin.join_request, status, sentence);
    self->admin.join_waits = false;
}

void admin_reply_leave (gossip_t *self, status_t status, const char *sentence)
{
    if (self->admin.leave_waits)
        admin_reply (self, self->admin.leave_request, status, sentence);
    self->admin.leave_waits = false;
}
