/*  retry.c - see retry.h. */
#include "retry.h"

#include <assert.h>
#include <sys/param.h>

#include "client/routing/cluster_check.h"
#include "client/routing/direct_routing.h"
#include "client/routing/failover.h"
#include "client/routing/health_check.h"
#include "messages/credentials.h"

/*  A call tries at most this many nodes beyond those of cw_new. Without the limit, one refusal in a
 *  large overloaded cluster could cause a thousand more requests. */
#define EXTRA_NODES_COUNT 8u
#define SPILLS_COUNT 2u /* learned members that get a call which the given nodes have refused */
/*  A pass that ends as `overloaded` reduces the retry budget for REDUCED_MS. A second one in that
 *  time spends it, until no such refusal has come for SPENT_MS. */
#define REDUCED_MS 4000u
#define SPENT_MS 2000u
#define REST_MS 500u /* the mean of retry_rest_ms at most */

/* clang-format off */
const retry_rule_t retry_rules[TRY_OUTCOMES_COUNT] = {
    /*                   health        stored refusal next */
    [TRY_NOT_SENT]    = {SEEN_FAILURE, false, false,  NEXT_OTHER},
    [TRY_BROKEN]      = {SEEN_FAILURE, true,  false,  NEXT_SAME_ONCE},
    [TRY_TIMED_OUT]   = {SEEN_STALL,   true,  false,  NEXT_OTHER},
    [TRY_DROPPED]     = {SEEN_FAILURE, true,  false,  NEXT_OTHER},
    [TRY_UNKNOWN]     = {SEEN_FAILURE, true,  false,  NEXT_SAME_ONCE},
    [TRY_ASK_ANOTHER] = {SEEN_STALL,   false, true,   NEXT_LEARNED},
    [TRY_UNAVAILABLE] = {SEEN_FAILURE, false, true,   NEXT_LEARNED},
    [TRY_OVERLOADED]  = {SEEN_FAILURE, false, true,   NEXT_BACKOFF},
    [TRY_REFUSED]     = {SEEN_FAILURE, false, true,   NEXT_OTHER},
};
/* clang-format on */

/* ---- the pass ---- */

static uint64_t s_bit (const dispatch_t *job, size_t link)
{
    return node_order_bit (dispatch_choice (job, 0), link);
}

/*  A service counts the unresponsive nodes as asked, unless all are: its health checks never rest.
 *  Returns the number of the other nodes. */
static uint32_t s_skip_unresponsive (dispatch_t *job, const cw_client_t *client)
{
    uint64_t skipped = 0;
    uint32_t others = 0;
    for (size_t i = 0; client->service && i < job->node_count; i++)
        if (node_health_is_unresponsive (&client->links[i].health))
            skipped |= s_bit (job, i);
        else
            others++;
    job->asked |= others > 0 ? skipped : 0;
    return others > 0 ? others : job->node_count;
}

static bool s_has_asked_all (const dispatch_t *job)
{
    uint64_t all = job->node_count < 64 ? (UINT64_C (1) << job->node_count) - 1 : UINT64_MAX;
    return (job->asked & all) == all;
}

/*  Lets the job go on to a learned member, if one is left. Returns true if it does. Only a member
 *  that answers gets the try, so a lost one leaves no write in doubt. `hurries` cuts the wait. */
static bool s_spill (dispatch_t *job, cw_client_t *client, bool hurries, uint64_t now_ms)
{
    if (!job->spill.is_allowed || job->members_end == 0)
        return false;
    /* Nodes that stop or start say nothing about the cluster, so any member may stand in. */
    bool stands_in = job->reason == REASON_ASK_ANOTHER && node_order_needs_members (client, now_ms);
    job->spill.needs_greeting = !stands_in;
    hurries &= !stands_in;
    if (job->spill.until_ms == 0 || stands_in)
        job->spill.until_ms = now_ms + (hurries ? DISPATCH_HURRIED_MS : FAILOVER_CONNECT_MS);
    failover_search (client, now_ms);
    node_choice_t choice = dispatch_choice (job, 0);
    choice.spills = true;
    size_t next = node_order_choose (client, choice, now_ms);
    bool is_left = next >= job->link_count && !(job->asked & s_bit (job, next));
    if (client->links[next].member.ready && !hurries)
        job->spill.until_ms = now_ms + FAILOVER_CONNECT_MS;
    bool has_tries = stands_in || job->spill.count < SPILLS_COUNT;
    return job->spill.active = is_left && has_tries && now_ms < job->spill.until_ms;
}

/*  Returns the next step in the job's pass. */
static retry_step_t s_advance_pass (dispatch_t *job, cw_client_t *client, uint64_t now_ms)
{
    uint32_t awake = s_skip_unresponsive (job, client);
    if (job->repeats_at_node)
        return RETRY_NOW;
    /* Without a refusal that says otherwise, mostly silent nodes mean a lost majority. A request
     * that needs one is then not worth a second pass. */
    bool minority =
        awake < job->node_count && health_check_lacks_majority (client, job->node_count);
    bool hopeless = minority && job->strict && !job->in_doubt;
    job->lacked_time &= job->message || !minority;
    size_t max_tries = client->given + EXTRA_NODES_COUNT;
    bool refused = job->refusals + (hopeless ? job->slow_refusals : 0) >= MIN (awake, max_tries);
    if (!refused && !s_has_asked_all (job) && job->tries <= max_tries)
        return RETRY_NOW;
    bool hurries = (job->may_merge || job->is_turn_step) && job->status == CW_UNAVAILABLE;
    if (s_spill (job, client, hurries, now_ms))
        return RETRY_NOW;
    if (refused)
        return RETRY_NEVER;
    if (s_has_asked_all (job))
        job->asked = 0;
    job->spill = (dispatch_spill_t){0};
    return job->persists ? RETRY_AFTER_PAUSE : RETRY_NOW;
}

/*  A node has told the key's absence, but another one may be on the large side of a network
 *  partition. Each is asked once at most, and the write keeps most of the time. */
static retry_step_t s_ask_another_about_absence (dispatch_t *job, cw_client_t *client,
                                                 uint64_t now_ms)
{
    job->avoids_owners = job->spill.is_allowed = true;
    node_choice_t choice = dispatch_choice (job, job->link + 1);
    choice.connects = true;
    choice.spills = false;
    size_t next = node_order_choose (client, choice, now_ms);
    bool hopeful = next < job->link_count && !(job->asked & s_bit (job, next)) &&
                   link_state (&client->links[next], now_ms) <= NODE_SLOW;
    bool early = job->timeout_ms == 0 || now_ms + job->timeout_ms / 3 * 2 < job->deadline_ms;
    if (!early || job->tries > client->given + EXTRA_NODES_COUNT)
        return RETRY_NEVER;
    return hopeful || s_spill (job, client, true, now_ms) ? RETRY_NOW : RETRY_NEVER;
}

static retry_step_t s_spend_budget (const dispatch_t *job, cw_client_t *client, retry_step_t step,
                                    uint64_t now_ms)
{
    if (now_ms >= client->retry_budget.spent_ms && step == RETRY_NOW)
        return step;
    if (now_ms < client->retry_budget.reduced_ms)
        client->retry_budget.spent_ms = now_ms + SPENT_MS;
    client->retry_budget.reduced_ms = now_ms + REDUCED_MS;
    if (job->in_doubt)
        return step;
    return job->persists && job->pace != PACE_SHEDS ? RETRY_AFTER_PAUSE : RETRY_NEVER;
}

uint32_t retry_rest_ms (const dispatch_t *job, const cw_client_t *client, uint64_t now_ms)
{
    if (!job->blocking || now_ms >= MIN (client->retry_budget.spent_ms, job->deadline_ms))
        return 0;
    uint32_t mean_ms = (uint32_t) MIN (job->timeout_ms / 4, REST_MS);
    uint64_t rest_ms = mean_ms / 2 + client->id % (mean_ms + 1); /* Clients differ in their ids. */
    return (uint32_t) MIN (rest_ms, job->deadline_ms - now_ms);
}

/* ---- the table ---- */

typedef struct {
    try_outcome_t outcome;
    const char *why; /* for the log */
    bool sent;
    bool slow; /* The refusal took most of the try, so the node is slow or starting. */
} failed_try_t;

/*  Tells the node's health. Many tries that fail together are reported once. */
static void s_blame_node (const dispatch_t *job, cw_client_t *client, failed_try_t failed,
                          uint64_t now_ms)
{
    node_health_t *health = &client->links[job->link].health;
    bool is_news =
        job->blocking ? !job->repeats_at_node : !node_health_is_backing_off (health, now_ms);
    node_health_observe (health, retry_rules[failed.outcome].health, now_ms);
    if (is_news && job->has_others) {
        outlier_match (&health->outlier, &client->links[client->current].health.outlier);
        node_order_report (client, &client->links[job->link], failed.why);
        direct_routing_doubt (client);
    }
}

static void s_count_refusal (dispatch_t *job, failed_try_t failed)
{
    /* A job that persists ends early only for a damaged key (`internal`), or a refused token. */
    bool is_lasting = job->status == CW_INTERNAL || job->status == CW_FORBIDDEN;
    if (job->persists && !is_lasting)
        job->refusals = 0;
    else if (!failed.slow)
        job->refusals++;
    job->spill.is_allowed = retry_rules[failed.outcome].next == NEXT_LEARNED;
}

static retry_step_t s_apply_rule (dispatch_t *job, cw_client_t *client, failed_try_t failed,
                                  uint64_t now_ms)
{
    const retry_rule_t *rule = &retry_rules[failed.outcome];
    bool in_doubt = rule->stored && failed.sent && job->write;
    bool responds = !node_health_is_unresponsive (&client->links[job->link].health);
    bool at_member = job->link >= job->link_count && !job->at_owner;
    job->in_doubt |= in_doubt;
    /* Only the frozen node may know whether it has counted, and it may resume. */
    job->persists |= in_doubt && job->counter.needed && failed.outcome == TRY_TIMED_OUT;
    job->repeats_at_node =
        in_doubt && rule->next == NEXT_SAME_ONCE && !job->repeats_at_node && responds;
    job->avoids_owners |=
        responds; /* After a silent owner, the next owner is as good as any node. */
    /* The search judges a member that is not ready. */
    bool is_tried = failed.sent || !at_member || client->links[job->link].member.ready;
    job->spill.count += at_member && is_tried && !job->repeats_at_node;
    if (rule->refusal)
        s_count_refusal (job, failed);
    /* A failure at an owner uses up no try at a given node. */
    bool is_free = job->at_owner && (job->link >= job->link_count || !job->prefers_first_owner);
    if (is_tried) {
        s_blame_node (job, client, failed, now_ms);
        job->asked |= is_free ? 0 : s_bit (job, job->link);
    }
    /* A member that has yet to connect is better than a second try at a node that is stuck. */
    if (failed.outcome == TRY_TIMED_OUT && responds)
        job->spill.is_allowed |= node_order_needs_members (client, now_ms);
    retry_step_t step = RETRY_NOW;
    if (job->absence.level != ABSENCE_UNSAID)
        step = s_ask_another_about_absence (job, client, now_ms);
    else if (is_free)
        job->refusals = 0;
    else
        step = s_advance_pass (job, client, now_ms);
    return rule->next == NEXT_BACKOFF ? s_spend_budget (job, client, step, now_ms) : step;
}

/* ---- a refusal ---- */

static try_outcome_t s_classify_refusal (const dispatch_t *job)
{
    if (job->status == CW_UNKNOWN && job->write && !job->repeats_at_node)
        return TRY_UNKNOWN;
    if (job->status == CW_UNAVAILABLE)
        return job->reason == REASON_ASK_ANOTHER ? TRY_ASK_ANOTHER : TRY_UNAVAILABLE;
    return job->status == CW_OVERLOADED ? TRY_OVERLOADED : TRY_REFUSED;
}

retry_step_t retry_after_refusal (dispatch_t *job, cw_client_t *client, uint64_t now_ms)
{
    assert (job->message);
    if (job->got_absence) {
        job->asked |= s_bit (job, job->link);
        job->spill.count += job->link >= job->link_count && !job->at_owner;
        return s_ask_another_about_absence (job, client, now_ms);
    }
    failed_try_t failed = {s_classify_refusal (job), job->message, .sent = true};
    /* The node could not begin a plain write before its `until`. The next small writes get a later
     * one. After a large write, the pace sees to that. */
    bool expired = (job->status == CW_OVERLOADED || job->status == CW_UNAVAILABLE) &&
                   job->kept_until_ms > 0 && now_ms >= job->kept_until_ms;
    if (expired && failed.outcome == TRY_OVERLOADED && job->kind == TRY_PLAIN)
        client->links[job->link].health.outlier.mean_ms[job->class] =
            (uint32_t) (now_ms - job->began_ms);
    failed.slow = expired || 2 * now_ms > job->began_ms + job->until_ms;
    job->slow_refusals += failed.slow && job->link < job->link_count;
    return s_apply_rule (job, client, failed, now_ms);
}

/* ---- no reply ---- */

/*  Ends a try that was not sent, because its link leads to a stranger. */
static retry_step_t s_after_stranger (dispatch_t *job, cw_client_t *client, uint64_t now_ms)
{
    char message[CALL_MESSAGE_CHARS];
    link_t *link = &client->links[job->link];
    cluster_check_refuse (client, link, message);
    if (job->status == CW_NO_NODE && !client->expected && link->named.digest == 0)
        dispatch_refuse (job, CW_UNAVAILABLE, REASON_ASK_ANOTHER, message); /* as that node would */
    else if (job->status == CW_NO_NODE)
        dispatch_refuse (job, CW_NO_NODE, REASON_NONE, message);
    job->refusals += client->expected != 0;
    const failed_try_t failed = {TRY_NOT_SENT, .why = "not in this client's cluster"};
    return s_apply_rule (job, client, failed, now_ms);
}

static try_outcome_t s_classify_loss (const dispatch_t *job, const cw_client_t *client, bool sent,
                                      bool timed_out, uint64_t now_ms)
{
    const link_t *link = &client->links[job->link];
    if (!timed_out)
        return sent ? TRY_BROKEN : TRY_NOT_SENT;
    /* A node that has answered is not to blame while the first cluster check goes on. */
    if (!sent && !job->skips_cluster_check &&
        link->named.connection_id == link_connection_id (link) &&
        !cluster_check_admits (client, link))
        return TRY_NOT_SENT;
    bool works = link->watch.probe_finished_ms > job->began_ms &&
                 now_ms < link->watch.probe_finished_ms + job->limits.silent_ms;
    return works ? TRY_DROPPED : TRY_TIMED_OUT;
}

retry_step_t retry_after_loss (dispatch_t *job, cw_client_t *client, bool sent, bool timed_out,
                               uint64_t now_ms)
{
    link_t *link = &client->links[job->link];
    bool given = job->link < client->given;
    if (!sent && !job->in_doubt)
        bytes_clear (&job->counter.ticket);
    /* A new token may not have reached this node yet, so the other nodes are tried too. */
    if (!sent && link_status (link).is_denied && !job->spill.active) {
        dispatch_refuse (job, CW_FORBIDDEN, REASON_UNKNOWN_TOKEN, CREDENTIALS_UNKNOWN);
        return retry_after_refusal (job, client, now_ms);
    }
    if (!sent && given && !job->skips_cluster_check && cluster_check_rejects (client, link))
        return s_after_stranger (job, client, now_ms);
    if (!sent && link_connection_id (link) == 0 && (job->link < job->link_count || job->at_owner))
        health_check_take_silence (link, now_ms);
    try_outcome_t outcome = s_classify_loss (job, client, sent, timed_out, now_ms);
    if (outcome == TRY_TIMED_OUT && job->at_owner)
        link->greeting_answered_on = link->greeting_sent_on =
            0; /* The owner must answer a new greeting. */
    /* A mere connection to a node that the caller has not named does not count as reaching it. */
    if (job->status == CW_NO_NODE && (sent || (given && outcome != TRY_NOT_SENT)))
        job->status = CW_TIMEOUT;
    /* A node that has the request, and still answers pings, is only slow. */
    if (sent && timed_out && !node_health_is_unresponsive (&link->health)) {
        job->lacked_time |= job->reason == REASON_ASK_ANOTHER;
        job->slow_refusals += job->prefers_first_owner && job->link < job->link_count;
    }
    const char *why = outcome == TRY_NOT_SENT ? "no connection" : "no answer";
    return s_apply_rule (job, client, (failed_try_t){outcome, why, .sent = sent}, now_ms);
}
