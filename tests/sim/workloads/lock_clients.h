/*  lock_clients.h - clients that race for a few keys with conditional writes, beside the clients of
 *  any story. They resend through other nodes, and checkers/linearizable.h judges the replies.
 *
 *  Of each three keys, one has only conditional writes, one has plain puts, increments and deletes
 *  too, and one expires and is renewed. Checker `decides`: each request has one reply, and at rest
 *  a decided get and a conditional write succeed.
 */
#ifndef CARTWHEEL_SIM_LOCK_CLIENTS_H
#define CARTWHEEL_SIM_LOCK_CLIENTS_H

#include "simulator/workload.h"

/*  With this option, most writes to a key have one coordinator. */
#define LOCKS_BUSY 1u

/*  The clients run until the main clients are done. After the faults, they read and write each
 *  key. */
extern const workload_t lock_clients_workload;

#endif
