/*  replication.c - see replication.h. */
#include "replication.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

/*  Adds a region that is not listed yet. There must be room. */
static void s_add (replication_t *self, factor_t factor)
{
    uint8_t place = self->count++;
    for (; place > 0 && self->regions[place - 1].region > factor.region; place--)
        self->regions[place] = self->regions[place - 1];
    self->regions[place] = factor;
    self->n += factor.n;
}

replication_t replication_first (const identity_t *identity)
{
    replication_t self = {0};
    s_add (&self, (factor_t){.region = identity->first_region, .n = row_first_n (identity)});
    return self;
}

one_copy_t replication_one_copy (const replication_t *self, const identity_t *identity)
{
    if (self->time > 0 || self->n != 1 || identity->one_copy > ONE_COPY_CHOSEN)
        return ONE_COPY_CHOSEN;
    return identity->one_copy;
}

static int s_order (uint64_t one, uint64_t other)
{
    return (one > other) - (one < other);
}

int replication_compare (const replication_t *one, const replication_t *other)
{
    int order = one->time != other->time ? s_order (one->time, other->time) : one->n - other->n;
    for (uint8_t i = 0; i < LIMIT_REGIONS && order == 0; i++) {
        const factor_t *a = &one->regions[i], *b = &other->regions[i];
        order = a->region != b->region ? s_order (a->region, b->region) : a->n - b->n;
        order = order != 0 ? order : a->decides - b->decides;
    }
    return order;
}

void replication_merge (replication_t *self, const member_t *row)
{
    replication_t told = {.time = row->replicas_time};
    for (size_t i = 0; i < row->replicas.count && i < LIMIT_REGIONS; i++)
        s_add (&told, row->replicas.items[i]);
    if (replication_compare (&told, self) > 0)
        *self = told;
}

uint8_t replication_in (const replication_t *self, uint32_t region)
{
    for (uint8_t i = 0; i < self->count; i++)
        if (self->regions[i].region == region)
            return self->regions[i].n;
    return 0;
}

const factor_t *replication_deciding (const replication_t *self)
{
    for (uint8_t i = 0; i < self->count; i++)
        if (self->regions[i].decides)
            return &self->regions[i];
    return NULL;
}

/* ---- requests ---- */

static size_t s_times_named (const region_replicas_list_t *named, uint32_t region)
{
    size_t times = 0;
    for (size_t i = 0; i < named->count; i++)
        times += region_id (named->items[i].name) == region;
    return times;
}

/*  Whether a region would need the slot numbers of another, which has replicas or members. */
static bool s_is_too_wide (const replication_t *self, const member_list_t *members)
{
    bool several = self->count > 1, wide = false;
    for (size_t i = 0; i < members->count; i++)
        several |= members->items[i].state <= MEMBER_UP &&
                   region_id (members->items[i].region) != self->regions[0].region;
    for (uint8_t i = 0; i < self->count; i++)
        wide |= self->regions[i].n > LIMIT_REGION_REPLICAS;
    return several && wide;
}

const char *replication_change (replication_t *self, uint8_t n, const region_replicas_list_t *named,
                                const member_list_t *members)
{
    replication_t next = {.time = self->time};
    for (uint8_t i = 0; i < self->count; i++)
        if (s_times_named (named, self->regions[i].region) == 0)
            s_add (&next, (factor_t){.region = self->regions[i].region,
                                     .n = n > 0 ? n : self->regions[i].n});
    for (size_t i = 0; i < named->count; i++) {
        factor_t factor = {.region = region_id (named->items[i].name), .n = named->items[i].n};
        if (s_times_named (named, factor.region) > 1)
            return "a region is named twice";
        if (factor.n > 0 && next.count == LIMIT_REGIONS)
            return "at most 3 regions can have replicas";
        if (factor.n > 0)
            s_add (&next, factor);
    }
    if (next.count == 0)
        return "one region must keep replicas";
    if (s_is_too_wide (&next, members))
        return "with several regions, each can have at most 3 replicas";
    const factor_t *deciding = replication_deciding (self);
    for (uint8_t i = 0; i < next.count && deciding != NULL; i++)
        next.regions[i].decides = next.regions[i].region == deciding->region;
    *self = next;
    return NULL;
}

const char *replication_choose (replication_t *self, bytes_t deciding)
{
    if (deciding.size > 0 && replication_in (self, region_id (deciding)) == 0)
        return "the deciding region must have replicas";
    for (uint8_t i = 0; i < self->count && deciding.size > 0; i++)
        self->regions[i].decides = self->regions[i].region == region_id (deciding);
    return NULL;
}

/* ---- owners ---- */

uint64_t *replication_target (const replication_t *self, uint32_t partitions,
                              const member_list_t *members, claim_t *claims[LIMIT_REGIONS])
{
    uint64_t *target = memory_new ((size_t) partitions * self->n, sizeof *target);
    uint64_t *part = memory_new ((size_t) partitions * self->n, sizeof *part);
    member_list_t some = {.items = memory_new (members->count, sizeof *some.items)};
    for (size_t i = 0, offset = 0; i < self->count; offset += self->regions[i++].n) {
        uint8_t n = self->regions[i].n;
        some.count = 0;
        for (size_t k = 0; k < members->count; k++)
            if (region_id (members->items[k].region) == self->regions[i].region)
                some.items[some.count++] = members->items[k];
        if (claims[i] == NULL)
            claims[i] = claim_new (partitions, n);
        claim_follow (claims[i], &some, part);
        for (size_t p = 0; p < partitions; p++)
            memcpy (target + p * self->n + offset, part + p * n, n * sizeof *part);
    }
    free (some.items);
    free (part);
    return target;
}

void replication_forget (claim_t *claims[LIMIT_REGIONS])
{
    for (size_t i = 0; i < LIMIT_REGIONS; i++)
        claim_destroy (&claims[i]);
}

/* ---- in a ring ---- */

replication_t replication_of (const ring_t *ring)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    replication_t self = replication_first (ring_identity (ring));
    for (size_t i = 0; i < count; i++)
        replication_merge (&self, &members[i]);
    return self;
}

uint64_t replication_steps (const ring_t *ring)
{
    const replication_t wanted = replication_of (ring);
    uint64_t steps = 0;
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++) {
        const slot_t *rows = ring_slot (ring, partition, 0);
        steps += wanted.n;
        for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
            unsigned before = 0;
            for (uint8_t i = 0; i < slot; i++)
                before += row_serves (&rows[i]) && rows[i].region == rows[slot].region;
            steps += row_changes (&rows[slot]);
            if (row_serves (&rows[slot]))
                steps =
                    before < replication_in (&wanted, rows[slot].region) ? steps - 1 : steps + 1;
        }
    }
    return steps;
}
