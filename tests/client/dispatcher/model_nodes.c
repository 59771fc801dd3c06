/*  model_nodes.c - see model_nodes.h. */
#include "model_nodes.h"

#include <criterion/criterion.h>
#include <inttypes.h>
#include <string.h>

#include "client/process.h"
#include "messages/memory.h"
#include "messages/minmax.h"

typedef struct packet {
    struct packet *next;
    uint64_t at_ms;
    bytes_t frame;
} packet_t;

struct zmtp {
    node_t *node;
    uint64_t connection_id, again_ms, hang_up_ms;
    packet_t *replies; /* by time */
    bytes_t lent;
};

model_t model;

uint64_t clock_now_ms (void)
{
    return model.now_ms;
}

uint64_t clock_now_us (void)
{
    return 1000 * model.now_ms;
}

uint64_t model_random (uint64_t bound)
{
    return rng_next (&model.rng) % bound;
}

zmtp_t *zmtp_new (const char *endpoint, const cw_certificate_t *own, const uint8_t *node)
{
    (void) own;
    (void) node;
    zmtp_t *self = memory_new (1, sizeof *self);
    self->node = &model.nodes[endpoint[strlen ("tcp://")] - 'a'];
    return self;
}

static void s_pop (zmtp_t *self)
{
    packet_t *packet = self->replies;
    bytes_clear (&self->lent);
    self->lent = packet->frame;
    self->replies = packet->next;
    free (packet);
}

static void s_close (zmtp_t *self)
{
    while (self->replies)
        s_pop (self);
    self->connection_id = self->hang_up_ms = 0;
    self->again_ms = model.now_ms + 10;
}

void zmtp_destroy (zmtp_t **self_p)
{
    if (!*self_p)
        return;
    s_close (*self_p);
    bytes_clear (&(*self_p)->lent);
    free (*self_p);
    *self_p = NULL;
}

bool zmtp_ready (zmtp_t *self)
{
    if (self->connection_id == 0 && !self->node->dead && model.now_ms >= self->again_ms)
        self->connection_id = process_next_number ();
    return self->connection_id != 0;
}

uint64_t model_event_ms (const zmtp_t *self)
{
    if (!self)
        return UINT64_MAX;
    if (self->connection_id != 0 && self->node->dead)
        return 0;
    return MIN_OF (self->replies ? self->replies->at_ms : UINT64_MAX,
                   self->hang_up_ms ? self->hang_up_ms : UINT64_MAX);
}

int zmtp_receive (zmtp_t *self, bytes_t *body)
{
    if (model_event_ms (self) > model.now_ms)
        return 0;
    if (self->node->dead || !self->replies || self->replies->at_ms > model.now_ms) {
        s_close (self);
        return 0;
    }
    s_pop (self);
    *body = bytes_lend (self->lent);
    return 1;
}

/*  Each node's clock is far from the others'. */
static uint64_t s_node_clock (const node_t *node, uint64_t time_ms)
{
    return time_ms + (uint64_t) (node - model.nodes + 1) * 1000000;
}

static uint64_t s_ticket (const request_t *request)
{
    return bytes_read_number (request->ticket.data, request->ticket.size);
}

static bool s_is_void (const request_t *request)
{
    return s_ticket (request) > 0 && s_ticket (request) <= model.last_void;
}

static void s_post (zmtp_t *self, buffer_t *buffer, uint64_t at_ms)
{
    packet_t **place = &self->replies, *packet = memory_new (1, sizeof *packet);
    while (*place && (*place)->at_ms <= at_ms)
        place = &(*place)->next;
    *packet = (packet_t){*place, at_ms, buffer_take (buffer)};
    *place = packet;
}

/*  Answers `ping` or `status` as a member of a cluster of all nodes. */
static void s_reply_as_member (zmtp_t *self, const request_t *request)
{
    static const char *const endpoints[NODES] = {"tcp://a:7101", "tcp://b:7101", "tcp://c:7101"};
    member_status_t members[NODES] = {0};
    for (size_t i = 0; i < NODES; i++) {
        GIVE (member_status, &members[i], name, bytes_text (endpoints[i]));
        GIVE (member_status, &members[i], client, bytes_text (endpoints[i]));
        GIVE (member_status, &members[i], state, bytes_text ("up"));
    }
    status_reply_t reply = {0};
    GIVE (status_reply, &reply, status, bytes_text ("ok"));
    GIVE (status_reply, &reply, id, request->id);
    GIVE (status_reply, &reply, node, members[self->node - model.nodes].name);
    GIVE (status_reply, &reply, cluster_id, bytes_text ("1d"));
    if (bytes_equal (request->op, bytes_text ("status")))
        GIVE (status_reply, &reply, members, ((member_status_list_t){members, NODES}));
    buffer_t buffer;
    buffer_init (&buffer, 1024);
    cr_assert_eq (codec_encode (&status_reply_schema, &reply, &buffer), 0);
    s_post (self, &buffer, model.now_ms + 2);
}

static void s_reply (zmtp_t *self, const request_t *request, const char *status, uint64_t read_ms,
                     uint64_t at_ms)
{
    if (self->node->frozen)
        return;
    at_ms += self->node->lag_ms;
    write_reply_t reply = {0};
    GIVE (write_reply, &reply, status, bytes_text (status));
    GIVE (write_reply, &reply, id, request->id);
    GIVE (write_reply, &reply, context, request->key);
    GIVE (write_reply, &reply, clock, s_node_clock (self->node, read_ms));
    buffer_t buffer;
    buffer_init (&buffer, 1024);
    uint8_t ticket[8];
    bytes_write_number (ticket, ++model.last_ticket, sizeof ticket);
    add_reply_t added = {0};
    GIVE (add_reply, &added, status, reply.status);
    GIVE (add_reply, &added, id, reply.id);
    GIVE (add_reply, &added, clock, reply.clock);
    GIVE (add_reply, &added, count, 1);
    GIVE (add_reply, &added, ticket, bytes_view (ticket, sizeof ticket));
    if (HAS (request, request, amount) && (!strcmp (status, "ok") || s_is_void (request)))
        cr_assert_eq (codec_encode (&add_reply_schema, &added, &buffer), 0);
    else
        cr_assert_eq (codec_encode (&write_reply_schema, &reply, &buffer), 0);
    s_post (self, &buffer, at_ms);
}

static void s_serve (zmtp_t *self, const request_t *request)
{
    node_t *node = self->node;
    task_t *task = &model.tasks[bytes_read_number (request->key.data, 2)];
    bool puts = task->call.op == CW_PUT, write = puts || request->amount != 0;
    uint64_t id = bytes_read_number (request->id.data + 2, 8);
    if (id <= model.last_id || task->ends > 0 || write != HAS (request, request, until) ||
        (puts && memcmp (request->put_id.data, task->put_id, CW_PUT_ID_BYTES)))
        cr_assert_fail ("seed %" PRIu64 ": a try has a wrong id, until or put_id, or comes late",
                        model.seed);
    model.last_id = id;
    node->asked++;
    model.last = node;
    node->until_ms = request->until - s_node_clock (node, 0);
    act_t act = model_random (100) < node->percent ? (act_t) model_random (ACTS)
                                                   : node->acts[model.now_ms >= node->change_ms];
    uint64_t read_ms =
        model.now_ms + (act == RECEIVES_LATE ? LATE_MS : 1 + model_random (TRAVEL_MS));
    if (write && s_node_clock (node, read_ms) > request->until)
        act = SHEDS;
    if (node->work_ms > request->timeout)
        act = DOUBTS;
    if (s_is_void (request))
        act = REFUSES;
    if (write && act != REFUSES && act != SHEDS) {
        if (!puts && (!s_ticket (request) || (task->ticket && task->ticket != s_ticket (request))))
            cr_assert_fail ("seed %" PRIu64 ": an add can count twice", model.seed);
        task->ticket = s_ticket (request);
        task->stored_ms = MAX_OF (task->stored_ms, read_ms);
    }
    const char *status = act == REFUSES  ? "unavailable"
                         : act == SHEDS  ? "overloaded"
                         : act != DOUBTS ? "ok"
                         : write         ? "unknown"
                                         : "timeout";
    uint64_t at_ms = read_ms + (act == ANSWERS_LATE ? LATE_MS : 1 + node->work_ms);
    if (node->gap_ms > 0)
        at_ms = node->free_ms = MAX_OF (at_ms, node->free_ms + node->gap_ms);
    if (act == HANGS_UP && !self->hang_up_ms)
        self->hang_up_ms = read_ms;
    if (act != HANGS_UP && act != SWALLOWS)
        s_reply (self, request, status, read_ms, at_ms);
}

/*  A node that holds up all its requests does the same with a probe. */
static void s_serve_probe (zmtp_t *self, const request_t *request)
{
    act_t act = self->node->acts[model.now_ms >= self->node->change_ms];
    if (act != SWALLOWS && act != ANSWERS_LATE && act != RECEIVES_LATE)
        s_reply (self, request, act == REFUSES ? "unavailable" : "not_found", model.now_ms + 1,
                 model.now_ms + 2);
}

int zmtp_send (zmtp_t *self, bytes_t body)
{
    request_t request;
    if (self->connection_id != 0 && self->connection_id <= model.last_forgotten)
        return 0;
    if (self->connection_id == 0 || codec_decode (&request_schema, body, &request, NULL))
        cr_assert_fail ("seed %" PRIu64 ": a request is malformed, or has no connection",
                        model.seed);
    if (model.discovers && request.key.size == 0 && !self->node->frozen)
        s_reply_as_member (self, &request);
    else if (!self->node->dead && bytes_equal (request.op, bytes_text ("ping")))
        s_reply (self, &request, "ok", model.now_ms + 1, model.now_ms + 2);
    else if (!self->node->dead && bytes_equal (request.op, bytes_text ("ttl")))
        s_serve_probe (self, &request);
    else if (!self->node->dead && !bytes_equal (request.op, bytes_text ("status")))
        s_serve (self, &request);
    codec_clear (&request_schema, &request);
    return 0;
}

uint64_t zmtp_connection_id (const zmtp_t *self)
{
    return self->connection_id;
}

struct pollfd zmtp_pollfd (const zmtp_t *self)
{
    return (struct pollfd){.fd = self->connection_id ? 3 : -1, .events = POLLIN};
}

zmtp_status_t zmtp_status (const zmtp_t *self)
{
    return (zmtp_status_t){.stage = self->connection_id ? ZMTP_ADMITTED : ZMTP_UNCONNECTED,
                           .failure = self->node->dead ? "it is dead" : "",
                           .is_denied = self->node->denies};
}

void zmtp_process (zmtp_t *self)
{
    (void) self;
}

/*  It never connects, so it has no name and no queued bytes. */
channel_t *zmtp_channel (const zmtp_t *self)
{
    static channel_t *idle;
    (void) self;
    return idle ? idle : (idle = channel_new ("tcp://127.0.0.1:1"));
}

void zmtp_resume (zmtp_t *self)
{
    (void) self;
}
