/*  merkle.c - see merkle.h. */
#include "merkle.h"

#include <assert.h>
#include <endian.h>
#include <stdlib.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "hash.h"
#include "ring.h"

#define WIDTH_BITS 4u
#define QUEUE_COUNT 128u

typedef struct {
    uint32_t partition;
    uint32_t leaf;
    uint64_t hash;
} leaf_change_t;

struct merkle_queue {
    size_t count;
    leaf_change_t changes[QUEUE_COUNT];
};

unsigned merkle_depth (uint32_t partitions)
{
    return partitions <= 1024 ? 3 : partitions <= 16384 ? 2 : 1;
}

size_t merkle_width (unsigned depth)
{
    return (size_t) 1 << (WIDTH_BITS * depth);
}

uint32_t merkle_node (uint32_t partitions, unsigned depth, uint64_t key_hash)
{
    if (depth == 0)
        return 0;
    uint64_t within = key_hash << ring_partition_bits (partitions);
    return (uint32_t) (within >> (64 - WIDTH_BITS * depth));
}

uint64_t merkle_first (uint32_t partitions, uint32_t partition, unsigned depth, uint64_t node)
{
    unsigned bits = ring_partition_bits (partitions) + WIDTH_BITS * depth;
    uint64_t range = ((uint64_t) partition << (WIDTH_BITS * depth)) + node;
    return bits == 0 ? 0 : range << (64 - bits);
}

void merkle_init (merkle_t *self, uint32_t partitions)
{
    self->partitions = partitions;
    self->depth = merkle_depth (partitions);
    self->trees = memory_new (partitions, sizeof *self->trees);
    self->queue = memory_new (1, sizeof *self->queue);
}

void merkle_clear (merkle_t *self)
{
    for (uint32_t i = 0; self->trees != NULL && i < self->partitions; i++)
        free (self->trees[i]);
    free (self->trees);
    self->trees = NULL;
    free (self->queue);
    self->queue = NULL;
}

/*  The index of a depth's first node: levels are stored one after another, from the root. */
static size_t s_begin (unsigned depth)
{
    return (merkle_width (depth) - 1) / (LIMIT_TREE_WIDTH - 1);
}

uint64_t merkle_key_hash (uint64_t key_hash, uint64_t state_hash)
{
    const uint64_t pair[2] = {htole64 (key_hash), htole64 (state_hash)};
    return hash_bytes (bytes_view (pair, sizeof pair));
}

/*  Applies the queue. No reader sees a difference, so the trees count as constant. */
static void s_apply (const merkle_t *self)
{
    struct merkle_queue *queue = self->queue;
    for (size_t i = 0; i < queue->count; i++)
        if (self->trees[queue->changes[i].partition] == NULL)
            self->trees[queue->changes[i].partition] =
                memory_new (s_begin (self->depth + 1), sizeof (uint64_t));
    for (unsigned depth = 0; depth <= self->depth && queue->count > 0; depth++) {
        size_t begin = s_begin (depth);
        unsigned shift = WIDTH_BITS * (self->depth - depth);
        for (const leaf_change_t *one = queue->changes; one < queue->changes + queue->count; one++)
            self->trees[one->partition][begin + (one->leaf >> shift)] ^= one->hash;
    }
    queue->count = 0;
}

void merkle_change (merkle_t *self, uint32_t partition, uint32_t leaf, uint64_t change)
{
    assert (partition < self->partitions);
    if (self->queue->count == QUEUE_COUNT)
        s_apply (self);
    self->queue->changes[self->queue->count++] = (leaf_change_t){partition, leaf, change};
}

void merkle_empty (merkle_t *self, uint32_t partition)
{
    s_apply (self);
    free (self->trees[partition]);
    self->trees[partition] = NULL;
}

const uint64_t *merkle_leaves (const merkle_t *self, uint32_t partition)
{
    s_apply (self);
    return self->trees[partition] != NULL ? self->trees[partition] + s_begin (self->depth) : NULL;
}

unsigned merkle_leaf_bits (const merkle_t *self)
{
    return WIDTH_BITS * self->depth;
}

void merkle_toggle (merkle_t *self, uint32_t partition, uint64_t key_hash, uint64_t state_hash)
{
    merkle_change (self, partition, merkle_node (self->partitions, self->depth, key_hash),
                   merkle_key_hash (key_hash, state_hash));
}

uint64_t merkle_hash (const merkle_t *self, uint32_t partition, unsigned depth, uint32_t node)
{
    if (partition >= self->partitions || depth > self->depth || node >= merkle_width (depth))
        return 0;
    s_apply (self);
    return self->trees[partition] != NULL ? self->trees[partition][s_begin (depth) + node] : 0;
}
