/*  short_context.h - fits a client's context into a size, such as that of an HTTP header.
 *
 *  A context grows with each field that is written with it, and with each counter that was read.
 *  A shorter one never covers a live version that its client has not seen.
 */
#ifndef CARTWHEEL_SHORT_CONTEXT_H
#define CARTWHEEL_SHORT_CONTEXT_H

#include "object.h"

/*  Stands for shares (mark.h) that were left out. A write finds none in it. */
#define SHORT_CONTEXT_NO_SHARES "?"

/*  A client's context as context_open gives it. The caller owns the results of all functions. */
typedef struct {
    uint64_t key_hash;
    context_t context;
    seen_times_t times;
    size_t max_bytes;
} short_context_t;

/*  Seals it. While it is too long, the shares are left out, and then the expiry time. */
bytes_t short_context_trim (const short_context_t *self);
/*  Seals it with the shares of the key's state. */
bytes_t short_context_restore (const short_context_t *self, const object_t *state);
/*  Covers the same live versions of `state` without naming their fields. If that is too long, or
 *  `state` is NULL, the entries of all fields but `field` are dropped. Empty if nothing fits. If
 *  the client has seen all, the result is `read`, the state's own context, of any size. */
bytes_t short_context_make (const short_context_t *self, const object_t *state, bytes_t read,
                            bytes_t field);

#endif
