/*  shared_scripts.c - see shared_scripts.h. */
#include "shared_scripts.h"

#include <ctype.h>
#include <stdlib.h>

#include "client/clock.h"
#include "messages/memory.h"
#include "tools/gateways/shared/multiplexer.h"

typedef struct {
    order_t order; /* It must be the first member. */
    request_t request;
    caller_t *caller;
    size_t *open;      /* the connection's count that includes this errand */
    uint64_t until_ms; /* A fetch asks for no further script after this time. */
    size_t count;      /* of digests that are left; the last is under way */
    script_digest_t digests[];
} errand_t;

static void s_end (order_t *order)
{
    errand_t *self = (errand_t *) order;
    --*self->open;
    caller_wake (self->caller);
    bytes_clear (&self->request.value);
    free (self);
}

/*  Returns NULL if no request can be sent now. */
static errand_t *s_new (caller_t *caller, size_t *open, const char *action, size_t digests)
{
    const service_t *service = caller->service;
    bool unreached =
        service->cluster.reach == REACH_NONE && !service_has_node (service, caller->login != NULL);
    if (!service->multiplexer || unreached || *open == LIMIT_SCRIPTS_COUNT)
        return NULL;
    errand_t *self = memory_new (1, sizeof *self + digests * sizeof *self->digests);
    self->order = (order_t){.call.options.timeout_ms = service->options->timeout_ms,
                            .request = &self->request,
                            .login = caller->login,
                            .raw = true,
                            .done = s_end};
    self->caller = caller;
    self->open = open;
    self->until_ms = clock_now_ms () + (uint64_t) service->options->timeout_ms;
    GIVE (request, &self->request, op, bytes_text ("script"));
    GIVE_ADMIN (&self->request, action, bytes_text (action));
    ++*open;
    return self;
}

static void s_send (errand_t *self)
{
    if (self->count > 0)
        GIVE_ADMIN (&self->request, name, bytes_text (self->digests[self->count - 1].text));
    multiplexer_start (self->caller->service->multiplexer, &self->order);
}

void shared_scripts_load (caller_t *caller, bytes_t source)
{
    errand_t *self = s_new (caller, &caller->script_writes, "load", 0);
    if (!self)
        return;
    GIVE (request, &self->request, value, bytes_share (source));
    s_send (self);
}

void shared_scripts_flush (caller_t *caller)
{
    errand_t *self = s_new (caller, &caller->script_writes, "flush", 0);
    if (self)
        s_send (self);
}

/*  The cache files a source under its own digest, so a wrong answer cannot pass for the script. */
static void s_fetched (order_t *order)
{
    errand_t *self = (errand_t *) order;
    script_cache_t *cache = &self->caller->service->scripts;
    cw_status_t status = order->call.status;
    script_reply_t reply;
    if (status == CW_OK && codec_decode (&script_reply_schema, order->reply, &reply, NULL) == 0) {
        script_digest_t digest = script_cache_digest (reply.value);
        if (!script_cache_find (cache, bytes_text (digest.text)))
            script_cache_add (cache, reply.value);
        codec_clear (&script_reply_schema, &reply);
    }
    if (--self->count > 0 && (status == CW_OK || status == CW_NOT_FOUND) &&
        clock_now_ms () < self->until_ms)
        s_send (self);
    else
        s_end (order);
}

static bool s_is_digest (bytes_t word)
{
    size_t digits = 0;
    while (digits < word.size && isxdigit (word.data[digits]))
        digits++;
    return digits == word.size && digits == 2 * (size_t) LIMIT_SCRIPT_DIGEST_BYTES;
}

void shared_scripts_fetch (caller_t *caller, const bytes_t *digests, size_t count)
{
    errand_t *self = NULL;
    for (size_t i = 0; i < count; i++) {
        if (script_cache_find (&caller->service->scripts, digests[i]) || !s_is_digest (digests[i]))
            continue;
        self = self ? self : s_new (caller, &caller->script_reads, "get", count - i);
        if (!self)
            return;
        memcpy (self->digests[self->count++].text, digests[i].data, digests[i].size);
    }
    if (!self)
        return;
    self->order.done = s_fetched;
    s_send (self);
}
