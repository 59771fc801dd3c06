/*  available.h - holds replies to the table of what is served (docs/develop/consistency.md).
 *
 *  Checker `available`: once failures have been noticed, a command on a new key is refused exactly
 *  where the table says so. The nodes in reach come from the simulator's own processes and links,
 *  and not from a node's opinion. The cluster has one partition, one region, and r = w = 2.
 */
#ifndef CARTWHEEL_SIM_AVAILABLE_H
#define CARTWHEEL_SIM_AVAILABLE_H

#include "simulator/sim_state.h"

/*  The rows of the table for a key that does not exist. */
typedef enum {
    AVAILABLE_SET,     /* a plain SET */
    AVAILABLE_WRITE,   /* any other write without a condition */
    AVAILABLE_READ,    /* a Redis read */
    AVAILABLE_COUNT,   /* a Redis increment or SADD, which needs a majority too */
    AVAILABLE_MAJORITY /* a delete, a renewal or a condition */
} available_row_t;

/*  Returns the row of the same command on a relaxed key. */
available_row_t available_relax (available_row_t row);

/*  Takes the reply, in RESP2, of a gateway that stands beside `site`. */
void available_check_command (sim_t *sim, const node_t *site, available_row_t row,
                              const char *command, bytes_t reply);

/*  Takes the reply of `site` to a native get of a key that does not exist. Its `absence` must let a
 *  client write where the table takes the write (client/dispatch/prior_read.h). */
void available_check_get (sim_t *sim, const node_t *site, status_t status, bytes_t reply);

#endif
