/*  callee.c - see callee.h. */
#include "callee.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "command.h"
#include "messages/memory.h"
#include "tools/common/print.h"

bool callee_open (callee_t *self, const options_t *options, bytes_t name, const char *endpoint,
                  const uint8_t *key)
{
    *self = (callee_t){.name = memory_text (name.data, name.size), .options = options};
    return contact_open (&self->contact, options, endpoint, key);
}

void callee_close (callee_t *self)
{
    contact_close (&self->contact);
    contact_close (&self->detour);
    answer_clear (&self->previous_answer);
    free (self->stranger);
    free (self->name);
}

bool callee_set_key (callee_t *self, const uint8_t *key)
{
    /* At the spare port, all members have one key. */
    if (!self->options->certificate || self->options->spare > 0 ||
        !memcmp (self->contact.key.public_key, key, CW_KEY_BYTES))
        return false;
    char *endpoint = memory_string (self->contact.endpoint);
    contact_close (&self->contact);
    contact_open (&self->contact, self->options, endpoint, key);
    contact_expect (&self->contact, bytes_text (self->detour.cluster_id));
    free (endpoint);
    if (self->phase == CALLEE_DIRECT)
        self->phase = CALLEE_DIRECT_DUE;
    return true;
}

void callee_expect (callee_t *self, bytes_t cluster_id)
{
    contact_expect (&self->contact, cluster_id);
    contact_expect (&self->detour, cluster_id);
}

/*  Returns false if the request cannot be sent now. */
static bool s_ask_directly (callee_t *self)
{
    if (!self->contact.client || self->contact.busy)
        return false;
    contact_ask (&self->contact, self->op, &self->request, self->wait_ms);
    return true;
}

static bool s_ask_by_detour (callee_t *self)
{
    contact_ask_through (&self->detour, self->options, self->name, self->op, self->wait_ms);
    if (self->detour.busy)
        self->phase = CALLEE_ON_DETOUR;
    return self->detour.busy;
}

void callee_ask (callee_t *self, const char *op, uint32_t wait_ms, route_t route)
{
    assert (self->phase == CALLEE_IDLE);
    self->phase = CALLEE_DIRECT_DUE;
    self->answered = false;
    self->op = op;
    self->wait_ms = wait_ms;
    bool forwards = !strcmp (op, "status") || !strcmp (op, "stats") || !strcmp (op, "slow");
    self->route = forwards ? route : ROUTE_DIRECT;
    if (self->route == ROUTE_DETOUR_FIRST)
        s_ask_by_detour (self);
    else if (self->route == ROUTE_DETOUR_SECOND && self->direct_fails && s_ask_by_detour (self))
        s_ask_directly (self);
}

bool callee_is_busy (const callee_t *self)
{
    return self->phase != CALLEE_IDLE;
}

struct pollfd callee_poll (const callee_t *self)
{
    return contact_poll (self->detour.busy ? &self->detour : &self->contact);
}

static void s_note_direct (callee_t *self)
{
    const cw_client_t *client = self->contact.client;
    bool was_stranger = self->stranger != NULL;
    self->direct_fails = self->contact.status != CW_OK;
    free (self->stranger);
    self->stranger = self->direct_fails && cluster_check_met_stranger (client)
                         ? print_text (bytes_text (cw_error (client)), false)
                         : NULL;
    if (self->stranger && !was_stranger && !self->given)
        command_say ("warning: %s does not answer: %s", self->name, self->stranger);
}

static contact_t *s_end (callee_t *self, contact_t *contact, bool answered)
{
    self->phase = CALLEE_IDLE;
    self->answered = answered;
    return contact;
}

/*  A node that does not forward `status` answers for itself. */
static bool s_detour_has_served (const callee_t *self)
{
    return self->detour.status == CW_OK &&
           (strcmp (self->op, "status") != 0 ||
            bytes_equal (self->detour.answer.status.node, bytes_text (self->name)));
}

contact_t *callee_work (callee_t *self)
{
    if (contact_work (&self->detour)) {
        bool served = s_detour_has_served (self);
        if (served || self->route == ROUTE_DETOUR_SECOND)
            return s_end (self, &self->detour, served);
        self->phase = CALLEE_DIRECT_DUE;
    }
    if (self->phase == CALLEE_DIRECT_DUE && !self->contact.client)
        return s_end (self, &self->contact, false);
    if (self->phase == CALLEE_DIRECT_DUE && s_ask_directly (self))
        self->phase = CALLEE_DIRECT;
    if (!contact_work (&self->contact))
        return NULL;
    s_note_direct (self);
    if (self->phase != CALLEE_DIRECT) /* That request was sent beside a detour. */
        return callee_work (self);
    if (self->direct_fails && self->route == ROUTE_DETOUR_SECOND && s_ask_by_detour (self))
        return callee_work (self);
    return s_end (self, &self->contact, !self->direct_fails);
}
