/*  client_table.c - see client_table.h. */
#include "client_table.h"

#include <stdlib.h>

#include "core/hash.h"
#include "messages/limits.h"
#include "messages/memory.h"

#define CAPACITY_MIN 64u /* chains; a power of two, as all capacities are */

typedef struct entry entry_t;
struct entry {
    entry_t *next; /* in its chain */
    client_t client;
    bytes_t name; /* a view of the bytes behind the entry */
};

struct clients {
    send_window_t *whole;
    entry_t **chains;
    size_t capacity; /* of chains; there are never more entries than that */
    size_t count;
};

client_table_t *client_table_new (uint64_t replies_bytes)
{
    client_table_t *self = memory_new (1, sizeof *self);
    self->whole = send_window_new (NULL, replies_bytes);
    self->capacity = CAPACITY_MIN;
    self->chains = memory_new (self->capacity, sizeof *self->chains);
    return self;
}

static void s_entry_destroy (entry_t *entry)
{
    send_window_destroy (&entry->client.window);
    free (entry);
}

void client_table_destroy (client_table_t **self_p)
{
    client_table_t *self = *self_p;
    if (!self)
        return;
    for (size_t i = 0; i < self->capacity; i++)
        while (self->chains[i]) {
            entry_t *entry = self->chains[i];
            self->chains[i] = entry->next;
            s_entry_destroy (entry);
        }
    send_window_destroy (&self->whole);
    free (self->chains);
    free (self);
    *self_p = NULL;
}

static entry_t **s_chain (const client_table_t *self, bytes_t name)
{
    return &self->chains[hash_bytes (name) & (self->capacity - 1)];
}

/*  Removes clients without requests and unread replies. Then makes at least two chains for each
 *  remaining client. */
static void s_renew (client_table_t *self)
{
    entry_t *kept = NULL;
    size_t count = 0;
    for (size_t i = 0; i < self->capacity; i++)
        while (self->chains[i]) {
            entry_t *entry = self->chains[i];
            self->chains[i] = entry->next;
            if (entry->client.unanswered == 0 && send_window_held (entry->client.window) == 0) {
                s_entry_destroy (entry);
                continue;
            }
            entry->next = kept;
            kept = entry;
            count++;
        }
    free (self->chains);
    self->count = count;
    self->capacity = CAPACITY_MIN;
    while (self->capacity < 2 * count)
        self->capacity *= 2;
    self->chains = memory_new (self->capacity, sizeof *self->chains);
    while (kept) {
        entry_t *entry = kept;
        kept = entry->next;
        entry_t **chain = s_chain (self, entry->name);
        entry->next = *chain;
        *chain = entry;
    }
}

client_t *client_table_get (client_table_t *self, bytes_t name)
{
    for (entry_t *entry = *s_chain (self, name); entry; entry = entry->next)
        if (bytes_equal (entry->name, name))
            return &entry->client;
    if (self->count == self->capacity)
        s_renew (self);
    entry_t *entry = memory_new (1, sizeof *entry + name.size);
    entry->name = bytes_view (memcpy (entry + 1, name.data, name.size), name.size);
    entry->client.window = send_window_new (self->whole, LIMIT_CLIENT_BYTES);
    entry_t **chain = s_chain (self, name);
    entry->next = *chain;
    *chain = entry;
    self->count++;
    return &entry->client;
}
