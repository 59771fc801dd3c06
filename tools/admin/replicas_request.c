/*  replicas_request.c - see replicas_request.h. */
#include "replicas_request.h"

#include "client/admin.h"
#include "client/call.h"

const char *replicas_request_parse (request_t *self, const char *const *words, size_t count)
{
    unsigned n = (unsigned) (words[0][0] - '0');
    if (count != 1 || n < 1 || n > LIMIT_REPLICAS || words[0][1] != 0)
        return "N must be one number from 1 to 7";
    GIVE (request, self, n, n);
    return NULL;
}

cw_status_t replicas_request_send (cw_client_t *client, const char *op, const request_t *self,
                                   cw_reply_t *reply)
{
    status_reply_t condition;
    cw_status_t status = cw_status (client, reply);
    if (status == CW_OK &&
        codec_decode (&status_reply_schema, bytes_view (reply->data, reply->size), &condition,
                      NULL) == 0) {
        if (condition.members.count > 0 && !HAS (status_reply, &condition, replicas))
            status = call_fail (client, CW_BAD_REQUEST,
                                "a change of n needs release 0.5.0 on all members, and %.*s runs "
                                "an older one: upgrade that node; nothing was changed",
                                (int) condition.node.size, (const char *) condition.node.data);
        codec_clear (&status_reply_schema, &condition);
    }
    return status == CW_OK ? admin_ask (client, op, self, reply) : status;
}

bool replicas_request_holds (const request_t *self, const status_reply_t *status)
{
    return status->replicas == self->n;
}
