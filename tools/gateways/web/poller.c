/*  poller.c - see poller.h. */
#include "poller.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "client/routing/directory.h"
#include "client/routing/failover.h"
#include "messages/memory.h"
#include "tools/common/print.h"
#include "tools/cli/command.h"
#include "tools/cli/region_report.h"
#include "tools/commands/status/stream.h"

#define REFUSED_MS 5000u        /* A shorter refusal may be the moment at which a secret changes. */
#define POLLER_INTERVAL_MS 1000 /* between two requests for a node's status */
#define POLLER_ANSWER_MS 3000   /* time-out of a request */
/*  A plan of a large ring is costly. The next one waits this multiple of its duration, at most
 *  POLLER_PLAN_MS. */
#define POLLER_PLAN_PAUSE 20
#define POLLER_PLAN_MS 8000

/* ---- nodes ---- */

static target_t *s_find (const poller_t *self, const char *endpoint)
{
    for (size_t i = 0; i < self->count; i++)
        if (!strcmp (self->targets[i]->contact.endpoint, endpoint))
            return self->targets[i];
    return NULL;
}

/*  Finds or adds the node at the endpoint. Returns NULL if it is invalid, or there are too many. */
static target_t *s_meet (poller_t *self, const char *endpoint, const uint8_t *key)
{
    target_t *target = s_find (self, endpoint);
    if (target && self->options->certificate && key &&
        memcmp (target->contact.key.public_key, key, CW_KEY_BYTES) != 0) {
        contact_close (&target->contact); /* the node has another certificate now */
        contact_open (&target->contact, self->options, endpoint, key);
        target->pong_connection = 0;
    }
    if (target || self->count == LIMIT_WEB_NODES_COUNT)
        return target;
    target = memory_new (1, sizeof *target);
    if (!contact_open (&target->contact, self->options, endpoint, key)) {
        contact_close (&target->contact);
        free (target);
        return NULL;
    }
    target->reads = target->writes = target->errors = target->disk_waits = target->hit_percent = -1;
    self->targets = memory_grow (self->targets, self->count, sizeof *self->targets);
    self->targets[self->count++] = target;
    return target;
}

static void s_rename (target_t *target, const char *name)
{
    if (target->name && !strcmp (target->name, name))
        return;
    free (target->name);
    target->name = memory_string (name);
}

static void s_destroy (target_t *target)
{
    contact_close (&target->contact);
    contact_close (&target->detour);
    json_decref (target->status);
    json_decref (target->stats);
    json_decref (target->pong);
    free (target->refusal);
    free (target->stranger);
    free (target->sentence);
    free (target->summary);
    free (target->stream);
    free (target->name);
    free (target);
}

int poller_begin (poller_t *self, const options_t *options)
{
    *self = (poller_t){.options = options, .client = connect_cluster (options)};
    char *list = memory_string (options->endpoints);
    char *state = NULL;
    size_t number = 0;
    int rc = 0;
    for (char *word = strtok_r (list, " ", &state); word && !rc;
         word = strtok_r (NULL, " ", &state)) {
        const uint8_t *key =
            options->certificate ? options->server_keys[number++].public_key : NULL;
        target_t *target = s_meet (self, word, key);
        if (target)
            target->given = true;
        else
            rc = -1;
    }
    free (list);
    return self->count && self->client ? rc : -1;
}

void poller_end (poller_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        s_destroy (self->targets[i]);
    free (self->targets);
    cw_destroy (&self->client);
    json_decref (self->ring);
    history_table_clear (&self->histories);
    *self = (poller_t){0};
}

/* ---- members ---- */

json_t *poller_member (const json_t *view, const char *name)
{
    size_t i;
    json_t *member;
    json_array_foreach (json_object_get (view, "members"), i, member)
    {
        const char *other = json_string_value (json_object_get (member, "name"));
        if (name && other && !strcmp (other, name))
            return member;
    }
    return NULL;
}

static bool s_runs (const target_t *target)
{
    return target->answered_ms && clock_now_ms () < target->answered_ms + POLLER_ANSWER_MS;
}

bool poller_answers (const target_t *target)
{
    return s_runs (target) && !target->left;
}

/*  Whether a node says that it has left, or is silent while no responding node lists it. A node
 *  from the command line is still polled, since it may join again. */
static bool s_is_gone (const target_t *target)
{
    return s_runs (target) ? target->left : target->name && !target->listed;
}

bool poller_shows (const poller_t *self, const target_t *target)
{
    bool before = true;
    /* A token may have the addresses of machines that were replaced long ago. */
    if (s_is_gone (target) || (!target->name && !target->refusal && poller_view_source (self)))
        return false;
    for (size_t i = 0; target->name && i < self->count; i++) {
        const target_t *other = self->targets[i];
        if (other == target)
            before = false;
        else if (other->name && !strcmp (other->name, target->name) && !s_is_gone (other) &&
                 (poller_answers (other) > poller_answers (target) ||
                  (before && poller_answers (other) == poller_answers (target))))
            return false;
    }
    return true;
}

const target_t *poller_view_source (const poller_t *self)
{
    const target_t *source = NULL;
    for (size_t i = 0; i < self->count; i++) {
        const target_t *target = self->targets[i];
        if (!poller_answers (target) || target->indirect)
            continue;
        if (json_is_true (json_object_get (target->status, "ready")))
            return target;
        source = source ? source : target;
    }
    return source;
}

/*  Among nodes of one health, the worst has noticed most failures. After that comes one that keeps
 *  expired values, because only it can tell of them. */
static uint64_t s_severity (const target_t *target)
{
    const json_t *members = json_object_get (target->status, "members");
    uint64_t missed = 0;
    for (size_t i = 0; i < json_array_size (members); i++)
        missed += json_is_false (json_object_get (json_array_get (members, i), "reachable"));
    bool waits = json_string_length (json_object_get (target->status, "expiry_waits")) > 0;
    bool overdue = json_integer_value (json_object_get (target->status, "purge_overdue")) > 0;
    return (uint64_t) target->health << 32 | missed << 2 | (overdue ? 2u : waits);
}

const target_t *poller_worst (const poller_t *self)
{
    const target_t *worst = NULL;
    for (size_t i = 0; i < self->count; i++) {
        const target_t *target = self->targets[i];
        if (poller_answers (target) && (!worst || s_severity (target) > s_severity (worst)))
            worst = target;
    }
    return worst;
}

/*  Returns true if `other` responds, and cannot reach the named member. */
static bool s_misses (const poller_t *self, const target_t *other, const char *name)
{
    return poller_answers (other) &&
           json_is_false (json_object_get (poller_member (other->status, name), "reachable")) &&
           poller_shows (self, other);
}

const char *poller_refusal (const poller_t *self, const target_t *target)
{
    for (size_t i = 0; target->refusal && i < self->count; i++)
        if (s_misses (self, self->targets[i], target->name))
            return NULL;
    return poller_answers (target) ? NULL : target->refusal;
}

const target_t *poller_refuser (const poller_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        if (poller_refusal (self, self->targets[i]) && poller_shows (self, self->targets[i]))
            return self->targets[i];
    return NULL;
}

void poller_note_event (poller_t *self, const char *name)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->targets[i]->name && !strcmp (self->targets[i]->name, name))
            self->targets[i]->heard_ms = clock_now_ms ();
}

/* ---- replies ---- */

static json_int_t s_number (const json_t *map, const char *name)
{
    return json_integer_value (json_object_get (map, name));
}

/*  A counter's increase per second between two replies. Negative if unknown, as after a restart. */
static double s_rate (const json_t *before, const json_t *after, const char *name)
{
    json_int_t took_ms = s_number (after, "time") - s_number (before, "time");
    json_int_t rise = s_number (after, name) - s_number (before, name);
    return before && took_ms > 0 && rise >= 0 ? (double) rise * 1000 / (double) took_ms : -1;
}

/*  The keys of that slot that had moved in the earlier reply; 0 if its transfer began later. */
static json_int_t s_done_before (const json_t *before, const json_t *transfer)
{
    size_t i;
    json_t *then;
    json_array_foreach (json_object_get (before, "transfers"), i, then)
    {
        if (s_number (transfer, "partition") == s_number (then, "partition") &&
            s_number (transfer, "slot") == s_number (then, "slot"))
            return s_number (then, "done");
    }
    return 0;
}

/*  Gives each transfer its keys per second since the previous reply. Most transfers end within that
 *  time. */
static void s_rate_transfers (const json_t *before, json_t *after, uint64_t took_ms)
{
    size_t i;
    json_t *transfer;
    json_array_foreach (json_object_get (after, "transfers"), i, transfer)
    {
        json_int_t rise = s_number (transfer, "done") - s_done_before (before, transfer);
        if (before && took_ms && rise >= 0)
            json_object_set_new (transfer, "rate",
                                 json_real ((double) rise * 1000 / (double) took_ms));
    }
}

/*  A member's client endpoint, or NULL for a former member. */
static const char *s_client (const json_t *member)
{
    const char *state = json_string_value (json_object_get (member, "state"));
    bool over = !state || !strcmp (state, "left") || !strcmp (state, "removed");
    return over ? NULL : json_string_value (json_object_get (member, "client"));
}

/*  Starts polling new members. */
static void s_meet_members (poller_t *self, const json_t *status)
{
    size_t i;
    json_t *member;
    json_array_foreach (json_object_get (status, "members"), i, member)
    {
        const char *name = json_string_value (json_object_get (member, "name"));
        const char *client = s_client (member);
        const char *text = json_string_value (json_object_get (member, "key"));
        uint8_t key[CW_KEY_BYTES] = {0};
        bool known = connect_member_key (self->options, bytes_text (text ? text : ""), key);
        target_t *target = name && client && known ? s_meet (self, client, key) : NULL;
        if (target)
            s_rename (target, name);
    }
}

void poller_meet (poller_t *self, bytes_t reply)
{
    json_t *status = reply.size > 0 && !poller_view_source (self) ? print_json (reply) : NULL;
    const char *id = json_string_value (json_object_get (status, "cluster_id"));
    if (id && strcmp (id, self->cluster_id) == 0)
        s_meet_members (self, status);
    json_decref (status);
}

static void s_take_status (poller_t *self, target_t *target, contact_t *contact)
{
    status_reply_t *condition = &contact->answer.status;
    target->indirect = contact == &target->detour;
    uint64_t now_ms = clock_now_ms ();
    json_t *status = print_json (contact->answer.frame);
    region_report_mark (status, condition);
    s_rate_transfers (target->status, status, now_ms - target->answered_ms);
    json_decref (target->status);
    target->status = status;
    free (target->sentence);
    free (target->summary);
    target->summary = health_summary (condition);
    target->health = health_judge (condition, &target->sentence);
    target->left = target->health == HEALTH_LEFT;
    target->answered_ms = now_ms;
    free (target->stream);
    target->stream = target->stranger || target->left
                         ? NULL
                         : stream_endpoint (target->contact.endpoint, condition->monitor);
    const char *name = json_string_value (json_object_get (status, "node"));
    if (name)
        s_rename (target, name);
    if (!target->left || !poller_view_source (self))
        s_meet_members (self, status);
}

/*  Returns a latency of `stats`, or -1 after an interval without requests. */
static double s_latency (const target_t *target, const char *name)
{
    json_int_t latency_us = s_number (target->stats, name);
    return latency_us > 0 ? (double) latency_us : -1;
}

/*  Adds the target's figures to its node's history. `errors` is negative if it is not known. */
static void s_record (poller_t *self, const target_t *target, json_int_t errors)
{
    const json_t *cpu = json_object_get (target->status, "cpu_percent");
    const double figures[HISTORY_COUNT] = {
        [HISTORY_READS] = target->reads,
        [HISTORY_WRITES] = target->writes,
        [HISTORY_CPU] = cpu ? json_number_value (cpu) : -1,
        [HISTORY_ERRORS] = (double) errors,
        [HISTORY_READ] = s_latency (target, "get_p99"),
        [HISTORY_WRITE] = s_latency (target, "put_p99"),
        [HISTORY_HINTS] = (double) s_number (target->stats, "hints"),
        [HISTORY_MEMORY] = (double) s_number (target->stats, "rss"),
    };
    uint64_t now_ms = clock_now_ms ();
    history_t *history = history_table_open (&self->histories, target->name, now_ms);
    for (history_series_t series = 0; series < HISTORY_COUNT; series++)
        if (figures[series] >= 0)
            history_add (history, now_ms, series, figures[series]);
}

/*  Takes ownership of the reply, and adds the sum of its errors as `failed`. */
static void s_take_stats (poller_t *self, target_t *target, json_t *stats)
{
    json_t *errors = json_object_get (stats, "errors");
    json_int_t failed = 0;
    for (void *at = json_object_iter (errors); at; at = json_object_iter_next (errors, at))
        failed += json_integer_value (json_object_iter_value (at));
    json_object_set_new (stats, "failed", json_integer (failed));
    target->errors = s_rate (target->stats, stats, "failed");
    json_int_t new_errors = target->errors < 0 ? -1 : failed - s_number (target->stats, "failed");
    double puts = s_rate (target->stats, stats, "puts");
    double deletes = s_rate (target->stats, stats, "deletes");
    double adds = s_rate (target->stats, stats, "adds");
    target->reads = s_rate (target->stats, stats, "gets");
    target->writes = puts < 0 || deletes < 0 || adds < 0 ? -1 : puts + deletes + adds;
    double hits = s_rate (target->stats, stats, "cache_hits");
    double misses = s_rate (target->stats, stats, "cache_misses");
    target->hit_percent =
        hits < 0 || misses < 0 || hits + misses == 0 ? -1 : 100 * hits / (hits + misses);
    target->disk_waits = s_rate (target->stats, stats, "disk_waits");
    json_decref (target->stats);
    target->stats = stats;
    if (target->name && poller_shows (self, target))
        s_record (self, target, new_errors);
}

static void s_take_plan (poller_t *self, const target_t *target)
{
    const contact_t *contact = &target->contact;
    self->moves = contact->answer.plan.moves;
    self->plan_ring_version = s_number (target->status, "version");
    uint64_t pause_ms = POLLER_PLAN_PAUSE * (contact->answered_us - contact->asked_us) / 1000;
    self->plan_due_ms = clock_now_ms () + (pause_ms < POLLER_PLAN_MS ? pause_ms : POLLER_PLAN_MS);
}

static void s_take (poller_t *self, target_t *target)
{
    answer_t *answer = &target->contact.answer;
    if (target->ask == ASK_STATUS)
        s_take_status (self, target, &target->contact);
    else if (target->ask == ASK_STATS)
        s_take_stats (self, target, print_json (answer->frame));
    else if (target->ask == ASK_PLAN)
        s_take_plan (self, target);
    else if (target->ask == ASK_PING) {
        json_decref (target->pong);
        target->pong = print_json (answer->frame);
        target->pong_connection =
            call_connection (target->contact.client, target->contact.job.link);
    } else {
        json_decref (self->ring);
        self->ring = print_json (answer->frame);
    }
}

/* ---- transfers ---- */

/*  Adds a node's transfers to `found`, a map by slot. Both source and target report a transfer; the
 *  report with a count of keys wins. */
static void s_add_transfers (json_t *found, const json_t *transfers)
{
    size_t i;
    json_t *transfer;
    json_array_foreach (transfers, i, transfer)
    {
        char slot[48];
        snprintf (slot, sizeof slot, "%" JSON_INTEGER_FORMAT "/%" JSON_INTEGER_FORMAT,
                  json_integer_value (json_object_get (transfer, "partition")),
                  json_integer_value (json_object_get (transfer, "slot")));
        const json_t *other = json_object_get (found, slot);
        if (!other || json_integer_value (json_object_get (other, "total")) <
                          json_integer_value (json_object_get (transfer, "total")))
            json_object_set (found, slot, transfer);
    }
}

static json_t *s_values (json_t *map)
{
    const char *name;
    json_t *value;
    json_t *values = json_array ();
    json_object_foreach (map, name, value)
    {
        json_array_append (values, value);
    }
    json_decref (map);
    return values;
}

json_t *poller_transfers (const poller_t *self)
{
    json_t *found = json_object ();
    for (size_t i = 0; i < self->count; i++)
        if (poller_answers (self->targets[i]) && poller_shows (self, self->targets[i]))
            s_add_transfers (found, json_object_get (self->targets[i]->status, "transfers"));
    return s_values (found);
}

/* ---- requests ---- */

/*  Whether the displayed ring differs from that of the node whose view is shown. */
static bool s_ring_old (const poller_t *self, const target_t *target)
{
    json_int_t version = s_number (target->status, "version");
    return target == poller_view_source (self) &&
           (!self->ring || s_number (self->ring, "version") != version);
}

static bool s_plan_old (const poller_t *self, const target_t *target)
{
    json_int_t version = s_number (target->status, "version"); /* 0: it has no ring */
    return target == poller_view_source (self) && version && version != self->plan_ring_version &&
           clock_now_ms () >= self->plan_due_ms;
}

/*  Whether the reply to the node's next request is already known. */
static bool s_is_known (const poller_t *self, target_t *target)
{
    if (target->ask == ASK_PING)
        return target->pong &&
               target->pong_connection ==
                   call_connection (target->contact.client, target->contact.job.link);
    if (target->ask == ASK_RING)
        return !s_ring_old (self, target);
    return target->ask == ASK_PLAN && !s_plan_old (self, target);
}

static void s_next (poller_t *self, target_t *target)
{
    do
        target->ask++;
    while (s_is_known (self, target));
    if (target->ask == ASK_NOTHING) {
        target->ask = ASK_STATUS;
        target->due_ms = clock_now_ms () + POLLER_INTERVAL_MS;
    }
}

static void s_note_refusal (target_t *target)
{
    const contact_t *contact = &target->contact;
    bool refused = call_was_turned_away (contact->client, contact->status);
    free (target->refusal);
    target->refusal = refused ? print_text (bytes_text (cw_error (contact->client)), false) : NULL;
}

/*  A stranger's events are not followed. The directory warns of one at a given address. */
static void s_note_stranger (poller_t *self, target_t *target)
{
    const contact_t *contact = &target->contact;
    bool was = target->stranger != NULL;
    free (target->stranger);
    target->stranger = NULL;
    if (contact->status == CW_OK || !cluster_check_met_stranger (contact->client))
        return;
    target->stranger = print_text (bytes_text (cw_error (contact->client)), false);
    self->doubts |= target->given;
    if (!was && !target->given)
        command_say ("warning: %s does not answer: %s", target->name, target->stranger);
    free (target->stream);
    target->stream = NULL;
}

/*  Returns false if the reply names a cluster, but the dashboard has not chosen its own yet. */
static bool s_may_show (poller_t *self, const target_t *target)
{
    const status_reply_t *status = &target->contact.answer.status;
    if (*self->cluster_id || target->ask != ASK_STATUS || status->cluster_id.size == 0)
        return true;
    directory_adopt (self->client, status->cluster_id, status->cluster);
    self->doubts = true;
    return false;
}

static void s_work (poller_t *self, target_t *target)
{
    static const char *const ops[ASK_NOTHING] = {"status", "stats", "ping", "ring", "plan"};
    contact_t *contact = &target->contact;
    for (;;) {
        contact_expect (contact, bytes_text (self->cluster_id));
        if (!contact->busy && clock_now_ms () >= target->due_ms)
            contact_ask (contact, ops[target->ask], NULL, POLLER_ANSWER_MS);
        if (!contact_work (contact))
            return;
        s_note_refusal (target);
        s_note_stranger (self, target);
        if (target->stranger || (contact->status == CW_OK && !s_may_show (self, target))) {
            target->ask = ASK_STATUS;
            target->due_ms = clock_now_ms () + POLLER_INTERVAL_MS;
            return;
        }
        if (contact->status == CW_OK)
            s_take (self, target);
        if (contact->status != CW_OK && clock_now_ms () >= contact->job.deadline_ms)
            target->ask = ASK_STATUS; /* after a time-out, the requests start over */
        else
            s_next (self, target);
    }
}

/*  Returns true if the node whose view is shown reaches the target, and is in another region. */
static bool s_is_remote (const poller_t *self, const target_t *target)
{
    const target_t *source = poller_view_source (self);
    const json_t *its = source ? poller_member (source->status, target->name) : NULL;
    const json_t *region = json_object_get (its, "region");
    return source && region && json_is_true (json_object_get (its, "reachable")) &&
           !json_equal (region,
                        json_object_get (poller_member (source->status, source->name), "region"));
}

/*  Asks a silent remote member through another node, because a firewall may close the client ports
 *  of its region. The detour's socket is not polled, so its reply waits for the next pass. */
static void s_work_detour (poller_t *self, target_t *target)
{
    contact_t *detour = &target->detour;
    uint64_t now_ms = clock_now_ms ();
    bool answered = contact_work (detour) && detour->status == CW_OK;
    if (detour->busy || (poller_answers (target) && !target->indirect))
        return;
    if (answered && target->detour_stats)
        s_take_stats (self, target, print_json (detour->answer.frame));
    else if (answered)
        s_take_status (self, target, detour);
    target->detour_stats = answered && !target->detour_stats;
    if ((now_ms < target->detour_ms && !target->detour_stats) || !s_is_remote (self, target))
        return;
    contact_ask_through (detour, self->options, target->name,
                         target->detour_stats ? "stats" : "status", POLLER_ANSWER_MS);
    contact_work (detour);
    target->detour_ms = now_ms + POLLER_INTERVAL_MS;
}

/*  Drops the nodes that no member lists, provided that some member responds. */
static void s_forget (poller_t *self)
{
    size_t kept = 0;
    for (size_t i = 0; i < self->count; i++)
        self->targets[i]->listed = false;
    for (size_t i = 0; i < self->count; i++) {
        size_t j;
        json_t *member;
        if (poller_answers (self->targets[i]))
            json_array_foreach (json_object_get (self->targets[i]->status, "members"), j, member)
            {
                const char *client = s_client (member);
                target_t *target = client ? s_find (self, client) : NULL;
                if (target)
                    target->listed = true;
            }
    }
    for (size_t i = 0; i < self->count; i++)
        if (self->targets[i]->listed || self->targets[i]->given)
            self->targets[kept++] = self->targets[i];
        else
            s_destroy (self->targets[i]);
    self->count = kept;
}

/*  If the dashboard's cluster has changed, it forgets all and begins with the given nodes. */
static void s_follow_directory (poller_t *self)
{
    const options_t *options = self->options;
    affinity_cluster_t own = directory_members (options->directory).affinity.own;
    if (strcmp (own.id, self->cluster_id) != 0) {
        const struct listener *page = self->page;
        poller_end (self);
        poller_begin (self, options);
        self->page = page;
        memcpy (self->cluster_id, own.id, sizeof own.id);
    }
    failover_tend_idle (self->client, SIZE_MAX, self->doubts);
    self->doubts = false;
}

void poller_work (poller_t *self)
{
    s_follow_directory (self);
    /* New nodes are appended, and are polled in the same pass. */
    for (size_t i = 0; i < self->count; i++) {
        s_work (self, self->targets[i]);
        s_work_detour (self, self->targets[i]);
    }
    const target_t *refuser = poller_refuser (self);
    uint64_t now_ms = clock_now_ms ();
    if (!refuser || self->admitted_ms == 0)
        self->admitted_ms = now_ms;
    bool lasts = now_ms - self->admitted_ms >= REFUSED_MS;
    if (refuser && lasts && !self->refusal_logged)
        command_say ("%s refuses the credentials of this page: %s", refuser->contact.endpoint,
                     refuser->refusal);
    self->refusal_logged = lasts;
    const target_t *source = poller_view_source (self);
    if (now_ms > self->swept_ms + POLLER_INTERVAL_MS && source) {
        json_t *transfers = poller_transfers (self);
        rebalance_note (&self->progress, now_ms, self->moves, source->status, transfers);
        json_decref (transfers);
        s_forget (self);
        self->swept_ms = now_ms;
    }
}

size_t poller_poll (const poller_t *self, struct pollfd *items)
{
    for (size_t i = 0; i < self->count; i++)
        items[i] = contact_poll (&self->targets[i]->contact);
    return self->count;
}
