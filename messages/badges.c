/*  badges.c - see badges.h. */
#include "badges.h"

#include <stdlib.h>

int badges_order (const void *a, const void *b)
{
    return bytes_compare (((const public_key_t *) a)->key, ((const public_key_t *) b)->key);
}

bool badges_have (const public_key_list_t *keys, bytes_t key)
{
    const public_key_t wanted = {.key = key};
    return keys->count > 0 &&
           bsearch (&wanted, keys->items, keys->count, sizeof wanted, badges_order) != NULL;
}
