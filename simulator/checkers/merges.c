/*  merges.c - see merges.h. */
#include "merges.h"

#include "actors/replica/replica_state.h"
#include "core/key/object.h"
#include "inventory.h"

bytes_t merges_before (const sim_t *sim, const node_t *self, const message_t *message)
{
    bytes_t state = {0};
    if (message->type == MESSAGE_replicate && !message->replicate.hint)
        inventory_read (sim, self->store, message->replicate.key, INVENTORY_OWN, &state);
    return bytes_copy (state.data, state.size);
}

/*  Pruning may take entries out of the merge's context. */
static bool s_is_pruned (const node_t *self, bytes_t merged, bytes_t stored)
{
    const replica_t *replica = self->actors[ROLE_REPLICA].core;
    object_t full, trimmed;
    object_decode_or_empty (merged, &full);
    object_decode_or_empty (stored, &trimmed);
    object_t alike = full;
    alike.context = trimmed.context;
    bool pruned = replica->pruning.dropped != NULL &&
                  context_includes (&full.context, &trimmed.context) &&
                  codec_equal (&object_schema, &alike, &trimmed);
    object_clear (&full);
    object_clear (&trimmed);
    return pruned;
}

void merges_after (sim_t *sim, const node_t *self, const message_t *message, bytes_t *before)
{
    if (before->size == 0)
        return;
    bytes_t key = message->replicate.key, stored;
    if (inventory_read (sim, self->store, key, INVENTORY_OWN, &stored) == STORE_OK &&
        !bytes_equal (stored, *before)) {
        bytes_t changed = object_merge_states (*before, message->replicate.state);
        bytes_t merged = changed.size > 0 ? changed : *before;
        if (!bytes_equal (stored, merged) && !s_is_pruned (self, merged, stored))
            sim_fail (sim, "merged", "node%zu stores a state of %.*s that is not the merge",
                      self->index + 1, (int) key.size, (const char *) key.data);
        bytes_clear (&changed);
    }
    bytes_clear (before);
}
