/*  apportion.h - divides a whole number by weights, where each part has a maximum. It uses whole
 *  numbers throughout, so the result is the same on every machine.
 */
#ifndef CARTWHEEL_APPORTION_H
#define CARTWHEEL_APPORTION_H

#include <stddef.h>
#include <stdint.h>

/*  Divides `total` into `parts` by `weights`. No part exceeds its room; all rooms together hold
 *  `total`. The units left by rounding go to the largest remainders, one each; the lower index wins
 *  a tie. Overwrites `weights`. */
void apportion (uint64_t *weights, const uint32_t *rooms, uint32_t *parts, size_t count,
                uint64_t total);

#endif
