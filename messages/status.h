/*  status.h - the statuses for clients (protocol.md, Replies), and the results of replicas. */
/* clang-format off */
#ifndef CARTWHEEL_STATUS_H
#define CARTWHEEL_STATUS_H

#include <stdint.h>

/*  STATUS (name in C, name for clients). Nodes exchange the number, so new ones go at the end. No
 *  node sends `no_node`, but its number is part of the C client's released interface. */
#define STATUSES(STATUS)                          \
    STATUS (OK, ok)                               \
    STATUS (NOT_FOUND, not_found)                 \
    STATUS (BAD_REQUEST, bad_request)             \
    STATUS (BAD_CONTEXT, bad_context)             \
    STATUS (TOO_LARGE, too_large)                 \
    STATUS (TOO_MANY_SIBLINGS, too_many_siblings) \
    STATUS (UNAVAILABLE, unavailable)             \
    STATUS (TIMEOUT, timeout)                     \
    STATUS (UNKNOWN, unknown)                     \
    STATUS (OVERLOADED, overloaded)               \
    STATUS (READ_ONLY, read_only)                 \
    STATUS (FORBIDDEN, forbidden)                 \
    STATUS (INTERNAL, internal)                   \
    STATUS (NO_NODE, no_node)                     \
    STATUS (CHANGED, changed)

#define STATUS(upper, lower) STATUS_##upper,
typedef enum status : uint8_t { STATUSES (STATUS) STATUS_COUNT } status_t;
#undef STATUS

/*  The outcome of an attempt: the `result` of `explain`, a number between nodes. */
#define RESULTS(RESULT)       \
    RESULT (STORED, stored)   \
    RESULT (HINTED, hinted)   \
    RESULT (FOUND, found)     \
    RESULT (ABSENT, absent)   \
    RESULT (REFUSED, refused) \
    RESULT (PENDING, pending) \
    RESULT (DOWN, down)

#define RESULT(upper, lower) RESULT_##upper,
typedef enum result : uint8_t { RESULTS (RESULT) RESULT_COUNT } result_t;
#undef RESULT

/*  The steps of a purge, in their order (actors/antientropy/purge.h). */
typedef enum purge_step : uint8_t {
    PURGE_LOOK, PURGE_PREPARE, PURGE_CLEAR, PURGE_REMOVE, /* in steps */
    PURGE_CONFIRM, PURGE_DROP, PURGE_DEFER,               /* by age; they need CAPABILITY_BRIEF */
    PURGE_STEP_COUNT
} purge_step_t;

/*  A node's answer for one key. A purge in steps uses only the first two. */
typedef enum { PURGE_DIFFERS, PURGE_AGREED, PURGE_LATER, PURGE_NOT_DUE } purge_verdict_t;

/*  The aim of a purge for one key. */
typedef enum purge_aim : uint8_t {
    PURGE_FORGETS, /* a tombstone, or entries of a context */
    PURGE_ENDS,    /* the versions of an expired key are removed */
    PURGE_FOLDS,   /* shares of past processes become one */
    PURGE_AIM_COUNT
} purge_aim_t;

/*  The name on the wire; "internal" or "refused" for a number that is none. */
const char *status_name (status_t status);
const char *result_name (result_t result);
/*  Returns the status that a node sends under that name, or STATUS_COUNT. */
status_t status_find (const char *name);

#endif
