/*  status_report.c - the JSON that the page displays; see status_report.h. */
#include "status_report.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/routing/directory.h"
#include "messages/memory.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"
#include "tools/cli/node_view.h"
#include "messages/record_field.h"
#include "tools/cli/region_report.h"
#include "tools/commands/status/follower_note.h"
#include "tools/commands/status/gateway_note.h"
#include "tools/commands/status/restart_note.h"

#define MEMBER(field) RECORD_FIELD (member_status, field)
#define STATUS(field) RECORD_FIELD (status_reply, field)

/*  The fields that a node has from its row in the view, and from its own `status`. */
static const record_field_t s_of_member[] = {
    MEMBER (state),    MEMBER (region),     MEMBER (zone),     MEMBER (weight),
    MEMBER (slots),    MEMBER (rebuilding), MEMBER (overload), MEMBER (machine),
    MEMBER (shard_of), MEMBER (link_bound), MEMBER (probes),   MEMBER (late_probes),
    MEMBER (late_ms)};
static const record_field_t s_of_status[] = {
    STATUS (ready),        STATUS (uptime),        STATUS (version),      STATUS (hints),
    STATUS (keys),         STATUS (unreadable),    STATUS (unwritable),   STATUS (spare_reads),
    STATUS (spare_writes), STATUS (paused),        STATUS (expiry_waits), STATUS (n),
    STATUS (steps),        STATUS (purge_overdue), STATUS (undecidable),  STATUS (spare_votes),
    STATUS (scrubbed),     STATUS (security),      STATUS (secret),       STATUS (tokens),
    STATUS (cpu_ms),       STATUS (cpu_percent)};

static const char *s_health_name (health_t health)
{
    switch (health) {
    case HEALTH_LEFT: return "left";
    case HEALTH_FINE: return "healthy";
    case HEALTH_CATCHING_UP: return "catching_up";
    case HEALTH_MOVING: return "moving";
    case HEALTH_DEGRADED: return "degraded";
    case HEALTH_JOINING_OR_LEAVING:
    case HEALTH_NOT_READY: return "not_ready";
    case HEALTH_UNAVAILABLE: return "unavailable";
    }
    return "not_ready";
}

/* ---- what the nodes say about each other ---- */

/*  Nodes whose names are not known yet come last. */
static int s_compare_names (bytes_t one, bytes_t other)
{
    return one.size > 0 && other.size > 0 ? bytes_compare (one, other)
                                          : (one.size == 0) - (other.size == 0);
}

static int s_by_name (const void *left, const void *right)
{
    const target_t *one = ((const observed_node_t *) left)->target;
    const target_t *other = ((const observed_node_t *) right)->target;
    int order = s_compare_names (poller_name (one), poller_name (other));
    return order ? order : strcmp (one->callee.contact.endpoint, other->callee.contact.endpoint);
}

static int s_has_name (const void *name, const void *node)
{
    return s_compare_names (*(const bytes_t *) name,
                            poller_name (((const observed_node_t *) node)->target));
}

static void s_observe (observed_node_t *node, bytes_t witness, const member_status_t *member)
{
    label_list_t *missed = &node->missed_by;
    if (!member->reachable) {
        missed->items = memory_grow (missed->items, missed->count, sizeof *missed->items);
        missed->items[missed->count++].name = witness;
    }
    if (HAS (member_status, member, clock_offset) &&
        llabs (member->clock_offset) >= llabs (node->clock_offset)) {
        node->has_clock_offset = true;
        node->clock_offset = member->clock_offset;
    }
    if (node->fault.size == 0)
        node->fault = member->fault;
}

/*  Adds what one node says about the members. Of two with one name, the first counts. */
static void s_hear (observed_nodes_t nodes, const target_t *witness)
{
    const member_status_list_t *members = &poller_status (witness)->members;
    bool *done = memory_new (nodes.count, sizeof *done);
    for (size_t i = 0; i < members->count; i++) {
        observed_node_t *node =
            bsearch (&members->items[i].name, nodes.items, nodes.count, sizeof *node, s_has_name);
        if (!node || done[node - nodes.items])
            continue;
        done[node - nodes.items] = true;
        s_observe (node, poller_name (witness), &members->items[i]);
    }
    free (done);
}

observed_nodes_t report_observe (const poller_t *poller)
{
    observed_nodes_t nodes = {.items = memory_new (poller->count, sizeof *nodes.items)};
    for (size_t i = 0; i < poller->count; i++)
        if (poller_shows (poller, poller->targets[i]))
            nodes.items[nodes.count++].target = poller->targets[i];
    qsort (nodes.items, nodes.count, sizeof *nodes.items, s_by_name);
    for (size_t i = 0; i < nodes.count; i++)
        if (poller_answers (nodes.items[i].target))
            s_hear (nodes, nodes.items[i].target);
    return nodes;
}

void report_clear_observed (observed_nodes_t *nodes)
{
    for (size_t i = 0; i < nodes->count; i++)
        free (nodes->items[i].missed_by.items);
    free (nodes->items);
    *nodes = (observed_nodes_t){0};
}

/* ---- JSON ---- */

/*  Adds those of the fields that the record has to a JSON object. All are of one MAP record. */
static void s_copy (json_t *to, const void *record, const record_field_t *fields, size_t count)
{
    const schema_t *schema = fields->schema;
    void *part = memcpy (memory_new (1, schema->size), record, schema->size);
    memset (part, 0, CODEC_WORDS (schema->count) * sizeof (uint64_t));
    for (size_t i = 0; i < count; i++)
        if (record_field_is_given (fields[i], record))
            codec_mark (part, fields[i].index);
    json_object_update_new (to, print_json_record (schema, part));
    free (part);
}

static json_t *s_rate (double rate)
{
    return rate < 0 ? json_null () : json_real (rate);
}

/*  Returns a reply without its head, or null if there is none. */
static json_t *s_reply (const answer_t *answer)
{
    json_t *reply = answer->frame.size > 0 ? print_json (answer->frame) : json_null ();
    json_object_del (reply, "id");
    json_object_del (reply, "status");
    return reply;
}

static void s_add_figures (json_t *node, const target_t *target)
{
    s_copy (node, poller_status (target), s_of_status, sizeof s_of_status / sizeof *s_of_status);
    if (HAS (ping_reply, &target->pong.ping, version))
        json_object_set_new (node, "release", print_json_text (target->pong.ping.version));
    json_object_set_new (
        node, "stream",
        json_boolean (target->heard_ms && clock_now_ms () < target->heard_ms + 10000));
    json_object_set_new (node, "reads", s_rate (target->reads));
    json_object_set_new (node, "writes", s_rate (target->writes));
    json_object_set_new (node, "errors", s_rate (target->errors));
    json_object_set_new (node, "waits", s_rate (target->disk_waits));
    json_object_set_new (node, "hit_percent", s_rate (target->hit_percent));
    json_t *stats = s_reply (&target->last_stats);
    json_object_del (stats, "top_keys"); /* This report needs no token, so it names no keys. */
    json_object_set_new (node, "stats", stats);
}

/*  Describes one node. Its own figures are included only while it responds, so none are stale. */
static json_t *s_node (const poller_t *poller, const observed_node_t *seen,
                       const status_reply_t *view)
{
    const target_t *target = seen->target;
    json_t *missed_by = json_array ();
    for (size_t i = 0; i < seen->missed_by.count; i++)
        json_array_append_new (missed_by, print_json_text (seen->missed_by.items[i].name));
    json_t *silent =
        target->answered_ms
            ? json_integer ((json_int_t) (clock_now_ms () - target->answered_ms) / 1000)
            : json_null ();
    json_t *node = json_pack ("{s:o,s:s,s:b,s:o,s:o,s:s*,s:s*}", "name",
                              print_json_text (poller_name (target)), "client",
                              target->callee.contact.endpoint, "answers", poller_answers (target),
                              "silent", silent, "missed_by", missed_by, "refusal",
                              poller_refusal (poller, target), "stranger", target->callee.stranger);
    if (seen->fault.size > 0)
        json_object_set_new (node, "fault", print_json_text (seen->fault));
    const member_status_t *member = view ? node_view_find (view, poller_name (target)) : NULL;
    if (member)
        s_copy (node, member, s_of_member, sizeof s_of_member / sizeof *s_of_member);
    if (llabs (seen->clock_offset) > LIMIT_CLOCK_MS)
        json_object_set_new (node, "clock_offset", json_integer (seen->clock_offset));
    if (poller_answers (target))
        s_add_figures (node, target);
    return node;
}

static json_t *s_nodes (const poller_t *poller, const status_reply_t *view)
{
    json_t *nodes = json_array ();
    observed_nodes_t seen = report_observe (poller);
    for (size_t i = 0; i < seen.count; i++)
        json_array_append_new (nodes, s_node (poller, &seen.items[i], view));
    report_clear_observed (&seen);
    return nodes;
}

static json_t *s_transfers (const poller_t *poller)
{
    json_t *transfers = json_array ();
    moving_slots_t slots = poller_transfers (poller);
    for (size_t i = 0; i < slots.count; i++) {
        json_t *transfer = print_json_record (&transfer_schema, slots.items[i].transfer);
        if (slots.items[i].rate >= 0)
            json_object_set_new (transfer, "rate", json_real (slots.items[i].rate));
        json_array_append_new (transfers, transfer);
    }
    free (slots.items);
    return transfers;
}

/*  Says why no node responds. The caller frees the text. */
static char *s_explain_silence (const poller_t *poller)
{
    char why[LIMIT_SENTENCE_BYTES] = "";
    directory_explain (poller->options->directory, why);
    if (*why)
        return memory_string (why);
    if (poller->ring.frame.size > 0)
        return print_format ("no node of cluster %.*s answers",
                             PRINT_RUN (poller->ring.ring.cluster));
    return print_format ("no node answers at %s; check that one runs with that listen/client",
                         poller->targets[0]->callee.contact.endpoint);
}

static json_t *s_part (bytes_t text)
{
    return json_sprintf ("%.*s", PRINT_RUN (text));
}

/*  Returns the fields about the health, as the node in the worst state reports it. */
static json_t *s_health (const poller_t *poller)
{
    static const char *const format = "{s:o,s:s,s:s,s:o,s:o}";
    const target_t *worst = poller_worst (poller);
    if (worst)
        return json_pack (format, "health", json_string (worst->health.line), "summary",
                          worst->summary, "state", s_health_name (worst->health.health), "cause",
                          s_part (worst->health.cause), "notes", s_part (worst->health.notes));
    const target_t *refuser = poller_refuser (poller);
    const char *state = refuser ? "refused" : "unreachable";
    char *why = refuser ? memory_string (refuser->refusal) : s_explain_silence (poller);
    char *cause = print_text (bytes_text (why), false);
    json_t *health =
        json_pack (format, "health", json_sprintf ("%s: %s", state, cause), "summary",
                   refuser ? "The nodes refuse the credentials of this page." : "No node answers.",
                   "state", state, "cause", json_string (cause), "notes", json_string (""));
    free (cause);
    free (why);
    return health;
}

json_t *report_status (const poller_t *poller)
{
    const target_t *source = poller_view_source (poller);
    const status_reply_t *view = source ? poller_status (source) : NULL;
    const ring_reply_t *ring = poller->ring.frame.size > 0 ? &poller->ring.ring : NULL;
    json_t *json = json_object ();
    json_object_set_new (json, "time", json_integer ((json_int_t) timestamp_now_ms ()));
    json_object_update_new (json, s_health (poller));
    json_object_set_new (json, "view",
                         source ? print_json_text (poller_name (source)) : json_null ());
    json_object_set_new (json, "version", /* of /api/ring */
                         ring ? json_integer ((json_int_t) ring->version) : json_null ());
    json_object_set_new (json, "cluster", ring ? print_json_text (ring->cluster) : json_null ());
    json_object_set_new (json, "nodes", s_nodes (poller, view));
    replies_t replies = poller_replies (poller, ASK_STATUS);
    if (view && view->regions.count > 0) {
        region_rows_t regions = region_report_merge (view, &replies);
        json_object_set_new (json, "regions", region_report_json (regions));
        free (regions.items);
    }
    follower_note_add (json, &replies);
    gateway_note_add (json, &replies);
    warnings_attach (restart_note_collect (view, &replies), json, "restart_warnings");
    replies_clear (&replies);
    json_object_set_new (json, "changes", member_changes_json (&poller->changes));
    json_object_set_new (json, "transfers", s_transfers (poller));
    json_object_set_new (json, "progress",
                         source ? rebalance_json (&poller->progress) : json_null ());
    return json;
}

json_t *report_ring_reply (const poller_t *poller)
{
    return s_reply (&poller->ring);
}

json_t *report_history (const poller_t *poller, history_span_t span)
{
    uint64_t now_ms = clock_now_ms ();
    json_int_t step_ms = history_step_ms (span);
    json_t *latest = json_object ();
    for (size_t i = 0; i < poller->count; i++) {
        char *name = print_text (poller_name (poller->targets[i]), true);
        if (*name && poller_answers (poller->targets[i]))
            json_object_set_new (latest, name,
                                 history_table_latest (&poller->histories, name, now_ms));
        free (name);
    }
    return json_pack ("{s:I,s:I,s:o,s:o}", "step", step_ms, "age",
                      (json_int_t) history_age_ms (span, now_ms), "nodes",
                      history_table_json (&poller->histories, span, now_ms), "latest", latest);
}
