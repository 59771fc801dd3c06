/*  blind_writes.h - the promises of a write with `replace`, which has no context to judge it by.
 *
 *  It may remove the writes that were sent before its `ok`. With `replaced`, it must have removed
 *  the strict writes that were acknowledged before it. shop_replies.h checks reads by both rules.
 *
 *  Checker `replaced` reports an item that is left. Checker `late-replace`: no home uses its own
 *  context after the write's `ok`.
 */
#ifndef CARTWHEEL_SIM_BLIND_WRITES_H
#define CARTWHEEL_SIM_BLIND_WRITES_H

#include "shop_history.h"

/*  Call it for each new write of the key, of any kind. */
void blind_writes_sent (shop_key_t *key, shop_write_t *write);
/*  Call when a mint of the write has changed a record. `removes` is true if the mint has dropped a
 *  live version that the request's context does not cover. */
void blind_writes_minted (sim_t *sim, const shop_write_t *write, bool removes);
/*  Call when the write's reply has `replaced`. */
void blind_writes_replaced (const shop_key_t *key, shop_write_t *write);

#endif
