/*  background.c - see background.h. */
#include "background.h"

#include <string.h>

#include "actors/coordinator/reports/lag.h"
#include "actors/coordinator/load/paths.h"
#include "reply.h"

constexpr uint64_t TICK_US = 1'000'000;
/* The wait after the first ring, until peers have told of their clients. */
constexpr uint64_t NEWS_US = 1'500'000;
#define MANY_HINTS 100u    /* a second: anti-entropy waits for such a delivery */
#define SLICE_REPAIRS 256u /* a second */

void background_init (coordinator_t *self)
{
    throttle_init (&self->throttle);
    self->allowance.slices = self->throttle.slices;
    self->background_us = self->now_us + TICK_US;
}

static void s_tell (coordinator_t *self)
{
    static const role_id_t roles[] = {ROLE_HANDOFF, ROLE_ANTIENTROPY, ROLE_GOSSIP};
    for (size_t i = 0; i < sizeof roles / sizeof *roles; i++) {
        message_t *message = message_new (MESSAGE_allowance);
        message->allowance = self->allowance;
        message->allowance.rate = settings_share (&self->settings, self->settings.repair_bytes);
        message->allowance.backlog = self->paths.backlog_ticks > 0;
        message->allowance.yields = !self->allowance.anti_entropy_paused && self->delivers_backlog;
        message->allowance.anti_entropy_paused |= self->delivers_backlog;
        effects_send_here (EFFECTS (self), roles[i], &message);
    }
}

static void s_set_state (coordinator_t *self, const request_t *request)
{
    const struct {
        const char *work;
        bool *paused;
    } all[] = {{"hints", &self->allowance.hints_paused},
               {"anti_entropy", &self->allowance.anti_entropy_paused},
               {"transfers", &self->allowance.transfers_paused}};
    bool pause = bytes_equal (request->admin.state, bytes_text ("pause"));
    for (size_t i = 0; i < sizeof all / sizeof *all; i++)
        if (bytes_equal (request->admin.work, bytes_text (all[i].work)) ||
            bytes_equal (request->admin.work, bytes_text ("all")))
            *all[i].paused = pause;
    effects_log (EFFECTS (self), LEVEL_NOTICE, "an operator has %s background work: %.*s",
                 pause ? "paused" : "resumed", (int) request->admin.work.size,
                 (const char *) request->admin.work.data);
}

void background_set (coordinator_t *self, operation_t *operation, const request_t *request)
{
    if (HAS_ADMIN (request, work))
        s_set_state (self, request);
    if (HAS_ADMIN (request, rate)) {
        self->settings.repair_bytes = request->admin.rate;
        effects_log (EFFECTS (self), LEVEL_NOTICE,
                     "an operator has set repair/rate to %llu bytes a second",
                     (unsigned long long) request->admin.rate);
    }
    s_tell (self);
    error_reply_t done = {0}; /* nothing but the head that every reply has */
    REPLY (self, operation, error_reply, &done, STATUS_OK);
}

/*  Whether this node did no background work in the last second, for itself or for another one. */
static bool s_idle (const coordinator_t *self)
{
    return self->progress.exchanges == self->exchanges && self->progress.slots.count == 0 &&
           !self->progress.purges_busy &&
           self->store_stats.hints_delivered == self->last_stats.hints_delivered &&
           self->store_stats.background == self->last_stats.background;
}

/*  Whether clients may have waited for this coordinator or this replica in the last second. */
static bool s_has_foreground (const coordinator_t *self)
{
    if (self->ring == NULL || self->now_us < self->joined_us + NEWS_US)
        return true;
    return self->unanswered > 0 || !self->has_new_stats ||
           self->store_stats.served != self->last_stats.served;
}

/*  The quorum hides a returning node's busy disk from most coordinators. So hints get the fewest
 *  slices of any node that is under load. They have no limit if no such node has noticed any
 *  background work up to the last slice, or if this node needs their space. */
static uint32_t s_hint_slices (const coordinator_t *self, bool loaded)
{
    uint32_t slices = throttle_fewest (&self->throttle, loaded);
    bool urgent = self->store_stats.hints_full || self->store_stats.disk_low;
    return slices >= LIMIT_SLICES_COUNT - 1 || urgent ? 0 : slices;
}

/*  Starts the next second. Asks the replica for new store_stats, unless the node `rests`. */
static void s_next_second (coordinator_t *self, bool rests)
{
    self->exchanges = self->progress.exchanges;
    self->last_stats = self->store_stats;
    self->has_new_stats = false;
    if (rests && self->store_stats.hints == 0)
        return;
    message_t *message = message_new (MESSAGE_store_stats); /* of no operation */
    effects_send_here (EFFECTS (self), ROLE_REPLICA, &message);
}

void background_tick (coordinator_t *self)
{
    if (self->now_us < self->background_us)
        return;
    self->background_us += TICK_US;
    if (self->background_us <= self->now_us) /* the machine slept */
        self->background_us = self->now_us + TICK_US;
    bool idle = s_idle (self), loaded = self->throttle.arrived >= THROTTLE_LOAD_REQUESTS;
    if (s_has_foreground (self))
        throttle_arrived (&self->throttle);
    self->allowance.slices = throttle_tick (&self->throttle, idle);
    self->allowance.withheld = loaded ? throttle_withheld (&self->throttle, idle) : 0;
    self->allowance.hint_slices = s_hint_slices (self, loaded);
    if (self->has_new_stats)
        self->allowance.writes = self->store_stats.writes - self->last_stats.writes;
    /* Anti-entropy would find the keys of the hints, and send them a second time. */
    self->delivers_backlog =
        self->allowance.slices < LIMIT_SLICES_COUNT &&
        self->store_stats.hints_delivered >= self->last_stats.hints_delivered + MANY_HINTS;
    if (self->delivers_backlog)
        paths_note_backlog (self);
    s_next_second (self, idle && !loaded);
    s_tell (self);
    paths_tick (self);
    top_keys_tick (&self->top_keys);
}

void background_progress (coordinator_t *self, message_t *message)
{
    lag_follow_cleanup (self, &message->repair_progress);
    codec_clear (&repair_progress_schema, &self->progress);
    self->progress = message->repair_progress;
    memset (&message->repair_progress, 0, sizeof message->repair_progress);
}

void background_store_stats (coordinator_t *self, const store_stats_reply_t *stats)
{
    self->store_stats = *stats;
    self->store_stats_us = self->now_us;
    self->has_new_stats = true;
    lag_follow_hints (self);
}

/* ---- read repair ---- */

bool background_take_repair (coordinator_t *self, uint64_t node)
{
    uint64_t max = SLICE_REPAIRS * (uint64_t) self->allowance.slices; /* a second */
    uint64_t more = (self->now_us - self->repair_budget_us) * max / 1000000;
    if (more >= max || self->repair_budget + more > max) {
        self->repair_budget = max;
        self->repair_budget_us = self->now_us;
    } else if (more > 0) {
        self->repair_budget += more;
        self->repair_budget_us += more * 1000000 / max;
    }
    if (self->repair_budget == 0)
        return false;
    self->repair_budget--;
    peer_entry_t *peer = peer_health_entry (&self->peer_health, node);
    if (peer != NULL)
        peer->repaired++;
    return true;
}

void background_publish_repairs (coordinator_t *self)
{
    for (size_t i = 0; i < self->peer_health.count; i++) {
        peer_entry_t *peer = &self->peer_health.items[i];
        if (peer->repaired == 0)
            continue;
        repair_event_t event = {0};
        GIVE (repair_event, &event, node, bytes_text (self->settings.name));
        GIVE (repair_event, &event, time, self->wall_ms);
        GIVE (repair_event, &event, kind, bytes_text ("read"));
        GIVE (repair_event, &event, peer, reply_node_name (self, peer->node));
        GIVE (repair_event, &event, keys, peer->repaired);
        peer->repaired = 0;
        effects_publish (EFFECTS (self), "repair", &repair_event_schema, &event);
    }
}
