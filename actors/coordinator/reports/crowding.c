/*  crowding.c - see crowding.h. */
#include "crowding.h"

#include <stdlib.h>

#include "core/machines.h"
#include "core/replication.h"
#include "core/voters.h"
#include "messages/memory.h"

/*  A member. */
typedef struct {
    size_t index;
    uint64_t machine;
    size_t first; /* The index of the first member on the same machine. */
    size_t rank;  /* How many members on the same machine come before this one. */
    /* The number of partitions that crowd the machine. Only the machine's first member has it. */
    uint64_t crowded;
} tenant_t;

/*  The caller frees the result. Former members have no machine. */
static tenant_t *s_tenants (const ring_t *ring, size_t *count)
{
    const member_t *members = ring_members (ring, count);
    tenant_t *tenants = memory_new (*count, sizeof *tenants);
    for (size_t i = 0; i < *count; i++) {
        uint64_t machine = members[i].state <= MEMBER_LEAVING ? machines_id (&members[i]) : 0;
        tenants[i] = (tenant_t){.index = i, .machine = machine, .first = i};
        for (size_t k = i; k-- > 0 && tenants[i].rank == 0;)
            if (tenants[k].machine == machine) {
                tenants[i].first = tenants[k].first;
                tenants[i].rank = tenants[k].rank + 1;
            }
    }
    return tenants;
}

/*  Returns the first member of a machine on which coshards have two slots that serve, or NULL. */
static tenant_t *s_find_coshards (const ring_t *ring, tenant_t *tenants, uint32_t partition)
{
    partition_view_t view = voters_view (ring, partition);
    coshards_t coshards = voters_coshards (&view);
    unsigned serving = 0;
    for (uint8_t slot = 0; slot < view.count; slot++) {
        serving |= (unsigned) row_serves (&view.rows[slot]) << slot;
        if (row_serves (&view.rows[slot]) && (coshards.below[slot] & serving))
            return &tenants[tenants[ring_member (ring, view.rows[slot].owner) - view.members]
                                .first];
    }
    return NULL;
}

/*  Returns the first member of a machine that has two of the region's slots, or NULL. */
static tenant_t *s_find_crowded (const ring_t *ring, tenant_t *tenants, uint32_t partition,
                                 uint32_t region)
{
    size_t known, firsts[LIMIT_N], count = 0;
    const member_t *members = ring_members (ring, &known);
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        const slot_t *row = ring_slot (ring, partition, slot);
        const member_t *owner = ring_member (ring, row_server (row));
        if (owner == NULL || row->region != region)
            continue;
        firsts[count] = tenants[owner - members].first;
        for (size_t i = 0; i < count; i++)
            if (firsts[i] == firsts[count])
                return &tenants[firsts[i]];
        count++;
    }
    return NULL;
}

machine_status_t crowding_survey (const ring_t *ring)
{
    member_list_t members;
    members.items = (member_t *) ring_members (ring, &members.count);
    const replication_t wanted = replication_of (ring);
    uint32_t regions[LIMIT_REGIONS];
    size_t regions_count = 0, count;
    for (const factor_t *one = wanted.regions; one < wanted.regions + wanted.count; one++)
        if (machines_count (&members, one->region).machines >= one->n)
            regions[regions_count++] = one->region;
    tenant_t *tenants = s_tenants (ring, &count), *worst = NULL;
    machine_status_t status = {0};
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++) {
        tenant_t *found = s_find_coshards (ring, tenants, partition);
        for (size_t i = 0; i < regions_count && found == NULL; i++)
            found = s_find_crowded (ring, tenants, partition, regions[i]);
        if (found == NULL)
            continue;
        status.crowded++;
        found->crowded++;
        worst = worst == NULL || found->crowded > worst->crowded ? found : worst;
    }
    GIVE (machine_status, &status, spread, machines_spread_time (&members) != 0);
    GIVE (machine_status, &status, crowded, status.crowded);
    if (worst != NULL)
        GIVE (machine_status, &status, most_crowded, machines_of (&members.items[worst->index]));
    free (tenants);
    return status;
}

void crowding_note_missing (const ring_t *ring, const settings_t *settings,
                            machine_status_t *status)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    const member_t *own = ring_member (ring, ring_self (ring));
    uint8_t missing = settings->shards;
    if (own == NULL || own->shard > 0 || own->state > MEMBER_UP)
        return;
    for (const member_t *one = members; one < members + count && missing > 0; one++)
        if (one->state <= MEMBER_LEAVING && one->shard < settings->shards &&
            machines_share_node (own, one))
            missing--;
    if (missing > 0)
        GIVE (machine_status, status, missing_shards, missing);
    if (missing > 0 && settings->lacking_bytes > 0)
        GIVE (machine_status, status, lacking_bytes, settings->lacking_bytes);
}

static int s_by_rank (const void *a, const void *b)
{
    const tenant_t *one = a, *other = b;
    if (one->rank != other->rank)
        return one->rank < other->rank ? -1 : 1;
    return (one->first > other->first) - (one->first < other->first);
}

size_t *crowding_interleave (const ring_t *ring)
{
    size_t count;
    tenant_t *tenants = s_tenants (ring, &count);
    size_t *order = memory_new (count, sizeof *order);
    qsort (tenants, count, sizeof *tenants, s_by_rank);
    for (size_t i = 0; i < count; i++)
        order[i] = tenants[i].index;
    free (tenants);
    return order;
}
