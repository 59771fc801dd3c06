/*  key_list.h - lists of public keys whose owners may connect. */
#ifndef CARTWHEEL_KEY_LIST_H
#define CARTWHEEL_KEY_LIST_H

#include "message.h"

/*  Whether a key, as text, is in the list, which is sorted by key_list_order. */
bool key_list_has (const public_key_list_t *keys, bytes_t key);
int key_list_order (const void *a, const void *b);

#endif
