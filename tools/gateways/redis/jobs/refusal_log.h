/*  refusal_log.h - counts refusals by command, and logs the first of each kind.
 *
 *  Many libraries hide errors, so the operator has to learn them from the gateway. A kind is a
 *  command with a reason. Clients choose both, so their numbers are bounded.
 */
#ifndef CARTWHEEL_REFUSAL_LOG_H
#define CARTWHEEL_REFUSAL_LOG_H

#include "messages/bytes.h"

#define REFUSAL_LOG_COUNT 384u
#define REFUSAL_LOG_UNKNOWN_COUNT 32u
#define REFUSAL_LOG_REASONS_COUNT 16u

typedef struct {
    char name[32]; /* It has only small letters, digits and `_`. */
    uint64_t count;
    uint32_t reasons[REFUSAL_LOG_REASONS_COUNT]; /* Each is a hash, or 0. */
} refused_command_t;

/*  A zeroed log is empty. */
typedef struct {
    refused_command_t commands[REFUSAL_LOG_COUNT];
    size_t count, unknown_count;
} refusal_log_t;

/*  `known` is true if Redis has this command. Names beyond the limits are counted as "other". */
void refusal_log_note (refusal_log_t *self, bytes_t command, bool known, bytes_t reason);

#endif
