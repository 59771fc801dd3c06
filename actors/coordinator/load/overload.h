/*  overload.h - refuses the requests for keys that would not finish in their time.
 *
 *  A request would take as long as those in progress, by their number or by their bytes (Little's
 *  law). That alone is no reason to refuse it: slow flushes, distance, a dead node or a pause make
 *  requests long too. So pings must also show a standing queue at so many owners of the key that
 *  the others are no quorum (pings.h). A write is also refused if those queues alone are too long.
 *
 *  Overload begins when requests near their time-out. From then on the limits are lower, so that
 *  writes with several round trips finish too. It ends a second after the last refusal. All limits
 *  are shares of the request's own time-out, so a batch that can wait is served.
 *
 *  Every three seconds, requests may wait as long as before the overload, or a pool of workers
 *  between both limits would be refused for ever. The limit on queues stays low, because pings show
 *  a new queue too late to stop a flood.
 */
#ifndef CARTWHEEL_OVERLOAD_H
#define CARTWHEEL_OVERLOAD_H

#include "core/event.h"
#include "actors/coordinator/operation.h"

/*  From this size on, one write or several requests together count as much work. */
constexpr uint64_t OVERLOAD_LARGE_BYTES = 65'536;

typedef struct coordinator coordinator_t;

/*  Probes carry these numbers. */
typedef enum shortage : uint8_t {
    SHORTAGE_NONE,
    SHORTAGE_CPU,
    SHORTAGE_DISK,
    SHORTAGE_LINK
} shortage_t;

/*  It begins zeroed. */
typedef struct {
    uint64_t bytes;         /* The bytes of the requests in progress. */
    uint64_t busy_us;       /* the recent time with much work in progress */
    uint64_t replies;       /* requests that were answered before their deadline during `busy_us` */
    uint64_t replied_bytes; /* The bytes of the requests that `replies` counts. */
    uint64_t counted_us;    /* when `busy_us` was last brought up to date */
    uint64_t busy_until_us; /* when `busy_us` last grew */
    uint64_t slow_us;       /* Until this time, even a few requests count as much work. */
    uint64_t queued_us;     /* Until this time, the last queue of large values still counts. */
    uint64_t until_us;      /* Until this time, overload lasts and the lower limits hold. */
    /* The lower limits on a request's wait hold only until this time. */
    uint64_t wait_limit_until_us;
    uint64_t refused_us; /* When a request was last refused, or 0 if none was. */
    uint64_t blamed_us;  /* When the last vote on the cause of a queue was counted. */
    shortage_t shortage; /* the usual cause of the last queues */
    unsigned lead;       /* the votes by which `shortage` leads the other causes */
} overload_t;

/*  Returns true if the request has to be refused. Call for each request, before it counts as
 *  unanswered. */
bool overload_shed (coordinator_t *self, op_t op, const request_t *request, const event_t *event);
/*  Call when an operation begins to count as unanswered. */
void overload_note_start (overload_t *self, operation_t *operation, uint64_t usual_bytes);
/*  Call for each reply to a client's operation, while that counts as unanswered. */
void overload_note_reply (overload_t *self, size_t unanswered, const operation_t *operation,
                          uint64_t now_us);
/*  Call when limits/in_flight refuses a request. */
void overload_note_full (coordinator_t *self);

/*  Returns true if the queues of owners have caused a refusal in the last second. An owner that is
 *  late is then more likely busy than down. */
static inline bool overload_lasts (const overload_t *self, uint64_t now_us)
{
    return now_us < self->until_us;
}

/*  Returns what this node has lacked, if it has refused requests in the last seconds. */
shortage_t overload_shortage (const overload_t *self, uint64_t now_us);

#endif
