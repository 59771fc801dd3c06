/*  permission.c - see permission.h. */
#include "permission.h"

#include "messages/key_list.h"
#include "reply.h"

void permission_learn (coordinator_t *self, allowed_keys_t *allowed_keys)
{
    codec_clear (&allowed_keys_schema, &self->allowed_keys);
    self->allowed_keys = *allowed_keys;
    self->guarded = true;
    *allowed_keys = (allowed_keys_t){.nodes = {0}};
}

bool permission_given (coordinator_t *self, op_t op, const request_t *request, const event_t *event,
                       effects_t *effects)
{
    if (!self->guarded || key_list_has (&self->allowed_keys.operators, event->key))
        return true;
    if (!key_list_has (&self->allowed_keys.clients, event->key))
        reply_refusal (self, event->client, request->id, effects, STATUS_FORBIDDEN,
                       "this client's certificate is not in security/clients any more");
    else if (op_guarded (op))
        reply_refusal (self, event->client, request->id, effects, STATUS_FORBIDDEN,
                       "%s is for operators: put this client's public certificate into the folder "
                       "security/operators of this node, and send the node SIGHUP",
                       op_name (op));
    else
        return true;
    return false;
}
