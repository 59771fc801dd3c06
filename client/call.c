/*  call.c - see call.h. */
#include "call.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client.h"
#include "messages/memory.h"
#include "messages/secret_text.h"

/* ---- errors ---- */

cw_status_t call_fail (cw_client_t *client, cw_status_t status, const char *format, ...)
{
    char error[LAST_ERROR_CHARS];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (error, sizeof error, format, arguments);
    va_end (arguments);
    call_set_error (client, REASON_NONE, secret_text_hide (error));
    return status;
}

void call_set_error (cw_client_t *client, reason_t reason, const char *error)
{
    last_errors_set (client->errors, reason, error);
}

void call_set_reason (cw_client_t *client, reason_t reason)
{
    call_set_error (client, reason, last_errors_get (client->errors)->text);
}

reason_t call_reason (const cw_client_t *client)
{
    return last_errors_get (client->errors)->reason;
}

/* ---- the limits of a call ---- */

uint32_t call_timeout_ms (const cw_client_t *client, int timeout_ms)
{
    return (uint32_t) (timeout_ms > 0 ? timeout_ms : client->timeout_ms);
}

uint64_t call_deadline_ms (const cw_client_t *client, int timeout_ms)
{
    return clock_now_ms () + call_timeout_ms (client, timeout_ms);
}

cw_quorum_t call_quorum (const cw_client_t *client, cw_quorum_t own)
{
    cw_quorum_t quorum = own != CW_QUORUM_LOCAL ? own : client->first->quorum;
    return quorum == CW_QUORUM_EACH ? quorum : CW_QUORUM_ALWAYS_LOCAL;
}

/* ---- links ---- */

size_t call_find_link (const cw_client_t *client, size_t first, const char *endpoint,
                       const uint8_t *key)
{
    uint64_t digest = link_digest (endpoint);
    for (size_t i = first; i < client->count; i++)
        if (client->links[i].digest == digest &&
            (i < client->given || !client->own ||
             memcmp (client->links[i].key, key, CW_KEY_BYTES) == 0))
            return i;
    return SIZE_MAX;
}

size_t call_add_link (cw_client_t *client, const char *endpoint, const uint8_t *key)
{
    link_t link;
    link_init (&link, endpoint, client->own, key, client->health_table);
    for (size_t i = client->given; i < client->count; i++) {
        link_t *place = &client->links[i];
        if (place->member.listed || place->in_ring || link_connection_id (place) != 0)
            continue;
        link_clear (place);
        *place = link;
        return i;
    }
    client->links = memory_resize (client->links, client->count + 1, sizeof link);
    client->links[client->count] = link;
    return client->count++;
}

void call_add_links (cw_client_t *client, size_t count)
{
    for (size_t i = 0; client->given < count; i++) {
        assert (client->count == client->given);
        call_add_link (client, client->links[i].endpoint, client->links[i].key);
        link_open (&client->links[client->given++]);
    }
}

size_t call_count_links (const cw_client_t *client)
{
    return client->given;
}

uint64_t call_connection (const cw_client_t *client, size_t link)
{
    return link_connection_id (&client->links[link]);
}

const char *call_connection_failure (const cw_client_t *client)
{
    return link_status (link_furthest (client->links, client->given, client->links)).failure;
}

bool call_was_turned_away (const cw_client_t *client, cw_status_t status)
{
    if (status != CW_NO_NODE)
        return status == CW_FORBIDDEN && call_reason (client) == REASON_UNKNOWN_TOKEN;
    return link_status (link_furthest (client->links, client->given, client->links)).stage ==
           ZMTP_REFUSED;
}

bool call_meets_other_key (const cw_client_t *client, size_t link)
{
    return link_status (&client->links[link]).meets_other_key;
}

bool call_is_refused (const cw_client_t *client)
{
    for (size_t i = 0; i < client->given; i++)
        if (client->links[i].zmtp && !zmtp_status (client->links[i].zmtp).is_refused)
            return false;
    return true;
}

bool call_finds_nothing_at (const cw_client_t *client, const char *endpoint)
{
    return client->given == 1 && strcmp (client->links[0].endpoint, endpoint) == 0 &&
           link_status (client->links).stage == ZMTP_UNCONNECTED;
}

/* ---- replies ---- */

void call_copy_text (char *text, size_t max_bytes, bytes_t message)
{
    size_t size = message.size < max_bytes ? message.size : max_bytes - 1;
    for (size_t i = 0; i < size; i++) {
        uint8_t byte = message.data[i];
        text[i] = (char) (byte < 0x20 || byte == 0x7f ? ' ' : byte);
    }
    text[size] = 0;
}

static cw_status_t s_read_status (call_t *call, const write_reply_t *head,
                                  char message[CALL_MESSAGE_CHARS])
{
    char *name = memory_text (head->status.data, head->status.size);
    status_t found = strlen (name) == head->status.size ? status_find (name) : STATUS_COUNT;
    free (name);
    call->is_void = found == STATUS_UNAVAILABLE && HAS (write_reply, head, ticket);
    call_copy_text (message, CALL_MESSAGE_CHARS, head->message);
    if (found != STATUS_COUNT)
        return (cw_status_t) found;
    snprintf (message, CALL_MESSAGE_CHARS, "the reply has no status that is known here");
    return CW_INTERNAL;
}

cw_status_t call_read (call_t *call, const write_reply_t *head, bytes_t reply,
                       char message[CALL_MESSAGE_CHARS])
{
    cw_status_t status = bytes_equal (head->status, bytes_text ("ok")) ? CW_OK : CW_NOT_FOUND;
    if (status != CW_OK && !bytes_equal (head->status, bytes_text ("not_found")))
        return s_read_status (call, head, message);
    if ((call->request.decided || (call->request.if_unchanged.size > 0 && status == CW_OK)) &&
        head->tag.size == 0) {
        snprintf (message, CALL_MESSAGE_CHARS, "the reply is malformed: it has no tag");
        return CW_INTERNAL;
    }
    if (!call->schema)
        return status;
    const char *why = NULL;
    /* A conditional write of only an expiry time may get `not_found`, which has no other field. */
    bool checks = call->check && !HAS (request, &call->request, if_unchanged);
    call->frame = bytes_copy (reply.data, reply.size);
    if (codec_decode (call->schema, call->frame, call->reply, &why) == 0 &&
        (!checks || call->check (call->reply)))
        return status;
    codec_clear (call->schema, call->reply);
    bytes_clear (&call->frame);
    snprintf (message, CALL_MESSAGE_CHARS,
              "the reply is malformed: %s; check that the node's version matches this program's",
              why ? why : "a field is missing");
    return CW_INTERNAL;
}

/*  Returns true if each try of the request would get this status, and so has any earlier one. */
static bool s_holds_for_all_tries (cw_status_t status)
{
    return status == CW_OK || status == CW_NOT_FOUND || status == CW_BAD_REQUEST ||
           status == CW_BAD_CONTEXT || status == CW_TOO_LARGE || status == CW_CHANGED;
}

bool call_settles (cw_status_t status, bool write)
{
    return s_holds_for_all_tries (status) || status == CW_TOO_MANY_SIBLINGS ||
           status == CW_FORBIDDEN || (status == CW_INTERNAL && write);
}

bool call_leaves_doubt (cw_status_t status)
{
    return !s_holds_for_all_tries (status) && status != CW_INTERNAL;
}

call_refusal_t call_read_refusal (bytes_t reply)
{
    error_reply_t refusal;
    if (reply.size == 0 || codec_decode (&error_reply_schema, reply, &refusal, NULL) != 0)
        return (call_refusal_t){REASON_NONE, 0, false};
    call_refusal_t self = {reason_find (refusal.reason), .late = refusal.late};
    if (self.reason != REASON_NONE &&
        !bytes_equal (refusal.status, bytes_text (status_name (reason_status (self.reason)))))
        self.reason = REASON_NONE;
    self.limit = self.reason == REASON_SIBLINGS_LIMIT ? refusal.limit : 0;
    codec_clear (&error_reply_schema, &refusal);
    return self;
}
