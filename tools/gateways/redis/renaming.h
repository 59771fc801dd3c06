/*  renaming.h - RENAME. Each step of rename_plan.h is a child job in a round of its own.
 *
 *  The steps are decided, and compare tags as an EXEC does after WATCH. If both keys are relaxed,
 *  they compare nothing, and a failure is not undone.
 *
 *  The job holds both keys against this gateway's other jobs. It takes the lower one first, so that
 *  no two wait for each other.
 */
#ifndef CARTWHEEL_RENAMING_H
#define CARTWHEEL_RENAMING_H

#include "job.h"

extern const verb_t renaming_to_itself;

/*  It is the `advance` of a RENAME with two different keys. */
bool renaming_advance (job_t *job);

#endif
