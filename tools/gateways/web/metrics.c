/*  metrics.c - the figures of all nodes in Prometheus' text format; see status_report.h.
 *
 *  Metrics use base units (seconds, bytes) and the label `node`; counters end with _total. A node
 *  that does not reply has only cartwheel_node_up and _refuses, so its other series end.
 *
 *  docs/site/metrics_page.py copies the sentences that follow each name into the manual.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "status_report.h"
#include "tools/cli/node_view.h"
#include "messages/record_field.h"
#include "tools/cli/region_report.h"
#include "tools/commands/status/follower_note.h"
#include "tools/commands/status/gateway_note.h"
#include "tools/common/print.h"
#include "tools/gateways/shared/listener.h"

constexpr double INCOMPLETE_LAG_S = 1e9; /* of a backup whose first copy is not complete */

#define STATUS(field) RECORD_FIELD (status_reply, field)
#define STATS(field) RECORD_FIELD (stats_reply, field)
#define GATEWAY(field) RECORD_FIELD (gateway_status, field)

/*  All metrics of one scrape are written from this view of the cluster. */
typedef struct {
    FILE *out;
    const poller_t *poller;
    const status_reply_t *view; /* NULL: no node answers */
    observed_nodes_t nodes;
    replies_t replies; /* to `status` */
} scrape_t;

typedef struct {
    const char *name; /* without the prefix */
    bool counter;
    record_field_t field; /* of `status` or `stats`; for a text, whether there is one */
    const char *help;
} metric_t;

static const metric_t s_metrics[] = {
    {"node_ready", false, STATUS (ready),
     "Whether the node is a member, and can answer reads for all its slots (partition replicas)."},
    {"node_uptime_seconds", false, STATUS (uptime), "Time since the node started."},
    {"ring_version", false, STATUS (version), "Rises whenever a slot changes its owner."},
    {"second_cluster", false, STATUS (second_cluster),
     "Whether this cluster and another of its name claim the same address "
     "(recovery.md#two-clusters-of-one-name)."},
    {"replicas", false, STATUS (n), "The present `n`: the fewest replicas that a partition has."},
    {"replicas_wanted", false, STATUS (replicas), "The `n` that an operator has asked for."},
    {"replicas_steps", false, STATUS (steps),
     "Slots yet to be added or dropped for a change of `n`. If it does not fall, `cartwheel "
     "replicas N` says why."},
    {"partitions_unreadable", false, STATUS (unreadable), "Partitions that the node cannot read."},
    {"partitions_unwritable", false, STATUS (unwritable), "Partitions that the node cannot write."},
    {"partitions_undecidable", false, STATUS (undecidable),
     "Partitions whose conditional writes fail."},
    {"reads_spare_nodes", false, STATUS (spare_reads),
     "How many more nodes can fail before some reads fail."},
    {"writes_spare_nodes", false, STATUS (spare_writes),
     "How many more nodes can fail before some writes fail."},
    {"votes_spare_nodes", false, STATUS (spare_votes),
     "How many more nodes can fail before some conditional writes fail."},
    {"gets_total", true, STATS (gets), "Get requests."},
    {"puts_total", true, STATS (puts), "Put requests."},
    {"deletes_total", true, STATS (deletes), "Delete requests."},
    {"adds_total", true, STATS (adds), "Increment requests."},
    {"known_resends_total", true, STATS (known_resends),
     "Retried writes that were not stored twice (consistency.md#retries)."},
    {"resend_window_seconds", false, STATS (resend_window),
     "Age of the oldest write remembered for retries, at most 60. Less under a steady load means "
     "that memory is short."},
    {"expired_values_total", true, STATS (expired), "Expired values that were removed."},
    {"expiring_keys", false, STATS (expiring), "Keys that expire, or have a value that expires."},
    {"expiry_blocked", false, STATUS (expiry_waits),
     "Whether expired values cannot be purged, because a member is down."},
    {"not_found_total", true, STATS (not_found), "Gets of keys without a value."},
    {"conflicts_total", true, STATS (conflicts),
     "Gets that found siblings. If it keeps rising, an application writes without a context, or "
     "does not merge siblings."},
    {"read_repairs_total", true, STATS (read_repairs), "Replicas that a get has repaired."},
    {"hints_stored_total", true, STATS (hints_stored), "Hints stored."},
    {"hints_delivered_total", true, STATS (hints_delivered), "Hints delivered."},
    {"hints_refused_total", true, STATS (hints_refused),
     "Hints that were not stored, because `limits/hints` was reached."},
    {"anti_entropy_exchanges_total", true, STATS (anti_entropy_exchanges),
     "Comparisons of a partition with another owner."},
    {"anti_entropy_repairs_total", true, STATS (anti_entropy_repairs),
     "Keys that anti-entropy has repaired."},
    {"received_bytes_total", true, STATS (bytes_in), "Traffic from clients."},
    {"sent_bytes_total", true, STATS (bytes_out), "Traffic to clients."},
    {"hints", false, STATS (hints), "Writes that the node keeps for unreachable nodes."},
    {"hint_oldest_seconds", false, STATS (hint_oldest), "Age of the oldest hint."},
    {"hints_full", false, STATS (hints_full), "Whether `limits/hints` is reached."},
    {"keys", false, STATS (keys), "Estimated number of keys on the node."},
    {"tombstones", false, STATS (tombstones),
     "Deleted keys that await their purge (disk-space.md#space-of-deleted-keys)."},
    {"purge_overdue_seconds", false, STATUS (purge_overdue),
     "How late the purge of expired or deleted keys is (disk-space.md#purges-that-are-overdue)."},
    {"transfers", false, STATS (transfers), "Slots being moved or rebuilt on the node."},
    {"peers_up", false, STATS (peers_up), "Other members that the node reaches."},
    {"peers_down", false, STATS (peers_down), "Members that the node cannot reach."},
    {"requests_in_flight", false, STATS (in_flight), "Requests in progress."},
    {"requests_in_flight_limit", false, STATS (in_flight_limit),
     "Requests allowed at a time: `limits/in_flight`, or fewer during an overload."},
    {"background_allowance", false, STATS (allowance),
     "Throttle level of background work, from 1 (slowest) to 64 "
     "(operations.md#throttling-background-work)."},
    {"background_paused", false, STATS (paused),
     "Kinds of background work (hints, transfers, anti-entropy) that an operator has paused."},
    {"memory_bytes", false, STATS (rss), "Resident memory of the node's process."},
    {"cache_hits_total", true, STATS (cache_hits), "Pages and records found in the cache."},
    {"cache_misses_total", true, STATS (cache_misses),
     "Pages not found in the cache. If it rises while disk waits do not, a larger `store/cache` "
     "saves CPU time."},
    {"cache_size_bytes", false, STATS (cache_size), "The cache's size limit, `store/cache`."},
    {"cache_used_bytes", false, STATS (cache_used), "The cache's estimated size."},
    {"disk_waits_total", true, STATS (disk_waits),
     "Reads and writes that waited for a page from disk. If nearly all do, the keys in use do not "
     "fit in memory (sizing.md)."},
    {"disk_waiting", false, STATS (disk_waiting),
     "Reads and writes that wait for the disk now. Hundreds mean that the disk or the CPU is at "
     "its limit."},
    {"disk_stalls_total", true, STATS (disk_stalls),
     "Disk reads that held up all other requests. If it rises, give the node more memory."},
    {"disk_used_bytes", false, STATS (disk), "Size of the data directory."},
    {"disk_free_bytes", false, STATS (disk_free), "Free space on the data directory's disk."},
    {"disk_full", false, STATS (disk_full),
     "Whether the node rejects puts and increments, because its disk is full."},
    {"near_limit_writes_total", true, STATUS (near_limit),
     "Writes that have grown a key to 80 % of a limit or more (protocol.md#fields)."},
    {"scrub_end_timestamp_seconds", false, STATUS (scrubbed),
     "When the last scrub ended, or 0 before the first. Scrubs should be less than twice "
     "`store/scrub` apart (recovery.md#scrubs)."},
    {"aside_folders", false, STATUS (asides),
     "Corrupt or outdated directories that the node keeps quarantined "
     "(recovery.md#quarantined-data)."},
};

static void s_head (FILE *out, const char *name, const char *type, const char *help)
{
    fprintf (out, "# HELP cartwheel_%s %s\n# TYPE cartwheel_%s %s\n", name, help, name, type);
}

/*  Writes `name="value"` after `before`. The value is escaped as by print_json. */
static void s_label (FILE *out, char before, const char *name, bytes_t value)
{
    char *text = print_text (value, true);
    fprintf (out, "%c%s=\"", before, name);
    for (const char *at = text; *at; at++) {
        if (*at == '"' || *at == '\\')
            fputc ('\\', out);
        fputc (*at, out);
    }
    fputc ('"', out);
    free (text);
}

/*  Begins a sample with its first label. */
static void s_begin (FILE *out, const char *name, const char *label, bytes_t value)
{
    fprintf (out, "cartwheel_%s", name);
    s_label (out, '{', label, value);
}

static void s_sample (FILE *out, const char *name, const target_t *target)
{
    bytes_t node = poller_name (target);
    s_begin (out, name, "node",
             node.size > 0 ? node : bytes_text (target->callee.contact.endpoint));
}

/*  The next node that answers, from `*at` on, or NULL. */
static const target_t *s_each (const scrape_t *self, size_t *at)
{
    while (*at < self->nodes.count) {
        const target_t *target = self->nodes.items[(*at)++].target;
        if (poller_answers (target))
            return target;
    }
    return NULL;
}

/*  Returns true if each replica of a key can have its own machine. Otherwise a machine is not what
 *  fails. */
static bool s_names_machines (const status_reply_t *view)
{
    return view && view->machines.spread && node_view_count_machines (view) >= view->n;
}

/*  Returns the node's region by the last status of any node, also if none answers now. */
static bytes_t s_region (const poller_t *poller, bytes_t name)
{
    for (size_t i = 0; i < poller->count; i++) {
        const member_status_t *member = node_view_find (poller_status (poller->targets[i]), name);
        if (member)
            return member->region;
    }
    return (bytes_t){0};
}

static void s_up (const scrape_t *self)
{
    FILE *out = self->out;
    s_head (
        out, "node_up", "gauge",
        "Whether the node has answered within 3 s, and its peer port and disk work. It has the "
        "label `machine` if replicas are spread over at least `n` machines (members.md#machines).");
    bool names_machines = s_names_machines (self->view);
    for (size_t i = 0; i < self->nodes.count; i++) {
        const target_t *target = self->nodes.items[i].target;
        bytes_t name = poller_name (target), region = s_region (self->poller, name);
        const member_status_t *member = names_machines ? node_view_find (self->view, name) : NULL;
        s_sample (out, "node_up", target);
        if (region.size > 0)
            s_label (out, ',', "region", region);
        if (member)
            s_label (out, ',', "machine", member->machine);
        fprintf (out, "} %d\n", poller_answers (target) && self->nodes.items[i].fault.size == 0);
    }
}

static void s_refuses (const scrape_t *self)
{
    s_head (self->out, "node_refuses", "gauge",
            "Whether the node runs, but rejects the credentials of `cartwheel web`. "
            "`cartwheel_node_up` is then 0.");
    for (size_t i = 0; i < self->nodes.count; i++) {
        const target_t *target = self->nodes.items[i].target;
        s_sample (self->out, "node_refuses", target);
        fprintf (self->out, "} %d\n", poller_refusal (self->poller, target) != NULL);
    }
}

static void s_info (const scrape_t *self)
{
    const target_t *target;
    s_head (self->out, "node_info", "gauge", "Always 1, with the label `version`.");
    for (size_t i = 0; (target = s_each (self, &i));) {
        if (!HAS (ping_reply, &target->pong.ping, version))
            continue;
        s_sample (self->out, "node_info", target);
        s_label (self->out, ',', "version", target->pong.ping.version);
        fputs ("} 1\n", self->out);
    }
}

static void s_metric (const scrape_t *self, const metric_t *metric)
{
    const target_t *target;
    s_head (self->out, metric->name, metric->counter ? "counter" : "gauge", metric->help);
    for (size_t i = 0; (target = s_each (self, &i));) {
        const void *reply = metric->field.schema == &status_reply_schema
                                ? (const void *) poller_status (target)
                                : poller_stats (target);
        if (!record_field_is_given (metric->field, reply))
            continue;
        s_sample (self->out, metric->name, target);
        fprintf (self->out, "} %" PRIu64 "\n", record_field_number (metric->field, reply));
    }
}

static void s_clocks (const scrape_t *self)
{
    s_head (self->out, "clock_offset_seconds", "gauge",
            "How far the node's clock is ahead of the members' median. Of two nodes, one wrong "
            "clock gives both an offset.");
    for (size_t i = 0; i < self->nodes.count; i++) {
        const observed_node_t *node = &self->nodes.items[i];
        if (!node->has_clock_offset || !poller_answers (node->target))
            continue;
        s_sample (self->out, "clock_offset_seconds", node->target);
        fprintf (self->out, "} %.3f\n", (double) node->clock_offset / 1e3);
    }
}

static void s_overloads (const scrape_t *self)
{
    static const char *const resources[] = {"cpu", "disk", "link"};
    const target_t *target;
    s_head (
        self->out, "node_overloaded", "gauge",
        "Whether the node has rejected requests within 5 s. The label `resource` is `cpu`, `disk`, "
        "or `link` (the network between nodes). `link` also sets `cpu`, so look at `link` first.");
    for (size_t i = 0; (target = s_each (self, &i));) {
        const member_status_t *own = node_view_own (poller_status (target));
        for (size_t k = 0; k < sizeof resources / sizeof *resources; k++) {
            s_sample (self->out, "node_overloaded", target);
            fprintf (self->out, ",resource=\"%s\"} %d\n", resources[k],
                     own && (bytes_equal (own->overload, bytes_text (resources[k])) ||
                             (own->link_bound && strcmp ("link", resources[k]) == 0)));
        }
    }
}

/*  These have the label `region` in place of `node`. */
static void s_regions (const scrape_t *self)
{
    static const struct {
        const char *name, *help;
    } metrics[] = {
        {"region_replicas", "The region's number of replicas."},
        {"region_nodes", "Members in the region."},
        {"region_reachable", "Reachable members in the region."},
        {"region_can_lose", "Whether the cluster can lose this region, because another has all "
                            "data (regions.md#the-cost-of-a-loss)."},
        {"region_needed_for_locks",
         "Whether conditional writes would stop without this region (regions.md#locks)."},
        {"region_lag_seconds", "Age of the oldest write that the region may lack."},
        {"region_lag_known",
         "Whether all nodes of the other regions answer. If not, the true lag can be larger."},
    };
    region_rows_t rows =
        self->view ? region_report_merge (self->view, &self->replies) : (region_rows_t){0};
    for (size_t i = 0; rows.count > 0 && i < sizeof metrics / sizeof *metrics; i++) {
        s_head (self->out, metrics[i].name, "gauge", metrics[i].help);
        for (const region_row_t *row = rows.items; row < rows.items + rows.count; row++) {
            const region_status_t *region = &row->region;
            const double values[sizeof metrics / sizeof *metrics] = {
                region->n,     (double) region->nodes, (double) region->reachable,
                row->can_lose, region->needed,         (double) region->lag / 1e3,
                row->lag_known};
            s_begin (self->out, metrics[i].name, "region", region->name);
            fprintf (self->out, "} %.12g\n", values[i]);
        }
    }
    free (rows.items);
}

/*  This has the labels of a follower in place of `node`. */
static void s_backups (const scrape_t *self)
{
    follower_status_list_t rows = follower_note_merge (&self->replies);
    s_head (self->out, "backup_lag_seconds", "gauge",
            "Age of the oldest write that the backup might lack, or a billion until all keys are "
            "copied once. The labels are `backup` and `folder`.");
    for (size_t i = 0; i < rows.count; i++) {
        const follower_status_t *row = &rows.items[i];
        s_begin (self->out, "backup_lag_seconds", "backup", row->name);
        s_label (self->out, ',', "folder", row->folder);
        fprintf (self->out, "} %.3f\n",
                 HAS (follower_status, row, lag) ? (double) row->lag / 1e3 : INCOMPLETE_LAG_S);
    }
    free (rows.items);
}

/*  These have the labels of a gateway in place of `node`. */
static void s_gateways (const scrape_t *self)
{
    static const struct {
        const char *name;
        record_field_t field;
        double unit;
        const char *help;
    } metrics[] = {
        {"gateway_requests_total", GATEWAY (requests), 1, "Commands or HTTP requests answered."},
        {"gateway_errors_total", GATEWAY (errors), 1,
         "Redis commands that got `NOPERM`, `TRYAGAIN` or an unknown outcome, or HTTP statuses "
         "from 500."},
        {"gateway_latency_seconds", GATEWAY (p99), 1e6, "The p99 latency in the last 2 s, or 0."},
        {"gateway_overloaded_total", GATEWAY (overloaded), 1,
         "Redis commands rejected after a long wait."},
        {"gateway_refused_total", GATEWAY (refused), 1, "Redis commands rejected with `NOPERM`."},
        {"gateway_merged_commands_total", GATEWAY (merged), 1,
         "Redis commands served by merging (redis.md#without-a-majority)."},
        {"gateway_connections_rejected_total", GATEWAY (rejected), 1,
         "New connections that met the gateway's limit, and were rejected, had to wait, or "
         "replaced another."},
        {"gateway_certificate_expiry_timestamp_seconds", GATEWAY (certificate_expiry), 1e3,
         "The earliest expiry in the TLS certificate chain in use "
         "(security.md#tls-ssl-for-gateways-and-the-dashboard). The dashboard's "
         "own has a `gateway` that begins with `web://`."},
    };
    gateway_status_list_t rows = gateway_note_merge (&self->replies);
    const listener_t *page = self->poller->page;
    char *address = page && page->tls.enabled ? print_format ("web://%s", page->text) : NULL;
    gateway_status_t own = {0};
    if (address) {
        GIVE (gateway_status, &own, address, bytes_text (address));
        GIVE (gateway_status, &own, certificate_expiry, page->tls.expiry_ms);
    }
    for (size_t i = 0; i < sizeof metrics / sizeof *metrics; i++) {
        s_head (self->out, metrics[i].name, metrics[i].unit > 1 ? "gauge" : "counter",
                metrics[i].help);
        for (size_t k = 0; k <= rows.count; k++) {
            const gateway_status_t *row = k < rows.count ? &rows.items[k] : &own;
            if (!record_field_is_given (metrics[i].field, row))
                continue;
            s_begin (self->out, metrics[i].name, "gateway", row->address);
            s_label (self->out, ',', "machine", row->name);
            fprintf (self->out, "} %.*f\n", metrics[i].unit > 1 ? 6 : 0,
                     (double) record_field_number (metrics[i].field, row) / metrics[i].unit);
        }
    }
    free (address);
    free (rows.items);
}

static void s_damage (const scrape_t *self)
{
    const bytes_t scheme = bytes_text ("backup://");
    gateway_status_list_t rows = gateway_note_merge_services (&self->replies);
    s_head (self->out, "backup_reported_damage_seconds", "gauge",
            "When the backup found a corrupt or missing file, if within the last day. The labels "
            "are `backup` and `machine`.");
    for (size_t i = 0; i < rows.count; i++) {
        const gateway_status_t *row = &rows.items[i];
        if (row->damaged == 0 || !bytes_begin (row->address, scheme))
            continue;
        s_begin (self->out, "backup_reported_damage_seconds", "backup",
                 bytes_view (row->address.data + scheme.size, row->address.size - scheme.size));
        s_label (self->out, ',', "machine", row->name);
        fprintf (self->out, "} %.3f\n", (double) row->damaged / 1e3);
    }
    free (rows.items);
}

static void s_cpu (const scrape_t *self)
{
    const target_t *target;
    s_head (self->out, "cpu_seconds_total", "counter", "CPU time of the node's process.");
    for (size_t i = 0; (target = s_each (self, &i));) {
        if (!HAS (status_reply, poller_status (target), cpu_ms))
            continue;
        s_sample (self->out, "cpu_seconds_total", target);
        fprintf (self->out, "} %.3f\n", (double) poller_status (target)->cpu_ms / 1e3);
    }
}

static void s_errors (const scrape_t *self)
{
    const target_t *target;
    s_head (self->out, "errors_total", "counter",
            "Failed requests, by their `status` (protocol.md#3-replies).");
    for (size_t i = 0; (target = s_each (self, &i));) {
        const errors_t *errors = &poller_stats (target)->errors;
        for (record_field_t field = {&errors_schema, 0}; field.index < errors_schema.count;
             field.index++) {
            if (!record_field_is_given (field, errors))
                continue;
            s_sample (self->out, "errors_total", target);
            fprintf (self->out, ",status=\"%s\"} %" PRIu64 "\n",
                     errors_schema.fields[field.index].name, record_field_number (field, errors));
        }
    }
}

/*  A time in `stats`, and its labels. A table of them ends with {0}. */
typedef struct {
    const char *labels;
    record_field_t field;
} figure_t;

#define OP_FIGURE(op, figure) {",op=\"" #op "\",figure=\"" #figure "\"", STATS (op##_##figure)}
#define OP_FIGURES(op)                                                                    \
    OP_FIGURE (op, mean), OP_FIGURE (op, p50), OP_FIGURE (op, p99), OP_FIGURE (op, p999), \
        OP_FIGURE (op, max)
#define DISK_FIGURE(figure) {",figure=\"" #figure "\"", STATS (disk_##figure)}

static void s_figures (const scrape_t *self, const char *name, const char *help,
                       const figure_t *figures)
{
    const target_t *target;
    s_head (self->out, name, "gauge", help);
    for (size_t i = 0; (target = s_each (self, &i));)
        for (const figure_t *figure = figures; figure->labels; figure++) {
            if (!record_field_is_given (figure->field, poller_stats (target)))
                continue;
            s_sample (self->out, name, target);
            fprintf (self->out, "%s} %.6f\n", figure->labels,
                     (double) record_field_number (figure->field, poller_stats (target)) / 1e6);
        }
}

static void s_latency (const scrape_t *self)
{
    static const figure_t ops[] = {
        OP_FIGURES (get), OP_FIGURES (put), OP_FIGURE (settle, p50), OP_FIGURE (settle, p99), {0}};
    static const figure_t waits[] = {DISK_FIGURE (p50), DISK_FIGURE (p99), DISK_FIGURE (p999), {0}};
    s_figures (
        self, "latency_seconds",
        "Time from a request's arrival to its reply, over the last `monitor/interval`; 0 if idle.",
        ops);
    s_figures (self, "disk_wait_seconds",
               "How long requests waited for the disk, and for a CPU, in the last "
               "`monitor/interval`; 0 if none did. The label `figure` is `p50`, `p99` or `p999`.",
               waits);
}

/*  Writes one op's latency histogram. Counts are cumulative, so rare scrapes miss no slow
 *  request. */
static void s_spread (FILE *out, const target_t *target, const latency_histogram_t *spread)
{
    uint64_t count = 0;
    for (size_t i = 0; i < spread->buckets.count; i++) {
        const bucket_t *bucket = &spread->buckets.items[i];
        count = bucket->count;
        s_sample (out, "request_duration_seconds_bucket", target);
        s_label (out, ',', "op", spread->op);
        if (HAS (bucket, bucket, most))
            fprintf (out, ",le=\"%g\"} %" PRIu64 "\n", (double) bucket->most / 1e6, count);
        else
            fprintf (out, ",le=\"+Inf\"} %" PRIu64 "\n", count);
    }
    s_sample (out, "request_duration_seconds_sum", target);
    s_label (out, ',', "op", spread->op);
    fprintf (out, "} %.6f\n", (double) spread->sum / 1e6);
    s_sample (out, "request_duration_seconds_count", target);
    s_label (out, ',', "op", spread->op);
    fprintf (out, "} %" PRIu64 "\n", count);
}

static void s_spreads (const scrape_t *self)
{
    const target_t *target;
    s_head (self->out, "request_duration_seconds", "histogram",
            "Histogram of the requests' latency since the node's start.");
    for (size_t i = 0; (target = s_each (self, &i));)
        for (size_t op = 0; op < poller_stats (target)->spreads.count; op++)
            s_spread (self->out, target, &poller_stats (target)->spreads.items[op]);
}

char *report_metrics (const poller_t *poller)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream (&text, &size);
    if (!out)
        return memory_string ("");
    const target_t *source = poller_view_source (poller);
    scrape_t self = {out, poller, source ? poller_status (source) : NULL, report_observe (poller),
                     poller_replies (poller, ASK_STATUS)};
    s_up (&self);
    s_refuses (&self);
    s_info (&self);
    for (size_t i = 0; i < sizeof s_metrics / sizeof *s_metrics; i++)
        s_metric (&self, &s_metrics[i]);
    s_clocks (&self);
    s_overloads (&self);
    s_regions (&self);
    s_backups (&self);
    s_damage (&self);
    s_gateways (&self);
    s_cpu (&self);
    s_errors (&self);
    s_latency (&self);
    s_spreads (&self);
    report_clear_observed (&self.nodes);
    replies_clear (&self.replies);
    fclose (out);
    return text;
}
