/*  kept_states.h - keeps large states by their hash, so that a get of a few fields need not fetch
 *  and decode the whole key.
 *
 *  The first such get leaves the state here. If the next one finds the same state, it is decoded
 *  and indexed. From then on gets ask all owners for digests (digests.h), and the kept state counts
 *  as the answer of each owner that names its hash. So a get promises what it does without this
 *  table, and a write need not invalidate anything.
 *
 *  After a change, a get fetches the state in a second round trip, from this node if it is an
 *  owner. A key that changes between most gets is soon asked for whole again.
 *
 *  The table drops the least recently used states to stay within its memory, and unused ones after
 *  a minute.
 */
#ifndef CARTWHEEL_KEPT_STATES_H
#define CARTWHEEL_KEPT_STATES_H

#include "core/key/field_order.h"
#include "core/settings.h"
#include "operation.h"

/* A node with little memory keeps less (core/memory_share.h). */
constexpr uint64_t KEPT_STATES_BYTES = 32 << 20;
constexpr uint64_t KEPT_STATES_MIN_BYTES = 8192; /* A smaller state is cheap to fetch. */
constexpr uint64_t KEPT_STATES_IDLE_US = 60'000'000;
#define KEPT_STATES_BUCKETS_COUNT 1024u

/*  The coordinator reuses these facts about the whole key until a version expires. */
typedef struct {
    /* The facts hold from `from_ms` on, up to but not including `until_ms`. */
    uint64_t from_ms, until_ms;
    /* The times that a get of the whole key puts into its context, without shares. */
    seen_times_t seen;
    /* When the key's last value or share stops being visible (key_expiry_last). */
    uint64_t last_ms;
    bool counted;             /* `prefixes` and `counts` are valid. */
    key_name_list_t prefixes; /* The prefixes of the fields that were counted. The list is owned. */
    count_t counts[1 + LIMIT_PREFIXES_COUNT];
    /* The latest expiry time that has hidden something from the count (reader_view_t). */
    uint64_t hidden;
    field_order_t order; /* The order of the fields. It is built when a get first needs it. */
} kept_facts_t;

typedef struct kept_state {
    struct kept_state *next;          /* The next state in the same bucket. */
    struct kept_state *older, *newer; /* The state's neighbours in the order of last use. */
    bytes_t key, state;
    uint64_t key_hash, digest;
    uint64_t used_us, busy_until_us;
    /* The bytes that the state is charged, and the bytes that its index adds to the charge. */
    uint64_t bytes, index_bytes;
    /* How many more changes of the key gets may find before they stop asking for digests. */
    unsigned trust;
    bool indexed; /* `object`, `map`, `facts` and `shares` are valid. */
    object_t object;
    field_map_t map;
    kept_facts_t facts;
    /* The whole key's encoded shares and marks (counter_mark_carry), once a get has needed them. */
    bytes_t shares;
} kept_state_t;

typedef struct {
    uint64_t bytes, max_bytes;
    size_t min_bytes; /* A state that is smaller than this is not kept. */
    kept_state_t *oldest, *newest;
    kept_state_t *buckets[KEPT_STATES_BUCKETS_COUNT];
} kept_states_t;

/*  `self` is zeroed, and `memory_bytes` is as in setup_t. */
void kept_states_init (kept_states_t *self, const settings_t *settings, uint64_t memory_bytes);
void kept_states_clear (kept_states_t *self);
/*  Drops the states that no get has used for long. */
void kept_states_tick (kept_states_t *self, uint64_t now_us);

/*  Returns true if the get is likely to find the kept state of its key. */
bool kept_states_expect (const kept_states_t *self, const operation_t *operation);
/*  Returns a view of the key's kept state if that has this hash, or else no bytes. */
bytes_t kept_states_find (const kept_states_t *self, const operation_t *operation, uint64_t digest);

/*  If all answers of the get are the kept state, returns it with its index. Otherwise returns NULL.
 *  The result is valid until the next call that changes the table. */
kept_state_t *kept_states_use (kept_states_t *self, const operation_t *operation, uint64_t now_us);
/*  Takes any other answers, with their merge and its decoded `object`. Keeps their state if that
 *  may pay. Like kept_states_use, it returns an indexed state with the versions of `object`, or
 *  NULL.
 *
 *  A key is *busy* for a second after a get has found its kept state. Its new states are indexed at
 *  once. Its index also serves states that differ only in their ballots, as during a vote. */
kept_state_t *kept_states_take (kept_states_t *self, const operation_t *operation,
                                const object_t *object, bytes_t merged, uint64_t now_us);

/*  If the facts do not hold at this time, empties them and returns true. The caller then fills in
 *  `seen` and `last_ms`. */
bool kept_state_renew_facts (kept_state_t *self, uint64_t time_ms);
/*  Notes that `counts` and `hidden` are filled in, for these prefixes. Very long ones are not
 *  remembered. */
void kept_facts_note_counted (kept_facts_t *self, key_name_list_t prefixes);

#endif
