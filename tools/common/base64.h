/*  base64.h - decodes base64 with libsodium, and refuses the bytes that it would misread.
 *
 *  Where `char` is signed, libsodium 1.0.18 takes each byte above 127 for the digit 63.
 */
#ifndef CARTWHEEL_BASE64_H
#define CARTWHEEL_BASE64_H

#include <sodium.h>

#include "messages/bytes.h"

/*  `variant` and `ignored` are as for sodium_base642bin. Returns 0, or -1 for invalid text. In both
 *  cases the caller owns `bytes`, which has a NUL behind it. */
int base64_decode (bytes_t text, int variant, const char *ignored, bytes_t *bytes);

#endif
