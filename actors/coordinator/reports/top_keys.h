/*  top_keys.h - the busiest and the largest keys of a coordinator's recent requests.
 *
 *  A sample of the requests feeds a small table (Space-Saving, Metwally et al. 2005). A new key
 *  replaces the rarest one, and inherits its count. Only a key's own samples are reported, so an
 *  even load shows no busy key. Counts halve every TOP_KEYS_HALF_S seconds.
 *
 *  Each request's size is compared with the smallest entry of a second table. A key that no client
 *  reads or writes leaves it after TOP_KEYS_KEPT_S seconds.
 */
#ifndef CARTWHEEL_TOP_KEYS_H
#define CARTWHEEL_TOP_KEYS_H

#include "messages/codec.h"

#define TOP_KEYS_BUSY_COUNT 64u
#define TOP_KEYS_LARGE_COUNT 16u
constexpr uint64_t TOP_KEYS_HALF_S = 10;
constexpr uint64_t TOP_KEYS_KEPT_S = 3'600;

typedef struct {
    bytes_t key; /* The key, which is owned. It is empty if the place is free. */
    /* In `busy`, the key's samples, including inherited ones. In `large`, the key's bytes. */
    uint64_t weight;
    uint64_t samples; /* The key's own samples, without inherited ones. */
    uint64_t bytes;   /* the key's size at its last request */
    uint64_t second;  /* The second of the key's last request, as top_keys_t counts seconds. */
} top_entry_t;

/*  Zeroed: empty. */
typedef struct {
    uint64_t busy_hashes[TOP_KEYS_BUSY_COUNT], large_hashes[TOP_KEYS_LARGE_COUNT];
    uint64_t large_bits; /* a filter: bit `hash % 64` is set for each of `large_hashes` */
    uint64_t min_bytes;  /* the smallest size in `large` */
    uint64_t draw;       /* The state of the random generator that chooses the samples. */
    uint64_t second;
    double span_s; /* the time that the samples cover */
    top_entry_t busy[TOP_KEYS_BUSY_COUNT], large[TOP_KEYS_LARGE_COUNT];
} top_keys_t;

void top_keys_clear (top_keys_t *self);

/*  Records a finished request. `bytes` is the key's size as the request saw it, or 0 if unknown. */
void top_keys_note (top_keys_t *self, bytes_t key, uint64_t hash, uint64_t bytes);
/*  Call once a second. */
void top_keys_tick (top_keys_t *self);

/*  Returns the keys of both tables, unsorted. The caller frees the items, which borrow the keys. */
top_key_list_t top_keys_list (const top_keys_t *self);

#endif
