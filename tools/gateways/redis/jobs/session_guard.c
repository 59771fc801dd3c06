/*  session_guard.c - see session_guard.h. */
#include "session_guard.h"

#include <stdlib.h>

#include "client/clock.h"
#include "core/hash.h"
#include "job.h"
#include "messages/memory.h"

typedef struct guarded_key {
    uint64_t hash; /* of its database and name */
    uint64_t until_ms;
    uint64_t retry; /* The command with this s_retry_id may replace it; 0: none. */
} guarded_key_t;

/* ---- the guarded keys ---- */

void session_guard_clear (session_guard_t *self)
{
    free (self->keys);
    *self = (session_guard_t){0};
}

static uint64_t s_hash (unsigned database, bytes_t key)
{
    return hash_bytes (key) + database;
}

/*  Returns the place of the key, or `count`. The keys are in the order of their times. */
static size_t s_find (const session_guard_t *self, uint64_t hash)
{
    size_t i = 0;
    while (i < self->count && self->keys[i].hash != hash)
        i++;
    return i;
}

static void s_remove (session_guard_t *self, size_t i)
{
    if (i < self->count)
        memmove (self->keys + i, self->keys + i + 1, (--self->count - i) * sizeof *self->keys);
}

static void s_add (session_guard_t *self, uint64_t hash, uint64_t retry)
{
    if (self->count == SESSION_GUARD_KEYS_COUNT)
        s_remove (self, 0);
    self->keys = memory_resize (self->keys, self->count + 1, sizeof *self->keys);
    self->keys[self->count++] = (guarded_key_t){hash, clock_now_ms () + SESSION_GUARD_MS, retry};
}

/*  Returns the guard of the key, or NULL if it has none in force. */
static const guarded_key_t *s_guard (const session_guard_t *self, unsigned database, bytes_t key)
{
    size_t i = self->count > 0 ? s_find (self, s_hash (database, key)) : 0;
    return i < self->count && clock_now_ms () < self->keys[i].until_ms ? &self->keys[i] : NULL;
}

/* ---- commands ---- */

/*  Returns a number that the tries of a script share, or those of a GETSET; otherwise 0. */
static uint64_t s_retry_id (const action_t *action)
{
    if (action->verb->keys == KEYS_COUNTED)
        return hash_bytes (action->words[1]) | 1;
    return action_reads (action) && action_replaces (action, &(bool){false}) ? 2 : 0;
}

static bool s_holds (const job_t *job, unsigned database, bytes_t key)
{
    const guarded_key_t *guard = s_guard (&job->caller->guard, database, key);
    return guard && (guard->retry == 0 || guard->retry != s_retry_id (&job->action));
}

bool session_guard_holds (const job_t *job, const bytes_t *key)
{
    return key && s_holds (job, job->database, *key);
}

/*  These walk the commands of a root job: those of an EXEC, or else the job itself. The first has
 *  no words if it is an EXEC. `database` follows each SELECT. */
static const job_t *s_first (const job_t *root)
{
    return root->action.count == 0 ? TAILQ_FIRST (&root->children) : root;
}

static const job_t *s_next (const job_t *job, unsigned *database)
{
    action_follow_select (&job->action, database);
    return job->parent ? TAILQ_NEXT (job, sibling) : NULL;
}

static void s_note_read (const job_t *job, unsigned database)
{
    session_guard_t *self = &job->caller->guard;
    bool failed = job->root->outcome != OUTCOME_GOOD;
    if (!failed && bytes_begin (buffer_view (&job->action.reply.buffer), bytes_text ("-")))
        return;
    const bytes_t *key;
    for (size_t i = 0; (key = action_key (&job->action, i)); i++) {
        const guarded_key_t *old = s_guard (self, database, *key);
        if (old && job->root->command.failed_by_guard)
            continue; /* Otherwise a MULTI that reads first would never pass. */
        uint64_t retry = old && s_holds (job, database, *key) ? 0 : s_retry_id (&job->action);
        s_remove (self, s_find (self, s_hash (database, *key)));
        if (failed && key_patterns_match (&job->caller->service->patterns, PATTERNS_GUARDED, key))
            s_add (self, s_hash (database, *key), retry);
    }
}

void session_guard_note (const job_t *root)
{
    session_guard_t *self = &root->caller->guard;
    if (root->outcome == OUTCOME_GOOD && (self->count == 0 || root->command.aborted))
        return;
    if (root->admission.dropped ==
        DROPPED_ABANDONED) /* Its client had sent all its writes before. */
        return;
    unsigned database = root->database;
    for (const job_t *job = s_first (root); job; job = s_next (job, &database))
        if (action_reads (&job->action) || job->action.has_read ||
            (job->action.verb->keys == KEYS_COUNTED && root->outcome != OUTCOME_GOOD))
            s_note_read (job, database);
    if (self->count == 0 || clock_now_ms () >= self->keys[self->count - 1].until_ms)
        session_guard_clear (self);
}

bool session_guard_forbids (const job_t *root)
{
    const session_guard_t *self = &root->caller->guard;
    unsigned database = root->database;
    bool deleted = false;
    for (const job_t *job = s_first (root); job && self->count > 0; job = s_next (job, &database)) {
        const action_t *action = &job->action;
        bool renames = action->verb->name && resp_is (action->words[0], "rename") &&
                       action_has_several_keys (action);
        const bytes_t *key;
        for (size_t i = renames; (key = action_key (action, i)); i++)
            if (s_holds (job, database, *key) && (renames || action_replaces (action, &deleted)))
                return true;
    }
    return false;
}
