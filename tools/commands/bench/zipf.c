/*  zipf.c - see zipf.h; the names are those of the paper. */
#include "zipf.h"

#include <math.h>

#define THETA 0.99
#define ALPHA (1 / (1 - THETA))

void zipf_init (zipf_t *self, unsigned count)
{
    double zeta = 0;
    for (unsigned i = 1; i <= count; i++)
        zeta += pow (i, -THETA);
    double zeta_2 = 1 + pow (2, -THETA);
    *self = (zipf_t){.count = count,
                     .zeta = zeta,
                     .eta = (1 - pow (2.0 / count, 1 - THETA)) / (1 - zeta_2 / zeta)};
}

unsigned zipf_draw (const zipf_t *self, rng_t *rng)
{
    double u = (double) (rng_next (rng) >> 11) * 0x1p-53;
    double share = u * self->zeta;
    if (share < 1)
        return 0;
    if (share < 1 + pow (0.5, THETA))
        return 1;
    double number = self->count * pow (self->eta * u - self->eta + 1, ALPHA);
    return number < self->count ? (unsigned) number : (unsigned) self->count - 1;
}
