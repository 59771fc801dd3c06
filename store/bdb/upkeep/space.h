/*  space.h - the room that a store has on a nearly full disk: on the file system, and in its files.
 *
 *  Below the reserve (reserve.h), free bytes alone would be a dead end. A delete frees pages inside
 *  a file, and its log takes more of the disk. So writes go on while they fit into pages that were
 *  freed, and the disk can still hold a whole log file. The log counts as room for that, because
 *  each checkpoint removes its older files.
 *
 *  Only the replica's thread calls these functions.
 */
#ifndef CARTWHEEL_SPACE_H
#define CARTWHEEL_SPACE_H

#include <db.h>

#include "store/store.h"

typedef struct {
    DB_ENV *env;
    const char *folder;
    unsigned sharers;             /* as in store_options_t */
    DB *const *databases;         /* STORE_DATABASES of them */
    uint64_t peak_bytes;          /* the largest size of the databases that space_spare has seen */
    uint64_t last_bytes;          /* the size of the databases at the last space_note_growth */
    _Atomic uint64_t grown_bytes; /* the sum of all rises of `last_bytes` */
} space_t;

/*  The size of a database's file, with the pages that are only in the cache. */
uint64_t space_database_bytes (DB *db);

/*  Adds the new pages of the databases to `grown_bytes`. */
void space_note_growth (space_t *self);

/*  The bytes that stay free when all dirty pages are written. `reserve` is store_reserve. */
uint64_t space_left (const space_t *self, uint64_t reserve);

/*  store_spare. Returns 0 or an error. */
[[nodiscard]] int space_spare (space_t *self, uint64_t reserve, uint64_t *bytes);

#endif
