/*  try_limits.c - see try_limits.h. */
#include "try_limits.h"

#include "messages/minmax.h"

constexpr uint64_t SILENT_MAX_MS = 1'000;
constexpr uint64_t UPLOAD_BYTES_A_MS = 1'000;
#define COPIES_COUNT 4u   /* of a large value, behind which a probe may wait on the node's link */
#define FIRST_PACE 10000u /* 0.8 Mbit/s */
constexpr uint64_t PACE_BYTES = 1'000'000;
#define PACE_FACTOR 3u /* An upload may take so many times as long as the last one. */

uint32_t try_limits_silent_ms (uint32_t timeout_ms)
{
    uint32_t share_ms = (uint32_t) MIN_OF (timeout_ms / 6, SILENT_MAX_MS);
    return (uint32_t) MIN_OF (timeout_ms / 3, MAX_OF (share_ms, TRY_SILENT_MS));
}

try_limits_t try_limits_of (uint32_t timeout_ms, try_kind_t kind, uint32_t bytes, uint32_t mean_ms)
{
    try_limits_t self = {.silent_ms = MAX_OF (try_limits_silent_ms (timeout_ms), 1),
                         .upload_ms = bytes / UPLOAD_BYTES_A_MS};
    self.stuck_ms = (uint32_t) MIN_OF (3 * self.silent_ms / 2, SILENT_MAX_MS);
    if (kind == TRY_LARGE)
        self.stuck_ms = MAX_OF (self.stuck_ms + COPIES_COUNT * self.upload_ms, timeout_ms / 2);
    else if (kind != TRY_ONCE)
        self.hedge_ms = MAX_OF (self.silent_ms, MIN_OF (3 * mean_ms, timeout_ms / 2));
    return self;
}

uint64_t try_limits_upload_ms (const try_limits_t *self, uint64_t pace, uint64_t queued_bytes)
{
    return MAX_OF (self->upload_ms, (pace ? pace : FIRST_PACE) * queued_bytes / PACE_BYTES);
}

uint64_t try_limits_next_pace (uint64_t pace, uint64_t queued_bytes, uint64_t took_ms)
{
    pace = pace ? pace : FIRST_PACE;
    return MAX_OF (pace - pace / 4, PACE_FACTOR * took_ms * PACE_BYTES / queued_bytes);
}
