/*  script_store.c - see script_store.h. */
#include "script_store.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t WEIGHT_MIN_BYTES = LIMIT_SCRIPTS_BYTES / LIMIT_SCRIPTS_COUNT;

static size_t s_weight (bytes_t source)
{
    return MAX_OF (source.size, WEIGHT_MIN_BYTES);
}

/*  Takes a script out of the store. The caller owns its source. */
static stored_script_t s_take (script_store_t *self, size_t at)
{
    stored_script_t script = self->scripts[at];
    memmove (self->scripts + at, self->scripts + at + 1, (--self->count - at) * sizeof script);
    self->weight -= s_weight (script.source);
    for (size_t i = 0; i < self->count; i++)
        if (self->scripts[i].user == script.user)
            self->scripts[i].held -= s_weight (script.source);
    return script;
}

static void s_drop (script_store_t *self, size_t at)
{
    stored_script_t script = s_take (self, at);
    bytes_clear (&script.source);
}

/*  Consumes the source, and drops other scripts until the store is within its limit. */
static void s_add (script_store_t *self, stored_script_t script)
{
    if (self->scripts == NULL)
        self->scripts = memory_new (LIMIT_SCRIPTS_COUNT + 1, sizeof script);
    script.held = s_weight (script.source);
    for (size_t i = 0; i < self->count; i++)
        if (self->scripts[i].user == script.user)
            script.held = self->scripts[i].held += s_weight (script.source);
    self->scripts[self->count++] = script;
    self->weight += s_weight (script.source);
    while (self->weight > LIMIT_SCRIPTS_BYTES) {
        size_t victim = 0;
        for (size_t i = 1; i < self->count; i++)
            if (self->scripts[i].held > self->scripts[victim].held)
                victim = i;
        s_drop (self, victim);
    }
}

/*  Returns the place of the user's script, else of another user's, else `count`. */
static size_t s_find (const script_store_t *self, const shelve_t *ask)
{
    size_t found = self->count;
    for (size_t i = 0; i < self->count; i++) {
        const stored_script_t *script = &self->scripts[i];
        if (bytes_equal (ask->digest, bytes_view (script->digest, sizeof script->digest)) &&
            (found == self->count || script->user == ask->user))
            found = i;
    }
    return found;
}

static void s_load (script_store_t *self, const shelve_t *ask)
{
    stored_script_t script = {.user = ask->user};
    if (ask->digest.size != sizeof script.digest)
        return;
    size_t at = s_find (self, ask);
    if (at < self->count && self->scripts[at].user == ask->user)
        s_drop (self, at);
    memcpy (script.digest, ask->digest.data, sizeof script.digest);
    script.source = bytes_copy (ask->source.data, ask->source.size);
    s_add (self, script);
}

static void s_get (script_store_t *self, const shelve_t *ask, shelve_reply_t *reply)
{
    size_t at = s_find (self, ask);
    reply->found = at < self->count;
    if (!reply->found)
        return;
    stored_script_t script = s_take (self, at);
    reply->source = bytes_copy (script.source.data, script.source.size);
    s_add (self, script);
}

void script_store_answer (script_store_t *self, const message_t *message, effects_t *effects)
{
    const shelve_t *ask = &message->shelve;
    message_t *reply = message_new (MESSAGE_shelve_reply);
    reply->shelve_reply.request = ask->request;
    if (ask->action == SCRIPT_LOAD)
        s_load (self, ask);
    else if (ask->action == SCRIPT_GET)
        s_get (self, ask, &reply->shelve_reply);
    else
        for (size_t i = self->count; i-- > 0;)
            if (self->scripts[i].user == ask->user)
                s_drop (self, i);
    effects_send (effects, message->from, &reply);
}

void script_store_clear (script_store_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        bytes_clear (&self->scripts[i].source);
    free (self->scripts);
    *self = (script_store_t){0};
}
