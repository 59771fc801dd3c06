/*  watched_key.c - see watched_key.h. */
#include "watched_key.h"

#include "job.h"
#include "messages/memory.h"

bool watched_key_is (const watched_key_t *self, unsigned database, bytes_t name)
{
    return self->name.size > 0 && self->database == database && bytes_equal (self->name, name);
}

void watched_key_clear (watched_key_t *self)
{
    bytes_clear (&self->name);
    self->has_tag = false;
}

static void s_compare (action_t *action, key_copy_t *key)
{
    job_set_aborted ((job_t *) action,
                     key->changes > 0 || !bytes_equal (key->read->tag, action->words[2]));
}

static bool s_enter_database (job_t *job)
{
    job_set_database (job, (unsigned) job->step);
    return true;
}

void watched_key_guard (const watched_key_t *self, job_t *exec, bool last)
{
    static const verb_t comparing[] = {
        {.run = s_compare, .prepare = s_enter_database, .needs = NEEDS_HEAD},
        {.run = s_compare, .prepare = s_enter_database, .needs = NEEDS_HEAD, .stepwise = true}};
    size_t size = self->name.size;
    uint8_t *copy = memory_new (1, size + sizeof self->tag);
    const bytes_t arguments[] = {
        bytes_view (memcpy (copy, self->name.data, size), size),
        bytes_view (memcpy (copy + size, self->tag, sizeof self->tag), sizeof self->tag)};
    job_t *guard = job_new_child (exec, &comparing[last], arguments, 2);
    guard->verb_state = copy;
    guard->step = self->database;
    job_isolate (exec, ISOLATION_WATCHED);
    if (last) {
        job_make_exclusive (exec);
        return;
    }
    TAILQ_REMOVE (&exec->children, guard, sibling);
    TAILQ_INSERT_HEAD (&exec->children, guard, sibling);
}

static bool s_prepare (job_t *job)
{
    watched_key_t *self = &job->caller->watched;
    action_t *action = &job->action;
    bytes_t name = action->words[1];
    bool single = !self->has_tag || watched_key_is (self, job->database, name);
    for (size_t i = 2; i < action->count; i++)
        single = single && bytes_equal (action->words[i], name);
    if (!single)
        return resp_error (&action->reply, RESP_REFUSED "a connection can WATCH only one key; keep "
                                                        "the data in the fields of one hash");
    if (self->has_tag) { /* A repeated WATCH keeps the tag of the first one. */
        resp_status (&action->reply, "OK");
        return false;
    }
    watched_key_clear (self);
    *self = (watched_key_t){bytes_copy (name.data, name.size), .database = job->database};
    job_isolate (job, ISOLATION_DECIDED);
    return true;
}

static void s_watch (action_t *action, key_copy_t *key)
{
    watched_key_t *self = &((job_t *) action)->caller->watched;
    self->has_tag = key->read->tag.size == sizeof self->tag;
    if (self->has_tag)
        memcpy (self->tag, key->read->tag.data, sizeof self->tag);
    resp_status (&action->reply, "OK");
}

static bool s_unwatch (job_t *job)
{
    watched_key_clear (&job->caller->watched);
    resp_status (&job->action.reply, "OK");
    return true;
}

const verb_t watched_key_verbs[] = {
    {"watch", -2, s_watch, .prepare = s_prepare, .keys = KEYS_EACH, .takes_tag = true,
     .needs = NEEDS_HEAD},
    {"unwatch", 1, .advance = s_unwatch, .keys = KEYS_NONE},
    {0},
};
