/*  protocol_text.c - see protocol.h: Redis' RESP, memcached's text protocol and HTTP/1.1. Replies
 *  arrive in request order, so each connection keeps a ring of its requests in flight.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "stream.h"

#define FLIGHTS_MAX 64u /* of a connection */

typedef struct {
    uint32_t flight;
    bool waits;    /* another answer follows, that says how many replicas have it */
    bytes_t reply; /* as in question_t */
} awaited_t;

typedef struct {
    stream_t stream;
    awaited_t awaited[FLIGHTS_MAX];
    size_t asked;
    size_t heard;
    buffer_t request;
    bytes_t tag; /* of the last answer over HTTP */
} line_t;

static void *s_open (const address_t *address)
{
    line_t *self = memory_new (1, sizeof *self);
    stream_open (&self->stream, address->endpoint);
    buffer_init (&self->request, SIZE_MAX);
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
    buffer_clear (&self->request);
    free (self);
}

/*  The request leaves before the next read, so those of a pipeline leave together. */
static void s_send (line_t *self, const question_t *question, bool waits)
{
    assert (self->asked - self->heard < FLIGHTS_MAX);
    self->awaited[self->asked++ % FLIGHTS_MAX] =
        (awaited_t){.flight = question->flight, .waits = waits, .reply = question->reply};
}

/*  Takes `size` bytes, which are the answer to the next flight. */
static bool s_land (line_t *self, size_t size, answer_t *answer)
{
    answer->flight = self->awaited[self->heard++ % FLIGHTS_MAX].flight;
    answer->context = bytes_view (NULL, 0);
    stream_take (&self->stream, size);
    return true;
}

/*  Waits for a reply. `whole` returns the reply's size, or 0 while it is incomplete. */
static bool s_hear (line_t *self, bool wait, answer_t *answer,
                    size_t (*whole) (line_t *self, answer_t *answer))
{
    for (;;) {
        size_t size = whole (self, answer);
        if (size > 0)
            return s_land (self, size, answer);
        stream_write (&self->stream, self->request.data, self->request.size);
        self->request.size = 0;
        if (!stream_read (&self->stream, wait))
            return false;
    }
}

/* ---- Redis ---- */

static void s_encode_redis (buffer_t *request, const question_t *question)
{
    const char *verb = question->put ? "SET" : question->expires ? "EXPIRE" : "GET";
    bytes_t words[] = {bytes_text (verb), question->key,
                       question->put ? question->value : bytes_text ("86400")};
    size_t count = question->put || question->expires ? 3 : 2;
    buffer_print (request, "*%zu\r\n", count);
    for (size_t i = 0; i < count; i++) {
        buffer_print (request, "$%zu\r\n", words[i].size);
        buffer_append (request, words[i].data, words[i].size);
        buffer_append (request, "\r\n", 2);
    }
}

static void s_ask_redis_with (line_t *self, const question_t *question, bool waits)
{
    if (question->command.size > 0)
        buffer_append (&self->request, question->command.data, question->command.size);
    else
        s_encode_redis (&self->request, question);
    waits = waits && (question->put || question->expires);
    if (waits)
        buffer_print (&self->request, "*3\r\n$4\r\nWAIT\r\n$1\r\n1\r\n$4\r\n%d\r\n", 9999);
    s_send (self, question, waits);
}

static void s_ask_redis (void *line, const question_t *question)
{
    s_ask_redis_with (line, question, false);
}

static void s_ask_redis_two (void *line, const question_t *question)
{
    s_ask_redis_with (line, question, true);
}

/*  The size of the first reply, or 0 as long as not all is there. */
static size_t s_reply_size (const stream_t *stream)
{
    size_t size = 0;
    for (long left = 1; left > 0; left--) {
        bytes_t line;
        if (stream_line (stream, size, &line) != 0)
            return 0;
        long count = strtol ((const char *) line.data + 1, NULL, 10);
        size += line.size + 2 + (line.data[0] == '$' && count >= 0 ? (size_t) count + 2 : 0);
        left += line.data[0] == '*' && count > 0 ? count : 0;
    }
    return size <= stream_view (stream).size ? size : 0;
}

/*  Likewise, with the reply to its WAIT. */
static size_t s_whole_redis (line_t *self, answer_t *answer)
{
    const awaited_t *awaited = &self->awaited[self->heard % FLIGHTS_MAX];
    size_t size = s_reply_size (&self->stream);
    if (size == 0)
        return 0;
    bytes_t second, reply = bytes_view (stream_view (&self->stream).data, size);
    answer->good =
        awaited->reply.size > 0 ? bytes_equal (reply, awaited->reply) : reply.data[0] != '-';
    if (!answer->good)
        snprintf (answer->why, sizeof answer->why, "the reply %.*s", (int) size - 2, reply.data);
    if (awaited->waits) {
        if (stream_line (&self->stream, size, &second) != 0)
            return 0;
        size += second.size + 2;
        if (answer->good && (second.data[0] != ':' || second.data[1] == '0')) {
            answer->good = false;
            snprintf (answer->why, sizeof answer->why, "no replica has it");
        }
    }
    return size;
}

static bool s_hear_redis (void *line, bool wait, answer_t *answer)
{
    return s_hear (line, wait, answer, s_whole_redis);
}

/* ---- memcached ---- */

static void s_ask_memcached (void *line, const question_t *question)
{
    line_t *self = line;
    buffer_t *request = &self->request;
    buffer_print (request, "%s %.*s", question->put ? "set" : "get", (int) question->key.size,
                  (const char *) question->key.data);
    if (question->put) {
        buffer_print (request, " 0 0 %zu\r\n", question->value.size);
        buffer_append (request, question->value.data, question->value.size);
    }
    buffer_append (request, "\r\n", 2);
    s_send (self, question, false);
}

/*  As above. To a get: `VALUE key flags size`, the value, `END`; or only `END`. */
static size_t s_whole_memcached (line_t *self, answer_t *answer)
{
    bytes_t first, all = stream_view (&self->stream);
    if (stream_line (&self->stream, 0, &first) != 0)
        return 0;
    size_t size = first.size + 2;
    bool value = first.size > 5 && memcmp (first.data, "VALUE", 5) == 0;
    answer->good = value || bytes_equal (first, bytes_text ("END")) ||
                   bytes_equal (first, bytes_text ("STORED"));
    if (!answer->good)
        snprintf (answer->why, sizeof answer->why, "%.*s", (int) first.size, first.data);
    if (value) {
        const char *last = (const char *) first.data + first.size;
        while (last[-1] != ' ')
            last--;
        size += strtoul (last, NULL, 10) + strlen ("\r\nEND\r\n");
    }
    return size <= all.size ? size : 0;
}

static bool s_hear_memcached (void *line, bool wait, answer_t *answer)
{
    return s_hear (line, wait, answer, s_whole_memcached);
}

/* ---- HTTP, as `cartwheel http` speaks it ---- */

static void s_ask_http (void *line, const question_t *question)
{
    line_t *self = line;
    buffer_t *request = &self->request;
    buffer_print (request, "%s /keys/%.*s HTTP/1.1\r\nHost: 127.0.0.1\r\n",
                  question->put ? "PUT" : "GET", (int) question->key.size,
                  (const char *) question->key.data);
    if (question->put && question->context.size > 0)
        buffer_print (request, "If-Match: %.*s\r\n", (int) question->context.size,
                      (const char *) question->context.data);
    if (question->put)
        buffer_print (request, "Content-Length: %zu\r\n", question->value.size);
    buffer_append (request, "\r\n", 2);
    if (question->put)
        buffer_append (request, question->value.data, question->value.size);
    s_send (self, question, false);
}

/*  As above. The context is the entity tag. */
static size_t s_whole_http (line_t *self, answer_t *answer)
{
    bytes_t row, all = stream_view (&self->stream);
    size_t size = 0, length = 0;
    bytes_t tag = {0};
    while (stream_line (&self->stream, size, &row) == 0) {
        const char *text = (const char *) row.data;
        if (size == 0) {
            answer->good = row.size > 9 && text[9] == '2';
            snprintf (answer->why, sizeof answer->why, "%.*s", (int) row.size, text);
        }
        size += row.size + 2;
        if (row.size == 0) {
            self->tag = tag;
            return size + length <= all.size ? size + length : 0;
        }
        if (row.size > 16 && memcmp (text, "Content-Length: ", 16) == 0)
            length = strtoul (text + 16, NULL, 10);
        if (row.size > 6 && memcmp (text, "ETag: ", 6) == 0)
            tag = bytes_view (text + 6, row.size - 6);
    }
    return 0;
}

static bool s_hear_http (void *line, bool wait, answer_t *answer)
{
    if (!s_hear (line, wait, answer, s_whole_http))
        return false;
    answer->context = ((line_t *) line)->tag;
    return true;
}

const protocol_t protocol_http = {
    .open = s_open, .fd = s_fd, .ask = s_ask_http, .hear = s_hear_http, .close = s_close};
const protocol_t protocol_redis = {
    .open = s_open, .fd = s_fd, .ask = s_ask_redis, .hear = s_hear_redis, .close = s_close};
const protocol_t protocol_redis_two = {
    .open = s_open, .fd = s_fd, .ask = s_ask_redis_two, .hear = s_hear_redis, .close = s_close};
const protocol_t protocol_memcached = {
    .open = s_open, .fd = s_fd, .ask = s_ask_memcached, .hear = s_hear_memcached, .close = s_close};
