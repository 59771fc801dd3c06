/*  bdb.h - what the engine on Berkeley DB offers beside store.h. */
#ifndef CARTWHEEL_BDB_H
#define CARTWHEEL_BDB_H

#include "store/folder_pin.h"
#include "store/store.h"

/*  Tells a store of bdb_open the pin of its folder, before other threads use it. The store then
 *  fails when the pin's name leads elsewhere, and its messages have that name. It borrows `pin`. */
void bdb_watch (store_t *self, const folder_pin_t *pin);

/*  Works as store_destroy, for a store of bdb_open. Returns -1 if the store has failed, before or
 *  in its last checkpoint. `why` (LIMIT_SENTENCE_BYTES, or NULL) then has cause and remedy. */
[[nodiscard]] int bdb_close (store_t **self_p, char *why);

#endif
