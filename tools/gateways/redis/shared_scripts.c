/*  shared_scripts.c - see shared_scripts.h. */
#include "shared_scripts.h"

#include <ctype.h>
#include <stdlib.h>

#include "client/clock.h"
#include "messages/memory.h"
#include "tools/gateways/shared/multiplexer.h"

/*  A renewal reaches every member, so these bound them for one script, and for a gateway. */
constexpr uint64_t RENEW_MS = 2'000;
constexpr uint64_t RENEW_PAUSE_MS = 20;
constexpr uint64_t RENEW_MS_BYTES = 256; /* So many bytes of a source prolong the pause by 1 ms. */
#define RENEWALS_COUNT 16u

typedef struct {
    order_t order; /* It must be the first member. */
    request_t request;
    caller_t *caller;  /* that waits; NULL for a renewal */
    size_t *open;      /* the count that includes this errand */
    uint64_t until_ms; /* A fetch asks for no further script after this time. */
    size_t count;      /* of digests that are left; the last is under way */
    script_digest_t digests[];
} errand_t;

static void s_end (order_t *order)
{
    errand_t *self = (errand_t *) order;
    --*self->open;
    if (self->caller)
        caller_wake (self->caller);
    login_hold (&order->login, NULL);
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
                            .raw = true,
                            .done = s_end};
    login_hold (&self->order.login, caller->login);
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

static errand_t *s_load (caller_t *caller, size_t *open, cached_script_t *script)
{
    errand_t *self = s_new (caller, open, "load", 0);
    if (!self)
        return NULL;
    script->shared_ms = clock_now_ms ();
    GIVE (request, &self->request, value, bytes_share (script->source));
    s_send (self);
    return self;
}

void shared_scripts_load (caller_t *caller, cached_script_t *script)
{
    s_load (caller, &caller->script_uploads, script);
}

void shared_scripts_renew (caller_t *caller, cached_script_t *script)
{
    service_t *service = caller->service;
    uint64_t now_ms = clock_now_ms ();
    if (now_ms < script->shared_ms + RENEW_MS || now_ms < service->renewal_ms ||
        service->renewals == RENEWALS_COUNT)
        return;
    service->renewal_ms = now_ms + RENEW_PAUSE_MS + script->source.size / RENEW_MS_BYTES;
    errand_t *self = s_load (caller, &service->renewals, script);
    if (self)
        self->caller = NULL;
}

void shared_scripts_flush (caller_t *caller)
{
    errand_t *self = s_new (caller, &caller->script_uploads, "flush", 0);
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
            script_cache_add (cache, reply.value)->shared_ms = clock_now_ms ();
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
        self = self ? self : s_new (caller, &caller->script_fetches, "get", count - i);
        if (!self)
            return;
        memcpy (self->digests[self->count++].text, digests[i].data, digests[i].size);
    }
    if (!self)
        return;
    self->order.done = s_fetched;
    s_send (self);
}
