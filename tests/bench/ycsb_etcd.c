/*  ycsb_etcd.c - see ycsb_store.h. A record has one field.
 *
 *  All clients share one connection, as the threads of a gRPC program do. That is etcd's fastest
 *  case, because its replies then share system calls. One more thread reads them.
 */
#include <assert.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>

#include "protocol.h"
#include "ycsb_store.h"

#define LINES_MAX 64u /* as many as protocol_etcd has in flight */
constexpr int POLL_MS = 100;

typedef struct {
    sem_t answered;
    answer_t answer;
    buffer_t value;
} line_t;

static struct {
    pthread_mutex_t lock; /* of `connection` and `count` */
    void *connection;
    pthread_t reader;
    line_t lines[LINES_MAX];
    size_t count; /* of the open lines */
} s_shared = {.lock = PTHREAD_MUTEX_INITIALIZER};

static void *s_read_answers (void *unused)
{
    struct pollfd item = {.fd = protocol_etcd.fd (s_shared.connection), .events = POLLIN};
    int silent_ms = 0;
    for (bool open = true; open;) {
        silent_ms = poll (&item, 1, POLL_MS) > 0 ? 0 : silent_ms + POLL_MS;
        if (silent_ms > 2 * PROTOCOL_SILENCE_MS) {
            fputs ("ycsb_load: etcd does not answer\n", stderr);
            exit (1);
        }
        line_t *answered[LINES_MAX];
        size_t count = 0;
        pthread_mutex_lock (&s_shared.lock);
        for (answer_t answer; protocol_etcd.hear (s_shared.connection, false, &answer);) {
            line_t *line = answered[count++] = &s_shared.lines[answer.flight];
            line->answer = answer;
            line->value.size = 0;
            buffer_append (&line->value, answer.value.data, answer.value.size);
        }
        open = s_shared.count > 0;
        pthread_mutex_unlock (&s_shared.lock);
        for (size_t i = 0; i < count; i++)
            sem_post (&answered[i]->answered);
    }
    return unused;
}

static void *s_open (const char *endpoint)
{
    pthread_mutex_lock (&s_shared.lock);
    assert (s_shared.count < LINES_MAX);
    line_t *self = &s_shared.lines[s_shared.count++];
    sem_init (&self->answered, 0, 0);
    buffer_init (&self->value, SIZE_MAX);
    if (s_shared.count == 1) {
        s_shared.connection = protocol_etcd.open (&(address_t){.endpoint = endpoint});
        pthread_create (&s_shared.reader, NULL, s_read_answers, NULL);
    }
    pthread_mutex_unlock (&s_shared.lock);
    return self;
}

static void s_close (void *line)
{
    pthread_mutex_lock (&s_shared.lock);
    buffer_clear (&((line_t *) line)->value);
    bool last = --s_shared.count == 0;
    pthread_mutex_unlock (&s_shared.lock);
    if (last) {
        pthread_join (s_shared.reader, NULL);
        protocol_etcd.close (s_shared.connection);
    }
}

static const char *s_ask (line_t *self, bool put, const ycsb_record_t *record)
{
    assert (record->fields == 1);
    const question_t question = {.put = put,
                                 .flight = (uint32_t) (self - s_shared.lines),
                                 .key = bytes_text (record->key),
                                 .value = record->values[0]};
    pthread_mutex_lock (&s_shared.lock);
    protocol_etcd.ask (s_shared.connection, &question);
    pthread_mutex_unlock (&s_shared.lock);
    while (sem_wait (&self->answered) != 0) /* A signal has interrupted it. */
        continue;
    return self->answer.good ? NULL : self->answer.why;
}

static const char *s_read (void *line, ycsb_record_t *record)
{
    line_t *self = line;
    const char *why = s_ask (self, false, record);
    record->values[0] = buffer_view (&self->value);
    return why;
}

static const char *s_write (void *line, ycsb_write_t kind, const ycsb_record_t *record)
{
    (void) kind;
    return s_ask (line, true, record);
}

const ycsb_store_t ycsb_etcd = {"etcd", s_open, s_read, s_write, s_close};
