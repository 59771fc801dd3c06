/*  dispatcher.c - see dispatcher.h. A pending job is in exactly one queue:
 *
 *      start ──▶ ready ──▶ held ──▶ flying ──▶ ended
 *                ▲   ▲       │        │
 *                │   └───────┴────────┤ a try has failed
 *                └───── paused ◀──────┘ and so has each node
 *
 *  Each dispatcher_wake begins a pass, which reads all links and then looks for time-outs. They are
 *  judged by the time of the wake, so a caller that is slow with its results causes none.
 */
#include "dispatcher.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

#include "detour.h"
#include "envelope.h"
#include "greeting.h"
#include "messages/memory.h"
#include "node_order.h"
#include "ticket_cache.h"
#include "value_limit.h"

#define BATCH_COUNT 256u        /* jobs of a batch that are held or in flight */
#define BATCH_BYTES (4u << 20)  /* their bytes; one job may exceed it */
#define ANSWER_BYTES (1u << 20) /* assumed size of a read's reply, at first */
#define PAUSE_MS 20u            /* after all nodes have failed; doubles until a job succeeds */
#define PAUSE_MS_MOST 320u
#define CONNECT_LOOK_MS 10u /* no event tells when a link may connect again */
#define LEFT_MS 100u        /* a retry with less time would only turn a refusal into `unknown` */
#define READ_COUNT 64u      /* messages that a pass reads beyond a link's tries, despite a flood */

typedef TAILQ_HEAD (queue, dispatch) queue_t;

/*  The dispatcher's state of a link. */
typedef struct {
    queue_t held;   /* tries that wait for the connection, its greeting, or room in its socket */
    queue_t flying; /* tries that were sent, in the order of their ids */
    size_t flying_count;
    uint64_t number;        /* of their connection; 0: none */
    uint64_t heard_ms;      /* when the last reply came */
    uint64_t heard_sent_ms; /* when its try was sent */
    size_t reads;           /* messages that this pass may still read */
    bool readable;
} lane_t;

struct dispatcher {
    cw_client_t *client;
    dispatcher_options_t options;
    size_t nodes;  /* link i leads to node i % nodes */
    lane_t *lanes; /* of each link */
    struct pollfd *items;
    queue_t ready, paused, ended;
    size_t pending;
    size_t tries, window;  /* jobs that are held or flying, and their limit */
    uint64_t bytes;        /* of those jobs */
    uint64_t answer_bytes; /* expected size of a read's reply, from recent ones */
    uint64_t batch_ms;     /* the deadline of a batch */
    uint64_t expiry_ms;    /* no try times out earlier */
    uint64_t resume_ms;    /* when the paused jobs become ready */
    uint64_t pause_ms;
    uint64_t look_ms; /* when a link needs another pass */
    uint64_t pass_ms; /* when this pass began */
    size_t visited;   /* links that it has read; one more when it has ended */
    bool stopped;
    buffer_t buffer;
    data_request_t prepared;
    char message[CALL_MESSAGE_CHARS];
};

static void s_move (queue_t *from, queue_t *to, dispatch_t *job)
{
    TAILQ_REMOVE (from, job, queue);
    TAILQ_INSERT_TAIL (to, job, queue);
}

static uint64_t s_deadline (const dispatcher_t *self, const dispatch_t *job)
{
    return self->stopped ? 0 : MAX (job->deadline_ms, self->batch_ms);
}

static void s_note_progress (dispatcher_t *self, uint64_t now_ms)
{
    if (self->options.batch)
        self->batch_ms = now_ms + (uint64_t) self->client->timeout_ms;
}

/*  Ends a job's try, and moves the job from its link's queue to another. */
static void s_end_try (dispatcher_t *self, queue_t *from, queue_t *to, dispatch_t *job)
{
    lane_t *lane = &self->lanes[job->link];
    lane->flying_count -= from == &lane->flying;
    self->tries--;
    self->bytes -= job->bytes;
    s_move (from, to, job);
}

/* ---- the choice of a node ---- */

/*  Beyond 64 nodes, several share a bit. A round then asks only one of them. */
static uint64_t s_node_bit (const dispatcher_t *self, size_t link)
{
    return UINT64_C (1) << (link % self->nodes % 64);
}

/*  Prefers a node that the job has not asked, then one without a recent failure, then a near one,
 *  then a connected one. A write in doubt returns to its node. */
static uint32_t s_choose (const dispatcher_t *self, const dispatch_t *job, uint64_t now_ms)
{
    const cw_client_t *client = self->client;
    size_t first = job->asked || self->options.connections ? job->link : client->current;
    size_t chosen = first;
    unsigned best = 0;
    for (size_t i = 0; i < client->given && best < 15; i++) {
        size_t link = (first + i) % client->given;
        bool fits = job->repeats ? link % self->nodes == job->link % self->nodes
                                 : !(job->asked & s_node_bit (self, link));
        unsigned merit = 8u * fits + 4u * !node_order_is_avoided (client, link, now_ms) +
                         2u * !node_order_is_far (client, link) + (self->lanes[link].number != 0);
        if (merit > best) {
            best = merit;
            chosen = link;
        }
    }
    return (uint32_t) chosen;
}

/*  Plans the try after a failed one, and returns the job's next queue. `in_doubt`: the failed try
 *  may have stored something. */
static queue_t *s_plan (dispatcher_t *self, dispatch_t *job, bool in_doubt, bool slow,
                        uint64_t now_ms)
{
    uint64_t all = self->nodes < 64 ? (UINT64_C (1) << self->nodes) - 1 : UINT64_MAX;
    job->doubtful |= in_doubt;
    job->repeats = in_doubt && !job->repeats;
    job->asked |= s_node_bit (self, job->link);
    uint32_t most_ms =
        self->options.persists ? (uint32_t) self->client->timeout_ms : LIMIT_TIMEOUT_MS;
    if (slow && job->asked == all && job->try_ms < most_ms)
        job->try_ms *= 2;
    if (job->repeats)
        return &self->ready;
    if (job->refusals >= self->nodes)
        return &self->ended;
    if (job->asked != all)
        return &self->ready;
    job->asked = 0;
    if (!self->options.persists)
        return &self->ready;
    self->resume_ms = MIN (self->resume_ms, MIN (now_ms + self->pause_ms, s_deadline (self, job)));
    return &self->paused;
}

/* ---- sending ---- */

/*  Builds the job's request in self->prepared. */
static request_t *s_prepare (dispatcher_t *self, dispatch_t *job)
{
    request_t *request = &self->prepared.call.request;
    self->options.prepare (self->options.argument, job, &self->prepared);
    ticket_holder_prepare (&job->holder, self->client, &self->prepared);
    job->write = HAS (request, request, put_id) || HAS (request, request, ticket) ||
                 dispatch_restores (request);
    return request;
}

/*  Sends the first held try of a link, whose request is given. Returns whether it has left the
 *  queue. Nodes before 0.5.0 refuse `until` in a restore, and only a greeting tells them apart. */
static bool s_send (dispatcher_t *self, dispatch_t *job, request_t *request, uint64_t now_ms)
{
    link_t *link = &self->client->links[job->link];
    lane_t *lane = &self->lanes[job->link];
    if (lane->number == 0 || lane->number != link_number (link) ||
        (link_pollfd (link).events & POLLOUT) || !detour_tend (self->client, link, true, now_ms))
        return false;
    bool restores = job->write && dispatch_restores (request);
    bool large = value_limit_bytes (request) >= VALUE_LIMIT_LEAST_BYTES;
    if (restores || large ? !greeting_is_answered (link)
                          : job->write && self->client->greets && greeting_is_due (link)) {
        greeting_send (link);
        return false;
    }
    uint8_t id[LINK_ID_BYTES];
    uint64_t until_ms = MIN (now_ms + job->try_ms, s_deadline (self, job));
    envelope_id (self->client, request, id);
    envelope_quorum (self->client, request);
    resend_mark (&job->resend, self->client, request, job->doubtful);
    envelope_limit (request, restores ? link->times_restores : job->write, link, now_ms, until_ms);
    buffer_trim (&self->buffer);
    char message[CALL_MESSAGE_CHARS];
    if (large && value_limit_refuses (request, link->value_bytes, message))
        dispatch_refuse (job, CW_TOO_LARGE, message);
    else if (codec_encode (&request_schema, request, &self->buffer))
        dispatch_refuse (job, CW_BAD_REQUEST, "a field of the request is out of range");
    if (self->buffer.size == 0) {
        s_end_try (self, &lane->held, &self->ended, job);
        return true;
    }
    if (link_send (link, buffer_view (&self->buffer)))
        return false;
    self->client->traffic.resends += job->sent;
    job->sent = true;
    job->id = self->client->id;
    job->began_ms = now_ms;
    job->until_ms = until_ms;
    self->expiry_ms = MIN (self->expiry_ms, until_ms);
    lane->flying_count++;
    s_move (&lane->held, &lane->flying, job);
    return true;
}

/*  Begins a try of each ready job that the window has room for. */
static void s_dispatch (dispatcher_t *self)
{
    dispatch_t *job;
    while ((job = TAILQ_FIRST (&self->ready)) && self->tries < self->window &&
           (!self->options.batch || self->bytes < BATCH_BYTES)) {
        uint64_t now_ms = clock_now_ms ();
        uint64_t left_ms = job->status == CW_NO_NODE ? 0 : MIN (LEFT_MS, job->try_ms / 2);
        if (now_ms + left_ms >= s_deadline (self, job)) {
            s_move (&self->ready, &self->ended, job);
            continue;
        }
        request_t *request = s_prepare (self, job);
        job->link = s_choose (self, job, now_ms);
        job->bytes = (uint32_t) (value_limit_bytes (request) + request->context.size +
                                 (job->write || job->holder.needed ? 0 : self->answer_bytes));
        job->began_ms = now_ms;
        job->until_ms = now_ms + job->try_ms;
        self->tries++;
        self->bytes += job->bytes;
        queue_t *held = &self->lanes[job->link].held;
        s_move (&self->ready, held, job);
        if (job != TAILQ_FIRST (held) || !s_send (self, job, request, now_ms))
            self->look_ms = 0;
    }
}

uint32_t dispatcher_try_ms (size_t nodes, uint32_t timeout_ms)
{
    uint32_t share_ms = 1 + timeout_ms / (uint32_t) (1 + MIN (nodes, CALL_SHARES));
    return nodes > 1 ? MIN (share_ms, CALL_TRY_MS) : share_ms;
}

void dispatcher_start (dispatcher_t *self, dispatch_t *job)
{
    *job = (dispatch_t){.deadline_ms = job->deadline_ms,
                        .try_ms = job->try_ms,
                        .link = (uint32_t) (job->link % self->client->given),
                        .status = CW_NO_NODE};
    if (self->options.batch)
        s_note_progress (self, clock_now_ms ());
    self->client->traffic.requests++;
    self->pending++;
    TAILQ_INSERT_TAIL (&self->ready, job, queue);
    s_dispatch (self);
}

/* ---- replies ---- */

/*  The try with this id; NULL if it was given up. */
static dispatch_t *s_find (const lane_t *lane, bytes_t id)
{
    if (id.size != LINK_ID_BYTES || id.data[0] != 0xc4) /* MessagePack: bin */
        return NULL;
    uint64_t number = bytes_read_number (id.data + 2, 8);
    dispatch_t *job = TAILQ_FIRST (&lane->flying);
    while (job && (int64_t) (job->id - number) < 0)
        job = TAILQ_NEXT (job, queue);
    return job && job->id == number ? job : NULL;
}

/*  Reads the status of a reply, and decodes the reply if it is good and the caller wants that. */
static cw_status_t s_read (dispatcher_t *self, dispatch_t *job, const write_reply_t *head,
                           bytes_t reply)
{
    call_t *call = &self->prepared.call;
    bool found = bytes_equal (head->status, bytes_text ("ok"));
    s_prepare (self, job);
    call->frame = reply;
    if (!found && !bytes_equal (head->status, bytes_text ("not_found")))
        return call_read (call, self->message, NULL);
    if (call->schema) {
        call->frame = bytes_copy (reply.data, reply.size);
        if (call_decode (call, self->message, self->prepared.check)) {
            bytes_clear (&call->frame);
            return CW_INTERNAL;
        }
    }
    return found ? CW_OK : CW_NOT_FOUND;
}

/*  Ends a try that has changed the job's request. The job goes first, while a ticket is fresh. */
static void s_go_on (dispatcher_t *self, dispatch_t *job)
{
    job->sent = false;
    if (job->status == CW_NO_NODE)
        job->status = CW_TIMEOUT;
    s_end_try (self, &self->lanes[job->link].flying, &self->ready, job);
    TAILQ_REMOVE (&self->ready, job, queue);
    TAILQ_INSERT_HEAD (&self->ready, job, queue);
}

/*  Handles the reply to a try. Returns whether the job has ended. */
static bool s_answered (dispatcher_t *self, dispatch_t *job, const write_reply_t *head,
                        bytes_t reply)
{
    lane_t *lane = &self->lanes[job->link];
    link_t *link = &self->client->links[job->link];
    uint64_t now_ms = lane->heard_ms = clock_now_ms ();
    lane->heard_sent_ms = job->began_ms;
    link->silent = 0;
    if (head->clock > 0)
        link_set_clock (link, head->clock, job->began_ms);
    queue_t *next = &self->ended;
    cw_status_t status = s_read (self, job, head, reply);
    if (resend_is_refused (&job->resend, status, self->message) ||
        ticket_holder_take (&job->holder, self->client, &self->prepared, status, head->ticket,
                            job->doubtful)) {
        s_go_on (self, job);
        return false;
    }
    job->status = status;
    if (job->status == CW_OK || job->status == CW_NOT_FOUND) {
        node_order_served (self->client, job->link, head->region);
        if (!job->write)
            self->answer_bytes = (3 * self->answer_bytes + reply.size) / 4;
        self->window += self->window < BATCH_COUNT;
        self->pause_ms = PAUSE_MS;
    } else if (status == CW_UNKNOWN && job->holder.needed && !job->write)
        dispatch_refuse (job, CW_UNAVAILABLE, COUNTER_NO_TICKET);
    else
        dispatch_refuse (job, job->status, self->message);
    if (call_settles (job->status, job->write) || self->prepared.call.is_void)
        s_note_progress (self, now_ms);
    else {
        /* A node that took most of the try is slow or starting, and is asked again. */
        bool slow = 2 * now_ms > job->began_ms + job->until_ms;
        bool in_doubt = job->write && job->status == CW_UNKNOWN;
        bool counts = !detour_excuses (self->client, link, job->status, job->message) && !slow;
        job->refusals += counts && (!in_doubt || job->repeats); /* a repeat counts for both */
        /* Only `internal` from every node ends a job that persists: its key is damaged. */
        if (self->options.persists && job->status != CW_INTERNAL)
            job->refusals = 0;
        if (job->status == CW_OVERLOADED && self->options.batch)
            self->window = (self->window + 1) / 2;
        node_order_avoid (self->client, job->link, job->message, now_ms);
        next = s_plan (self, job, in_doubt, slow, now_ms);
    }
    s_end_try (self, &lane->flying, next, job);
    return next == &self->ended;
}

/*  Reads one message of a link. If that ends a job, `outcome` gets the reply. */
static void s_receive (dispatcher_t *self, size_t index, dispatch_outcome_t *outcome)
{
    link_t *link = &self->client->links[index];
    cw_traffic_t *traffic = &self->client->traffic;
    bytes_t reply;
    write_reply_t head; /* has all fields that replies share */
    int got = zmtp_receive (link->zmtp, &reply);
    self->lanes[index].readable = got != 0;
    if (got <= 0 || codec_decode (&write_reply_schema, reply, &head, NULL)) {
        traffic->refused += got != 0;
        return;
    }
    dispatch_t *job = s_find (&self->lanes[index], head.id);
    if (job && s_answered (self, job, &head, reply))
        *outcome = (dispatch_outcome_t){.reply = reply, .context = head.context};
    else if (!job && !greeting_take (link, reply))
        link_take_other (link, reply, &traffic->late, &traffic->refused);
    codec_clear (&write_reply_schema, &head);
}

/* ---- time-outs and connections ---- */

/*  When a try times out. While replies to earlier tries arrive, it only waits in line. */
static uint64_t s_expiry (const dispatcher_t *self, const dispatch_t *job, bool flying)
{
    const lane_t *lane = &self->lanes[job->link];
    if (self->stopped)
        return flying && job->write ? job->until_ms : 0;
    uint64_t until_ms = job->until_ms;
    if (lane->number == 0 && self->client->given > 1)
        until_ms = MIN (until_ms,
                        job->began_ms + (job->repeats ? CALL_CONNECT_AGAIN_MS : CALL_CONNECT_MS));
    else if (lane->heard_sent_ms < until_ms)
        until_ms = MAX (until_ms, lane->heard_ms + job->try_ms);
    return MIN (until_ms, s_deadline (self, job));
}

/*  Gives up the tries in one of a link's queues that have timed out; with `lost`, all of them. */
static void s_expire (dispatcher_t *self, lane_t *lane, queue_t *queue, bool lost)
{
    bool flying = queue == &lane->flying;
    for (dispatch_t *job = TAILQ_FIRST (queue), *after; job; job = after) {
        after = TAILQ_NEXT (job, queue);
        uint64_t expiry_ms = lost ? 0 : s_expiry (self, job, flying);
        if (expiry_ms > self->pass_ms) {
            self->expiry_ms = MIN (self->expiry_ms, expiry_ms);
            continue;
        }
        ticket_cache_free (self->client); /* an add with a dead node's ticket would be `unknown` */
        bool silent = lane->number != 0 && !lost;
        if (silent)
            self->client->links[job->link].silent = lane->number;
        if (lane->number != 0 && job->status == CW_NO_NODE)
            job->status = CW_TIMEOUT;
        node_order_avoid (self->client, job->link, silent ? "no answer" : "no connection",
                          self->pass_ms);
        s_end_try (self, queue, s_plan (self, job, flying && job->write, silent, self->pass_ms),
                   job);
    }
}

/*  Advances a link's connection, and sends the tries that it holds. */
static void s_tend (dispatcher_t *self, lane_t *lane, link_t *link)
{
    if (lane->number != link_number (link)) {
        /* The same number of tries could break the next connection too. */
        if (self->options.batch && lane->flying_count > 0)
            self->window = (lane->flying_count + 1) / 2;
        ticket_cache_free (self->client);
        s_expire (self, lane, &lane->flying, true);
    }
    bool wanted = self->options.connections || !TAILQ_EMPTY (&lane->held) ||
                  link_pollfd (link).fd >= 0 ||
                  (self->client->gateway && self->client->learn_ms == 0);
    lane->number = wanted && link_connected (link) ? link_number (link) : 0;
    if (wanted && !detour_tend (self->client, link, lane->flying_count > 0, self->pass_ms) &&
        self->pending > 0)
        self->look_ms = MIN (self->look_ms, self->pass_ms + CONNECT_LOOK_MS);
    for (dispatch_t *job; (job = TAILQ_FIRST (&lane->held));) {
        uint64_t now_ms = clock_now_ms ();
        if (now_ms >= s_deadline (self, job) || !s_send (self, job, s_prepare (self, job), now_ms))
            break;
    }
    if (lane->readable || lane->number != link_number (link))
        self->look_ms = 0;
}

static void s_end_pass (dispatcher_t *self)
{
    bool due = self->pass_ms >= self->expiry_ms;
    self->look_ms = UINT64_MAX;
    if (due)
        self->expiry_ms = UINT64_MAX;
    for (size_t i = 0; i < self->client->given; i++) {
        lane_t *lane = &self->lanes[i];
        s_tend (self, lane, &self->client->links[i]);
        s_expire (self, lane, &lane->held, false);
        if (due)
            s_expire (self, lane, &lane->flying, false);
    }
    if (self->pass_ms >= self->resume_ms || self->stopped) {
        TAILQ_CONCAT (&self->ready, &self->paused, queue);
        self->resume_ms = UINT64_MAX;
        self->pause_ms = MIN (2 * self->pause_ms, PAUSE_MS_MOST);
    }
}

/* ---- the loop ---- */

static void s_conclude (dispatcher_t *self, dispatch_t *job, dispatch_outcome_t *outcome)
{
    bool good = job->status == CW_OK || job->status == CW_NOT_FOUND;
    outcome->status = dispatch_conclude (job, self->client, self->nodes, self->message);
    outcome->message = good ? "" : self->message;
    outcome->decoded = good && self->prepared.call.schema ? &self->prepared : NULL;
    TAILQ_REMOVE (&self->ended, job, queue);
    self->pending--;
}

/*  A message is read only while no job has ended, so its job is the first to be returned. */
dispatch_t *dispatcher_next (dispatcher_t *self, dispatch_outcome_t *outcome)
{
    *outcome = (dispatch_outcome_t){0};
    while (!outcome->reply.data) {
        s_dispatch (self);
        if (!TAILQ_EMPTY (&self->ended))
            break;
        if (self->visited > self->client->given)
            return NULL;
        lane_t *lane = &self->lanes[self->visited];
        if (self->visited < self->client->given && lane->readable && lane->reads-- > 0)
            s_receive (self, self->visited, outcome);
        else if (self->visited++ == self->client->given)
            s_end_pass (self);
    }
    dispatch_t *job = TAILQ_FIRST (&self->ended);
    s_conclude (self, job, outcome);
    return job;
}

size_t dispatcher_poll (const dispatcher_t *self, struct pollfd *items)
{
    for (size_t i = 0; i < self->client->given; i++)
        items[i] = link_pollfd (&self->client->links[i]);
    return self->client->given;
}

uint64_t dispatcher_due_ms (const dispatcher_t *self)
{
    if (self->visited <= self->client->given || !TAILQ_EMPTY (&self->ended))
        return 0;
    return MIN (self->look_ms, MIN (self->expiry_ms, self->resume_ms));
}

void dispatcher_wake (dispatcher_t *self, const struct pollfd *items)
{
    self->pass_ms = clock_now_ms ();
    self->visited = 0;
    for (size_t i = 0; i < self->client->given; i++) {
        lane_t *lane = &self->lanes[i];
        /* Before a time-out all links are read: this process may have stalled since its poll. */
        lane->readable |= items[i].revents != 0 || self->pass_ms >= self->expiry_ms;
        lane->reads = lane->flying_count + READ_COUNT;
        if (items[i].revents & POLLOUT)
            zmtp_process (self->client->links[i].zmtp);
    }
}

void dispatcher_wait (dispatcher_t *self, uint64_t until_us)
{
    uint64_t now_us = clock_now_us (), due_ms = dispatcher_due_ms (self);
    until_us = MIN (until_us, MIN (due_ms, UINT64_MAX / 1000) * 1000);
    uint64_t wait_us = until_us > now_us ? until_us - now_us : 0;
    const struct timespec wait = {.tv_sec = (time_t) (wait_us / 1000000),
                                  .tv_nsec = (long) (wait_us % 1000000) * 1000};
    ppoll (self->items, dispatcher_poll (self, self->items), &wait, NULL);
    dispatcher_wake (self, self->items);
}

void dispatcher_cork (dispatcher_t *self, bool corked)
{
    for (size_t i = 0; i < self->client->given; i++) {
        zmtp_cork (self->client->links[i].zmtp, corked);
        if (self->lanes[i].number != link_number (&self->client->links[i]))
            self->look_ms = 0;
    }
}

size_t dispatcher_pending (const dispatcher_t *self)
{
    return self->pending;
}

void dispatcher_stop (dispatcher_t *self)
{
    self->stopped = true;
    self->expiry_ms = 0;
}

/* ---- creation and destruction ---- */

dispatcher_t *dispatcher_new (cw_client_t *client, const dispatcher_options_t *options)
{
    dispatcher_t *self = memory_new (1, sizeof *self);
    call_begin (client);
    self->client = client;
    self->options = *options;
    self->nodes = client->given;
    self->window = options->batch ? BATCH_COUNT : SIZE_MAX;
    self->answer_bytes = ANSWER_BYTES;
    self->pause_ms = PAUSE_MS;
    self->expiry_ms = self->resume_ms = UINT64_MAX;
    self->look_ms = options->connections || client->gateway ? 0 : UINT64_MAX;
    buffer_init (&self->buffer, LIMIT_PEER_FRAME_BYTES);
    TAILQ_INIT (&self->ready);
    TAILQ_INIT (&self->paused);
    TAILQ_INIT (&self->ended);
    call_add_links (client, options->connections);
    self->visited = client->given + 1;
    self->items = memory_new (client->given, sizeof *self->items);
    self->lanes = memory_new (client->given, sizeof *self->lanes);
    for (size_t i = 0; i < client->given; i++) {
        lane_t *lane = &self->lanes[i];
        TAILQ_INIT (&lane->held);
        TAILQ_INIT (&lane->flying);
        zmtp_resume (client->links[i].zmtp); /* the node may have closed an idle connection */
        lane->number = link_number (&client->links[i]);
    }
    return self;
}

void dispatcher_destroy (dispatcher_t **self_p)
{
    dispatcher_t *self = *self_p;
    if (!self)
        return;
    assert (self->pending == 0);
    buffer_clear (&self->buffer);
    free (self->lanes);
    free (self->items);
    free (self);
    *self_p = NULL;
}
