/*  answer.c - see answer.h. */
#include "answer.h"

#include "blocking.h"

static const schema_t *const s_schemas[] = {&changes_reply_schema,
                                            &compact_reply_schema,
                                            &events_reply_schema,
                                            &inspect_reply_schema,
                                            &ping_reply_schema,
                                            &plan_reply_schema,
                                            &ring_reply_schema,
                                            &scrub_reply_schema,
                                            &slow_reply_schema,
                                            &stats_reply_schema,
                                            &status_reply_schema,
                                            &user_reply_schema,
                                            NULL};

call_t answer_prepare (answer_t *self, const char *op, const request_t *request)
{
    const schema_t *const *schema = s_schemas;
    while (*schema && strncmp ((*schema)->name, op, strlen (op)) != 0)
        schema++;
    memset (self, 0, sizeof *self);
    self->schema = *schema ? *schema : &error_reply_schema;
    call_t call = {.request = request ? *request : (request_t){.has = 0},
                   .schema = self->schema,
                   .reply = &self->other};
    GIVE (request, &call.request, op, bytes_text (op));
    return call;
}

cw_status_t answer_ask (answer_t *self, cw_client_t *client, const char *op,
                        const request_t *request)
{
    answer_t unwanted, *answer = self ? self : &unwanted;
    call_t call = answer_prepare (answer, op, request);
    cw_status_t status = blocking_call (client, &call);
    answer->frame = call.frame;
    if (status != CW_OK || !self)
        answer_clear (answer);
    return status;
}

void answer_move (answer_t *to, answer_t *from)
{
    answer_clear (to);
    *to = *from;
    memset (from, 0, sizeof *from);
}

void answer_clear (answer_t *self)
{
    if (self->schema)
        codec_clear (self->schema, &self->other);
    bytes_clear (&self->frame);
}
