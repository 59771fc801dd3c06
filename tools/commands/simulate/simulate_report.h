/*  simulate_report.h - reports a simulation: a summary, the timeline, and the replies that clients
 *  got. */
#ifndef CARTWHEEL_SIMULATE_REPORT_H
#define CARTWHEEL_SIMULATE_REPORT_H

#include "simulator/trial.h"

/*  Whether clients were served all the time, nothing was lost, and no checker found anything. */
bool simulate_report_is_good (const trial_t *trial);

void simulate_report_print (const trial_t *trial);
void simulate_report_print_json (const trial_t *trial);

#endif
