/*  redis_claims.h - scenes (scene.h) in which four Redis gateways without options race for numbers
 *  and one-time codes: before a cut of the network, just after it, once it is noticed, and after it
 *  has healed. Checkers:
 *
 *  - `given-once`: no two increments of a key get the same number, and no code is redeemed twice,
 *    be it by DEL, MULTI GET DEL, SADD, SREM, HDEL, ZREM or ZREMRANGEBYSCORE. An increment that
 *    gets TRYAGAIN does not count.
 *  - `available`: once the cut is noticed, DEL, HSET and ZREMRANGEBYSCORE succeed on both sides.
 *    But a side with one owner refuses a further DEL of that key, which is missing there by then.
 *  - `one-redis`: without regions, a GETEX beside a SET renews only the value that it shows.
 */
#ifndef CARTWHEEL_SIM_REDIS_CLAIMS_H
#define CARTWHEEL_SIM_REDIS_CLAIMS_H

#include "simulator/scenario.h"

/*  Five nodes split into two and three. Each side has an owner of the keys. */
bool redis_claims_cut (scenario_t *plan);

/*  Two regions of three nodes lose their link. */
bool redis_claims_regions (scenario_t *plan);

#endif
