/*  recent_mints.c - see recent_mints.h. */
#include "recent_mints.h"

#include <string.h>

static recent_mint_t *s_taken_bucket (replica_t *self, const message_t *message)
{
    /* A coordinator's mints fill neighbouring buckets, which are in the processor's cache. */
    uint64_t bucket =
        message->from.node * 0x9e3779b1u + (message->mint.request >> LIMIT_PLACE_BITS);
    return &self->recent_mints[bucket % RECENT_MINTS_BUCKETS * RECENT_MINTS_WAYS];
}

const recent_mint_t *recent_mints_find (replica_t *self, const message_t *message)
{
    const mint_t *mint = &message->mint;
    const recent_mint_t *bucket = s_taken_bucket (self, message);
    for (unsigned i = 0; i < RECENT_MINTS_WAYS; i++)
        if (bucket[i].request == mint->request && bucket[i].node == message->from.node &&
            bucket[i].slot == mint->slot && bucket[i].hint == mint->hint)
            return &bucket[i];
    return NULL;
}

void recent_mints_note (replica_t *self, const message_t *message, status_t status)
{
    recent_mint_t *bucket = s_taken_bucket (self, message);
    memmove (bucket + 1, bucket, (RECENT_MINTS_WAYS - 1) * sizeof *bucket);
    bucket[0] = (recent_mint_t){.request = message->mint.request,
                                .node = message->from.node,
                                .slot = message->mint.slot,
                                .hint = message->mint.hint,
                                .status = (uint8_t) status};
}
