/*  seen.c - see seen.h. */
#include "seen.h"

#include "client/data.h"
#include "core/hash.h"
#include "core/object.h"
#include "tag.h"

/*  A key's state, and a client's context. */
typedef struct {
    uint64_t key_hash;
    context_t context;
    seen_times_t times;
    get_reply_t got;
    object_t state; /* borrows from `got` */
} seen_t;

static bytes_t s_view (cw_bytes_t run)
{
    return bytes_view (run.data, run.size);
}

static int s_open (seen_t *self, cw_bytes_t key, cw_bytes_t context)
{
    *self = (seen_t){.key_hash = hash_bytes (s_view (key))};
    return context_open (s_view (context), self->key_hash, &self->context, &self->times);
}

/*  Decodes the state from a get with `whole`. Returns -1 if the get has failed. */
static int s_take_state (seen_t *self, const cw_call_t *get)
{
    if ((get->status != CW_OK && get->status != CW_NOT_FOUND) ||
        codec_decode (&get_reply_schema, s_view (get->result.reply), &self->got, NULL))
        return -1;
    return HAS (get_reply, &self->got, object) ? object_decode (self->got.object, &self->state)
                                               : -1;
}

static void s_clear (seen_t *self)
{
    object_clear (&self->state);
    codec_clear (&get_reply_schema, &self->got);
    context_clear (&self->context);
}

static bool s_covers (const seen_t *self, const sibling_t *sibling)
{
    return context_covers_in (&self->context, sibling->field, sibling->dot);
}

/* ---- shorter contexts ---- */

/*  Encodes a context, joined with `more` unless that is NULL. Empty if it is too long for a tag. */
static bytes_t s_seal (const seen_t *self, const context_t *context, const context_t *more)
{
    context_t both;
    context_join (context, more ? more : &(context_t){.vv = {0}}, &both);
    bytes_t sealed = context_seal (&both, self->key_hash, self->times);
    context_clear (&both);
    if (!tag_holds (sealed.size))
        bytes_clear (&sealed);
    return sealed;
}

/*  The state's context without the live versions that the client has not seen. */
static bytes_t s_condense (seen_t *self)
{
    context_t shown;
    bool current = context_includes (&self->state.context, &self->context), all = true;
    codec_copy (&context_schema, &self->state.context, &shown);
    for (size_t i = 0; i < self->state.siblings.count; i++) {
        const sibling_t *sibling = &self->state.siblings.items[i];
        if (s_covers (self, sibling))
            continue;
        context_except_in (&shown, sibling->field, sibling->dot);
        all = false;
    }
    /* The read's own context may be of any size: another read can verify its hash (tag.h). */
    bytes_t sealed = current && all ? bytes_copy (self->got.context.data, self->got.context.size)
                                    : s_seal (self, &shown, current ? NULL : &self->context);
    context_clear (&shown);
    return sealed;
}

/*  The client's context without its entries for other fields, or else for this field alone. */
static bytes_t s_narrow (seen_t *self, bytes_t field)
{
    context_t own, common = {.vv = self->context.vv, .ex = self->context.ex};
    context_restrict (&self->context, field, &own);
    bytes_t sealed = s_seal (self, &own, &common);
    if (!sealed.size)
        sealed = s_seal (self, &own, NULL);
    context_clear (&own);
    return sealed;
}

bytes_t seen_shorten (cw_client_t *client, const cw_call_t *write, cw_bytes_t field)
{
    seen_t self;
    bytes_t sealed = {0};
    cw_call_t get = {.op = CW_GET, .key = write->key, .options = write->options};
    if (!s_open (&self, write->key, write->result.context)) {
        data_request_t prepared;
        data_request_init (&prepared, &get);
        GIVE (request, &prepared.call.request, whole, true);
        get.status = call_run (client, &prepared.call, NULL);
        if (get.status == CW_OK || get.status == CW_NOT_FOUND)
            data_deliver (&prepared, &get.result);
        if (!s_take_state (&self, &get))
            sealed = s_condense (&self);
        if (!sealed.size)
            sealed = s_narrow (&self, s_view (field));
    }
    s_clear (&self);
    cw_result_clear (&get.result);
    return sealed.size ? sealed
                       : bytes_copy (write->result.context.data, write->result.context.size);
}

/* ---- resends ---- */

seen_verdict_t seen_judge (const cw_call_t *call, cw_bytes_t field)
{
    seen_t self;
    seen_verdict_t verdict = SEEN_NEITHER;
    bool known = !s_open (&self, call->key, call->options.context) && !s_take_state (&self, call);
    for (size_t i = 0; known && verdict != SEEN_STORED && i < self.state.siblings.count; i++) {
        const sibling_t *sibling = &self.state.siblings.items[i];
        if (!bytes_equal (sibling->field, s_view (field)))
            continue;
        if (bytes_equal (sibling->put_id, bytes_view (call->options.put_id, CW_PUT_ID_BYTES)))
            verdict = SEEN_STORED;
        else if ((sibling->flags & SIBLING_LATEST) && !s_covers (&self, sibling))
            verdict = SEEN_OVERTAKEN;
    }
    s_clear (&self);
    return verdict;
}
