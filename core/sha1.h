/*  sha1.h - SHA-1 (RFC 3174), by which Redis names a script. It protects nothing else.
 *
 *  A node links no library that has it, except CZMQ, which the actors must not use.
 */
#ifndef CARTWHEEL_SHA1_H
#define CARTWHEEL_SHA1_H

#include "messages/bytes.h"

#define SHA1_BYTES 20u

void sha1_sum (bytes_t input, uint8_t sum[SHA1_BYTES]);

#endif
