/*  key_list.c - see key_list.h. */
#include "key_list.h"

#include <stdlib.h>

int key_list_order (const void *a, const void *b)
{
    return bytes_compare (((const public_key_t *) a)->key, ((const public_key_t *) b)->key);
}

bool key_list_has (const public_key_list_t *keys, bytes_t key)
{
    const public_key_t wanted = {.key = key};
    return keys->count > 0 &&
           bsearch (&wanted, keys->items, keys->count, sizeof wanted, key_list_order) != NULL;
}
