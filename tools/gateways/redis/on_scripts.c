/*  on_scripts.c - EVAL, EVALSHA and SCRIPT. */
#include <inttypes.h>
#include <stdio.h>

#include "client/clock.h"
#include "messages/memory.h"
#include "tools/gateways/redis/batches/batcher.h"
#include "shared_scripts.h"
#include "tools/gateways/redis/lua/script.h"

/* An EXEC starts all its commands at once, and holds up all clients. */
constexpr uint64_t MULTI_CPU_MS = 250;

enum { BY_DIGEST = 1 }; /* the `variant` of EVALSHA */

static script_cache_t *s_cache (const job_t *self)
{
    return &self->caller->service->scripts;
}

/*  Returns the script from the cache, or NULL after an error. The nodes get a new script, and with
 *  `again` also a known one, which they may have lost. */
static cached_script_t *s_load (job_t *self, bytes_t source, bool again)
{
    script_cache_t *cache = s_cache (self);
    if (source.size > LIMIT_SCRIPT_BYTES) {
        resp_error (&self->action.reply,
                    RESP_REFUSED "a script has at most 1 MiB; pass its data as arguments");
        return NULL;
    }
    script_digest_t digest = script_cache_digest (source);
    cached_script_t *script = script_cache_find (cache, bytes_text (digest.text));
    bool fresh = !script && script_check (&cache->sandbox, &self->action, source);
    if (fresh)
        script = script_cache_add (cache, source);
    if (fresh || (script && again))
        shared_scripts_load (self->caller, script);
    return script;
}

/*  A refusal stays in the job's state, so that a repeated batch spends no time on that script. */
static void s_run (action_t *action, key_copy_t *key)
{
    job_t *self = (job_t *) action;
    if (self->verb_state)
        buffer_append (&action->reply.buffer, self->verb_state, strlen (self->verb_state));
    else if (!script_run (&s_cache (self)->sandbox, action, self->script, key))
        self->verb_state = memory_text (action->reply.buffer.data, action->reply.buffer.size);
}

static bool s_check_key_count (action_t *action)
{
    int64_t count;
    if (!action_read_integer (action, 2, &count))
        return false;
    if (count < 0)
        return resp_error (&action->reply, "ERR Number of keys can't be negative");
    return (size_t) count <= action->count - 3 ||
           resp_error (&action->reply, "ERR Number of keys can't be greater than number of args");
}

/*  Gives the job a reference to the source, because the cache may drop it before the batch. A
 *  script without a key needs no batch, and runs at once. */
static bool s_start (job_t *self)
{
    action_t *action = &self->action;
    cached_script_t *script;
    if (!s_check_key_count (action))
        return false;
    action->database = self->database;
    if (action->verb->variant == BY_DIGEST) {
        script = script_cache_find (s_cache (self), action->words[1]);
        if (!script)
            resp_error (&action->reply, "NOSCRIPT No matching script. Please use EVAL.");
    } else
        script = s_load (self, action->words[1], false);
    if (script)
        shared_scripts_renew (self->caller, script);
    if (script && action_key (action, 0)) {
        self->script = bytes_share (script->source);
        return true;
    }
    uint64_t began_us = clock_now_us ();
    if (script)
        script_run (&s_cache (self)->sandbox, action, script->source, NULL);
    slow_log_note_wait (self, WAIT_RUN, began_us, clock_now_us ());
    return false;
}

static bool s_load_only (job_t *self)
{
    const cached_script_t *script = s_load (self, self->action.words[2], true);
    if (script)
        resp_text (&self->action.reply, script->digest.text);
    return true;
}

/*  Refuses the jobs below `parent` that wait for a batch. An EXEC starts them in one pass, so none
 *  of them has run. */
static void s_withdraw (job_t *parent, const char *why)
{
    for (job_t *job = TAILQ_FIRST (&parent->children); job; job = TAILQ_NEXT (job, sibling))
        if (job->queue)
            job_fail (job, OUTCOME_REFUSED, why);
        else
            s_withdraw (job, why);
}

/*  Returns the result of `step`. It refuses the whole EXEC if its scripts have had their time. */
static bool s_within_limit (job_t *self, bool (*step) (job_t *))
{
    if (!self->parent)
        return step (self);
    if (cpu_meter_exceeds (&self->root->command.scripts, MULTI_CPU_MS)) {
        char why[LIMIT_SENTENCE_BYTES];
        snprintf (why, sizeof why,
                  "the scripts of a MULTI need over %" PRIu64
                  " ms of CPU time; send fewer in one MULTI",
                  MULTI_CPU_MS);
        s_withdraw (self->root, why);
        job_fail (self, OUTCOME_REFUSED, why);
        return false;
    }
    cpu_meter_start (&self->root->command.scripts);
    bool result = step (self);
    cpu_meter_read (&self->root->command.scripts, MULTI_CPU_MS);
    return result;
}

static bool s_prepare (job_t *self)
{
    return s_within_limit (self, s_start);
}

static bool s_script_load (job_t *self)
{
    s_within_limit (self, s_load_only);
    return true;
}

static bool s_script_exists (job_t *self)
{
    action_t *action = &self->action;
    script_cache_t *cache = s_cache (self);
    if (action->count - 2 > LIMIT_SCRIPTS_COUNT)
        return !resp_error (&action->reply, RESP_REFUSED "SCRIPT EXISTS takes at most %u digests",
                            LIMIT_SCRIPTS_COUNT);
    resp_array (&action->reply, action->count - 2);
    for (size_t i = 2; i < action->count; i++)
        resp_integer (&action->reply, script_cache_find (cache, action->words[i]) != NULL);
    return true;
}

static bool s_script_flush (job_t *self)
{
    if (action_check_flush_mode (&self->action, 2)) {
        script_cache_clear (s_cache (self));
        shared_scripts_flush (self->caller);
        resp_status (&self->action.reply, "OK");
    }
    return true;
}

static void s_fetch_one (job_t *self)
{
    shared_scripts_fetch (self->caller, self->action.words + 1, 1);
}

static void s_fetch_all (job_t *self)
{
    if (self->action.count - 2 <= LIMIT_SCRIPTS_COUNT)
        shared_scripts_fetch (self->caller, self->action.words + 2, self->action.count - 2);
}

static const verb_t s_script[] = {
    {"load", 3, .advance = s_script_load, .keys = KEYS_NONE},
    {"exists", -3, .advance = s_script_exists, .arrive = s_fetch_all, .keys = KEYS_NONE},
    {"flush", -2, .advance = s_script_flush, .keys = KEYS_NONE},
    {0},
};

#define EVAL .run = s_run, .prepare = s_prepare, .keys = KEYS_COUNTED, .class = VERB_CONDITIONAL

const verb_t on_scripts[] = {
    {"eval", -3, EVAL},
    {"evalsha", -3, EVAL, .variant = BY_DIGEST, .arrive = s_fetch_one},
    {"script", -2, .subcommands = s_script},
    {0},
};
