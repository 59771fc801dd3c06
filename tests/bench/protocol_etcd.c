/*  protocol_etcd.c - see protocol.h. Implements the three etcd calls that a load needs, as gRPC
 *  over HTTP/2 (RFC 9113), so that this client is as cheap as the others.
 *
 *  A call is a stream: headers and one message out; headers, a message and trailers back. gRPC
 *  sends no message with an error, so errors are detected without decoding compressed headers. The
 *  client ignores flow control: with few small values in flight, the server reopens its windows
 *  before 64 KiB are outstanding.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "stream.h"

#define PREFACE "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
constexpr uint64_t VALUE_BYTES_MAX = 16'384; /* a frame's, without settings */
#define FLIGHTS_MAX 64u                      /* of a connection, a power of two */
#define INDEXED_MAX 8u
constexpr uint64_t FRAME_HEAD_BYTES = 9;
/* Bytes that the server may send before a window update. */
constexpr uint64_t WINDOW_BYTES = 0x3fffffff;

enum { DATA = 0, HEADERS = 1, RESET = 3, SETTINGS = 4, PING = 6, GOAWAY = 7, WINDOW_UPDATE = 8 };
enum { ACK = 1, END_STREAM = 1, END_HEADERS = 4 };

/*  A number as protobuf encodes it. */
typedef struct {
    uint8_t data[10];
    size_t size;
} varint_t;

typedef struct {
    stream_t stream;
    buffer_t out;
    uint32_t next;                 /* stream; the client's are odd */
    uint32_t flights[FLIGHTS_MAX]; /* by stream */
    bool answered[FLIGHTS_MAX];    /* a message has come */
    bool open[FLIGHTS_MAX];
    bool swaps;
    varint_t revisions[FLIGHTS_MAX];  /* of swaps */
    buffer_t messages[FLIGHTS_MAX];   /* that have come */
    const char *indexed[INDEXED_MAX]; /* the header values in HPACK's table, the oldest first */
    size_t indexed_count;
    size_t received; /* since the window was opened */
} line_t;

/* ---- frames out ---- */

static void s_frame (line_t *self, uint8_t type, uint8_t flags, uint32_t stream, bytes_t body)
{
    uint8_t head[FRAME_HEAD_BYTES];
    bytes_write_number (head, body.size, 3);
    head[3] = type;
    head[4] = flags;
    bytes_write_number (head + 5, stream, 4);
    buffer_append (&self->out, head, sizeof head);
    buffer_append (&self->out, body.data, body.size);
}

static void s_flush (line_t *self)
{
    stream_write (&self->stream, self->out.data, self->out.size);
    self->out.size = 0;
}

static void s_open_window (line_t *self)
{
    uint8_t size[4];
    bytes_write_number (size, WINDOW_BYTES, sizeof size);
    s_frame (self, WINDOW_UPDATE, 0, 0, bytes_view (size, sizeof size));
    self->received = 0;
}

/*  A header field is spelled out once (RFC 7541, 6.2.1), and later sent as its index (6.1). No two
 *  fields have the same value. */
static void s_field (line_t *self, buffer_t *headers, const char *name, const char *value)
{
    for (size_t i = 0; i < self->indexed_count; i++)
        if (strcmp (self->indexed[i], value) == 0) {
            buffer_append (headers, &(uint8_t){(uint8_t) (128 | (61 + self->indexed_count - i))},
                           1);
            return;
        }
    assert (self->indexed_count < INDEXED_MAX);
    self->indexed[self->indexed_count++] = value;
    uint8_t sizes[3] = {64, (uint8_t) strlen (name), (uint8_t) strlen (value)};
    buffer_append (headers, sizes, 2);
    buffer_append (headers, name, sizes[1]);
    buffer_append (headers, sizes + 2, 1);
    buffer_append (headers, value, sizes[2]);
}

/*  A field of a protobuf message that holds bytes. */
static void s_bytes (buffer_t *message, uint8_t number, bytes_t value)
{
    uint8_t head[6] = {(uint8_t) (number << 3 | 2)};
    size_t used = 1, size = value.size;
    for (; size > 127; size >>= 7)
        head[used++] = (uint8_t) (size | 128);
    head[used++] = (uint8_t) size;
    buffer_append (message, head, used);
    buffer_append (message, value.data, value.size);
}

/*  A TxnRequest: the put, if the key's mod_revision is the context. That of a new key is 0. */
static void s_swap (buffer_t *message, const question_t *question)
{
    buffer_t part, put;
    bytes_t revision = question->context.size > 0 ? question->context : bytes_view ("", 1);
    buffer_init (&part, SIZE_MAX);
    buffer_init (&put, SIZE_MAX);
    buffer_append (&part, "\x10\x02\x30", 3); /* target = MOD, mod_revision = */
    buffer_append (&part, revision.data, revision.size);
    s_bytes (&part, 3, question->key);
    s_bytes (message, 1, buffer_view (&part));
    part.size = 0;
    s_bytes (&put, 1, question->key);
    s_bytes (&put, 2, question->value);
    s_bytes (&part, 2, buffer_view (&put));
    s_bytes (message, 2, buffer_view (&part));
    buffer_clear (&part);
    buffer_clear (&put);
}

static void *s_open (const address_t *address)
{
    line_t *self = memory_new (1, sizeof *self);
    uint8_t window[6] = {0, 4}; /* SETTINGS_INITIAL_WINDOW_SIZE */
    stream_open (&self->stream, address->endpoint);
    buffer_init (&self->out, SIZE_MAX);
    for (size_t i = 0; i < FLIGHTS_MAX; i++)
        buffer_init (&self->messages[i], SIZE_MAX);
    self->next = 1;
    buffer_append (&self->out, PREFACE, strlen (PREFACE));
    bytes_write_number (window + 2, WINDOW_BYTES, 4);
    s_frame (self, SETTINGS, 0, 0, bytes_view (window, sizeof window));
    s_open_window (self);
    s_flush (self);
    return self;
}

static int s_fd (void *line)
{
    return ((line_t *) line)->stream.fd;
}

static void s_close (void *line)
{
    line_t *self = line;
    stream_close (&self->stream);
    buffer_clear (&self->out);
    for (size_t i = 0; i < FLIGHTS_MAX; i++)
        buffer_clear (&self->messages[i]);
    free (self);
}

static void s_ask (void *line, const question_t *question)
{
    line_t *self = line;
    buffer_t headers, message;
    assert (question->value.size <= VALUE_BYTES_MAX - 64);
    buffer_init (&headers, 1024);
    buffer_init (&message, SIZE_MAX);
    s_field (self, &headers, ":method", "POST");
    s_field (self, &headers, ":scheme", "http");
    s_field (self, &headers, ":path",
             question->swaps ? "/etcdserverpb.KV/Txn"
             : question->put ? "/etcdserverpb.KV/Put"
                             : "/etcdserverpb.KV/Range");
    s_field (self, &headers, ":authority", "bench");
    s_field (self, &headers, "content-type", "application/grpc");
    s_field (self, &headers, "te", "trailers");
    buffer_append (&message, "\0\0\0\0\0", 5);
    self->swaps = question->swaps;
    if (self->swaps)
        s_swap (&message, question);
    else
        s_bytes (&message, 1, question->key);
    if (question->put && !self->swaps)
        s_bytes (&message, 2, question->value);
    bytes_write_number (message.data + 1, message.size - 5, 4);
    while (self->open[self->next / 2 % FLIGHTS_MAX]) /* Many later calls may overtake one. */
        self->next += 2;
    size_t place = self->next / 2 % FLIGHTS_MAX;
    self->open[place] = true;
    self->flights[place] = question->flight;
    self->answered[place] = false;
    self->messages[place].size = 0;
    s_frame (self, HEADERS, END_HEADERS, self->next, buffer_view (&headers));
    s_frame (self, DATA, END_STREAM, self->next, buffer_view (&message));
    self->next += 2;
    s_flush (self);
    buffer_clear (&headers);
    buffer_clear (&message);
}

/* ---- frames in ---- */

/*  Returns whether a TxnResponse has `succeeded`, which follows a short header of numbers. */
static bool s_swapped (bytes_t body, varint_t *revision)
{
    size_t at = 7, end = body.size < at ? body.size : at + body.data[at - 1];
    if (end + 2 > body.size)
        return false;
    revision->size = 0;
    while (at < end) {
        bool wanted = body.data[at++] == 3 << 3;
        for (bool more = true; more && at < end; more = body.data[at++] > 127)
            if (wanted && revision->size < sizeof revision->data)
                revision->data[revision->size++] = body.data[at];
    }
    return memcmp (body.data + end, "\x10\x01", 2) == 0;
}

static size_t s_varint (bytes_t message, size_t *at)
{
    size_t number = 0;
    for (unsigned shift = 0; *at < message.size && shift < 64; shift += 7) {
        number |= (size_t) (message.data[*at] & 127) << shift;
        if (message.data[(*at)++] < 128)
            break;
    }
    return number;
}

/*  Returns the bytes of a field, or none. The message from `at` on has only numbers and bytes. */
static bytes_t s_find (bytes_t message, size_t at, size_t field)
{
    while (at < message.size) {
        size_t tag = s_varint (message, &at), size = s_varint (message, &at);
        if ((tag & 7) != 2 || size > message.size - at)
            continue;
        if (tag >> 3 == field)
            return bytes_view (message.data + at, size);
        at += size;
    }
    return bytes_view (NULL, 0);
}

/*  Takes a frame; whether a call ended by it. */
static bool s_take (line_t *self, bytes_t head, bytes_t body, answer_t *answer)
{
    uint8_t type = head.data[3], flags = head.data[4];
    size_t place = bytes_read_number (head.data + 5, 4) / 2 % FLIGHTS_MAX;
    if ((type == SETTINGS || type == PING) && !(flags & ACK)) {
        s_frame (self, type, ACK, 0, type == PING ? body : bytes_view (NULL, 0));
        s_flush (self);
    }
    if (type == GOAWAY) {
        fprintf (stderr, "bench: etcd ends a connection: %.*s\n",
                 body.size > 8 ? (int) body.size - 8 : 0, (const char *) body.data + 8);
        exit (1);
    }
    if (type == DATA && body.size > 0) {
        self->answered[place] = !self->swaps || s_swapped (body, &self->revisions[place]);
        buffer_append (&self->messages[place], body.data, body.size);
        self->received += body.size;
        if (self->received > WINDOW_BYTES / 2)
            s_open_window (self); /* goes out with the next question */
    }
    if (type != RESET && !((type == HEADERS || type == DATA) && flags & END_STREAM))
        return false;
    self->open[place] = false;
    answer->flight = self->flights[place];
    answer->good = type != RESET && self->answered[place];
    answer->context = bytes_view (self->revisions[place].data, self->revisions[place].size);
    /* RangeResponse.kvs, and its KeyValue.value */
    answer->value = s_find (s_find (buffer_view (&self->messages[place]), 5, 2), 0, 5);
    if (!answer->good)
        snprintf (answer->why, sizeof answer->why, "etcd refused it");
    return true;
}

static bool s_hear (void *line, bool wait, answer_t *answer)
{
    line_t *self = line;
    for (;;) {
        bytes_t all = stream_view (&self->stream);
        size_t size = all.size < FRAME_HEAD_BYTES ? 0 : bytes_read_number (all.data, 3);
        if (all.size < FRAME_HEAD_BYTES + size || all.size < FRAME_HEAD_BYTES) {
            if (!stream_read (&self->stream, wait))
                return false;
            continue;
        }
        bool ended = s_take (self, bytes_view (all.data, FRAME_HEAD_BYTES),
                             bytes_view (all.data + FRAME_HEAD_BYTES, size), answer);
        stream_take (&self->stream, FRAME_HEAD_BYTES + size);
        if (ended)
            return true;
    }
}

const protocol_t protocol_etcd = {
    .open = s_open, .fd = s_fd, .ask = s_ask, .hear = s_hear, .close = s_close};
