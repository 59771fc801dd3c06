/*  cmd_top.c - `cartwheel top`: each node's activity, refreshed every second.
 *
 *  Without a terminal, or with --json, it prints once. One node lists the members, and each
 *  reachable member answers `stats`. Rates are the differences between two polls.
 */
#include <limits.h>
#include <math.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/clock.h"
#include "tools/cli/broadcast.h"
#include "tools/cli/command.h"
#include "catch_up.h"
#include "key_ranking.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/cli/node_view.h"
#include "messages/utf8.h"
#include "screen.h"

#define KEYS_COUNT 5u
constexpr uint64_t LOOK_MS = 1'000;

typedef struct {
    char *name;
    char *state;
    const contact_t *contact;
    bool replied;
    stats_reply_t last; /* a view of the contact's answer */
    double gets;        /* per second */
    double puts;
    double disk_waits;  /* per second; NAN: not known */
    double hit_percent; /* of the cache; NAN also if no page was needed */
} node_t;

typedef struct {
    const options_t *options;
    cw_client_t *client; /* of all members known at the first poll */
    broadcast_t all;
    node_t *nodes;
    size_t count;
    char *health; /* the line and the summary of health.h */
    char *summary;
    key_ranking_t ranking;
    bool keys_only; /* The screen shows the ranking in place of the tables. */
    char sort;      /* the key that selected the sort order */
    bool reversed;
} top_t;

/* ---- polling ---- */

static void s_clear_nodes (node_t *nodes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        free (nodes[i].name);
        free (nodes[i].state);
    }
    free (nodes);
}

static void s_clear (top_t *self)
{
    broadcast_clear (&self->all);
    cw_destroy (&self->client);
    s_clear_nodes (self->nodes, self->count);
    key_ranking_clear (&self->ranking);
    free (self->health);
    free (self->summary);
}

/*  Sets the rates since the previous reply, unless a restart has reset the node's statistics. */
static void s_note_rates (node_t *node, const stats_reply_t *last)
{
    const stats_reply_t *stats = &node->last;
    double seconds = ((double) stats->time - (double) last->time) / 1e3;
    if (seconds <= 0 || stats->gets < last->gets || stats->puts < last->puts)
        return;
    node->gets = (double) (stats->gets - last->gets) / seconds;
    node->puts = (double) (stats->puts - last->puts) / seconds;
    if (!HAS (stats_reply, stats, disk_waits) || stats->disk_waits < last->disk_waits ||
        stats->cache_hits < last->cache_hits || stats->cache_misses < last->cache_misses)
        return;
    double hits = (double) (stats->cache_hits - last->cache_hits);
    double pages = hits + (double) (stats->cache_misses - last->cache_misses);
    node->disk_waits = (double) (stats->disk_waits - last->disk_waits) / seconds;
    node->hit_percent = pages > 0 ? 100 * hits / pages : NAN;
}

static void s_take (top_t *self, const status_reply_t *status)
{
    node_t *nodes = memory_new (status->members.count, sizeof *nodes);
    AUTO (replies_clear) replies_t replies = {0};
    size_t count = 0;
    broadcast_update (&self->all, status, true);
    broadcast_run (&self->all, "stats", BROADCAST_BRIEF_MS);
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        if (node_view_is_gone (member))
            continue;
        node_t *node = &nodes[count++];
        const callee_t *callee = self->all.members[i];
        *node = (node_t){print_text (member->name, false),
                         .contact = &callee->contact,
                         .replied = callee->answered,
                         .last = callee->contact.answer.stats,
                         .disk_waits = NAN,
                         .hit_percent = NAN};
        if (node->replied)
            replies_borrow (&replies, &callee->contact.answer);
        if (node->replied && callee->previous_answer.frame.size > 0)
            s_note_rates (node, &callee->previous_answer.stats);
        node->state = member->reachable && !node->replied ? memory_string ("silent")
                      : member->reachable                 ? print_text (member->state, false)
                                                          : memory_string ("unreachable");
    }
    s_clear_nodes (self->nodes, self->count);
    key_ranking_clear (&self->ranking);
    self->ranking = key_ranking_merge (&replies, KEYS_COUNT);
    self->nodes = nodes;
    self->count = count;
    free (self->health);
    catch_up_judge (status, &replies, &self->health);
    free (self->summary);
    self->summary = catch_up_summary (status, &replies);
}

/*  Makes a client of all members, so that the display survives a failure of the given node. */
static void s_widen (top_t *self)
{
    const options_t *options = self->options;
    AUTO_FREE char *all = memory_string (options->endpoints);
    size_t count = options->server_keys_count;
    AUTO_FREE cw_certificate_t *keys = memory_new (count + self->count, sizeof *keys);
    if (count > 0)
        memcpy (keys, options->server_keys, count * sizeof *keys);
    for (size_t i = 0; i < self->count; i++) {
        print_append (&all, " %s", self->nodes[i].contact->endpoint);
        keys[count++] = self->nodes[i].contact->key;
    }
    self->client = connect_cluster (&(options_t){.endpoints = all,
                                                 .timeout_ms = LOOK_MS,
                                                 .certificate = options->certificate,
                                                 .server_keys = keys,
                                                 .server_keys_count = count,
                                                 .spare = options->spare,
                                                 .directory = options->directory});
    if (self->count > 0)
        cluster_check_expect (self->client, bytes_text (self->nodes[0].contact->cluster_id));
}

static command_exit_t s_look (top_t *self, cw_client_t *client)
{
    cw_client_t *asked = self->client ? self->client : client;
    AUTO (answer_clear) answer_t answer = {0};
    cw_status_t status = answer_ask (&answer, asked, "status", NULL);
    if (status != CW_OK && self->client) { /* the screen has no room for a separate error message */
        free (self->health);
        self->health =
            print_format ("%s: %s",
                          call_was_turned_away (asked, status) ? "the nodes refuse this client"
                                                               : "no node answers",
                          cw_error (asked));
        self->summary[0] = '\0';
        return COMMAND_REFUSED;
    }
    if (status != CW_OK)
        return command_fail (asked, status);
    s_take (self, &answer.status);
    const cw_client_t *refuser = self->client ? NULL : broadcast_refuser (&self->all);
    if (refuser)
        return command_fail (refuser, CW_FORBIDDEN);
    if (!self->client)
        s_widen (self);
    return COMMAND_DONE;
}

/* ---- display ---- */

typedef enum { UNIT_COUNT, UNIT_RATE, UNIT_PERCENT, UNIT_BYTES, UNIT_US } unit_t;

typedef struct {
    unsigned char table;
    char key; /* sorts by this column; 0: none */
    const char *title;
    const char *name;                      /* in JSON; NULL: JSON has the figure elsewhere */
    double (*figure) (const node_t *node); /* NAN: there is none */
    unit_t unit;
} column_t;

#define RATE(field)                              \
    static double s_##field (const node_t *node) \
    {                                            \
        return node->field;                      \
    }
RATE (gets)
RATE (puts)
RATE (disk_waits)
RATE (hit_percent)
#define FIGURE(field)                                                                   \
    static double s_##field (const node_t *node)                                        \
    {                                                                                   \
        return HAS (stats_reply, &node->last, field) ? (double) node->last.field : NAN; \
    }
FIGURE (hints)
FIGURE (disk)
FIGURE (disk_free)
FIGURE (keys)
FIGURE (in_flight)
FIGURE (get_p50)
FIGURE (get_p99)
FIGURE (get_p999)
FIGURE (put_p50)
FIGURE (put_p99)
FIGURE (put_p999)
FIGURE (cache_used)
FIGURE (cache_size)
FIGURE (disk_waiting)
FIGURE (disk_p50)
FIGURE (disk_p99)
FIGURE (disk_p999)

/*  Three tables, each of which fits 80 columns with the widest figures and a name of 10 characters.
 *  Latencies are in us, and shown in ms. */
static const column_t s_columns[] = {
    {0, 'g', "GETS/S", "gets", s_gets, UNIT_RATE},
    {0, 'p', "PUTS/S", "puts", s_puts, UNIT_RATE},
    {0, 'h', "HINTS", "hints", s_hints, UNIT_COUNT},
    {0, 'd', "DISK", "disk", s_disk, UNIT_BYTES},
    {0, 0, "FREE", "disk_free", s_disk_free, UNIT_BYTES},
    {0, 'k', "KEYS", "keys", s_keys, UNIT_COUNT},
    {1, 0, "GET MS: P50", "get_p50", s_get_p50, UNIT_US},
    {1, 'l', "P99", "get_p99", s_get_p99, UNIT_US},
    {1, 0, "P99.9", "get_p999", s_get_p999, UNIT_US},
    {1, 0, "PUT MS: P50", "put_p50", s_put_p50, UNIT_US},
    {1, 'w', "P99", "put_p99", s_put_p99, UNIT_US},
    {1, 0, "P99.9", "put_p999", s_put_p999, UNIT_US},
    {1, 0, "IN FLIGHT", "in_flight", s_in_flight, UNIT_COUNT},
    {2, 0, "CACHE", "cache_used", s_cache_used, UNIT_BYTES},
    {2, 0, "OF", "cache_size", s_cache_size, UNIT_BYTES},
    {2, 0, "HIT %", "hit_percent", s_hit_percent, UNIT_PERCENT},
    {2, 'c', "WAITS/S", "waits", s_disk_waits, UNIT_RATE},
    {2, 0, "NOW", "disk_waiting", s_disk_waiting, UNIT_COUNT},
    {2, 0, "MS: P50", "disk_p50", s_disk_p50, UNIT_US},
    {2, 0, "P99", "disk_p99", s_disk_p99, UNIT_US},
    {2, 0, "P99.9", "disk_p999", s_disk_p999, UNIT_US},
};
#define COLUMNS_COUNT (sizeof s_columns / sizeof s_columns[0])
#define TABLES_COUNT 3u

static double s_figure (const column_t *column, const node_t *node)
{
    return node->replied ? column->figure (node) : NAN;
}

static char *s_cell (const column_t *column, const node_t *node)
{
    double figure = s_figure (column, node);
    if (isnan (figure) || (column->unit == UNIT_US && figure == 0)) /* 0: none in that second */
        return memory_string ("-");
    if (column->unit == UNIT_BYTES)
        return print_bytes ((uint64_t) figure);
    int decimals = column->unit == UNIT_PERCENT;
    if (column->unit == UNIT_US) {
        figure /= 1e3;
        decimals = figure < 99 ? 2 : 0;
    }
    size_t unit = 0; /* five characters at most: 99999, 100k, 9999k, 10M */
    for (; figure >= (unit ? 9999.5 : 99999.5); unit++)
        figure /= 1e3;
    return print_format ("%.*f%.*s", decimals, figure, unit > 0, &" kMGTPE"[unit]);
}

static const column_t *s_sorted_by (char key)
{
    for (size_t i = 0; i < COLUMNS_COUNT; i++)
        if (key && s_columns[i].key == key)
            return &s_columns[i];
    return NULL;
}

/*  Largest first, names from a to z. */
static int s_compare (const void *left, const void *right, void *argument)
{
    const node_t *a = left, *b = right;
    const top_t *self = argument;
    const column_t *column = s_sorted_by (self->sort);
    int order = 0;
    if (column) {
        double one = s_figure (column, a), other = s_figure (column, b);
        order = (one < other) - (one > other) + !!isnan (one) - !!isnan (other);
    }
    if (self->reversed)
        order = -order;
    int names = strcmp (a->name, b->name);
    return order ? order : self->reversed && !column ? -names : names;
}

static void s_print_table (const top_t *self, unsigned which, const column_t *sorted, FILE *file)
{
    table_t table = {.columns = which == 0 ? 2 : 1, .max_width = print_columns (STDOUT_FILENO)};
    table_add (&table, memory_string ("NODE"));
    if (which == 0)
        table_add (&table, memory_string ("STATE"));
    for (const column_t *column = s_columns; column < s_columns + COLUMNS_COUNT; column++)
        if (column->table == which) {
            table_add (&table, print_format (">%s%s", column->title, sorted == column ? "*" : ""));
            table.columns++;
        }
    for (const node_t *node = self->nodes; node < self->nodes + self->count; node++) {
        table_add (&table, memory_string (node->name));
        if (which == 0)
            table_add (&table, memory_string (node->state));
        for (const column_t *column = s_columns; column < s_columns + COLUMNS_COUNT; column++)
            if (column->table == which)
                table_add (&table, s_cell (column, node));
    }
    fputc ('\n', file);
    table_print (&table, file);
    table_end (&table);
}

/*  Breaks a text into lines at its spaces. Returns the number of lines. */
static unsigned s_wrap (const char *text, FILE *file)
{
    size_t max = print_columns (STDOUT_FILENO);
    unsigned lines = 0;
    for (; *text; lines++) {
        size_t size = (size_t) (utf8_skip (text, max) - text);
        const char *space = text[size] ? memrchr (text, ' ', size + 1) : NULL;
        size = space ? (size_t) (space - text) : size;
        fprintf (file, "%.*s\n", (int) size, text);
        text += size + (space != NULL);
    }
    return lines;
}

/*  The table with the sorted column comes first, since a screen may have room for only one. Returns
 *  the number of lines above it. */
static unsigned s_print (top_t *self, bool keys, FILE *file)
{
    const column_t *sorted = s_sorted_by (self->sort);
    if (self->count)
        qsort_r (self->nodes, self->count, sizeof *self->nodes, s_compare, self);
    unsigned lines = s_wrap (self->health, file);
    lines += s_wrap (self->summary, file);
    if (keys)
        lines += s_wrap ("Sort by: n name, g gets, p puts, h hints, d disk, k keys, l get p99, "
                         "w put p99, c disk waits. Press r to reverse, b for busy keys, q to quit.",
                         file);
    for (unsigned i = 0; i < TABLES_COUNT && !self->keys_only; i++)
        s_print_table (self, (i + (sorted ? sorted->table : 0)) % TABLES_COUNT, sorted, file);
    if (!keys || self->keys_only)
        key_ranking_print (&self->ranking, print_columns (STDOUT_FILENO), file);
    return lines + 1;
}

static json_t *s_json_cell (const column_t *column, const node_t *node)
{
    double figure = s_figure (column, node);
    bool real = column->unit == UNIT_RATE || column->unit == UNIT_PERCENT;
    return isnan (figure) ? json_null ()
           : real         ? json_real (figure)
                          : json_integer ((json_int_t) figure);
}

static void s_print_json (const top_t *self)
{
    json_t *nodes = json_array ();
    for (size_t i = 0; i < self->count; i++) {
        const node_t *node = &self->nodes[i];
        json_t *json = json_pack ("{s:s,s:s}", "node", node->name, "state", node->state);
        for (size_t j = 0; j < COLUMNS_COUNT; j++)
            json_object_set_new (json, s_columns[j].name, s_json_cell (&s_columns[j], node));
        json_array_append_new (nodes, json);
    }
    json_t *all = json_pack ("{s:s,s:o}", "health", self->health, "nodes", nodes);
    json_auto_t *ranking = key_ranking_json (&self->ranking);
    json_object_update (all, ranking);
    print_json_line (all, stdout, 2);
}

/* ---- the terminal ---- */

static void s_draw (top_t *self, const screen_t *screen)
{
    AUTO_FREE char *text = NULL;
    size_t size;
    FILE *file = open_memstream (&text, &size);
    if (!file)
        return;
    unsigned title = s_print (self, true, file);
    fclose (file);
    uint64_t bad = 0;
    for (size_t i = 0; i < self->count && i < 63; i++)
        bad |= (uint64_t) !self->nodes[i].replied << (i + 1);
    screen_draw (screen, text, self->keys_only ? UINT_MAX : title, (unsigned) self->count + 2, bad);
}

static void s_press (top_t *self, int key)
{
    if (key == 'r')
        self->reversed = !self->reversed;
    else if (key == 'b')
        self->keys_only = !self->keys_only;
    else if (key == 'n' || (key > 0 && s_sorted_by ((char) key)))
        self->sort = (char) key;
}

static void s_follow (top_t *self, screen_t *screen)
{
    int key = SCREEN_NOTHING;
    while (key != 'q' && key != SCREEN_ENDED) {
        uint64_t due_ms = clock_now_ms () + LOOK_MS;
        do {
            s_press (self, key);
            s_draw (self, screen);
            uint64_t now_ms = clock_now_ms ();
            key = screen_wait (screen, now_ms < due_ms ? (int) (due_ms - now_ms) : 0);
        } while (key != SCREEN_NOTHING && key != 'q' && key != SCREEN_ENDED);
        if (key == SCREEN_NOTHING)
            s_look (self, NULL);
    }
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    AUTO (s_clear) top_t self = {.options = options, .all.options = options, .sort = 'n'};
    command_exit_t result = s_look (&self, client);
    if (result != COMMAND_DONE)
        return result;
    screen_t screen;
    if (!options->json && screen_open (&screen) == 0) {
        s_follow (&self, &screen);
        screen_close (&screen);
        return COMMAND_DONE;
    }
    poll (NULL, 0, LOOK_MS);
    result = s_look (&self, client);
    if (result != COMMAND_DONE)
        command_say ("%s", self.health);
    else if (options->json)
        s_print_json (&self);
    else
        s_print (&self, false, stdout);
    return result;
}

const command_t command_top = {
    .name = "top",
    .summary = "Show the load of each node, updated every second",
    .help = "Three tables show requests and disk use, latencies in milliseconds, and the cache and "
            "disk waits. The screen shows how to sort them. Press b for the busiest and "
            "the largest keys, and q to quit.\n\n"
            "Without a terminal, or with --json, it measures for one second and prints once. In "
            "JSON, latencies are in microseconds.",
    .example = "  cartwheel top --json\n",
    .json = true,
    .run = s_run,
};
