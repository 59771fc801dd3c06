/*  ycsb_valkey.c - see ycsb_store.h. A record is a string or a hash. Each write shares its round
 *  trip with a WAITAOF, which waits for the flushes of the primary and of one replica. */
#include <hiredis/hiredis.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "stream.h"
#include "ycsb_store.h"

typedef struct {
    redisContext *context;
    redisReply *reply; /* the last one, or NULL */
} line_t;

static void *s_open (const char *endpoint)
{
    line_t *self = memory_new (1, sizeof *self);
    stream_t stream;
    stream_open (&stream, endpoint);
    self->context = redisConnectFd (stream.fd);
    return self;
}

static void s_close (void *line)
{
    line_t *self = line;
    freeReplyObject (self->reply);
    redisFree (self->context);
    free (self);
}

static const char *s_hear (line_t *self)
{
    void *reply = NULL;
    freeReplyObject (self->reply);
    int rc = redisGetReply (self->context, &reply);
    self->reply = reply;
    if (rc != REDIS_OK)
        return self->context->errstr;
    return self->reply->type == REDIS_REPLY_ERROR ? self->reply->str : NULL;
}

static bytes_t s_bytes (const redisReply *reply)
{
    return bytes_view (reply->str, reply->len);
}

static const char *s_read (void *line, ycsb_record_t *record)
{
    line_t *self = line;
    const char *words[] = {record->fields > 1 ? "HGETALL" : "GET", record->key};
    redisAppendCommandArgv (self->context, 2, words, NULL);
    const char *why = s_hear (self);
    if (why != NULL)
        return why;
    record->values[0] = s_bytes (self->reply);
    for (size_t i = 0; i + 1 < self->reply->elements; i += 2)
        ycsb_record_take (record, s_bytes (self->reply->element[i]),
                          s_bytes (self->reply->element[i + 1]));
    return NULL;
}

static const char *s_write (void *line, ycsb_write_t kind, const ycsb_record_t *record)
{
    (void) kind;
    line_t *self = line;
    const char *words[2 + 2 * YCSB_FIELDS_MAX] = {record->fields > 1 ? "HSET" : "SET", record->key};
    size_t sizes[2 + 2 * YCSB_FIELDS_MAX] = {strlen (words[0]), strlen (words[1])};
    int count = 2;
    for (size_t i = 0; i < record->fields; i++) {
        if (record->values[i].size == 0)
            continue;
        if (record->fields > 1) {
            words[count] = ycsb_names[i];
            sizes[count++] = strlen (ycsb_names[i]);
        }
        words[count] = (const char *) record->values[i].data;
        sizes[count++] = record->values[i].size;
    }
    redisAppendCommandArgv (self->context, count, words, sizes);
    redisAppendCommandArgv (self->context, 4, (const char *[]){"WAITAOF", "1", "1", "9000"}, NULL);
    bool refused = s_hear (self) != NULL;
    const char *why = s_hear (self);
    if (why != NULL || refused)
        return why != NULL ? why : "the write was refused";
    redisReply **counts = self->reply->element;
    bool flushed = self->reply->elements == 2 && counts[0]->integer > 0 && counts[1]->integer > 0;
    return flushed ? NULL : "the write is not on two disks";
}

const ycsb_store_t ycsb_valkey = {"valkey", s_open, s_read, s_write, s_close};
