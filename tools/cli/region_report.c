/*  region_report.c - see region_report.h. */
#include "region_report.h"

#include <stdlib.h>

#include "messages/memory.h"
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
    return staying < LIMIT_REGION_REPLICAS ? (unsigned) staying : LIMIT_REGION_REPLICAS;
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

void region_report_mark (json_t *view, const status_reply_t *status)
{
    for (size_t i = 0; i < status->regions.count; i++)
        json_object_set_new (json_array_get (json_object_get (view, "regions"), i), "can_lose",
                             json_boolean (s_can_lose (status, &status->regions.items[i])));
}

/* ---- all members' views ---- */

static json_int_t s_number (const json_t *map, const char *field)
{
    return json_integer_value (json_object_get (map, field));
}

static const char *s_name (const json_t *map)
{
    const char *name = json_string_value (json_object_get (map, "name"));
    return name ? name : "";
}

/*  Returns a reply's entry for the region, or NULL. */
static const json_t *s_reported (const json_t *reply, const json_t *name)
{
    size_t i;
    json_t *region;
    json_array_foreach (json_object_get (reply, "regions"), i, region)
    {
        if (json_equal (json_object_get (region, "name"), name))
            return region;
    }
    return NULL;
}

static void s_merge (json_t *region, const json_t *view, const json_t *replies)
{
    size_t i;
    json_t *member, *name = json_object_get (region, "name");
    json_int_t max = s_number (region, "lag");
    bool known = true;
    if (s_number (region, "nodes") == 0) /* its slots are open, but vacant */
        json_object_set_new (region, "n", json_integer (0));
    json_array_foreach (json_object_get (view, "members"), i, member)
    {
        if (json_equal (json_object_get (member, "name"), json_object_get (view, "node")))
            continue;
        const json_t *its = s_reported (json_object_get (replies, s_name (member)), name);
        bool inside = json_equal (json_object_get (member, "region"), name);
        max = s_number (its, "lag") > max ? s_number (its, "lag") : max;
        known &= its != NULL ? s_number (its, "n") > 0 || s_number (region, "n") == 0
                             : inside || s_number (region, "replicas") == 0;
    }
    json_object_set_new (region, "lag", known ? json_integer (max) : json_null ());
    json_object_set_new (region, "lag_least", json_integer (max));
}

json_t *region_report_merge (const json_t *view, const json_t *replies)
{
    json_t *regions = json_deep_copy (json_object_get (view, "regions"));
    for (size_t i = 0; i < json_array_size (regions); i++)
        s_merge (json_array_get (regions, i), view, replies);
    return regions;
}

/* ---- text ---- */

/*  Whether the region is a copy that can lag. */
static bool s_follows (const json_t *region)
{
    return s_number (region, "n") > 0;
}

/*  Rounds up, so that only no lag is 0. */
static char *s_lag (const json_t *region)
{
    uint64_t tenths = ((uint64_t) s_number (region, "lag_least") + 99) / 100;
    char *time =
        tenths < 100 ? print_format ("%g s", (double) tenths / 10) : print_duration (tenths / 10);
    if (!json_is_null (json_object_get (region, "lag")))
        return time;
    char *text = tenths ? print_format ("unknown (at least %s)", time) : memory_string ("unknown");
    free (time);
    return text;
}

char *region_report_lags (const json_t *regions)
{
    size_t i, following = 0;
    json_t *region;
    char *text = memory_string ("");
    json_array_foreach (regions, i, region)
    {
        bool unknown = json_is_null (json_object_get (region, "lag"));
        following += s_follows (region);
        if (!s_follows (region) || (!unknown && s_number (region, "lag") == 0))
            continue;
        char *lag = s_lag (region), *before = text;
        text = print_format (unknown ? "%s; the lag of %s is %s" : "%s; %s lags %s", before,
                             s_name (region), lag);
        free (before);
        free (lag);
    }
    if (*text || following < 2)
        return text;
    free (text);
    return memory_string ("; no region lags");
}

void region_report_print (const json_t *regions)
{
    static const char *const titles[] = {"REGION",     ">REPLICAS", ">NODES",
                                         ">REACHABLE", "LAG",       NULL};
    size_t i;
    json_t *region;
    table_t table;
    table_begin (&table, titles);
    json_array_foreach (regions, i, region)
    {
        int n = (int) s_number (region, "n"), wanted = (int) s_number (region, "replicas");
        table_add (&table, memory_string (s_name (region)));
        table_add (&table,
                   n == wanted ? print_format ("%d", n) : print_format ("%d to %d", n, wanted));
        table_add (&table, print_format ("%d", (int) s_number (region, "nodes")));
        table_add (&table, print_format ("%d", (int) s_number (region, "reachable")));
        table_add (&table, s_follows (region) ? s_lag (region) : memory_string ("-"));
    }
    table_print (&table, stdout);
    table_end (&table);
}
