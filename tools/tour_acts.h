/*  tour_acts.h - the steps of the tour. */
#ifndef CARTWHEEL_TOUR_ACTS_H
#define CARTWHEEL_TOUR_ACTS_H

#include "tour_cluster.h"
#include "tour_records.h"

/*  Runs all steps. Returns 0 if all results were right. Returns -1 after printing an error, or
 *  after a signal. */
int acts_play (const tour_t *tour, cluster_t *cluster, const records_t *records);

#endif
