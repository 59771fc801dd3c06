/*  session_guard.c - see session_guard.h. */
#include "session_guard.h"

#include <stdlib.h>

#include "client/clock.h"
#include "core/hash.h"
#include "job.h"
#include "key_patterns.h"
#include "messages/memory.h"

typedef struct guarded_key {
    uint64_t hash; /* of its database and name */
    uint64_t until_ms;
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

static void s_add (session_guard_t *self, uint64_t hash)
{
    if (self->count == SESSION_GUARD_KEYS_COUNT)
        s_remove (self, 0);
    self->keys = memory_resize (self->keys, self->count + 1, sizeof *self->keys);
    self->keys[self->count++] = (guarded_key_t){hash, clock_now_ms () + SESSION_GUARD_MS};
}

static bool s_holds (const session_guard_t *self, unsigned database, const bytes_t *key)
{
    size_t i = key && self->count > 0 ? s_find (self, s_hash (database, *key)) : self->count;
    return i < self->count && clock_now_ms () < self->keys[i].until_ms;
}

bool session_guard_holds (const job_t *job, const bytes_t *key)
{
    return s_holds (&job->caller->guard, job->database, key);
}

/* ---- commands ---- */

static bool s_is (const action_t *action, const char *name)
{
    return action->verb->name && strcmp (action->verb->name, name) == 0;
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
    /* The guard's own refusal does not prolong it, or a MULTI that reads first would never pass. */
    bool held = failed && job->root->why && strcmp (job->root->why, SESSION_GUARD_REFUSAL) == 0;
    const bytes_t *key;
    for (size_t i = 0; (key = action_key (&job->action, i)); i++) {
        if (held && s_holds (self, database, key))
            continue;
        s_remove (self, s_find (self, s_hash (database, *key)));
        if (failed && key_patterns_match (&job->caller->service->patterns, PATTERNS_SESSIONS, key))
            s_add (self, s_hash (database, *key));
    }
}

void session_guard_note (const job_t *root)
{
    session_guard_t *self = &root->caller->guard;
    if (root->outcome == OUTCOME_GOOD && (self->count == 0 || root->aborted))
        return;
    unsigned database = root->database;
    for (const job_t *job = s_first (root); job; job = s_next (job, &database))
        if (job->action.verb->class == VERB_READS || s_is (&job->action, "getex") ||
            s_is (&job->action, "getdel"))
            s_note_read (job, database);
    if (self->count == 0 || clock_now_ms () >= self->keys[self->count - 1].until_ms)
        session_guard_clear (self);
}

bool session_guard_forbids (const job_t *root)
{
    const session_guard_t *self = &root->caller->guard;
    unsigned database = root->database;
    bool deleted = false; /* A MULTI replaces a hash by DEL and HSET. */
    for (const job_t *job = s_first (root); job && self->count > 0; job = s_next (job, &database)) {
        const action_t *action = &job->action;
        bool deletes = s_is (action, "del") || s_is (action, "unlink");
        bool renames = s_is (action, "rename") && action_has_several_keys (action);
        bool replaces = renames || action_replaces (action) || (deleted && action->verb->creates);
        const bytes_t *key;
        for (size_t i = renames; (deletes || replaces) && (key = action_key (action, i)); i++) {
            bool holds = s_holds (self, database, key);
            deleted |= holds;
            if (holds && replaces)
                return true;
        }
    }
    return false;
}
