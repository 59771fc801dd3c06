/*  steps.h - the steps of the tour. */
#ifndef CARTWHEEL_TOUR_STEPS_H
#define CARTWHEEL_TOUR_STEPS_H

#include "local_cluster.h"
#include "package_index.h"

/*  Runs all steps. Returns 0 if all results were right. Returns -1 after printing an error, or
 *  after a signal. */
int steps_run (const tour_t *tour, local_cluster_t *cluster, const package_index_t *records);

#endif
