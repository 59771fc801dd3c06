/*  stage.h - runs a role under events that a fuzzer chooses, together with real replicas.
 *
 *  Node 1 of up to four is fuzzed. The replicas of nodes 1 to 3 run on stores in memory and answer
 *  the role, so its protocols complete, with reordering, loss and duplicates. In between come
 *  frames of every message type, requests, garbage, ticks, rings and damage.
 *
 *  The stage traps if a role drops effects, or sends a message that does not encode or may not
 *  travel. It also traps if the role answers a request twice or never, sleeps for ever with a reply
 *  pending, or ends the node because of input from a socket.
 */
#ifndef CARTWHEEL_FUZZ_STAGE_H
#define CARTWHEEL_FUZZ_STAGE_H

#include "core/role.h"

/*  The entry point of libFuzzer. */
int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

/*  Runs one input against a role, and frees all of it. Always 0. */
int stage_run (const role_t *role, const uint8_t *data, size_t size);

#endif
