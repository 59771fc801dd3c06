/*  region_report.c - see region_report.h. */
#include "region_report.h"

#include <inttypes.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/print.h"
#include "node_view.h"

/* ---- one node's view ---- */

const region_status_t *region_report_find (const status_reply_t *status, bytes_t name)
{
    for (size_t i = 0; i < status->regions.count; i++)
        if (bytes_equal (status->regions.items[i].name, name))
            return &status->regions.items[i];
    return NULL;
}

bytes_t region_report_own (const status_reply_t *status)
{
    const member_status_t *own = node_view_own (status);
    return own != NULL ? bytes_lend (own->region) : bytes_view (NULL, 0);
}

bool region_report_is_away (const region_status_t *region)
{
    return region->nodes > 0 && region->reachable == 0;
}

char *region_report_silence (const region_status_t *region)
{
    char *name = print_text (region->name, false), *time = print_duration (region->silent / 1000);
    char *text = HAS (region_status, region, silent)
                     ? print_format ("region %s has been silent for %s", name, time)
                     : print_format ("region %s has been silent for an unknown time", name);
    free (name);
    free (time);
    return text;
}

void region_report_names (FILE *out, const label_list_t *names, const char *last)
{
    for (size_t i = 0; i < names->count; i++) {
        fputs (i == 0 ? "" : i + 1 < names->count ? ", " : last, out);
        print_escaped (out, names->items[i].name, false);
    }
}

static bool s_can_lose (const status_reply_t *status, const region_status_t *region)
{
    for (size_t i = 0; i < status->regions.count; i++) {
        const region_status_t *other = &status->regions.items[i];
        if (other != region && other->complete && other->replicas > 0 &&
            other->n >= other->replicas)
            return true;
    }
    return false;
}

static void s_note_losses (FILE *out, const status_reply_t *status, bool can)
{
    const char *before = can ? "; can lose region " : "; cannot lose region ";
    for (size_t i = 0; i < status->regions.count; i++) {
        const region_status_t *region = &status->regions.items[i];
        if (region->n == 0 || region->reachable == 0 || s_can_lose (status, region) != can)
            continue;
        fputs (before, out);
        print_escaped (out, region->name, false);
        before = " or ";
    }
}

/*  Returns the most replicas that the members of the region can keep, without those that leave. */
static unsigned s_max_replicas (const status_reply_t *status, const region_status_t *region)
{
    uint64_t staying = region->nodes;
    for (size_t i = 0; i < status->members.count && staying > 0; i++)
        staying -= bytes_equal (status->members.items[i].region, region->name) &&
                   bytes_equal (status->members.items[i].state, bytes_text ("leaving"));
    return (unsigned) MIN_OF (staying, LIMIT_REGION_REPLICAS);
}

/*  Whether `cartwheel replicas` would accept that number for the region. */
static bool s_may_set (const status_reply_t *status, const region_status_t *region, unsigned n)
{
    size_t others = 0; /* regions with replicas */
    for (size_t i = 0; i < status->regions.count; i++) {
        if (region_report_is_away (&status->regions.items[i]))
            return false;
        others += &status->regions.items[i] != region && status->regions.items[i].replicas > 0;
    }
    return n > 0 ? others < LIMIT_REGIONS : others > 0 && region->nodes == 0;
}

/*  Operators paste the command, so it keeps as many copies as it can. */
static void s_advise (FILE *out, const status_reply_t *status, const region_status_t *region)
{
    char *name = print_text (region->name, false), *word = print_word (region->name);
    unsigned max = s_max_replicas (status, region);
    bool may = s_may_set (status, region, max);
    if (region_report_is_away (region))
        fprintf (out, "; region %s is down or cut off", name);
    else if (region->replicas == 0 && status->steps == 0) {
        fprintf (out, "; region %s has members but no replicas", name);
        if (may)
            fprintf (out, ": run `cartwheel replicas %s=%u`, or let them leave", word, max);
    } else if (region->nodes < region->replicas) {
        fprintf (out, "; region %s has fewer members than replicas: start nodes there", name);
        if (may)
            fprintf (out, ", or run `cartwheel replicas %s=%u`", word, max);
    }
    free (name);
    free (word);
}

static void s_note_change (FILE *out, const status_reply_t *status)
{
    fputs ("; replicas are changing to", out);
    for (size_t i = 0; i < status->regions.count; i++) {
        fputc (' ', out);
        print_escaped (out, status->regions.items[i].name, false);
        fprintf (out, "=%u", (unsigned) status->regions.items[i].replicas);
    }
    char *slots = print_count (status->steps, "slot");
    fprintf (out, " (%s to go)", slots);
    free (slots);
}

void region_report_note (FILE *out, const status_reply_t *status)
{
    if (status->steps > 0)
        s_note_change (out, status);
    for (size_t i = 0; i < status->regions.count; i++)
        s_advise (out, status, &status->regions.items[i]);
    s_note_losses (out, status, true);
    s_note_losses (out, status, false);
}

/* ---- all members' views ---- */

static region_row_t s_merge (const status_reply_t *view, const region_status_t *region,
                             const replies_t *replies)
{
    region_row_t row = {*region, .lag_known = true, .can_lose = s_can_lose (view, region)};
    if (region->nodes == 0) /* its slots are open, but vacant */
        GIVE (region_status, &row.region, n, 0);
    for (size_t i = 0; i < view->members.count && view->regions.count > 1; i++) {
        const member_status_t *member = &view->members.items[i];
        if (bytes_equal (member->name, view->node))
            continue;
        const answer_t *reply = replies_find (replies, member->name);
        const region_status_t *its =
            reply ? region_report_find (&reply->status, region->name) : NULL;
        row.region.lag = MAX_OF (row.region.lag, its ? its->lag : 0);
        row.lag_known &= its ? its->n > 0 || row.region.n == 0
                             : bytes_equal (member->region, region->name) || region->replicas == 0;
    }
    return row;
}

region_rows_t region_report_merge (const status_reply_t *view, const replies_t *replies)
{
    region_rows_t rows = {.items = memory_new (view->regions.count, sizeof *rows.items)};
    for (; rows.count < view->regions.count; rows.count++)
        rows.items[rows.count] = s_merge (view, &view->regions.items[rows.count], replies);
    return rows;
}

/* ---- output ---- */

json_t *region_report_json (region_rows_t rows)
{
    json_t *regions = json_array ();
    for (size_t i = 0; i < rows.count; i++) {
        const region_row_t *row = &rows.items[i];
        json_t *region = print_json_record (&region_status_schema, &row->region);
        json_t *lag = json_integer ((json_int_t) row->region.lag);
        json_object_set_new (region, "can_lose", json_boolean (row->can_lose));
        json_object_set (region, "lag", row->lag_known ? lag : json_null ());
        json_object_set_new (region, "lag_least", lag);
        json_array_append_new (regions, region);
    }
    return regions;
}

/*  Whether the region is a copy that can lag. */
static bool s_follows (const region_row_t *row)
{
    return row->region.n > 0;
}

/*  Rounds up, so that only no lag is 0. */
static char *s_lag (const region_row_t *row)
{
    uint64_t tenths = (row->region.lag + 99) / 100;
    char *time =
        tenths < 100 ? print_format ("%g s", (double) tenths / 10) : print_duration (tenths / 10);
    if (row->lag_known)
        return time;
    char *text = tenths ? print_format ("unknown (at least %s)", time) : memory_string ("unknown");
    free (time);
    return text;
}

char *region_report_lags (region_rows_t rows)
{
    size_t following = 0;
    char *text = memory_string ("");
    for (size_t i = 0; i < rows.count; i++) {
        const region_row_t *row = &rows.items[i];
        following += s_follows (row);
        if (!s_follows (row) || (row->lag_known && row->region.lag == 0))
            continue;
        char *name = print_text (row->region.name, false), *lag = s_lag (row), *before = text;
        text = print_format (row->lag_known ? "%s; %s lags %s" : "%s; the lag of %s is %s", before,
                             name, lag);
        free (before);
        free (name);
        free (lag);
    }
    if (*text || following < 2)
        return text;
    free (text);
    return memory_string ("; no region lags");
}

void region_report_print (region_rows_t rows)
{
    static const char *const titles[] = {"REGION",     ">REPLICAS", ">NODES",
                                         ">REACHABLE", "LAG",       NULL};
    table_t table;
    table_begin (&table, titles);
    for (size_t i = 0; i < rows.count; i++) {
        const region_status_t *region = &rows.items[i].region;
        int n = (int) region->n, wanted = (int) region->replicas;
        table_add (&table, print_text (region->name, false));
        table_add (&table,
                   n == wanted ? print_format ("%d", n) : print_format ("%d to %d", n, wanted));
        table_add (&table, print_format ("%" PRIu64, region->nodes));
        table_add (&table, print_format ("%" PRIu64, region->reachable));
        table_add (&table,
                   s_follows (&rows.items[i]) ? s_lag (&rows.items[i]) : memory_string ("-"));
    }
    table_print (&table, stdout);
    table_end (&table);
}
