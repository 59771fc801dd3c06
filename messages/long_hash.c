/*  long_hash.c - see long_hash.h. */
#include "long_hash.h"

#include <xxhash.h>

/*  It is NULL if libxxhash was built without its dispatcher, as on arm64. */
extern __typeof__ (XXH3_64bits_update) XXH3_64bits_update_dispatch __attribute__ ((weak));

__attribute__ ((noinline)) bool long_hash_try (bytes_t head, bytes_t body, uint64_t *hash)
{
    if (XXH3_64bits_update_dispatch == NULL)
        return false;
    XXH3_state_t *state = XXH3_createState (); /* Its layout may differ between versions. */
    if (state == NULL)
        return false;
    XXH3_64bits_reset (state);
    if (head.size > 0)
        XXH3_64bits_update (state, head.data, head.size);
    XXH3_64bits_update_dispatch (state, body.data, body.size);
    *hash = XXH3_64bits_digest (state);
    XXH3_freeState (state);
    return true;
}
