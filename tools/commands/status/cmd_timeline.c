/*  cmd_timeline.c - `cartwheel timeline [--since TIME] [TOPIC ...]`: past events of all nodes.
 *
 *  Each member returns the monitor events that it has kept, and they are merged by time. A member
 *  that does not reply is named on standard error.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cli/broadcast.h"
#include "tools/cli/command.h"
#include "event_text.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"

constexpr int64_t FOLD_MS = 60'000; /* after this gap, the next slot starts a new line */

typedef struct {
    json_int_t time_ms;
    size_t order; /* of arrival; keeps a node's simultaneous events in order */
    json_t *event;
    json_t *fold; /* folded events: `slots`, and `first` and `last` in ms; or NULL */
    bool hidden;
} entry_t;

typedef struct {
    const options_t *options;
    entry_t *entries;
    size_t count;
    json_t *missing; /* names of members that did not answer */
} timeline_t;

static void s_clear (timeline_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        json_decref (self->entries[i].event);
        json_decref (self->entries[i].fold);
    }
    free (self->entries);
    json_decref (self->missing);
}

/*  Whether to show the topic. `stats` has forty fields, so text output has it only on request. */
static bool s_wanted (const options_t *options, const char *topic)
{
    for (size_t i = 0; i < options->count; i++)
        if (!strcmp (topic, options->arguments[i]))
            return true;
    return options->count == 0 && (options->json || strcmp (topic, "stats") != 0);
}

static void s_add (timeline_t *self, json_t *events)
{
    size_t index;
    json_t *event;
    json_array_foreach (events, index, event)
    {
        const char *topic = json_string_value (json_object_get (event, "topic"));
        if (!topic || !s_wanted (self->options, topic))
            continue;
        self->entries = memory_grow (self->entries, self->count, sizeof *self->entries);
        self->entries[self->count] =
            (entry_t){.time_ms = json_integer_value (json_object_get (event, "time")),
                      .order = self->count,
                      .event = json_incref (event)};
        self->count++;
    }
}

static void s_take (timeline_t *self, const callee_t *member)
{
    const contact_t *contact = &member->contact;
    AUTO_FREE char *name = print_text (bytes_text (member->name), true);
    json_auto_t *events = member->answered ? print_json (contact->answer.events.events) : NULL;
    if (!member->answered) {
        command_say ("cannot get the events of %s: %s", name,
                     contact->client ? cw_error (contact->client)
                                     : "its client endpoint is invalid");
        json_array_append_new (self->missing, json_string (name));
    } else if (json_array_size (events) == LIMIT_KEYS_COUNT)
        command_say ("%s has more than %u events in that time; only the newest are shown", name,
                     LIMIT_KEYS_COUNT);
    s_add (self, events);
}

/*  Collects the members' events. A node dates events by its own clock, so an age in `since` is
 *  subtracted from the time in that node's `stats`. */
static command_exit_t s_ask (timeline_t *self, const status_reply_t *view, const char *since)
{
    AUTO (broadcast_clear) broadcast_t all = {.options = self->options};
    broadcast_update (&all, view, true);
    if (since)
        broadcast_run (&all, "stats", (uint32_t) self->options->timeout_ms);
    for (size_t i = 0; i < all.count; i++) {
        callee_t *member = all.members[i];
        uint64_t now_ms = member->contact.answer.stats.time, since_ms = 0;
        if (since)
            event_time (since, member->answered ? now_ms : timestamp_now_ms (), &since_ms);
        GIVE_ADMIN (&member->request, since, since_ms);
        GIVE (request, &member->request, limit, LIMIT_KEYS_COUNT);
        member->skipped = false;
    }
    broadcast_run (&all, "events", (uint32_t) self->options->timeout_ms);
    const cw_client_t *refuser = broadcast_refuser (&all);
    if (refuser)
        return command_fail (refuser, CW_FORBIDDEN);
    for (size_t i = 0; i < all.count; i++)
        s_take (self, all.members[i]);
    return COMMAND_DONE;
}

static int s_by_time (const void *left, const void *right)
{
    const entry_t *a = left, *b = right;
    if (a->time_ms != b->time_ms)
        return a->time_ms < b->time_ms ? -1 : 1;
    return (a->order > b->order) - (a->order < b->order);
}

/* ---- text output, without repetitions ---- */

/*  The log line that accompanies the event, after the node's name, or NULL. The caller frees it. */
static char *s_said (json_t *event)
{
    AUTO_FREE char *words = event_log_words (event);
    return words ? print_format ("%s %s", event_field (event, "node"), words) : NULL;
}

/*  Drops log lines that repeat an event of another topic. */
static void s_drop_repeated (timeline_t *self)
{
    json_auto_t *said = json_object ();
    for (size_t i = 0; i < self->count; i++) {
        AUTO_FREE char *words = s_said (self->entries[i].event);
        if (words)
            json_object_set_new (said, words, json_true ());
    }
    for (size_t i = 0; i < self->count; i++) {
        json_t *event = self->entries[i].event;
        AUTO_FREE char *words =
            print_format ("%s %s", event_field (event, "node"), event_field (event, "message"));
        self->entries[i].hidden =
            !strcmp (event_field (event, "topic"), "log") && json_object_get (said, words);
    }
}

/*  Folds the transfers of one direction and phase into a single line, since slots move by the
 *  hundred. The line stands at the first one's place, and has their number and duration. */
static void s_fold_transfers (timeline_t *self)
{
    json_auto_t *folds = json_object (); /* the open line of each direction and phase */
    for (size_t i = 0; i < self->count; i++) {
        entry_t *entry = &self->entries[i];
        json_t *event = entry->event;
        if (strcmp (event_field (event, "topic"), "transfer") != 0)
            continue;
        AUTO_FREE char *way =
            print_format ("%s %s %s %s", event_field (event, "node"), event_field (event, "phase"),
                          event_field (event, "from"), event_field (event, "to"));
        AUTO_FREE char *slot =
            print_format ("%" JSON_INTEGER_FORMAT " %" JSON_INTEGER_FORMAT,
                          json_integer_value (json_object_get (event, "partition")),
                          json_integer_value (json_object_get (event, "slot")));
        json_t *fold = json_object_get (folds, way);
        entry->hidden =
            fold && entry->time_ms - json_integer_value (json_object_get (fold, "last")) <= FOLD_MS;
        if (!entry->hidden) {
            fold = json_pack ("{s:I,s:{}}", "first", entry->time_ms, "slots");
            json_object_set_new (folds, way, fold);
            entry->fold = json_incref (fold);
        }
        json_object_set_new (fold, "last", json_integer (entry->time_ms));
        json_object_set_new (json_object_get (fold, "slots"), slot, json_true ());
    }
}

/*  Prints an event, or a line of folded events. */
static void s_print_entry (const entry_t *entry)
{
    json_t *slots = json_object_get (entry->fold, "slots");
    if (json_object_size (slots) < 2) {
        event_print (entry->event);
        return;
    }
    json_auto_t *line = json_copy (entry->event);
    json_int_t first = json_integer_value (json_object_get (entry->fold, "first"));
    json_int_t last = json_integer_value (json_object_get (entry->fold, "last"));
    static const char *const single[] = {"partition", "slot", "done", "total"};
    for (size_t i = 0; i < sizeof single / sizeof *single; i++)
        json_object_del (line, single[i]);
    json_object_set_new (line, "slots", json_integer ((json_int_t) json_object_size (slots)));
    json_object_set_new (line, "seconds", json_real ((double) (last - first) / 1e3));
    event_print (line);
}

static void s_print (timeline_t *self)
{
    if (self->count)
        qsort (self->entries, self->count, sizeof *self->entries, s_by_time);
    if (!self->options->json && self->options->count == 0) {
        s_drop_repeated (self);
        s_fold_transfers (self);
    }
    json_auto_t *events = json_array ();
    for (size_t i = 0; i < self->count; i++)
        if (self->options->json)
            json_array_append (events, self->entries[i].event);
        else if (!self->entries[i].hidden)
            s_print_entry (&self->entries[i]);
    if (self->options->json)
        print_json_line (json_pack ("{s:O,s:O}", "events", events, "missing", self->missing),
                         stdout, 2);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    if (!event_topics (options))
        return COMMAND_USAGE;
    const char *since = options_text (options, "--since");
    if (!event_since (options, &(uint64_t){0}))
        return COMMAND_USAGE;
    for (size_t i = 0; i < options->count; i++)
        if (!strcmp (options->arguments[i], "slow")) {
            command_say ("the timeline keeps no slow requests; use `cartwheel slow`");
            return COMMAND_USAGE;
        }
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    if (result != COMMAND_DONE)
        return result;
    AUTO (s_clear) timeline_t self = {.options = options, .missing = json_array ()};
    result = s_ask (&self, &answer.status, since);
    if (result == COMMAND_DONE)
        s_print (&self);
    return result;
}

static const option_t s_options[] = {
    {"--since", "TIME", .help = "show only what happened since TIME: " EVENT_TIME_HELP},
    {0},
};

const command_t command_timeline = {
    .name = "timeline",
    .synopsis = "[TOPIC ...]",
    .summary = "Show recent events of all nodes in time order",
    .help = "Each node keeps its last few thousand events on disk, for reviewing incidents. Times "
            "come from each node's own clock. Nodes that do not answer are "
            "reported on standard error.\n\n"
            "The topics are those of `cartwheel monitor`, except slow. By default all but stats "
            "are shown, and related events are combined into one line.",
    .example = "  cartwheel timeline --since 10m member peer log\n",
    .options = s_options,
    .completions = "stats member peer transfer handoff repair store log",
    .completes_all = true,
    .max_arguments = 64,
    .json = true,
    .run = s_run,
};
