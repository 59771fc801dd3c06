/*  rpc.c - see rpc.h. */
#include "rpc.h"

#include "reply.h"
#include "core/hash.h"
#include "cross_region.h"
#include "fence.h"
#include "actors/coordinator/load/pings.h"
#include "messages/minmax.h"

constexpr uint64_t FIRST_READ_US = 50'000;   /* the time-out of a peer that has not answered yet */
constexpr uint64_t FIRST_MINT_US = 100'000;  /* most mints are answered before they are flushed */
constexpr uint64_t FIRST_WRITE_US = 400'000; /* the first flush of a busy disk can take long */
constexpr uint64_t BYTES_A_US = 16;          /* bytes of a state for each microsecond more, ... */
constexpr uint64_t QUEUED_A_US = 128;        /* ... and bytes in progress before it */
#define EDITS_A_STEP 100u                    /* Each group of this many changes in a write ... */
constexpr uint64_t EDITS_STEP_US = 10'000;   /* ... adds this time to the write's time-outs. */
/* a scan takes longer than the requests from which time-outs are learned */
constexpr uint64_t SCAN_US = 50'000;
/* number of tries; after that, each time-out is twice as long as the one before */
#define BACKOFF_FROM 2u
#define BACKOFF_MAX 4u
#define TRIES_MAX 3u /* after so many time-outs, the operation no longer counts on the node */
/* if a tick is so late, this node was suspended: that says nothing about others */
constexpr uint64_t LAG_US = 100'000;
constexpr uint64_t LAG_GRACE_US = 20'000;
constexpr uint64_t LOADED_LOOK_US = 50'000; /* between two checks of a write at a loaded replica */
/* The age of a stamp lacks the time that it was on its way. */
constexpr uint64_t STAMP_SLACK_MS = 500;
constexpr uint64_t BACKLOG_US = 200'000; /* One pause explains no queue of this length. */

/*  While the replica here has a backlog, pings tell peer_health_order whether other owners have
 *  less. Hints can keep it that busy under a light load, when nothing else sends pings. */
static void s_watch_backlog (coordinator_t *self, const quorum_t *quorum)
{
    const peer_entry_t *own = peer_health_find (&self->peer_health, ring_self (self->ring));
    if (own == NULL)
        return;
    const rtt_t *rtt = &own->rtt[PEER_HEALTH_QUICK];
    if (rtt->mean_us < BACKLOG_US + rtt->deviation_us &&
        pings_delay_us (self, own->node, false) < BACKLOG_US)
        return;
    for (size_t i = 0; i < quorum->count; i++)
        if (quorum->items[i].result == RESULT_PENDING)
            pings_send (self, quorum->items[i].node, BACKLOG_US);
}

const char *rpc_advice (const operation_t *operation)
{
    if (operation->need <= 1 || operation->op == OP_KEYS || operation->handler->needs_majority)
        return "";
    return operation->op == OP_GET ? ", or with a smaller r" : ", or with a smaller w";
}

step_t rpc_open (coordinator_t *self, operation_t *operation)
{
    quorum_t *quorum = &operation->quorum;
    quorum_init (quorum, self->ring, operation->partition, operation->id);
    s_watch_backlog (self, quorum);
    uint64_t favourite = operation->op == OP_GET ? self->reads.peer : 0;
    peer_health_order (&self->peer_health, ring_self (self->ring), favourite, quorum,
                       operation->began_us);
    fence_open (self, operation);
    quorum_defer_coshards (quorum);
    /* Fallbacks are computed only if they are needed. */
    if (quorum_count (quorum, QUORUM_PENDING, true) >= operation->need)
        return STEP_CONTINUE;
    size_t able = quorum_available (quorum, self->ring, operation->strict);
    if (able >= operation->need)
        return STEP_CONTINUE;
    if (operation->each_region && quorum->parts_count > 0)
        return reply_failure (
            self, operation, STATUS_UNAVAILABLE,
            "a region has too few owners that are reachable and ready, and the request "
            "needs each; try again later, or with the quorum `local`");
    if (quorum->by_machine && !operation->strict)
        return reply_failure (
            self, operation, STATUS_UNAVAILABLE,
            "too few machines that hold this key, or could stand in, are reachable (%zu; "
            "the request needs %u), and the nodes of a machine count once; try again "
            "when more machines are up%s",
            able, operation->need, rpc_advice (operation));
    bool refused = quorum_count (quorum, QUORUM_RESULT (RESULT_REFUSED), true) > 0;
    return reply_failure (
        self, operation, STATUS_UNAVAILABLE,
        "too few nodes that hold this %s%s are reachable%s (%zu; the request needs %u); "
        "try again when more nodes are %s%s",
        operation->op == OP_KEYS ? "partition" : "key",
        operation->strict ? "" : ", or could stand in,", refused ? " and not being rebuilt" : "",
        able, operation->need, refused ? "ready" : "up", rpc_advice (operation));
}

/* ---- to the replicas ---- */

void rpc_send (coordinator_t *self, uint64_t node, message_t **message_p)
{
    uint64_t to = node == ring_self (self->ring) ? 0 : node;
    effects_send (EFFECTS (self), (address_t){.node = to, .role = ROLE_REPLICA}, message_p);
}

/*  The time-out of an acknowledgement after a flush. */
static uint64_t s_flush_timeout (const coordinator_t *self, uint64_t node)
{
    return peer_health_timeout (&self->peer_health, node, PEER_HEALTH_FLUSH, FIRST_WRITE_US);
}

/*  The time-out of an answer to such a message, if it is small. */
static uint64_t s_timeout (const coordinator_t *self, uint64_t node, const message_t *message)
{
    bool mint = message->type == MESSAGE_mint;
    if (message->type == MESSAGE_replicate || (mint && !message->mint.state_wanted))
        return s_flush_timeout (self, node);
    uint64_t timeout_us = peer_health_timeout (&self->peer_health, node, PEER_HEALTH_QUICK,
                                               mint ? FIRST_MINT_US : FIRST_READ_US);
    return message->type == MESSAGE_scan && timeout_us < SCAN_US ? SCAN_US : timeout_us;
}

/*  The bytes of values and states in a message. */
static uint64_t s_bytes (const message_t *message)
{
    if (message->type == MESSAGE_mint)
        return message->mint.value.size + message->mint.found.size;
    return message->type == MESSAGE_replicate ? message->replicate.state.size : 0;
}

/*  Likewise in its answer, as far as that is known. */
static uint64_t s_bytes_back (const operation_t *operation, const message_t *message)
{
    if (message->type == MESSAGE_mint && message->mint.state_wanted)
        return s_bytes (message);
    return message->type == MESSAGE_read ? operation->large_bytes : 0;
}

void rpc_expect (coordinator_t *self, operation_t *operation, uint64_t bytes)
{
    if (bytes < CROSS_REGION_LARGE_BYTES || operation->large_bytes > 0)
        return;
    operation->large_bytes = bytes;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *attempt = &operation->quorum.items[i];
        if (attempts_is_outstanding (attempt) && !attempt->ring_differs && attempt->digest == 0)
            cross_region_note (self, operation, attempt, bytes);
    }
}

/*  Returns the extra time that a replica gets for a write with many changes. It is capped, so that
 *  the client's time-out leaves room to try another replica. */
static uint64_t s_edits_us (const operation_t *operation)
{
    uint64_t steps = operation_writes (operation) ? operation->write.edits / EDITS_A_STEP : 0;
    uint64_t max_us = (operation->deadline_us - operation->began_us) / (TRIES_MAX + 2);
    return MIN_OF (steps * EDITS_STEP_US, max_us);
}

static void s_begin_try (coordinator_t *self, operation_t *operation, attempt_state_t *attempt,
                         const message_t *message)
{
    uint64_t timeout_us = s_timeout (self, attempt->node, message) + s_edits_us (operation) +
                          s_bytes (message) / BYTES_A_US + self->bytes / QUEUED_A_US;
    if (attempt->tries > BACKOFF_FROM) {
        unsigned more = attempt->tries - BACKOFF_FROM;
        timeout_us <<= more < BACKOFF_MAX ? more : BACKOFF_MAX;
    }
    attempts_on_try (attempt, operation->edition,
                     peer_health_suspects (&self->peer_health, attempt->node), self->now_us,
                     self->now_us + timeout_us);
    operation_wake (operation, attempt->due_us);
}

void rpc_ask_through (coordinator_t *self, operation_t *operation, attempt_state_t *attempt,
                      const message_t *message, uint64_t relay)
{
    s_begin_try (self, operation, attempt, message);
    attempts_on_sent (attempt, message->type, relay);
    cross_region_note (self, operation, attempt,
                       s_bytes (message) + s_bytes_back (operation, message));
}

/*  Returns the node in whose queues the attempt's last message waits first. */
static uint64_t s_first_hop (const attempt_state_t *attempt)
{
    return attempt->relay != 0 ? attempt->relay : attempt->node;
}

/*  Holds back the repeat of a message until a ping shows its loss. Returns true if it has. */
static bool s_withhold (coordinator_t *self, const operation_t *operation, attempt_state_t *attempt)
{
    uint64_t node = s_first_hop (attempt);
    if (attempt->carried_us == 0 ||
        (node != attempt->node && peer_health_suspects (&self->peer_health, node)))
        return false;
    if (!pings_confirm_loss (self, node, operation->id, attempt->carried_us)) {
        attempts_on_withheld (attempt, !attempt->queued && node == attempt->node);
        return true;
    }
    attempts_on_gone (attempt);
    /* A large message gets one more time-out: a relay may have just passed it on. */
    return attempt->queued;
}

/*  Returns true if the attempt only waits for the proof of a loss, and has it. */
static bool s_is_released (const coordinator_t *self, const operation_t *operation,
                           const attempt_state_t *attempt)
{
    return attempt->withheld && attempt->phase == ATTEMPT_AWAITS_REPLY &&
           pings_show_gone (self, attempt->node, operation->id, attempt->carried_us);
}

void rpc_release (const coordinator_t *self, operation_t *operation)
{
    for (size_t i = 0; i < operation->quorum.count; i++) {
        attempt_state_t *attempt = &operation->quorum.items[i];
        if (s_is_released (self, operation, attempt)) {
            attempts_on_deadline (attempt, self->now_us);
            operation_wake (operation, attempt->due_us);
        }
    }
}

void rpc_ask (coordinator_t *self, operation_t *operation, attempt_state_t *attempt,
              message_t **message_p)
{
    bool same = (attempt->sent_type == (*message_p)->type || attempt->flushing) &&
                attempt->edition == operation->edition;
    if (same && s_withhold (self, operation, attempt)) {
        s_begin_try (self, operation, attempt, *message_p);
        message_destroy (message_p);
        return;
    }
    rpc_ask_through (self, operation, attempt, *message_p, 0);
    rpc_send (self, attempt->node, message_p);
}

void rpc_wait (const coordinator_t *self, operation_t *operation, attempt_state_t *attempt)
{
    attempts_on_flush_wait (attempt, self->now_us,
                            self->now_us + s_flush_timeout (self, attempt->node));
    operation_wake (operation, attempt->due_us);
}

stamp_t rpc_stamp (const coordinator_t *self, const operation_t *operation, uint64_t node,
                   uint32_t *patience_ms)
{
    uint32_t age_ms;
    stamp_t stamp = ring_stamp (self->ring, node, self->now_us, &age_ms);
    if (patience_ms != NULL) {
        /* After a plain write's `until`, its client may have gone on at another node. */
        uint64_t end_us = operation->deadline_us;
        if (operation->handler->ends_at_until && operation->until_ms > 0 &&
            operation->until_ms < end_us / 1000)
            end_us = operation->until_ms * 1000;
        end_us = MAX_OF (end_us, operation->began_us);
        uint64_t patience = (end_us - operation->began_us) / 1000 + STAMP_SLACK_MS + age_ms;
        *patience_ms = (uint32_t) MIN_OF (patience, UINT32_MAX);
    }
    /* The stamp can be later than the start of the operation. Clocks run at the same speed, so the
     * time since the start is subtracted. */
    uint64_t since_ms = (self->now_us - operation->began_us + 999) / 1000;
    if (stamp.clock_ms < since_ms)
        return (stamp_t){0};
    stamp.clock_ms -= since_ms;
    return stamp;
}

void rpc_set_deadline (const coordinator_t *self, const operation_t *operation, uint64_t node,
                       uint64_t *until_ms, uint64_t *until_nonce)
{
    const peer_entry_t *peer = peer_health_find (&self->peer_health, node);
    if (peer == NULL || (peer->misses == 0 && peer->pings.open_us == 0 &&
                         peer->rtt[PEER_HEALTH_QUICK].mean_us < PEER_HEALTH_MARGIN_US))
        return;
    uint32_t patience_ms;
    stamp_t stamp = rpc_stamp (self, operation, node, &patience_ms);
    *until_nonce = stamp.nonce;
    *until_ms = stamp.nonce != 0 ? stamp.clock_ms + patience_ms : 0;
}

message_t *rpc_read (const coordinator_t *self, const operation_t *operation,
                     const attempt_state_t *attempt)
{
    message_t *message = message_new (MESSAGE_read);
    message->read.request = operation->id;
    message->read.slot = attempt->slot;
    message->read.hint = attempt->hint;
    message->read.key = bytes_copy (operation->key.data, operation->key.size);
    message->read.whole = operation->op == OP_GET; /* `inspect` tells slots apart */
    message->read.bulk = operation->get.whole;
    rpc_set_deadline (self, operation, attempt->node, &message->read.until_ms,
                      &message->read.until_nonce);
    if (!attempt->hint)
        fence_fill (self, operation, &message->read.versions);
    return message;
}

message_t *rpc_replicate (const coordinator_t *self, const operation_t *operation, uint64_t node,
                          uint8_t slot, bytes_t state)
{
    message_t *message = message_new (MESSAGE_replicate);
    replicate_t *replicate = &message->replicate;
    replicate->request = operation->id;
    replicate->slot = slot;
    replicate->stamp = rpc_stamp (self, operation, node, NULL);
    replicate->key = bytes_copy (operation->key.data, operation->key.size);
    replicate->state = bytes_share (state);
    return message;
}

void rpc_use_patch (const coordinator_t *self, attempt_state_t *attempt, bytes_t patch,
                    replicate_t *replicate)
{
    if (attempt->hint || attempt->mints > 0 || attempt->node == ring_self (self->ring))
        return;
    replicate->patched = hash_bytes (replicate->state);
    if (replicate->patched == 0)
        return;
    attempts_on_partial (attempt, true);
    bytes_clear (&replicate->state);
    replicate->state = bytes_share (patch);
}

bool rpc_counts_on (const coordinator_t *self, const attempt_state_t *attempt)
{
    return attempt->result == RESULT_PENDING && attempt->tries < TRIES_MAX &&
           !peer_health_suspects (&self->peer_health, attempt->node);
}

/* ---- from the replicas ---- */

attempt_state_t *rpc_find (coordinator_t *self, operation_t *operation, const message_t *message,
                           uint8_t slot)
{
    uint64_t node = message->from.node == 0 ? ring_self (self->ring) : message->from.node;
    attempt_state_t *attempt = quorum_find (&operation->quorum, slot, node);
    if (attempt == NULL)
        return NULL;
    bool to_write = message->type == MESSAGE_mint_reply || operation_is_minted (operation);
    answer_fit_t fit = attempts_on_answer (attempt, to_write, self->now_us);
    if (fit == ANSWER_MISFIT) {
        self->misfit_answers++;
        effects_log (EFFECTS (self), LEVEL_DEBUG,
                     "dropped an answer that fits no transition from phase %u (%llu so far)",
                     attempt->phase, (unsigned long long) self->misfit_answers);
    }
    return fit == ANSWER_TAKEN ? attempt : NULL;
}

void rpc_learn (coordinator_t *self, const attempt_state_t *attempt, peer_health_kind_t kind,
                const message_t *reply)
{
    peer_entry_t *peer = peer_health_find (&self->peer_health, attempt->node);
    if (peer != NULL && kind == PEER_HEALTH_FLUSH)
        peer->pings.stored_us = self->now_us;
    if (!attempt->bypassed || message_bypass_origin (reply) == 0)
        peer_health_answer (&self->peer_health, attempt->node, kind, attempt->took_us);
}

void rpc_hear (coordinator_t *self, uint64_t node, uint64_t request)
{
    peer_entry_t *peer = peer_health_heard (&self->peer_health, node);
    if (peer == NULL)
        return;
    cross_region_hear (&peer->link, request);
    pings_hear (&peer->pings, self->now_us);
}

/*  Returns the time until which a slow link explains a missing answer, or 0 for a near node. */
static uint64_t s_excused_us (const coordinator_t *self, const operation_t *operation,
                              const attempt_state_t *attempt)
{
    uint64_t distance_us = ring_distance_us (self->ring, attempt->node);
    if (!rtt_is_farther (distance_us, 0))
        return 0;
    if (attempt->queued && !peer_health_suspects (&self->peer_health, attempt->node))
        return operation->deadline_us;
    return attempt->sent_us + distance_us + PEER_HEALTH_MARGIN_US;
}

/*  Returns the time until which a write waits on, because its replica is working through the
 *  messages before it; or 0. A second home or a hint would add work where it is short already. */
static uint64_t s_queued_us (coordinator_t *self, const operation_t *operation,
                             const attempt_state_t *attempt)
{
    if (!operation_writes (operation) || operation->phase == PHASE_PROPOSE || attempt->relay != 0 ||
        attempt->late || attempt->carried_us == 0 ||
        self->operations_count > self->settings.in_flight_count)
        return 0;
    uint64_t until_us = pings_show_busy (self, attempt->node, attempt->carried_us);
    if (until_us <= self->now_us)
        return 0;
    pings_send (self, attempt->node, PEER_HEALTH_MARGIN_US / 2);
    uint64_t waited_us = self->now_us - attempt->sent_us;
    until_us = MIN_OF (until_us, self->now_us + waited_us / 2);
    return MIN_OF (until_us, operation->deadline_us);
}

void rpc_suspect (coordinator_t *self, uint64_t node)
{
    if (node == ring_self (self->ring))
        return;
    message_t *message = message_new (MESSAGE_suspect);
    message->suspect.node = node;
    effects_send_here (EFFECTS (self), ROLE_GOSSIP, &message);
}

bool rpc_time_out (coordinator_t *self, const operation_t *operation, attempt_state_t *attempt)
{
    if (!attempts_has_timer (attempt) || self->now_us < attempt->due_us)
        return false;
    /* the node answered: its rows may have been lost on their way to gossip */
    if (attempt->phase == ATTEMPT_AWAITS_RING) {
        attempts_on_reset (attempt);
        return false;
    }
    if (self->lag_us > LAG_US) { /* answers may be waiting in this node's queues */
        attempts_on_deadline (attempt, self->now_us + LAG_GRACE_US);
        return false;
    }
    uint64_t excused_us = s_excused_us (self, operation, attempt);
    if (excused_us <= self->now_us)
        excused_us = s_queued_us (self, operation, attempt);
    uint64_t half_us = (operation->began_us + operation->deadline_us) / 2;
    if (!operation->answered && excused_us > half_us)
        excused_us = half_us; /* another node needs time to stand in */
    uint64_t look_us = cross_region_wait_us (self, operation, attempt);
    if (look_us == 0 && cross_region_is_behind (self, operation, attempt)) {
        pings_send (self, attempt->node, PEER_HEALTH_MARGIN_US / 2);
        look_us = self->now_us + LOADED_LOOK_US;
    }
    excused_us = look_us > 0 ? look_us : excused_us;
    if (self->now_us < excused_us) {
        attempts_on_deadline (attempt, excused_us);
        return false;
    }
    bool released = s_is_released (self, operation, attempt);
    attempts_on_time_out (attempt, released);
    if (!released &&
        peer_health_miss (&self->peer_health, attempt->node, attempt->sent_us, self->now_us))
        rpc_suspect (self, attempt->node);
    return true;
}

void rpc_note_overdue (coordinator_t *self, operation_t *operation)
{
    for (size_t i = 0; i < operation->quorum.count; i++)
        rpc_time_out (self, operation, &operation->quorum.items[i]);
}
