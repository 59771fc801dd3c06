/*  call.c - see call.h.
 *
 *  The time-out is divided evenly: one try for each of up to three nodes, and one more for a write.
 *  An unanswered write goes to the same node again first, because that node knows its put_id. A
 *  read goes to the next node at once. A node that declines is tried once. The call ends with a
 *  final reply, when all nodes have declined, or at its deadline.
 */
#include "call.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "detour.h"
#include "homes.h"
#include "value_limit.h"
#include "envelope.h"
#include "greeting.h"
#include "messages/memory.h"
#include "node_order.h"
#include "process.h"
#include "resend.h"
#include "ticket_cache.h"

/*  A call tries at most this many nodes beyond those of cw_new. Without the limit, one refusal in a
 *  large overloaded cluster could cause a thousand more requests. */
#define CALL_EXTRA_NODES_COUNT 8u
#define CALL_LEFT_MS 500u /* the least time for which a call goes on waiting for a node's start */

typedef struct {
    uint64_t deadline_ms; /* of the call */
    uint64_t share_ms;    /* of one try */
    unsigned tries;
    bool brief;          /* this try has less than its share */
    size_t node;         /* index of the link */
    uint64_t sent_ms;    /* when the last try was sent */
    uint64_t took_us;    /* duration of the last try */
    uint64_t until_ms;   /* its end at the latest */
    unsigned unanswered; /* consecutive unanswered tries at this node */
    size_t inconclusive; /* answers so far that did not settle the call */
    bool sent;           /* some try left this process */
    bool doubtful;       /* a write was sent, and its outcome is unknown */
    cw_status_t status;  /* of the last answer; CW_NO_NODE: there was none */
    char message[CALL_MESSAGE_CHARS];
    resend_t resend;
} plan_t;

cw_status_t call_fail (cw_client_t *client, cw_status_t status, const char *format, ...)
{
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (client->error, sizeof client->error, format, arguments);
    va_end (arguments);
    return status;
}

/*  Copies a node's message so that it is safe to log: one line, no control bytes. */
static void s_keep_message (char text[CALL_MESSAGE_CHARS], bytes_t message)
{
    size_t size = message.size < CALL_MESSAGE_CHARS ? message.size : CALL_MESSAGE_CHARS - 1;
    for (size_t i = 0; i < size; i++) {
        uint8_t byte = message.data[i];
        text[i] = (char) (byte < 0x20 || byte == 0x7f ? ' ' : byte);
    }
    text[size] = 0;
}

uint64_t call_deadline_ms (const cw_client_t *client, int timeout_ms)
{
    return clock_now_ms () + (uint64_t) (timeout_ms > 0 ? timeout_ms : client->timeout_ms);
}

void call_begin (cw_client_t *client)
{
    pid_t process = process_id ();
    if (process == client->process) {
        detour_catch_up (client);
        return;
    }
    client->process = process;
    ticket_cache_free (client);
    for (size_t i = 0; i < client->count; i++)
        if (client->links[i].zmtp) {
            link_close (&client->links[i]);
            link_open (&client->links[i]); /* cannot fail: the endpoint was accepted earlier */
        }
}

void call_add_links (cw_client_t *client, size_t count)
{
    for (size_t i = 0; client->given < count; i++) {
        assert (!client->homes);
        client->links = memory_resize (client->links, client->given + 1, sizeof *client->links);
        link_t *link = &client->links[client->given];
        link_init (link, client->links[i].endpoint, client->own, client->links[i].key);
        link_open (link);
        client->count = ++client->given;
    }
}

/*  One try at plan->node. */
static link_outcome_t s_try (cw_client_t *client, call_t *call, plan_t *plan)
{
    link_t *link = &client->links[plan->node];
    node_order_tried (client, plan->node);
    uint64_t now_ms = clock_now_ms ();
    plan->brief = client->reach > 1 && plan->tries++ <= CALL_SHARES && plan->share_ms > CALL_TRY_MS;
    uint64_t until_ms = now_ms + (plan->brief ? CALL_TRY_MS : plan->share_ms);
    if (until_ms > plan->deadline_ms)
        until_ms = plan->deadline_ms;
    uint64_t connect_ms = until_ms;
    unsigned most_ms = plan->unanswered ? CALL_CONNECT_AGAIN_MS : CALL_CONNECT_MS;
    if (client->reach > 1 && now_ms + most_ms < connect_ms)
        connect_ms = now_ms + most_ms;
    if (homes_open (client, plan->node, now_ms))
        return LINK_UNSENT;
    if (detour_wait (client, link, &call->request, connect_ms))
        return LINK_UNSENT;
    if (call->write && client->greets && greeting_is_due (link) &&
        !greeting_exchange (client, link, until_ms)) {
        plan->sent = true; /* the node is silent, not absent */
        return LINK_UNSENT;
    }

    if (value_limit_bytes (&call->request) >= VALUE_LIMIT_LEAST_BYTES &&
        value_limit_refuses (&call->request, value_limit_get (client, plan->node, until_ms),
                             plan->message))
        return LINK_REFUSED;

    uint8_t id[LINK_ID_BYTES];
    now_ms = clock_now_ms ();
    envelope_id (client, &call->request, id);
    envelope_quorum (client, &call->request);
    resend_mark (&plan->resend, client, &call->request, plan->doubtful);
    envelope_limit (&call->request, call->write, link, now_ms, until_ms);
    plan->sent_ms = now_ms;
    plan->until_ms = until_ms;
    buffer_t buffer;
    /* Each part is within its own limit, so the whole cannot exceed this limit. */
    buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
    if (codec_encode (&request_schema, &call->request, &buffer)) {
        buffer_clear (&buffer);
        return LINK_UNSENT;
    }
    if (plan->sent)
        client->traffic.resends++;
    uint64_t began_us = clock_now_us ();
    link_outcome_t outcome = link_exchange (link, buffer_view (&buffer), id, until_ms, &call->frame,
                                            &client->traffic.late, &client->traffic.refused);
    plan->took_us = clock_now_us () - began_us;
    buffer_clear (&buffer);
    if (outcome != LINK_UNSENT)
        plan->sent = true;
    return outcome;
}

int call_decode (call_t *call, char message[CALL_MESSAGE_CHARS], bool (*check) (const void *reply))
{
    const char *why = "a field is missing";
    if (codec_decode (call->schema, call->frame, call->reply, &why) == 0) {
        if (!check || check (call->reply))
            return 0;
        codec_clear (call->schema, call->reply);
    }
    snprintf (message, CALL_MESSAGE_CHARS, "the reply is malformed: %s", why);
    return -1;
}

cw_status_t call_read (call_t *call, char message[CALL_MESSAGE_CHARS],
                       bool (*check) (const void *reply))
{
    error_reply_t head;
    const char *why = "it is not a map";
    if (codec_decode (&error_reply_schema, call->frame, &head, &why)) {
        snprintf (message, CALL_MESSAGE_CHARS, "the reply is malformed: %s", why);
        return CW_INTERNAL;
    }
    s_keep_message (message, head.message);
    char *name = memory_text (head.status.data, head.status.size);
    status_t found = strlen (name) == head.status.size ? status_find (name) : STATUS_COUNT;
    free (name);
    bool known = found != STATUS_COUNT && HAS (error_reply, &head, status);
    call->clock_ms = HAS (error_reply, &head, clock) ? head.clock : 0;
    call->region = bytes_lend (head.region);
    call->is_void = found == STATUS_UNAVAILABLE && HAS (error_reply, &head, ticket);
    codec_clear (&error_reply_schema, &head);
    if (!known) {
        snprintf (message, CALL_MESSAGE_CHARS, "the reply has no status that is known here");
        return CW_INTERNAL;
    }
    if (found != STATUS_OK && found != STATUS_NOT_FOUND)
        return (cw_status_t) found;
    return call_decode (call, message, check) ? CW_INTERNAL : (cw_status_t) found;
}

static void s_next_node (cw_client_t *client, plan_t *plan, const char *reason)
{
    plan->unanswered = 0;
    if (client->reach < 2)
        return;
    uint64_t now_ms = clock_now_ms ();
    homes_doubt (client);
    node_order_failed (client, plan->node, now_ms);
    node_order_log (client, plan->node, reason);
    plan->node = node_order_next (client, plan->node, now_ms);
    client->traffic.failovers++;
}

bool call_settles (cw_status_t status, bool write)
{
    switch (status) {
    case CW_OK:
    case CW_NOT_FOUND:
    case CW_BAD_REQUEST:
    case CW_BAD_CONTEXT:
    case CW_TOO_LARGE:
    case CW_TOO_MANY_SIBLINGS:
    case CW_FORBIDDEN: return true;
    case CW_INTERNAL: return write;
    case CW_UNAVAILABLE:
    case CW_TIMEOUT:
    case CW_UNKNOWN:
    case CW_OVERLOADED:
    case CW_READ_ONLY:
    case CW_NO_NODE: return false;
    }
    return false;
}

bool call_leaves_doubt (cw_status_t status)
{
    switch (status) {
    case CW_OK:
    case CW_NOT_FOUND:
    case CW_BAD_REQUEST: /* an earlier try was refused for the same reason */
    case CW_BAD_CONTEXT:
    case CW_TOO_LARGE:
    case CW_INTERNAL: return false;
    case CW_TOO_MANY_SIBLINGS:
    case CW_UNAVAILABLE:
    case CW_TIMEOUT:
    case CW_UNKNOWN:
    case CW_OVERLOADED:
    case CW_READ_ONLY:
    case CW_FORBIDDEN:
    case CW_NO_NODE: return true;
    }
    return true;
}

/*  The number of nodes that must refuse before the call fails. */
static size_t s_most (const cw_client_t *client)
{
    size_t most = client->given + CALL_EXTRA_NODES_COUNT;
    return client->reach < most ? client->reach : most;
}

/*  Whether a node that starts held the request for most of the try, and the call has time left. */
static bool s_was_held (const plan_t *plan)
{
    uint64_t now_ms = clock_now_ms ();
    return plan->status == CW_UNAVAILABLE && now_ms + CALL_LEFT_MS < plan->deadline_ms &&
           2 * now_ms > plan->sent_ms + plan->until_ms;
}

/*  Handles a reply. Returns true if the call has ended. */
static bool s_answered (cw_client_t *client, call_t *call, plan_t *plan,
                        bool (*check) (const void *reply))
{
    link_t *link = &client->links[plan->node];
    bool roams = detour_suits (client, &call->request);
    plan->status = call_read (call, plan->message, check);
    if (call->clock_ms > 0)
        link_set_clock (link, call->clock_ms, plan->sent_ms);
    if (plan->status == CW_OK || plan->status == CW_NOT_FOUND) {
        node_order_served (client, plan->node, call->region);
        homes_served (client, plan->node, call->write, plan->took_us);
        if (roams)
            detour_tend (client, link, true, plan->sent_ms);
        return true;
    }
    bytes_clear (&call->frame);
    if (resend_is_refused (&plan->resend, plan->status, plan->message)) {
        plan->status = CW_NO_NODE; /* it says nothing about the write */
        return false;
    }
    bool in_doubt = plan->status == CW_UNKNOWN || plan->status == CW_INTERNAL;
    if (call->write && in_doubt)
        plan->doubtful = true;
    if (call_settles (plan->status, call->write) || call->is_void)
        return true;
    /* The limit allows a resend after `unknown`, and ends any loop. A time-out of a brief try does
     * not count, so that the node gets a try of full length. */
    plan->inconclusive +=
        !(roams && detour_excuses (client, link, plan->status, plan->message)) &&
        !s_was_held (plan) &&
        (!plan->brief || (plan->status != CW_TIMEOUT && plan->status != CW_UNKNOWN));
    if (call->write && in_doubt && plan->unanswered++ == 0)
        return plan->inconclusive > s_most (client);
    s_next_node (client, plan, plan->message[0] ? plan->message : cw_status_name (plan->status));
    return plan->inconclusive >= s_most (client) + (plan->doubtful ? 1 : 0);
}

/*  Ends a write whose outcome is unknown. */
static cw_status_t s_doubt (cw_client_t *client, const plan_t *plan)
{
    bool answered = plan->status != CW_NO_NODE;
    return call_fail (client, CW_UNKNOWN,
                      "the write may or may not have been stored: %s%s; read the key, or send it "
                      "again with the same put_id",
                      answered ? "the last answer was: " : "no answer came in time",
                      answered ? plan->message : "");
}

/*  Returns the call's final status, and sets the client's error. */
static cw_status_t s_conclude (cw_client_t *client, const plan_t *plan, int timeout_ms)
{
    const char *endpoint = client->links[plan->node].endpoint;
    if (plan->status == CW_OK) {
        client->error[0] = 0;
        return CW_OK;
    }
    if (plan->status == CW_NOT_FOUND)
        return call_fail (client, CW_NOT_FOUND, "the key has no value");
    if (plan->doubtful && call_leaves_doubt (plan->status))
        return s_doubt (client, plan);
    if (plan->status != CW_NO_NODE)
        return call_fail (client, plan->status, "%s",
                          plan->message[0] ? plan->message : cw_status_name (plan->status));
    if (plan->sent)
        return call_fail (client, CW_TIMEOUT,
                          "%s did not answer within %d ms; try again, or with a longer time-out",
                          endpoint, timeout_ms);
    const char *others = client->reach > 1 ? " or the other endpoints" : "";
    const char *failure = link_failure (&client->links[plan->node]);
    if (failure[0])
        return call_fail (client, CW_NO_NODE, "no node could be reached at %s%s within %d ms: %s",
                          endpoint, others, timeout_ms, failure);
    return call_fail (client, CW_NO_NODE,
                      "no node could be reached at %s%s within %d ms; check that the node is "
                      "running, and that this is its listen/client endpoint",
                      endpoint, others, timeout_ms);
}

cw_status_t call_run (cw_client_t *client, call_t *call, bool (*check) (const void *reply))
{
    int timeout_ms = call->timeout_ms > 0 ? call->timeout_ms : client->timeout_ms;
    call_begin (client);
    uint64_t now_ms = clock_now_ms ();
    client->traffic.requests++;
    client->reach = client->given;
    size_t first = node_order_first (client, now_ms);
    if (call->keyed)
        first = homes_first (client, call->request.key, call->write, first, now_ms);
    size_t shares = (client->reach < CALL_SHARES ? client->reach : CALL_SHARES) + call->write;
    plan_t plan = {
        .deadline_ms = now_ms + (uint64_t) timeout_ms,
        .share_ms = (uint64_t) timeout_ms / shares + 1,
        .node = first,
        .status = CW_NO_NODE,
    };
    bool ended = false;
    while (!ended && clock_now_ms () < plan.deadline_ms) {
        switch (s_try (client, call, &plan)) {
        case LINK_ANSWERED: ended = s_answered (client, call, &plan, check); break;
        case LINK_UNSENT: s_next_node (client, &plan, "no connection"); break;
        case LINK_REFUSED:
            plan.status = CW_TOO_LARGE;
            ended = true;
            break;
        case LINK_LOST:
        case LINK_SILENT:
            plan.doubtful = call->write;
            if (!call->write || plan.unanswered++ > 0)
                s_next_node (client, &plan, "no answer");
            break;
        }
    }
    homes_ask (client, plan.node, clock_now_ms ());
    return resend_conclude (&plan.resend, client, s_conclude (client, &plan, timeout_ms));
}
