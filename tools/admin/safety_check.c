/*  safety_check.c - see safety_check.h. */
#include "safety_check.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "client/call.h"
#include "room_check.h"
#include "tools/cli/connect.h"
#include "messages/memory.h"
#include "tools/common/print.h"
#include "tools/status/regions.h"
#include "tools/status/roll_call.h"

#define LOOK_MS 200
#define MEMBER_MS 1000 /* time-out for one member's reply */

typedef struct {
    const options_t *options;
    bool leaves;         /* true: it hands over and leaves; false: it is dead and is removed */
    char *name;          /* of the departing member */
    bool own;            /* it is the node that the client is connected to */
    bool dead;           /* that node cannot reach it */
    bool answers;        /* that node can reach it */
    bool silent;         /* a member does not reply, and the node has not noticed yet */
    bool told;           /* it is already leaving */
    char *down;          /* members that do not answer, "node2, node3" */
    char *region;        /* the departing member's, if there are several; else NULL */
    bool cut;            /* the node cannot reach it, but it answers this program */
    size_t staying;      /* other members of its region that reply */
    uint64_t w;          /* the write quorum there */
    cw_reply_t forecast; /* the worst reply to `plan`; may be empty */
    uint64_t lost;       /* partitions that the forecast loses */
    uint64_t below_r;
} safety_check_t;

static void s_clear (safety_check_t *self)
{
    free (self->name);
    free (self->region);
    free (self->down);
    cw_reply_clear (&self->forecast);
    *self = (safety_check_t){.options = self->options, .leaves = self->leaves};
}

/* ---- the forecast ---- */

/*  The departing member's region, if there are several. */
static const region_status_t *s_region (const safety_check_t *self, const status_reply_t *condition)
{
    for (size_t i = 0; i < condition->members.count && condition->regions.count > 1; i++)
        if (bytes_equal (condition->members.items[i].name, bytes_text (self->name)))
            return regions_find (condition, condition->members.items[i].region);
    return NULL;
}

/*  To the nodes, a region that is cut off looks dead. The operator may reach both sides. */
static void s_note_region (safety_check_t *self, const status_reply_t *condition,
                           const region_status_t *region)
{
    self->region = print_text (region->name, false);
    self->w = region->n == condition->n ? condition->w : region->n / 2 + 1;
    if (region->replicas == 0 || regions_is_away (region))
        self->w = 0; /* no write depends on it */
    if (!regions_is_away (region))
        return;
    json_t *replies = roll_call (self->options, condition);
    self->cut = json_object_get (replies, self->name) != NULL;
    json_decref (replies);
}

static void s_note (safety_check_t *self, const member_status_t *fellow,
                    const region_status_t *region)
{
    char *name = print_text (fellow->name, false);
    bool it = !strcmp (name, self->name);
    bool stays = bytes_equal (fellow->state, bytes_text ("up")) ||
                 bytes_equal (fellow->state, bytes_text ("joining"));
    if (it) { /* if two members share the name, the dead one is removed */
        self->answers = fellow->reachable && !self->dead;
        self->dead |= !fellow->reachable;
        self->told |= self->leaves && !stays;
    }
    self->staying += !it && stays && fellow->reachable &&
                     (!region || bytes_equal (region->name, fellow->region));
    if (!fellow->reachable) {
        char *longer = print_format ("%s%s%s", self->down, *self->down ? ", " : "", name);
        free (self->down);
        self->down = longer;
    }
    free (name);
}

/*  Asks one node for its forecast, and keeps it if it is the worst so far. */
static cw_status_t s_ask (safety_check_t *self, cw_client_t *client)
{
    const char *names[] = {self->name};
    cw_plan_t plan = {.lose = names, .lose_count = 1};
    if (self->leaves)
        plan = (cw_plan_t){.leave = names, .leave_count = 1};
    cw_reply_t reply = {0};
    plan_reply_t planned;
    cw_status_t status = cw_plan (client, &plan, &reply);
    if (status == CW_OK && codec_decode (&plan_reply_schema, bytes_view (reply.data, reply.size),
                                         &planned, NULL) == 0) {
        if (!self->forecast.size || planned.lost > self->lost ||
            (planned.lost == self->lost && planned.below_r > self->below_r)) {
            cw_reply_clear (&self->forecast);
            self->forecast = reply;
            reply = (cw_reply_t){0};
            self->lost = planned.lost;
            self->below_r = planned.below_r;
        }
        codec_clear (&plan_reply_schema, &planned);
    }
    cw_reply_clear (&reply);
    return status;
}

static void s_ask_others (safety_check_t *self, const status_reply_t *condition)
{
    for (size_t i = 0; i < condition->members.count; i++) {
        const member_status_t *fellow = &condition->members.items[i];
        if (!fellow->reachable || bytes_equal (fellow->name, condition->node))
            continue;
        char *endpoint = print_text (fellow->client, false);
        cw_client_t *client = connect_member (self->options, endpoint, fellow->key, MEMBER_MS);
        cw_status_t status = client ? s_ask (self, client) : CW_OK;
        self->silent |= status == CW_NO_NODE || status == CW_TIMEOUT;
        cw_destroy (&client);
        free (endpoint);
    }
}

static void s_read_w (safety_check_t *self, cw_client_t *client)
{
    cw_reply_t reply = {0};
    ring_reply_t rings;
    if (cw_ring (client, &reply) == CW_OK &&
        codec_decode (&ring_reply_schema, bytes_view (reply.data, reply.size), &rings, NULL) == 0) {
        self->w = rings.w;
        codec_clear (&ring_reply_schema, &rings);
    }
    cw_reply_clear (&reply);
}

/*  Gathers the members' state and the forecast once. If the node rejects the plan, there is no
 *  forecast: the order is then invalid or already done. A leave may also lack one, since it loses
 *  no data. */
static cw_status_t s_look (safety_check_t *self, cw_client_t *client, const char *name)
{
    cw_reply_t reply = {0};
    status_reply_t condition;
    s_clear (self);
    cw_status_t status = cw_status (client, &reply);
    const char *why = NULL;
    if (status == CW_OK &&
        codec_decode (&status_reply_schema, bytes_view (reply.data, reply.size), &condition, &why))
        status = call_fail (
            client, CW_INTERNAL,
            "the node's reply is malformed (%s); check that its version matches this program's",
            why);
    else if (status == CW_OK) {
        self->name = name ? memory_string (name) : print_text (condition.node, false);
        self->own = bytes_equal (bytes_text (self->name), condition.node);
        self->down = memory_string ("");
        const region_status_t *region = s_region (self, &condition);
        for (size_t i = 0; i < condition.members.count; i++)
            s_note (self, &condition.members.items[i], region);
        status = s_ask (self, client);
        if (status == CW_OK) {
            s_ask_others (self, &condition);
            if (region)
                s_note_region (self, &condition, region);
            else
                s_read_w (self, client);
        } else if (status == CW_BAD_REQUEST || self->leaves)
            status = CW_OK;
        codec_clear (&status_reply_schema, &condition);
    }
    cw_reply_clear (&reply);
    return status;
}

/*  Repeats s_look until the node knows which members are dead, or the time-out passes. */
static cw_status_t s_foresee (safety_check_t *self, cw_client_t *client, const char *name)
{
    uint64_t until_us = clock_now_us () + (uint64_t) self->options->timeout_ms * 1000;
    cw_status_t status = s_look (self, client, name);
    while (status == CW_OK && self->silent && clock_now_us () < until_us) {
        nanosleep (&(struct timespec){.tv_nsec = LOOK_MS * 1000000L}, NULL);
        status = s_look (self, client, name);
    }
    return status;
}

static harm_t s_judge (const safety_check_t *self)
{
    if (!self->forecast.size || self->told)
        return HARM_NONE;
    if (self->lost)
        return HARM_LOSES;
    return self->below_r || self->staying < self->w ? HARM_ENDS : HARM_NONE;
}

/*  Whether the node would refuse the removal because the member responds. The order must still not
 *  be sent: the member could die in between. */
static bool s_is_refused (const safety_check_t *self)
{
    return (self->answers || self->cut) && !self->leaves;
}

/* ---- warnings and confirmation ---- */

static void s_foretell (const safety_check_t *self)
{
    plan_reply_t planned;
    if (s_is_refused (self) || !self->forecast.size ||
        codec_decode (&plan_reply_schema, bytes_view (self->forecast.data, self->forecast.size),
                      &planned, NULL) != 0)
        return;
    char *bytes = print_bytes (planned.bytes);
    command_say ("forecast: slots to move %" PRIu64 ", about %s; partitions at risk: %" PRIu64
                 " below r, %" PRIu64 " below w, %" PRIu64 " lost",
                 planned.moves, bytes, planned.below_r, planned.below_w, planned.lost);
    if (planned.below_r || planned.below_w)
        command_say ("`below r` means too few replicas for a read, and `below w` for a write");
    for (size_t i = 0; i < planned.warnings.count; i++) {
        char *text = print_text (planned.warnings.items[i].text, false);
        command_say ("warning: %s", text);
        free (text);
    }
    free (bytes);
    codec_clear (&plan_reply_schema, &planned);
}

static char *s_danger (const safety_check_t *self, harm_t harm)
{
    char *partitions = print_count (harm == HARM_LOSES ? self->lost : self->below_r, "partition");
    char *text;
    if (harm == HARM_LOSES)
        text = print_format ("without %s the data of %s is lost: no other member has all of it",
                             self->name, partitions);
    else if (self->region && self->staying < self->w)
        text = print_format ("without %s %sall writes are refused in region %s", self->name,
                             self->below_r ? "reads and " : "", self->region);
    else if (!self->below_r)
        text = print_format ("without %s all writes are refused", self->name);
    else
        text = print_format ("without %s reads of %s%s are refused", self->name, partitions,
                             self->staying < self->w ? ", and all writes," : "");
    free (partitions);
    return text;
}

static char *s_advice (const safety_check_t *self)
{
    if (self->down && *self->down)
        return print_format ("to avoid this, first start the nodes that are down: %s", self->down);
    if (self->staying == 0 || self->lost > 0)
        return print_format ("to avoid this, add another node first");
    return print_format ("to avoid this, add another node first, or lower n with `cartwheel "
                         "replicas %s%s%zu`, which also works afterwards",
                         self->region ? self->region : "", self->region ? "=" : "", self->staying);
}

static char *s_refusal (const safety_check_t *self)
{
    if (self->own)
        return print_format ("a node cannot remove itself; use `cartwheel leave`");
    if (self->cut)
        return print_format ("%s is still running, and may have writes that only region %s has; "
                             "repair the link, or stop the node first",
                             self->name, self->region);
    return print_format ("%s is still running; use `cartwheel leave` on it, or stop it first",
                         self->name);
}

/*  Prints the sentence, and frees it. */
static void s_say (const char *prefix, char *sentence)
{
    command_say ("%s%s", prefix, sentence);
    free (sentence);
}

/*  Decides whether the order may be sent despite the harm. */
static command_exit_t s_ask_user (const safety_check_t *self, harm_t harm)
{
    if (s_is_refused (self)) {
        s_say ("bad_request: ", s_refusal (self));
        return COMMAND_REFUSED;
    }
    s_say ("", s_danger (self, harm));
    s_say ("", s_advice (self));
    if (isatty (STDIN_FILENO) && isatty (STDERR_FILENO)) {
        if (command_agrees (self->leaves ? "leave anyway?" : "remove it anyway?"))
            return COMMAND_DONE;
        command_say ("nothing was changed");
        return COMMAND_REFUSED;
    }
    if (harm == HARM_ENDS)
        return COMMAND_DONE;
    command_say ("nothing was changed; to accept the loss of that data, add --lose-data");
    return COMMAND_REFUSED;
}

command_exit_t safety_check_confirm (const options_t *options, cw_client_t *client,
                                     const char *name, bool *loses)
{
    safety_check_t self = {.options = options, .leaves = !name};
    harm_t agreed = *loses ? HARM_LOSES : HARM_NONE;
    bool foretold = false;
    command_exit_t result = COMMAND_DONE;
    cw_status_t status;
    while ((status = s_foresee (&self, client, name)) == CW_OK) {
        harm_t harm = s_judge (&self);
        if (!foretold)
            s_foretell (&self);
        foretold = true;
        if (harm <= agreed && !self.cut)
            break;
        result = s_ask_user (&self, harm);
        if (result != COMMAND_DONE)
            break;
        agreed = harm; /* check again: the risk may have grown during the prompt */
    }
    s_clear (&self);
    *loses = agreed == HARM_LOSES;
    return status == CW_OK ? result : command_fail (client, status);
}

cw_status_t safety_check_assess (const options_t *options, cw_client_t *client, const char *name,
                                 risk_t *risk)
{
    safety_check_t self = {.options = options, .leaves = !name};
    *risk = (risk_t){0};
    cw_status_t status = s_foresee (&self, client, name);
    self.own = false; /* the user did not choose the connected node */
    if (status == CW_OK && s_is_refused (&self))
        risk->refusal = s_refusal (&self);
    else if (status == CW_OK && self.leaves && !self.told)
        risk->refusal = room_check_assess (options, client, NULL, &(size_t){0});
    if (status == CW_OK && risk->refusal == NULL) {
        risk->harm = s_judge (&self);
        risk->forecast = self.forecast;
        self.forecast = (cw_reply_t){0};
    }
    if (risk->harm != HARM_NONE) {
        risk->danger = s_danger (&self, risk->harm);
        risk->advice = s_advice (&self);
    }
    s_clear (&self);
    return status;
}

void safety_check_clear (risk_t *risk)
{
    cw_reply_clear (&risk->forecast);
    free (risk->danger);
    free (risk->advice);
    free (risk->refusal);
    *risk = (risk_t){0};
}

cw_status_t safety_check_remove (cw_client_t *client, const char *name, bool loses,
                                 cw_reply_t *reply)
{
    if (!loses) {
        cw_status_t status = cw_remove_replicated (client, name, reply);
        if (status != CW_BAD_REQUEST || !strstr (cw_error (client), "replicated"))
            return status;
    }
    return cw_remove (client, name, reply);
}
