/*  event_text.c - see event_text.h. */
#include "event_text.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "tools/cli/command.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"

static bool s_is_topic (const char *word)
{
    static const char *const topics[] = {"stats",  "member", "peer", "transfer", "handoff",
                                         "repair", "store",  "log",  "slow",     NULL};
    for (const char *const *topic = topics; *topic; topic++)
        if (!strcmp (*topic, word))
            return true;
    return false;
}

bool event_topics (const options_t *options)
{
    for (size_t i = 0; i < options->count; i++) {
        if (s_is_topic (options->arguments[i]))
            continue;
        command_say ("unknown topic \"%s\"; the topics are stats, member, peer, transfer, handoff, "
                     "repair, store, log and slow",
                     options->arguments[i]);
        return false;
    }
    return true;
}

static bool s_is_head (const char *name)
{
    return !strcmp (name, "node") || !strcmp (name, "time") || !strcmp (name, "topic");
}

static void s_print_fields (json_t *event)
{
    const char *name;
    json_t *value;
    json_object_foreach (event, name, value)
    {
        if (s_is_head (name) || !strcmp (name, "spreads")) /* Histograms would fill the screen. */
            continue;
        if (json_is_string (value)) {
            printf (" %s=\"%s\"", name, json_string_value (value));
            continue;
        }
        AUTO_FREE char *text =
            json_dumps (value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_REAL_PRECISION (10));
        printf (" %s=%s", name, text ? text : "?");
    }
}

const char *event_field (json_t *event, const char *name)
{
    const char *text = json_string_value (json_object_get (event, name));
    return text ? text : "?";
}

uint64_t event_number (json_t *event, const char *name)
{
    json_int_t number = json_integer_value (json_object_get (event, name));
    return number > 0 ? (uint64_t) number : 0;
}

char *event_clock (uint64_t time_ms)
{
    time_t seconds = (time_t) (time_ms / 1000);
    struct tm parts;
    char clock[16] = "?";
    if (localtime_r (&seconds, &parts))
        strftime (clock, sizeof clock, "%H:%M:%S", &parts);
    return memory_string (clock);
}

char *event_log_words (json_t *event)
{
    const char *topic = event_field (event, "topic"), *state = event_field (event, "state");
    if (!strcmp (topic, "member"))
        return print_format ("%s %s %s", event_field (event, "member"),
                             strcmp (state, "left") ? "is" : "has", state);
    if (!strcmp (topic, "peer"))
        return print_format (
            "%s %s", event_field (event, "peer"),
            json_is_true (json_object_get (event, "reachable")) ? "answers" : "does not answer");
    if (!strcmp (topic, "store"))
        return memory_string (event_field (event, "message"));
    return NULL;
}

void event_print (json_t *event)
{
    AUTO_FREE char *time =
        timestamp_print ((uint64_t) json_integer_value (json_object_get (event, "time")));
    printf ("%s %s %s", time, event_field (event, "node"), event_field (event, "topic"));
    s_print_fields (event);
    putchar ('\n');
}

void event_print_short (json_t *event)
{
    static const char *const figures[] = {"gets", "puts", "deletes", "get_p99", "put_p99", NULL};
    AUTO_FREE char *clock = event_clock (event_number (event, "time"));
    const char *topic = event_field (event, "topic"), *name;
    bool stats = !strcmp (topic, "stats");
    printf ("%s %s %s", clock, event_field (event, "node"), topic);
    json_t *value;
    for (size_t i = 0; stats && figures[i]; i++)
        if ((value = json_object_get (event, figures[i])) != NULL)
            printf (" %s %.0f", figures[i], json_number_value (value));
    json_object_foreach (event, name, value)
    {
        if (stats || s_is_head (name))
            continue;
        AUTO_FREE char *text = json_is_string (value)
                                   ? memory_string (json_string_value (value))
                                   : json_dumps (value, JSON_ENCODE_ANY | JSON_COMPACT);
        printf (" %s", text ? text : "?");
    }
    putchar ('\n');
}

int event_time (const char *text, uint64_t now_ms, uint64_t *time_ms)
{
    timestamp_t read;
    if (timestamp_read (text, TIMESTAMP_SHORT, now_ms, &read) != TIMESTAMP_OK)
        return -1;
    *time_ms = read.time_ms;
    return 0;
}

bool event_since (const options_t *options, uint64_t *time_ms)
{
    const char *since = options_text (options, "--since");
    *time_ms = 0;
    if (since == NULL || event_time (since, timestamp_now_ms (), time_ms) == 0)
        return true;
    command_say ("--since must be " EVENT_TIME_HELP ", not \"%s\"", since);
    return false;
}
