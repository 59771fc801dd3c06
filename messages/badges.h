/*  badges.h - lists of public keys whose owners may connect. */
#ifndef CARTWHEEL_BADGES_H
#define CARTWHEEL_BADGES_H

#include "message.h"

/*  Whether a key, as text, is in the list, which is sorted by badges_order. */
bool badges_have (const public_key_list_t *keys, bytes_t key);
int badges_order (const void *a, const void *b);

#endif
