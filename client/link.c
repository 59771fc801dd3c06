/*  link.c - see link.h. */
#include "link.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

typedef enum { RECEIVED_REPLY, RECEIVED_OTHER, RECEIVED_NOTHING } received_t;

/*  link_answer reads at most this many messages, so that a flood cannot delay the caller. */
#define LINK_LOOK_MESSAGES 16
/*  So soon after a reply, the link does not check whether the node has closed the connection. The
 *  news of a close takes about as long to arrive. */
#define FRESH_US 50u

void link_init (link_t *self, const char *endpoint, const cw_certificate_t *own, const uint8_t *key)
{
    *self = (link_t){.endpoint = memory_string (endpoint), .own = own};
    if (own)
        memcpy (self->key, key, sizeof self->key);
}

void link_close (link_t *self)
{
    zmtp_destroy (&self->zmtp);
    self->silent = self->greeted = self->measured = self->timed = 0; /* connections count anew */
    self->detour = (link_detour_t){0};
    self->asked = false;
    bytes_clear (&self->answer);
}

void link_clear (link_t *self)
{
    link_close (self);
    free (self->endpoint);
    *self = (link_t){0};
}

int link_open (link_t *self)
{
    self->zmtp = zmtp_new (self->endpoint, self->own, self->key);
    return self->zmtp ? 0 : -1;
}

const char *link_failure (const link_t *self)
{
    return self->zmtp && !self->detour.away ? zmtp_failure (self->zmtp) : "";
}

struct pollfd link_pollfd (const link_t *self)
{
    return self->zmtp ? zmtp_pollfd (self->zmtp) : (struct pollfd){.fd = -1};
}

uint64_t link_number (const link_t *self)
{
    return self->zmtp ? zmtp_number (self->zmtp) : 0;
}

bool link_connected (link_t *self)
{
    return self->zmtp && zmtp_ready (self->zmtp);
}

int link_wait_connected (link_t *self, uint64_t deadline_ms)
{
    assert (self->zmtp);
    if (clock_now_us () - self->answered_us > FRESH_US)
        zmtp_resume (self->zmtp);
    while (!zmtp_ready (self->zmtp)) {
        uint64_t now_ms = clock_now_ms ();
        if (now_ms >= deadline_ms)
            return -1;
        zmtp_wait (self->zmtp, deadline_ms - now_ms);
    }
    return 0;
}

/*  Checks that `body` is a map with this id. A reply to link_ask is kept for link_answer. Any other
 *  id belongs to an earlier try. */
static received_t s_validate (link_t *self, bytes_t body, const uint8_t *id, uint64_t *late,
                              uint64_t *refused)
{
    error_reply_t head;
    if (codec_decode (&error_reply_schema, body, &head, NULL)) {
        ++*refused;
        return RECEIVED_OTHER;
    }
    bool answer = self->asked && bytes_equal (head.id, bytes_view (self->asked_id, LINK_ID_BYTES));
    bool ours = !answer && id && bytes_equal (head.id, bytes_view (id, LINK_ID_BYTES));
    codec_clear (&error_reply_schema, &head);
    if (answer) {
        self->asked = false;
        self->answer = bytes_copy (body.data, body.size);
    } else if (!ours)
        ++*late;
    return ours ? RECEIVED_REPLY : RECEIVED_OTHER;
}

/*  Receives one message, if there is one. `id` is the expected reply's, or NULL. */
static received_t s_receive (link_t *self, const uint8_t *id, bytes_t *frame, uint64_t *late,
                             uint64_t *refused)
{
    bytes_t body;
    int got = zmtp_receive (self->zmtp, &body);
    if (got == 0)
        return RECEIVED_NOTHING;
    if (got < 0) {
        ++*refused;
        return RECEIVED_OTHER;
    }
    received_t received = s_validate (self, body, id, late, refused);
    if (received == RECEIVED_REPLY)
        *frame = bytes_copy (body.data, body.size);
    return received;
}

static link_outcome_t s_await (link_t *self, const uint8_t *id, uint64_t deadline_ms,
                               bytes_t *frame, uint64_t *late, uint64_t *refused)
{
    for (;;) {
        received_t received = s_receive (self, id, frame, late, refused);
        if (received == RECEIVED_REPLY) {
            self->silent = 0;
            self->answered_us = clock_now_us ();
            return LINK_ANSWERED;
        }
        /* Checked after each message too, so that a flood cannot extend the wait. */
        uint64_t now_ms = clock_now_ms ();
        if (now_ms >= deadline_ms) {
            self->silent = zmtp_number (self->zmtp);
            return LINK_SILENT;
        }
        if (received == RECEIVED_OTHER)
            continue;
        if (zmtp_number (self->zmtp) == 0)
            return LINK_LOST;
        zmtp_wait (self->zmtp, deadline_ms - now_ms);
    }
}

link_outcome_t link_exchange (link_t *self, bytes_t request, const uint8_t id[LINK_ID_BYTES],
                              uint64_t deadline_ms, bytes_t *frame, uint64_t *late,
                              uint64_t *refused)
{
    assert (self->zmtp);
    if (zmtp_send (self->zmtp, request))
        return LINK_UNSENT;
    uint64_t now_ms = clock_now_ms ();
    if (now_ms < deadline_ms) /* a read before the wait would find nothing */
        zmtp_await (self->zmtp, deadline_ms - now_ms);
    return s_await (self, id, deadline_ms, frame, late, refused);
}

int link_send (link_t *self, bytes_t request)
{
    return zmtp_send (self->zmtp, request);
}

void link_take_other (link_t *self, bytes_t body, uint64_t *late, uint64_t *refused)
{
    s_validate (self, body, NULL, late, refused);
}

/*  The node read its clock after the request was sent. The offset is therefore never too small, and
 *  too large by the request's travel time. */
void link_set_clock (link_t *self, uint64_t clock_ms, uint64_t sent_ms)
{
    self->timed = link_number (self);
    self->ahead_ms = clock_ms - sent_ms; /* modulo 2^64 if our clock is ahead */
}

uint64_t link_clock (const link_t *self, uint64_t time_ms)
{
    return self->timed != 0 && self->timed == link_number (self) ? time_ms + self->ahead_ms : 0;
}

int link_ask (link_t *self, bytes_t request, const uint8_t id[LINK_ID_BYTES])
{
    bytes_clear (&self->answer);
    self->asked = false;
    if (!link_connected (self) || zmtp_send (self->zmtp, request))
        return -1;
    memcpy (self->asked_id, id, LINK_ID_BYTES);
    self->asked = true;
    return 0;
}

void link_look (link_t *self, uint64_t *late, uint64_t *refused)
{
    bytes_t none;
    for (int i = 0; self->asked && i < LINK_LOOK_MESSAGES; i++)
        if (s_receive (self, NULL, &none, late, refused) == RECEIVED_NOTHING)
            break;
}

bool link_answer (link_t *self, bytes_t *frame, uint64_t *late, uint64_t *refused)
{
    link_look (self, late, refused);
    if (!self->answer.data)
        return false;
    *frame = bytes_take (&self->answer);
    bytes_clear (&self->answer);
    return true;
}
