/*  state_spool.h - keeps a state for each of many keys, in a temporary file in $TMPDIR.
 *
 *  All states are added before the first is read. A function that fails returns -1 with errno.
 */
#ifndef CARTWHEEL_STATE_SPOOL_H
#define CARTWHEEL_STATE_SPOOL_H

#include <stdio.h>

#include "tools/backup/shared/key_table.h"

/*  A zeroed spool is empty. */
typedef struct {
    FILE *file;
    uint64_t bytes;
    key_table_t places; /* A row has the state's offset in `digest`, and its size in `contents`. */
} state_spool_t;

void state_spool_clear (state_spool_t *self);
/*  An empty state takes no room. */
int state_spool_add (state_spool_t *self, bytes_t key, bytes_t state);
/*  The caller owns the state, which is empty if the key has none. */
int state_spool_read (state_spool_t *self, bytes_t key, bytes_t *state);

#endif
