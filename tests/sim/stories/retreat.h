/*  retreat.h - the story `retreat`: changes are taken back.
 *
 *  Operators cancel leaves, and FULL_DISK stops only the copies of slots. At rest, the last member
 *  gets n = 1. Checker `one-stays`: it then closes all vacant slots.
 */
#ifndef CARTWHEEL_SIM_RETREAT_H
#define CARTWHEEL_SIM_RETREAT_H

#include "simulator/scenario.h"

/*  Adds that to a plan in which members leave, and n changes. */
void retreat_direct (scenario_t *plan);

#endif
