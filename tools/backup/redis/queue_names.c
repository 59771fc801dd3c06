/*  queue_names.c - see queue_names.h. A *part* of a name ends with a colon, or with the name. */
#include "queue_names.h"

#include <ctype.h>
#include <string.h>

#include "messages/minmax.h"

static const char *const s_stem_alone[] = {"", NULL};
static const char *const s_sidekiq[] = {"queue:",    "queues", "schedule", "retry", "dead",
                                        "processes", "stat:",  "j|",       "h|",    NULL};
static const char *const s_celery[] = {"_kombu.", "celery", "celery-", "unacked", "unacked_", NULL};
static const char *const s_job_sets[] = {"schedule", "retry", "dead", NULL}; /* of Sidekiq */
/*  No application chooses such names by chance. */
static const char *const s_proofs[] = {
    "_kombu.binding.", "resque:", "asynq:", "dramatiq:", "rq:queues", "rq:job:", NULL};

static const char *const s_libraries[] = {
    "bull:", "{bull}:", "bq:", "rq:", "resque:", "asynq:", "dramatiq:", NULL};
/*  A list or a stream with such a part, or with such a last part, is probably a queue. */
static const char *const s_words[] = {"queue", "job", "task", NULL};
static const char *const s_states[] = {"wait",    "waiting",    "active",  "paused",
                                       "pending", "ready",      "events",  "todo",
                                       "failed",  "processing", "delayed", NULL};

static bool s_is_among (bytes_t part, const char *const *texts)
{
    while (*texts && !bytes_equal (part, bytes_text (*texts)))
        texts++;
    return *texts != NULL;
}

static bool s_has_word (bytes_t part)
{
    for (const char *const *word = s_words; *word; word++)
        if (memmem (part.data, part.size, *word, strlen (*word)))
            return true;
    return false;
}

static bool s_has_digit (bytes_t text)
{
    for (size_t i = 0; i < text.size; i++)
        if (isdigit (text.data[i]))
            return true;
    return false;
}

static bool s_holds_sidekiq_jobs (const redis_key_t *key)
{
    static const char id[] = "\"jid\":";
    if (key->kind != REDIS_TYPE_ZSET || key->entries.count == 0)
        return false;
    bytes_t member = key->entries.items[0].field;
    return memmem (member.data, member.size, id, strlen (id)) != NULL;
}

static queue_names_t s_judge_part (const redis_key_t *key, bytes_t before, bytes_t part)
{
    bytes_t through = bytes_view (before.data, before.size + part.size);
    bool is_set = key->kind == REDIS_TYPE_SET;
    bool is_list = key->kind == REDIS_TYPE_LIST || key->kind == REDIS_TYPE_STREAM;
    if (before.size == 0 && s_is_among (part, s_libraries))
        return (queue_names_t){through, s_stem_alone, true};
    if (is_set && bytes_begin (part, bytes_text ("_kombu.binding.")))
        return (queue_names_t){before, s_celery, true};
    if (s_is_among (part, s_job_sets) && s_holds_sidekiq_jobs (key))
        return (queue_names_t){before, s_sidekiq, true};
    if (s_has_digit (before)) /* as in user:17:tasks, which is no queue of workers */
        return (queue_names_t){0};
    if (is_set && bytes_equal (part, bytes_text ("queues")))
        return (queue_names_t){before, s_sidekiq, true};
    if (is_list && bytes_equal (part, bytes_text ("queue:")))
        return (queue_names_t){before, s_sidekiq, false};
    if (is_list && s_has_word (part))
        return (queue_names_t){through, s_stem_alone, false};
    if (is_list && before.size > 0 && s_is_among (part, s_states))
        return (queue_names_t){before, s_stem_alone, false};
    return (queue_names_t){0};
}

queue_names_t queue_names_find (const redis_key_t *key)
{
    queue_names_t found = {0};
    size_t size = MIN_OF (key->name.size, LIMIT_KEY_BYTES);
    for (size_t at = 0; at < size && !found.endings;) {
        const uint8_t *colon = memchr (key->name.data + at, ':', size - at);
        size_t end = colon ? (size_t) (colon - key->name.data) + 1 : size;
        found = s_judge_part (key, bytes_view (key->name.data, at),
                              bytes_view (key->name.data + at, end - at));
        at = end;
    }
    return found;
}

bool queue_names_is_proof (const redis_key_t *key)
{
    for (const char *const *proof = s_proofs; *proof; proof++)
        if (key->entries.count > 0 && bytes_begin (key->name, bytes_text (*proof)))
            return true;
    return s_holds_sidekiq_jobs (key) && queue_names_find (key).certain;
}
