/*  broadcast.c - see broadcast.h. */
#include "broadcast.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "region_report.h"
#include "tools/common/print.h"

static callee_t *s_new (const broadcast_t *self, bytes_t name, const char *endpoint,
                        const uint8_t *key)
{
    callee_t *callee = memory_new (1, sizeof *callee);
    callee_open (callee, self->options, name, endpoint, key);
    return callee;
}

void broadcast_add (broadcast_t *self, bytes_t name, const char *endpoint, const uint8_t *key)
{
    self->members = memory_resize (self->members, self->count + 1, sizeof (callee_t *));
    self->members[self->count] = s_new (self, name, endpoint, key);
    self->members[self->count++]->given = true;
}

/*  Removes the member's entry from the list and returns it, or returns a new one. An entry must
 *  match in endpoint and name, because members behind forwarded ports may share an endpoint. */
static callee_t *s_recall (broadcast_t *self, const member_status_t *member)
{
    uint8_t key[CW_KEY_BYTES];
    bool valid = connect_member_key (self->options, member->key, key);
    for (size_t i = 0; valid && i < self->count; i++) {
        callee_t *known = self->members[i];
        if (bytes_equal (member->name, bytes_text (known->name)) &&
            bytes_equal (member->client, bytes_text (known->contact.endpoint))) {
            self->members[i] = self->members[--self->count];
            callee_set_key (known, key);
            return known;
        }
    }
    char *endpoint = print_text (member->client, false);
    callee_t *callee = s_new (self, member->name, valid ? endpoint : "", key);
    free (endpoint);
    return callee;
}

void broadcast_update (broadcast_t *self, const status_reply_t *view, bool skips_down)
{
    bytes_t region = region_report_own (view);
    callee_t **members = memory_new (view->members.count, sizeof (callee_t *));
    for (size_t i = 0; i < view->members.count; i++) {
        members[i] = s_recall (self, &view->members.items[i]);
        callee_expect (members[i], view->cluster_id);
        members[i]->reachable = view->members.items[i].reachable;
        members[i]->remote = !bytes_equal (view->members.items[i].region, region);
        members[i]->skipped = skips_down && !members[i]->reachable;
    }
    broadcast_clear (self);
    *self = (broadcast_t){self->options, members, view->members.count, self->detours};
}

void broadcast_start (broadcast_t *self, const char *op, uint32_t wait_ms)
{
    for (size_t i = 0; i < self->count; i++) {
        callee_t *member = self->members[i];
        bool detours = member->reachable && (member->remote || self->detours);
        answer_move (&member->previous_answer, &member->contact.answer);
        member->answered = false;
        if (!member->skipped)
            callee_ask (member, op,
                        member->reachable ? wait_ms
                                          : (uint32_t) MIN_OF (wait_ms, BROADCAST_DOWN_MS),
                        detours ? ROUTE_DETOUR_FIRST : ROUTE_DIRECT);
    }
}

size_t broadcast_work (broadcast_t *self, struct pollfd *items)
{
    size_t waiting = 0;
    for (size_t i = 0; i < self->count; i++) {
        callee_t *member = self->members[i];
        if (callee_work (member) == &member->detour)
            answer_move (&member->contact.answer, &member->detour.answer);
        if (callee_is_busy (member) && items)
            items[waiting] = callee_poll (member);
        waiting += callee_is_busy (member);
    }
    return waiting;
}

void broadcast_run (broadcast_t *self, const char *op, uint32_t wait_ms)
{
    broadcast_start (self, op, wait_ms);
    struct pollfd *items = memory_new (self->count, sizeof *items);
    for (size_t waiting; (waiting = broadcast_work (self, items)) > 0;)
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
        callee_close (member);
        free (member);
    }
    free (self->members);
    self->members = NULL;
}

static replies_t s_call (broadcast_t self, const status_reply_t *view, const char *op,
                         uint32_t wait_ms)
{
    broadcast_update (&self, view, false);
    broadcast_run (&self, op, MIN_OF ((uint32_t) self.options->timeout_ms, wait_ms));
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
