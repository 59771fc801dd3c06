/*  two_clusters.h - a scene with two clusters, lost disks, stale names and a reused address.
 *
 *  Three machines are *production*, and each other's seeds. A fourth is *staging*, and lists one of
 *  them as a seed. The seed draws the order and times of starts, where a stale name leads, whether
 *  seeds are aliases or stay silent at first, and whether both clusters have one name. At last,
 *  production is restored as a third cluster, and its old machines boot.
 *
 *  All machines run on folders of their own (wrong_folders.h), because most checkers know only one
 *  cluster. checkers/foundings.h judges the nodes, and checkers/right_cluster.h three gateways.
 */
#ifndef CARTWHEEL_SIM_TWO_CLUSTERS_H
#define CARTWHEEL_SIM_TWO_CLUSTERS_H

#include "simulator/scenario.h"

bool two_clusters_direct (scenario_t *plan);
/*  Production alone, with cluster/bootstrap = manual. An operator creates it. Its machines then
 *  boot in any order, with lost disks and late volumes, and a script repeats `create`. Either all
 *  are seeds, or the first has none, as with `cartwheeld --listen`. */
bool two_clusters_direct_create (scenario_t *plan);

#endif
