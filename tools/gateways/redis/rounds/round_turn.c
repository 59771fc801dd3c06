/*  round_turn.c - see round_turn.h. */
#include "round_turn.h"

#include <stdlib.h>
#include <sys/param.h>

#include "messages/memory.h"

#define RIVAL_MS 10000u
#define PERIOD_MS 500u
#define GAP_MS (PERIOD_MS / 10)
#define GAPS_MS (2 * LIMIT_RIVAL_MS)
#define KEEP_MS 80u
_Static_assert(3 * KEEP_MS <= LIMIT_TURN_MS, "a turn outlasts a lost renewal");
_Static_assert(GAP_MS < KEEP_MS && GAPS_MS < RIVAL_MS, "a gap lies within one turn");
/*  A line that moves serves its commands later, but a round without a turn would defeat others. */
#define ASK_TIMEOUTS 2

/*  The request for one step. */
typedef struct {
    order_t order;
    request_t request;
    round_t *round; /* by round_use */
} step_t;

static rival_t *s_note_rival (const round_t *round)
{
    rounds_t *rounds = round->rounds;
    uint64_t hash = round_hash (round);
    rival_t *rival = &rounds->rivals[hash % RIVALS_COUNT];
    rounds->rival_ms = clock_now_ms () + RIVAL_MS;
    *rival = (rival_t){hash, rounds->rival_ms, rival->hash == hash ? rival->gaps_ms : 0};
    return rival;
}

void round_turn_note_collision (const round_t *round, uint64_t lead_ms)
{
    s_note_rival (round)->gaps_ms = clock_now_ms () + GAPS_MS;
    round->rounds->lead_ms = lead_ms;
}

/*  Lets the key rest in its new turn, if that has come in a gap. */
static void s_leave_gap (round_t *round)
{
    const rounds_t *rounds = round->rounds;
    uint64_t hash = round_hash (round), now_ms = clock_now_ms ();
    const rival_t *rival = &rounds->rivals[hash % RIVALS_COUNT];
    uint64_t left_ms = PERIOD_MS - (now_ms + rounds->lead_ms) % PERIOD_MS;
    if (rival->hash == hash && now_ms < rival->gaps_ms && left_ms <= GAP_MS)
        round->resume_ms = MAX (round->resume_ms, now_ms + left_ms);
}

bool round_turn_is_wanted (const round_t *round)
{
    const rounds_t *rounds = round->rounds;
    uint64_t now_ms = rounds->rival_ms > 0 ? clock_now_ms () : 0;
    if (now_ms >= rounds->rival_ms)
        return false;
    uint64_t hash = round_hash (round);
    const rival_t *rival = &rounds->rivals[hash % RIVALS_COUNT];
    return rival->hash == hash && now_ms < rival->until_ms;
}

/* ---- requests ---- */

static void s_done (order_t *order)
{
    step_t *step = (step_t *) order;
    step->round->rounds->service->turn_steps--;
    round_use (&step->round, NULL);
    free (step);
}

static void s_send (round_t *round, const char *word, int timeouts, void (*done) (order_t *))
{
    service_t *service = round->rounds->service;
    step_t *step = memory_new (1, sizeof *step);
    round_use (&step->round, round);
    GIVE (request, &step->request, op, bytes_text ("turn"));
    GIVE (request, &step->request, key, bytes_lend (round->key));
    GIVE (request, &step->request, holder, round->turn.holder);
    GIVE (request, &step->request, step, bytes_text (word));
    step->order.call.options.timeout_ms = timeouts * service->options->timeout_ms;
    step->order.request = &step->request;
    step->order.raw = true;
    step->order.login = round->login;
    step->order.done = done;
    service->turn_steps++;
    multiplexer_start (round->rounds->multiplexer, &step->order);
}

static void s_answered (order_t *order)
{
    round_t *round = ((step_t *) order)->round;
    turn_reply_t reply = {0};
    if (order->call.status == CW_OK)
        codec_decode (&turn_reply_schema, order->reply, &reply, NULL);
    if (reply.waited)
        s_note_rival (round);
    if (round->turn.defeats == 0) /* After a defeat, the keeper holds other writes back. */
        s_leave_gap (round);
    round->rounds->service->figures.turns += reply.granted;
    round->turn.phase = TURN_ANSWERED;
    round->turn.keep_ms = reply.granted ? clock_now_ms () + KEEP_MS : 0;
    round_tend (round);
    s_done (order);
}

/*  It may free the key. */
static void s_give_back (round_t *round)
{
    if (round->turn.keep_ms > 0)
        s_send (round, "end", 1, s_done);
    round->rounds->service->turn_steps -= round->turn.phase == TURN_LINGERS;
    round->turn.phase = TURN_NONE;
    LIST_REMOVE (round, turn.link);
    round_use (&round->turn.user, NULL);
}

void round_turn_ask (round_t *round)
{
    rounds_t *rounds = round->rounds;
    if (round->turn.phase == TURN_LINGERS)
        s_give_back (round);
    if (round->turn.phase == TURN_NONE) {
        round->turn = (round_turn_t){.holder = ++rounds->holder};
        round_use (&round->turn.user, round);
        LIST_INSERT_HEAD (&rounds->turns, round, turn.link);
    } else if (round->turn.phase != TURN_DEFEATED)
        return;
    round->turn.phase = TURN_ASKED;
    s_send (round, "ask", ASK_TIMEOUTS, s_answered);
}

/* ---- the end of a turn ---- */

bool round_turn_note_defeat (round_t *round)
{
    if (round->turn.phase != TURN_RUNS)
        return false;
    round->turn.phase = TURN_DEFEATED;
    return round->turn.defeats++ == 0;
}

void round_turn_land (round_t *round)
{
    if (round->turn.phase != TURN_RUNS)
        return;
    if (round->keeps_turn)
        round->turn.phase = TURN_ANSWERED;
    else if (round->turn.keep_ms > 0 && round->readers.until_ms > 0) {
        round->turn.phase = TURN_LINGERS;
        round->rounds->service->turn_steps++;
    } else
        s_give_back (round);
}

static bool s_is_held (const round_t *round)
{
    return round->turn.phase != TURN_ASKED && round->turn.keep_ms > 0;
}

static bool s_is_unused (const round_t *round)
{
    if (round->turn.phase == TURN_LINGERS)
        return round->readers.until_ms <= clock_now_ms ();
    return round->turn.phase != TURN_ASKED && !round->busy && !round->keeps_turn;
}

void round_turn_tend (rounds_t *rounds)
{
    for (round_t *round = LIST_FIRST (&rounds->turns), *next; round; round = next) {
        next = LIST_NEXT (round, turn.link);
        if (s_is_unused (round))
            s_give_back (round);
        else if (s_is_held (round) && round->turn.keep_ms <= clock_now_ms ()) {
            round->turn.keep_ms = clock_now_ms () + KEEP_MS;
            s_send (round, "keep", 1, s_done);
        }
    }
}

long round_turn_wait_ms (const rounds_t *rounds, long max_ms)
{
    for (round_t *round = LIST_FIRST (&rounds->turns); round; round = LIST_NEXT (round, turn.link))
        if (s_is_held (round)) {
            uint64_t ends_ms =
                round->turn.phase == TURN_LINGERS ? round->readers.until_ms : UINT64_MAX;
            long left_ms = (long) (MIN (round->turn.keep_ms, ends_ms) - clock_now_ms ());
            max_ms = MIN (max_ms, MAX (left_ms, 0));
        }
    return max_ms;
}
