/*  redis_look.h - `import --redis --dry-run`: shows what a Redis has, and what should stay. */
#ifndef CARTWHEEL_REDIS_LOOK_H
#define CARTWHEEL_REDIS_LOOK_H

#include "key_census.h"
#include "redis_move.h"

command_exit_t redis_look_run (redis_move_t *move);

/*  Makes the second scan of a census. Prints the keys that must stay, the queues, and the options
 *  that leave them out. Returns false after a failure. */
bool redis_look_advise (redis_move_t *move, key_census_t *census, FILE *file);

#endif
