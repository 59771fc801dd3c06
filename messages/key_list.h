/*  key_list.h - lists of public keys whose owners may connect. */
#ifndef CARTWHEEL_KEY_LIST_H
#define CARTWHEEL_KEY_LIST_H

#include "message.h"

/*  Whether a key, as text, is in the list, which is sorted by key_list_order. */
bool key_list_has (const public_key_list_t *keys, bytes_t key);
int key_list_order (const void *a, const void *b);

/*  Whether the key is that of a client or an operator, and so may use the ports for clients. */
static inline bool key_list_has_client (const allowed_keys_t *allowed_keys, bytes_t key)
{
    return key_list_has (&allowed_keys->clients, key) ||
           key_list_has (&allowed_keys->operators, key);
}

#endif
