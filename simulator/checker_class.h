/*  checker_class.h - each checker has a class, which says what its finding means.
 *
 *  - Safety: something wrong has happened, such as a lost write.
 *  - Liveness: something that must happen does not, such as a recovery or the end of a leave.
 *  - A measure: a rate or a delay has missed its threshold. Nothing else is a measure.
 *
 *  A finding of safety or liveness ends its run. A missed measure does not, so the other checkers
 *  still judge that run. A new checker is one of safety, unless checker_class.c lists it.
 */
#ifndef CARTWHEEL_SIM_CHECKER_CLASS_H
#define CARTWHEEL_SIM_CHECKER_CLASS_H

#include <stddef.h>
#include <stdint.h>

#define MEASURES_MAX_COUNT 16u

typedef struct {
    const char *name;
    unsigned max_percent; /* of the runs of a search that take the measure, and may miss it */
} measure_t;

/*  Returns "safety", "liveness" or "measure". */
const char *checker_class_name (const char *checker);

/*  Returns the measure with that index, or NULL after the last one. */
const measure_t *checker_class_measure_at (size_t index);
/*  Returns the index of a measure, or -1 if the checker has another class. */
int checker_class_measure_index (const char *checker);

/*  Returns how many of these runs may miss the measure. The share is rounded up, because one miss
 *  in a short search says nothing about it. */
uint64_t checker_class_max_misses (const measure_t *measure, uint64_t runs);

#endif
