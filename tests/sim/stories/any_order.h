/*  any_order.h - the story `any-order`: an operator changes the cluster in any order, under load.
 *
 *  The steps are joins, leaves, leaves that are called off, changes of n, and changes of a node's
 *  shards. They take the cluster down to one node, and up to three again. About half of them begin
 *  before the earlier ones have ended. The story does a supervisor's work for each node. One seed
 *  in three has two regions. No node fails, so nothing excuses a wait.
 *
 *  Checker `change-ends`: when the operator waits, all changes end. Without regions, a leave needs
 *  no lower n for that. With regions, the operator first gives no region more replicas than nodes.
 */
#ifndef CARTWHEEL_SIM_ANY_ORDER_H
#define CARTWHEEL_SIM_ANY_ORDER_H

#include "simulator/scenario.h"

bool any_order_direct (scenario_t *plan);

#endif
