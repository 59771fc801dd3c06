/*  directed_scenarios.h - situations in one region that random draws hardly ever produce.
 *
 *  Each function changes a plan of scenario_draw. It returns false, and changes nothing, if the
 *  plan does not suit it. stories.h gives the situations their names.
 */
#ifndef CARTWHEEL_SIM_DIRECTED_SCENARIOS_H
#define CARTWHEEL_SIM_DIRECTED_SCENARIOS_H

#include "simulator/scenario.h"

/*  A founder loses its disk in a power cut, keeps its seeds, and boots with the others. No node is
 *  isolated, so it finds them before it may found a cluster. */
bool directed_homecoming (scenario_t *self);
/*  All disks are slow from the first start on, and some nodes are killed. Members may change. */
bool directed_sluggish (scenario_t *self);
/*  Values have a ttl, clocks jump, and frames are lost. No other fault occurs. */
bool directed_expiry (scenario_t *self);
/*  Clients add to counts. The seed keeps its faults, except those that may lose an acknowledged
 *  write. */
bool directed_counts (scenario_t *self);
/*  This is directed_counts, but all nodes are killed just before the first increment. */
bool directed_blackout (scenario_t *self);
/*  Keys have fields, nodes are killed, and frames are lost, so homes know less than their
 *  clients. */
bool directed_fields (scenario_t *self);
/*  Clients keep sessions, carts and counters. The seed keeps most of its faults, and often gets
 *  more of those that make an owner miss a write. */
bool directed_shop (scenario_t *self);
/*  The shop runs for about twenty minutes, in which nodes restart. Faults leave time for purges. */
bool directed_folds (scenario_t *self);
/*  Stores are damaged and salvaged. A seed that wipes folders does this instead, and keeps its
 *  other faults. */
bool directed_salvage (scenario_t *self);
/*  The cluster is so large that its members do not all probe each other, or becomes so by a join.
 *  The rest of the plan stays as drawn. */
bool directed_large (scenario_t *self);
/*  Nodes join, and those that give them slots lose their disks (transfer_faults.h). */
bool directed_lost_giver (scenario_t *self);

/*  One node at a time loses some of its links, but never all. So each node reaches a majority of a
 *  key's owners, at least through another node. */
bool directed_bridged (scenario_t *self);

/*  Gives the links a bandwidth, and the connections queues that can fill within a run. */
void directed_narrow (scenario_t *plan, rng_t *rng);

#endif
