/*  reason.h - the reasons of refusals (docs/reference/protocol.md, Reasons).
 *
 *  A status says whether something was stored, and a message tells people what to do. A reason is
 *  for a program that has to tell two refusals of one status apart. Most refusals have none.
 */
/* clang-format off */
#ifndef CARTWHEEL_REASON_H
#define CARTWHEEL_REASON_H

#include "bytes.h"
#include "status.h"

/*  REASON (name in C, name for clients, its status). Only names leave a node. The clients for
 *  Python and Node.js have the same list. */
#define REASONS(REASON)                                          \
    REASON (ASK_ANOTHER, ask_another, UNAVAILABLE)               \
    REASON (UNKNOWN_TOKEN, unknown_token, FORBIDDEN)             \
    REASON (NO_SUCH_MEMBER, no_such_member, BAD_REQUEST)         \
    REASON (PUT_ID_USED, put_id_used, BAD_REQUEST)               \
    REASON (SIBLINGS_LIMIT, siblings_limit, TOO_MANY_SIBLINGS)   \
    REASON (OVERSIZED_WRITE, oversized_write, TOO_LARGE)         \
    REASON (KEY_FULL, key_full, TOO_MANY_SIBLINGS)

#define REASON(upper, lower, status) REASON_##upper,
typedef enum reason : uint8_t { REASON_NONE, REASONS (REASON) REASON_COUNT } reason_t;
#undef REASON

/*  Returns the name for clients, which is empty for REASON_NONE. */
const char *reason_name (reason_t reason);
/*  Returns the only status that goes with the reason, which is not REASON_NONE. */
status_t reason_status (reason_t reason);
/*  Returns the reason if it goes with the status, and otherwise REASON_NONE. */
reason_t reason_for (reason_t reason, status_t status);
/*  Returns the reason of that name, or REASON_NONE. */
reason_t reason_find (bytes_t name);

#endif
