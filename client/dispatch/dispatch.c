/*  dispatch.c - decides where each try of a job goes, how long it may take, and what follows if it
 *  fails. dispatcher.c owns the queues and the sockets, and calls these functions in each state:
 *
 *      state   entered by                 what holds
 *      ready   _begin, DISPATCH_RETRY     No try is under way. `status` is the latest outcome.
 *      held    _prepare, _choose, _route  `link` and `patience` are set.
 *      flying  _encode                    The node may carry out the request.
 *      paused  DISPATCH_PAUSE             A round has failed, and the job persists.
 *      ended   _take_reply, DISPATCH_END  _conclude gives the status, and frees `message`.
 *
 *  A job also ends at its deadline. A *round* asks each node once; `asked` has those that failed.
 *  The *given* links are the caller's endpoints, and further links lead to owners of keys. Only a
 *  write becomes `doubtful` by a try, and it stays so. A blocking call gets its link from _route,
 *  any other job from _choose. After a failed try, _after_refusal or _after_loss gives the step.
 */
#include "dispatch.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "client/routing/cluster_check.h"
#include "client/routing/directory.h"
#include "client/routing/failover.h"
#include "client/envelope.h"
#include "client/routing/greeting.h"
#include "client/routing/direct_routing.h"
#include "messages/memory.h"
#include "messages/credentials.h"
#include "client/routing/node_order.h"
#include "client/routing/owners.h"
#include "refusal_reason.h"
#include "client/routing/silence.h"
#include "client/ticket_cache.h"
#include "client/routing/usual_node.h"
#include "value_limit.h"

/*  A call tries at most this many nodes beyond those of cw_new. Without the limit, one refusal in a
 *  large overloaded cluster could cause a thousand more requests. */
#define EXTRA_NODES_COUNT 8u
/*  A round of `overloaded` makes a client *wary* for WARY_MS: it hedges no reads.
 *  After a second round in that time it is *crowded*: one such refusal speaks for all nodes, until
 *  none has come for CROWDED_MS. The client's `wary_ms` and `crowded_ms` are when these end. */
#define CROWDED_MS 2000u
#define WARY_MS 4000u
#define REST_MS 500u /* the mean of dispatch_rest_ms at most */

static bool s_is_success (cw_status_t status)
{
    return status == CW_OK || status == CW_NOT_FOUND;
}

bool dispatch_restores (const request_t *request)
{
    return bytes_equal (request->op, bytes_text ("restore"));
}

/* ---- a reply ---- */

void dispatch_refuse (dispatch_t *job, cw_status_t status, reason_t reason, const char *message)
{
    job->status = status;
    job->reason = reason;
    free (job->message);
    job->message = memory_string (message[0] ? message : cw_status_name (status));
}

/*  Makes the node that has served the job the current one, to which new jobs go. An owner does not
 *  become current, or a key's coordinator would keep changing. Nor does a node that a gateway has
 *  left since the try began. */
static void s_note_served (const dispatch_t *job, cw_client_t *client, bytes_t region,
                           size_t reply_bytes)
{
    size_t current = client->current;
    uint64_t now_ms = client->links[job->link].answered_us / 1000;
    if (job->is_turn_step)
        return;
    bool small = job->key.size > 0 && job->kind != TRY_LARGE && reply_bytes < PATIENCE_LARGE_BYTES;
    link_t *overtaken = job->hedged.id != 0 && small ? &client->links[job->hedged.link] : NULL;
    if (overtaken && !job->hedged.at_owner)
        outlier_shun (&overtaken->outlier, now_ms);
    else if (overtaken && now_ms >= overtaken->avoided_until_ms)
        node_order_avoid (overtaken, now_ms); /* It has had less time, which proves less. */
    node_order_served (client, job->link, region);
    if (job->at_owner || (client->silence && job->chose_current && job->link != current))
        client->current = current;
    /* A busy key is slow at any node. */
    if (small && !(job->gathers && owners_has_rival (client, job->key, now_ms)))
        node_order_timed (client, job->link, job->class, (uint32_t) (now_ms - job->began_ms),
                          now_ms);
}

/*  Keeps the strongest *absence*: a refusal's word on how likely it is that the key does not exist.
 *  A blocking call stays with the node that knows most, where the write is likely to pass. */
static void s_take_absence (dispatch_t *job, cw_client_t *client, bytes_t reply)
{
    absence_t absence = absence_read (reply);
    job->got_absence = absence.level != ABSENCE_UNSAID;
    if (!job->got_absence || absence.level < job->absence.level)
        return;
    job->absence = absence;
    if (job->blocks)
        node_order_served (client, job->link, (bytes_t){0});
}

bool dispatch_take_reply (dispatch_t *job, cw_client_t *client, cw_status_t status,
                          const write_reply_t *head, bytes_t reply, const char *message)
{
    link_t *link = &client->links[job->link];
    if (job->key.size > 0)
        link->keyed = link_number (link);
    if (job->kind == TRY_LARGE)
        client->upload_pace = patience_next_pace (client->upload_pace, job->queued_bytes,
                                                  link->answered_us / 1000 - job->began_ms);
    job->status = status;
    if (status != CW_OVERLOADED) /* That refusal says nothing about a majority. */
        job->late = !s_is_success (status) && refusal_reason_is_late (reply);
    if (s_is_success (status))
        s_note_served (job, client, head->region, reply.size);
    else if (status == CW_UNKNOWN && job->counter.needed && !job->write)
        dispatch_refuse (job, CW_UNAVAILABLE, REASON_NONE, COUNTER_NO_TICKET);
    else
        dispatch_refuse (job, status, refusal_reason (reply, NULL), message);
    job->got_absence = false;
    if (job->before_write && status == CW_UNAVAILABLE)
        s_take_absence (job, client, reply);
    return call_settles (job->status, job->write) || job->absence.level == ABSENCE_LIKELY;
}

/* ---- the next try ---- */

void dispatch_move (cw_client_t *client)
{
    usual_node_leave (client, clock_now_ms ());
}

void dispatch_begin (dispatch_t *job, cw_client_t *client, size_t nodes, bool persists,
                     uint64_t now_ms)
{
    assert (nodes > 0);
    if (job->replace && job->replace->shares_time)
        job->timeout_ms = (uint32_t) (MAX (job->replace->hot.deadline_ms, now_ms + 1) - now_ms);
    uint32_t timeout_ms = job->timeout_ms ? job->timeout_ms : (uint32_t) client->timeout_ms;
    uint32_t span_ms = persists ? MIN (timeout_ms, (uint32_t) client->timeout_ms) : timeout_ms;
    *job = (dispatch_t){.timeout_ms = job->timeout_ms,
                        .span_ms = span_ms,
                        .stays = job->stays,
                        .link = (uint32_t) (job->link % client->given),
                        .given_link = (uint32_t) (job->link % client->given),
                        .replace = job->replace,
                        .pace = job->pace,
                        .before_write = job->before_write,
                        .coming_bytes = job->coming_bytes,
                        .is_withdrawn = job->is_withdrawn,
                        .deadline_ms = now_ms + job->timeout_ms - job->waited_ms,
                        .links = (uint32_t) client->given,
                        .nodes = (uint32_t) nodes,
                        .persists = persists,
                        .late = true,
                        .status = CW_NO_NODE};
    client->traffic.requests++;
}

bool dispatch_withdraws (dispatch_t *job)
{
    if (!job->is_withdrawn || !job->is_withdrawn (job))
        return false;
    job->deadline_ms = 0;
    return true;
}

static uint32_t s_written_bytes (const request_t *request)
{
    return (uint32_t) (value_limit_bytes (request) + request->object.size);
}

/*  Sets what depends on the kind of the job's request. */
static void s_classify_request (dispatch_t *job, const cw_client_t *client,
                                const request_t *request)
{
    bool decided = request->decided || job->resend.conditional;
    bool each =
        bytes_equal (request->quorum, bytes_text ("each")) || client->quorum == CW_QUORUM_EACH;
    job->write = HAS (request, request, put_id) || HAS (request, request, ticket) ||
                 dispatch_restores (request);
    job->strict = request->strict || decided;
    job->quorum = MAX (request->r, request->w);
    job->gathers = owners_gathers (client, request);
    job->is_turn_step = HAS (request, request, holder);
    job->class = (job->write ? OUTLIER_WRITE : 0u) | (decided || each ? OUTLIER_WIDE : 0u);
    bool once = decided || job->is_turn_step || HAS (request, request, ticket);
    job->plain = job->write && !once;
    if (s_written_bytes (request) >= PATIENCE_LARGE_BYTES)
        job->kind = TRY_LARGE;
    else if (once)
        job->kind = TRY_ONCE;
    else
        job->kind = job->write ? TRY_PLAIN : TRY_READ;
}

request_t *dispatch_prepare (dispatch_t *job, cw_client_t *client, data_request_t *prepared)
{
    request_t *request = &prepared->call.request;
    if (job->replace) {
        bool reads = job->replace->phase == REPLACE_READING;
        job->coming_bytes = reads ? (uint32_t) value_limit_bytes (request) : 0;
        job->before_write = job->replace->read.best_effort && reads;
        replace_prepare (job->replace, prepared);
    }
    counter_prepare (&job->counter, client, prepared);
    job->doubtful |= resend_prepare (&job->resend, client, request);
    s_classify_request (job, client, request);
    job->persists |= job->counter.needed && job->pace == PACE_SHEDS; /* as in a blocking call */
    job->key = bytes_lend (request->key);
    if (job->is_turn_step)
        owners_note_turn (client, job->key, clock_now_ms ());
    return request;
}

/*  Returns the best link from `first` on. A repeat prefers the node of the last try. */
static uint32_t s_choose_link (const dispatch_t *job, const cw_client_t *client, size_t first,
                               bool connects, uint64_t now_ms)
{
    uint64_t asked = job->repeats ? ~node_order_bit (job->link % job->nodes) : job->asked;
    if (job->hedged.id != 0 && job->hedged.link < job->links)
        asked |= node_order_bit (job->hedged.link % job->nodes);
    const node_choice_t choice = {job->links, job->nodes, first, asked, connects};
    return (uint32_t) node_order_choose (client, choice, now_ms);
}

/*  Returns true if the job has a node beside the try's that is neither in `asked` nor silent. */
static bool s_has_other (const dispatch_t *job, const cw_client_t *client, uint64_t asked)
{
    for (size_t i = 0; i < job->nodes; i++)
        if ((job->link >= job->links || i != job->link % job->nodes) &&
            !(asked & node_order_bit (i)) && !silence_holds (client, &client->links[i]))
            return true;
    return false;
}

static uint32_t s_mean_ms (const dispatch_t *job, const cw_client_t *client)
{
    return client->links[job->link].outlier.mean_ms[job->class];
}

/*  Decides how the try at the chosen link is watched. It writes so many bytes. */
static void s_plan_try (dispatch_t *job, const cw_client_t *client, uint32_t bytes, uint64_t now_ms)
{
    bool unasked = !job->stays && s_has_other (job, client, job->asked);
    bool learned = !job->stays && !unasked && !job->pinned && failover_knows_members (client);
    job->patience = patience_of (job->span_ms, job->kind, bytes, s_mean_ms (job, client));
    job->may_leave = (job->nodes > 1 || job->at_owner || learned) &&
                     (client->silence || !job->stays) &&
                     !silence_holds (client, &client->links[job->link]);
    job->may_hedge = job->kind == TRY_READ && unasked && job->hedged.id == 0 &&
                     job->status != CW_OVERLOADED && now_ms >= client->wary_ms;
    job->is_probed = !job->may_hedge && job->key.size > 0 && (unasked || learned);
}

bool dispatch_leaves (const dispatch_t *job, const cw_client_t *client)
{
    const link_t *link = &client->links[job->link];
    if (!client->silence)
        return job->may_leave && link->watch.silent_ms > job->began_ms;
    return silence_holds (client, link) && (job->may_leave || s_has_other (job, client, 0));
}

void dispatch_hedge (dispatch_t *job, const cw_client_t *client)
{
    assert (job->may_hedge && !job->write);
    job->hedged = (dispatch_hedged_t){.id = job->id,
                                      .number = link_number (&client->links[job->link]),
                                      .sent_us = job->sent_us,
                                      .until_ms = job->until_ms,
                                      .link = job->link,
                                      .at_owner = job->at_owner};
    job->rerouted = true;
    if (job->status == CW_NO_NODE)
        job->status = CW_TIMEOUT;
}

void dispatch_unhedge (dispatch_t *job, const cw_client_t *client, uint64_t now_ms)
{
    job->id = job->hedged.id;
    job->sent_us = job->hedged.sent_us;
    job->began_ms = job->sent_us / 1000;
    job->until_ms = job->hedged.until_ms;
    job->link = job->hedged.link;
    job->at_owner = job->hedged.at_owner;
    job->hedged.id = 0;
    s_plan_try (job, client, 0, now_ms);
    job->may_hedge &= job->asked != 0; /* One round of hedges is enough. */
    job->is_probed = false;            /* No probe has had the time to vouch for it. */
}

void dispatch_choose (dispatch_t *job, cw_client_t *client, const request_t *request, bool spread,
                      size_t watched, uint64_t now_ms)
{
    assert (!job->blocks);
    if (job->at_owner && job->repeats && direct_routing_open (client, job->link, now_ms) == 0)
        return;
    job->given_link = s_choose_link (
        job, client, job->asked || spread ? job->given_link : client->current, false, now_ms);
    job->chose_current = job->given_link == client->current;
    job->link = job->rerouted
                    ? job->given_link
                    : (uint32_t) owners_choose (client, request, job->given_link, watched, now_ms);
    job->at_owner = job->link != job->given_link;
    s_plan_try (job, client, s_written_bytes (request), now_ms);
}

/*  Chooses a blocking call's first link. */
static void s_route_first_try (dispatch_t *job, cw_client_t *client, const call_t *call,
                               uint64_t now_ms)
{
    job->link = s_choose_link (job, client, client->current, true, now_ms);
    if (call->keyed && client->direct) {
        job->link = (uint32_t) direct_routing_first (client, call->request.key, job->write,
                                                     job->link, now_ms);
        job->links = job->nodes = (uint32_t) client->count;
    }
    job->persists = job->counter.needed;
    job->pinned = !failover_suits (client, &call->request);
    job->unchecked =
        !client->service && !client->expected && !failover_is_for_any_member (&call->request);
    job->blocks = true;
}

void dispatch_route (dispatch_t *job, cw_client_t *client, const call_t *call, uint64_t now_ms)
{
    silence_catch_up (client, now_ms);
    if (!job->blocks)
        s_route_first_try (job, client, call, now_ms);
    else if (job->tries > 0 && !job->repeats)
        job->link = s_choose_link (job, client, job->link + 1, true, now_ms);
    if (direct_routing_open (client, job->link, now_ms))
        job->link = (uint32_t) (job->tries % client->given);
    if (job->pinned)
        failover_end (client, &client->links[job->link], now_ms);
    job->tries++;
    s_plan_try (job, client, s_written_bytes (&call->request), now_ms);
}

/*  Returns true if the try is a plain write that the job may give up for another node. */
static bool s_expires_early (const dispatch_t *job)
{
    return job->plain && !job->stays && (job->nodes > 1 || job->may_leave);
}

static uint64_t s_upload_ms (const dispatch_t *job, const cw_client_t *client)
{
    return job->kind == TRY_LARGE
               ? patience_upload_ms (&job->patience, client->upload_pace, job->queued_bytes)
               : 0;
}

/*  Greets the node if the request needs its limit on values, its clock, its abilities, or a sign of
 *  life. Returns true if the try has to wait for the answer. */
static bool s_greet (const dispatch_t *job, cw_client_t *client, link_t *link, request_t *request)
{
    bool large_first = job->kind == TRY_LARGE && link->keyed != link_number (link);
    bool needs_clock = job->write && (client->greets || large_first || dispatch_restores (request));
    bool binds_long = s_expires_early (job) && s_upload_ms (job, client) > job->patience.silent_ms;
    if (binds_long || value_limit_bytes (request) >= VALUE_LIMIT_LEAST_BYTES)
        return greeting_await (link, binds_long ? job->began_ms : 0);
    bool waits = (needs_clock && greeting_is_due (link)) || greeting_precedes_get (link, request);
    if (waits)
        greeting_send (link);
    return waits;
}

/*  Sets the times of a try that is sent now, in the job and in its request. */
static void s_limit_try (dispatch_t *job, const cw_client_t *client, request_t *request,
                         uint64_t now_ms, uint64_t deadline_ms)
{
    const link_t *link = &client->links[job->link];
    uint64_t resend_ms = job->patience.silent_ms;
    job->until_ms = MIN (now_ms + job->span_ms, deadline_ms);
    job->binds_ms = 0;
    envelope_limit (request, job->write, link, now_ms, job->until_ms);
    if (!job->plain || job->stays)
        return;
    uint32_t mean_ms = s_mean_ms (job, client);
    if (job->kind == TRY_PLAIN && job->until_ms == deadline_ms &&
        deadline_ms > now_ms + 2 * resend_ms && mean_ms <= resend_ms)
        job->until_ms -= resend_ms;
    uint64_t arrival_ms = now_ms + patience_of (job->span_ms, TRY_PLAIN, 0, mean_ms).hedge_ms;
    arrival_ms += s_upload_ms (job, client);
    job->binds_ms = s_expires_early (job) ? MIN (arrival_ms, job->until_ms) : job->until_ms;
    /* A `replace` has a lease, which is shorter still. The node computes it from `until`. */
    if (HAS (request, request, until) && !request->replace)
        request->until = MIN (request->until, link_clock (link, job->binds_ms));
}

bool dispatch_encode (dispatch_t *job, cw_client_t *client, request_t *request,
                      uint64_t ahead_bytes, uint64_t now_ms, uint64_t deadline_ms, buffer_t *buffer)
{
    link_t *link = &client->links[job->link];
    bool large = value_limit_bytes (request) >= VALUE_LIMIT_LEAST_BYTES;
    job->queued_bytes = ahead_bytes + s_written_bytes (request);
    if (s_greet (job, client, link, request))
        return false;
    uint8_t id[LINK_ID_BYTES];
    envelope_id (client, request, id);
    envelope_quorum (client, request);
    greeting_state_intent (link, request);
    resend_set_again (&job->resend, client, request, job->doubtful);
    s_limit_try (job, client, request, now_ms, deadline_ms);
    buffer_trim (buffer);
    char message[CALL_MESSAGE_CHARS];
    if (large && value_limit_refuses (request, link->value_bytes, message))
        dispatch_refuse (job, CW_TOO_LARGE,
                         request->changes.count > 0 ? REASON_OVERSIZED_WRITE : REASON_NONE,
                         message);
    else if (greeting_encode (link, request, buffer))
        dispatch_refuse (job, CW_BAD_REQUEST, REASON_NONE,
                         "a field of the request is out of range");
    return true;
}

/* ---- a failed try ---- */

/*  Counts the silent nodes as asked, unless all are silent. Returns the number of the others. */
static uint32_t s_skip_silent (dispatch_t *job, const cw_client_t *client)
{
    uint64_t silent = 0;
    uint32_t others = 0;
    for (size_t i = 0; client->silence && i < job->nodes; i++)
        if (silence_holds (client, &client->links[i]))
            silent |= node_order_bit (i);
        else
            others++;
    job->asked |= others > 0 ? silent : 0;
    return others > 0 ? others : job->nodes;
}

/*  A node has told the key's absence, but another one may be on the large side of a network
 *  partition. Each is asked once at most, and the write keeps most of the time. */
static dispatch_step_t s_ask_another_about_absence (dispatch_t *job, const cw_client_t *client,
                                                    uint64_t now_ms)
{
    if (job->link < job->links)
        job->asked |= node_order_bit (job->link % job->nodes);
    job->rerouted = true;
    size_t next = s_choose_link (job, client, job->link + 1, true, now_ms);
    bool hopeful = !(job->asked & node_order_bit (next % job->nodes)) &&
                   !node_order_is_avoided (client, next, now_ms) &&
                   !silence_holds (client, &client->links[next]);
    bool early = job->timeout_ms == 0 || now_ms + job->timeout_ms / 3 * 2 < job->deadline_ms;
    return hopeful && early && job->tries <= client->given + EXTRA_NODES_COUNT ? DISPATCH_RETRY
                                                                               : DISPATCH_END;
}

/*  Lets other jobs avoid the node. Many tries that fail together count as one failure. */
static void s_note_node_failure (const dispatch_t *job, cw_client_t *client, const char *reason,
                                 uint64_t now_ms)
{
    if (job->links <= 1 && !job->at_owner)
        return; /* There is no other node. */
    if (job->blocks ? job->repeats : node_order_is_avoided (client, job->link, now_ms))
        return;
    node_order_failed (client, job->link, reason, now_ms);
    direct_routing_doubt (client);
}

static bool s_has_asked_all (const dispatch_t *job)
{
    return job->asked == (job->nodes < 64 ? node_order_bit (job->nodes) - 1 : UINT64_MAX);
}

/*  Where a job stands in its round, after a failure. */
typedef enum {
    ROUND_GOES_ON, /* A node is left to ask. */
    ROUND_REFUSED, /* So many nodes have refused that the job gives up. */
    ROUND_OVER,    /* All nodes were asked, or as many as one call may ask. */
} round_state_t;

/*  `awake` is the result of s_skip_silent, and `minority` says that most nodes are silent. */
static round_state_t s_classify_round (const dispatch_t *job, const cw_client_t *client,
                                       uint32_t awake, bool minority)
{
    size_t max_tries = client->given + EXTRA_NODES_COUNT;
    /* If most nodes are silent, a request that needs a majority is not worth a second round. */
    bool hopeless = job->strict && !job->doubtful && minority;
    uint32_t refusals = job->refusals + (hopeless ? job->slow_refusals : 0);
    if (refusals >= MIN (awake, max_tries))
        return ROUND_REFUSED;
    if (s_has_asked_all (job) || job->tries > max_tries)
        return ROUND_OVER;
    return ROUND_GOES_ON;
}

/*  Counts the try's node as asked in this round, and returns the next step. */
static dispatch_step_t s_advance_round (dispatch_t *job, const cw_client_t *client)
{
    job->asked |= node_order_bit (job->link % job->nodes);
    uint32_t awake = s_skip_silent (job, client);
    assert (awake > 0 && awake <= job->nodes);
    if (job->repeats)
        return DISPATCH_RETRY;
    /* Without a refusal that says otherwise, mostly silent nodes mean a lost majority. */
    bool minority = awake < job->nodes && silence_holds_most (client, job->nodes);
    job->late &= job->message || !minority;
    switch (s_classify_round (job, client, awake, minority)) {
    case ROUND_GOES_ON: return DISPATCH_RETRY;
    case ROUND_REFUSED: return DISPATCH_END;
    case ROUND_OVER: break;
    }
    if (s_has_asked_all (job))
        job->asked = 0;
    return job->persists ? DISPATCH_PAUSE : DISPATCH_RETRY;
}

/*  Decides what follows a failed try. `in_doubt` says that the try may have stored something, and
 *  `given_up` that the client has stopped waiting for it. */
static dispatch_step_t s_after_failure (dispatch_t *job, cw_client_t *client, bool in_doubt,
                                        bool given_up, const char *reason, uint64_t now_ms)
{
    assert (job->write || !in_doubt);
    job->doubtful |= in_doubt;
    bool silent = silence_holds (client, &client->links[job->link]);
    job->repeats = in_doubt && !job->repeats && !silent && !given_up;
    job->rerouted |= !silent; /* After a silent owner, the next owner is as good as any node. */
    s_note_node_failure (job, client, reason, now_ms);
    if (job->absence.level != ABSENCE_UNSAID)
        return s_ask_another_about_absence (job, client, now_ms);
    /* A failure at an owner uses up no try at another given node. */
    if (job->at_owner && (job->link >= job->links || !job->gathers)) {
        job->refusals = 0;
        return DISPATCH_RETRY;
    }
    return s_advance_round (job, client);
}

/*  Limits the resends after `overloaded`, which would multiply the load. */
static dispatch_step_t s_limit_resends (const dispatch_t *job, cw_client_t *client,
                                        dispatch_step_t step, uint64_t now_ms)
{
    if (now_ms >= client->crowded_ms && step == DISPATCH_RETRY)
        return step;
    if (now_ms < client->wary_ms)
        client->crowded_ms = now_ms + CROWDED_MS;
    client->wary_ms = now_ms + WARY_MS;
    if (job->doubtful)
        return step;
    return job->persists && job->pace != PACE_SHEDS ? DISPATCH_PAUSE : DISPATCH_END;
}

dispatch_step_t dispatch_after_refusal (dispatch_t *job, cw_client_t *client, uint64_t now_ms)
{
    assert (!s_is_success (job->status) && job->message);
    if (job->got_absence)
        return s_ask_another_about_absence (job, client, now_ms);
    /* A node that took most of the try is slow or starting, and is asked again. So is one that
     * could not begin a plain write before its `until`. */
    bool expired = (job->status == CW_OVERLOADED || job->status == CW_UNAVAILABLE) &&
                   job->binds_ms > 0 && now_ms >= job->binds_ms;
    bool slow = expired || 2 * now_ms > job->began_ms + job->until_ms;
    /* The next writes get a later `until`. After a large one, the pace sees to that. */
    if (expired && job->status == CW_OVERLOADED && job->kind == TRY_PLAIN)
        client->links[job->link].outlier.mean_ms[job->class] = (uint32_t) (now_ms - job->began_ms);
    bool in_doubt = job->write && job->status == CW_UNKNOWN;
    bool excused = !job->pinned && !job->at_owner &&
                   failover_excuses (client, &client->links[job->link], job->reason);
    /* An `unknown` and its repeat at the same node count as one refusal. */
    job->refusals += !excused && !slow && (!in_doubt || job->repeats);
    job->slow_refusals += slow && job->link < job->links;
    /* A job that persists gives up early only if each node reports a damaged key (`internal`), or
     * refuses the token. */
    if (job->persists && job->status != CW_INTERNAL && job->status != CW_FORBIDDEN)
        job->refusals = 0;
    dispatch_step_t step = s_after_failure (job, client, in_doubt, false, job->message, now_ms);
    return job->status == CW_OVERLOADED ? s_limit_resends (job, client, step, now_ms) : step;
}

/*  Ends a try that was not sent, because its link leads to a stranger. */
static dispatch_step_t s_after_stranger (dispatch_t *job, cw_client_t *client, uint64_t now_ms)
{
    char message[CALL_MESSAGE_CHARS];
    link_t *link = &client->links[job->link];
    cluster_check_refuse (client, link, message);
    if (job->status == CW_NO_NODE && !client->expected && link->named.digest == 0)
        dispatch_refuse (job, CW_UNAVAILABLE, REASON_ASK_ANOTHER, message); /* as that node would */
    else if (job->status == CW_NO_NODE)
        dispatch_refuse (job, CW_NO_NODE, REASON_NONE, message);
    job->refusals += client->expected != 0;
    return s_after_failure (job, client, false, false, "not in this client's cluster", now_ms);
}

dispatch_step_t dispatch_after_loss (dispatch_t *job, cw_client_t *client, bool sent,
                                     bool timed_out, uint64_t now_ms)
{
    link_t *link = &client->links[job->link];
    ticket_cache_drop (client, link);
    if (!sent && !job->doubtful)
        bytes_clear (&job->counter.ticket);
    /* A new token may not have reached this node yet, so the other nodes are tried too. */
    if (!sent && link_is_denied (link)) {
        dispatch_refuse (job, CW_FORBIDDEN, REASON_UNKNOWN_TOKEN, CREDENTIALS_UNKNOWN);
        return dispatch_after_refusal (job, client, now_ms);
    }
    if (!sent && !job->unchecked && job->link < client->given &&
        cluster_check_rejects (client, link))
        return s_after_stranger (job, client, now_ms);
    /* A node that has answered is not to blame while the first roll call goes on. */
    if (!sent && !job->unchecked && link->named.number == link_number (link) &&
        !cluster_check_admits (client, link))
        timed_out = false;
    if (!sent && link_number (link) == 0)
        silence_note (client, link);
    /* A node that still finishes probes has only lost this request, and causes no failover. */
    bool works = link->watch.proven_ms > job->began_ms &&
                 now_ms < link->watch.proven_ms + job->patience.silent_ms;
    bool fails = timed_out && !works;
    if (fails)
        link->silent = link_number (link);
    if (fails && job->at_owner)
        link->measured = link->greeted = 0; /* The owner must answer a new greeting. */
    /* A mere connection to a node that the caller has not named does not count as reaching it. */
    bool stranger = job->link >= client->given || (link->failover.away && !link->failover.proven);
    if (job->status == CW_NO_NODE && (sent || (timed_out && !stranger)))
        job->status = CW_TIMEOUT;
    /* A node that has the request, and still answers pings, is only slow. */
    if (sent && timed_out && !silence_holds (client, link)) {
        job->late |= job->reason == REASON_ASK_ANOTHER;
        job->slow_refusals += job->gathers && job->link < job->links;
    }
    return s_after_failure (job, client, sent && job->write, timed_out,
                            sent || timed_out ? "no answer" : "no connection", now_ms);
}

/* ---- the end ---- */

uint32_t dispatch_rest_ms (const dispatch_t *job, const cw_client_t *client, uint64_t now_ms)
{
    if (!job->blocks || now_ms >= MIN (client->crowded_ms, job->deadline_ms))
        return 0;
    uint32_t mean_ms = (uint32_t) MIN (job->timeout_ms / 4, REST_MS);
    uint64_t rest_ms = mean_ms / 2 + client->id % (mean_ms + 1); /* Clients differ in their ids. */
    return (uint32_t) MIN (rest_ms, job->deadline_ms - now_ms);
}

/*  Returns the link that says most about a job without a reply. One node's refusal is more telling
 *  than another one's absence. */
static const link_t *s_link_to_report (const dispatch_t *job, const cw_client_t *client)
{
    const link_t *last = &client->links[job->link];
    const link_t *furthest = link_furthest (client->links, client->given, last);
    return job->status == CW_NO_NODE && link_stage (furthest) == ZMTP_ADMITTED ? last : furthest;
}

/*  What the message of a failed job has to tell. */
typedef enum {
    FAILURE_INCREMENT_IN_DOUBT,
    FAILURE_CONDITIONAL_IN_DOUBT,
    FAILURE_WRITE_IN_DOUBT,
    FAILURE_REFUSED,
    FAILURE_NO_ANSWER,
    FAILURE_NO_NODE,
} failure_t;

static failure_t s_classify_failure (const dispatch_t *job, bool doubt)
{
    if (doubt && job->counter.needed)
        return FAILURE_INCREMENT_IN_DOUBT;
    if (doubt)
        return job->resend.conditional ? FAILURE_CONDITIONAL_IN_DOUBT : FAILURE_WRITE_IN_DOUBT;
    if (job->message)
        return FAILURE_REFUSED;
    return job->status == CW_TIMEOUT ? FAILURE_NO_ANSWER : FAILURE_NO_NODE;
}

/*  Only a blocking call gets advice. The gateways and the bulk commands add their own. */
static void s_explain (const dispatch_t *job, const link_t *link, bool doubt,
                       char message[CALL_MESSAGE_CHARS])
{
    bool advises = job->blocks;
    const char *failure = link_failure (link);
    const char *why = job->message ? job->message : "no answer came in time";
    char within[32] = "";
    if (advises)
        snprintf (within, sizeof within, " within %u ms", job->timeout_ms);
    switch (s_classify_failure (job, doubt)) {
    case FAILURE_INCREMENT_IN_DOUBT: snprintf (message, CALL_MESSAGE_CHARS, COUNTER_DOUBT); break;
    case FAILURE_CONDITIONAL_IN_DOUBT:
        /* The node's advice, after the semicolon, is dropped: it ignores earlier tries. */
        snprintf (message, CALL_MESSAGE_CHARS,
                  "the write takes effect once or never, perhaps later: %.*s%s",
                  (int) strcspn (why, ";"), why, advises ? "; see the key by a decided get" : "");
        break;
    case FAILURE_WRITE_IN_DOUBT:
        snprintf (message, CALL_MESSAGE_CHARS, "the write may or may not have been stored: %s%s%s",
                  advises && job->message ? "the last answer was: " : "", why,
                  advises ? "; read the key, or send it again with the same put_id" : "");
        break;
    case FAILURE_REFUSED: snprintf (message, CALL_MESSAGE_CHARS, "%s", why); break;
    case FAILURE_NO_ANSWER:
        snprintf (message, CALL_MESSAGE_CHARS, "%s %sdid not answer%s%s", link->endpoint,
                  link_stage (link) == ZMTP_ADMITTED ? "has admitted this client, but " : "",
                  within, advises ? "; try again, or with a longer time-out" : " in time");
        break;
    case FAILURE_NO_NODE:
        snprintf (
            message, CALL_MESSAGE_CHARS, "no node could be reached at %s%s%s%s%s", link->endpoint,
            job->nodes > 1 ? " or the other endpoints" : "", within, failure[0] ? ": " : "",
            failure[0] || !advises
                ? failure
                : "; check that the node is running, and that this is its listen/client endpoint");
        break;
    }
}

cw_status_t dispatch_conclude (dispatch_t *job, cw_client_t *client,
                               char message[CALL_MESSAGE_CHARS])
{
    link_t *link = &client->links[job->link];
    bool served = s_is_success (job->status);
    bool doubt = job->doubtful && resend_leaves_doubt (&job->resend, job->status);
    message[0] = 0;
    if (served)
        job->reason = REASON_NONE;
    else
        s_explain (job, s_link_to_report (job, client), doubt, message);
    if (!job->sent && !job->unchecked && (job->status == CW_NO_NODE || job->status == CW_TIMEOUT) &&
        !doubt)
        directory_explain (client->directory, message);
    if (job->gathers && job->status == CW_CHANGED)
        owners_note_rival (client, routing_table_digest (job->key), job->began_ms);
    /* No code runs between two blocking calls, so a due `status` or `ring` is sent now. */
    if (job->blocks && served && !job->pinned)
        failover_tend (client, link, true, job->began_ms);
    if (job->blocks && client->direct) {
        if (served)
            direct_routing_served (client, job->link, job->write, link->answered_us - job->sent_us);
        direct_routing_ask (client, job->link, served ? link->answered_us / 1000 : clock_now_ms ());
    }
    bytes_clear (&job->counter.ticket);
    free (job->message);
    return resend_conclude (&job->resend, client, doubt ? CW_UNKNOWN : job->status);
}
