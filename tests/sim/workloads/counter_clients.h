/*  counter_clients.h - clients that add to counts, in place of those of random_clients.h. They add
 *  with tickets, repeat unanswered adds through other nodes, and read.
 *
 *  Add number i of a key has the amount 4 to the power of i. So each base-4 digit of a count says
 *  how often that add was counted (checkers/counts.h).
 */
#ifndef CARTWHEEL_SIM_COUNTER_CLIENTS_H
#define CARTWHEEL_SIM_COUNTER_CLIENTS_H

#include "simulator/workload.h"

/*  With this option, all nodes are killed just before the first add. */
#define COUNTS_BLACKOUT 1u

extern const workload_t counter_clients_workload;

/*  The ticket in the reply to an add, owned. */
bytes_t counter_clients_ticket (status_t status, bytes_t frame);

#endif
