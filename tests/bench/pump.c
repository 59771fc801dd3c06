/*  pump.c - fills a cluster, or reads at a fixed rate and records each latency. The Python
 *  benchmarks use it, because Python's own delays would distort the figures.
 *
 *  pump [OPTION ...] load ENDPOINTS FIRST COUNT BYTES RATE
 *      puts COUNT new keys with values of BYTES bytes, RATE a second (0: as fast as possible)
 *  pump [OPTION ...] read ENDPOINTS COUNT RATE FILE [BYTES FILE2]
 *      gets COUNT keys at random until standard input ends (RATE 0: a closed loop); with BYTES,
 *      each tenth request puts a new key, and its sample goes to FILE2. options_t has the options.
 *
 *  ENDPOINTS are separated by commas. Each has a connection, and requests use them in turn. Reads
 *  are sent on schedule even if replies are outstanding, so a slow node hides no latency. FILE gets
 *  a sample for each read: its due time on CLOCK_MONOTONIC and its latency, 8 bytes each, in us.
 *  The latency's top bit marks a failure, the next bit `overloaded`, and all ones no reply.
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>
#include <zmq.h>

#include "core/rng.h"
#include "messages/codec.h"
#include "messages/memory.h"

#define WINDOW 512u              /* puts under way */
#define READS_WINDOW 256u        /* reads in flight without a rate: too few to be refused */
#define FLIGHTS_MAX 65536u       /* reads in flight; any further read counts as failed */
constexpr uint64_t NAP_US = 200; /* requests that are due more often are sent in groups */
#define PUTS_EVERY 10u
#define PUTS_FIRST ((uint64_t) 1 << 39) /* beyond all other keys */
#define FAILED ((uint64_t) 1 << 63)
#define SHED ((uint64_t) 1 << 62)
constexpr uint64_t SILENCE_US = 20'000'000;
constexpr uint64_t PATIENCE_MS = 5'000;

typedef struct {
    uint64_t due_us;
    uint64_t took_us;
} sample_t;

typedef struct {
    uint64_t depth; /* -d: requests under way in a closed loop */
    uint64_t first; /* -f: the first key of `read` */
    size_t update;  /* -u: each get is followed by a put of so many bytes, in one sample */
    size_t insert;  /* -i: in place of gets, puts of so many bytes to new keys from `first` on */
    uint32_t ttl_s; /* -t: of each put */
} options_t;

typedef struct {
    options_t options;
    void *context;
    zmq_pollitem_t items[3]; /* one socket for all connections, the timer, standard input */
    int timer;               /* since a poll counts in whole milliseconds */
    uint64_t sent;
    uint64_t answered;
    uint64_t failed;
    uint64_t heard_us;
    uint64_t *due_us;       /* by number of the request, modulo FLIGHTS_MAX; 0: none is under way */
    uint64_t *numbers;      /* likewise: of its key */
    bool *gets;             /* likewise: whether it is a get */
    uint64_t again[WINDOW]; /* keys of puts that were shed, which stored nothing */
    size_t again_count;
    uint64_t shed;
    FILE *samples;
    FILE *put_samples; /* NULL: there are no puts */
    char why[160];
    buffer_t buffer;
} pump_t;

static uint64_t s_now_us (void)
{
    struct timespec time;
    clock_gettime (CLOCK_MONOTONIC, &time);
    return (uint64_t) time.tv_sec * 1000000u + (uint64_t) time.tv_nsec / 1000u;
}

static void s_open (pump_t *self, char *endpoints)
{
    int none = 0;
    memset (self, 0, sizeof *self);
    self->context = zmq_ctx_new ();
    self->due_us = memory_new (FLIGHTS_MAX, sizeof *self->due_us);
    self->numbers = memory_new (FLIGHTS_MAX, sizeof *self->numbers);
    self->gets = memory_new (FLIGHTS_MAX, sizeof *self->gets);
    buffer_init (&self->buffer, SIZE_MAX);
    void *socket = zmq_socket (self->context, ZMQ_DEALER);
    zmq_setsockopt (socket, ZMQ_LINGER, &none, sizeof none);
    zmq_setsockopt (socket, ZMQ_SNDHWM, &none, sizeof none);
    zmq_setsockopt (socket, ZMQ_RCVHWM, &none, sizeof none);
    char *rest = endpoints;
    for (char *one; (one = strsep (&rest, ",")) != NULL;)
        zmq_connect (socket, one);
    self->items[0] = (zmq_pollitem_t){.socket = socket, .events = ZMQ_POLLIN};
    self->timer = timerfd_create (CLOCK_MONOTONIC, 0);
    self->items[1] = (zmq_pollitem_t){.fd = self->timer, .events = ZMQ_POLLIN};
    self->items[2] = (zmq_pollitem_t){.fd = STDIN_FILENO, .events = ZMQ_POLLIN};
    self->heard_us = s_now_us ();
}

static void s_close (pump_t *self)
{
    zmq_close (self->items[0].socket);
    zmq_ctx_term (self->context);
    close (self->timer);
    buffer_clear (&self->buffer);
    free (self->due_us);
    free (self->numbers);
    free (self->gets);
}

/*  Sends a request about key number `number`; `bytes`: of a put's value, SIZE_MAX: a get. */
static void s_send (pump_t *self, uint64_t number, size_t bytes, bytes_t context, uint64_t due_us)
{
    static const uint8_t filling[65536] = {0};
    char key[32];
    uint8_t id[10];
    request_t request = {0};
    uint64_t flight = self->sent++;
    id[0] = 0xcf; /* a MessagePack uint64 */
    for (int i = 0; i < 8; i++)
        id[1 + i] = (uint8_t) (flight >> (56 - 8 * i));
    snprintf (key, sizeof key, "key-%012llu", (unsigned long long) number);
    GIVE (request, &request, op, bytes_text (bytes == SIZE_MAX ? "get" : "put"));
    GIVE (request, &request, id, bytes_view (id, 9));
    GIVE (request, &request, key, bytes_text (key));
    GIVE (request, &request, timeout, PATIENCE_MS);
    if (bytes != SIZE_MAX)
        GIVE (request, &request, value, bytes_view (filling, bytes));
    if (bytes != SIZE_MAX && self->options.ttl_s > 0)
        GIVE (request, &request, ttl, self->options.ttl_s);
    if (context.size > 0)
        GIVE (request, &request, context, context);
    self->buffer.size = 0;
    (void) codec_encode (&request_schema, &request, &self->buffer);
    self->due_us[flight % FLIGHTS_MAX] = due_us;
    self->numbers[flight % FLIGHTS_MAX] = number;
    self->gets[flight % FLIGHTS_MAX] = bytes == SIZE_MAX;
    zmq_send (self->items[0].socket, "", 0, ZMQ_SNDMORE | ZMQ_DONTWAIT);
    zmq_send (self->items[0].socket, self->buffer.data, self->buffer.size, ZMQ_DONTWAIT);
}

static void s_ask (pump_t *self, uint64_t number, size_t bytes, uint64_t due_us)
{
    s_send (self, number, bytes, (bytes_t){0}, due_us);
}

/*  Of the request with that number. */
static void s_note (pump_t *self, uint64_t flight, uint64_t took_us)
{
    const sample_t sample = {.due_us = self->due_us[flight % FLIGHTS_MAX], .took_us = took_us};
    bool put = self->numbers[flight % FLIGHTS_MAX] >= PUTS_FIRST;
    FILE *file = put ? self->put_samples : self->samples;
    if (file != NULL)
        fwrite (&sample, sizeof sample, 1, file);
}

/*  The number that an id is, or UINT64_MAX. */
static uint64_t s_flight (bytes_t id)
{
    static const uint8_t widths[] = {1, 2, 4, 8};
    uint64_t number = 0;
    if (id.size == 1 && id.data[0] < 128)
        return id.data[0];
    if (id.size < 2 || id.data[0] < 0xcc || id.data[0] > 0xcf ||
        id.size != 1u + widths[id.data[0] - 0xcc])
        return UINT64_MAX;
    for (size_t i = 1; i < id.size; i++)
        number = number << 8 | id.data[i];
    return number;
}

static void s_answer (pump_t *self, bytes_t frame)
{
    write_reply_t reply; /* for a get, only the fields common to all replies */
    uint64_t now_us = s_now_us ();
    if (codec_decode (&write_reply_schema, frame, &reply, NULL) != 0)
        return;
    uint64_t flight = s_flight (reply.id);
    uint64_t *due_us = &self->due_us[flight % FLIGHTS_MAX];
    if (flight < self->sent && self->sent - flight <= FLIGHTS_MAX && *due_us != 0) {
        bool good = bytes_equal (reply.status, bytes_text ("ok"));
        bool shed = bytes_equal (reply.status, bytes_text ("overloaded"));
        self->answered++;
        if (shed && self->samples == NULL && self->again_count < WINDOW) {
            self->again[self->again_count++] = self->numbers[flight % FLIGHTS_MAX];
            self->shed++;
        } else
            self->failed += !good;
        if (!good)
            snprintf (self->why, sizeof self->why, "%.*s: %.*s", (int) reply.status.size,
                      (const char *) reply.status.data, (int) reply.message.size,
                      (const char *) reply.message.data);
        if (good && self->options.update > 0 && self->gets[flight % FLIGHTS_MAX])
            s_send (self, self->numbers[flight % FLIGHTS_MAX], self->options.update, reply.context,
                    *due_us);
        else
            s_note (self, flight, (now_us - *due_us) | (good ? 0 : FAILED) | (shed ? SHED : 0));
        *due_us = 0;
    }
    self->heard_us = now_us;
    codec_clear (&write_reply_schema, &reply);
}

/*  Waits for replies until then, and takes all that are there. */
static void s_take (pump_t *self, uint64_t until_us, bool input)
{
    const struct itimerspec until = {.it_value = {.tv_sec = (time_t) (until_us / 1000000u),
                                                  .tv_nsec = (long) (until_us % 1000000u) * 1000}};
    timerfd_settime (self->timer, TFD_TIMER_ABSTIME, &until, NULL);
    if (zmq_poll (self->items, input ? 3 : 2, -1) <= 0)
        return;
    zmq_msg_t frame;
    zmq_msg_init (&frame);
    while (self->items[0].revents & ZMQ_POLLIN &&
           zmq_msg_recv (&frame, self->items[0].socket, ZMQ_DONTWAIT) >= 0)
        if (zmq_msg_size (&frame) > 0) /* not the delimiter */
            s_answer (self, bytes_view (zmq_msg_data (&frame), zmq_msg_size (&frame)));
    zmq_msg_close (&frame);
}

static int s_load (pump_t *self, uint64_t first, uint64_t count, size_t bytes, uint64_t rate)
{
    uint64_t began_us = s_now_us ();
    uint64_t next = 0;
    while (next < count || self->answered < self->sent || self->again_count > 0) {
        uint64_t now_us = s_now_us ();
        uint64_t allowed = rate == 0 ? count : (now_us - began_us) * rate / 1000000u + 1;
        bool pause = self->again_count > 0; /* it is too much: more later */
        while (self->again_count > 0 && self->sent - self->answered < WINDOW)
            s_ask (self, self->again[--self->again_count], bytes, now_us);
        while (!pause && next < count && next < allowed && self->sent - self->answered < WINDOW)
            s_ask (self, first + next++, bytes, now_us);
        if (pause)
            poll (NULL, 0, 1);
        s_take (self, now_us + (rate == 0 ? 100000 : 1000), false);
        if (s_now_us () - self->heard_us > SILENCE_US) {
            fprintf (stderr, "pump: no reply for 20 s\n");
            return 1;
        }
    }
    double seconds = (double) (s_now_us () - began_us) / 1e6;
    printf ("%llu puts in %.1f s, %llu shed and sent again, %llu failed %s\n",
            (unsigned long long) count, seconds, (unsigned long long) self->shed,
            (unsigned long long) self->failed, self->failed > 0 ? self->why : "");
    return self->failed > 0;
}

/*  When the next read is due: in its time, or without a rate as soon as there is room for it. */
static uint64_t s_next_us (const pump_t *self, uint64_t rate, uint64_t began_us, uint64_t now_us)
{
    if (rate > 0)
        return began_us + self->sent * 1000000u / rate;
    return self->sent - self->answered < self->options.depth ? now_us : now_us + SILENCE_US / 4;
}

static FILE *s_create (const char *path)
{
    FILE *file = fopen (path, "wb");
    if (file == NULL)
        fprintf (stderr, "pump: %s: %s\n", path, strerror (errno));
    return file;
}

static void s_ask_next (pump_t *self, rng_t *rng, uint64_t count, size_t bytes, uint64_t due_us)
{
    if (self->put_samples != NULL && self->sent % PUTS_EVERY == 0)
        s_ask (self, PUTS_FIRST + self->sent, bytes, due_us);
    else if (self->options.insert > 0)
        s_ask (self, self->options.first + self->sent, self->options.insert, due_us);
    else
        s_ask (self, self->options.first + rng_below (rng, count), SIZE_MAX, due_us);
}

/*  `bytes`: of the puts between the reads, where there is a path for them. */
static int s_read (pump_t *self, uint64_t count, uint64_t rate, const char *path, size_t bytes,
                   const char *put_path)
{
    rng_t rng;
    rng_seed (&rng, s_now_us ()); /* or a run would find the keys of the last one in the cache */
    self->samples = s_create (path);
    self->put_samples = put_path != NULL ? s_create (put_path) : NULL;
    if (self->samples == NULL || (put_path != NULL && self->put_samples == NULL))
        return 1;
    uint64_t began_us = s_now_us (), due_us;
    bool open = true;
    while (open || (self->answered < self->sent && s_now_us () - self->heard_us < SILENCE_US / 4)) {
        if (open && rate > 1000000u / NAP_US)
            usleep (NAP_US);
        uint64_t now_us = s_now_us ();
        while ((due_us = s_next_us (self, rate, began_us, now_us)) <= now_us && open) {
            if (self->due_us[self->sent % FLIGHTS_MAX] != 0)
                s_note (self, self->sent, UINT64_MAX);
            s_ask_next (self, &rng, count, bytes, due_us);
        }
        s_take (self, open ? due_us : now_us + SILENCE_US / 4, open);
        if (open && self->items[2].revents != 0)
            open = false; /* the parent has closed the pipe or exited */
        self->items[2].revents = 0;
    }
    for (size_t i = 0; i < FLIGHTS_MAX; i++)
        if (self->due_us[i] != 0)
            s_note (self, i, UINT64_MAX);
    fclose (self->samples);
    if (self->put_samples != NULL)
        fclose (self->put_samples);
    printf ("%llu requests, %llu failed %s\n", (unsigned long long) self->sent,
            (unsigned long long) (self->failed + self->sent - self->answered),
            self->failed > 0 ? self->why : "");
    return 0;
}

static options_t s_options (int count, char **words)
{
    options_t options = {.depth = READS_WINDOW};
    for (int letter; (letter = getopt (count, words, "+d:f:u:i:t:")) != -1;) {
        if (letter == '?')
            exit (2);
        uint64_t number = strtoull (optarg, NULL, 10);
        if (letter == 'd')
            options.depth = number;
        else if (letter == 'f')
            options.first = number;
        else if (letter == 'u')
            options.update = number % 65537;
        else if (letter == 'i')
            options.insert = number % 65537;
        else
            options.ttl_s = (uint32_t) number;
    }
    return options;
}

int main (int count, char **words)
{
    pump_t pump;
    const options_t options = s_options (count, words);
    count -= optind - 1;
    words += optind - 1;
    bool load = count == 7 && strcmp (words[1], "load") == 0;
    bool read = (count == 6 || count == 8) && strcmp (words[1], "read") == 0;
    if (!load && !read) {
        fprintf (stderr,
                 "pump: load ENDPOINTS FIRST COUNT BYTES RATE, or read ENDPOINTS COUNT RATE "
                 "FILE [BYTES FILE2]\n");
        return 2;
    }
    s_open (&pump, words[2]);
    pump.options = options;
    int rc = load ? s_load (&pump, strtoull (words[3], NULL, 10), strtoull (words[4], NULL, 10),
                            strtoull (words[5], NULL, 10) % 65537, strtoull (words[6], NULL, 10))
                  : s_read (&pump, strtoull (words[3], NULL, 10), strtoull (words[4], NULL, 10),
                            words[5], count == 8 ? strtoull (words[6], NULL, 10) % 65537 : 0,
                            count == 8 ? words[7] : NULL);
    s_close (&pump);
    return rc;
}
