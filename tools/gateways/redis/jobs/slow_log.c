/*  slow_log.c - see slow_log.h. */
#include "slow_log.h"

#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#include "client/clock.h"
#include "messages/minmax.h"
#include "job.h"
#include "tools/gateways/shared/listener.h"

#define KEYS_COUNT 8u /* of one entry */
constexpr uint64_t ENTRY_BYTES = (KEYS_COUNT + 4) * (size_t) LIMIT_KEY_BYTES;
#define SHOWN_COUNT 10 /* by a SLOWLOG GET without a count */
#define METRIC "cartwheel_redis_command_duration_seconds"

static const uint64_t s_bounds_us[SLOW_LOG_BUCKETS_COUNT] = {
    100,   200,    500,    1000,   2000,    5000,    10000,   20000,
    50000, 100000, 200000, 500000, 1000000, 2000000, 5000000,
};

/* ---- entries ---- */

void slow_log_note_wait (job_t *job, wait_t wait, uint64_t from_us, uint64_t until_us)
{
    waits_t *waits = &job->root->command.waits;
    waits->us[wait] += until_us - MIN_OF (MAX_OF (from_us, waits->until_us), until_us);
    waits->until_us = MAX_OF (waits->until_us, until_us);
}

void slow_log_note_request (job_t *job, bool defeated)
{
    job->root->command.waits.requests++;
    job->root->command.waits.defeats += defeated;
}

typedef struct {
    bytes_t items[2 + KEYS_COUNT];
    size_t count;
    size_t first_key; /* its place among the items */
    size_t hidden;    /* arguments that are left out */
} shown_t;

static void s_show_keys (shown_t *self, const action_t *action)
{
    const bytes_t *key;
    self->hidden += action->count - (action->count > 0);
    for (size_t i = 0; self->count < self->first_key + KEYS_COUNT && (key = action_key (action, i));
         i++) {
        if (self->count == self->first_key || !bytes_equal (self->items[self->count - 1], *key))
            self->items[self->count++] = bytes_lend (*key);
        self->hidden--;
    }
}

static shown_t s_show (const job_t *job)
{
    const action_t *action = &job->action;
    bool exec = action->count == 0;
    shown_t self = {{exec ? bytes_text ("EXEC") : bytes_lend (action->words[0])}, .count = 1};
    bool subcommand = action->count > 1 && action->verb->name &&
                      !resp_is (action->words[0], action->verb->name) &&
                      resp_is (action->words[1], action->verb->name);
    if (subcommand)
        self.items[self.count++] = bytes_lend (action->words[1]);
    self.first_key = self.count;
    s_show_keys (&self, action);
    self.hidden -= subcommand;
    for (const job_t *child = TAILQ_FIRST (&job->children); exec && child;
         child = TAILQ_NEXT (child, sibling))
        if (child->action.words[0].size > 0) /* The guard of a WATCH has no name. */
            s_show_keys (&self, &child->action);
    return self;
}

static void s_write_waits (resp_t *entry, const job_t *job, uint64_t took_us)
{
    const waits_t *waits = &job->command.waits;
    const uint64_t *us = waits->us;
    uint64_t queue_us = took_us - MIN_OF (took_us, us[WAIT_READ] + us[WAIT_WRITE] + us[WAIT_RUN]);
    char text[LIMIT_SENTENCE_BYTES];
    snprintf (text, sizeof text,
              "(queue %.1f ms, read %.1f ms, run %.1f ms, write %.1f ms; requests %u, defeats %u, "
              "database %u)",
              (double) queue_us / 1e3, (double) us[WAIT_READ] / 1e3, (double) us[WAIT_RUN] / 1e3,
              (double) us[WAIT_WRITE] / 1e3, waits->requests, waits->defeats, job->database);
    resp_text (entry, text);
}

static void s_write_address (resp_t *entry, int socket)
{
    char text[LISTENER_PEER_BYTES];
    listener_write_peer (socket, text);
    resp_text (entry, text);
}

static bytes_t s_write_entry (const job_t *job, int64_t id, uint64_t took_us)
{
    shown_t shown = s_show (job);
    char more[64];
    resp_t entry = {.buffer.maximum = ENTRY_BYTES};
    resp_array (&entry, 6);
    resp_integer (&entry, id);
    resp_integer (&entry, time (NULL));
    resp_integer (&entry, (int64_t) took_us);
    resp_array (&entry, shown.count + (shown.hidden > 0) + 1);
    for (size_t i = 0; i < shown.count; i++)
        resp_bulk (&entry, shown.items[i]);
    snprintf (more, sizeof more, "... (%zu more arguments)", shown.hidden);
    if (shown.hidden > 0)
        resp_text (&entry, more);
    s_write_waits (&entry, job, took_us);
    s_write_address (&entry, job->caller->socket);
    resp_bulk (&entry, job->caller->name);
    return buffer_take (&entry.buffer);
}

static void s_drop (slow_log_t *self, size_t at)
{
    bytes_clear (&self->entries[at].reply);
    memmove (self->entries + at, self->entries + at + 1,
             (--self->count - at) * sizeof *self->entries);
}

void slow_log_note_end (const job_t *job)
{
    slow_log_t *self = &job->caller->service->slow_log;
    const login_t *login = job->caller->login;
    const verb_t *verb = job->action.verb;
    uint64_t took_us = clock_now_us () - job->command.began_us;
    /* The words of an unknown command are not checked, and may be a value. */
    if (self->min_us == 0 || took_us < self->min_us || !(verb->name || verb->run))
        return;
    if (self->count == SLOW_LOG_COUNT)
        s_drop (self, 0);
    slow_entry_t *entry = &self->entries[self->count++];
    *entry =
        (slow_entry_t){s_write_entry (job, self->next_id++, took_us), .has_token = login != NULL};
    if (login)
        memcpy (entry->token, login->token.own.public_key, sizeof entry->token);
}

void slow_log_clear (slow_log_t *self)
{
    while (self->count > 0)
        s_drop (self, self->count - 1);
}

/* ---- SLOWLOG ---- */

/*  The password shows the entries of tokens too, if the gateway's credentials cover all keys. */
static bool s_may_see (const caller_t *caller, const slow_entry_t *entry)
{
    const cluster_facts_t *cluster = &caller->service->cluster;
    if (!caller->login)
        return !entry->has_token || (cluster->n > 0 && cluster->pong.prefixes.count == 0);
    return entry->has_token &&
           memcmp (entry->token, caller->login->token.own.public_key, sizeof entry->token) == 0;
}

static size_t s_count_visible (const caller_t *caller)
{
    const slow_log_t *self = &caller->service->slow_log;
    size_t count = 0;
    for (size_t i = 0; i < self->count; i++)
        count += s_may_see (caller, &self->entries[i]);
    return count;
}

static bool s_get (job_t *job)
{
    const slow_log_t *self = &job->caller->service->slow_log;
    action_t *action = &job->action;
    int64_t wanted = SHOWN_COUNT;
    if (action->count > 3)
        return !resp_error (&action->reply, RESP_ARITY, "slowlog|get");
    if (action->count == 3 && (!resp_read_integer (action->words[2], &wanted) || wanted < -1))
        return !resp_error (&action->reply, "ERR count should be greater than or equal to -1");
    size_t left = s_count_visible (job->caller);
    left = wanted >= 0 && wanted < (int64_t) left ? (size_t) wanted : left;
    resp_array (&action->reply, left);
    for (size_t i = self->count; left > 0; i--) {
        const slow_entry_t *entry = &self->entries[i - 1];
        if (!s_may_see (job->caller, entry))
            continue;
        buffer_append (&action->reply.buffer, entry->reply.data, entry->reply.size);
        left--;
    }
    return true;
}

static bool s_length (job_t *job)
{
    resp_integer (&job->action.reply, (int64_t) s_count_visible (job->caller));
    return true;
}

static bool s_reset (job_t *job)
{
    slow_log_t *self = &job->caller->service->slow_log;
    for (size_t i = self->count; i-- > 0;)
        if (s_may_see (job->caller, &self->entries[i]))
            s_drop (self, i);
    resp_status (&job->action.reply, "OK");
    return true;
}

const verb_t slow_log_verbs[] = {
    {"get", -2, .advance = s_get, .keys = KEYS_NONE},
    {"len", 2, .advance = s_length, .keys = KEYS_NONE},
    {"reset", 2, .advance = s_reset, .keys = KEYS_NONE},
    {0},
};

/* ---- the histogram ---- */

void slow_log_count (slow_log_t *self, uint64_t took_us)
{
    for (size_t i = 0; i < SLOW_LOG_BUCKETS_COUNT; i++)
        if (took_us <= s_bounds_us[i]) {
            self->buckets[i]++;
            return;
        }
}

void slow_log_write_histogram (const slow_log_t *self, uint64_t count, uint64_t sum_us,
                               buffer_t *text)
{
    uint64_t below = 0;
    buffer_print (text, "# HELP " METRIC " Histogram of the commands' latency.\n");
    buffer_print (text, "# TYPE " METRIC " histogram\n");
    for (size_t i = 0; i < SLOW_LOG_BUCKETS_COUNT; i++) {
        below += self->buckets[i];
        buffer_print (text, METRIC "_bucket{le=\"%g\"} %" PRIu64 "\n",
                      (double) s_bounds_us[i] / 1e6, below);
    }
    buffer_print (text, METRIC "_bucket{le=\"+Inf\"} %" PRIu64 "\n", count);
    buffer_print (text, METRIC "_sum %.15g\n", (double) sum_us / 1e6);
    buffer_print (text, METRIC "_count %" PRIu64 "\n", count);
}
