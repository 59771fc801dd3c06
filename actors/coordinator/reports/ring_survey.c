/*  ring_survey.c - see ring_survey.h. */
#include "ring_survey.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "core/replication.h"
#include "crowding.h"
#include "margins.h"
#include "actors/coordinator/load/paths.h"
#include "messages/minmax.h"

/* ---- the slots ---- */

/*  Whether each slot that a member could hold is held, and each of ours answers reads. */
static bool s_slots_ready (const ring_t *ring)
{
    const identity_t *identity = ring_identity (ring);
    for (uint32_t partition = 0; partition < identity->partitions; partition++) {
        bool vacant = false;
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            const slot_t *row = ring_slot (ring, partition, slot);
            if (row_stage (row) != STAGE_OPEN || row->region != ring_region (ring))
                continue;
            vacant = vacant || row->owner == 0;
            if (row->owner == ring_self (ring) && row->phase != SLOT_READY)
                return false;
        }
        if (vacant && ring_fillable (ring, partition, ring_region (ring)))
            return false;
    }
    return true;
}

/*  Whether another region has a vacant slot. The ring is not settled then, perhaps until that
 *  region returns. */
static bool s_remote_is_vacant (const ring_t *ring)
{
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++)
        for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
            const slot_t *row = ring_slot (ring, partition, slot);
            if (row->owner == 0 && row_serves (row) &&
                row->region != ring_local_region (ring, partition))
                return true;
        }
    return false;
}

/*  The load of each member, in the members' order. The caller frees the result. */
static member_load_t *s_loads (const ring_t *ring, const member_t *members, size_t count)
{
    member_load_t *loads = memory_new (count, sizeof *loads);
    const identity_t *identity = ring_identity (ring);
    for (uint32_t partition = 0; partition < identity->partitions; partition++)
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            const slot_t *row = ring_slot (ring, partition, slot);
            const member_t *owner = ring_member (ring, row->owner);
            if (owner == NULL)
                continue;
            loads[owner - members].slots++;
            loads[owner - members].rebuilding += !slot_is_whole (row) && !row_changes (row);
        }
    return loads;
}

/*  This node's part in a slot's transfer or rebuild; NULL: none. */
static const char *s_phase (const ring_t *ring, const slot_t *row)
{
    if (row->owner == ring_self (ring) && !slot_is_whole (row))
        return "rebuild";
    if (row->owner == ring_self (ring) && !row_serves (row))
        return "close";
    if (row->pending == 0)
        return NULL;
    if (row->pending == ring_self (ring))
        return "stream";
    return row->owner == ring_self (ring) ? "dual" : NULL;
}

const slots_survey_t *ring_survey_slots (coordinator_t *self)
{
    const ring_t *ring = self->ring;
    slots_survey_t *survey = &self->survey.slots;
    if (survey->known)
        return survey;
    size_t count;
    const member_t *members = ring_members (ring, &count);
    *survey = (slots_survey_t){.known = true,
                               .ready = (ring_settled (ring) || s_remote_is_vacant (ring)) &&
                                        s_slots_ready (ring),
                               .steps = replication_steps (ring),
                               .machines = crowding_survey (ring),
                               .loads = s_loads (ring, members, count)};
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++)
        for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
            const slot_t *row = ring_slot (ring, partition, slot);
            const char *phase = s_phase (ring, row);
            survey->moves += row->pending != 0;
            if (phase == NULL)
                continue;
            survey->busy = memory_grow (survey->busy, survey->busy_count, sizeof *survey->busy);
            survey->busy[survey->busy_count++] =
                (busy_slot_t){{.partition = partition, .slot = slot}, phase};
        }
    return survey;
}

/* ---- the service ---- */

static uint8_t s_refuses (const coordinator_t *self, uint64_t node)
{
    bool own = node == ring_self (self->ring);
    return own ? ring_refused (&self->store_stats) : ring_refuses (self->ring, node);
}

/*  All that the survey of the service asks about a member, besides its row. */
static bytes_t s_abilities (const coordinator_t *self)
{
    size_t count;
    const member_t *members = ring_members (self->ring, &count);
    uint8_t *abilities = memory_new (count + 1, 1);
    for (size_t i = 0; i < count; i++) {
        uint64_t node = members[i].node;
        if (members[i].state > MEMBER_LEAVING)
            continue;
        uint8_t refuses = s_refuses (self, node);
        abilities[i] =
            (uint8_t) (ring_reachable (self->ring, node) | paths_serves (self, node) << 1 |
                       paths_is_spare (self, node) << 2 | ((refuses & REFUSES_WRITES) != 0) << 3 |
                       ((refuses & REFUSES_HINTS) != 0) << 4);
    }
    return bytes_own (abilities, count + 1);
}

static bool s_takes_writes (const coordinator_t *self, uint64_t node)
{
    return paths_serves (self, node) && !(s_refuses (self, node) & REFUSES_WRITES);
}

static region_survey_t s_count_slots (const coordinator_t *self, uint32_t id)
{
    const ring_t *ring = self->ring;
    region_survey_t region = {.id = id, .n = LIMIT_N, .complete = true};
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++) {
        uint32_t open = 0;
        for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
            const slot_t *row = ring_slot (ring, partition, slot);
            if (row->region != id || !row_serves (row))
                continue;
            region.blocks |= 1u << slot / LIMIT_REGION_REPLICAS;
            open += !row_changes (row);
            region.complete &= row_changes (row) ||
                               (row->phase == SLOT_READY && s_takes_writes (self, row->owner));
        }
        region.n = MIN_OF (open, region.n);
    }
    region.complete &= region.n > 0;
    return region;
}

static void s_clear_service (service_survey_t *self)
{
    bytes_clear (&self->abilities);
    free (self->regions);
    free (self->spare_zones.items);
    *self = (service_survey_t){0};
}

const service_survey_t *ring_survey_service (coordinator_t *self)
{
    service_survey_t *survey = &self->survey.service;
    bytes_t abilities = s_abilities (self);
    if (bytes_equal (abilities, survey->abilities)) {
        bytes_clear (&abilities);
        return survey;
    }
    s_clear_service (survey);
    survey->abilities = abilities;
    survey->availability = paths_availability (self);
    size_t count;
    const member_t *members = ring_members (self->ring, &count);
    for (size_t i = 0; i < count && ring_has_regions (self->ring); i++) {
        uint32_t id = region_id (members[i].region);
        if (margins_region (survey, id) != NULL)
            continue;
        survey->regions =
            memory_grow (survey->regions, survey->regions_count, sizeof *survey->regions);
        survey->regions[survey->regions_count++] = s_count_slots (self, id);
    }
    margins_survey (self, survey);
    return survey;
}

void ring_survey_clear (ring_survey_t *self)
{
    free (self->slots.loads);
    free (self->slots.busy);
    self->slots = (slots_survey_t){0};
    s_clear_service (&self->service);
}
