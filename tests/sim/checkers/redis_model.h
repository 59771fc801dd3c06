/*  redis_model.h - one key of one Redis server: its commands, and the replies that they get; pure.
 *
 *  It shares no code with the gateway. All values, fields, members and scores are whole numbers, so
 *  a reply is a list of numbers. A command takes effect at an unknown moment between its request
 *  and its reply, so the model knows an expiry time only as a range.
 */
#ifndef CARTWHEEL_SIM_REDIS_MODEL_H
#define CARTWHEEL_SIM_REDIS_MODEL_H

#include "messages/bytes.h"

#define REDIS_ITEMS_COUNT 3u    /* fields or members of a key; their names are 1, 2 and 3 */
#define REDIS_STEPS_COUNT 5u    /* of a MULTI */
#define REDIS_NUMBERS_COUNT 24u /* of a reply */

/*  These numbers stand for the other parts of a reply. */
#define REDIS_NIL INT64_MIN
#define REDIS_OK (INT64_MIN + 1)
#define REDIS_WRONGTYPE (INT64_MIN + 2)

/*  A command uses these features of a key, as bits. The first four are also the key's types. */
enum { REDIS_STRING = 1, REDIS_HASH = 2, REDIS_SET_TYPE = 4, REDIS_ZSET = 8, REDIS_EXPIRY = 16 };

/*  VERB (name, what it uses, text). In the text, @ is the key, # the item, $ the argument, and ~
 *  the time to live. ADD is a native increment, and LOOK a native decided read. */
#define REDIS_VERBS(VERB)                                       \
    VERB (GET, REDIS_STRING, "GET @")                           \
    VERB (SET, REDIS_STRING, "SET @ $")                         \
    VERB (ADD, REDIS_STRING, "add @ $")                         \
    VERB (INCR, REDIS_STRING, "INCRBY @ $")                     \
    VERB (DEL, 0, "DEL @")                                      \
    VERB (GETDEL, REDIS_STRING, "GETDEL @")                     \
    VERB (SETNX, REDIS_STRING, "SETNX @ $")                     \
    VERB (SETXX, REDIS_STRING, "SET @ $ XX")                    \
    VERB (LOOK, REDIS_STRING, "get @")                          \
    VERB (EXISTS, 0, "EXISTS @")                                \
    VERB (PSETEX, REDIS_STRING | REDIS_EXPIRY, "SET @ $ PX ~")  \
    VERB (LOCK, REDIS_STRING | REDIS_EXPIRY, "SET @ $ NX PX ~") \
    VERB (PEXPIRE, REDIS_EXPIRY, "PEXPIRE @ ~")                 \
    VERB (PEXPIRENX, REDIS_EXPIRY, "PEXPIRE @ ~ NX")            \
    VERB (PERSIST, REDIS_EXPIRY, "PERSIST @")                   \
    VERB (PTTL, REDIS_EXPIRY, "PTTL @")                         \
    VERB (HSET, REDIS_HASH, "HSET @ # $")                       \
    VERB (HSETNX, REDIS_HASH, "HSETNX @ # $")                   \
    VERB (HINCRBY, REDIS_HASH, "HINCRBY @ # $")                 \
    VERB (HDEL, REDIS_HASH, "HDEL @ #")                         \
    VERB (HGET, REDIS_HASH, "HGET @ #")                         \
    VERB (HLEN, REDIS_HASH, "HLEN @")                           \
    VERB (HGETALL, REDIS_HASH, "HGETALL @")                     \
    VERB (SADD, REDIS_SET_TYPE, "SADD @ #")                     \
    VERB (SREM, REDIS_SET_TYPE, "SREM @ #")                     \
    VERB (SISMEMBER, REDIS_SET_TYPE, "SISMEMBER @ #")           \
    VERB (SMEMBERS, REDIS_SET_TYPE, "SMEMBERS @")               \
    VERB (ZADD, REDIS_ZSET, "ZADD @ $ #")                       \
    VERB (ZINCRBY, REDIS_ZSET, "ZINCRBY @ $ #")                 \
    VERB (ZREM, REDIS_ZSET, "ZREM @ #")                         \
    VERB (ZPOPMIN, REDIS_ZSET, "ZPOPMIN @")                     \
    VERB (ZSCORE, REDIS_ZSET, "ZSCORE @ #")                     \
    VERB (ZRANGE, REDIS_ZSET, "ZRANGE @ 0 -1 WITHSCORES")

#define VERB(name, uses, text) REDIS_##name,
typedef enum { REDIS_VERBS (VERB) } redis_verb_t;
#undef VERB

typedef struct {
    redis_verb_t verb;
    unsigned item;    /* below REDIS_ITEMS_COUNT; 0 for a string */
    int64_t argument; /* the new value or score, or the amount */
    int64_t ttl_ms;
} redis_step_t;

/*  One command, or a MULTI of several. */
typedef struct {
    redis_step_t steps[REDIS_STEPS_COUNT];
    unsigned count;
} redis_request_t;

/*  The numbers of a reply in their order, without the lengths of arrays. */
typedef struct {
    int64_t numbers[REDIS_NUMBERS_COUNT];
    unsigned count;
} redis_reply_t;

/*  A range of the simulator's time in ms, with both ends. */
typedef struct {
    int64_t min, max;
} redis_range_t;

/*  An item as the store has it. Redis shows the sum of `value` and `count`. */
typedef struct {
    int64_t exists, value, count;
} redis_item_t;

/*  Zeroed, it is a missing key. It has no padding, so equal keys have equal bytes. */
typedef struct {
    int64_t type;
    redis_item_t items[REDIS_ITEMS_COUNT];
    redis_range_t expiry; /* zeroed: it has none */
} redis_state_t;

/*  Returns what the request's commands use, as bits. */
unsigned redis_model_uses (const redis_request_t *request);
/*  Appends the request as inline commands. Returns their number, with MULTI and EXEC. */
unsigned redis_model_write (const redis_request_t *request, const char *key, buffer_t *text);
/*  Reads whole replies in RESP2. Each error counts as WRONGTYPE. */
redis_reply_t redis_model_read (bytes_t text);
/*  Appends the reply's numbers as words for a person, each after a blank. */
void redis_model_write_reply (const redis_reply_t *reply, buffer_t *text);

/*  Returns true if the command has a time to live. */
bool redis_model_sets_expiry (const redis_step_t *step);
/*  Returns the expiry time that it sets at some moment of `when`, or a zeroed range. */
redis_range_t redis_model_expiry (const redis_step_t *step, redis_range_t when);

/*  Runs the request at some moment of `when`. Returns true if Redis may give this reply. The model
 *  lets no key expire: the caller chooses that moment, and then zeroes the state. */
bool redis_model_run (redis_state_t *state, const redis_request_t *request, redis_range_t when,
                      const redis_reply_t *reply);

#endif
