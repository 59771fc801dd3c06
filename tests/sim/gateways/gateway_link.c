/*  gateway_link.c - see gateway_link.h. */
#include "gateway_link.h"

#include <stdlib.h>
#include <string.h>

#include "messages/bundle.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "right_cluster.h"
#include "simulator/network.h"
#include "simulator/sick_node.h"

/* Each kind of client has another length. The first byte is 0. */
constexpr uint64_t CONNECTION_BYTES = 9;
/* A longer cut breaks a connection, as in the client's channel.c. */
constexpr uint64_t DEAD_US = 5'000'000;
constexpr uint64_t RECONNECT_US = 40'000;  /* between two attempts to connect */
#define HANDSHAKE_FRAMES 4u                /* one after another */
#define BREAKS_ONE_IN 24u                  /* requests, with FAULT_IMPATIENT */
constexpr uint64_t BREAK_MAX_US = 100'000; /* after the request */

struct gateway_link {
    sim_gateway_t *gateway;
    LIST_ENTRY (gateway_link) link;
    const node_t *node; /* NULL: no node has the endpoint */
    uint64_t number;    /* 0: it has no socket */
    bool open, refused;
    uint64_t life;           /* of the node's process */
    uint64_t due_us;         /* the next attempt to connect, or the end of the handshake */
    uint64_t broken_us;      /* when the gateway finds the connection broken; UINT64_MAX: never */
    uint64_t up_us, down_us; /* when the last request and the last reply arrive */
    uint32_t asked;          /* requests without a reply */
    unsigned sent;           /* requests since gateway_link_take_count */
    queue_t replies;         /* by their times of arrival */
    letter_t *lent;
};

static void s_close (gateway_link_t *self)
{
    queue_clear (&self->replies);
    self->replies = (queue_t){0};
    self->number = self->asked = 0;
    self->open = false;
    self->due_us = self->gateway->sim->now_us + RECONNECT_US;
}

gateway_link_t *gateway_link_new (sim_gateway_t *gateway, const char *endpoint)
{
    gateway_link_t *self = memory_new (1, sizeof *self);
    self->gateway = gateway;
    LIST_INSERT_HEAD (&gateway->links, self, link);
    for (size_t i = 0; i < gateway->sim->hosts_count; i++)
        if (strcmp (endpoint, gateway->sim->nodes[i].settings.client) == 0)
            self->node = &gateway->sim->nodes[i];
    return self;
}

void gateway_link_destroy (gateway_link_t **self_p)
{
    gateway_link_t *self = *self_p;
    if (!self)
        return;
    s_close (self);
    letter_destroy (&self->lent);
    LIST_REMOVE (self, link);
    free (self);
    *self_p = NULL;
}

/* ---- the way ---- */

static void s_wake_at (const gateway_link_t *self, uint64_t at_us)
{
    const sim_gateway_t *gateway = self->gateway;
    sim_after (gateway->sim, at_us - gateway->sim->now_us,
               (action_t){.kind = ACTION_WORKLOAD,
                          .workload = gateway->all->workload,
                          .who = gateway->index,
                          .life = gateway->life});
}

static void s_break_after (gateway_link_t *self, uint64_t delay_us)
{
    uint64_t at_us = self->gateway->sim->now_us + delay_us;
    if (at_us < self->broken_us)
        s_wake_at (self, self->broken_us = at_us);
}

/*  Returns how much longer the way is cut, in either direction. */
static uint64_t s_cut_us (const gateway_link_t *self)
{
    const sim_t *sim = self->gateway->sim;
    size_t here = self->gateway->site->index, there = self->node->index;
    uint64_t until_us =
        MAX_OF (sim->links[here][there].dead_until_us, sim->links[there][here].dead_until_us);
    if (here == there || sim->healed || until_us < sim->now_us)
        return 0;
    return MIN_OF (until_us - sim->now_us, 2 * (uint64_t) DEAD_US); /* Some cuts have no end. */
}

/*  Returns the time for one frame. If it is over DEAD_US, the connection breaks. */
static uint64_t s_travel_us (gateway_link_t *self)
{
    sim_t *sim = self->gateway->sim;
    uint64_t travel_us = scenario_between (&sim->rng_network, 10, 300) + s_cut_us (self);
    if (network_is_remote (self->gateway->site, self->node))
        travel_us += sim->plan.remote_delay_us;
    if (!sim->healed && scenario_chance (&sim->rng_network, sim->plan.rate[FAULT_LOSS]))
        travel_us += NETWORK_RETRANSMIT_US;
    travel_us += sick_node_delay_us (sim, self->node);
    if (travel_us > DEAD_US)
        s_break_after (self, DEAD_US);
    return travel_us;
}

/* ---- the gateway's end ---- */

static bool s_is_broken (const gateway_link_t *self)
{
    if (self->number == 0)
        return false;
    bool died = !self->node->up || self->node->life != self->life;
    return self->gateway->ends || self->gateway->sim->now_us >= self->broken_us ||
           (died && self->replies.count == 0 && s_cut_us (self) == 0);
}

static void s_connect (gateway_link_t *self)
{
    sim_t *sim = self->gateway->sim;
    bool cut = self->node != NULL && s_cut_us (self) > 0;
    self->refused = self->node == NULL || (!self->node->up && !cut);
    self->due_us = sim->now_us + RECONNECT_US;
    if (self->refused || cut)
        return;
    self->number = ++self->gateway->all->serial;
    self->life = self->node->life;
    self->broken_us = UINT64_MAX;
    self->up_us = self->down_us = 0;
    self->due_us = MAX_OF (sim->now_us, self->node->paused_until_us);
    for (unsigned i = 0; i < HANDSHAKE_FRAMES; i++)
        self->due_us += s_travel_us (self);
    s_wake_at (self, self->due_us);
}

bool gateway_link_open (gateway_link_t *self)
{
    if (!self->open && s_is_broken (self))
        s_close (self);
    if (self->open || self->gateway->ends || self->gateway->sim->now_us < self->due_us)
        return self->open;
    self->open = self->number != 0;
    if (!self->open)
        s_connect (self);
    return self->open;
}

uint64_t gateway_link_number (const gateway_link_t *self)
{
    return self->open ? self->number : 0;
}

bool gateway_link_has_socket (const gateway_link_t *self)
{
    return self->number != 0;
}

bool gateway_link_is_refused (const gateway_link_t *self)
{
    return self->refused;
}

bool gateway_link_is_readable (const gateway_link_t *self)
{
    return s_is_broken (self) ||
           (self->replies.count > 0 && self->replies.items[0].at_us <= self->gateway->sim->now_us);
}

static void s_send_request (gateway_link_t *self, bytes_t frame)
{
    sim_t *sim = self->gateway->sim;
    uint8_t connection[CONNECTION_BYTES] = {0};
    bytes_write_number (connection + 1, self->number, sizeof self->number);
    letter_t *letter = letter_new (ROLE_COORDINATOR);
    letter->client = bytes_copy (connection, sizeof connection);
    letter->frame = bytes_copy (frame.data, frame.size);
    right_cluster_sent (self->gateway, self->node, frame);
    letter->asked = self->asked++;
    self->sent++;
    trace_bytes (&sim->trace, sim->now_us, frame, "gateway%u sends a request to node%zu",
                 self->gateway->index + 1, self->node->index + 1);
    sim_after (sim, self->up_us - sim->now_us,
               (action_t){.kind = ACTION_ARRIVE,
                          .who = (uint32_t) self->node->index,
                          .life = self->life,
                          .letter = letter});
}

void gateway_link_send (gateway_link_t *self, bytes_t message)
{
    sim_t *sim = self->gateway->sim;
    if (self->gateway->ends)
        return;
    uint64_t at_us = sim->now_us + s_travel_us (self);
    self->up_us = MAX_OF (self->up_us, at_us);
    if (sim->plan.uplink_bytes > 0)
        self->up_us += message.size * 1000000 / sim->plan.uplink_bytes;
    if (self->up_us >= self->broken_us)
        return;
    if (!bundle_is_bundle (message))
        s_send_request (self, message);
    else
        for (size_t offset = 0; offset < message.size;)
            s_send_request (self, bundle_next (message, &offset));
    if (sim->plan.on[FAULT_IMPATIENT] && !sim->healed &&
        rng_below (&sim->rng_network, BREAKS_ONE_IN) == 0) {
        sim->score.faults[FAULT_IMPATIENT]++;
        s_break_after (self, scenario_magnitude (&sim->rng_network, 200, BREAK_MAX_US));
    }
}

bool gateway_link_receive (gateway_link_t *self, bytes_t *reply)
{
    action_t arrival;
    letter_destroy (&self->lent);
    if (s_is_broken (self))
        s_close (self);
    if (!gateway_link_is_readable (self) || !queue_pop (&self->replies, &arrival))
        return false;
    self->lent = arrival.letter;
    *reply = bytes_lend (self->lent->frame);
    return true;
}

unsigned gateway_link_take_count (sim_gateway_t *gateway, const node_t *node)
{
    unsigned count = 0;
    for (gateway_link_t *one = LIST_FIRST (&gateway->links); one; one = LIST_NEXT (one, link))
        if (one->node == node) {
            count += one->sent;
            one->sent = 0;
        }
    return count;
}

/* ---- the node's end ---- */

bool gateway_link_has (bytes_t connection)
{
    return connection.size == CONNECTION_BYTES;
}

static gateway_link_t *s_find (const gateways_t *all, uint64_t number)
{
    for (uint32_t i = 0; i < all->count; i++)
        for (gateway_link_t *one = LIST_FIRST (&all->items[i].links); one != NULL;
             one = LIST_NEXT (one, link))
            if (one->number == number)
                return one;
    return NULL;
}

void gateway_link_answer (sim_t *sim, const gateways_t *all, bytes_t connection, bytes_t frame)
{
    gateway_link_t *self = s_find (all, bytes_read_number (connection.data + 1, sizeof (uint64_t)));
    error_reply_t head;
    if (self == NULL || codec_decode (&error_reply_schema, frame, &head, NULL) != 0)
        return;
    trace_bytes (&sim->trace, sim->now_us, frame, "node%zu answers gateway%u: %.*s%s",
                 self->node->index + 1, self->gateway->index + 1, (int) head.status.size,
                 (const char *) head.status.data, head.late ? ", late" : "");
    codec_clear (&error_reply_schema, &head);
    self->asked--;
    uint64_t at_us = sim->now_us + s_travel_us (self);
    self->down_us = MAX_OF (self->down_us, at_us);
    if (sim->plan.downlink_bytes > 0)
        self->down_us += frame.size * 1000000 / sim->plan.downlink_bytes;
    letter_t *letter = letter_new (ROLE_COORDINATOR);
    letter->frame = bytes_copy (frame.data, frame.size);
    queue_push (&self->replies, (action_t){.at_us = self->down_us, .letter = letter});
    s_wake_at (self, self->down_us);
}
