/*  reply.c - see reply.h. */
#include "reply.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/secret_text.h"
#include "actors/coordinator/load/memory_budget.h"
#include "actors/coordinator/load/overload.h"
#include "unconfirmed.h"

/*  The refusal for a client whose queue has no space for a large reply, as it reads too slowly. */
static bytes_t s_instead (bytes_t id)
{
    error_reply_t failure = {0};
    GIVE (error_reply, &failure, status, bytes_text (status_name (STATUS_OVERLOADED)));
    if (id.size > 0)
        GIVE (error_reply, &failure, id, bytes_lend (id));
    GIVE (error_reply, &failure, message,
          bytes_text ("this connection has too many unread replies: read them, and try again"));
    return codec_encode_or_empty (&error_reply_schema, &failure, LIMIT_SMALL_REPLY_BYTES);
}

/*  `read_id`: the id of a read, which the client may repeat if its reply has no space; else
 *  NULL. */
static void s_send (coordinator_t *self, bytes_t client, const bytes_t *read_id, status_t status,
                    const schema_t *schema, const void *reply)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    if (codec_encode (schema, reply, &buffer) != 0) {
        effects_log (EFFECTS (self), LEVEL_ERROR,
                     "a reply of kind %s is over its limits; please report this bug", schema->name);
        error_reply_t failure = {0};
        status = STATUS_INTERNAL;
        GIVE (error_reply, &failure, status, bytes_text (status_name (status)));
        GIVE (error_reply, &failure, message,
              bytes_text ("the reply is too large for this node to send"));
        (void) codec_encode (&error_reply_schema, &failure, &buffer);
    }
    bytes_t frame = buffer_take (&buffer);
    self->statistics.bytes_out += frame.size;
    self->statistics.errors[status]++;
    bytes_t instead = bytes_view (NULL, 0);
    if (read_id && frame.size > LIMIT_SMALL_REPLY_BYTES)
        instead = s_instead (*read_id);
    effects_reply (EFFECTS (self), client, &frame, &instead);
}

/*  Sends the reply to the member that has asked on behalf of its client (forward.h). */
static void s_send_to_member (coordinator_t *self, const operation_t *operation,
                              const schema_t *schema, const void *reply)
{
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_CLIENT_BYTES);
    if (codec_encode (schema, reply, &buffer) != 0) {
        buffer_clear (&buffer);
        return;
    }
    message_t *message = message_new (MESSAGE_forwarded);
    message->forwarded.request = operation->forward.request;
    message->forwarded.reply = buffer_take (&buffer);
    effects_send (EFFECTS (self),
                  (address_t){.node = operation->forward.from, .role = ROLE_REPLICA}, &message);
}

/*  `with_starts` also tells when each replica was asked. */
static attempt_list_t s_explain (const coordinator_t *self, const operation_t *operation,
                                 bool with_starts)
{
    attempt_list_t list = {.items = memory_new (operation->quorum.count, sizeof (attempt_t))};
    for (size_t i = 0; i < operation->quorum.count; i++) {
        const attempt_state_t *asked = &operation->quorum.items[i];
        if (asked->phase == ATTEMPT_UNASKED)
            continue;
        uint64_t took = asked->took_us;
        if (attempts_is_outstanding (asked))
            took = self->now_us - asked->asked_us;
        attempt_t *attempt = &list.items[list.count++];
        GIVE (attempt, attempt, node, reply_node_name (self, asked->node));
        GIVE (attempt, attempt, slot, asked->slot);
        GIVE (attempt, attempt, role, bytes_text (asked->hint ? "fallback" : "owner"));
        GIVE (attempt, attempt, result, bytes_text (result_name (asked->result)));
        GIVE (attempt, attempt, took, took);
        if (with_starts && attempts_was_asked (asked))
            GIVE (attempt, attempt, asked, asked->asked_us - operation->began_us);
    }
    return list;
}

/*  Returns true if a request for data has taken longer than request/slow, or has timed out. */
static bool s_is_slow (const coordinator_t *self, const operation_t *operation)
{
    uint64_t slow_us = self->settings.slow_ms * UINT64_C (1000);
    return (self->now_us - operation->began_us > slow_us ||
            self->now_us >= operation->deadline_us) &&
           slow_us > 0 && (operation_reads (operation) || operation_writes (operation));
}

static void s_done (coordinator_t *self, operation_t *operation, status_t status)
{
    assert (!operation->answered);
    operation->answered = true;
    memory_budget_settle (self, operation);
    if (operation->client.size == 0)
        return;
    if (s_is_slow (self, operation))
        slow_requests_note (self, operation, status, s_explain (self, operation, true));
    overload_note_reply (&self->overload, self->unanswered, operation, self->now_us);
    self->unanswered--;
    self->forwarded -= operation->forward.to != 0;
}

void reply_send (coordinator_t *self, operation_t *operation, status_t status,
                 const schema_t *schema, const void *reply)
{
    bool writes = operation_writes (operation);
    if (operation->client.size > 0)
        s_send (self, operation->client, writes ? NULL : &operation->reply_id, status, schema,
                reply);
    else if (operation->forward.from != 0)
        s_send_to_member (self, operation, schema, reply);
    s_done (self, operation, status);
}

/*  `operation` is NULL if the request never became one. */
static void s_refuse (coordinator_t *self, bytes_t client, bytes_t id, status_t status,
                      reason_t reason, const operation_t *operation, const char *text)
{
    error_reply_t failure = {0};
    GIVE (error_reply, &failure, status, bytes_text (status_name (status)));
    if (id.size > 0)
        GIVE (error_reply, &failure, id, bytes_lend (id));
    GIVE (error_reply, &failure, message, bytes_text (text));
    if (reason != REASON_NONE)
        GIVE (error_reply, &failure, reason, bytes_text (reason_name (reason)));
    if (reason == REASON_SIBLINGS_LIMIT)
        GIVE (error_reply, &failure, limit, self->settings.siblings_count);
    if (operation != NULL && (status == STATUS_TIMEOUT || status == STATUS_UNKNOWN))
        GIVE (error_reply, &failure, acks,
              (uint32_t) quorum_count (&operation->quorum, QUORUM_READ | QUORUM_STORED,
                                       operation->strict));
    if (operation != NULL && operation->op == OP_ADD && operation->add.is_void &&
        operation->add.next_ticket.size > 0)
        GIVE (error_reply, &failure, ticket, bytes_lend (operation->add.next_ticket));
    bool may_be_late =
        status == STATUS_UNAVAILABLE || status == STATUS_TIMEOUT || status == STATUS_UNKNOWN;
    if (operation != NULL && operation->late && may_be_late)
        GIVE (error_reply, &failure, late, true);
    if (operation != NULL && status == STATUS_UNAVAILABLE && reason == REASON_NONE)
        unconfirmed_describe (self, operation, &failure);
    if (operation != NULL && operation->explain)
        GIVE (error_reply, &failure, explain, reply_explain (self, operation));
    GIVE (error_reply, &failure, clock, self->now_us / 1000);
    s_send (self, client, NULL, status, &error_reply_schema, &failure);
    codec_clear (&error_reply_schema, &failure);
}

static void s_fail (coordinator_t *self, operation_t *operation, status_t status, reason_t reason,
                    const char *text)
{
    if (operation->client.size > 0)
        s_refuse (self, operation->client, operation->reply_id, status, reason, operation, text);
    s_done (self, operation, status);
}

void reply_send_failure (coordinator_t *self, operation_t *operation, status_t status,
                         const char *format, ...)
{
    char text[LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    secret_text_hide (text);
    s_fail (self, operation, status, REASON_NONE, text);
}

void reply_send_failure_for (coordinator_t *self, operation_t *operation, reason_t reason,
                             const char *format, ...)
{
    char text[LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    secret_text_hide (text);
    s_fail (self, operation, reason_status (reason), reason, text);
}

void reply_send_refusal (coordinator_t *self, bytes_t client, bytes_t id, status_t status,
                         const char *format, ...)
{
    char text[LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    secret_text_hide (text);
    assert (status != STATUS_TIMEOUT && status != STATUS_UNKNOWN);
    s_refuse (self, client, id, status, REASON_NONE, NULL, text);
}

void reply_send_refusal_for (coordinator_t *self, bytes_t client, bytes_t id, reason_t reason,
                             const char *text)
{
    s_refuse (self, client, id, reason_status (reason), reason, NULL, text);
}

bytes_t reply_node_name (const coordinator_t *self, uint64_t node)
{
    return self->ring ? ring_name (self->ring, node) : bytes_text ("");
}

attempt_list_t reply_explain (const coordinator_t *self, const operation_t *operation)
{
    return s_explain (self, operation, false);
}

step_t reply_fail_if_starved (coordinator_t *self, operation_t *operation)
{
    if (!operation->out_of_room || operation->answered)
        return STEP_CONTINUE;
    return reply_failure (
        self, operation, STATUS_OVERLOADED,
        "the requests in progress on this node use %llu MB; try again later, or ask another node",
        (unsigned long long) (self->bytes >> 20));
}
