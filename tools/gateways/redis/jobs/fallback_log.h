/*  fallback_log.h - logs the commands that have lacked a majority or a decision: those that have
 *  merged, and the increments and claims that were refused.
 *
 *  The replies of the first look like all others, and libraries hide errors. So the operator has to
 *  learn of both from the gateway. The first one of each kind is logged at once. After that, one
 *  line a minute sums up the others.
 */
#ifndef CARTWHEEL_FALLBACK_LOG_H
#define CARTWHEEL_FALLBACK_LOG_H

#include <stdint.h>

#define FALLBACK_LOG_REMEDY                                                                 \
    "to keep carts, tags and tallies writeable without a majority, start the gateway with " \
    "--relaxed GLOB for their keys; let it match no lock or claim"

typedef struct {
    uint64_t logged; /* commands */
    uint64_t due_ms; /* No line is written before this time. */
    char why[200];
} fallback_topic_t;

/*  A zeroed log is empty. */
typedef struct {
    fallback_topic_t merges, refusals;
    uint64_t refused; /* commands */
} fallback_log_t;

/*  Keeps the first clause of the reason why a batch merges. */
void fallback_log_explain (fallback_log_t *self, const char *why);
/*  Counts a command that was refused, because it counts and has no majority. */
void fallback_log_note_refusal (fallback_log_t *self, const char *why);
/*  Writes the lines that are due. `merged` counts all commands that have merged. A `now_ms` of
 *  UINT64_MAX makes each line due. */
void fallback_log_tend (fallback_log_t *self, uint64_t merged, uint64_t now_ms);

#endif
