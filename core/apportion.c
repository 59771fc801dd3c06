/*  apportion.c - see apportion.h. */
#include "apportion.h"

#include <assert.h>
#include <stdlib.h>

#include "messages/memory.h"

#define OPEN UINT32_MAX /* a part that is not known yet */

/*  The remainder of a part after rounding down. */
typedef struct {
    uint64_t left;
    size_t part;
} remainder_t;

/*  Caps each part that would exceed its room, until all others fit, and subtracts the capped parts
 *  from `*total`. Returns the sum of the weights of the others. */
static uint64_t s_cap (const uint64_t *weights, const uint32_t *rooms, uint32_t *parts,
                       size_t count, uint64_t *total)
{
    for (;;) {
        uint64_t weight = 0, full_weight = 0, spent = 0;
        for (size_t i = 0; i < count; i++)
            weight += parts[i] == OPEN ? weights[i] : 0;
        for (size_t i = 0; i < count; i++) {
            if (parts[i] != OPEN || *total * weights[i] <= rooms[i] * weight)
                continue;
            parts[i] = rooms[i];
            spent += rooms[i];
            full_weight += weights[i];
        }
        *total -= spent;
        if (full_weight == 0)
            return weight;
    }
}

static int s_order (const void *a, const void *b)
{
    const remainder_t *one = a, *other = b;
    if (one->left != other->left)
        return one->left > other->left ? -1 : 1;
    return (one->part > other->part) - (one->part < other->part);
}

/*  Gives one more to each of the `left` parts with the largest remainders. */
static void s_round_up (const uint64_t *remainders, uint32_t *parts, size_t count, uint64_t left)
{
    remainder_t *sorted = memory_new (count, sizeof *sorted);
    for (size_t i = 0; i < count; i++)
        sorted[i] = (remainder_t){.left = remainders[i], .part = i};
    qsort (sorted, count, sizeof *sorted, s_order);
    for (size_t i = 0; i < left; i++) {
        assert (i < count && sorted[i].left > 0);
        parts[sorted[i].part]++;
    }
    free (sorted);
}

void apportion (uint64_t *weights, const uint32_t *rooms, uint32_t *parts, size_t count,
                uint64_t total)
{
    for (size_t i = 0; i < count; i++)
        parts[i] = OPEN;
    uint64_t weight = s_cap (weights, rooms, parts, count, &total);
    uint64_t left = total;
    for (size_t i = 0; i < count; i++) {
        bool open = parts[i] == OPEN;
        if (open && weight == 0)
            parts[i] = 0;
        else if (open) {
            parts[i] = (uint32_t) (total * weights[i] / weight);
            left -= parts[i];
        }
        weights[i] = open && weight > 0 ? total * weights[i] % weight : 0; /* the remainder */
    }
    if (left > 0)
        s_round_up (weights, parts, count, left);
}
