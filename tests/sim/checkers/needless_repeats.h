/*  needless_repeats.h - delay alone makes no work.
 *
 *  Checker `needless-repeat`: while no message is lost, a coordinator sends none twice to the same
 *  replica, however late the answer is.
 */
#ifndef CARTWHEEL_SIM_NEEDLESS_REPEATS_H
#define CARTWHEEL_SIM_NEEDLESS_REPEATS_H

#include "simulator/sim_state.h"

/*  The checker runs between these two calls. No fault may lose a message meanwhile. */
void needless_repeats_begin (sim_t *sim);
void needless_repeats_end (sim_t *sim);

#endif
