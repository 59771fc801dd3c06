/*  remembered_writes.c - see remembered_writes.h. */
#include "remembered_writes.h"

#include "actors/replica/replica_state.h"
#include "inventory.h"
#include "messages/memory.h"
#include "simulator/clocks.h"

#define WRITES_COUNT 128u
constexpr uint64_t YOUNG_US = 50'000'000; /* An owner's minute also covers the write's way to it. */

typedef struct {
    uint64_t key_hash;
    put_name_t name;
    dot_t dot; /* of its first value */
    uint64_t made_us;
    bool lacked; /* The node had not seen the dot before its present step. */
    /* By node: the partition's actor when it stored the write; 0: it has not. A restart changes
     * the actor too. */
    uint64_t actors[SIM_NODES];
} write_record_t;

struct remembered_writes {
    write_record_t writes[WRITES_COUNT]; /* the last ones */
    size_t count;                        /* of all */
    uint64_t counter;                    /* of the node's last dot before its present step */
};

remembered_writes_t *remembered_writes_new (void)
{
    return memory_new (1, sizeof (remembered_writes_t));
}

static const minter_t *s_minter (const node_t *node)
{
    return &((const replica_t *) node->actors[ROLE_REPLICA].core)->minter;
}

static bool s_is_young (const sim_t *sim, const write_record_t *write, place_t place)
{
    return write->key_hash == place.hash && sim->now_us < write->made_us + YOUNG_US;
}

static bool s_must_know (const sim_t *sim, const node_t *node, place_t place, bytes_t name)
{
    for (size_t i = 0; i < WRITES_COUNT; i++) {
        const write_record_t *write = &sim->remembered->writes[i];
        if (s_is_young (sim, write, place) && bytes_equal (put_name_bytes (&write->name), name) &&
            write->actors[node->index] == minter_actor (s_minter (node), place.partition))
            return true;
    }
    return false;
}

static void s_after_read (sim_t *sim, const node_t *node, const read_t *read)
{
    place_t place = place_of (sim->plan.settings.partitions, read->key);
    for (size_t i = 0; i < sim->effects.count; i++) {
        const effect_t *effect = &sim->effects.items[i];
        if (effect->kind == EFFECT_SEND && effect->message->type == MESSAGE_read_reply &&
            effect->message->read_reply.result == RESULT_FOUND &&
            !effect->message->read_reply.knows && s_must_know (sim, node, place, read->sought))
            sim_fail (sim, "remembered", "node%zu denies a write of %.*s that it has just stored",
                      node->index + 1, (int) read->key.size, (const char *) read->key.data);
    }
}

static void s_after_mint (sim_t *sim, const node_t *node, const mint_t *mint)
{
    remembered_writes_t *self = sim->remembered;
    place_t place = place_of (sim->plan.settings.partitions, mint->key);
    dot_t last = {minter_actor (s_minter (node), place.partition), self->counter};
    object_t state;
    if (!inventory_load (sim, node->store, mint->key, INVENTORY_OWN, &state))
        return;
    for (size_t i = 0; i < state.siblings.count; i++) {
        const sibling_t *made = &state.siblings.items[i];
        if (made->dot.actor != last.actor || made->dot.counter <= last.counter ||
            !sibling_is (made, KIND_VALUE | KIND_DELETE))
            continue;
        write_record_t write = {.key_hash = place.hash, .dot = made->dot, .made_us = sim->now_us};
        put_name_of_version (&write.name, made);
        write.actors[node->index] = last.actor;
        if (s_must_know (sim, node, place, put_name_bytes (&write.name)))
            sim_fail (sim, "remembered", "node%zu mints a write of %.*s that it has just stored",
                      node->index + 1, (int) mint->key.size, (const char *) mint->key.data);
        self->writes[self->count++ % WRITES_COUNT] = write;
        break;
    }
    object_clear (&state);
}

/*  Notes the young writes that the node lacks before a merge, or has gained after it. A wrong clock
 *  may make a young version look old. */
static void s_follow_merge (sim_t *sim, const node_t *node, bytes_t key, bool after)
{
    place_t place = place_of (sim->plan.settings.partitions, key);
    object_t state;
    inventory_load (sim, node->store, key, INVENTORY_OWN, &state);
    for (size_t i = 0; i < WRITES_COUNT; i++) {
        write_record_t *write = &sim->remembered->writes[i];
        if (!s_is_young (sim, write, place))
            continue;
        const sibling_t *version = object_at (&state, write->dot);
        if (!after)
            write->lacked = !context_covers (&state.context, write->dot);
        else if (write->lacked && version != NULL &&
                 clocks_used_ms (sim, node, ROLE_REPLICA) < (version->hlc >> 16) + YOUNG_US / 1000)
            write->actors[node->index] = minter_actor (s_minter (node), place.partition);
    }
    object_clear (&state);
}

void remembered_writes_before (sim_t *sim, const node_t *node, const message_t *message)
{
    sim->remembered->counter = s_minter (node)->counter;
    if (message->type == MESSAGE_replicate && !message->replicate.hint)
        s_follow_merge (sim, node, message->replicate.key, false);
}

void remembered_writes_after (sim_t *sim, const node_t *node, const message_t *message)
{
    if (message->type == MESSAGE_replicate && !message->replicate.hint)
        s_follow_merge (sim, node, message->replicate.key, true);
    else if (message->type == MESSAGE_mint && !message->mint.hint && !message->mint.add)
        s_after_mint (sim, node, &message->mint);
    else if (message->type == MESSAGE_read && !message->read.hint && message->read.sought.size > 0)
        s_after_read (sim, node, &message->read);
}
