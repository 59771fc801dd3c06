/*  on_keyspace.c - SCAN, KEYS, DBSIZE and the two flushes, and MEMORY USAGE.
 *
 *  A worker lists a page. Child jobs then delete its keys, or read their types. A listing may show
 *  a key whose delete has not reached each owner, so recently written keys are read in any case.
 *
 *  A flush may outlast its client's patience, and the application then goes on writing. So a flush
 *  whose client has left ends its work, but spares the keys that were written since it began, and
 *  then replies with an error. Only the nodes' clocks tell which keys those are. A flush whose
 *  client waits deletes every key, and does not depend on the clocks.
 */
#include <inttypes.h>
#include <stdio.h>

#include "client/clock.h"
#include "core/hash.h"
#include "core/hlc.h"
#include "core/key/backdating.h"
#include "core/key/context.h"
#include "tools/cli/command.h"
#include "tools/common/redis_layout.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/gateways/redis/batches/batcher.h"
#include "scan_page.h"

constexpr uint64_t FINISH_MS = 5'000; /* for a walk, once the gateway stops */
#define PAGE_COUNT 1000u              /* keys, unless SCAN has a COUNT */
#define LISTINGS_COUNT 256u           /* at a time */
#define CHILDREN_COUNT 64u            /* at a time; each reads a whole key */

enum { SCAN, KEYS, DBSIZE, FLUSHDB, FLUSHALL }; /* variants */

/*  The state of a job. Its `step` is the next key of the page, and its `sum` counts the keys
 *  that a listing has found, or that a flush has spared. */
typedef struct {
    task_t task;
    job_t *job;
    scan_page_t page;
    const bytes_t *type;
    uint64_t asked_us; /* for the present page */
    uint64_t began_ms;
    int64_t offset_ms; /* The cluster's time is at least so far ahead of clock_now_ms. */
} walk_t;

static void s_list (task_t *task, cw_client_t *client)
{
    scan_page_fill (&((walk_t *) task)->page, client);
}

static void s_listed (task_t *task)
{
    walk_t *walk = (walk_t *) task;
    slow_log_note_wait (walk->job, WAIT_READ, walk->asked_us, clock_now_us ());
    if (walk->page.status != CW_OK)
        job_fail (walk->job, job_outcome (walk->page.status, false), walk->page.why);
    job_resume (walk->job);
}

static bool s_next_page (job_t *self, walk_t *walk)
{
    self->step = 0;
    job_await (self);
    walk->asked_us = clock_now_us ();
    walk->task.login = self->caller->login;
    workers_submit (self->caller->service->workers, &walk->task);
    return false;
}

static bool s_read_arguments (action_t *action, scan_options_t *options, uint64_t *cursor)
{
    *options = (scan_options_t){.pattern = bytes_text ("*"), .count = PAGE_COUNT};
    if (action->verb->variant == SCAN)
        return action_read_cursor (action, 1, cursor) && action_read_scan (action, 2, options);
    if (action->verb->variant == KEYS)
        return action_read_pattern (action, 1, &options->pattern);
    return action_check_flush_mode (action, 1);
}

static bool s_begin (job_t *self)
{
    service_t *service = self->caller->service;
    scan_options_t options;
    uint64_t cursor = 0;
    if (service->listings == LISTINGS_COUNT)
        job_fail (self, OUTCOME_AGAIN, "the gateway is busy with too many listings");
    if (self->outcome != OUTCOME_GOOD || !s_read_arguments (&self->action, &options, &cursor))
        return true;
    bool everywhere = self->action.verb->variant == FLUSHALL;
    walk_t *walk = self->verb_state = memory_new (1, sizeof *walk);
    *walk = (walk_t){.task = {.run = s_list, .done = s_listed},
                     .job = self,
                     .type = options.type,
                     .began_ms = clock_now_ms (),
                     .offset_ms = INT64_MIN,
                     .page = {.database = everywhere ? 0 : self->database,
                              .everywhere = everywhere,
                              .pattern = options.pattern,
                              .wanted = (size_t) MIN_OF (options.count, LIMIT_KEYS_COUNT),
                              .partitions = service->cluster.partitions,
                              .cursor = cursor}};
    service->listings++;
    return s_next_page (self, walk);
}

static void s_show (job_t *self, bytes_t key)
{
    self->sum++;
    if (self->action.verb->variant <= KEYS)
        resp_bulk (&self->action.reply, key);
}

/*  Its reply is not empty if the key exists, and has the type of any second argument. */
static void s_probe (action_t *self, key_copy_t *key)
{
    if (key->type != KEY_NONE &&
        (self->count == 2 || resp_is (self->words[2], key_copy_type_name (key->type))))
        resp_null (&self->reply);
}

/*  Returns the cluster's time of the key's last write, or 0 if that is unknown or comes from a
 *  wrong clock. Only the context has the time of an increment. A decided write is backdated there,
 *  but its revision is its time in microseconds. */
static int64_t s_written_ms (const job_t *job, const key_copy_t *key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    context_t context = {0};
    seen_times_t seen;
    if (key->changes > 0) /* An earlier command of this batch has written. */
        return key->now_ms;
    bytes_t stored = redis_layout_key (room, job->database, job->action.words[1]);
    bool opened = context_open (key->read->context, hash_bytes (stored), &context, &seen) == 0;
    context_clear (&context);
    if (!opened || hlc_is_ahead (seen.hlc, (uint64_t) key->now_ms))
        return 0;
    uint64_t dated_ms = seen.hlc >> 16;
    if (key->read->has_revision && !HAS (get_reply, key->read, revision))
        return (int64_t) (dated_ms + BACKDATING_MS);
    return (int64_t) MAX_OF (dated_ms,
                             MIN_OF (key->read->revision / 1000, dated_ms + BACKDATING_MS));
}

/*  Returns true if the flush must leave a key that was written at this time of clock_now_ms. */
static bool s_spares (const walk_t *walk, int64_t written_ms)
{
    const job_t *root = walk->job->root;
    int64_t timeout_ms = root->caller->service->options->timeout_ms;
    int64_t now_ms = (int64_t) clock_now_ms (), began_ms = (int64_t) walk->began_ms;
    if (written_ms > began_ms && now_ms > began_ms + timeout_ms &&
        caller_may_hide_hang_up (root->caller))
        return true;
    /* In a pipeline, the client may have left long before the flush began. */
    return written_ms > MIN_OF (began_ms, (int64_t) root->command.arrived_ms + timeout_ms) &&
           caller_has_left (root->caller);
}

/*  Its reply is not empty if it has spared the key. */
static void s_delete (action_t *self, key_copy_t *key)
{
    const job_t *job = (job_t *) self;
    walk_t *walk = job->parent->verb_state;
    if (key->read->now > 0)
        walk->offset_ms = MAX_OF (walk->offset_ms, key->now_ms - (int64_t) clock_now_ms ());
    if (key->read->now == 0 || !s_spares (walk, s_written_ms (job, key) - walk->offset_ms))
        key_copy_delete (key);
    else if (key->type != KEY_NONE)
        resp_null (&self->reply);
}

/*  Shows a key, or starts a child for it. */
static void s_visit (job_t *self, const walk_t *walk, bytes_t stored)
{
    static const verb_t probing = {.run = s_probe, .class = VERB_READS},
                        deleting = {.run = s_delete};
    bool flushes = self->action.verb->variant >= FLUSHDB;
    bytes_t arguments[2] = {[1] = walk->type ? *walk->type : (bytes_t){0}};
    redis_layout_read_key (stored, &self->caller->database, &arguments[0]);
    if (flushes || walk->type || batcher_knows (self, arguments[0]))
        batcher_start_job (
            job_new_child (self, flushes ? &deleting : &probing, arguments, walk->type ? 2 : 1));
    else
        s_show (self, arguments[0]);
    self->caller->database = self->database;
}

/*  The error is a reply and no outcome, so that the rest of a MULTI still runs. */
static void s_report_spared (job_t *self)
{
    char text[LIMIT_SENTENCE_BYTES];
    snprintf (text, sizeof text,
              "the flush has kept %" PRId64
              " key%s written while it ran, because its client seemed "
              "to have left; send it again on a connection of its own, and wait for the reply",
              self->sum, self->sum == 1 ? " that was" : "s that were");
    resp_error (&self->action.reply, "ERR %s", text);
    command_say ("warning: %s", text);
}

static void s_answer (job_t *self, uint64_t cursor)
{
    uint8_t room[RESP_DIGITS_BYTES];
    int variant = self->action.verb->variant;
    resp_t *reply = &self->action.reply, keys = *reply;
    buffer_init (&reply->buffer, keys.buffer.maximum);
    if (variant == SCAN) {
        resp_array (reply, 2);
        resp_bulk (reply, resp_digits (room, (int64_t) cursor));
    }
    if (variant <= KEYS)
        resp_array (reply, (size_t) self->sum);
    else if (variant == DBSIZE)
        resp_integer (reply, self->sum);
    else if (self->sum > 0)
        s_report_spared (self);
    else
        resp_status (reply, "OK");
    resp_append (reply, &keys);
    buffer_clear (&keys.buffer);
}

static bool s_advance (job_t *self)
{
    walk_t *walk = self->verb_state;
    if (!walk)
        return s_begin (self);
    for (job_t *child = TAILQ_FIRST (&self->children); child; child = TAILQ_NEXT (child, sibling))
        if (child->action.reply.buffer.size > 0)
            s_show (self, child->action.words[1]);
    job_drop_children (self);
    uint64_t ends_ms = self->caller->service->stopping_since_ms;
    if (ends_ms > 0 && clock_now_ms () > ends_ms + FINISH_MS)
        job_fail (self, OUTCOME_AGAIN, "the gateway is stopping");
    bool good = self->outcome == OUTCOME_GOOD && !self->action.reply.buffer.overflowed;
    while (good && self->step < walk->page.count && self->running <= CHILDREN_COUNT)
        s_visit (self, walk, walk->page.keys[self->step++]);
    if (!TAILQ_EMPTY (&self->children))
        return false;
    scan_page_clear (&walk->page);
    if (good && walk->page.cursor != 0 && self->action.verb->variant != SCAN) {
        job_note_many_keys (self->root); /* So no limit on one key's wait ends a long walk. */
        return s_next_page (self, walk);
    }
    if (!good && self->action.verb->flushes && caller_has_left (self->caller))
        command_say ("warning: a flush is incomplete, and its client has left: %s; send it again, "
                     "with a longer time-out in the client",
                     self->why);
    s_answer (self, walk->page.cursor);
    self->caller->service->listings--;
    return true;
}

/*  Replies with the bytes of the key's name, items and counters, without their versions. */
static void s_usage (action_t *self, key_copy_t *key)
{
    int64_t samples = 0;
    bool sampled = self->count == 5 && resp_is (self->words[3], "samples");
    if (sampled && !action_read_integer (self, 4, &samples))
        return;
    size_t bytes = self->words[2].size;
    for (const item_t *item = key->items; item < key->items + key->count; item++)
        bytes += item->name.size + item->value.size + (item->count != 0 ? sizeof item->count : 0);
    if (self->count > 3 && (!sampled || samples < 0))
        resp_error (&self->reply, RESP_SYNTAX);
    else if (key->type == KEY_NONE)
        resp_null (&self->reply);
    else
        resp_integer (&self->reply, (int64_t) bytes);
}

static const verb_t s_memory[] = {
    {"usage", -3, s_usage, .keys = KEYS_SECOND, .needs = NEEDS_ITEMS, .class = VERB_READS},
    {0},
};

#define WALK(kind) .variant = kind, .advance = s_advance, .keys = KEYS_ANY, .stepwise = true

const verb_t on_keyspace[] = {
    {"scan", -2, WALK (SCAN), .class = VERB_READS},
    {"keys", 2, WALK (KEYS), .class = VERB_READS},
    {"dbsize", 1, WALK (DBSIZE), .class = VERB_READS},
    {"flushdb", -1, WALK (FLUSHDB), .flushes = true, .class = VERB_MERGES},
    {"flushall", -1, WALK (FLUSHALL), .flushes = true, .class = VERB_MERGES},
    {"memory", -2, .subcommands = s_memory},
    {0},
};
