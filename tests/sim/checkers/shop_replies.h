/*  shop_replies.h - the promises to shop_clients.h that hold in any race. The checkers find:
 *
 *  - `stays-deleted`: a value is back after a write that removed it, with or without a renewal.
 *  - `reset`: an add is counted after a write that had read and removed it, or is counted twice. Or
 *    an acknowledged add is missing, although no write had read it.
 *  - `renewed`: an acknowledged value is missing, although each end was put off in time.
 *  - `whole-write`: a reply shows one change of a write, and not another.
 *  - `times`: a value has a time at which it was not being written, or `newest` shows several.
 *  - `hidden-by-earlier-end`, `lost-after-renewal`, `lost-by-wrong-clock`: an item is missing, and
 *    the only expiry time that may explain it was before its write, was renewed in time, or passed
 *    on a clock that was ahead.
 *
 *  A strict read must have the strict writes that were acknowledged before it, and a read at rest
 *  all acknowledged ones. one_server.h is exact about expiry times.
 */
#ifndef CARTWHEEL_SIM_SHOP_REPLIES_H
#define CARTWHEEL_SIM_SHOP_REPLIES_H

#include "simulator/sim_state.h"

/*  Checks the reply to a `get` or a `ttl`, and keeps its context. */
void shop_replies_read (sim_t *sim, uint32_t attempt, status_t status, const get_reply_t *got);

/*  Checks a count that must have all acknowledged writes. */
void shop_replies_count (sim_t *sim, uint32_t number, unsigned field, int64_t count);

/*  Records the reply to a write, and keeps its context. */
void shop_replies_write (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame);

#endif
