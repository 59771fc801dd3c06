/*  gateway_machine.h - the clock, the randomness and the sockets of a simulated gateway.
 *
 *  gateway_machine.c defines the functions of client/clock.h and client/transport/zmtp.h,
 *  getrandom, and libsodium's source of randomness. So the linker leaves the real ones out of the
 *  program `sim`.
 */
#ifndef CARTWHEEL_GATEWAY_MACHINE_H
#define CARTWHEEL_GATEWAY_MACHINE_H

#include "gateway_state.h"

/*  Makes those functions serve this gateway, until the next call. NULL: no gateway runs. */
void gateway_machine_enter (sim_gateway_t *gateway);
/*  Returns the descriptor that stands for each socket. It is no socket, and never hangs up. */
int gateway_machine_descriptor (void);

#endif
