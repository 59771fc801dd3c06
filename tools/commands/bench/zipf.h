/*  zipf.h - Zipf-distributed random numbers: k has a probability proportional to 1 / (k + 1)^0.99.
 *
 *  The method is YCSB's (Gray et al., Quickly generating billion-record synthetic databases,
 *  1994).
 */
#ifndef CARTWHEEL_ZIPF_H
#define CARTWHEEL_ZIPF_H

#include "core/rng.h"

typedef struct {
    double count;
    double zeta; /* the sum of all 1 / k^0.99 */
    double eta;
} zipf_t;

void zipf_init (zipf_t *self, unsigned count);
/*  0 .. count - 1. */
unsigned zipf_draw (const zipf_t *self, rng_t *rng);

#endif
