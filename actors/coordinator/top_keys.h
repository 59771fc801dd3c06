/*  top_keys.h - the busiest and the largest keys of a coordinator's recent requests.
 *
 *  A sample of the requests feeds a small table (Space-Saving, Metwally et al. 2005). A new key
 *  takes the place of the rarest, and its count. Only a key's own samples are reported, so an even
 *  load shows no busy key. Counts halve every TOP_KEYS_HALF_S seconds.
 *
 *  Each request's size is compared with the least of a second table. A key that no client reads or
 *  writes leaves it after TOP_KEYS_KEPT_S seconds.
 */
#ifndef CARTWHEEL_TOP_KEYS_H
#define CARTWHEEL_TOP_KEYS_H

#include "messages/codec.h"

#define TOP_KEYS_BUSY_COUNT 64u
#define TOP_KEYS_LARGE_COUNT 16u
#define TOP_KEYS_HALF_S 10u
#define TOP_KEYS_KEPT_S 3600u

typedef struct {
    bytes_t key;      /* owned; empty: the place is free */
    uint64_t weight;  /* samples, with those that it took over; or bytes */
    uint64_t samples; /* its own */
    uint64_t bytes;   /* at its last request */
    uint64_t second;  /* of that request */
} top_entry_t;

/*  Zeroed: empty. */
typedef struct {
    uint64_t busy_hashes[TOP_KEYS_BUSY_COUNT], large_hashes[TOP_KEYS_LARGE_COUNT];
    uint64_t large_bits;  /* a bit for each of `large_hashes`, by its lowest six */
    uint64_t least_bytes; /* in `large` */
    uint64_t draw;        /* chooses the samples */
    uint64_t second;
    double span_s; /* that the counts cover */
    top_entry_t busy[TOP_KEYS_BUSY_COUNT], large[TOP_KEYS_LARGE_COUNT];
} top_keys_t;

void top_keys_clear (top_keys_t *self);

/*  A request for the key has ended. `bytes` is the key's size as it saw it; 0: not known. */
void top_keys_note (top_keys_t *self, bytes_t key, uint64_t hash, uint64_t bytes);
/*  Call once a second. */
void top_keys_tick (top_keys_t *self);

/*  The keys of both tables, in no order. The caller frees the items, which borrow their keys. */
top_key_list_t top_keys_list (const top_keys_t *self);

#endif
