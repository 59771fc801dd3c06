/*  tail_load.c - the open loop of tail.py: reads and writes of sessions that arrive at random.
 *
 *  tail_load PROTOCOL LOAD RATE PREFIX KEYS BYTES LIFETIME ENDPOINT...
 *
 *  PROTOCOL is one of PROTOCOLS. A value has BYTES, and with Redis it lives for LIFETIME seconds.
 *  LOAD is one of these:
 *      fill      writes each of KEYS keys once, as fast as it can, and repeats a failed write
 *      sessions  RATE requests a second on those keys, half of them writes
 *      new       the same, but each write makes a new key, and a read gets one of the last KEYS
 *
 *  The last two run until standard input ends. They print a line for each request: when it was due,
 *  in us of CLOCK_MONOTONIC; the us from then until its reply; 1 for a write; 1 if it succeeded.
 *  So a request that has to wait for a free connection is counted with that wait.
 */
#include <inttypes.h>
#include <math.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include "core/rng.h"
#include "protocol.h"

#define CLIENTS_COUNT 256u /* connections, each with at most one request */
#define FILLERS_COUNT 64u  /* of them, for `fill` */
constexpr uint64_t VALUE_BYTES = 8192;
constexpr uint64_t NOISE_BYTES = 1 << 20; /* A value is a random part of so many random bytes. */
constexpr uint64_t SILENCE_US = PROTOCOL_SILENCE_MS * UINT64_C (1'000);
#define FIRST_ENDPOINT 8 /* among the arguments */

typedef enum { LOAD_FILL, LOAD_SESSIONS, LOAD_NEW, LOADS_COUNT } load_t;

static const char *const LOADS[LOADS_COUNT] = {"fill", "sessions", "new"};
static const struct {
    const char *name;
    const protocol_t *protocol;
} PROTOCOLS[] = {{"redis", &protocol_redis}, {"redis-wait", &protocol_redis_two}};

typedef struct {
    void *line;
    uint64_t key;
    uint64_t due_us;
    bool writes;
} client_t;

typedef struct {
    const protocol_t *protocol;
    load_t load;
    double rate;
    const char *prefix, *lifetime;
    uint64_t keys;
    size_t value_bytes;
    rng_t rng;
    uint64_t noise[(NOISE_BYTES + VALUE_BYTES) / sizeof (uint64_t)];
    buffer_t command;
    client_t clients[CLIENTS_COUNT];
    size_t busy;         /* So many of `clients`, from the first on, await a reply. */
    uint64_t written;    /* new keys so far */
    uint64_t next_us;    /* when the next request is due */
    uint64_t end_us;     /* No request is due after this time. */
    uint64_t success_us; /* of the last reply that was no error */
} tail_t;

static uint64_t s_now_us (void)
{
    struct timespec now;
    clock_gettime (CLOCK_MONOTONIC, &now);
    return (uint64_t) now.tv_sec * 1000000 + (uint64_t) now.tv_nsec / 1000;
}

static void s_send (tail_t *self, const client_t *client)
{
    char key[64];
    snprintf (key, sizeof key, "%.32s:%010" PRIu64, self->prefix, client->key);
    const uint8_t *value = (const uint8_t *) self->noise + rng_below (&self->rng, NOISE_BYTES);
    question_t question = {.put = client->writes,
                           .key = bytes_text (key),
                           .value = bytes_view (value, self->value_bytes)};
    if (client->writes) {
        self->command.size = 0;
        buffer_print (&self->command, "*5\r\n$3\r\nSET\r\n$%zu\r\n%s\r\n$%zu\r\n", strlen (key),
                      key, self->value_bytes);
        buffer_append (&self->command, value, self->value_bytes);
        buffer_print (&self->command, "\r\n$2\r\nEX\r\n$%zu\r\n%s\r\n", strlen (self->lifetime),
                      self->lifetime);
        question.command = buffer_view (&self->command);
    }
    self->protocol->ask (client->line, &question);
}

static bool s_has_more (const tail_t *self)
{
    return self->load == LOAD_FILL ? self->written < self->keys : self->next_us <= self->end_us;
}

static bool s_may_begin (const tail_t *self)
{
    return s_has_more (self) &&
           self->busy < (self->load == LOAD_FILL ? FILLERS_COUNT : CLIENTS_COUNT);
}

static void s_report (const client_t *client, uint64_t now_us, bool good)
{
    printf ("%" PRIu64 " %" PRIu64 " %d %d\n", client->due_us, now_us - client->due_us,
            client->writes, good);
}

/*  Takes the reply of a busy client, if it has come. That also sends a request that is buffered. */
static void s_receive (tail_t *self, size_t index)
{
    client_t client = self->clients[index];
    answer_t answer = {0};
    while (self->protocol->hear (client.line, false, &answer)) {
        uint64_t now_us = s_now_us ();
        self->success_us = answer.good ? now_us : self->success_us;
        if (self->load == LOAD_FILL && !answer.good) {
            s_send (self, &client);
            continue;
        }
        if (self->load != LOAD_FILL)
            s_report (&client, now_us, answer.good);
        self->clients[index] = self->clients[--self->busy];
        self->clients[self->busy] = client;
        return;
    }
}

static void s_begin (tail_t *self)
{
    client_t *client = &self->clients[self->busy++];
    client->due_us = self->next_us;
    client->writes = self->load == LOAD_FILL || rng_below (&self->rng, 2) == 0;
    client->key = rng_below (&self->rng, self->keys);
    if (self->load != LOAD_SESSIONS && client->writes)
        client->key = self->written++;
    else if (self->load == LOAD_NEW)
        client->key = self->written > client->key ? self->written - client->key - 1 : 0;
    if (self->load != LOAD_FILL) {
        double uniform = ldexp ((double) (rng_next (&self->rng) >> 11), -53);
        self->next_us += (uint64_t) llround (-log1p (-uniform) * 1e6 / self->rate);
    }
    s_send (self, client);
    s_receive (self, self->busy - 1);
}

/*  Waits for replies, for the end of standard input, or until the next request is due. */
static void s_wait (tail_t *self)
{
    struct pollfd polls[CLIENTS_COUNT + 1];
    size_t count = self->busy;
    for (size_t i = 0; i < count; i++)
        polls[i] = (struct pollfd){self->protocol->fd (self->clients[i].line), POLLIN, 0};
    bool listens = self->load != LOAD_FILL && self->end_us == UINT64_MAX;
    polls[count] = (struct pollfd){listens ? STDIN_FILENO : -1, POLLIN, 0};
    uint64_t now_us = s_now_us (), until_us = s_may_begin (self) ? self->next_us : now_us + 1000000;
    uint64_t wait_us = until_us > now_us ? until_us - now_us : 0;
    const struct timespec wait = {(time_t) (wait_us / 1000000), (long) (wait_us % 1000000) * 1000};
    if (ppoll (polls, count + 1, &wait, NULL) <= 0)
        return;
    if (polls[count].revents != 0)
        self->end_us = s_now_us ();
    for (size_t i = count; i-- > 0;) /* A client that ends moves only those behind it. */
        if (polls[i].revents != 0)
            s_receive (self, i);
}

/*  Returns false if no request has succeeded for SILENCE_US. */
static bool s_run (tail_t *self)
{
    self->next_us = self->success_us = s_now_us ();
    self->end_us = UINT64_MAX;
    while (self->busy > 0 || s_has_more (self)) {
        while (s_may_begin (self) && self->next_us <= s_now_us ())
            s_begin (self);
        s_wait (self);
        if (self->busy > 0 && s_now_us () > self->success_us + SILENCE_US)
            return false;
    }
    return true;
}

static bool s_parse (tail_t *self, int count, char **words)
{
    if (count <= FIRST_ENDPOINT)
        return false;
    for (size_t i = 0; i < sizeof PROTOCOLS / sizeof *PROTOCOLS; i++)
        if (strcmp (PROTOCOLS[i].name, words[1]) == 0)
            self->protocol = PROTOCOLS[i].protocol;
    while (self->load < LOADS_COUNT && strcmp (LOADS[self->load], words[2]) != 0)
        self->load++;
    self->rate = strtod (words[3], NULL);
    self->prefix = words[4];
    self->keys = strtoull (words[5], NULL, 10);
    self->value_bytes = strtoul (words[6], NULL, 10);
    self->lifetime = words[7];
    return self->protocol != NULL && self->load < LOADS_COUNT && self->keys > 0 &&
           self->value_bytes <= VALUE_BYTES && (self->load == LOAD_FILL || self->rate >= 1);
}

int main (int count, char **words)
{
    static tail_t self;
    if (!s_parse (&self, count, words)) {
        fputs ("usage: tail_load PROTOCOL LOAD RATE PREFIX KEYS BYTES LIFETIME ENDPOINT...\n",
               stderr);
        return 2;
    }
    prctl (PR_SET_TIMERSLACK, 1000); /* ns; the default would add 50 us to each request */
    rng_seed (&self.rng, self.load);
    for (size_t i = 0; i < sizeof self.noise / sizeof *self.noise; i++)
        self.noise[i] = rng_next (&self.rng);
    buffer_init (&self.command, SIZE_MAX);
    for (size_t i = 0; i < CLIENTS_COUNT; i++) {
        const char *endpoint = words[FIRST_ENDPOINT + i % (size_t) (count - FIRST_ENDPOINT)];
        self.clients[i].line = self.protocol->open (&(address_t){.endpoint = endpoint});
    }
    bool served = s_run (&self);
    if (!served)
        fprintf (stderr, "tail_load: no request has succeeded for %d ms\n", PROTOCOL_SILENCE_MS);
    for (size_t i = 0; i < CLIENTS_COUNT; i++)
        self.protocol->close (self.clients[i].line);
    buffer_clear (&self.command);
    return served && fflush (stdout) == 0 ? 0 : 1;
}
