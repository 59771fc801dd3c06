/*  redis_requests.c - see redis_requests.h. */
#include "redis_requests.h"

#define TYPES (REDIS_STRING | REDIS_HASH | REDIS_SET_TYPE | REDIS_ZSET)
constexpr uint64_t TTL_MIN_MS = 5;
constexpr uint64_t TTL_MAX_MS = 40'000; /* of a key that expires under the load, or soon after it */
constexpr int64_t TTL_LONG_MS = 86'400'000; /* of a key that outlasts the run */

#define PICK(rng, list) (list)[rng_below (rng, sizeof (list) / sizeof *(list))]

unsigned redis_requests_draw_uses (rng_t *rng, unsigned number, bool expires)
{
    static const unsigned tallies[] = {REDIS_STRING, REDIS_HASH, REDIS_ZSET};
    static const unsigned others[] = {
        REDIS_STRING, REDIS_STRING,   REDIS_HASH, REDIS_HASH,
        REDIS_HASH,   REDIS_SET_TYPE, REDIS_ZSET, REDIS_STRING | REDIS_HASH,
        TYPES};
    if (number == REDIS_TALLY)
        return PICK (rng, tallies);
    unsigned types = PICK (rng, others);
    return expires && (types == REDIS_STRING || rng_below (rng, 2)) ? types | REDIS_EXPIRY : types;
}

static redis_step_t s_step (redis_verb_t verb, const redis_key_t *key, unsigned number)
{
    bool adds =
        verb == REDIS_ADD || verb == REDIS_INCR || verb == REDIS_HINCRBY || verb == REDIS_ZINCRBY;
    int64_t amount = number == REDIS_TALLY ? INT64_C (1) << 2 * key->count : 1;
    return (redis_step_t){.verb = verb, .argument = adds ? amount : one_redis_value (key->count)};
}

static redis_request_t s_single (redis_verb_t verb, const redis_key_t *key, unsigned number)
{
    return (redis_request_t){{s_step (verb, key, number)}, 1};
}

redis_request_t redis_requests_draw_on_string (rng_t *rng, const redis_key_t *key, unsigned number)
{
    static const redis_verb_t verbs[][8] = {
        {REDIS_SET, REDIS_SET, REDIS_SET, REDIS_INCR, REDIS_INCR, REDIS_INCR, REDIS_INCR},
        {REDIS_SET, REDIS_SET, REDIS_SET, REDIS_GETDEL, REDIS_GETDEL, REDIS_GETDEL, REDIS_INCR},
        {REDIS_SET, REDIS_SET, REDIS_INCR, REDIS_INCR, REDIS_DEL, REDIS_SETNX, REDIS_SETXX}};
    if (number == REDIS_TALLY)
        return s_single (rng_below (rng, 2) == 0 ? REDIS_ADD : REDIS_INCR, key, number);
    return s_single (PICK (rng, verbs[number % 3]), key, number);
}

/*  Draws any command, or one of the transactions that applications send. */
static redis_request_t s_draw_any (rng_t *rng, const redis_key_t *key, unsigned number)
{
    static const redis_verb_t transactions[][2] = {
        {REDIS_INCR, REDIS_PEXPIRE},    {REDIS_INCR, REDIS_PEXPIRENX}, {REDIS_GET, REDIS_SET},
        {REDIS_HSET, REDIS_PEXPIRE},    {REDIS_HSET, REDIS_HDEL},      {REDIS_HGETALL, REDIS_DEL},
        {REDIS_HINCRBY, REDIS_HINCRBY}, {REDIS_DEL, REDIS_HSET},       {REDIS_SADD, REDIS_PEXPIRE},
        {REDIS_SREM, REDIS_SADD},       {REDIS_ZADD, REDIS_ZRANGE},    {REDIS_ZADD, REDIS_PEXPIRE}};
    if (rng_below (rng, 5) > 0)
        return s_single ((redis_verb_t) rng_below (rng, REDIS_ZRANGE + 1), key, number);
    const redis_verb_t *verbs = PICK (rng, transactions);
    return (redis_request_t){{s_step (verbs[0], key, number), s_step (verbs[1], key, number)}, 2};
}

redis_request_t redis_requests_draw (rng_t *rng, const redis_key_t *key, unsigned number)
{
    if (number == REDIS_TALLY)
        return s_single (key->uses == REDIS_HASH   ? REDIS_HINCRBY
                         : key->uses == REDIS_ZSET ? REDIS_ZINCRBY
                                                   : REDIS_INCR,
                         key, number);
    redis_request_t request;
    do
        request = s_draw_any (rng, key, number);
    while ((redis_model_uses (&request) & ~key->uses) || one_redis_is_native (&request));
    for (redis_step_t *step = request.steps; step < request.steps + request.count; step++) {
        if (step->verb >= REDIS_HSET)
            step->item = (unsigned) rng_below (rng, REDIS_ITEMS_COUNT);
        /* No two commands of a key set nearly the same long time. */
        step->ttl_ms = rng_below (rng, 3) == 0
                           ? TTL_LONG_MS * (int64_t) (key->count + 1)
                           : (int64_t) scenario_magnitude (rng, TTL_MIN_MS, TTL_MAX_MS);
    }
    return request;
}

redis_request_t redis_requests_read_all (const redis_key_t *key, unsigned number)
{
    if (number == REDIS_TALLY)
        return s_single (key->uses == REDIS_HASH   ? REDIS_HGET
                         : key->uses == REDIS_ZSET ? REDIS_ZSCORE
                                                   : REDIS_GET,
                         key, number);
    return (redis_request_t){{{.verb = REDIS_GET},
                              {.verb = REDIS_HGETALL},
                              {.verb = REDIS_SMEMBERS},
                              {.verb = REDIS_ZRANGE},
                              {.verb = REDIS_PTTL}},
                             5};
}
