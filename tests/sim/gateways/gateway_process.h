/*  gateway_process.h - the code of `cartwheel redis` as a process of the simulator.
 *
 *  The parser, the commands, the lanes, the batches, the multiplexer and the C client's dispatcher
 *  are the product's, and run on gateway_machine.h. This module stands for the rest: the sockets of
 *  clients, the event loop, and the monitor's thread. A client sends one command at a time. The
 *  process also gives the multiplexer the calls of the HTTP gateway (gateways.h).
 *  `HTTP-DELETE KEY` is a DELETE, and `HTTP-IF-PRESENT KEY VALUE` is a PUT with `If-Match: *`.
 */
#ifndef CARTWHEEL_GATEWAY_PROCESS_H
#define CARTWHEEL_GATEWAY_PROCESS_H

#include "gateway_state.h"

extern const gateway_program_t gateway_process_program;

#endif
