/*  replica_reads.c - see replica_reads.h. */
#include "replica_reads.h"

#include "actors/coordinator/coordinator_state.h"
#include "actors/replica/records.h"
#include "core/hash.h"
#include "core/key/object.h"
#include "core/ring.h"
#include "slot_table.h"
#include "inventory.h"

/*  Whether the read is for a client's get, and not for `inspect`, which reads single slots. A
 *  request that has ended may have been either. */
static bool s_is_get (sim_t *sim, const node_t *self, const message_t *message)
{
    const node_t *node = message->from.node != 0 ? slot_table_node (sim, message->from.node) : self;
    const coordinator_t *coordinator = node ? node->actors[ROLE_COORDINATOR].core : NULL;
    for (size_t i = 0; coordinator && i < coordinator->capacity; i++)
        if (coordinator->table[i] && coordinator->table[i]->id == message->read.request)
            return coordinator->table[i]->op == OP_GET;
    return false;
}

static const read_reply_t *s_answer (const message_t *message, const effects_t *effects)
{
    for (size_t i = 0; i < effects->count; i++) {
        const effect_t *effect = &effects->items[i];
        if (effect->kind == EFFECT_SEND && effect->message &&
            effect->message->type == MESSAGE_read_reply &&
            effect->message->read_reply.request == message->read.request)
            return &effect->message->read_reply;
    }
    return NULL;
}

/*  Whether a record has more than the answer. That does not count if the record is damaged, or if
 *  the merge exceeds the limits of a record. */
static bool s_says_more (const sim_t *sim, store_t *store, bytes_t key, int slot,
                         const object_t *answer)
{
    object_t held, both;
    if (!inventory_load (sim, store, key, slot, &held))
        return false;
    object_merge (answer, &held, &both);
    bool more = object_fits (&both) && !codec_equal (&object_schema, &both, answer);
    object_clear (&both);
    object_clear (&held);
    return more;
}

/*  Returns a copy of the state that a digest stands for, or nothing if the record is damaged. */
static bytes_t s_digested (sim_t *sim, const node_t *self, bytes_t key, uint64_t digest)
{
    bytes_t state;
    int rc = inventory_read (sim, self->store, key, INVENTORY_OWN, &state);
    if (rc == STORE_OK && hash_bytes (state) == digest)
        return bytes_copy (state.data, state.size);
    if (rc != RECORDS_DAMAGED)
        sim_fail (sim, "whole-answer", "node%zu answers for %.*s with the hash of another state",
                  self->index + 1, (int) key.size, (const char *) key.data);
    return bytes_view (NULL, 0);
}

void replica_reads_check (sim_t *sim, const node_t *self, const message_t *message,
                          const effects_t *effects)
{
    const read_reply_t *reply = s_answer (message, effects);
    const settings_t *settings = &sim->plan.settings;
    object_t answer;
    if (!reply || reply->result == RESULT_REFUSED)
        return;
    bytes_t key = message->read.key;
    bytes_t state =
        reply->digest != 0 ? s_digested (sim, self, key, reply->digest) : bytes_lend (reply->state);
    if ((reply->digest != 0 && state.size == 0) || !s_is_get (sim, self, message) ||
        object_decode (state, &answer) != 0) {
        bytes_clear (&state);
        return;
    }
    bool more = false;
    for (int slot = INVENTORY_OWN; slot < (int) settings->n && !more; slot++)
        more = s_says_more (sim, self->store, key, slot, &answer);
    object_clear (&answer);
    bytes_clear (&state);
    if (more)
        sim_fail (sim, "whole-answer",
                  "node%zu was asked for %.*s by a get, and holds more of it than it answers",
                  self->index + 1, (int) key.size, (const char *) key.data);
}
