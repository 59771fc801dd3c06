/*  key_turn.c - see key_turn.h. */
#include "key_turn.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t RIVAL_MS = 10'000;
constexpr uint64_t PERIOD_MS = 500;
constexpr uint64_t GAP_MS = PERIOD_MS / 10;
constexpr uint64_t GAPS_MS = 2 * LIMIT_RIVAL_MS;
constexpr uint64_t KEEP_MS = 80;
static_assert (3 * KEEP_MS <= LIMIT_TURN_MS, "a turn outlasts a lost renewal");
static_assert (GAP_MS < KEEP_MS && GAPS_MS < RIVAL_MS, "a gap lies within one turn");
/*  A line that moves serves its commands later, but a batch without a turn would defeat others. */
#define ASK_TIMEOUTS 2

/*  The request for one step. */
typedef struct {
    order_t order;
    request_t request;
    job_queue_t *queue; /* by job_queue_use */
} step_t;

static rival_t *s_note_rival (const job_queue_t *queue)
{
    batcher_t *batcher = queue->batcher;
    uint64_t hash = job_queue_hash (queue);
    rival_t *rival = &batcher->rivals[hash % RIVALS_COUNT];
    batcher->rival_ms = clock_now_ms () + RIVAL_MS;
    *rival = (rival_t){hash, batcher->rival_ms, rival->hash == hash ? rival->gaps_ms : 0};
    return rival;
}

void key_turn_note_collision (const job_queue_t *queue, uint64_t lead_ms)
{
    s_note_rival (queue)->gaps_ms = clock_now_ms () + GAPS_MS;
    queue->batcher->lead_ms = lead_ms;
}

/*  Lets the key rest in its new turn, if that has come in a gap. */
static void s_leave_gap (job_queue_t *queue)
{
    const batcher_t *batcher = queue->batcher;
    uint64_t hash = job_queue_hash (queue), now_ms = clock_now_ms ();
    const rival_t *rival = &batcher->rivals[hash % RIVALS_COUNT];
    uint64_t left_ms = PERIOD_MS - (now_ms + batcher->lead_ms) % PERIOD_MS;
    if (rival->hash == hash && now_ms < rival->gaps_ms && left_ms <= GAP_MS)
        queue->resume_ms = MAX_OF (queue->resume_ms, now_ms + left_ms);
}

bool key_turn_is_wanted (const job_queue_t *queue)
{
    const batcher_t *batcher = queue->batcher;
    uint64_t now_ms = batcher->rival_ms > 0 ? clock_now_ms () : 0;
    if (now_ms >= batcher->rival_ms)
        return false;
    uint64_t hash = job_queue_hash (queue);
    const rival_t *rival = &batcher->rivals[hash % RIVALS_COUNT];
    return rival->hash == hash && now_ms < rival->until_ms;
}

/* ---- requests ---- */

static void s_done (order_t *order)
{
    step_t *step = (step_t *) order;
    step->queue->batcher->service->turn_steps--;
    job_queue_use (&step->queue, NULL);
    free (step);
}

static void s_send (job_queue_t *queue, const char *word, int timeouts, void (*done) (order_t *))
{
    service_t *service = queue->batcher->service;
    step_t *step = memory_new (1, sizeof *step);
    job_queue_use (&step->queue, queue);
    GIVE (request, &step->request, op, bytes_text ("turn"));
    GIVE (request, &step->request, key, bytes_lend (queue->key));
    GIVE (request, &step->request, holder, queue->turn.lease_id);
    GIVE (request, &step->request, step, bytes_text (word));
    step->order.call.options.timeout_ms = timeouts * service->options->timeout_ms;
    step->order.request = &step->request;
    step->order.raw = true;
    step->order.login = queue->login;
    step->order.done = done;
    service->turn_steps++;
    multiplexer_start (queue->batcher->multiplexer, &step->order);
}

static void s_on_reply (order_t *order)
{
    job_queue_t *queue = ((step_t *) order)->queue;
    turn_reply_t reply = {0};
    if (order->call.status == CW_OK)
        codec_decode_or_empty (&turn_reply_schema, order->reply, &reply);
    if (reply.waited)
        s_note_rival (queue);
    if (queue->turn.defeats == 0) /* After a defeat, the keeper holds other writes back. */
        s_leave_gap (queue);
    queue->batcher->service->figures.turns += reply.granted;
    queue->turn.phase = TURN_ANSWERED;
    queue->turn.keep_ms = reply.granted ? clock_now_ms () + KEEP_MS : 0;
    job_queue_tend (queue);
    s_done (order);
}

/*  It may free the key. */
static void s_give_back (job_queue_t *queue)
{
    if (queue->turn.keep_ms > 0)
        s_send (queue, "end", 1, s_done);
    queue->batcher->service->turn_steps -= queue->turn.phase == TURN_LINGERS;
    queue->turn.phase = TURN_NONE;
    LIST_REMOVE (queue, turn.link);
    job_queue_use (&queue->turn.reference, NULL);
}

void key_turn_ask (job_queue_t *queue)
{
    batcher_t *batcher = queue->batcher;
    if (queue->turn.phase == TURN_LINGERS)
        s_give_back (queue);
    if (queue->turn.phase == TURN_NONE) {
        queue->turn = (key_turn_t){.lease_id = ++batcher->last_lease_id};
        job_queue_use (&queue->turn.reference, queue);
        LIST_INSERT_HEAD (&batcher->turns, queue, turn.link);
    } else if (queue->turn.phase != TURN_DEFEATED)
        return;
    queue->turn.phase = TURN_ASKED;
    s_send (queue, "ask", ASK_TIMEOUTS, s_on_reply);
}

/* ---- the end of a turn ---- */

bool key_turn_note_defeat (job_queue_t *queue)
{
    if (queue->turn.phase != TURN_RUNS)
        return false;
    queue->turn.phase = TURN_DEFEATED;
    return queue->turn.defeats++ == 0;
}

void key_turn_note_batch_end (job_queue_t *queue)
{
    if (queue->turn.phase != TURN_RUNS)
        return;
    if (queue->keeps_turn)
        queue->turn.phase = TURN_ANSWERED;
    else if (queue->turn.keep_ms > 0 && queue->readers.until_ms > 0) {
        queue->turn.phase = TURN_LINGERS;
        queue->batcher->service->turn_steps++;
    } else
        s_give_back (queue);
}

static bool s_is_held (const job_queue_t *queue)
{
    return queue->turn.phase != TURN_ASKED && queue->turn.keep_ms > 0;
}

static bool s_is_unused (const job_queue_t *queue)
{
    if (queue->turn.phase == TURN_LINGERS)
        return queue->readers.until_ms <= clock_now_ms ();
    return queue->turn.phase != TURN_ASKED && !queue->busy && !queue->keeps_turn;
}

void key_turn_tend (batcher_t *batcher)
{
    for (job_queue_t *queue = LIST_FIRST (&batcher->turns), *next; queue; queue = next) {
        next = LIST_NEXT (queue, turn.link);
        if (s_is_unused (queue))
            s_give_back (queue);
        else if (s_is_held (queue) && queue->turn.keep_ms <= clock_now_ms ()) {
            queue->turn.keep_ms = clock_now_ms () + KEEP_MS;
            s_send (queue, "keep", 1, s_done);
        }
    }
}

long key_turn_wait_ms (const batcher_t *batcher, long max_ms)
{
    for (job_queue_t *queue = LIST_FIRST (&batcher->turns); queue;
         queue = LIST_NEXT (queue, turn.link))
        if (s_is_held (queue)) {
            uint64_t ends_ms =
                queue->turn.phase == TURN_LINGERS ? queue->readers.until_ms : UINT64_MAX;
            long left_ms = (long) (MIN_OF (queue->turn.keep_ms, ends_ms) - clock_now_ms ());
            max_ms = MIN_OF (max_ms, MAX_OF (left_ms, 0));
        }
    return max_ms;
}
