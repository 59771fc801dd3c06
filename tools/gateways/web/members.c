/*  members.c - see members.h. */
#include "members.h"

#include <stdlib.h>
#include <string.h>

#include "client/admin.h"
#include "client/answer.h"
#include "client/call.h"
#include "messages/memory.h"
#include "tools/commands/admin/safety_check.h"
#include "tools/cli/connect.h"
#include "tools/common/print.h"

typedef enum { CHANGE_JOIN, CHANGE_LEAVE, CHANGE_REMOVE } change_kind_t;

static const char *const s_kinds[] = {"join", "leave", "remove", NULL};
static const char *const s_harms[] = {"none", "outage", "data_loss", NULL}; /* by harm_t */

typedef struct {
    task_t task; /* must be the first member */
    exchange_t *exchange;
    const options_t *options;
    bool acts;
    /* The request. Strings point into `body`. */
    json_t *body;
    change_kind_t kind;
    harm_t accepted;
    json_t *shown; /* the plan that the operator has seen; may be NULL */
    cw_candidate_t node;
    const char *region;   /* of a joining node; may be NULL */
    const char *endpoint; /* listen/client of a joining node */
    const char *key;      /* its public key, with CURVE */
    const char *seed;     /* the gossip endpoint to join; NULL: its own seeds */
    /* The outcome. */
    risk_t risk;
    cw_status_t status;
    char *why; /* of a failure; owned */
} member_change_t;

/* ---- in a worker thread ---- */

/*  Records a call's status. Returns whether it succeeded. */
static bool s_went (member_change_t *self, const cw_client_t *client, cw_status_t status)
{
    self->status = status;
    if (status != CW_OK)
        self->why = print_text (bytes_text (cw_error (client)), false);
    return status == CW_OK;
}

/*  Whether the client reaches the node that the plan is about. */
static bool s_is_meant (member_change_t *self, cw_client_t *node)
{
    answer_t answer;
    cw_status_t status = answer_ask (&answer, node, "ping", NULL);
    if (status == CW_OK && !bytes_equal (answer.ping.node, bytes_text (self->node.name)))
        status =
            call_fail (node, CW_BAD_REQUEST,
                       "the node at that endpoint is not %s; see its node/name", self->node.name);
    answer_clear (&answer);
    return s_went (self, node, status);
}

/*  A client of the node that joins or leaves, or NULL after a failure. One that joins has no
 *  `cluster_id`. */
static cw_client_t *s_reach (member_change_t *self, const char *endpoint, bytes_t key,
                             bytes_t cluster_id)
{
    cw_certificate_t its = {{0}, {0}};
    bool valid =
        !strpbrk (endpoint, " \t\n,") && connect_member_key (self->options, key, its.public_key);
    cw_client_t *node =
        valid ? connect_member (self->options, endpoint, &its, self->options->timeout_ms) : NULL;
    cluster_check_expect (node, cluster_id);
    if (!node) {
        self->status = CW_BAD_REQUEST;
        self->why = print_format (
            "enter the node's client endpoint (listen/client), such as " OPTIONS_NODE "%s",
            self->options->certificate ? ", and its public key" : "");
    } else if (!s_is_meant (self, node))
        cw_destroy (&node);
    return node;
}

/*  Like s_reach, with the member list. If two members share the name, the responding one leaves. */
static cw_client_t *s_reach_member (member_change_t *self, cw_client_t *client)
{
    answer_t answer;
    const member_status_t *found = NULL;
    cw_client_t *node = NULL;
    if (s_went (self, client, answer_ask (&answer, client, "status", NULL)))
        for (size_t i = 0; i < answer.status.members.count; i++) {
            const member_status_t *fellow = &answer.status.members.items[i];
            if (fellow->reachable && bytes_equal (fellow->name, bytes_text (self->node.name)))
                found = fellow;
        }
    if (found) {
        char *endpoint = print_text (found->client, false);
        node = s_reach (self, endpoint, found->key, answer.status.cluster_id);
        free (endpoint);
    } else if (self->status == CW_OK)
        s_went (self, client,
                call_fail (client, CW_BAD_REQUEST,
                           "%s does not answer, so it cannot hand over its data: start it, or "
                           "remove it if it will never return",
                           self->node.name));
    answer_clear (&answer);
    return node;
}

/*  Asks one node for its plan, which also checks the name. */
static bool s_plan (member_change_t *self, cw_client_t *client)
{
    const cw_plan_t plans[] = {
        [CHANGE_JOIN] = {.join = &self->node, .join_count = 1},
        [CHANGE_LEAVE] = {.leave = &self->node.name, .leave_count = 1},
        [CHANGE_REMOVE] = {.lose = &self->node.name, .lose_count = 1},
    };
    return s_went (
        self, client,
        admin_plan (client, &plans[self->kind], self->region, NULL, &self->risk.forecast));
}

/*  Returns the plan as a new JSON object. */
static json_t *s_describe (const risk_t *risk)
{
    json_t *json = print_json (bytes_view (risk->forecast.data, risk->forecast.size));
    json_object_del (json, "id");
    if (risk->blind)
        json_object_set_new (json, "region_silent", json_true ());
    json_object_set_new (json, "harm", json_string (s_harms[risk->harm]));
    json_object_set_new (json, "cautions", json_pack ("[s*,s*]", risk->danger, risk->advice));
    return json;
}

static json_int_t s_amount (const json_t *plan, const char *name)
{
    const json_t *figure = json_object_get (plan, name);
    return json_is_true (figure) ? 1 : json_integer_value (figure);
}

/*  Whether the change now does more harm than the plan that the operator has seen. */
static bool s_has_grown (const member_change_t *self)
{
    static const char *const figures[] = {"below_r", "below_w", "lost", "region_silent"};
    json_t *plan = s_describe (&self->risk);
    bool grown = false;
    for (size_t i = 0; self->shown && i < sizeof figures / sizeof *figures; i++)
        grown |= s_amount (plan, figures[i]) > s_amount (self->shown, figures[i]);
    json_decref (plan);
    return grown;
}

static bool s_may_order (const member_change_t *self)
{
    return self->acts && self->risk.harm <= self->accepted && !s_has_grown (self);
}

/*  Replaces the plan by the worst plan of all members. Returns whether to send the order. */
static bool s_assess (member_change_t *self, cw_client_t *client, const char *name)
{
    safety_check_clear (&self->risk);
    cw_status_t status = safety_check_assess (self->options, client, name, &self->risk);
    if (self->risk.refusal)
        status = call_fail (client, CW_BAD_REQUEST, "%s", self->risk.refusal);
    else if (status == CW_OK && !self->risk.forecast.size)
        status = call_fail (client, CW_UNAVAILABLE, "the members have just changed; plan again");
    return s_went (self, client, status) && s_may_order (self);
}

/*  Returns false if the seed is a member's client endpoint, where a join would wait for ever. */
static bool s_check_seed (member_change_t *self, cw_client_t *client)
{
    answer_t answer;
    cw_status_t status = answer_ask (&answer, client, "status", NULL);
    for (size_t i = 0; self->seed && i < answer.status.members.count; i++) {
        const member_status_t *member = &answer.status.members.items[i];
        if (bytes_equal (member->client, bytes_text (self->seed)))
            status = call_fail (client, CW_BAD_REQUEST,
                                "nothing was changed: %s is the client endpoint of %.*s; enter its "
                                "gossip endpoint, %.*s",
                                self->seed, PRINT_RUN (member->name), PRINT_RUN (member->gossip));
    }
    answer_clear (&answer);
    return s_went (self, client, status);
}

static void s_join (member_change_t *self, cw_client_t *node, cw_reply_t *reply)
{
    cw_status_t status = cw_join (node, self->seed, reply);
    if (status == CW_TIMEOUT)
        call_fail (
            node, status,
            "%s has not joined yet, because no member has admitted it through %s; check "
            "that this is a member's gossip endpoint (listen/gossip), and add the node again",
            self->node.name, self->seed ? self->seed : "its cluster/seeds");
    s_went (self, node, status);
}

static void s_run (task_t *task, cw_client_t *client)
{
    member_change_t *self = (member_change_t *) task;
    cw_client_t *node = NULL;
    cw_reply_t reply = {0};
    if (!s_plan (self, client))
        return;
    switch (self->kind) {
    case CHANGE_JOIN:
        node = s_may_order (self) && s_check_seed (self, client)
                   ? s_reach (self, self->endpoint, bytes_text (self->key), (bytes_t){0})
                   : NULL;
        if (node)
            s_join (self, node, &reply);
        break;
    case CHANGE_LEAVE:
        node = s_reach_member (self, client);
        if (node && s_assess (self, node, NULL))
            s_went (self, node, cw_leave (node, &reply));
        break;
    case CHANGE_REMOVE:
        if (s_assess (self, client, self->node.name))
            s_went (self, client,
                    safety_check_remove (client, self->node.name, self->accepted == HARM_LOSES,
                                         &reply));
        break;
    }
    cw_reply_clear (&reply);
    cw_destroy (&node);
}

/* ---- the request and its response ---- */

static void s_done (task_t *task)
{
    member_change_t *self = (member_change_t *) task;
    if (self->status != CW_OK)
        exchange_refuse (self->exchange, exchange_code (self->status),
                         cw_status_name (self->status), self->why);
    else if (self->acts && self->risk.harm > self->accepted) {
        self->why =
            print_format ("nothing was changed: %s; %s", self->risk.danger, self->risk.advice);
        exchange_refuse (self->exchange, MHD_HTTP_CONFLICT, s_harms[self->risk.harm], self->why);
    } else if (self->acts && s_has_grown (self))
        exchange_refuse (self->exchange, MHD_HTTP_CONFLICT, "plan_changed",
                         "nothing was changed: the harm has grown since the plan was shown; check "
                         "the new plan");
    else
        exchange_answer_json (self->exchange, self->acts ? MHD_HTTP_ACCEPTED : MHD_HTTP_OK,
                              s_describe (&self->risk));
    safety_check_clear (&self->risk);
    json_decref (self->body);
    free (self->why);
    free (self);
}

/*  The index of a word in a list that ends with NULL, or -1. */
static int s_index (const char *const *words, const char *word)
{
    for (int i = 0; words[i]; i++)
        if (!strcmp (words[i], word))
            return i;
    return -1;
}

/*  Parses the body. Returns NULL, or an error message that the caller frees. */
static char *s_read (member_change_t *self, bytes_t body)
{
    json_error_t error;
    const char *change = "", *accept = "none";
    self->body = json_loadb (body.size ? (const char *) body.data : "", body.size,
                             JSON_REJECT_DUPLICATES, &error);
    if (!self->body ||
        json_unpack_ex (self->body, &error, JSON_STRICT,
                        "{s:s,s:s,s?s,s?s,s?F,s?s,s?s,s?s,s?s,s?o}", "change", &change, "node",
                        &self->node.name, "accept", &accept, "zone", &self->node.zone, "weight",
                        &self->node.weight, "endpoint", &self->endpoint, "key", &self->key, "seed",
                        &self->seed, "region", &self->region, "shown", &self->shown)) {
        char *text = print_text (bytes_text (error.text), false);
        char *sentence = print_format ("send a JSON object with `change` and `node`: %s", text);
        free (text);
        return sentence;
    }
    int kind = s_index (s_kinds, change), harm = s_index (s_harms, accept);
    if (kind < 0)
        return memory_string ("change must be join, leave or remove");
    if (harm < 0)
        return memory_string ("accept must be none, outage or data_loss");
    if (self->shown && !json_is_object (self->shown))
        return memory_string ("shown must be an object with the figures of a plan");
    if (self->node.weight <= 0)
        return memory_string ("weight must be a number from 0.01 to 100");
    self->kind = (change_kind_t) kind;
    self->accepted = (harm_t) harm;
    return NULL;
}

void members_begin (exchange_t *exchange, bool acts)
{
    member_change_t *self = memory_new (1, sizeof *self);
    *self = (member_change_t){.task = {.run = s_run, .done = s_done},
                              .exchange = exchange,
                              .options = exchange->gateway->options,
                              .acts = acts,
                              .node = {.weight = 1},
                              .endpoint = "",
                              .key = ""};
    self->why = s_read (self, buffer_view (&exchange->body));
    if (self->why) {
        self->status = CW_BAD_REQUEST;
        s_done (&self->task);
    } else
        workers_submit (exchange->gateway->slow_workers, &self->task);
}
