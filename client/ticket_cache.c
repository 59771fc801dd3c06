/*  ticket_cache.c - see ticket_cache.h. */
#include "ticket_cache.h"

#include <stdlib.h>

#include "messages/memory.h"

#define KEPT_COUNT 64u

typedef struct {
    bytes_t key;     /* owned; empty: a free place */
    bytes_t ticket;  /* owned */
    uint64_t source; /* a hash of the endpoint that it came from */
} kept_t;

struct tickets {
    kept_t items[KEPT_COUNT];
    size_t next; /* the place for the next ticket */
};

static void s_clear (kept_t *kept)
{
    bytes_clear (&kept->key);
    bytes_clear (&kept->ticket);
}

void ticket_cache_free (cw_client_t *client)
{
    for (size_t i = 0; client->tickets && i < KEPT_COUNT; i++)
        s_clear (&client->tickets->items[i]);
    free (client->tickets);
    client->tickets = NULL;
}

void ticket_cache_drop (cw_client_t *client, const link_t *link)
{
    for (size_t i = 0; client->tickets && i < KEPT_COUNT; i++)
        if (client->tickets->items[i].source == link->digest)
            s_clear (&client->tickets->items[i]);
}

bytes_t ticket_cache_take (cw_client_t *client, bytes_t key)
{
    bytes_t ticket = {0};
    for (size_t i = 0; client->tickets && i < KEPT_COUNT; i++) {
        kept_t *kept = &client->tickets->items[i];
        if (kept->key.size == 0 || !bytes_equal (kept->key, key))
            continue;
        ticket = bytes_take (&kept->ticket);
        s_clear (kept);
        break;
    }
    return ticket;
}

void ticket_cache_keep (cw_client_t *client, const link_t *link, bytes_t key, bytes_t *ticket)
{
    if (!client->tickets)
        client->tickets = memory_new (1, sizeof *client->tickets);
    kept_t *kept = &client->tickets->items[client->tickets->next++ % KEPT_COUNT];
    s_clear (kept);
    *kept = (kept_t){.key = bytes_copy (key.data, key.size),
                     .ticket = bytes_take (ticket),
                     .source = link->digest};
}
