/*  session_time.h - checks that a value which has expired for a session stays hidden, whichever
 *  node answers next (docs/develop/consistency.md).
 *
 *  Checker `session-time`: a get with a floor shows no value that expires by a time which an
 *  earlier reply of the session had hidden.
 */
#ifndef CARTWHEEL_SIM_SESSION_TIME_H
#define CARTWHEEL_SIM_SESSION_TIME_H

#include "simulator/sim_state.h"

/*  Checks the reply to a get, which has the values of these puts. Records the expiries that the
 *  reply has certainly hidden. */
void session_time_check (sim_t *sim, uint32_t index, const uint64_t *values);

#endif
