/*  forward.c - see forward.h. */
#include "forward.h"

#include "actors/coordinator/rpc.h"
#include "actors/coordinator/permission.h"
#include "actors/coordinator/reply.h"
#include "stale_tokens.h"

bool forward_is_needed (const coordinator_t *self, const operation_t *operation,
                        const request_t *request)
{
    op_t op = operation->op;
    return (op == OP_STATUS || op == OP_STATS || op == OP_SLOW) && HAS_ADMIN (request, node) &&
           !bytes_equal (request->admin.node, bytes_text (self->settings.name));
}

step_t forward_begin (coordinator_t *self, operation_t *operation, bytes_t name)
{
    size_t count = 0;
    const member_t *members = self->ring ? ring_members (self->ring, &count) : NULL;
    uint64_t node = 0;
    for (size_t i = 0; i < count; i++)
        if (members[i].state <= MEMBER_LEAVING && bytes_equal (members[i].name, name) &&
            (node == 0 || members[i].reachable))
            node = members[i].node;
    if (node == 0)
        reply_send_failure_for (self, operation, REASON_NO_SUCH_MEMBER,
                                "node: no member has this name; `status` lists them");
    else if (!ring_reachable (self->ring, node))
        reply_send_failure (self, operation, STATUS_NOT_FOUND,
                            "that member is unreachable; ask it directly");
    else {
        operation->forward.to = node;
        self->forwarded++;
        message_t *message = message_new (MESSAGE_forwarded);
        message->forwarded.request = operation->id;
        message->forwarded.stats = operation->op == OP_STATS;
        message->forwarded.slow = operation->op == OP_SLOW;
        rpc_send (self, node, &message);
    }
    return (step_t){.done = operation->answered};
}

/*  A member of 0.14.0 takes the question for one about its `status`. */
static void s_take_slow (coordinator_t *self, operation_t *operation, bytes_t frame)
{
    slow_reply_t slow = {0};
    if (codec_decode (&slow_reply_schema, frame, &slow, NULL) == 0 &&
        HAS (slow_reply, &slow, requests)) {
        permission_conceal (operation, &slow.requests);
        REPLY (self, operation, slow_reply, &slow, STATUS_OK);
    } else
        reply_send_failure (self, operation, STATUS_BAD_REQUEST,
                            "that member keeps no slow requests; upgrade it to 0.15.0");
    codec_clear (&slow_reply_schema, &slow);
}

step_t forward_take (coordinator_t *self, operation_t *operation, const forwarded_t *answer)
{
    status_reply_t status;
    stats_reply_t stats;
    if (operation->forward.to != answer->node)
        return STEP_CONTINUE;
    if (operation->op == OP_SLOW)
        s_take_slow (self, operation, answer->reply);
    else if (operation->op == OP_STATUS &&
             codec_decode (&status_reply_schema, answer->reply, &status, NULL) == 0) {
        stale_tokens_conceal (operation, &status);
        REPLY (self, operation, status_reply, &status, STATUS_OK);
        codec_clear (&status_reply_schema, &status);
    } else if (operation->op == OP_STATS &&
               codec_decode (&stats_reply_schema, answer->reply, &stats, NULL) == 0) {
        /* The other member did not know that this client's token may not see all keys. */
        if (operation->user != NULL)
            OMIT (stats_reply, &stats, top_keys);
        REPLY (self, operation, stats_reply, &stats, STATUS_OK);
        codec_clear (&stats_reply_schema, &stats);
    }
    return (step_t){.done = operation->answered};
}

step_t forward_tick (coordinator_t *self, operation_t *operation)
{
    if (self->now_us >= operation->deadline_us)
        reply_send_failure (self, operation, STATUS_TIMEOUT,
                            "that member did not answer in time; try again");
    return (step_t){.done = operation->answered};
}
