/*  needless_repeats.c - see needless_repeats.h. */
#include "needless_repeats.h"

#include "core/hash.h"
#include "simulator/checkers/hooks.h"

#define PLACES_COUNT 65536u

/*  The hashes of recent messages. A newer one takes the place of an older one. */
typedef struct {
    uint64_t hashes[PLACES_COUNT];
} sent_set_t;

static const hooks_t s_hooks;

static void s_sent (sim_t *sim, node_t *from, const node_t *to, const effect_t *effect)
{
    sent_set_t *self = hooks_state (sim, &s_hooks);
    const message_t *message = effect->message;
    if (message->from.role != ROLE_COORDINATOR)
        return;
    struct {
        uint64_t request, slot, content, type, from, to;
    } sent = {.type = message->type, .from = from->index, .to = to->index};
    if (message->type == MESSAGE_read) {
        sent.request = message->read.request;
        sent.slot = message->read.slot;
        sent.content = message->read.digest;
    } else if (message->type == MESSAGE_mint) {
        sent.request = message->mint.request;
        sent.slot = message->mint.slot;
        sent.content = hash_bytes (message->mint.ticket);
    } else if (message->type == MESSAGE_replicate) {
        sent.request = message->replicate.request;
        sent.slot = message->replicate.slot;
        sent.content = hash_bytes (message->replicate.state) + message->replicate.digest;
    } else
        return;
    uint64_t hash = hash_bytes (bytes_view (&sent, sizeof sent));
    uint64_t *place = &self->hashes[hash % PLACES_COUNT];
    if (*place == hash)
        sim_fail (sim, "needless-repeat", "node%zu sends node%zu a %s again, and none was lost",
                  from->index + 1, to->index + 1, message_schema (message->type)->name);
    *place = hash;
}

static const hooks_t s_hooks = {.sent = s_sent};

void needless_repeats_begin (sim_t *sim)
{
    hooks_add (sim, &s_hooks, sizeof (sent_set_t));
}

void needless_repeats_end (sim_t *sim)
{
    hooks_remove (sim, &s_hooks);
}
