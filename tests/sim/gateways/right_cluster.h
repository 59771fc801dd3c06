/*  right_cluster.h - checks that a gateway sends keys only to the cluster that it belongs to.
 *
 *  Checker `right-cluster`: a gateway whose given addresses lead to two clusters at its start sends
 *  none. Any other changes its cluster only to one at a given address, and only in these cases:
 *
 *  - No node of its cluster runs, and all given addresses lead to the new one.
 *  - None has run for 30 s, the name is the same, and no given address leads to a third cluster.
 *    The gateway has neither left the new cluster before, nor skipped it while its own ran.
 *
 *  The checker looks at the nodes themselves, and assumes that no link is cut. It judges only
 *  gateways of gateways_start_given.
 */
#ifndef CARTWHEEL_SIM_RIGHT_CLUSTER_H
#define CARTWHEEL_SIM_RIGHT_CLUSTER_H

#include "gateway_state.h"
#include "simulator/sim_state.h"

/*  Call before each pass of the gateway. */
void right_cluster_watch (sim_gateway_t *gateway);
/*  Call for each request that it sends. */
void right_cluster_sent (sim_gateway_t *gateway, const node_t *node, bytes_t frame);

#endif
