/*  ttl_space.h - whether values that have ended make room: some periods after its end no record has
 *  one (actors/replica/expiry.h).
 *
 *  Checker: `space`.
 */
#ifndef CARTWHEEL_SIM_TTL_SPACE_H
#define CARTWHEEL_SIM_TTL_SPACE_H

#include "simulator/run.h"

/*  At rest, with all clocks right: waits for the ends that can be waited for, and looks into all
 *  stores. */
void ttl_space_check (sim_t *sim);

#endif
