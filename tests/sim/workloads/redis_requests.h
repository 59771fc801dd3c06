/*  redis_requests.h - draws what the clients of redis_clients.h ask for.
 *
 *  Each key draws the types that its commands use, and whether it gets expiry times. Most keys have
 *  one type, because commands that only get WRONGTYPE show little.
 */
#ifndef CARTWHEEL_SIM_REDIS_REQUESTS_H
#define CARTWHEEL_SIM_REDIS_REQUESTS_H

#include "core/rng.h"
#include "tests/sim/checkers/one_redis.h"

/*  Draws `uses` for the key with this number. Without `expires`, it gets no expiry times. */
unsigned redis_requests_draw_uses (rng_t *rng, unsigned number, bool expires);

/*  These draw the next request of the key with this number. The first has only the commands of a
 *  string without an expiry time, and the second all that the key uses. */
redis_request_t redis_requests_draw_on_string (rng_t *rng, const redis_key_t *key, unsigned number);
redis_request_t redis_requests_draw (rng_t *rng, const redis_key_t *key, unsigned number);

/*  Returns a read of all that the key may have. */
redis_request_t redis_requests_read_all (const redis_key_t *key, unsigned number);

#endif
