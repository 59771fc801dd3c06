/*  redis_verify.h - `import --redis --verify`: compares a Redis with the cluster.
 *
 *  During a live move, a key differs for a moment after each write. So a key that differs is only a
 *  *suspect*, and is read again each second. It is named once neither side has changed for two.
 */
#ifndef CARTWHEEL_REDIS_VERIFY_H
#define CARTWHEEL_REDIS_VERIFY_H

#include "redis_move.h"

/*  Prints the keys that differ on standard output. Returns COMMAND_ABSENT if there are any. */
command_exit_t redis_verify_run (redis_move_t *move);

#endif
