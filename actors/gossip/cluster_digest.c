/*  cluster_digest.c - the hashes of groups of slots; see cluster_state.h. */
#include "cluster_state.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "core/hash.h"

#define SLOT_BYTES 34u /* size of a row as it is hashed */

size_t cluster_state_groups (const cluster_state_t *self)
{
    return self->identity.partitions < LIMIT_GROUPS_COUNT ? self->identity.partitions
                                                          : LIMIT_GROUPS_COUNT;
}

size_t cluster_state_group (const cluster_state_t *self, uint32_t partition)
{
    return (size_t) ((uint64_t) partition * cluster_state_groups (self) /
                     self->identity.partitions);
}

static uint8_t *s_pack (uint8_t *data, uint64_t number, unsigned bytes)
{
    bytes_write_number (data, number, bytes);
    return data + bytes;
}

static uint64_t s_hash_group (const cluster_state_t *self, size_t group)
{
    size_t share = self->identity.partitions / cluster_state_groups (self) * self->identity.n;
    uint8_t *data = memory_new (share, SLOT_BYTES);
    uint8_t *end = data;
    for (size_t i = group * share; i < (group + 1) * share; i++) {
        const slot_t *row = &self->slots[i];
        if (row->version == 0)
            continue;
        end = s_pack (end, row->partition, 4);
        end = s_pack (end, row->slot, 1);
        end = s_pack (end, row->version, 8);
        end = s_pack (end, row->force, 4);
        end = s_pack (end, row->owner, 8);
        end = s_pack (end, row->pending, 8);
        end = s_pack (end, row->phase, 1);
    }
    uint64_t hash = hash_bytes (bytes_view (data, (size_t) (end - data)));
    free (data);
    return hash;
}

uint64_t cluster_state_group_hash (cluster_state_t *self, size_t group)
{
    if (self->stale[group])
        self->groups[group] = s_hash_group (self, group);
    self->stale[group] = false;
    return self->groups[group];
}
