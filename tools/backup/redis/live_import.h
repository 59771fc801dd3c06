/*  live_import.h - `import --redis` with --live or --replace: keeps the cluster equal to a Redis.
 *
 *  A round takes the names of the keys that have changed, and copies those keys whole. A
 *  *full scan* reads all keys of Redis, and deletes the copies that it has not met. It runs at the
 *  start, and after a failure. If Redis names no changes, each round is a full scan.
 *
 *  If Redis may have lost keys (loss_watch.h), the import ends, and writes nothing that it has read
 *  since.
 *
 *  The listener begins before the full scan. So a key that changes after it was read is named
 *  again.
 */
#ifndef CARTWHEEL_LIVE_IMPORT_H
#define CARTWHEEL_LIVE_IMPORT_H

#include "redis_move.h"

command_exit_t live_import_run (redis_move_t *move);

#endif
