/*  guess.c - see guess.h. */
#include "guess.h"

#include <stdlib.h>
#include <sys/param.h>
#include <xxhash.h>

#include "core/hash.h"
#include "core/key/paxos.h"
#include "ordering.h"
#include "round_turn.h"

#define FLOW_COUNT 16u /* So many replies to rounds that suit make a steady flow, ... */
#define GAP_MS 100u    /* ... until such a pause. */
/*  So soon after its last write, a key's guess has no bound, which would spoil a saved promise
 *  (actors/coordinator/paxos/early_prepare.h). */
#define FRESH_MS 100u
#define ITEMS_COUNT 16u /* The nodes would not show a larger key. */

/*  Guesses pay if three of four are right. A debt falls by 1 whenever it forbids something, so a
 *  kind that has stopped tries again. */
#define DEBT_MAX 512
#define DEBT_MIN (-8192) /* Many keys are shown before the first of them is guessed. */
#define DEBT_HIT (-64)
#define DEBT_SHOW 32   /* for a reply that shows the key */
#define DEBT_MISS 192  /* for jobs that have run in vain */
#define DEBT_BLIND 256 /* for a request in vain */

/* ---- debts ---- */

typedef enum { DEBT_OF_ABSENCE, DEBT_OF_COPY, DEBT_OF_SHOW } debt_kind_t;

/*  A kind is a verb, or one script. Kinds may share a debt, which only costs time. */
static int *s_debt (const job_t *job, debt_kind_t kind)
{
    const char *name = job->action.verb->name; /* The steps of some commands have none. */
    uint64_t hash = name ? hash_bytes (bytes_text (name)) : 0;
    hash = XXH3_64bits_withSeed (job->script.data, job->script.size, hash + kind);
    return &job->round->rounds->guesses.debts[hash % DEBTS_COUNT];
}

static bool s_allows (int *debt)
{
    bool allows = *debt < DEBT_MAX;
    *debt -= !allows;
    return allows;
}

static void s_charge (int *debt, int amount)
{
    *debt = MAX (*debt + amount, DEBT_MIN);
}

/* ---- the flow of replies ---- */

static bool s_flows (const guesses_t *guesses)
{
    return guesses->replies >= FLOW_COUNT && clock_now_ms () < guesses->heard_ms + GAP_MS;
}

/*  `time_us` is the reply's `guess_time`, or 0. */
static void s_hear (guesses_t *guesses, uint64_t time_us)
{
    uint64_t now_ms = clock_now_ms ();
    if (now_ms >= guesses->heard_ms + GAP_MS)
        guesses->replies = 0;
    guesses->replies = time_us > 0 ? MIN (guesses->replies + 1, FLOW_COUNT) : 0;
    guesses->heard_ms = now_ms;
    guesses->time_us = time_us;
}

/*  Takes a decided read. */
static void s_note_read (round_t *round, const get_reply_t *read, bool found)
{
    round_contest (round)->filled = found;
    if (read->revision != round->last.revision)
        round_set_shown (round, (bytes_t){0});
}

void guess_note_outcome (flight_t *flight)
{
    const order_t *order = &flight->order;
    guesses_t *guesses = &flight->round->rounds->guesses;
    cw_status_t status = order->call.status;
    if (!order->decoded) {
        if (status != CW_CHANGED && (flight->guess || job_fate (status, false) == FATE_AGAIN))
            guesses->replies = 0;
    } else if (flight->request.decided) {
        if (flight->suits)
            s_hear (guesses, order->decoded->reply.got.guess_time);
        s_note_read (flight->round, &order->decoded->reply.got, status == CW_OK);
    } else if (flight->suits && order->call.op != CW_GET &&
               (flight->guess || order->decoded->reply.written.guess_time > 0))
        s_hear (guesses, order->decoded->reply.written.guess_time);
}

/* ---- a round ---- */

/*  Returns true if `count` jobs from this one on may run on a guess. */
static bool s_suit (const job_t *job, size_t count)
{
    for (; count-- > 0; job = TAILQ_NEXT (job, waiting))
        if (!job->root->conditional || job->root->watches || job->action.verb->takes_tag)
            return false;
    return true;
}

static bool s_may_guess (const flight_t *flight)
{
    const round_t *round = flight->round;
    const job_t *first = TAILQ_FIRST (&round->waiting);
    /* After a merged write, a read needs the floor. */
    return flight->suits && s_flows (&round->rounds->guesses) && !round->merged &&
           !round->unreadable && !round->holder && !first->missed && round->defeated_ms == 0 &&
           round->turn.phase == TURN_NONE && !round_turn_is_wanted (round) &&
           ordering_expects_decision (round, flight->early, flight->method);
}

/*  Makes a copy of `shown` the round's read. Returns false if it is missing or malformed. */
static bool s_load (flight_t *flight, bytes_t shown)
{
    if (shown.size == 0)
        return false;
    flight->frame = bytes_copy (shown.data, shown.size);
    flight->read_ms = clock_now_ms ();
    if (codec_decode (&get_reply_schema, flight->frame, &flight->read, NULL) == 0 &&
        flight->read.tag.size > 0)
        return true;
    flight_clear_read (flight);
    return false;
}

bool guess_begin (flight_t *flight)
{
    round_t *round = flight->round;
    get_reply_t *read = &flight->read;
    flight->suits = s_suit (TAILQ_FIRST (&round->waiting), flight->early);
    if (!s_may_guess (flight))
        return false;
    bool shown = s_load (flight, round->last.shown);
    uint64_t now_ms = MAX (round->rounds->guesses.time_us / 1000, read->now);
    bool absent = !shown || (read->ends > 0 && read->ends <= now_ms);
    int *debt = s_debt (TAILQ_FIRST (&round->waiting), absent ? DEBT_OF_ABSENCE : DEBT_OF_COPY);
    if ((!shown && round_contest (round)->filled) || !s_allows (debt)) {
        flight_clear_read (flight);
        return false;
    }
    if (absent) {
        flight_clear_read (flight);
        revision_tag_t tag = {round->last.revision, hash_bytes (round->key)};
        GIVE (get_reply, read, tag, paxos_encode_tag (tag));
    } else if (read->ends > 0)
        read->ttl_ms = read->ends - now_ms;
    read->now = now_ms;
    flight->read_ms = flight->began_ms;
    flight->guess = debt;
    return true;
}

void guess_describe_write (flight_t *flight, request_t *write)
{
    const round_t *round = flight->round;
    const guesses_t *guesses = &round->rounds->guesses;
    const job_t *first = TAILQ_FIRST (&flight->taken);
    const key_copy_t *copy = &flight->copy;
    if (flight->guess) {
        bool fresh = flight->began_ms < round->last.written_ms + FRESH_MS;
        GIVE (request, write, guess, fresh ? 0 : guesses->time_us);
        round->rounds->service->figures.guesses++;
    }
    if (copy->type != KEY_NONE && copy->count + copy->omitted <= ITEMS_COUNT && s_flows (guesses) &&
        flight->suits && s_allows (s_debt (first, DEBT_OF_SHOW)))
        GIVE (request, write, show, true);
}

void guess_note_written (flight_t *flight, const write_reply_t *written)
{
    round_t *round = flight->round;
    bool fits = round->rounds->floor_bytes < LIMIT_REDIS_FLOORS_BYTES;
    if (flight->guess)
        s_charge (flight->guess, DEBT_HIT);
    if (flight->guess && flight->frame.size > 0)
        s_charge (round->last.debt, DEBT_HIT);
    round_set_shown (round, fits ? written->shown : (bytes_t){0});
    round->last.revision = written->revision;
    round->last.written_ms = written->revision > 0 ? clock_now_ms () : 0;
    if (written->revision > 0)
        round_contest (round)->filled = flight->copy.type != KEY_NONE;
    if (flight->request.show || written->shown.size > 0) {
        round->last.debt = s_debt (TAILQ_FIRST (&flight->taken), DEBT_OF_SHOW);
        s_charge (round->last.debt, DEBT_SHOW);
    }
}

bool guess_drop (flight_t *flight, bool refused)
{
    round_t *round = flight->round;
    bool sent = HAS (request, &flight->request, guess);
    write_reply_t refusal = {0};
    for (job_t *job = TAILQ_FIRST (&flight->taken); job; job = TAILQ_NEXT (job, waiting)) {
        job->missed = true;
        if (job->script.size > 0) { /* Its kept refusal may be of a state that the key never had. */
            free (job->state);
            job->state = NULL;
        }
    }
    flight_put_back (flight);
    flight_clear_request (flight);
    flight_clear_read (flight);
    if (refused && codec_decode (&write_reply_schema, flight->order.reply, &refusal, NULL) == 0)
        s_hear (&round->rounds->guesses, refusal.guess_time);
    bool shown = s_load (flight, refusal.shown);
    codec_clear (&write_reply_schema, &refusal);
    s_charge (flight->guess, sent && !shown ? DEBT_BLIND : DEBT_MISS);
    flight->guess = NULL;
    flight->wide = shown;
    round->rounds->service->figures.wrong_guesses += sent;
    if (refused)
        round_set_shown (round, (bytes_t){0});
    if (shown)
        s_note_read (round, &flight->read, bytes_equal (flight->read.status, bytes_text ("ok")));
    return shown;
}
