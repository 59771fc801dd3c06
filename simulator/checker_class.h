/*  checker_class.h - each checker has a class, which says what its finding means.
 *
 *  - Safety: something wrong has happened, such as a lost write.
 *  - Liveness: something that must happen does not, such as a recovery or the end of a leave.
 *  - A measure: a rate or a delay has missed its threshold. Nothing else is a measure.
 *
 *  A finding of safety or liveness ends its run. A missed measure does not, so the other checkers
 *  still judge that run. A new checker is one of safety, unless checker_class.c lists it.
 *
 *  A search allows a share of misses. So each measure also has a *floor*: a result beyond it is no
 *  bad luck, and fails a search in a single run.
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

/*  How a run has done in a measure, from best to worst. */
typedef enum { GRADE_MET, GRADE_MISSED, GRADE_BELOW_FLOOR } grade_t;

/*  Grades a rate that should be at least `min`. Its floor is half of that. */
grade_t checker_class_grade_rate (uint64_t rate, uint64_t min);
/*  Grades a delay or an amount that should be at most `max`, and must be at most `floor_max`. */
grade_t checker_class_grade_cost (uint64_t cost, uint64_t max, uint64_t floor_max);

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
