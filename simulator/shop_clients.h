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

#include "sim_state.h"

/*  Installs them as the clients of the run. */
void shop_clients_init (sim_t *sim);
void shop_clients_clear (sim_t *sim);

#endif
