/*  shop_clients.h - clients that keep sessions, carts and counts, in place of those of
 *  random_clients.h. They use `write`, `expire`, `persist`, `ttl`, `keep_ttl`, `times` and `newest`
 *  beside the single writes, and delete counts.
 *
 *  Each client has a key of its own, which it reads and writes in turn, with default options or
 *  with strict quorums (checkers/one_server.h). All clients also race for a few common keys, with
 *  any quorum and with old contexts (checkers/shop_replies.h). A key that is used up is replaced by
 *  a new one.
 */
#ifndef CARTWHEEL_SIM_SHOP_CLIENTS_H
#define CARTWHEEL_SIM_SHOP_CLIENTS_H

#include "simulator/workload.h"

/*  The options of the workload. */
#define SHOP_RESETS 1u /* The clients only race for counts that do not end. */
#define SHOP_FOLDS 2u  /* The clients keep a few counts, for long enough that shares are folded. */
#define SHOP_BLIND 4u  /* The clients also write with `replace`. */

extern const workload_t shop_clients_workload;

#endif
