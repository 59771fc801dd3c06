/*  ycsb_mongodb.c - see ycsb_store.h. It sends OP_MSG to the primary, and has only the BSON that
 *  its three commands need, so that this client is as cheap as the others.
 *
 *  A write has `w: majority` and `j: true`. A read has the default read concern, `local`.
 */
#include <endian.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "stream.h"
#include "ycsb_store.h"

#define OP_MSG 2013u
constexpr uint64_t HEAD_BYTES = 21; /* of a message, up to its document */

enum { TEXT = 2, DOCUMENT, ARRAY, BINARY, OBJECT_ID = 7, FLAG, NOTHING = 10, INT32 = 16 };

typedef struct {
    stream_t stream;
    buffer_t out;
} line_t;

/* ---- writing BSON ---- */

static void s_number (buffer_t *out, size_t number)
{
    buffer_append (out, &(uint32_t){htole32 ((uint32_t) number)}, 4);
}

static void s_name (buffer_t *out, uint8_t type, const char *name)
{
    buffer_append (out, &type, 1);
    buffer_append (out, name, strlen (name) + 1);
}

static void s_text (buffer_t *out, const char *name, const char *text)
{
    s_name (out, TEXT, name);
    s_number (out, strlen (text) + 1);
    buffer_append (out, text, strlen (text) + 1);
}

static void s_true (buffer_t *out, const char *name)
{
    s_name (out, FLAG, name);
    buffer_append (out, "\1", 1);
}

/*  Begins a document or an array. Returns its start, for s_end. */
static size_t s_begin (buffer_t *out, uint8_t type, const char *name)
{
    s_name (out, type, name);
    s_number (out, 0);
    return out->size - 4;
}

static void s_set_size (buffer_t *out, size_t start)
{
    memcpy (out->data + start, &(uint32_t){htole32 ((uint32_t) (out->size - start))}, 4);
}

static void s_end (buffer_t *out, size_t start)
{
    buffer_append (out, "", 1);
    s_set_size (out, start);
}

/* ---- reading BSON ---- */

/*  Removes `size` bytes from the front, or all that are left, and returns them. */
static bytes_t s_take (bytes_t *rest, size_t size)
{
    bytes_t front = bytes_view (rest->data, MIN_OF (size, rest->size));
    if (front.size > 0)
        *rest = bytes_view (rest->data + front.size, rest->size - front.size);
    return front;
}

static size_t s_read_number (bytes_t bytes)
{
    uint32_t number = 0;
    if (bytes.size >= sizeof number)
        memcpy (&number, bytes.data, sizeof number);
    return le32toh (number);
}

/*  Returns the bytes of one of these members, without their size. They are empty if it is missing.
 */
static bytes_t s_find (bytes_t members, const char *wanted)
{
    while (members.size > 1) {
        uint8_t type = *s_take (&members, 1).data;
        bytes_t name = s_take (&members, strnlen ((const char *) members.data, members.size));
        s_take (&members, 1);
        size_t size = type == FLAG ? 1 : type == INT32 ? 4 : type == OBJECT_ID ? 12 : 8;
        if (type >= TEXT && type <= BINARY)
            size = s_read_number (s_take (&members, type == BINARY ? 5 : 4));
        if (type == DOCUMENT || type == ARRAY)
            size -= 4;
        bytes_t value = s_take (&members, type == NOTHING ? 0 : size);
        if (bytes_equal (name, bytes_text (wanted)))
            return value;
    }
    return (bytes_t){0};
}

/* ---- commands ---- */

static void *s_open (const char *endpoint)
{
    line_t *self = memory_new (1, sizeof *self);
    stream_open (&self->stream, endpoint);
    buffer_init (&self->out, SIZE_MAX);
    return self;
}

static void s_close (void *line)
{
    line_t *self = line;
    stream_close (&self->stream);
    buffer_clear (&self->out);
    free (self);
}

static buffer_t *s_begin_command (line_t *self, const char *name)
{
    self->out.size = 0;
    buffer_append (&self->out, (uint8_t[HEAD_BYTES + 4]){[12] = OP_MSG & 255, OP_MSG >> 8},
                   HEAD_BYTES + 4);
    s_text (&self->out, name, "usertable");
    return &self->out;
}

/*  Sends the command, and returns the members of its reply. They are empty if none has come. */
static bytes_t s_run_command (line_t *self)
{
    s_text (&self->out, "$db", "ycsb");
    s_end (&self->out, HEAD_BYTES);
    s_set_size (&self->out, 0);
    stream_write (&self->stream, self->out.data, self->out.size);
    bytes_t reply;
    do {
        if (!stream_read (&self->stream, true))
            return (bytes_t){0};
        reply = stream_view (&self->stream);
    } while (reply.size < HEAD_BYTES || reply.size < s_read_number (reply));
    stream_take (&self->stream, reply.size);
    s_take (&reply, HEAD_BYTES + 4);
    return reply;
}

/*  A BSON text ends with a NUL. */
static const char *s_why (bytes_t reply)
{
    bytes_t text = s_find (reply, "errmsg");
    return text.size > 0 && text.data[text.size - 1] == 0 ? (const char *) text.data
                                                          : "MongoDB has not confirmed it";
}

static void s_filter (buffer_t *out, const char *name, const ycsb_record_t *record)
{
    size_t filter = s_begin (out, DOCUMENT, name);
    s_text (out, "_id", record->key);
    s_end (out, filter);
}

static const char *s_read (void *line, ycsb_record_t *record)
{
    buffer_t *out = s_begin_command (line, "find");
    s_filter (out, "filter", record);
    s_name (out, INT32, "limit");
    s_number (out, 1);
    s_true (out, "singleBatch");
    bytes_t reply = s_run_command (line), cursor = s_find (reply, "cursor");
    bytes_t document = s_find (s_find (cursor, "firstBatch"), "0");
    for (size_t i = 0; i < record->fields; i++)
        record->values[i] = s_find (document, ycsb_names[i]);
    return cursor.size > 0 ? NULL : s_why (reply);
}

static void s_fields (buffer_t *out, const ycsb_record_t *record)
{
    for (size_t i = 0; i < record->fields; i++) {
        if (record->values[i].size == 0)
            continue;
        s_name (out, BINARY, ycsb_names[i]);
        s_number (out, record->values[i].size);
        buffer_append (out, "", 1);
        buffer_append (out, record->values[i].data, record->values[i].size);
    }
}

static const char *s_write (void *line, ycsb_write_t kind, const ycsb_record_t *record)
{
    bool inserts = kind == YCSB_INSERT;
    buffer_t *out = s_begin_command (line, inserts ? "insert" : "update");
    size_t list = s_begin (out, ARRAY, inserts ? "documents" : "updates");
    size_t first = s_begin (out, DOCUMENT, "0");
    if (inserts) {
        s_text (out, "_id", record->key);
        s_fields (out, record);
    } else {
        s_filter (out, "q", record);
        size_t change = s_begin (out, DOCUMENT, "u"), set = s_begin (out, DOCUMENT, "$set");
        s_fields (out, record);
        s_end (out, set);
        s_end (out, change);
    }
    s_end (out, first);
    s_end (out, list);
    size_t concern = s_begin (out, DOCUMENT, "writeConcern");
    s_text (out, "w", "majority");
    s_true (out, "j");
    s_end (out, concern);
    bytes_t reply = s_run_command (line), doubt = s_find (reply, "writeConcernError");
    if (doubt.size > 0)
        return s_why (doubt);
    return s_read_number (s_find (reply, "n")) == 1 ? NULL : s_why (reply);
}

const ycsb_store_t ycsb_mongodb = {"mongodb", s_open, s_read, s_write, s_close};
