/*  hot_key.c - see hot_key.h. */
#include "hot_key.h"

#include <xxhash.h>

#include "messages/minmax.h"

#define UNCHANGED_COUNT 3u       /* a read may miss the newest siblings, which are on their way */
constexpr uint64_t PAUSE_MS = 8; /* the bound of the first pause, which is random */
#define DOUBTS_COUNT 16u
#define DOUBLINGS_COUNT 5u
/* A try with less time would only turn the refusal into `unknown`. */
constexpr uint64_t LEFT_MS = 100;

int hot_key_pause_ms (hot_key_t *self, cw_status_t status, cw_bytes_t context)
{
    bool in_doubt = status == CW_UNKNOWN && self->repeatable;
    if (in_doubt ? ++self->doubts > DOUBTS_COUNT : status != CW_TOO_MANY_SIBLINGS)
        return -1;
    uint64_t hash = XXH3_64bits (context.data, context.size);
    self->unchanged = hash == self->context_hash ? self->unchanged + 1 : 0;
    self->context_hash = hash;
    return self->unchanged >= UNCHANGED_COUNT ? -1 : hot_key_back_off_ms (self);
}

int hot_key_back_off_ms (hot_key_t *self)
{
    uint8_t drawn[CW_PUT_ID_BYTES];
    cw_put_id (drawn);
    unsigned pause_ms =
        drawn[0] % ((unsigned) PAUSE_MS << MIN_OF (self->refusals, DOUBLINGS_COUNT));
    self->refusals++;
    if (clock_now_ms () + pause_ms + LEFT_MS >= self->deadline_ms)
        return -1;
    return (int) pause_ms;
}
