/*  gateway_note.c - see gateway_note.h. */
#include "gateway_note.h"

#include <stdlib.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

constexpr uint64_t STOPPED_MS = 10'000; /* A gateway that runs reports every 2 s. */

bool gateway_note_has_stopped (const gateway_status_t *row)
{
    return row->silent >= STOPPED_MS;
}

static int s_compare (const gateway_status_t *one, const gateway_status_t *other)
{
    int order = bytes_compare (one->name, other->name);
    return order != 0 ? order : bytes_compare (one->address, other->address);
}

static int s_latest_first (const void *left, const void *right)
{
    const gateway_status_t *one = left, *other = right;
    int order = s_compare (one, other);
    return order != 0 ? order : (one->silent > other->silent) - (one->silent < other->silent);
}

static void s_append (gateway_status_list_t *all, const gateway_status_list_t *rows)
{
    for (size_t i = 0; i < rows->count; i++) {
        all->items = memory_grow (all->items, all->count, sizeof *all->items);
        all->items[all->count++] = rows->items[i];
    }
}

static bool s_is_gateway (const gateway_status_t *row)
{
    return !bytes_begin (row->address, bytes_text ("web:")) &&
           !bytes_begin (row->address, bytes_text ("backup:"));
}

static gateway_status_list_t s_merge (const replies_t *replies, bool only_gateways)
{
    gateway_status_list_t all = {0};
    for (size_t i = 0; i < replies->count; i++) {
        s_append (&all, &replies->items[i].status.gateways);
        s_append (&all, &replies->items[i].status.more_gateways);
    }
    if (all.count > 0)
        qsort (all.items, all.count, sizeof *all.items, s_latest_first);
    gateway_status_list_t rows = {.items = memory_new (all.count, sizeof *rows.items)};
    for (size_t i = 0; i < all.count; i++) {
        const gateway_status_t *row = &all.items[i];
        bool is_latest = i == 0 || s_compare (row - 1, row) != 0;
        bool is_over = row->ended || (row->borrows && gateway_note_has_stopped (row));
        if (is_latest && !is_over && (!only_gateways || s_is_gateway (row)))
            rows.items[rows.count++] = *row;
    }
    free (all.items);
    return rows;
}

gateway_status_list_t gateway_note_merge (const replies_t *replies)
{
    return s_merge (replies, true);
}

gateway_status_list_t gateway_note_merge_services (const replies_t *replies)
{
    return s_merge (replies, false);
}

static const char *s_warn_of_patterns (gateway_status_list_t rows)
{
    const gateway_status_t *first = NULL;
    for (size_t i = 0; i < rows.count; i++) {
        const gateway_status_t *row = &rows.items[i];
        if (gateway_note_has_stopped (row) || !HAS (gateway_status, row, patterns))
            continue;
        if (first && first->patterns != row->patterns)
            return "the Redis gateways differ in --relaxed or --exact, so one may merge writes "
                   "that another keeps linearizable; give all the same patterns; those of "
                   "--sessions count as relaxed";
        first = row;
    }
    return NULL;
}

static size_t s_count_running (const gateway_status_list_t *rows)
{
    size_t count = 0;
    for (size_t i = 0; i < rows->count; i++)
        count += !rows->items[i].ended && !gateway_note_has_stopped (&rows->items[i]);
    return count;
}

/*  Returns a new sentence if running gateways fill the list of a node, or else NULL. */
static char *s_warn_of_limit (const replies_t *replies)
{
    for (size_t i = 0; i < replies->count; i++) {
        const status_reply_t *status = &replies->items[i].status;
        if (s_count_running (&status->gateways) + s_count_running (&status->more_gateways) <
            LIMIT_LISTED_GATEWAYS_COUNT)
            continue;
        AUTO_FREE char *node = print_text (status->node, false);
        return print_format (
            "the node %s has reached its limit of %u gateways, so further ones are missing here "
            "and in the metrics; they still serve their clients; give some of them another node "
            "as their first --node",
            node, LIMIT_LISTED_GATEWAYS_COUNT);
    }
    return NULL;
}

void gateway_note_add (json_t *document, const replies_t *replies)
{
    gateway_status_list_t rows = gateway_note_merge (replies);
    json_auto_t *gateways = json_array ();
    for (size_t i = 0; i < rows.count; i++) {
        json_t *row = print_json_record (&gateway_status_schema, &rows.items[i]);
        json_object_set_new (row, "stopped",
                             json_boolean (gateway_note_has_stopped (&rows.items[i])));
        json_array_append_new (gateways, row);
    }
    for (size_t i = 0; i < replies->count; i++)
        if (HAS (status_reply, &replies->items[i].status, gateways))
            json_object_set (document, "gateways", gateways);
    const char *patterns = s_warn_of_patterns (rows);
    AUTO_FREE char *limit = s_warn_of_limit (replies);
    if (limit)
        json_object_set_new (document, "gateways_limit_warning", json_string (limit));
    if (patterns)
        json_object_set_new (document, "gateways_warning", json_string (patterns));
    free (rows.items);
}

static void s_print_row (FILE *out, const gateway_status_t *row)
{
    AUTO_FREE char *line =
        print_format ("gateway: %.*s on %.*s, version %.*s", PRINT_RUN (row->address),
                      PRINT_RUN (row->name), PRINT_RUN (row->version));
    AUTO_FREE char *silent = print_duration (row->silent / 1000);
    print_escaped (out, bytes_text (line), false);
    if (row->options.size > 0)
        fputs (", with ", out);
    print_escaped (out, row->options, false);
    if (gateway_note_has_stopped (row))
        fprintf (out, ", has been silent for %s: check that it runs", silent);
    fputc ('\n', out);
}

void gateway_note_print (FILE *out, const replies_t *replies)
{
    gateway_status_list_t rows = gateway_note_merge (replies);
    for (size_t i = 0; i < rows.count; i++)
        s_print_row (out, &rows.items[i]);
    const char *patterns = s_warn_of_patterns (rows);
    AUTO_FREE char *limit = s_warn_of_limit (replies);
    if (patterns)
        fprintf (out, "warning: %s\n", patterns);
    if (limit)
        fprintf (out, "warning: %s\n", limit);
    free (rows.items);
}
