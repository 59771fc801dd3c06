/*  try_limits.h - the times after which a client doubts a try. All clients follow one table of
 *  them, in tests/client/cases.json.
 *
 *  None of them limits the node, which has the call's whole deadline. A try that is merely slow is
 *  therefore never cut off (Dean and Barroso, "The Tail at Scale", 2013).
 *
 *  A large plain write expires like a small one, plus the time of its upload. That time must be
 *  chosen before the upload, and a write that misses it is uploaded again. So the client keeps a
 *  *pace*: the ms that it allows for each MB. It begins with that of a slow link, rises at once
 *  after a slow write, and falls gradually. A zero stands for the first pace.
 */
#ifndef CARTWHEEL_CLIENT_TRY_LIMITS_H
#define CARTWHEEL_CLIENT_TRY_LIMITS_H

#include <stdint.h>

constexpr uint64_t TRY_SILENT_MS = 500; /* covers a lost packet on a link between regions */
constexpr uint64_t TRY_LARGE_BYTES = 32'768;

typedef enum {
    TRY_READ,  /* It changes nothing, so two nodes may work on it at once. */
    TRY_PLAIN, /* a small write without a tag or a ticket */
    TRY_ONCE,  /* decided, conditional, an increment or a turn: a second try would hinder it */
    TRY_LARGE, /* any write of TRY_LARGE_BYTES or more */
} try_kind_t;

typedef struct {
    uint32_t silent_ms; /* A node that sends nothing for so long is frozen (health_check.h). */
    uint32_t upload_ms; /* A ping may wait so long behind the request. */
    uint32_t hedge_ms;  /* A read goes to a second node, and a plain write expires; else 0. */
    uint32_t stuck_ms;  /* A node that finishes nothing for so long is cut off (try_queue.h). */
} try_limits_t;

/*  Returns `silent_ms` for a call with this time-out. */
uint32_t try_limits_silent_ms (uint32_t timeout_ms);
/*  `bytes` are those of a write. `mean_ms` is the node's usual time for such a request, or 0. */
try_limits_t try_limits_of (uint32_t timeout_ms, try_kind_t kind, uint32_t bytes, uint32_t mean_ms);

/*  Returns the time to allow for the upload of a large write. `queued_bytes` are its own, and those
 *  of the unanswered writes before it on the connection. */
uint64_t try_limits_upload_ms (const try_limits_t *self, uint64_t pace, uint64_t queued_bytes);
/*  Returns the pace after a large write was answered in `took_ms`. */
uint64_t try_limits_next_pace (uint64_t pace, uint64_t queued_bytes, uint64_t took_ms);

#endif
