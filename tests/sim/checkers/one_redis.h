/*  one_redis.h - holds the commands of redis_clients.h to one Redis server (redis_model.h).
 *
 *      one-redis    A key's writes take effect one after another, each between its request and its
 *                   reply, and those of a pipeline in their order. The reads that overlap no write
 *                   of another client fit that order. The search is that of Wing and Gong (1993).
 *      redis-read   Any other read shows all earlier writes, and some of those beside it.
 *      tally        Beside plain increments and folds, each increment counts once. A refused one
 *                   never does. All conditional writes of a counter have one share, and at most one
 *                   more for each start of a node.
 *
 *  A plain SET or a renewal is *late* if it may have needed over a second to reach a majority. A
 *  late SET may be lost to a write beside it, or keep increments that it has not read. A SET that
 *  was minted again may take effect again, at another home also by its expiry time alone. It undoes
 *  no SET or delete that began after its reply. README.md has the exemptions.
 */
#ifndef CARTWHEEL_SIM_ONE_REDIS_H
#define CARTWHEEL_SIM_ONE_REDIS_H

#include "redis_model.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/sim_state.h"

#define REDIS_KEYS_COUNT 64u
#define REDIS_COMMANDS_COUNT 25u      /* for each key; the tally has two bits for each */
#define REDIS_TALLY 0u                /* the key that has only increments */
#define REDIS_VALUES_APART 1000       /* The values of two commands differ by a multiple of this. */
constexpr int64_t REDIS_SKEW_MS = 40; /* A clock that is so near the true time is not wrong. */

typedef enum {
    REDIS_VOID,   /* It has no reply, and no effect. */
    REDIS_READ,   /* It was answered, and has changed nothing. */
    REDIS_UNSURE, /* It takes effect once or never, at any time after its request. */
    REDIS_WRITTEN,
} redis_outcome_t;

typedef struct {
    redis_request_t request;
    redis_outcome_t outcome;
    redis_reply_t reply; /* If it is REDIS_UNSURE, the reply that its last write would have got. */
    bool merged;         /* It has had no majority, so `reply` may be old. */
    bool acknowledged;   /* It is a write that has got its reply, also if it has merged. */
    bool at_rest;        /* It is a read after the faults, when no other command is open. */
    bool left_proposal; /* It is a read at rest, and the key still had an open proposal after it. */
    uint32_t connection; /* differs for each connection of a client */
    uint64_t began_us, wrote_us, ended_us;
    unsigned mints;  /* the number of mints of a SET or a renewal that homes have taken */
    uint64_t homes;  /* the homes that have taken a mint of the command, as bits */
    bool met_expiry; /* While it was open, a decided write has found the key expired. */
} redis_command_t;

typedef struct {
    redis_command_t commands[REDIS_COMMANDS_COUNT];
    unsigned count;
    unsigned uses; /* the types and features that the key's commands use, as bits (redis_model.h) */
    /* A majority of its owners may have lost a write, or a write has merged. Only what was answered
     * before this time is judged. UINT64_MAX: all is. */
    uint64_t forfeit_us;
    exemption_t forfeit_by;
} redis_key_t;

typedef struct redis_history {
    redis_key_t keys[REDIS_KEYS_COUNT];
    unsigned used;            /* the number of keys that have been opened */
    uint64_t misled_first_us; /* when a node first ran with a wrong clock; 0: never */
    uint64_t misled_us;       /* when a node last ran with a wrong clock */
    uint64_t starts;          /* how often nodes had started before the first key was opened */
    bool all_types;           /* The clients use all types and expiry times, and some hang up. */
} redis_history_t;

/*  Adds this checker to the run, with an empty history. */
void one_redis_begin (sim_t *sim, bool all_types);
redis_history_t *one_redis_history (const sim_t *sim);

/*  Returns true if the request goes to a node, and not to a gateway. */
bool one_redis_is_native (const redis_request_t *request);

/*  Returns true if a renewal has answered 0 after a try of it was minted. That try may have found
 *  the key, so the command counts as a write. */
bool one_redis_is_emptied (const redis_command_t *command);

/*  Returns the value that the command with this number writes. */
int64_t one_redis_value (unsigned number);
/*  Reads decimal digits up to the first other byte. */
int64_t one_redis_number (bytes_t text);

/*  Takes the next unused key, if there is one. Its commands have these `uses`. */
void one_redis_open_key (sim_t *sim, unsigned uses);
/*  Lowers the key's `forfeit_us` to this time, at which a write has merged. */
void one_redis_forfeit (redis_key_t *key, uint64_t since_us);

/*  Returns true if a member has a proposal for the key that a decided get would commit. */
bool one_redis_has_proposal (const sim_t *sim, unsigned key);

/*  Checks all keys. The last commands of each are reads at rest. */
void one_redis_check (sim_t *sim);

#endif
