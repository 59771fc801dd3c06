/*  gateway_note.c - see gateway_note.h. */
#include "gateway_note.h"

#include <stdlib.h>

#include "follower_note.h"
#include "messages/limits.h"
#include "tools/common/print.h"

#define STOPPED_MS 10000 /* A gateway that runs reports every 2 s. */

static bool s_is (const json_t *row, const char *name)
{
    return json_is_true (json_object_get (row, name));
}

static const char *s_text (const json_t *row, const char *name)
{
    const char *text = json_string_value (json_object_get (row, name));
    return text ? text : "";
}

json_t *gateway_note_merge_services (const json_t *view, const json_t *replies)
{
    json_t *rows = follower_note_merge_rows (
        view, replies, (row_kind_t){"gateways", "address", STOPPED_MS, "more_gateways"});
    for (size_t i = json_array_size (rows); i-- > 0;) {
        const json_t *row = json_array_get (rows, i);
        if (s_is (row, "ended") || (s_is (row, "borrows") && s_is (row, "stopped")))
            json_array_remove (rows, i);
    }
    return rows;
}

json_t *gateway_note_merge (const json_t *view, const json_t *replies)
{
    json_t *rows = gateway_note_merge_services (view, replies);
    for (size_t i = json_array_size (rows); i-- > 0;) {
        bytes_t address = bytes_text (s_text (json_array_get (rows, i), "address"));
        if (bytes_begin (address, bytes_text ("web:")) ||
            bytes_begin (address, bytes_text ("backup:")))
            json_array_remove (rows, i);
    }
    return rows;
}

static const char *s_warn (const json_t *gateways)
{
    const json_t *first = NULL;
    for (size_t i = 0; i < json_array_size (gateways); i++) {
        const json_t *row = json_array_get (gateways, i);
        const json_t *patterns = s_is (row, "stopped") ? NULL : json_object_get (row, "patterns");
        if (first && patterns && !json_equal (first, patterns))
            return "the Redis gateways differ in --relaxed or --exact, so one may merge writes "
                   "that another decides; give all the same patterns; those of --sessions count as "
                   "relaxed";
        first = first ? first : patterns;
    }
    return NULL;
}

static size_t s_count_running (const json_t *rows)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size (rows); i++) {
        const json_t *row = json_array_get (rows, i);
        count += !s_is (row, "ended") &&
                 json_integer_value (json_object_get (row, "silent")) < STOPPED_MS;
    }
    return count;
}

static bool s_is_full (const json_t *reply)
{
    return s_count_running (json_object_get (reply, "gateways")) +
               s_count_running (json_object_get (reply, "more_gateways")) >=
           LIMIT_LISTED_GATEWAYS_COUNT;
}

/*  Returns a new sentence if running gateways fill the list of a node, or else NULL. */
static char *s_warn_of_limit (const json_t *view, const json_t *replies)
{
    json_t *all = (json_t *) replies;
    const json_t *reply = view;
    for (void *at = json_object_iter (all); at && !s_is_full (reply);
         at = json_object_iter_next (all, at))
        reply = json_object_iter_value (at);
    if (!s_is_full (reply))
        return NULL;
    return print_format ("the node %s has reached its limit of %u gateways, so further ones are "
                         "missing here and in the "
                         "metrics; they still serve their clients; give some of them another node "
                         "as their first --node",
                         s_text (reply, "node"), LIMIT_LISTED_GATEWAYS_COUNT);
}

void gateway_note_add (json_t *document, const json_t *replies)
{
    json_t *gateways = gateway_note_merge (document, replies);
    const char *warning = s_warn (gateways);
    char *limit = s_warn_of_limit (document, replies);
    json_object_del (document, "more_gateways");
    if (gateways)
        json_object_set_new (document, "gateways", gateways);
    if (limit)
        json_object_set_new (document, "gateways_limit_warning", json_string (limit));
    free (limit);
    if (warning)
        json_object_set_new (document, "gateways_warning", json_string (warning));
}

static void s_print_row (FILE *out, const json_t *row)
{
    fprintf (out, "gateway: %s on %s, version %s", s_text (row, "address"), s_text (row, "name"),
             s_text (row, "version"));
    if (*s_text (row, "options"))
        fprintf (out, ", with %s", s_text (row, "options"));
    char *silent =
        print_duration ((uint64_t) json_integer_value (json_object_get (row, "silent")) / 1000);
    if (s_is (row, "stopped"))
        fprintf (out, ", has been silent for %s: check that it runs", silent);
    fputc ('\n', out);
    free (silent);
}

void gateway_note_print (FILE *out, const json_t *document)
{
    const json_t *gateways = json_object_get (document, "gateways");
    for (size_t i = 0; i < json_array_size (gateways); i++)
        s_print_row (out, json_array_get (gateways, i));
    if (*s_text (document, "gateways_warning"))
        fprintf (out, "warning: %s\n", s_text (document, "gateways_warning"));
    if (*s_text (document, "gateways_limit_warning"))
        fprintf (out, "warning: %s\n", s_text (document, "gateways_limit_warning"));
}
