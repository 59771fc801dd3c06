/*  fallback_log.h - logs the commands that were served without a majority or a decision.
 *
 *  Their replies look like all others, so the operator has to learn of them from the gateway. The
 *  first one is logged at once. After that, one line a minute sums up the others.
 */
#ifndef CARTWHEEL_FALLBACK_LOG_H
#define CARTWHEEL_FALLBACK_LOG_H

#include <stdint.h>

/*  A zeroed log is empty. */
typedef struct {
    uint64_t logged; /* commands */
    uint64_t due_ms; /* No line is written before this time. */
    char why[200];
} fallback_log_t;

/*  Keeps the first clause of the reason why a batch has no majority. */
void fallback_log_explain (fallback_log_t *self, const char *why);
/*  Writes a line if one is due, and `merged` is more than the commands that were logged. A
 *  `now_ms` of UINT64_MAX makes a line due. */
void fallback_log_tend (fallback_log_t *self, uint64_t merged, uint64_t now_ms);

#endif
