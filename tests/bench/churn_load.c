/*  churn_load.c - writes new keys with short lifetimes through a Redis gateway, for churn_rig.py.
 *
 *  churn_load ENDPOINT LOAD PREFIX RATE SECONDS KEYS LIFETIME BYTES INTERVAL
 *
 *  LOAD names one of LOADS. It begins RATE keys a second (0: as many as the clients can), until
 *  SECONDS have passed or KEYS were begun (0: no limit). A key lives for LIFETIME seconds, and a
 *  value has BYTES. After each INTERVAL seconds, and at the end, it prints a line of JSON.
 *
 *  The latency of a key's first command counts from when it was due, so a slow cluster hides none.
 *  A failed command is repeated, or a counter would miss its EXPIRE and stay for ever.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "stream.h"

#define CLIENTS_COUNT 128u
#define STEPS_COUNT 3u                  /* commands for one key */
#define LIVES_COUNT 10u                 /* keys of a load, before it repeats */
#define TRIES_COUNT 10u                 /* of a command */
constexpr uint64_t LATE_US = 1'000'000; /* Keys that are later than this are left out. */
constexpr uint64_t NAP_US = 200;        /* Keys that are due more often begin in groups. */
constexpr uint64_t VALUE_BYTES = 65'536;
constexpr uint64_t WORDS_BYTES = 256; /* of a command without its value */

/*  In a command, K stands for the key, V for the value, and S and M for the lifetime in s and ms. */
#define SESSION {"SET K V EX S", "EXPIRE K S"}
#define LOGOUT {"SET K V EX S", "EXPIRE K S", "DEL K"}
#define LIMIT {"INCR K", "EXPIRE K S"}
#define LOCK {"SET K holder NX PX M", "DEL K"}

typedef struct {
    const char *name;
    size_t count;
    const char *lives[LIVES_COUNT][STEPS_COUNT + 1];
} load_t;

static const load_t LOADS[] = {
    {"mix", 10, {SESSION, LIMIT, LOCK, SESSION, LIMIT, LOCK, SESSION, LIMIT, LOCK, LOGOUT}},
    {"expiring", 1, {{"SET K V EX S"}}},
    {"lasting", 1, {{"SET K V"}}},
    {"deleted", 1, {{"SET K V", "DEL K"}}},
    {"limits", 1, {LIMIT}},
};

typedef struct {
    stream_t stream;
    const char *const *step; /* the command under way; NULL: the client is free */
    uint64_t key;
    uint64_t due_us;
    unsigned tries;
} client_t;

typedef struct {
    const load_t *load;
    const char *prefix;
    uint64_t rate;
    uint64_t keys_max; /* 0: no limit */
    char value[VALUE_BYTES + 1];
    char seconds[24];
    char milliseconds[24];
    client_t clients[CLIENTS_COUNT];
    struct pollfd polls[CLIENTS_COUNT];
    size_t busy; /* clients */
    uint64_t begun;
    double next_us; /* when the next key is due */
    uint64_t end_us;

    uint64_t line_us; /* when the last line was printed; the rest counts since then */
    uint64_t keys;
    uint64_t failed;
    uint64_t *took_us; /* of each command; owned */
    size_t count;
    size_t capacity;
} churn_t;

static uint64_t s_now_us (void)
{
    struct timespec now;
    clock_gettime (CLOCK_MONOTONIC, &now);
    return (uint64_t) now.tv_sec * 1000000 + (uint64_t) now.tv_nsec / 1000;
}

static const char *s_expand (const churn_t *self, const char *word, const char *key)
{
    switch (word[1] == '\0' ? word[0] : '\0') {
    case 'K': return key;
    case 'V': return self->value;
    case 'S': return self->seconds;
    case 'M': return self->milliseconds;
    default: return word;
    }
}

static void s_send (const churn_t *self, client_t *client)
{
    char key[64], words[64], text[VALUE_BYTES + WORDS_BYTES], *rest;
    snprintf (key, sizeof key, "%.32s:%010llu", self->prefix, (unsigned long long) client->key);
    snprintf (words, sizeof words, "%s", *client->step);
    memcpy (text, "*0\r\n", sizeof "*0\r\n"); /* No command has more than nine words. */
    size_t size = strlen (text);
    for (char *word = strtok_r (words, " ", &rest); word; word = strtok_r (NULL, " ", &rest)) {
        const char *expanded = s_expand (self, word, key);
        size += (size_t) snprintf (text + size, sizeof text - size, "$%zu\r\n%s\r\n",
                                   strlen (expanded), expanded);
        text[1]++;
    }
    stream_write (&client->stream, text, size);
}

static bool s_is_over (const churn_t *self, uint64_t now_us)
{
    return now_us >= self->end_us || (self->keys_max > 0 && self->begun == self->keys_max);
}

/*  Gives the keys that are due to free clients. */
static void s_begin (churn_t *self, uint64_t now_us)
{
    if (self->rate == 0 || self->next_us + LATE_US < (double) now_us)
        self->next_us = (double) (self->rate == 0 ? now_us : now_us - LATE_US);
    for (client_t *client = self->clients; client < self->clients + CLIENTS_COUNT; client++) {
        if (self->next_us > (double) now_us || s_is_over (self, now_us))
            return;
        if (client->step != NULL)
            continue;
        client->key = self->begun++;
        client->step = self->load->lives[client->key % self->load->count];
        client->due_us = (uint64_t) self->next_us;
        self->next_us += self->rate > 0 ? 1e6 / (double) self->rate : 0;
        self->busy++;
        s_send (self, client);
    }
}

/*  Each reply of these commands is one line. */
static void s_receive (churn_t *self, client_t *client, uint64_t now_us)
{
    bytes_t line;
    if (!stream_read (&client->stream, false) || stream_line (&client->stream, 0, &line) != 0)
        return;
    stream_take (&client->stream, line.size + 2);
    bool failed = line.data[0] == '-';
    if (failed && self->failed++ == 0)
        fprintf (stderr, "%s: %.*s\n", *client->step, (int) line.size, (const char *) line.data);
    if (!failed || ++client->tries == TRIES_COUNT) {
        if (self->count == self->capacity) {
            self->capacity = 2 * self->capacity + 1024;
            self->took_us = memory_resize (self->took_us, self->capacity, sizeof *self->took_us);
        }
        self->took_us[self->count++] = now_us - client->due_us;
        client->due_us = now_us;
        client->tries = 0;
        client->step++;
    }
    if (*client->step != NULL) {
        s_send (self, client);
        return;
    }
    client->step = NULL;
    self->busy--;
    self->keys++;
}

static int s_compare (const void *one, const void *other)
{
    uint64_t a = *(const uint64_t *) one, b = *(const uint64_t *) other;
    return (a > b) - (a < b);
}

static void s_print (churn_t *self, uint64_t now_us)
{
    if (self->count > 0)
        qsort (self->took_us, self->count, sizeof *self->took_us, s_compare);
    uint64_t p99_us = self->count > 0 ? self->took_us[self->count * 99 / 100] : 0;
    printf ("{\"seconds\": %.3f, \"keys\": %llu, \"commands\": %zu, \"failed\": %llu, "
            "\"p99_ms\": %.3f}\n",
            (double) (now_us - self->line_us) / 1e6, (unsigned long long) self->keys, self->count,
            (unsigned long long) self->failed, (double) p99_us / 1e3);
    fflush (stdout);
    self->line_us = now_us;
    self->keys = self->failed = self->count = 0;
}

/*  Waits for replies, or until the next key is due. */
static void s_wait (churn_t *self, uint64_t now_us)
{
    double wait_us = self->next_us - (double) now_us;
    if (self->busy == CLIENTS_COUNT || s_is_over (self, now_us) || wait_us > LATE_US / 10.0)
        wait_us = LATE_US / 10.0;
    struct timespec wait = {.tv_nsec = 1000 * (long) MAX_OF (wait_us, NAP_US)};
    if (ppoll (self->polls, CLIENTS_COUNT, &wait, NULL) <= 0)
        return;
    now_us = s_now_us ();
    for (size_t i = 0; i < CLIENTS_COUNT; i++)
        if (self->polls[i].revents != 0)
            s_receive (self, &self->clients[i], now_us);
}

static void s_run (churn_t *self, uint64_t seconds, uint64_t interval_s)
{
    uint64_t now_us = self->line_us = s_now_us ();
    self->next_us = (double) now_us;
    self->end_us = seconds > 0 ? now_us + seconds * 1000000 : UINT64_MAX;
    while (self->busy > 0 || !s_is_over (self, now_us)) {
        if (interval_s > 0 && now_us - self->line_us >= interval_s * 1000000 &&
            !s_is_over (self, now_us))
            s_print (self, now_us);
        s_begin (self, now_us);
        s_wait (self, now_us);
        now_us = s_now_us ();
    }
    s_print (self, now_us);
}

int main (int argc, char **argv)
{
    static churn_t self;
    for (size_t i = 0; argc == 10 && i < sizeof LOADS / sizeof *LOADS; i++)
        if (strcmp (LOADS[i].name, argv[2]) == 0)
            self.load = &LOADS[i];
    if (self.load == NULL || strtoul (argv[8], NULL, 10) > VALUE_BYTES) {
        fputs ("usage: churn_load ENDPOINT LOAD PREFIX RATE SECONDS KEYS LIFETIME BYTES INTERVAL\n",
               stderr);
        return 2;
    }
    self.prefix = argv[3];
    self.rate = strtoull (argv[4], NULL, 10);
    self.keys_max = strtoull (argv[6], NULL, 10);
    snprintf (self.seconds, sizeof self.seconds, "%.16s", argv[7]);
    snprintf (self.milliseconds, sizeof self.milliseconds, "%.16s000", argv[7]);
    memset (self.value, 'v', strtoul (argv[8], NULL, 10));
    for (size_t i = 0; i < CLIENTS_COUNT; i++) {
        stream_open (&self.clients[i].stream, argv[1]);
        self.polls[i] = (struct pollfd){.fd = self.clients[i].stream.fd, .events = POLLIN};
    }
    s_run (&self, strtoull (argv[5], NULL, 10), strtoull (argv[9], NULL, 10));
    for (size_t i = 0; i < CLIENTS_COUNT; i++)
        stream_close (&self.clients[i].stream);
    free (self.took_us);
    return 0;
}
