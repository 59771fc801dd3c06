/*  event_sentence.c - see event_sentence.h. */
#include "event_sentence.h"

#include <stdlib.h>
#include <string.h>

#include "event_text.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define NAMED_NODES_COUNT 3u /* More nodes are only counted. */

static char *s_member (json_t *event)
{
    static const char *const phrases[][2] = {
        {"joining", "is joining the cluster"},       {"up", "is a member of the cluster"},
        {"leaving", "is leaving the cluster"},       {"left", "has left the cluster"},
        {"removed", "was removed from the cluster"},
    };
    const char *member = event_field (event, "member"), *state = event_field (event, "state");
    for (size_t i = 0; i < sizeof phrases / sizeof *phrases; i++)
        if (!strcmp (state, phrases[i][0]))
            return print_format ("%s %s", member, phrases[i][1]);
    return print_format ("%s is %s", member, state);
}

/*  A newer node may publish a topic that this program does not know. */
static char *s_unknown (json_t *event)
{
    json_auto_t *fields = json_copy (event);
    json_object_del (fields, "node");
    json_object_del (fields, "time");
    json_object_del (fields, "topic");
    AUTO_FREE char *text = json_dumps (fields, JSON_COMPACT);
    return print_format ("%s %s", event_field (event, "topic"), text ? text : "?");
}

char *event_sentence (json_t *event, bool was_down)
{
    const char *topic = event_field (event, "topic"), *level = event_field (event, "level");
    const char *message = event_field (event, "message");
    if (!strcmp (topic, "member"))
        return s_member (event);
    if (!strcmp (topic, "peer")) {
        bool reachable = json_is_true (json_object_get (event, "reachable"));
        const char *good = was_down ? "back" : "reachable";
        return print_format ("%s is %s", event_field (event, "peer"), reachable ? good : "down");
    }
    if (!strcmp (topic, "transfer"))
        return print_format ("the transfer of slots to %s has begun", event_field (event, "to"));
    if (!strcmp (topic, "store"))
        return print_format ("%s: %s", event_field (event, "event"), message);
    if (!strcmp (topic, "slow") && json_object_get (event, "op"))
        return print_format ("a slow %s took %ju ms. %s", event_field (event, "op"),
                             (uintmax_t) event_number (event, "took") / 1000, message);
    if (!strcmp (topic, "slow"))
        return memory_string (message);
    if (strcmp (topic, "log") != 0)
        return s_unknown (event);
    return strcmp (level, "notice") ? print_format ("%s: %s", level, message)
                                    : memory_string (message);
}

/* ---- figures ---- */

static uint64_t s_writes (json_t *stats)
{
    return event_number (stats, "puts") + event_number (stats, "deletes") +
           event_number (stats, "adds");
}

static uint64_t s_errors (json_t *stats)
{
    json_t *errors = json_object_get (stats, "errors"), *value;
    const char *status;
    uint64_t sum = 0;
    json_object_foreach (errors, status, value)
    {
        sum += event_number (errors, status);
    }
    return sum;
}

/*  An interval without requests has no latency. */
static char *s_latency (json_t *stats, const char *name)
{
    uint64_t latency_us = event_number (stats, name);
    return latency_us
               ? print_format ("%.*f ms", latency_us < 1000 ? 2 : 1, (double) latency_us / 1e3)
               : memory_string ("-");
}

/*  Empty without an earlier event, and after a restart, which sets the counters to 0. */
static char *s_rates (json_t *event, json_t *before)
{
    uint64_t time_ms = event_number (event, "time"), before_ms = event_number (before, "time");
    uint64_t reads = event_number (event, "gets"), reads_before = event_number (before, "gets");
    if (!before || time_ms <= before_ms || reads < reads_before ||
        s_writes (event) < s_writes (before))
        return memory_string ("");
    double seconds = (double) (time_ms - before_ms) / 1e3;
    char *text =
        print_format ("%.0f reads/s, %.0f writes/s, ", (double) (reads - reads_before) / seconds,
                      (double) (s_writes (event) - s_writes (before)) / seconds);
    if (s_errors (event) <= s_errors (before))
        return text;
    AUTO_FREE char *errors = print_count (s_errors (event) - s_errors (before), "error");
    print_append (&text, "%s, ", errors);
    return text;
}

char *event_sentence_stats (json_t *event, json_t *before)
{
    AUTO_FREE char *get = s_latency (event, "get_p999"), *put = s_latency (event, "put_p999");
    AUTO_FREE char *keys = print_count (event_number (event, "keys"), "key");
    AUTO_FREE char *hints = print_count (event_number (event, "hints"), "hint");
    char *text = s_rates (event, before);
    print_append (&text, "p99.9 get %s, put %s, %s, %s", get, put, keys, hints);
    return text;
}

/* ---- sums ---- */

char *event_sentence_waiting (uint64_t hints)
{
    AUTO_FREE char *count = print_count (hints, "hint");
    return print_format ("%s %s waiting for delivery", count, hints == 1 ? "is" : "are");
}

char *event_sentence_delivered (json_t *event, uint64_t hints, uint64_t left)
{
    char *text = print_count (hints, "hint");
    print_append (&text, " delivered to %s", event_field (event, "peer"));
    if (left)
        print_append (&text, ", %ju still waiting", (uintmax_t) left);
    return text;
}

char *event_sentence_repaired (json_t *event, uint64_t keys)
{
    bool by_read = !strcmp (event_field (event, "kind"), "read");
    AUTO_FREE char *count = print_count (keys, "key");
    return print_format ("%s repaired with %s by %s", count, event_field (event, "peer"),
                         by_read ? "read repair" : "anti-entropy");
}

char *event_sentence_transferred (json_t *event, json_t *sources, slot_counts_t slots, bool ends)
{
    char *text = print_count (slots.finished, "slot");
    print_append (&text, " transferred to %s", event_field (event, "to"));
    if (json_object_size (sources) > 0) {
        AUTO_FREE char *names = event_sentence_nodes (sources);
        print_append (&text, " from %s", names);
    }
    if (!ends)
        print_append (&text, " so far");
    if (slots.aborted)
        print_append (&text, ", %ju aborted", (uintmax_t) slots.aborted);
    if (slots.unfinished)
        print_append (&text, ", %ju not finished", (uintmax_t) slots.unfinished);
    return text;
}

static int s_by_name (const void *left, const void *right)
{
    return strcmp (*(const char *const *) left, *(const char *const *) right);
}

char *event_sentence_nodes (json_t *nodes)
{
    if (json_object_size (nodes) > NAMED_NODES_COUNT)
        return print_count (json_object_size (nodes), "node");
    const char *names[NAMED_NODES_COUNT], *name;
    size_t count = 0;
    json_t *value;
    json_object_foreach (nodes, name, value)
    {
        names[count++] = name;
    }
    qsort (names, count, sizeof *names, s_by_name);
    char *text = memory_string ("");
    for (size_t i = 0; i < count; i++)
        print_append (&text, "%s%s", i ? ", " : "", names[i]);
    return text;
}
