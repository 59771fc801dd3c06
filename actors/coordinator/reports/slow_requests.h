/*  slow_requests.h - the slow requests of a coordinator, like the SLOWLOG of Redis, and its pauses
 *  (docs/reference/protocol.md, Slow requests).
 *
 *  The log keeps the latest entries. An entry that leaves them may go on to a table of the slowest,
 *  so that a flood of slow requests does not hide the worst one. In that table, an entry that is
 *  older than SLOW_REQUESTS_FRESH_MS gives way to any other.
 *
 *  Each entry is also published without its key, up to SLOW_REQUESTS_EVENTS_COUNT a second.
 */
#ifndef CARTWHEEL_SLOW_REQUESTS_H
#define CARTWHEEL_SLOW_REQUESTS_H

#include "actors/coordinator/operation.h"

#define SLOW_REQUESTS_LATEST_COUNT 64u
#define SLOW_REQUESTS_SLOWEST_COUNT 64u
constexpr uint64_t SLOW_REQUESTS_FRESH_MS = 3'600'000;
#define SLOW_REQUESTS_EVENTS_COUNT 10u

typedef struct coordinator coordinator_t;

/*  Zeroed: empty. A place whose `has` is 0 is free. */
typedef struct {
    /* The latest entries, in a ring buffer. `count` names the next place. */
    slow_request_t latest[SLOW_REQUESTS_LATEST_COUNT];
    slow_request_t slowest[SLOW_REQUESTS_SLOWEST_COUNT];
    uint64_t count;     /* The number of entries since the process started. */
    uint64_t second_us; /* when the current second of events ends */
    unsigned events;    /* The number of events in the second that ends at `second_us`. */
    uint64_t omitted;   /* entries without an event since the last event */
} slow_requests_t;

void slow_requests_clear (slow_requests_t *self);

/*  Keeps a slow request whose client has just got `status`. Takes the list, which is that of
 *  `explain`. */
void slow_requests_note (coordinator_t *self, const operation_t *operation, status_t status,
                         attempt_list_t receipt);
/*  Keeps the pause that has just ended (pauses.h), if it is longer than request/slow. */
void slow_requests_note_pause (coordinator_t *self);

/*  Returns all entries, unsorted. The caller frees the items, which borrow their contents. */
slow_request_list_t slow_requests_list (const slow_requests_t *self);

#endif
