/*  availability.c - see availability.h. */
#include "availability.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "vote_rule.h"

/*  The requests that a member can serve. */
typedef struct {
    bool reads;     /* it is reachable */
    bool writes;    /* it is reachable, and has room on its disk */
    bool stands_in; /* it takes writes and hints */
    bool reads_as_fallback;
    bool machine_stands_in; /* a member on its ring_machine stands in */
    bool unit_stands_in;    /* a member of its ring_unit stands in */
} ability_t;

/*  The number of possible fallbacks. The shards of a node count once. */
typedef struct {
    size_t reads;
    size_t writes;
    size_t machines; /* of the fallbacks for writes; 0 unless the cluster spreads its replicas */
} stand_ins_t;

/*  Sets `machine_stands_in`, and returns the number of such machines. */
static size_t s_cover (const ring_t *ring, ability_t *abilities)
{
    size_t count, covered = 0;
    const member_t *members = ring_members (ring, &count);
    uint64_t *machines = memory_new (count, sizeof *machines);
    for (size_t i = 0; i < count; i++)
        machines[i] = ring_machine (ring, members[i].node);
    for (size_t i = 0; i < count; i++) {
        if (machines[i] == 0 || !abilities[i].stands_in || abilities[i].machine_stands_in)
            continue;
        covered++;
        for (size_t k = 0; k < count; k++)
            abilities[k].machine_stands_in |= machines[k] == machines[i];
    }
    free (machines);
    return covered;
}

/*  Sets `unit_stands_in`, and counts the units that can be fallbacks. */
static stand_ins_t s_count_units (const ring_t *ring, ability_t *abilities)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    uint64_t *readers = memory_new (2 * count + 1, sizeof *readers), *writers = readers + count;
    for (size_t i = 0; i < count; i++) {
        readers[i] = abilities[i].reads_as_fallback ? ring_unit (ring, members[i].node) : 0;
        writers[i] = abilities[i].stands_in ? readers[i] : 0;
    }
    for (size_t i = 0; i < count; i++) {
        uint64_t unit = ring_unit (ring, members[i].node);
        abilities[i].unit_stands_in = abilities[i].stands_in;
        for (size_t k = 0; k < count && !abilities[i].unit_stands_in; k++)
            abilities[i].unit_stands_in = writers[k] == unit;
    }
    stand_ins_t stand_ins = {.reads = machines_count_ids (readers, count),
                             .writes = machines_count_ids (writers, count)};
    free (readers);
    return stand_ins;
}

/*  The ability of each member, in the ring's order; the caller frees the array. */
static ability_t *s_abilities (const ring_t *ring, uint8_t refuses, availability_counts_fn *counts,
                               const void *argument, stand_ins_t *stand_ins)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    ability_t *abilities = memory_new (count, sizeof *abilities);
    for (size_t i = 0; i < count; i++) {
        uint64_t node = members[i].node;
        uint8_t lacks = node == ring_self (ring) ? refuses : ring_refuses (ring, node);
        ability_t *ability = &abilities[i];
        ability->reads = members[i].state <= MEMBER_LEAVING && ring_reachable (ring, node) &&
                         (counts == NULL || counts (argument, node));
        ability->writes = ability->reads && !(lacks & REFUSES_WRITES);
        ability->reads_as_fallback = ability->reads && members[i].state <= MEMBER_UP &&
                                     !machines_is_unchecked_shard (&members[i], lacks) &&
                                     region_id (members[i].region) == ring_local_region (ring, 0);
        ability->stands_in =
            ability->writes && ability->reads_as_fallback && !(lacks & REFUSES_HINTS);
    }
    *stand_ins = s_count_units (ring, abilities);
    stand_ins->machines = s_cover (ring, abilities);
    return abilities;
}

static void s_min (uint64_t *min, uint64_t value)
{
    *min = MIN_OF (value, *min);
}

/*  Adds one partition to the totals. */
static void s_look (const ring_t *ring, uint32_t partition, const ability_t *abilities,
                    stand_ins_t stand_ins, quorum_rule_t rule, availability_t *availability)
{
    uint8_t r = rule.r, w = rule.w;
    size_t count, filled = 0, owning = 0;
    unsigned readers = 0, writers = 0, assistants = 0; /* a bit for each slot */
    const member_t *members = ring_members (ring, &count);
    for (uint8_t i = 0; i < ring_identity (ring)->n; i++) {
        const slot_t *slot = ring_slot (ring, partition, i);
        const member_t *owner = rule.slots >> i & 1 ? ring_member (ring, slot->owner) : NULL;
        if (owner == NULL)
            continue;
        const ability_t *ability = &abilities[owner - members];
        filled++;
        readers |= (unsigned) (ability->reads && slot->phase == SLOT_READY) << i;
        owning += ability->writes;
        /* An owner is no fallback for its own partition. */
        writers |= (unsigned) (ability->writes && !ability->unit_stands_in) << i;
        assistants |= (unsigned) ability->reads_as_fallback << i;
        stand_ins.machines += ability->writes && !ability->machine_stands_in;
    }
    partition_view_t view = voters_view (ring, partition);
    coshards_t coshards = voters_coshards (&view);
    size_t reading = machines_count_slots (&coshards, readers);
    size_t writing = stand_ins.writes + machines_count_slots (&coshards, writers);
    stand_ins.reads -= machines_count_slots (&coshards, assistants);
    if (filled > 0 && quorum_rule_counts_machines (ring, partition, rule.slots))
        writing = stand_ins.machines;
    availability->sloppy +=
        reading > 0 && reading < r && reading + stand_ins.reads >= r && filled >= r;
    availability->unreadable += reading < r;
    availability->unwritable += writing < w || filled < w; /* a slot is acknowledged once */
    availability->ownerless += owning == 0 && writing >= w && filled >= w;
    s_min (&availability->spare_reads, reading < r ? 0 : reading - r);
    s_min (&availability->spare_writes, writing < w || filled < w ? 0 : writing - w);
}

static uint16_t s_votes (const ring_t *ring, uint32_t partition, const ability_t *abilities)
{
    partition_view_t view = voters_view (ring, partition);
    unsigned slots = 0;
    for (uint8_t slot = 0; slot < view.count; slot++) {
        const member_t *owner = ring_member (ring, view.rows[slot].owner);
        if (owner != NULL && abilities[owner - view.members].writes &&
            (owner->node != ring_self (ring) || !ring_may_be_older (ring, partition)))
            slots |= 1u << slot;
    }
    return (uint16_t) slots;
}

static void s_look_at_votes (const ring_t *ring, uint32_t partition, const ability_t *abilities,
                             availability_t *availability)
{
    partition_view_t view = voters_view (ring, partition);
    vote_rule_t rule = vote_rule (&view, 0);
    unsigned able = s_votes (ring, partition, abilities);
    availability->undecidable += !vote_rule_decides (&rule, able);
    s_min (&availability->spare_votes, vote_rule_spare (&rule, able));
}

uint16_t *availability_votes (const ring_t *ring, uint8_t refuses, availability_counts_fn *counts,
                              const void *argument)
{
    stand_ins_t stand_ins;
    ability_t *abilities = s_abilities (ring, refuses, counts, argument, &stand_ins);
    uint16_t *votes = memory_new (ring_identity (ring)->partitions, sizeof *votes);
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++)
        votes[partition] = s_votes (ring, partition, abilities);
    free (abilities);
    return votes;
}

availability_t availability_compute (const ring_t *ring, const settings_t *settings,
                                     uint8_t refuses, availability_counts_fn *counts,
                                     const void *argument)
{
    if (ring == NULL)
        return (availability_t){.unreadable = settings->partitions,
                                .unwritable = settings->partitions,
                                .undecidable = settings->partitions};
    availability_t availability = {
        .spare_reads = UINT64_MAX, .spare_writes = UINT64_MAX, .spare_votes = UINT64_MAX};
    stand_ins_t stand_ins;
    ability_t *abilities = s_abilities (ring, refuses, counts, argument, &stand_ins);
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++) {
        s_look (ring, partition, abilities, stand_ins, quorum_rule (ring, settings, partition),
                &availability);
        s_look_at_votes (ring, partition, abilities, &availability);
    }
    free (abilities);
    return availability;
}
