/*  rounds.c - see rounds.h. */
#include "rounds.h"

#include <czmq.h>
#include <sys/param.h>

#include "client/prior_read.h"
#include "client/value_limit.h"
#include "flight.h"
#include "tools/common/redis_layout.h"
#include "messages/memory.h"
#include "shortcut.h"

#define REPEATS_COUNT 8u       /* of a round whose write another writer has overtaken */
#define PLAIN_DEFEATS_COUNT 2u /* After so many defeats by plain writes, send `merge`. */
#define OLD_NODE \
    "a node runs a release before 0.6.0; upgrade it, or run the gateway of that release"

/* ---- reading one's own writes ---- */

/*  Returns the `wait_for` that lets a later get see this write. A floor cannot reveal a missing
 *  delete or renewal, so after those the get must wait for all owners. */
static const char *s_wait_for (const request_t *write)
{
    for (size_t i = 0; i < write->changes.count; i++)
        if (!bytes_equal (write->changes.items[i].op, bytes_text ("delete")))
            return "increments";
    return "owners";
}

static void s_remember (flight_t *self, const write_reply_t *written)
{
    round_t *round = self->round;
    const service_t *service = round->rounds->service;
    uint32_t r = service->options->r ? service->options->r : service->cluster.r;
    bool fits = round->rounds->floor_bytes < LIMIT_REDIS_FLOORS_BYTES;
    round->wait_for = r + written->acks <= service->cluster.n ? s_wait_for (&self->request) : NULL;
    if (written->context.size > 0)
        round_set_floor (round, bytes_copy (written->context.data, written->context.size));
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting))
        if (job->changed)
            round_use (&job->caller->floors[job->caller->floors_count++ % LIMIT_REDIS_FLOORS_COUNT],
                       fits ? round : NULL);
}

/* ---- requests ---- */

static void s_send (flight_t *self, cw_op_t op, int timeout_ms, void (*done) (order_t *))
{
    rounds_t *rounds = self->round->rounds;
    GIVE (request, &self->request, key, self->round->key);
    if (rounds->service->options->strict)
        GIVE (request, &self->request, strict, true);
    self->order.call =
        (cw_call_t){.op = op, .options = {.timeout_ms = timeout_ms, .put_id = self->put_id}};
    self->order.request = &self->request;
    self->order.done = done;
    self->order.login = self->round->login;
    multiplexer_start (rounds->multiplexer, &self->order);
}

static void s_note_size (const flight_t *self, size_t bytes)
{
    rounds_t *rounds = self->round->rounds;
    rounds->mean_bytes = (15 * rounds->mean_bytes + bytes) / 16;
}

/*  Sends the request again if the nodes have shed it. */
static bool s_insist (flight_t *self)
{
    if (self->order.call.status != CW_OVERLOADED || clock_now_ms () >= self->deadline_ms)
        return false;
    multiplexer_start (self->round->rounds->multiplexer, &self->order);
    return true;
}

static void s_note_win (const flight_t *self)
{
    contest_t *contest = round_contest (self->round);
    uint64_t now_ms = clock_now_ms (), cluster_ms = self->read.now + (now_ms - self->read_ms);
    contest->resume_ms =
        now_ms + fairness_note_win (&contest->fairness, cluster_ms, now_ms - self->began_ms);
}

/*  Another writer came between the read and the write. The jobs run again until the time-out. */
static void s_on_defeat (flight_t *self)
{
    round_t *round = self->round;
    service_t *service = round->rounds->service;
    service->figures.conflicts++;
    fairness_note_defeat (&round_contest (round)->fairness);
    round->plain_defeats += round->defeated_ms > 0 && round->revision == self->read.revision;
    round->revision = self->read.revision;
    round->defeated_ms = round->defeated_ms > 0 ? round->defeated_ms : self->began_ms;
    if (clock_now_ms () >= round->defeated_ms + (uint64_t) service->options->timeout_ms) {
        flight_fail_decided (self, FATE_AGAIN,
                             "other writers kept changing the key until the time-out");
        return;
    }
    flight_put_back (self);
    flight_land (self);
}

/*  A write without a read was not enough, so its jobs get an ordinary round. */
static void s_on_miss (flight_t *self, bool stored)
{
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting)) {
        job->missed = true;
        job->stored = stored && job->changed;
    }
    flight_put_back (self);
    flight_land (self);
}

static void s_checked (order_t *order)
{
    bool covered = order->decoded && order->decoded->reply.got.covered;
    data_conclude (order->decoded, NULL, NULL);
    if (covered)
        flight_land ((flight_t *) order);
    else
        s_on_miss ((flight_t *) order, true);
}

static void s_written (order_t *order)
{
    flight_t *self = (flight_t *) order;
    round_t *round = self->round;
    cw_status_t status = order->call.status;
    if (status == CW_OK)
        s_remember (self, &order->decoded->reply.written);
    bool missed = shortcut_has_missed (round, self->shortcut, order);
    data_conclude (order->decoded, NULL, NULL);
    if (missed && status == CW_OK) {
        flight_clear_request (self);
        self->request = shortcut_make_check (round);
        s_send (self, CW_GET, round->rounds->service->options->timeout_ms, s_checked);
    } else if (missed)
        s_on_miss (self, order->job.doubtful);
    if (missed || s_insist (self))
        return;
    fate_t fate = job_fate (status, true);
    bool conditional = HAS (request, &self->request, if_unchanged);
    if (conditional && status == CW_OK)
        s_note_win (self);
    else if (conditional && fate == FATE_AGAIN) {
        if (status == CW_CHANGED || status == CW_NOT_FOUND)
            s_on_defeat (self);
        else
            flight_fail_decided (self, fate, order->why);
        return;
    }
    bool overtaken = status == CW_NOT_FOUND || status == CW_TOO_MANY_SIBLINGS;
    if (fate == FATE_REFUSED &&
        flight_has_several_units (self)) /* Isolate the unit over a limit. */
        round->units = flight_put_back (self) / 2;
    else if (overtaken && round->repeats++ < REPEATS_COUNT)
        flight_put_back (self);
    else if (status == CW_TOO_LARGE && !round->folds && counter_needs_ticket (&self->request)) {
        round->folds = true;
        flight_put_back (self);
    }
    if (status == CW_OK || TAILQ_EMPTY (&self->taken))
        flight_land (self);
    else if (status == CW_TOO_MANY_SIBLINGS)
        flight_fail (self, fate,
                     "the key is full: its values have 4 times limits/value, or other writers have "
                     "reached limits/siblings");
    else
        flight_fail (self, fate,
                     overtaken ? "the owners of this key do not agree yet" : order->why);
}

/*  Returns true if plain writes keep defeating the round, and no WATCH must notice them. Merging is
 *  safe then: the commands all arrived before the read, so those writes are concurrent with
 *  them. */
static bool s_merges (const flight_t *self)
{
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting))
        if (job->root->watches)
            return false;
    return self->round->plain_defeats >= PLAIN_DEFEATS_COUNT;
}

static void s_write (flight_t *self)
{
    rounds_t *rounds = self->round->rounds;
    const options_t *options = rounds->service->options;
    const job_t *writer = TAILQ_FIRST (&self->taken);
    while (writer && !writer->changed)
        writer = TAILQ_NEXT (writer, waiting);
    flight_clear_request (self);
    if (writer)
        self->copy.tail = redis_layout_tail (writer->database, *action_key (&writer->action, 0));
    if (!writer || !key_copy_write (&self->copy, options->timeout_ms, &self->request)) {
        flight_land (self);
        return;
    }
    bool conditional = HAS (request, &self->request, if_unchanged);
    if (conditional && s_merges (self)) {
        GIVE (request, &self->request, merge, true);
        GIVE (request, &self->request, context, bytes_lend (self->read.context));
    } else if (self->frame.size >= BYTES_SHARED_LEAST) {
        /* Free the large reply now, because the write needs only its context or tag. */
        bytes_t *base = conditional ? &self->request.if_unchanged : &self->request.context;
        bytes_t copy = bytes_copy (base->data, base->size);
        bytes_clear (&self->frame);
        self->frame = copy;
        *base = bytes_lend (copy);
    }
    flight_finish (self, writer->root); /* earlier replies do not depend on the write */
    bytes_write_number (rounds->put_id + 8, bytes_read_number (rounds->put_id + 8, 8) + 1, 8);
    memcpy (self->put_id, rounds->put_id, sizeof self->put_id);
    GIVE (request, &self->request, put_id, bytes_view (self->put_id, sizeof self->put_id));
    if (self->shortcut == SHORTCUT_REPLACE)
        GIVE (request, &self->request, replace, true);
    if (options->w)
        GIVE (request, &self->request, w, options->w);
    s_note_size (self, value_limit_bytes (&self->request));
    rounds->service->figures.writes++;
    s_send (self, self->request.changes.count > 0 || conditional ? CW_WRITE : CW_EXPIRE,
            options->timeout_ms, s_written);
}

static void s_read (flight_t *self);

/*  Returns the cluster's time from the read. This machine's clock is the last resort, because a
 *  fast clock would put an expiry time in the past, and so delete the key. */
static int64_t s_now_ms (const flight_t *self)
{
    return self->read.now > 0 && self->read.now < INT64_MAX / 2 ? (int64_t) self->read.now
                                                                : zclock_time ();
}

/*  Returns true if only fallbacks have answered, and the copy is not a string. A newer string hides
 *  all that the read has missed, but a hash, a set or a delete does not. */
static bool s_is_refused (const flight_t *self)
{
    const prior_read_t read = {.purpose = self->copy.type == KEY_STRING ? PRIOR_FOR_PUT
                                                                        : PRIOR_FOR_REWRITE};
    bool no_owner = prior_read_lacks_owner (&self->read, self->round->floor.size > 0);
    return prior_read_judge (read, CW_OK, no_owner) == PRIOR_REFUSE;
}

/*  Returns true if a job that needs a decided read has changed the copy. Otherwise the write is
 *  unconditional, so that no other writer can make it fail. */
static bool s_needs_condition (const flight_t *self)
{
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting))
        if (job->changed && job->root->decided)
            return true;
    return false;
}

static void s_run (flight_t *self)
{
    key_copy_init (&self->copy, &self->read, self->details, s_now_ms (self));
    bool narrow = HAS (request, &self->request, only) || !self->request.times;
    if (narrow && !self->detailed && key_copy_needs_details (&self->copy)) {
        flight_clear_read (self);
        self->wide = true;
        s_read (self);
        return;
    }
    if (s_is_refused (self)) {
        flight_fail (self, FATE_AGAIN, PRIOR_READ_NO_OWNER);
        return;
    }
    const job_t *first = TAILQ_FIRST (&self->round->waiting);
    /* A stale read may lack the job's earlier write, which would then stay as a sibling. */
    if (self->read.stale && first && first->stored) {
        flight_fail (self, FATE_AGAIN, "the nodes that stored an earlier try do not answer");
        return;
    }
    self->copy.folds = self->round->folds;
    bool ran = flight_take (self, &self->copy);
    if (!ran || s_is_refused (self)) {
        if (flight_has_several_units (self)) { /* Halve the round, so that only one unit fails. */
            self->round->units = flight_put_back (self) / 2;
            flight_land (self);
        } else if (ran)
            flight_fail (self, FATE_AGAIN, PRIOR_READ_NO_OWNER);
        else
            flight_fail (
                self, FATE_REFUSED,
                "the commands for one key need over 250 ms of CPU time; send fewer in one MULTI");
        return;
    }
    if (self->decided && s_needs_condition (self))
        key_copy_make_conditional (&self->copy);
    if (self->detailed || !key_copy_needs_details (&self->copy)) {
        s_write (self);
        return;
    }
    flight_put_back (self);
    key_copy_clear (&self->copy);
    self->detailed = true;
    s_read (self);
}

static void s_got (order_t *order)
{
    flight_t *self = (flight_t *) order;
    data_request_t *got = order->decoded;
    s_note_size (self, got ? got->call.frame.size : 0);
    if (got && self->detailed) {
        self->details = key_copy_details (got->reply.got.object, s_now_ms (self));
        data_conclude (got, NULL, NULL);
    } else if (got) {
        self->read = got->reply.got;
        self->frame = got->call.frame;
        self->read_ms = self->decided ? clock_now_ms () : 0;
    }
    if (got)
        s_run (self);
    else if (s_insist (self))
        return;
    else if (order->call.status == CW_BAD_REQUEST && self->round->rounds->service->cluster.old)
        flight_fail (self, FATE_REFUSED, OLD_NODE);
    else if (self->decided)
        flight_fail_decided (self, job_fate (order->call.status, false), order->why);
    else
        flight_fail (self, job_fate (order->call.status, false), order->why);
}

static void s_read (flight_t *self)
{
    const round_t *round = self->round;
    const options_t *options = round->rounds->service->options;
    request_t *request = &self->request;
    flight_clear_request (self);
    GIVE (request, request, op, bytes_text ("get"));
    if (self->detailed || self->wide || !shortcut_narrow (round, self->early, request))
        GIVE (request, request, fields, true);
    self->order.whole = self->detailed;
    if (!self->detailed) {
        if (self->wide || shortcut_needs_times (round, self->early))
            GIVE (request, request, times, true);
        GIVE (request, request, newest, true);
    }
    if (self->decided && !self->detailed)
        GIVE (request, request, decided, true);
    else if (round->floor.size > 0)
        GIVE (request, request, floor, bytes_lend (round->floor));
    if (round->wait_for && !request->decided)
        GIVE (request, request, wait_for, bytes_text (round->wait_for));
    if (options->r)
        GIVE (request, request, r, options->r);
    s_send (self, CW_GET, options->timeout_ms, s_got);
}

static void s_begin (flight_t *self)
{
    self->shortcut = shortcut_choose (self->round, self->early);
    if (self->shortcut == SHORTCUT_NONE) {
        s_read (self);
        return;
    }
    self->read.has_value = true;
    self->read.context = bytes_lend (self->round->floor);
    s_run (self);
}

void rounds_send (rounds_t *self)
{
    round_t *round;
    size_t most = MIN (1 + FLYING_BYTES / (1 + self->mean_bytes), LIMIT_REDIS_ROUNDS_COUNT);
    round_table_wake (self);
    while (self->flights < most && (round = TAILQ_FIRST (&self->due))) {
        size_t early = 0;
        bool decided = false;
        TAILQ_REMOVE (&self->due, round, due);
        round->busy = false;
        for (job_t *job = TAILQ_FIRST (&round->waiting); job; job = TAILQ_NEXT (job, waiting)) {
            if (job->root->decided && round->plainly && round->busy && !decided)
                break;
            decided |= job->root->decided;
            round->busy = round->busy || flight_may_run (job);
            early++;
        }
        round->plainly = false;
        if (!round->busy || (decided && round_rests (round)))
            continue;
        flight_t *flight = memory_new (1, sizeof *flight);
        flight->round = round;
        flight->early = early;
        flight->decided = decided;
        flight->began_ms = clock_now_ms ();
        flight->deadline_ms = flight->began_ms + (uint64_t) self->service->options->timeout_ms;
        TAILQ_INIT (&flight->taken);
        self->flights++;
        self->service->figures.rounds++;
        s_begin (flight);
    }
}
