/*  metrics.c - the figures of all nodes in Prometheus' text format; see status_report.h.
 *
 *  Metrics use base units (seconds, bytes) and the label `node`; counters end with _total. A node
 *  that does not reply has only cartwheel_node_up and _refuses, so its other series end.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "status_report.h"
#include "tools/gateways/shared/listener.h"

#define INCOMPLETE_LAG_S 1e9 /* of a backup whose first copy is not complete */

typedef struct {
    const char *name; /* without the prefix */
    bool counter;
    bool of_status; /* a field of the reply to `status`, not to `stats` */
    const char *field;
    const char *help;
} metric_t;

static const metric_t s_metrics[] = {
    {"node_ready", false, true, "ready",
     "Whether the node is a member whose slots all answer reads."},
    {"node_uptime_seconds", false, true, "uptime", "Time since the node's process started."},
    {"ring_version", false, true, "version", "Version of the ring that the node knows."},
    {"second_cluster", false, true, "second_cluster",
     "Whether this cluster and another one of its name claim the same address."},
    {"replicas", false, true, "n", "The fewest slots that a partition has: the cluster's n."},
    {"replicas_wanted", false, true, "replicas", "The n that all partitions are to have."},
    {"replicas_steps", false, true, "steps", "Slots that have yet to open or close for that n."},
    {"partitions_unreadable", false, true, "unreadable",
     "Partitions whose keys cannot be read through the node: too few owners answer."},
    {"partitions_unwritable", false, true, "unwritable",
     "Partitions whose keys cannot be written through the node: too few nodes take them."},
    {"partitions_undecidable", false, true, "undecidable",
     "Partitions whose conditional writes fail through the node: too few owners can vote."},
    {"reads_spare_nodes", false, true, "spare_reads",
     "How many more nodes may fail, whichever they are, before some key cannot be read."},
    {"writes_spare_nodes", false, true, "spare_writes",
     "How many more nodes may fail, whichever they are, before some key cannot be written."},
    {"votes_spare_nodes", false, true, "spare_votes",
     "How many more nodes may fail, whichever they are, before some conditional write fails."},
    {"gets_total", true, false, "gets", "Requests get that the node coordinated."},
    {"puts_total", true, false, "puts", "Requests put that the node coordinated."},
    {"deletes_total", true, false, "deletes", "Requests delete that the node coordinated."},
    {"adds_total", true, false, "adds", "Requests add that the node coordinated."},
    {"known_resends_total", true, false, "known_resends",
     "Resent writes that the node did not store a second time."},
    {"resend_window_seconds", false, false, "resend_window",
     "The age of the oldest write that the node remembers for its resends."},
    {"expired_values_total", true, false, "expired", "Values removed here after their ttl."},
    {"expiring_keys", false, false, "expiring", "Keys here that have a value with a ttl."},
    {"expiry_blocked", false, true, "expiry_waits",
     "Whether expired values stay here because a member is down."},
    {"not_found_total", true, false, "not_found", "Gets of keys without a live value."},
    {"conflicts_total", true, false, "conflicts", "Gets that answered more than one value."},
    {"read_repairs_total", true, false, "read_repairs", "Replicas mended after a get."},
    {"hints_stored_total", true, false, "hints_stored", "Hints taken for unreachable owners."},
    {"hints_delivered_total", true, false, "hints_delivered", "Hints handed to their owners."},
    {"hints_refused_total", true, false, "hints_refused",
     "Writes for unreachable owners that were not kept, for limits/hints was reached."},
    {"anti_entropy_exchanges_total", true, false, "anti_entropy_exchanges",
     "Comparisons of a partition with another owner."},
    {"anti_entropy_repairs_total", true, false, "anti_entropy_repairs",
     "Keys mended by such comparisons."},
    {"received_bytes_total", true, false, "bytes_in", "Bytes of requests from clients."},
    {"sent_bytes_total", true, false, "bytes_out", "Bytes of replies to clients."},
    {"hints", false, false, "hints", "Hints that wait here for other nodes."},
    {"hint_oldest_seconds", false, false, "hint_oldest", "Age of the oldest of them."},
    {"hints_full", false, false, "hints_full", "Whether limits/hints is reached."},
    {"keys", false, false, "keys", "Keys that the node holds, an estimate."},
    {"tombstones", false, false, "tombstones", "Deleted keys that are not purged yet."},
    {"purge_overdue_seconds", false, true, "purge_overdue",
     "How long expired or deleted keys here have been overdue for their purge."},
    {"transfers", false, false, "transfers", "Slots on the move or being rebuilt here."},
    {"peers_up", false, false, "peers_up", "Other members that the node reaches."},
    {"peers_down", false, false, "peers_down", "Other members that the node does not reach."},
    {"requests_in_flight", false, false, "in_flight", "Requests in progress."},
    {"requests_in_flight_limit", false, false, "in_flight_limit",
     "How many there may be before new ones are refused."},
    {"background_allowance", false, false, "allowance",
     "How much background work may do now, of 64."},
    {"background_paused", false, false, "paused",
     "Kinds of background work that an operator has paused here."},
    {"memory_bytes", false, false, "rss", "Resident memory of the node's process."},
    {"cache_hits_total", true, false, "cache_hits", "Pages that were found in store/cache."},
    {"cache_misses_total", true, false, "cache_misses", "Pages that were read into store/cache."},
    {"cache_size_bytes", false, false, "cache_size", "What store/cache may take."},
    {"cache_used_bytes", false, false, "cache_used", "What it takes now, an estimate."},
    {"disk_waits_total", true, false, "disk_waits",
     "Reads and writes of a key that waited for a page from the disk."},
    {"disk_waiting", false, false, "disk_waiting", "Those that wait now."},
    {"disk_stalls_total", true, false, "disk_stalls",
     "Times that all requests waited with one, because its pages did not stay in memory."},
    {"disk_used_bytes", false, false, "disk", "What the node's data folder takes."},
    {"disk_free_bytes", false, false, "disk_free", "What is left on its file system."},
    {"disk_full", false, false, "disk_full", "Whether the node takes no writes for want of room."},
    {"near_limit_writes_total", true, true, "near_limit",
     "Writes that have grown a key to 80 % of a limit or more."},
    {"scrub_end_timestamp_seconds", false, true, "scrubbed",
     "When the node last finished reading all its pages."},
    {"aside_folders", false, true, "asides",
     "Damaged or outdated stores that the node has set aside, and keeps in its data folder."},
};

static void s_head (FILE *out, const char *name, const char *type, const char *help)
{
    fprintf (out, "# HELP cartwheel_%s %s\n# TYPE cartwheel_%s %s\n", name, help, name, type);
}

/*  Quotes a label's value. print.h has already escaped a node's control characters. */
static void s_quote (FILE *out, const char *text)
{
    fputc ('"', out);
    for (; *text; text++) {
        if (*text == '"' || *text == '\\' || *text == '\n')
            fputc ('\\', out);
        fputc (*text == '\n' ? 'n' : *text, out);
    }
    fputc ('"', out);
}

static void s_sample (FILE *out, const char *name, const target_t *target)
{
    fprintf (out, "cartwheel_%s{node=", name);
    s_quote (out, target->name ? target->name : target->contact.endpoint);
}

/*  The next node to report, from `*at` on, or NULL. */
static const target_t *s_each (const poller_t *poller, size_t *at)
{
    while (*at < poller->count) {
        const target_t *target = poller->targets[(*at)++];
        if (poller_answers (target) && poller_shows (poller, target))
            return target;
    }
    return NULL;
}

/*  Returns the status that names the machines, if each replica of a key can have its own. Else a
 *  machine is not what fails, and the result is NULL. */
static const json_t *s_machines_view (const poller_t *poller)
{
    const target_t *source = poller_view_source (poller);
    const json_t *view = source ? source->status : NULL,
                 *members = json_object_get (view, "members");
    json_t *names = json_object ();
    for (size_t i = 0; i < json_array_size (members); i++) {
        const char *name =
            json_string_value (json_object_get (json_array_get (members, i), "machine"));
        json_object_set_new (names, name ? name : "", json_true ());
    }
    bool apart =
        json_is_true (json_object_get (json_object_get (view, "machines"), "spread")) &&
        (json_int_t) json_object_size (names) >= json_integer_value (json_object_get (view, "n"));
    json_decref (names);
    return apart ? view : NULL;
}

static const json_t *s_observed (const json_t *observations, const target_t *target,
                                 const char *field)
{
    return json_object_get (json_object_get (observations, target->name), field);
}

static void s_up (FILE *out, const poller_t *poller, const json_t *observations)
{
    s_head (out, "node_up", "gauge", "Whether the node, its peer port and its disk answer.");
    const json_t *view = s_machines_view (poller);
    for (size_t i = 0; i < poller->count; i++)
        if (poller_shows (poller, poller->targets[i])) {
            const char *region = report_region (poller, poller->targets[i]->name);
            s_sample (out, "node_up", poller->targets[i]);
            if (region) {
                fputs (",region=", out);
                s_quote (out, region);
            }
            const json_t *machine =
                json_object_get (poller_member (view, poller->targets[i]->name), "machine");
            if (json_is_string (machine)) {
                fputs (",machine=", out);
                s_quote (out, json_string_value (machine));
            }
            fprintf (out, "} %d\n",
                     poller_answers (poller->targets[i]) &&
                         !s_observed (observations, poller->targets[i], "fault"));
        }
}

static void s_refuses (FILE *out, const poller_t *poller)
{
    s_head (out, "node_refuses", "gauge",
            "Whether the node runs, but refuses the dashboard's credentials.");
    for (size_t i = 0; i < poller->count; i++)
        if (poller_shows (poller, poller->targets[i])) {
            s_sample (out, "node_refuses", poller->targets[i]);
            fprintf (out, "} %d\n", poller_refusal (poller, poller->targets[i]) != NULL);
        }
}

static void s_info (FILE *out, const poller_t *poller)
{
    const target_t *target;
    s_head (out, "node_info", "gauge", "Always 1, with the version of the node's program.");
    for (size_t i = 0; (target = s_each (poller, &i));) {
        const char *version = json_string_value (json_object_get (target->pong, "version"));
        if (!version)
            continue;
        s_sample (out, "node_info", target);
        fputs (",version=", out);
        s_quote (out, version);
        fputs ("} 1\n", out);
    }
}

static void s_metric (FILE *out, const poller_t *poller, const metric_t *metric)
{
    const target_t *target;
    s_head (out, metric->name, metric->counter ? "counter" : "gauge", metric->help);
    for (size_t i = 0; (target = s_each (poller, &i));) {
        const json_t *value =
            json_object_get (metric->of_status ? target->status : target->stats, metric->field);
        if (json_is_string (value)) /* a name: whether there is one */
            value = json_boolean (json_string_length (value) > 0);
        if (!json_is_integer (value) && !json_is_boolean (value))
            continue;
        s_sample (out, metric->name, target);
        fprintf (out, "} %" JSON_INTEGER_FORMAT "\n",
                 json_is_integer (value) ? json_integer_value (value) : json_is_true (value));
    }
}

static void s_clocks (FILE *out, const poller_t *poller, const json_t *observations)
{
    s_head (out, "clock_offset_seconds", "gauge",
            "How far the node's clock is ahead of the median of all; negative: behind.");
    for (size_t i = 0; i < poller->count; i++) {
        const target_t *target = poller->targets[i];
        const json_t *offset = s_observed (observations, target, "clock_offset");
        if (!offset || !poller_answers (target) || !poller_shows (poller, target))
            continue;
        s_sample (out, "clock_offset_seconds", target);
        fprintf (out, "} %.3f\n", (double) json_integer_value (offset) / 1e3);
    }
}

static void s_overloads (FILE *out, const poller_t *poller)
{
    static const char *const resources[] = {"cpu", "disk", "link"};
    const target_t *target;
    s_head (out, "node_overloaded", "gauge",
            "Whether the node refuses requests, because the resource is short.");
    for (size_t i = 0; (target = s_each (poller, &i));) {
        const json_t *member = poller_member (target->status, target->name);
        const char *lacking = json_string_value (json_object_get (member, "overload"));
        bool link = json_is_true (json_object_get (member, "link_bound"));
        for (size_t k = 0; k < sizeof resources / sizeof *resources; k++) {
            s_sample (out, "node_overloaded", target);
            fprintf (out, ",resource=\"%s\"} %d\n", resources[k],
                     (lacking && strcmp (lacking, resources[k]) == 0) ||
                         (link && strcmp ("link", resources[k]) == 0));
        }
    }
}

/*  These have the label `region` in place of `node`. */
static void s_regions (FILE *out, const poller_t *poller)
{
    static const struct {
        const char *name, *field;
        double unit; /* 0: whether the field is neither false nor null */
        const char *help;
    } metrics[] = {
        {"region_replicas", "n", 1, "Replicas that each key has in the region."},
        {"region_nodes", "nodes", 1, "Members in the region."},
        {"region_reachable", "reachable", 1, "Those that are reachable."},
        {"region_can_lose", "can_lose", 0, "Whether another region has all its replicas ready."},
        {"region_needed_for_locks", "needed", 0, "Whether conditional writes fail without it."},
        {"region_lag_seconds", "lag_least", 1e3,
         "Age of the oldest write that the region may lack."},
        {"region_lag_known", "lag", 0, "Whether each node of the other regions has reported it."},
    };
    json_t *regions = report_regions (poller);
    for (size_t i = 0; regions && i < sizeof metrics / sizeof *metrics; i++) {
        s_head (out, metrics[i].name, "gauge", metrics[i].help);
        for (size_t k = 0; k < json_array_size (regions); k++) {
            const json_t *region = json_array_get (regions, k);
            const json_t *value = json_object_get (region, metrics[i].field);
            const char *name = json_string_value (json_object_get (region, "name"));
            fprintf (out, "cartwheel_%s{region=", metrics[i].name);
            s_quote (out, name ? name : "");
            fprintf (out, "} %.12g\n",
                     metrics[i].unit > 0 ? json_number_value (value) / metrics[i].unit
                                         : !json_is_false (value) && !json_is_null (value));
        }
    }
    json_decref (regions);
}

static const char *s_text (const json_t *row, const char *name)
{
    const char *text = json_string_value (json_object_get (row, name));
    return text ? text : "";
}

/*  This has the labels of a follower in place of `node`. */
static void s_backups (FILE *out, const poller_t *poller)
{
    json_t *followers = report_followers (poller);
    s_head (out, "backup_lag_seconds", "gauge",
            "Age of the oldest write that the backup may lack.");
    for (size_t i = 0; i < json_array_size (followers); i++) {
        const json_t *row = json_array_get (followers, i), *lag = json_object_get (row, "lag");
        fputs ("cartwheel_backup_lag_seconds{backup=", out);
        s_quote (out, s_text (row, "name"));
        fputs (",folder=", out);
        s_quote (out, s_text (row, "folder"));
        fprintf (out, "} %.3f\n", lag ? json_number_value (lag) / 1e3 : INCOMPLETE_LAG_S);
    }
    json_decref (followers);
}

/*  These have the labels of a gateway in place of `node`. */
static void s_gateways (FILE *out, const poller_t *poller)
{
    static const struct {
        const char *name, *field;
        double unit;
        const char *help;
    } metrics[] = {
        {"gateway_requests_total", "requests", 1, "Commands or requests that it has answered."},
        {"gateway_errors_total", "errors", 1, "Those that it or the cluster could not serve."},
        {"gateway_latency_seconds", "p99", 1e6, "The p99 of its last report, or 0."},
        {"gateway_overloaded_total", "overloaded", 1, "Redis commands that had waited too long."},
        {"gateway_refused_total", "refused", 1, "Redis commands that it does not serve."},
        {"gateway_merged_commands_total", "merged", 1, "Redis commands that it has merged."},
        {"gateway_connections_rejected_total", "rejected", 1, "Connections that met its limit."},
        {"gateway_certificate_expiry_timestamp_seconds", "certificate_expiry", 1e3,
         "When its TLS certificate expires."},
    };
    json_t *rows = report_services (poller, true);
    rows = rows ? rows : json_array ();
    const listener_t *page = poller->page;
    if (page && page->tls.enabled)
        json_array_append_new (rows,
                               json_pack ("{s:s+,s:I}", "address", "web://", page->text,
                                          "certificate_expiry", (json_int_t) page->tls.expiry_ms));
    for (size_t i = 0; i < sizeof metrics / sizeof *metrics; i++) {
        s_head (out, metrics[i].name, metrics[i].unit > 1 ? "gauge" : "counter", metrics[i].help);
        for (size_t k = 0; k < json_array_size (rows); k++) {
            const json_t *row = json_array_get (rows, k);
            const json_t *value = json_object_get (row, metrics[i].field);
            if (!value)
                continue;
            fprintf (out, "cartwheel_%s{gateway=", metrics[i].name);
            s_quote (out, s_text (row, "address"));
            fputs (",machine=", out);
            s_quote (out, s_text (row, "name"));
            fprintf (out, "} %.*f\n", metrics[i].unit > 1 ? 6 : 0,
                     json_number_value (value) / metrics[i].unit);
        }
    }
    json_decref (rows);
}

static void s_damage (FILE *out, const poller_t *poller)
{
    json_t *rows = report_services (poller, false);
    s_head (out, "backup_reported_damage_seconds", "gauge",
            "When the backup has found a damaged or missing file, if within the last day.");
    for (size_t i = 0; i < json_array_size (rows); i++) {
        const json_t *row = json_array_get (rows, i);
        const char *name = strstr (s_text (row, "address"), "://");
        double time_ms = json_number_value (json_object_get (row, "damaged"));
        if (!name || time_ms <= 0)
            continue;
        fputs ("cartwheel_backup_reported_damage_seconds{backup=", out);
        s_quote (out, name + strlen ("://"));
        fputs (",machine=", out);
        s_quote (out, s_text (row, "name"));
        fprintf (out, "} %.3f\n", time_ms / 1e3);
    }
    json_decref (rows);
}

static void s_cpu (FILE *out, const poller_t *poller)
{
    const target_t *target;
    s_head (out, "cpu_seconds_total", "counter", "CPU time of the node's process.");
    for (size_t i = 0; (target = s_each (poller, &i));) {
        const json_t *used_ms = json_object_get (target->status, "cpu_ms");
        if (!used_ms)
            continue;
        s_sample (out, "cpu_seconds_total", target);
        fprintf (out, "} %.3f\n", json_number_value (used_ms) / 1e3);
    }
}

static void s_errors (FILE *out, const poller_t *poller)
{
    const target_t *target;
    s_head (out, "errors_total", "counter", "Replies that were neither ok nor not_found.");
    for (size_t i = 0; (target = s_each (poller, &i));) {
        const char *status;
        json_t *value;
        json_object_foreach (json_object_get (target->stats, "errors"), status, value)
        {
            s_sample (out, "errors_total", target);
            fputs (",status=", out);
            s_quote (out, status);
            fprintf (out, "} %" JSON_INTEGER_FORMAT "\n", json_integer_value (value));
        }
    }
}

/*  The fields of `stats` that begin with `op`. `labels` may be empty. */
static void s_figures (FILE *out, const char *name, const target_t *target, const char *op,
                       const char *labels)
{
    static const char *const figures[] = {"mean", "p50", "p99", "p999", "max"};
    for (size_t i = 0; i < sizeof figures / sizeof *figures; i++) {
        char field[32];
        snprintf (field, sizeof field, "%s_%s", op, figures[i]);
        const json_t *value = json_object_get (target->stats, field);
        if (!json_is_integer (value))
            continue;
        s_sample (out, name, target);
        fprintf (out, "%s,figure=\"%s\"} %.6f\n", labels, figures[i],
                 (double) json_integer_value (value) / 1e6);
    }
}

static void s_latency (FILE *out, const poller_t *poller)
{
    const target_t *target;
    s_head (out, "latency_seconds", "gauge",
            "Time of requests over the node's last interval, 0 where there were none.");
    for (size_t i = 0; (target = s_each (poller, &i));) {
        s_figures (out, "latency_seconds", target, "get", ",op=\"get\"");
        s_figures (out, "latency_seconds", target, "put", ",op=\"put\"");
        s_figures (out, "latency_seconds", target, "settle", ",op=\"settle\"");
    }
    s_head (out, "disk_wait_seconds", "gauge",
            "Time of waits for the disk over the node's last interval, 0 where there were none.");
    for (size_t i = 0; (target = s_each (poller, &i));)
        s_figures (out, "disk_wait_seconds", target, "disk", "");
}

/*  Writes one op's latency histogram. Counts are cumulative, so rare scrapes miss no slow
 *  request. */
static void s_spread (FILE *out, const target_t *target, const json_t *spread)
{
    size_t i;
    json_t *bucket;
    const char *op = json_string_value (json_object_get (spread, "op"));
    const json_t *buckets = json_object_get (spread, "buckets");
    json_int_t count = 0;
    if (!op)
        return;
    json_array_foreach (buckets, i, bucket)
    {
        const json_t *max = json_object_get (bucket, "most");
        count = json_integer_value (json_object_get (bucket, "count"));
        s_sample (out, "request_duration_seconds_bucket", target);
        fputs (",op=", out);
        s_quote (out, op);
        if (max)
            fprintf (out, ",le=\"%g\"} %" JSON_INTEGER_FORMAT "\n",
                     (double) json_integer_value (max) / 1e6, count);
        else
            fprintf (out, ",le=\"+Inf\"} %" JSON_INTEGER_FORMAT "\n", count);
    }
    s_sample (out, "request_duration_seconds_sum", target);
    fputs (",op=", out);
    s_quote (out, op);
    fprintf (out, "} %.6f\n", (double) json_integer_value (json_object_get (spread, "sum")) / 1e6);
    s_sample (out, "request_duration_seconds_count", target);
    fputs (",op=", out);
    s_quote (out, op);
    fprintf (out, "} %" JSON_INTEGER_FORMAT "\n", count);
}

static void s_spreads (FILE *out, const poller_t *poller)
{
    const target_t *target;
    s_head (out, "request_duration_seconds", "histogram",
            "Time of requests since the node's process started.");
    for (size_t i = 0; (target = s_each (poller, &i));) {
        size_t op;
        json_t *spread;
        json_array_foreach (json_object_get (target->stats, "spreads"), op, spread)
        {
            s_spread (out, target, spread);
        }
    }
}

char *report_metrics (const poller_t *poller)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream (&text, &size);
    if (!out)
        return memory_string ("");
    json_t *observations = report_observations (poller);
    s_up (out, poller, observations);
    s_refuses (out, poller);
    s_info (out, poller);
    for (size_t i = 0; i < sizeof s_metrics / sizeof *s_metrics; i++)
        s_metric (out, poller, &s_metrics[i]);
    s_clocks (out, poller, observations);
    json_decref (observations);
    s_overloads (out, poller);
    s_regions (out, poller);
    s_backups (out, poller);
    s_damage (out, poller);
    s_gateways (out, poller);
    s_cpu (out, poller);
    s_errors (out, poller);
    s_latency (out, poller);
    s_spreads (out, poller);
    fclose (out);
    return text;
}
