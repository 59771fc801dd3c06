/*  poller.c - see poller.h. */
#include "poller.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "client/routing/directory.h"
#include "client/routing/failover.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/print.h"
#include "tools/cli/command.h"
#include "tools/cli/node_view.h"
#include "messages/record_field.h"
#include "tools/cli/region_report.h"

/* A shorter refusal may be the moment at which a secret changes. */
constexpr uint64_t REFUSED_MS = 5'000;
constexpr uint64_t POLLER_INTERVAL_MS = 1'000; /* between two requests for a node's status */
constexpr uint64_t POLLER_ANSWER_MS = 3'000;   /* time-out of a request */
/*  A plan of a large ring is costly. The next one waits this multiple of its duration, at most
 *  POLLER_PLAN_MS. */
#define POLLER_PLAN_PAUSE 20
constexpr uint64_t POLLER_PLAN_MS = 8'000;

/* ---- nodes ---- */

static target_t *s_find (const poller_t *self, bytes_t endpoint)
{
    for (size_t i = 0; i < self->count; i++)
        if (bytes_equal (bytes_text (self->targets[i]->callee.contact.endpoint), endpoint))
            return self->targets[i];
    return NULL;
}

static void s_destroy (target_t *target)
{
    callee_close (&target->callee);
    answer_clear (&target->last_status);
    answer_clear (&target->last_stats);
    answer_clear (&target->pong);
    free (target->transfer_rates);
    free (target->refusal);
    free (target->health.line);
    free (target->summary);
    free (target);
}

/*  Finds or adds the node at the endpoint. Returns NULL if it is invalid, or there are too many. */
static target_t *s_meet (poller_t *self, bytes_t endpoint, const uint8_t *key)
{
    target_t *target = s_find (self, endpoint);
    if (target && callee_set_key (&target->callee, key))
        target->pong_connection = 0;
    if (target || self->count == LIMIT_WEB_NODES_COUNT)
        return target;
    target = memory_new (1, sizeof *target);
    char *text = print_text (endpoint, false);
    bool valid = callee_open (&target->callee, self->options, (bytes_t){0}, text, key) &&
                 bytes_equal (bytes_text (text), endpoint);
    free (text);
    if (!valid) {
        s_destroy (target);
        return NULL;
    }
    target->reads = target->writes = target->errors = target->disk_waits = target->hit_percent = -1;
    self->targets = memory_grow (self->targets, self->count, sizeof *self->targets);
    self->targets[self->count++] = target;
    return target;
}

static void s_rename (target_t *target, bytes_t name)
{
    if (name.size == 0 || bytes_equal (poller_name (target), name))
        return;
    free (target->callee.name);
    target->callee.name = memory_text (name.data, name.size);
}

static bool s_has_name (const target_t *target)
{
    return *target->callee.name != '\0';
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
        target_t *target = s_meet (self, bytes_text (word), key);
        if (target)
            target->callee.given = true;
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
    answer_clear (&self->ring);
    member_changes_clear (&self->changes);
    history_table_clear (&self->histories);
    *self = (poller_t){0};
}

/* ---- members ---- */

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
    return s_runs (target) ? target->left : s_has_name (target) && !target->listed;
}

bool poller_shows (const poller_t *self, const target_t *target)
{
    bool before = true;
    /* A token may have the addresses of machines that were replaced long ago. */
    if (s_is_gone (target) ||
        (!s_has_name (target) && !target->refusal && poller_view_source (self)))
        return false;
    for (size_t i = 0; s_has_name (target) && i < self->count; i++) {
        const target_t *other = self->targets[i];
        if (other == target)
            before = false;
        else if (!strcmp (other->callee.name, target->callee.name) && !s_is_gone (other) &&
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
        if (poller_status (target)->ready)
            return target;
        source = source ? source : target;
    }
    return source;
}

/*  Among nodes of one health, the worst has noticed most failures. After that comes one that keeps
 *  expired values, because only it can tell of them. */
static uint64_t s_severity (const target_t *target)
{
    const status_reply_t *status = poller_status (target);
    uint64_t missed = 0;
    for (size_t i = 0; i < status->members.count; i++)
        missed += !status->members.items[i].reachable;
    return (uint64_t) target->health.health << 32 | missed << 2 |
           (status->purge_overdue > 0 ? 2u : status->expiry_waits.size > 0);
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
static bool s_misses (const poller_t *self, const target_t *other, bytes_t name)
{
    const member_status_t *member = node_view_find (poller_status (other), name);
    return poller_answers (other) && member && !member->reachable && poller_shows (self, other);
}

const char *poller_refusal (const poller_t *self, const target_t *target)
{
    for (size_t i = 0; target->refusal && i < self->count; i++)
        if (s_misses (self, self->targets[i], poller_name (target)))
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

replies_t poller_replies (const poller_t *self, ask_t ask)
{
    replies_t replies = {0};
    for (size_t i = 0; i < self->count; i++) {
        const target_t *target = self->targets[i];
        if (poller_answers (target))
            replies_borrow (&replies,
                            ask == ASK_STATS ? &target->last_stats : &target->last_status);
    }
    return replies;
}

void poller_note_event (poller_t *self, bytes_t name)
{
    for (size_t i = 0; i < self->count; i++)
        if (bytes_equal (poller_name (self->targets[i]), name))
            self->targets[i]->heard_ms = clock_now_ms ();
}

/* ---- replies ---- */

/*  A counter's increase per second. Negative if unknown, as after a restart. */
static double s_rate (uint64_t before, uint64_t after, uint64_t took_ms)
{
    return took_ms > 0 && after >= before ? (double) (after - before) * 1000 / (double) took_ms
                                          : -1;
}

static int s_compare_slots (const transfer_t *one, const transfer_t *other)
{
    if (one->partition != other->partition)
        return one->partition < other->partition ? -1 : 1;
    return (int) one->slot - (int) other->slot;
}

/*  The keys of that slot that had moved in the earlier reply; 0 if its transfer began later. */
static uint64_t s_done_before (const transfer_list_t *before, const transfer_t *transfer)
{
    for (size_t i = 0; i < before->count; i++)
        if (s_compare_slots (&before->items[i], transfer) == 0)
            return before->items[i].done;
    return 0;
}

/*  Gives each transfer its keys per second since the previous reply. Most transfers end within that
 *  time. */
static void s_rate_transfers (target_t *target, const transfer_list_t *transfers, uint64_t now_ms)
{
    uint64_t took_ms = target->answered_ms > 0 ? now_ms - target->answered_ms : 0;
    free (target->transfer_rates);
    target->transfer_rates = memory_new (transfers->count, sizeof *target->transfer_rates);
    for (size_t i = 0; i < transfers->count; i++)
        target->transfer_rates[i] =
            s_rate (s_done_before (&poller_status (target)->transfers, &transfers->items[i]),
                    transfers->items[i].done, took_ms);
}

/*  Starts polling new members. */
static void s_meet_members (poller_t *self, const status_reply_t *status)
{
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        uint8_t key[CW_KEY_BYTES];
        if (node_view_is_gone (member) || !connect_member_key (self->options, member->key, key))
            continue;
        target_t *target = s_meet (self, member->client, key);
        if (target)
            s_rename (target, member->name);
    }
}

void poller_meet (poller_t *self, const status_reply_t *status)
{
    if (status->cluster_id.size > 0 && !poller_view_source (self) &&
        bytes_equal (status->cluster_id, bytes_text (self->cluster_id)))
        s_meet_members (self, status);
}

/*  A node that rebuilds slots is not ready, so that a rolling restart waits for it. But it serves
 *  clients, so the dashboard judges the cluster from its view, as from that of a ready node. */
static bool s_takes_part_in_rebuild (const status_reply_t *status)
{
    const member_status_t *own = node_view_own (status);
    return own && own->rebuilding > 0 && node_view_is_in_state (own, "up");
}

static void s_take_status (poller_t *self, target_t *target, answer_t *answer)
{
    uint64_t now_ms = clock_now_ms ();
    s_rate_transfers (target, &answer->status.transfers, now_ms);
    answer_move (&target->last_status, answer);
    const status_reply_t *status = poller_status (target);
    free (target->health.line);
    free (target->summary);
    status_reply_t judged = *status;
    judged.ready |= s_takes_part_in_rebuild (status);
    target->health = health_judge_parts (&judged);
    target->summary = health_summary (&judged);
    target->left = target->health.health == HEALTH_LEFT;
    target->answered_ms = now_ms;
    s_rename (target, status->node);
    if (!target->left || !poller_view_source (self))
        s_meet_members (self, status);
}

/*  Returns -1 after an interval without requests. */
static double s_latency (uint64_t latency_us)
{
    return latency_us > 0 ? (double) latency_us : -1;
}

/*  Adds the target's figures to its node's history. `errors` is negative if it is not known. */
static void s_record (poller_t *self, const target_t *target, double errors)
{
    const status_reply_t *status = poller_status (target);
    const stats_reply_t *stats = poller_stats (target);
    const double figures[HISTORY_COUNT] = {
        [HISTORY_READS] = target->reads,
        [HISTORY_WRITES] = target->writes,
        [HISTORY_CPU] = HAS (status_reply, status, cpu_percent) ? (double) status->cpu_percent : -1,
        [HISTORY_ERRORS] = errors,
        [HISTORY_READ] = s_latency (stats->get_p99),
        [HISTORY_WRITE] = s_latency (stats->put_p99),
        [HISTORY_HINTS] = (double) stats->hints,
        [HISTORY_MEMORY] = (double) stats->rss,
    };
    uint64_t now_ms = clock_now_ms ();
    char *name = print_text (poller_name (target), true);
    history_t *history = history_table_open (&self->histories, name, now_ms);
    free (name);
    for (history_series_t series = 0; series < HISTORY_COUNT; series++)
        if (figures[series] >= 0)
            history_add (history, now_ms, series, figures[series]);
}

static uint64_t s_count_errors (const stats_reply_t *stats)
{
    uint64_t count = 0;
    for (size_t i = 0; i < errors_schema.count; i++)
        count += record_field_number ((record_field_t){&errors_schema, i}, &stats->errors);
    return count;
}

static void s_take_stats (poller_t *self, target_t *target, answer_t *answer)
{
    const stats_reply_t *before = poller_stats (target), *after = &answer->stats;
    bool follows = target->last_stats.frame.size > 0 && after->time > before->time;
    uint64_t took_ms = follows ? after->time - before->time : 0;
    target->errors = s_rate (s_count_errors (before), s_count_errors (after), took_ms);
    double new_errors =
        target->errors < 0 ? -1 : (double) (s_count_errors (after) - s_count_errors (before));
    double puts = s_rate (before->puts, after->puts, took_ms);
    double deletes = s_rate (before->deletes, after->deletes, took_ms);
    double adds = s_rate (before->adds, after->adds, took_ms);
    target->reads = s_rate (before->gets, after->gets, took_ms);
    target->writes = puts < 0 || deletes < 0 || adds < 0 ? -1 : puts + deletes + adds;
    double hits = s_rate (before->cache_hits, after->cache_hits, took_ms);
    double misses = s_rate (before->cache_misses, after->cache_misses, took_ms);
    target->hit_percent =
        hits < 0 || misses < 0 || hits + misses == 0 ? -1 : 100 * hits / (hits + misses);
    target->disk_waits = s_rate (before->disk_waits, after->disk_waits, took_ms);
    answer_move (&target->last_stats, answer);
    if (s_has_name (target) && poller_shows (self, target))
        s_record (self, target, new_errors);
}

static void s_take_plan (poller_t *self, const target_t *target, const contact_t *contact)
{
    self->moves = contact->answer.plan.moves;
    self->plan_ring_version = poller_status (target)->version;
    uint64_t pause_ms = POLLER_PLAN_PAUSE * (contact->answered_us - contact->asked_us) / 1000;
    self->plan_due_ms = clock_now_ms () + MIN_OF (pause_ms, POLLER_PLAN_MS);
}

static void s_take (poller_t *self, target_t *target, contact_t *contact)
{
    if (target->ask == ASK_STATUS) {
        target->indirect = contact == &target->callee.detour;
        s_take_status (self, target, &contact->answer);
    } else if (target->ask == ASK_STATS)
        s_take_stats (self, target, &contact->answer);
    else if (target->ask == ASK_PLAN)
        s_take_plan (self, target, contact);
    else if (target->ask == ASK_EVENTS)
        member_changes_take_events (&self->changes, &contact->answer.events, poller_status (target),
                                    clock_now_ms ());
    else if (target->ask == ASK_PING) {
        answer_move (&target->pong, &contact->answer);
        target->pong_connection = call_connection (contact->client, contact->job.link);
    } else
        answer_move (&self->ring, &contact->answer);
}

/* ---- transfers ---- */

/*  Both source and target report a transfer. The report with a count of keys comes first. */
static int s_by_slot (const void *left, const void *right)
{
    const transfer_t *one = ((const moving_slot_t *) left)->transfer;
    const transfer_t *other = ((const moving_slot_t *) right)->transfer;
    int order = s_compare_slots (one, other);
    return order != 0 ? order : (one->total < other->total) - (one->total > other->total);
}

moving_slots_t poller_transfers (const poller_t *self)
{
    moving_slot_t *all = NULL;
    size_t count = 0, kept = 0;
    for (size_t i = 0; i < self->count; i++) {
        const target_t *target = self->targets[i];
        if (!poller_answers (target) || !poller_shows (self, target))
            continue;
        const transfer_list_t *transfers = &poller_status (target)->transfers;
        for (size_t k = 0; k < transfers->count; k++) {
            all = memory_grow (all, count, sizeof *all);
            all[count++] = (moving_slot_t){&transfers->items[k], target->transfer_rates[k]};
        }
    }
    if (count > 0)
        qsort (all, count, sizeof *all, s_by_slot);
    for (size_t i = 0; i < count; i++)
        if (kept == 0 || s_compare_slots (all[kept - 1].transfer, all[i].transfer) != 0)
            all[kept++] = all[i];
    return (moving_slots_t){all, kept};
}

/* ---- requests ---- */

/*  Whether the displayed ring differs from that of the node whose view is shown. */
static bool s_ring_old (const poller_t *self, const target_t *target)
{
    return target == poller_view_source (self) &&
           (self->ring.frame.size == 0 ||
            self->ring.ring.version != poller_status (target)->version);
}

static bool s_plan_old (const poller_t *self, const target_t *target)
{
    uint64_t version = poller_status (target)->version; /* 0: it has no ring */
    return target == poller_view_source (self) && version && version != self->plan_ring_version &&
           clock_now_ms () >= self->plan_due_ms;
}

/*  Whether the node's next request is needless, or cannot take the detour that the node needs. */
static bool s_is_skipped (const poller_t *self, const target_t *target)
{
    const contact_t *contact = &target->callee.contact;
    if (target->ask == ASK_PING)
        return target->indirect ||
               (target->pong.frame.size > 0 &&
                target->pong_connection == call_connection (contact->client, contact->job.link));
    if (target->ask == ASK_RING)
        return !s_ring_old (self, target);
    if (target->ask == ASK_EVENTS)
        return target != poller_view_source (self) || !member_changes_need_events (&self->changes);
    return target->ask == ASK_PLAN && !s_plan_old (self, target);
}

static void s_end_round (target_t *target)
{
    target->ask = ASK_STATUS;
    target->due_ms = clock_now_ms () + POLLER_INTERVAL_MS;
}

static void s_next (poller_t *self, target_t *target)
{
    do
        target->ask++;
    while (s_is_skipped (self, target));
    if (target->ask == ASK_NOTHING)
        s_end_round (target);
}

static void s_note_refusal (target_t *target)
{
    const contact_t *contact = &target->callee.contact;
    bool refused = call_was_turned_away (contact->client, contact->status);
    free (target->refusal);
    target->refusal = refused ? print_text (bytes_text (cw_error (contact->client)), false) : NULL;
}

/*  Returns false if the reply names a cluster, but the dashboard has not chosen its own yet. */
static bool s_may_show (poller_t *self, const target_t *target, const answer_t *answer)
{
    const status_reply_t *status = &answer->status;
    if (*self->cluster_id || target->ask != ASK_STATUS || status->cluster_id.size == 0)
        return true;
    directory_adopt (self->client, status->cluster_id, status->cluster);
    self->doubts = true;
    return false;
}

/*  A member may take a detour if the node whose view is shown reaches it in another region. */
static route_t s_route (const poller_t *self, const target_t *target)
{
    const target_t *source = poller_view_source (self);
    const member_status_t *member =
        source ? node_view_find (poller_status (source), poller_name (target)) : NULL;
    return member && member->reachable &&
                   !bytes_equal (member->region, region_report_own (poller_status (source)))
               ? ROUTE_DETOUR_SECOND
               : ROUTE_DIRECT;
}

static void s_work (poller_t *self, target_t *target)
{
    static const char *const ops[ASK_NOTHING] = {"status", "stats", "ping",
                                                 "ring",   "plan",  "events"};
    callee_t *callee = &target->callee;
    for (;;) {
        callee_expect (callee, bytes_text (self->cluster_id));
        if (!callee_is_busy (callee) && clock_now_ms () >= target->due_ms)
            callee_ask (callee, ops[target->ask], POLLER_ANSWER_MS, s_route (self, target));
        contact_t *contact = callee_work (callee);
        if (!contact)
            return;
        s_note_refusal (target);
        self->doubts |= callee->stranger && callee->given;
        if (callee->answered && s_may_show (self, target, &contact->answer)) {
            s_take (self, target, contact);
            s_next (self, target);
        } else if (callee->answered || callee->stranger || contact == &callee->detour)
            s_end_round (target);
        else if (clock_now_ms () >= contact->job.deadline_ms)
            target->ask = ASK_STATUS; /* after a time-out, the requests start over */
        else
            s_next (self, target);
    }
}

/*  Drops the nodes that no member lists, provided that some member responds. */
static void s_forget (poller_t *self)
{
    size_t kept = 0;
    for (size_t i = 0; i < self->count; i++)
        self->targets[i]->listed = false;
    for (size_t i = 0; i < self->count; i++) {
        const member_status_list_t *members = &poller_status (self->targets[i])->members;
        for (size_t k = 0; poller_answers (self->targets[i]) && k < members->count; k++) {
            target_t *target = s_find (self, members->items[k].client);
            if (target && !node_view_is_gone (&members->items[k]))
                target->listed = true;
        }
    }
    for (size_t i = 0; i < self->count; i++)
        if (self->targets[i]->listed || self->targets[i]->callee.given)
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

/*  Returns true if no slot moves, by the plan of the node's present ring. */
static bool s_rests (const poller_t *self, const target_t *source)
{
    const status_reply_t *view = poller_status (source);
    return view->ready && view->moves == 0 && self->progress.total == 0 &&
           self->plan_ring_version == view->version;
}

void poller_work (poller_t *self)
{
    s_follow_directory (self);
    /* New nodes are appended, and are polled in the same pass. */
    for (size_t i = 0; i < self->count; i++)
        s_work (self, self->targets[i]);
    const target_t *refuser = poller_refuser (self);
    uint64_t now_ms = clock_now_ms ();
    if (!refuser || self->admitted_ms == 0)
        self->admitted_ms = now_ms;
    bool lasts = now_ms - self->admitted_ms >= REFUSED_MS;
    if (refuser && lasts && !self->refusal_logged)
        command_say ("%s refuses the credentials of this page: %s",
                     refuser->callee.contact.endpoint, refuser->refusal);
    self->refusal_logged = lasts;
    const target_t *source = poller_view_source (self);
    if (now_ms > self->swept_ms + POLLER_INTERVAL_MS && source) {
        moving_slots_t transfers = poller_transfers (self);
        rebalance_note (&self->progress, now_ms, self->moves, poller_status (source), transfers);
        free (transfers.items);
        member_changes_note (&self->changes, poller_status (source), s_rests (self, source),
                             now_ms);
        s_forget (self);
        self->swept_ms = now_ms;
    }
}

size_t poller_poll (const poller_t *self, struct pollfd *items)
{
    for (size_t i = 0; i < self->count; i++)
        items[i] = callee_poll (&self->targets[i]->callee);
    return self->count;
}
