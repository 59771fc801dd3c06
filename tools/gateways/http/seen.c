/*  seen.c - see seen.h. */
#include "seen.h"

#include <string.h>

#include "client/blocking.h"
#include "client/data.h"
#include "core/hash.h"
#include "core/key/changes.h"
#include "core/key/counter_share.h"
#include "core/key/paxos.h"
#include "core/key/short_context.h"
#include "tag.h"

/*  A key's state, and a client's context. */
typedef struct {
    short_context_t given;
    cw_call_t get; /* of s_read_state */
    get_reply_t got;
    object_t state; /* borrows from `got` */
} seen_t;

static bytes_t s_view (cw_bytes_t run)
{
    return bytes_view (run.data, run.size);
}

static int s_open (seen_t *self, cw_bytes_t key, cw_bytes_t context)
{
    *self = (seen_t){
        .given = {.key_hash = hash_bytes (s_view (key)), .max_bytes = LIMIT_HTTP_TAG_BYTES}};
    return context_open (s_view (context), self->given.key_hash, &self->given.context,
                         &self->given.times);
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
    context_clear (&self->given.context);
    cw_result_clear (&self->get.result);
}

/*  Reads the state of the write's key. Returns -1 on failure. */
static int s_read_state (seen_t *self, cw_client_t *client, const cw_call_t *write)
{
    cw_call_t *get = &self->get;
    *get = (cw_call_t){.op = CW_GET, .key = write->key, .options = write->options};
    data_request_t prepared;
    data_request_init (&prepared, get);
    GIVE (request, &prepared.call.request, whole, true);
    prepared.call.check = NULL; /* the reply has no values */
    get->status = blocking_call (client, &prepared.call);
    if (get->status == CW_OK || get->status == CW_NOT_FOUND)
        data_conclude (&prepared, &get->result, NULL);
    return s_take_state (self, get);
}

bool seen_has_fields (cw_bytes_t key, bytes_t context)
{
    seen_t self;
    bool has_fields = s_open (&self, key, (cw_bytes_t){context.data, context.size}) != 0 ||
                      self.given.times.has_fields;
    context_clear (&self.given.context);
    return has_fields;
}

bytes_t seen_restrict (cw_bytes_t key, cw_bytes_t context, cw_bytes_t field)
{
    seen_t self;
    context_t part = {};
    bytes_t sealed = {};
    if (s_open (&self, key, context) == 0) {
        context_restrict (&self.given.context, s_view (field), &part);
        self.given.times.shares = (bytes_t){};
        sealed = context_seal (&part, self.given.key_hash, self.given.times);
    }
    context_clear (&part);
    s_clear (&self);
    return sealed;
}

/* ---- contexts without shares ---- */

/*  The caller clears the result. */
static bytes_t s_fit (cw_bytes_t key, cw_bytes_t context)
{
    seen_t self;
    if (tag_holds (context.size) || s_open (&self, key, context))
        return s_view (context);
    bytes_t sealed = short_context_trim (&self.given);
    s_clear (&self);
    return sealed;
}

char *seen_tag (cw_bytes_t key, cw_bytes_t context, uint64_t digest)
{
    bytes_t fitted = s_fit (key, context);
    char *tag = tag_make ((cw_bytes_t){fitted.data, fitted.size}, digest);
    bytes_clear (&fitted);
    return tag;
}

uint64_t seen_hash (cw_bytes_t key, cw_bytes_t context)
{
    bytes_t fitted = s_fit (key, context);
    uint64_t hash = tag_hash ((cw_bytes_t){fitted.data, fitted.size});
    bytes_clear (&fitted);
    return hash;
}

bytes_t seen_mark_no_shares (cw_bytes_t key, cw_bytes_t context)
{
    seen_t self;
    if (s_open (&self, key, context))
        return s_view (context);
    self.given.times.shares = bytes_text (SHORT_CONTEXT_NO_SHARES);
    bytes_t sealed = short_context_trim (&self.given);
    s_clear (&self);
    return sealed;
}

bool seen_lacks_shares (const cw_call_t *write)
{
    seen_t self;
    bool lacks = !s_open (&self, write->key, write->options.context) &&
                 bytes_equal (self.given.times.shares, bytes_text (SHORT_CONTEXT_NO_SHARES));
    context_clear (&self.given.context);
    return lacks;
}

static bool s_removes (const cw_change_t *change, bytes_t field)
{
    return (change->op == CW_DELETE && !change->field.size) ||
           (change->op != CW_ADD && bytes_equal (s_view (change->field), field));
}

bool seen_restore_shares (cw_client_t *client, cw_call_t *write, const cw_call_options_t *with,
                          bytes_t *owned)
{
    seen_t self;
    const cw_change_t only = {.op = write->op, .field = with->field};
    const cw_change_t *changes = with->changes ? with->changes : &only;
    size_t count = with->changes ? with->changes_count : 1;
    bool known =
        !s_open (&self, write->key, write->options.context) && !s_read_state (&self, client, write);
    bool grown = false;
    for (size_t i = 0; known && i < self.state.siblings.count; i++) {
        const sibling_t *sibling = &self.state.siblings.items[i];
        if (!counter_share_has_grown (sibling, &self.given.context))
            continue;
        for (size_t k = 0; k < count && !grown; k++)
            grown = s_removes (&changes[k], sibling->field);
    }
    if (known) {
        bytes_clear (owned);
        *owned = short_context_restore (&self.given, &self.state);
        write->options.context = (cw_bytes_t){owned->data, owned->size};
    }
    s_clear (&self);
    return !grown;
}

/* ---- shorter contexts ---- */

bytes_t seen_shorten (cw_client_t *client, const cw_call_t *write, cw_bytes_t field)
{
    data_request_t get;
    seen_t self;
    bytes_t sealed = {0}, written = s_view (write->result.context);
    if (s_open (&self, write->key, write->result.context))
        return bytes_copy (written.data, written.size);
    data_request_init (&get,
                       &(cw_call_t){.op = CW_GET, .key = write->key, .options = write->options});
    data_request_add_options (&get, &(cw_call_options_t){.field = field});
    GIVE (request, &get.call.request, floor, written);
    GIVE (request, &get.call.request, shorten, LIMIT_HTTP_TAG_BYTES);
    cw_status_t status = blocking_call (client, &get.call);
    if (status == CW_OK || status == CW_NOT_FOUND) {
        sealed = bytes_copy (get.reply.got.context.data, get.reply.got.context.size);
        data_conclude (&get, NULL, NULL);
    } else
        sealed = short_context_make (&self.given, NULL, self.got.context, s_view (field));
    s_clear (&self);
    return sealed.size ? sealed : bytes_copy (written.data, written.size);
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
        else if (sibling_is_latest (sibling) && !object_covers (&self.given.context, sibling))
            verdict = SEEN_OVERTAKEN;
    }
    s_clear (&self);
    return verdict;
}

/*  Returns the live version of an earlier try, or NULL. Its put_id ends with the digest of its tag
 *  (paxos_name_write). A gateway of 0.14.0 has stored it plainly, with the put_id itself. */
static const sibling_t *s_find_try (const object_t *state, bytes_t put_id, uint64_t digest)
{
    for (size_t i = 0; i < state->siblings.count; i++) {
        const sibling_t *sibling = &state->siblings.items[i];
        if (sibling->put_id.size == put_id.size && changes_made (sibling, sibling->put_id) &&
            (bytes_read_number (sibling->put_id.data + 8, 8) == digest ||
             bytes_equal (sibling->put_id, put_id)))
            return sibling;
    }
    return NULL;
}

/*  If the list has a try of the write, gives `tag` the revision that this try has read. */
static bool s_find_revision (bytes_t revisions, bytes_t put_id, revision_tag_t *tag)
{
    bool found = false;
    for (size_t i = 0; !found && i < revisions_count (revisions); i++) {
        revision_tag_t earlier = {revisions_before (revisions, i), tag->digest};
        bytes_t encoded = paxos_encode_tag (earlier);
        found = revisions_find (revisions, paxos_name_write (encoded, put_id).actor).revision > 0;
        *tag = found ? earlier : *tag;
        bytes_clear (&encoded);
    }
    return found;
}

/*  Returns a sealed context that covers no live version but those of this put_id. */
static bytes_t s_cover_try (seen_t *self, bytes_t put_id)
{
    context_t own = {};
    changes_reply (&self->state, &(context_t){}, put_id, &own);
    self->given.times.shares = (bytes_t){};
    bytes_t sealed = context_seal (&own, self->given.key_hash, self->given.times);
    context_clear (&own);
    return sealed;
}

int seen_name_decided (const cw_call_t *call, replace_t *replace, bytes_t *stored)
{
    seen_t self;
    bytes_t put_id = bytes_view (call->options.put_id, CW_PUT_ID_BYTES);
    revision_tag_t tag = paxos_decode_tag (bytes_view (replace->tag, sizeof replace->tag));
    tag.digest = hash_bytes (put_id);
    bool known =
        !s_open (&self, call->key, (cw_bytes_t){replace->context.data, replace->context.size}) &&
        !s_take_state (&self, call);
    if (known && !s_find_revision (self.state.revisions, put_id, &tag)) {
        const sibling_t *version = s_find_try (&self.state, put_id, tag.digest);
        if (version)
            *stored = s_cover_try (&self, version->put_id);
    }
    bytes_t encoded = paxos_encode_tag (tag);
    memcpy (replace->tag, encoded.data, sizeof replace->tag);
    bytes_clear (&encoded);
    s_clear (&self);
    return known ? 0 : -1;
}
