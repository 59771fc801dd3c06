/*  link.c - see link.h. */
#include "link.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#include "messages/memory.h"
#include "messages/minmax.h"

/*  While a node is short of memory, it pauses messages of over 8 KiB. A bundle stays below that. */
constexpr uint64_t BUNDLE_BYTES = 8'000;
/*  So soon after a reply, the link does not check whether the node has closed the connection. The
 *  news of a close takes about as long to arrive. */
constexpr uint64_t FRESH_US = 50;

uint64_t link_digest (const char *endpoint)
{
    return XXH3_64bits (endpoint, strlen (endpoint)) | UINT64_C (1) << 63;
}

void link_init (link_t *self, const char *endpoint, const cw_certificate_t *own, const uint8_t *key,
                health_table_t *table)
{
    *self = (link_t){
        .endpoint = memory_string (endpoint), .digest = link_digest (endpoint), .own = own};
    node_health_share (&self->health, table, self->digest);
    if (own)
        memcpy (self->key, key, sizeof self->key);
}

/*  Forgets all about the last connection. Its collected requests are dropped, because the
 *  dispatcher counts their tries as lost. */
static void s_clear_connection (link_t *self)
{
    bundle_clear (&self->connection.requests);
    self->connection = (link_connection_t){.id = link_connection_id (self)};
}

const link_connection_t *link_connection (const link_t *self)
{
    static const link_connection_t unknown;
    return self->connection.id == link_connection_id (self) ? &self->connection : &unknown;
}

link_connection_t *link_edit_connection (link_t *self)
{
    if (self->connection.id != link_connection_id (self))
        s_clear_connection (self);
    return &self->connection;
}

static void s_disconnect (link_t *self)
{
    zmtp_destroy (&self->zmtp);
    s_clear_connection (self);
    self->watch = (link_watch_t){0};
    for (link_discovery_t *query = self->queries; query < self->queries + QUERY_COUNT; query++) {
        query->pending = false;
        bytes_clear (&query->answer);
    }
    bytes_clear (&self->replies);
}

void link_close (link_t *self)
{
    link_drop_replacement (self);
    s_disconnect (self);
}

void link_close_if_unused (link_t *self)
{
    if (self->zmtp && !self->member.listed && !self->in_ring && self->watch.pinned_until_ms == 0)
        link_close (self);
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

node_state_t link_state (const link_t *self, uint64_t now_ms)
{
    return node_health_state (&self->health, now_ms);
}

void link_open_replacement (link_t *self, size_t address)
{
    link_drop_replacement (self);
    self->replacement = memory_new (1, sizeof *self);
    link_init (self->replacement, self->endpoint, self->own, self->key, NULL);
    link_open (self->replacement); /* cannot fail: the endpoint was accepted earlier */
    channel_begin_at (zmtp_channel (self->replacement->zmtp), address);
}

void link_drop_replacement (link_t *self)
{
    if (!self->replacement)
        return;
    s_disconnect (self->replacement);
    free (self->replacement->endpoint);
    free (self->replacement);
    self->replacement = NULL;
}

void link_replace (link_t *self)
{
    zmtp_t *silent = self->zmtp;
    self->zmtp = self->replacement->zmtp;
    self->replacement->zmtp = silent;
    link_drop_replacement (self);
}

zmtp_status_t link_status (const link_t *self)
{
    return self->zmtp ? zmtp_status (self->zmtp) : (zmtp_status_t){.failure = ""};
}

const link_t *link_furthest (const link_t *links, size_t count, const link_t *first)
{
    for (const link_t *link = links; link < links + count; link++)
        if (link_status (link).stage > link_status (first).stage)
            first = link;
    return first;
}

struct pollfd link_pollfd (const link_t *self)
{
    return self->zmtp ? zmtp_pollfd (self->zmtp) : (struct pollfd){.fd = -1};
}

uint64_t link_connection_id (const link_t *self)
{
    return self->zmtp ? zmtp_connection_id (self->zmtp) : 0;
}

bool link_connected (link_t *self)
{
    return self->zmtp && zmtp_ready (self->zmtp);
}

void link_resume (link_t *self, uint64_t now_us)
{
    if (self->zmtp && now_us - self->answered_us > FRESH_US)
        zmtp_resume (self->zmtp);
}

void link_give_id (request_t *request, uint64_t number, uint8_t wire[LINK_ID_BYTES])
{
    wire[0] = 0xc4; /* MessagePack: bin of up to 255 bytes, here 8 */
    wire[1] = 8;
    bytes_write_number (wire + 2, number, 8);
    GIVE (request, request, id, bytes_view (wire, LINK_ID_BYTES));
}

uint64_t link_read_id (bytes_t id)
{
    return id.size == LINK_ID_BYTES && id.data[0] == 0xc4 ? bytes_read_number (id.data + 2, 8) : 0;
}

int link_ask (link_t *self, const request_t *request)
{
    buffer_t buffer;
    buffer_init (&buffer, (size_t) 2 * LIMIT_KEY_BYTES);
    int rc = codec_encode (&request_schema, request, &buffer)
                 ? -1
                 : zmtp_send (self->zmtp, buffer_view (&buffer));
    buffer_clear (&buffer);
    return rc;
}

static void s_send_bundle (link_t *self)
{
    bundle_t *requests = &link_edit_connection (self)->requests;
    if (requests->count == 0)
        return;
    zmtp_send (self->zmtp, bundle_message (requests));
    bundle_reset (requests);
}

int link_submit (link_t *self, bytes_t request)
{
    link_connection_t *connection = link_edit_connection (self);
    bundle_t *requests = &connection->requests;
    uint32_t max_count = connection->bundles ? connection->greeting.bundle_count : 0;
    bool joins = self->corked && max_count > 1 && request.size <= LIMIT_BUNDLED_BYTES;
    if (!joins || requests->count >= max_count ||
        requests->buffer.size + request.size > BUNDLE_BYTES)
        s_send_bundle (self);
    return joins && bundle_add (requests, request) ? 0 : zmtp_send (self->zmtp, request);
}

void link_cork (link_t *self, bool corked)
{
    s_send_bundle (self);
    self->corked = corked;
    if (self->zmtp)
        channel_cork (zmtp_channel (self->zmtp), corked);
}

int link_receive (link_t *self, bytes_t *reply)
{
    if (link_edit_connection (self)->unread_bytes == 0) {
        bytes_clear (&self->replies);
        int got = self->zmtp ? zmtp_receive (self->zmtp, reply) : 0;
        if (got <= 0 || !bundle_is_bundle (*reply))
            return got;
        self->replies = bytes_copy (reply->data, reply->size);
        link_edit_connection (self)->unread_bytes = reply->size;
    }
    link_connection_t *connection = link_edit_connection (self);
    size_t offset = self->replies.size - connection->unread_bytes;
    *reply = bundle_next (self->replies, &offset);
    connection->unread_bytes = self->replies.size - MIN_OF (offset, self->replies.size);
    return reply->size > 0 ? 1 : -1;
}

bool link_has_unread (const link_t *self)
{
    return self->zmtp && (link_connection (self)->unread_bytes > 0 ||
                          channel_unread (zmtp_channel (self->zmtp)) > 0);
}

/*  The node read its clock after the request was sent. The offset is therefore never too small, and
 *  too large by the request's time at most. After a slow request, `until` would then outlast its
 *  try. So an earlier, smaller offset stays, as far as this reply allows it. */
void link_set_clock (link_t *self, uint64_t clock_ms, uint64_t sent_ms, uint64_t now_ms)
{
    link_connection_t *connection = link_edit_connection (self);
    uint64_t clock_lead_ms = clock_ms - sent_ms; /* modulo 2^64 if our clock is ahead */
    if (connection->has_clock && (int64_t) (clock_lead_ms - connection->clock_lead_ms) > 0)
        clock_lead_ms -= MIN_OF (clock_lead_ms - connection->clock_lead_ms, now_ms - sent_ms);
    connection->has_clock = true;
    connection->clock_lead_ms = clock_lead_ms;
}

uint64_t link_clock (const link_t *self, uint64_t time_ms)
{
    const link_connection_t *connection = link_connection (self);
    return connection->id != 0 && connection->has_clock ? time_ms + connection->clock_lead_ms : 0;
}
