/*  stages.c - see stages.h. */
#include "stages.h"

#include "actors/coordinator/coordinator_state.h"
#include "core/hash.h"
#include "exemptions.h"
#include "simulator/names.h"
#include "slot_table.h"
#include "core/voters.h"

static const ring_t *s_ring (const node_t *self)
{
    return ((const coordinator_t *) self->actors[ROLE_COORDINATOR].core)->ring;
}

static uint32_t s_partition (const sim_t *sim, bytes_t key)
{
    return ring_partition (sim->plan.settings.partitions, hash_bytes (key));
}

static asked_t *s_follow (asked_t *self, uint32_t stages)
{
    if (self->stages != stages)
        *self = (asked_t){.stages = stages, .before = self->before | self->slots};
    return self;
}

static void s_check_rebuilt (sim_t *sim, node_t *self, const slot_rebuilt_t *rebuilt)
{
    uint32_t partition = rebuilt->id.partition;
    asked_t *asked = s_follow (&self->compared[partition], rebuilt->stages);
    const slot_t *rows = &self->view.slots[(size_t) partition * sim->plan.settings.n];
    const slot_t *own = &rows[rebuilt->id.slot];
    bool counts = own->version == rebuilt->version && own->phase == SLOT_REBUILD &&
                  own->pending == 0 && row_stages (rows, sim->plan.settings.n) == rebuilt->stages;
    for (uint8_t slot = 0; counts && slot < sim->plan.settings.n; slot++) {
        const node_t *owner = slot_table_node (sim, rows[slot].owner);
        if (((asked->before & ~asked->slots) >> slot & 1) && owner && owner != self &&
            owner->region == self->region && owner->standing == STANDING_IN &&
            rows[slot].phase == SLOT_READY)
            sim_fail (sim, "begins-again",
                      "node%zu has rebuilt partition %u, and has not compared slot %u since a "
                      "stage changed",
                      self->index + 1, partition, slot);
    }
    *asked = (asked_t){0};
}

void stages_sent (sim_t *sim, node_t *self, const message_t *message)
{
    if (sim->plan.first_n == 0 || sim->plan.settings.partitions > PLAN_PARTITIONS)
        return;
    if (message->type == MESSAGE_read && message->from.role == ROLE_COORDINATOR) {
        uint32_t partition = s_partition (sim, message->read.key);
        s_follow (&self->read[partition], ring_stages (s_ring (self), partition))->slots |=
            1u << message->read.slot;
    } else if (message->type == MESSAGE_branches && message->branches.rows.count > 0) {
        const branches_t *branches = &message->branches;
        uint32_t stages = row_stages (branches->rows.items, (uint8_t) branches->rows.count);
        s_follow (&self->compared[branches->id.partition], stages)->slots |= 1u
                                                                             << branches->id.slot;
    } else if (message->type == MESSAGE_slot_rebuilt)
        s_check_rebuilt (sim, self, &message->slot_rebuilt);
}

void stages_answered (sim_t *sim, uint32_t index, uint32_t acks)
{
    const call_t *attempt = &sim->history.attempts[index];
    node_t *self = &sim->nodes[attempt->node];
    if (sim->plan.first_n == 0 || !attempt->strict || attempt->client >= sim->plan.clients_count)
        return;
    char text[32];
    const ring_t *ring = s_ring (self);
    uint32_t partition = s_partition (sim, names_key (attempt->key, text, sizeof text));
    uint32_t slots[STAGE_COUNT] = {0};
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        const slot_t *row = ring_slot (ring, partition, slot);
        slots[row_stage (row)] += row->region == ring_local_region (ring, partition);
    }
    uint32_t need = slots[STAGE_OPEN] / 2 + 1 + slots[STAGE_OPENING];
    if (!history_is_write (attempt->op)) {
        need = (slots[STAGE_OPEN] + slots[STAGE_OPENING] + slots[STAGE_CLOSING] + 1) / 2;
        acks = (uint32_t) __builtin_popcount (
            s_follow (&self->read[partition], ring_stages (ring, partition))->slots);
    } else if (acks == 1)
        return; /* a sole slot may have stored it before the next was rebuilt (read_quorum.h) */
    if (acks < need)
        sim_fail (sim, "majority", "attempt %u, a strict %s, had %u slots, and needs %u", index + 1,
                  op_name (attempt->op), acks, need);
}

/*  Returns true if no disk is being rebuilt, and the members are still the founders. */
static bool s_is_steady (const sim_t *sim)
{
    bool lost = false;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        if (sim->nodes[i].standing != (i < sim->plan.first_count ? STANDING_IN : STANDING_OUT))
            return false;
        lost |= sim->nodes[i].lost;
    }
    return !exemptions_apply (sim, EXEMPT_LOST_COPY, lost);
}

void stages_written (sim_t *sim, const slot_t *row)
{
    const slot_t *rows = &sim->observed.now[(size_t) row->partition * sim->plan.settings.n];
    if (!row_changes (row) || sim->plan.first_n == 0 || !s_is_steady (sim))
        return;
    for (uint8_t slot = 0; slot < sim->plan.settings.n; slot++)
        if (slot != row->slot && rows[slot].region == row->region && row_changes (&rows[slot]))
            sim_fail (sim, "one-step", "slots %u and %u of partition %u change at once", slot,
                      row->slot, row->partition);
}
