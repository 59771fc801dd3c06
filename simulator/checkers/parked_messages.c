/*  parked_messages.c - see parked_messages.h. */
#include "parked_messages.h"

#include <string.h>

#include "core/hash.h"
#include "deliveries.h"
#include "messages/memory.h"

/*  Empty if the message is not about one key. */
static bytes_t s_key (const message_t *message)
{
    switch (message->type) {
    case MESSAGE_read: return message->read.key;
    case MESSAGE_mint: return message->mint.key;
    case MESSAGE_dry_mint:
        return message->dry_mint.accept_until_us != 0 ? message->dry_mint.mint.key : (bytes_t){0};
    case MESSAGE_replicate: return message->replicate.key;
    default: return bytes_view (NULL, 0);
    }
}

static bool s_is_overdue (const sim_t *sim, const parked_message_t *item)
{
    return sim->now_us - item->since_us > LIMIT_PARKED_MS * 1000ull;
}

void parked_messages_offered (sim_t *sim, node_t *self, const message_t *message)
{
    parked_messages_t *list = &self->parked;
    size_t kept = 0;
    if (s_key (message).size == 0)
        return;
    for (size_t i = 0; i < list->count; i++) /* a dropped message's address may be used again */
        if (!s_is_overdue (sim, &list->items[i]))
            list->items[kept++] = list->items[i];
    list->items = memory_resize (list->items, kept + 1, sizeof *list->items);
    list->items[kept] = (parked_message_t){message, hash_bytes (s_key (message)), sim->now_us};
    list->count = kept + 1;
    deliveries_count (sim, self, message, 1);
}

void parked_messages_stepped (sim_t *sim, node_t *self, const message_t *message)
{
    parked_messages_t *list = &self->parked;
    bytes_t key = s_key (message);
    size_t at = 0;
    if (key.size == 0)
        return;
    deliveries_count (sim, self, message, -1);
    for (; at < list->count && list->items[at].message != message; at++)
        if (list->items[at].hash == hash_bytes (key) && !s_is_overdue (sim, &list->items[at]))
            sim_fail (sim, "parked-order",
                      "node%zu handles a message about %.*s before an earlier one", self->index + 1,
                      (int) key.size, (const char *) key.data);
    if (at == list->count || s_is_overdue (sim, &list->items[at]))
        sim_fail (sim, "parked-age",
                  "node%zu handles a message about %.*s that has waited too long", self->index + 1,
                  (int) key.size, (const char *) key.data);
    if (at < list->count)
        memmove (&list->items[at], &list->items[at + 1],
                 (--list->count - at) * sizeof *list->items);
}
