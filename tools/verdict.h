/*  verdict.h - reports a simulation: a summary, the timeline, and the replies that clients got. */
#ifndef CARTWHEEL_VERDICT_H
#define CARTWHEEL_VERDICT_H

#include "simulator/trial.h"

/*  Whether clients were served all the time, nothing was lost, and no checker found anything. */
bool verdict_is_good (const trial_t *trial);

void verdict_print (const trial_t *trial);
void verdict_print_json (const trial_t *trial);

#endif
