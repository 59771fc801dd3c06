/*  broadcast.c - see broadcast.h. */
#include "broadcast.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "command.h"
#include "messages/memory.h"
#include "region_report.h"
#include "tools/common/print.h"

void broadcast_add (broadcast_t *self, bytes_t name, const char *endpoint, const uint8_t *key)
{
    callee_t *callee = memory_new (1, sizeof *callee);
    callee->name = memory_text (name.data, name.size);
    contact_open (&callee->contact, self->options, endpoint, key);
    self->members = memory_resize (self->members, self->count + 1, sizeof (callee_t *));
    self->members[self->count++] = callee;
}

/*  Removes the member's entry from the list and returns it, or returns a new one. An entry must
 *  match in endpoint, name and key: members behind forwarded ports may share an endpoint, and a new
 *  certificate changes the key. */
static callee_t *s_recall (broadcast_t *self, const member_status_t *member)
{
    uint8_t key[CW_KEY_BYTES];
    bool valid = connect_member_key (self->options, member->key, key);
    for (size_t i = 0; i < self->count; i++) {
        callee_t *known = self->members[i];
        if (bytes_equal (member->name, bytes_text (known->name)) &&
            bytes_equal (member->client, bytes_text (known->contact.endpoint)) &&
            (self->options->spare > 0 ||
             !memcmp (key, known->contact.key.public_key, sizeof key))) {
            self->members[i] = self->members[--self->count];
            return known;
        }
    }
    char *endpoint = print_text (member->client, false);
    broadcast_add (self, member->name, valid ? endpoint : "", key);
    free (endpoint);
    return self->members[--self->count];
}

void broadcast_update (broadcast_t *self, const status_reply_t *view, bool skips_down)
{
    bytes_t region = region_report_own (view);
    callee_t **members = memory_new (view->members.count, sizeof (callee_t *));
    for (size_t i = 0; i < view->members.count; i++) {
        members[i] = s_recall (self, &view->members.items[i]);
        contact_expect (&members[i]->contact, view->cluster_id);
        contact_expect (&members[i]->detour, view->cluster_id);
        members[i]->reachable = view->members.items[i].reachable;
        members[i]->remote = !bytes_equal (view->members.items[i].region, region);
        members[i]->skipped = skips_down && !members[i]->reachable;
    }
    broadcast_clear (self);
    *self = (broadcast_t){self->options, members, view->members.count, self->detours};
}

static void s_ask (callee_t *member, const char *op, uint32_t wait_ms)
{
    if (member->contact.client)
        contact_ask (&member->contact, op, &member->request,
                     member->reachable ? wait_ms : MIN (wait_ms, BROADCAST_DOWN_MS));
}

static bool s_ask_by_detour (const broadcast_t *self, callee_t *member, const char *op,
                             uint32_t wait_ms)
{
    if ((member->remote || self->detours) && member->reachable &&
        (!strcmp (op, "status") || !strcmp (op, "stats")))
        contact_ask_through (&member->detour, self->options, member->name, op, wait_ms);
    return member->detour.busy;
}

/*  A given node has its address as its name, and the service's directory warns of it. */
static void s_note_stranger (callee_t *member)
{
    const cw_client_t *client = member->contact.client;
    bool stranger = !member->answered && cluster_check_met_stranger (client);
    if (stranger && !member->stranger && strcmp (member->name, member->contact.endpoint) != 0)
        command_say ("warning: %s does not answer: %s", member->name, cw_error (client));
    member->stranger = stranger;
}

/*  Advances the member's request, and returns the contact to poll. If that contact is not busy, the
 *  request has ended. */
static const contact_t *s_work (callee_t *member, const char *op, uint32_t wait_ms)
{
    if (contact_work (&member->detour)) {
        member->answered =
            member->detour.status == CW_OK &&
            (strcmp (op, "status") != 0 ||
             bytes_equal (member->detour.answer.status.node, bytes_text (member->name)));
        answer_move (&member->contact.answer, &member->detour.answer);
        if (!member->answered)
            s_ask (member, op, wait_ms);
    }
    if (contact_work (&member->contact)) {
        member->answered = member->contact.status == CW_OK;
        s_note_stranger (member);
    }
    return member->detour.busy ? &member->detour : &member->contact;
}

void broadcast_start (broadcast_t *self, const char *op, uint32_t wait_ms)
{
    for (size_t i = 0; i < self->count; i++) {
        callee_t *member = self->members[i];
        answer_move (&member->previous_answer, &member->contact.answer);
        member->answered = false;
        if (!member->skipped && !s_ask_by_detour (self, member, op, wait_ms))
            s_ask (member, op, wait_ms);
    }
}

size_t broadcast_work (broadcast_t *self, const char *op, uint32_t wait_ms, struct pollfd *items)
{
    size_t waiting = 0;
    for (size_t i = 0; i < self->count; i++) {
        const contact_t *contact = s_work (self->members[i], op, wait_ms);
        if (contact->busy && items)
            items[waiting] = contact_poll (contact);
        waiting += contact->busy;
    }
    return waiting;
}

void broadcast_run (broadcast_t *self, const char *op, uint32_t wait_ms)
{
    broadcast_start (self, op, wait_ms);
    struct pollfd *items = memory_new (self->count, sizeof *items);
    for (size_t waiting; (waiting = broadcast_work (self, op, wait_ms, items)) > 0;)
        poll (items, waiting, BROADCAST_POLL_MS);
    free (items);
}

const cw_client_t *broadcast_refuser (const broadcast_t *self)
{
    const cw_client_t *refuser = NULL;
    for (size_t i = 0; i < self->count; i++) {
        const callee_t *member = self->members[i];
        if (member->answered)
            return NULL;
        if (!member->skipped && member->contact.status == CW_FORBIDDEN)
            refuser = member->contact.client;
    }
    return refuser;
}

void broadcast_clear (broadcast_t *self)
{
    while (self->count > 0) {
        callee_t *member = self->members[--self->count];
        contact_close (&member->contact);
        contact_close (&member->detour);
        answer_clear (&member->previous_answer);
        free (member->name);
        free (member);
    }
    free (self->members);
    self->members = NULL;
}

static replies_t s_call (broadcast_t self, const status_reply_t *view, const char *op,
                         uint32_t wait_ms)
{
    broadcast_update (&self, view, false);
    broadcast_run (&self, op, MIN ((uint32_t) self.options->timeout_ms, wait_ms));
    replies_t replies = {0};
    for (size_t i = 0; i < self.count; i++)
        if (self.members[i]->answered)
            replies_take (&replies, &self.members[i]->contact.answer);
    broadcast_clear (&self);
    return replies;
}

replies_t broadcast (const options_t *options, const status_reply_t *view, const char *op)
{
    return s_call ((broadcast_t){.options = options}, view, op, BROADCAST_REPORT_MS);
}

replies_t broadcast_status (const options_t *options, const status_reply_t *view, uint32_t wait_ms)
{
    return s_call ((broadcast_t){.options = options, .detours = true}, view, "status", wait_ms);
}

json_t *broadcast_as_json (replies_t replies)
{
    json_t *map = json_object ();
    for (size_t i = 0; i < replies.count; i++) {
        json_t *reply = print_json (replies.items[i].frame);
        json_object_set_new (map, json_string_value (json_object_get (reply, "node")), reply);
    }
    replies_clear (&replies);
    return map;
}
