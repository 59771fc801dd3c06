/*  drive.c - see drive.h. It has one thread. With a single connection, that thread blocks in the
 *  socket, as REQ does.
 */
#include "drive.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <zmq.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "shopper.h"

#define STEP 2654435761u /* a prime: keys follow each other in no order, and each comes once */
#define FILL_CLIENTS 2u
#define FILL_TRIES 5u
#define FILL_DEPTH 32u
constexpr uint64_t FILL_BYTES = 1024 * 1024; /* under way at a time */

typedef struct {
    bool put;
    uint32_t key;
    uint64_t sent_ns;
    shopper_t shopper;
} flight_t;

typedef struct {
    const drive_t *load;
    outcome_t *outcome;
    const protocol_t *protocol;
    void **lines;
    struct pollfd *polled;
    flight_t *flights; /* `depth` for each line */
    uint8_t *value;
    uint64_t asked;
    uint64_t end_ns;
} driver_t;

uint64_t drive_now_ns (void)
{
    struct timespec time;
    clock_gettime (CLOCK_MONOTONIC, &time);
    return (uint64_t) time.tv_sec * 1000000000u + (uint64_t) time.tv_nsec;
}

void stock_init (stock_t *self, uint32_t count, uint32_t bytes)
{
    *self = (stock_t){
        .count = count, .bytes = bytes, .contexts = memory_new (count, sizeof *self->contexts)};
}

void stock_clear (stock_t *self)
{
    for (uint32_t i = 0; i < self->count; i++)
        bytes_clear (&self->contexts[i]);
    free (self->contexts);
    free (self->homes);
}

void stock_key (const stock_t *self, uint32_t number, char key[STOCK_KEY_BYTES])
{
    /* Values of another size are other keys. */
    snprintf (key, STOCK_KEY_BYTES, "%07u%c%08u", self->bytes, self->swaps ? '=' : '-', number);
}

/*  Gives the question the next key of the stock. `key` holds its text. */
static void s_choose (driver_t *self, question_t *question, char key[STOCK_KEY_BYTES])
{
    const drive_t *load = self->load;
    stock_t *stock = load->stock;
    flight_t *flight = &self->flights[question->flight];
    size_t server = question->flight / load->depth % load->servers->reached;
    uint64_t turn;
    flight->put = load->ask == ASK_PUT || load->ask == ASK_SWAP ||
                  (load->ask == ASK_MIX && self->asked % 2 == 1);
    do {
        turn = flight->put ? stock->put++ : stock->got++;
        flight->key = (uint32_t) (turn % stock->count * STEP % stock->count);
    } while (stock->homes != NULL && stock->homes[flight->key] != server);
    stock_key (stock, flight->key, key);
    memcpy (self->value, &turn, sizeof turn);
    question->put = flight->put;
    question->key = bytes_text (key);
    question->context = bytes_lend (stock->contexts[flight->key]);
}

static void s_ask (driver_t *self, uint32_t number, uint64_t now_ns)
{
    const drive_t *load = self->load;
    char key[STOCK_KEY_BYTES];
    question_t question = {.swaps = load->stock->swaps,
                           .expires = load->ask == ASK_EXPIRE,
                           .flight = number,
                           .value = bytes_view (self->value, load->stock->bytes)};
    if (load->ask >= ASK_SESSION)
        shopper_ask (&self->flights[number].shopper, load->ask, load->lifetime_s, &question);
    else
        s_choose (self, &question, key);
    self->flights[number].sent_ns = now_ns;
    self->asked++;
    self->protocol->ask (self->lines[number / load->depth], &question);
}

/*  Takes a connection's replies, and sends a new request for each. */
static void s_hear (driver_t *self, size_t line, bool wait)
{
    const drive_t *load = self->load;
    outcome_t *outcome = self->outcome;
    answer_t answer;
    while (self->protocol->hear (self->lines[line], wait, &answer)) {
        uint64_t now_ns = drive_now_ns ();
        uint32_t number = answer.flight;
        const flight_t *flight = &self->flights[number % (load->clients * load->depth)];
        histogram_add (&outcome->latency, now_ns - flight->sent_ns);
        outcome->operations++;
        if (!answer.good) {
            outcome->failed++;
            memcpy (outcome->why, answer.why, sizeof outcome->why);
            if (load->stock->swaps) /* It may have taken effect, so the next turn reads the tag. */
                bytes_clear (&load->stock->contexts[flight->key]);
        } else if ((flight->put || load->ask == ASK_EXPIRE) && answer.context.size > 0) {
            bytes_t *context = &load->stock->contexts[flight->key];
            bytes_clear (context);
            *context = bytes_copy (answer.context.data, answer.context.size);
        }
        bool more = load->operations == 0 || self->asked < load->operations;
        if (more && now_ns < self->end_ns)
            s_ask (self, number, now_ns);
        else if (outcome->operations == self->asked)
            return; /* nothing is under way */
    }
}

/*  Starts a request in each place, or in each `step`th, and runs the loop for `seconds`. */
static void s_loop (driver_t *self, unsigned step, double seconds)
{
    const drive_t *load = self->load;
    outcome_t *outcome = self->outcome;
    uint32_t places = load->clients * load->depth;
    histogram_clear (&outcome->latency);
    outcome->operations = self->asked = 0;
    self->end_ns = drive_now_ns () + (uint64_t) (seconds * 1e9);
    for (uint32_t i = 0; i < places; i += step)
        if (load->operations == 0 || self->asked < load->operations)
            s_ask (self, i, drive_now_ns ());
    for (size_t i = 0; i < load->clients; i++)
        self->polled[i].revents = POLLIN;
    while (outcome->operations < self->asked) {
        uint64_t before = outcome->operations;
        /* Each that is looked at is emptied, for a question may take the signal of an answer. */
        for (size_t i = 0; i < load->clients; i++)
            if (self->polled[i].revents != 0)
                s_hear (self, i, load->clients == 1);
        bool silent = load->clients == 1
                          ? outcome->operations == before
                          : outcome->operations < self->asked &&
                                poll (self->polled, load->clients, PROTOCOL_SILENCE_MS) == 0;
        if (silent) {
            outcome->failed += self->asked - outcome->operations;
            snprintf (outcome->why, sizeof outcome->why, "no reply for 10 s");
            return;
        }
    }
}

static void s_open (driver_t *self, void *context)
{
    const servers_t *servers = self->load->servers;
    for (size_t i = 0; i < self->load->clients; i++) {
        address_t address = {.endpoint = servers->endpoints[i % servers->reached],
                             .public_key = servers->public_key,
                             .secret_key = servers->secret_key,
                             .context = context};
        self->lines[i] = self->protocol->open (&address);
        self->polled[i] =
            (struct pollfd){.fd = self->protocol->fd (self->lines[i]), .events = POLLIN};
    }
}

void drive (const drive_t *load, outcome_t *outcome)
{
    const servers_t *servers = load->servers;
    driver_t self = {.load = load,
                     .outcome = outcome,
                     .protocol = servers->protocol,
                     .lines = memory_new (load->clients, sizeof *self.lines),
                     .polled = memory_new (load->clients, sizeof *self.polled),
                     .flights = memory_new (load->clients * load->depth, sizeof *self.flights),
                     .value = memory_new (load->stock->bytes + sizeof (uint64_t), 1)};
    usage_t before;
    usage_calls_t calls = {0};
    void *context = zmq_ctx_new ();
    s_open (&self, context);
    /* To make a connection is no part of the load. A shopper's later replies depend on its first. */
    memset (outcome, 0, sizeof *outcome);
    s_loop (&self, load->depth, 0);
    if (load->ask < ASK_SESSION)
        outcome->failed = 0;
    if (load->calls)
        usage_count_calls (&calls, servers->pids, servers->count);
    usage_read (servers->pids, servers->count, &before);
    uint64_t began_ns = drive_now_ns ();
    s_loop (&self, 1, load->seconds);
    outcome->seconds = (double) (drive_now_ns () - began_ns) / 1e9;
    usage_read (servers->pids, servers->count, &outcome->usage);
    usage_since (&outcome->usage, &before);
    outcome->calls = usage_calls (&calls);
    for (size_t i = 0; i < load->clients; i++)
        self.protocol->close (self.lines[i]);
    zmq_ctx_term (context);
    for (unsigned i = 0; i < load->clients * load->depth; i++)
        shopper_clear (&self.flights[i].shopper);
    free (self.lines);
    free (self.polled);
    free (self.flights);
    free (self.value);
}

void drive_fill (const servers_t *servers, stock_t *stock)
{
    if (stock->count == 0)
        return;
    unsigned depth = FILL_BYTES / FILL_CLIENTS / (stock->bytes + 1);
    outcome_t *outcome = memory_new (1, sizeof *outcome);
    drive_t load = {.servers = servers,
                    .stock = stock,
                    .ask = ASK_PUT,
                    .clients = FILL_CLIENTS,
                    .depth = depth == 0 ? 1 : MIN_OF (depth, FILL_DEPTH),
                    .seconds = 86400,
                    .operations = stock->count};
    unsigned tries = 0;
    do { /* again where a busy machine had nodes lose sight of each other */
        drive (&load, outcome);
    } while (outcome->failed > 0 && ++tries < FILL_TRIES);
    if (outcome->failed > 0) {
        fprintf (stderr, "bench: %llu keys could not be written, one with: %s\n",
                 (unsigned long long) outcome->failed, outcome->why);
        exit (1);
    }
    free (outcome);
}
