/*  link.c - see link.h. */
#include "link.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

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

void link_resume (link_t *self, uint64_t now_us)
{
    if (now_us - self->answered_us > FRESH_US)
        zmtp_resume (self->zmtp);
}

int link_send (link_t *self, bytes_t request)
{
    return zmtp_send (self->zmtp, request);
}

void link_take_other (link_t *self, bytes_t body, uint64_t *late, uint64_t *refused)
{
    error_reply_t head;
    if (codec_decode (&error_reply_schema, body, &head, NULL))
        ++*refused;
    else if (self->asked && bytes_equal (head.id, bytes_view (self->asked_id, LINK_ID_BYTES))) {
        self->asked = false;
        self->answer = bytes_copy (body.data, body.size);
    } else
        ++*late;
    codec_clear (&error_reply_schema, &head);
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
    for (int i = 0; self->asked && i < LINK_LOOK_MESSAGES; i++) {
        bytes_t body;
        int got = zmtp_receive (self->zmtp, &body);
        if (got == 0)
            break;
        if (got < 0)
            ++*refused;
        else
            link_take_other (self, body, late, refused);
    }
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
