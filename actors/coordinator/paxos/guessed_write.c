/*  guessed_write.c - see guessed_write.h. */
#include "guessed_write.h"

#include "early_prepare.h"
#include "core/key/key_expiry.h"
#include "decided_get.h"
#include "actors/coordinator/get.h"
#include "actors/coordinator/reply.h"

#define AHEAD_US 10000000u /* A bound may come from a node whose time is so far ahead. */
#define SHOWN_SIBLINGS_COUNT 32u
#define SHOWN_VALUE_BYTES 1024u

void guessed_write_take (operation_t *operation, const request_t *request)
{
    paxos_part_t *paxos = operation->paxos;
    paxos->guessed = HAS (request, request, guess);
    paxos->shows = request->show;
    paxos->bounded = request->guess > paxos->write.tag.revision;
    if (paxos->bounded)
        paxos->write.tag.revision = request->guess;
}

bool guessed_write_is_early (const coordinator_t *self, const operation_t *operation)
{
    const paxos_part_t *paxos = operation->paxos;
    return paxos->bounded && paxos->write.tag.revision > self->time_ms * 1000 + AHEAD_US;
}

bool guessed_write_must_look (coordinator_t *self, const operation_t *operation)
{
    return operation->paxos->guessed && operation->phase == PHASE_PREPARE &&
           !early_prepare_is_unused (self, operation, operation->paxos->ballot);
}

paxos_verdict_t guessed_write_judge (const coordinator_t *self, const operation_t *operation,
                                     const object_t *state)
{
    const paxos_part_t *paxos = operation->paxos;
    revision_tag_t tag = {revisions_last (state->revisions), ~paxos->write.tag.digest};
    if (paxos->bounded && tag.revision < paxos->write.tag.revision)
        tag.revision = paxos->write.tag.revision;
    /* A get would refuse a damaged key, and would look again after an expiry (decided_get.h). */
    if (tag.revision == paxos->write.tag.revision && !object_is_damaged (state) &&
        !key_expiry_falls_between (state, paxos->asked_ms, self->time_ms))
        tag.digest = paxos_tag (state, operation->hash, self->time_ms).digest;
    return paxos_judge (&paxos->write, state->revisions, tag);
}

/* ---- replies ---- */

static void s_give_time (const coordinator_t *self, write_reply_t *reply)
{
    uint64_t time_us = decided_get_guess_us (self);
    if (time_us > 0)
        GIVE (write_reply, reply, guess_time, time_us);
}

/*  Gives the reply `shown`, unless the key is large or damaged. */
static void s_show (coordinator_t *self, const operation_t *write, const object_t *state,
                    write_reply_t *reply)
{
    if (state->siblings.count > SHOWN_SIBLINGS_COUNT ||
        object_value_bytes (state) > SHOWN_VALUE_BYTES || object_is_damaged (state))
        return;
    operation_t *get = operation_new (&self->spares, OP_GET);
    get->asked = OP_GET;
    get->hash = write->hash;
    get->get = (get_part_t){.fields = true, .times = true, .newest = true, .redis = true};
    get_reply_t got = {0};
    get_view (self, get, state, &got);
    REPLY_TAG (get_reply, &got, paxos_tag (state, write->hash, self->time_ms));
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_SHOWN_BYTES);
    if (codec_encode (&get_reply_schema, &got, &buffer) == 0)
        GIVE (write_reply, reply, shown, buffer_take (&buffer));
    buffer_clear (&buffer);
    codec_clear (&get_reply_schema, &got);
    operation_destroy (&self->spares, &get);
}

void guessed_write_refuse (coordinator_t *self, operation_t *operation, const object_t *state,
                           effects_t *effects)
{
    write_reply_t refusal = {0};
    GIVE (write_reply, &refusal, message,
          bytes_text ("the key is not as guessed, and nothing was written"));
    if (state != NULL)
        s_show (self, operation, state, &refusal);
    s_give_time (self, &refusal);
    if (operation->explain)
        GIVE (write_reply, &refusal, explain, reply_explain (self, operation, self->stepped_us));
    REPLY_ORIGIN (self, write_reply, &refusal, self->stepped_us);
    REPLY (self, operation, write_reply, &refusal, STATUS_CHANGED, effects);
    codec_clear (&write_reply_schema, &refusal);
}

void guessed_write_conclude (coordinator_t *self, const operation_t *operation,
                             write_reply_t *written)
{
    const paxos_part_t *paxos = operation->paxos;
    object_t state;
    if (paxos->guessed || paxos->shows || operation->seen.redis)
        s_give_time (self, written);
    if (!paxos->shows || operation->write.state.size > LIMIT_SHOWN_BYTES ||
        object_decode (operation->write.state, &state) != 0)
        return;
    s_show (self, operation, &state, written);
    object_clear (&state);
}
