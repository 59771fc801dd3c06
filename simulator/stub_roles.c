/*  stub_roles.c - see stub_roles.h. */
#include "stub_roles.h"

#include "messages/skim.h"
#include "service_times.h"
#include "sim_node.h"
#include "simulator/checkers/early_states.h"
#include "simulator/checkers/merkle_trees.h"

constexpr uint64_t BEAT_US = 1'000'000;
constexpr uint64_t PLENTY_BYTES = (uint64_t) 1 << 40;

static void s_send (sim_t *sim, node_t *self, role_id_t from, role_id_t to, message_t **message_p)
{
    (*message_p)->from = (address_t){.node = 0, .role = from};
    sim_node_post (sim, self, from, to, message_p);
}

/* ---- the syncer ---- */

static void s_begin_flush (sim_t *sim, node_t *self)
{
    uint64_t length = scenario_between (&sim->rng_nodes, 1, sim->plan.flush_us);
    length += service_times_flush_us (sim, self);
    if (self->slow_until_us > sim->now_us) {
        length += rng_below (&sim->rng_nodes, sim->plan.length_us[FAULT_SLOW_DISK]);
        sim->score.faults[FAULT_SLOW_DISK]++;
    }
    if (sim->plan.slow_disk_us > 0 && !sim->healed)
        length +=
            scenario_between (&sim->rng_nodes, sim->plan.slow_disk_us / 4, sim->plan.slow_disk_us);
    if (self->hung_until_us > sim->now_us)
        length += self->hung_until_us - sim->now_us;
    self->flushing = true;
    self->flush_again = false;
    self->flush_us = length;
    self->flush_sequence = store_sequence (self->store);
    memory_store_begin_flush (self->store);
    sim_after (
        sim, length,
        (action_t){.kind = ACTION_FLUSHED, .who = (uint32_t) self->index, .life = self->life});
}

/*  Returns false if the checkpoint has failed, which ends the node. */
static bool s_checkpoint (sim_t *sim, node_t *self, bool force)
{
    bool done;
    if (store_checkpoint (self->store, force, &done) == STORE_OK)
        return true;
    sim_node_kill (sim, self, FAULT_BROKEN_DISK);
    return false;
}

void stub_roles_flushed (sim_t *sim, node_t *self)
{
    self->flushing = false;
    if (memory_store_end_flush (self->store) != STORE_OK) {
        sim_node_kill (sim, self, FAULT_BROKEN_DISK);
        return;
    }
    early_states_forget (self, self->flush_sequence);
    if (rng_below (&sim->rng_nodes, 16) == 0 && !s_checkpoint (sim, self, true))
        return;
    message_t *message = message_new (MESSAGE_synced);
    message->synced.sequence = self->flush_sequence;
    message->synced.written = self->flush_written;
    message->synced.took_us = self->flush_us;
    s_send (sim, self, ROLE_SYNCER, ROLE_REPLICA, &message);
    if (self->flush_again)
        s_begin_flush (sim, self);
}

static void s_sync (sim_t *sim, node_t *self, const message_t *message)
{
    if (message->sync.sequence > store_sequence (self->store))
        sim_fail (sim, "contract", "node%zu wants commits on disk that it has not made",
                  self->index + 1);
    else if (self->flushing)
        self->flush_again = true;
    else
        s_begin_flush (sim, self);
}

/* ---- the monitor ---- */

static void s_notice (sim_t *sim, const node_t *self, const publish_t *notice)
{
    sim->score.notices++;
    const char *why = skim_check (notice->event, LIMIT_NESTING_DEPTH, LIMIT_REQUEST_ITEMS);
    if (why || notice->event.size == 0)
        sim_fail (sim, "contract", "node%zu publishes an event that is not MessagePack: %s",
                  self->index + 1, why ? why : "empty");
}

void stub_roles_host (sim_t *sim, node_t *self)
{
    const role_id_t to[] = {ROLE_COORDINATOR, ROLE_REPLICA};
    uint64_t scarce =
        sim->plan.full_stops_copies ? LIMIT_DISK_RESERVE_BYTES + LIMIT_DISK_COPIES_BYTES : 1000;
    for (size_t i = 0; i < sizeof to / sizeof to[0]; i++) {
        message_t *message = message_new (MESSAGE_host_stats);
        message->host_stats.rss = 1 << 24;
        message->host_stats.disk = 1 << 20;
        message->host_stats.disk_free =
            self->full_until_us > sim->now_us && !sim->healed ? scarce : PLENTY_BYTES;
        s_send (sim, self, ROLE_MONITOR, to[i], &message);
    }
}

/*  ---- both ---- */

void stub_roles_take (sim_t *sim, node_t *self, letter_t *letter)
{
    const message_t *message = letter->message;
    if (!message)
        return; /* a frame from another node: these actors bind no socket */
    if (letter->role == ROLE_SYNCER && message->type == MESSAGE_sync)
        s_sync (sim, self, message);
    else if (letter->role == ROLE_MONITOR && message->type == MESSAGE_publish)
        s_notice (sim, self, &message->publish);
    else if (letter->role == ROLE_MONITOR && message->type == MESSAGE_roots_reply)
        merkle_trees_judge (sim, self, &message->roots_reply);
}

void stub_roles_beat (sim_t *sim, node_t *self)
{
    stub_roles_host (sim, self);
    /* With durability `none`, only checkpoints reach the disk. */
    bool force =
        sim->plan.settings.durability == DURABILITY_NONE && rng_below (&sim->rng_nodes, 4) == 0;
    bool owed = store_owes_checkpoint (self->store) && self->hung_until_us <= sim->now_us;
    if ((force || owed) && !s_checkpoint (sim, self, force))
        return;
    sim_after (sim, scenario_between (&sim->rng_nodes, BEAT_US / 2, BEAT_US),
               (action_t){.kind = ACTION_BEAT, .who = (uint32_t) self->index, .life = self->life});
}
