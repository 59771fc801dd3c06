/*  parking.h - messages about a key that wait until its pages are in memory.
 *
 *  The replica has one thread. If it waited for the disk, all requests would wait with it, and one
 *  read would be under way. So a message that reads or writes a record is stepped only after a
 *  probe of its key (store.h). To the step, a parked message has only come late.
 *
 *  The messages of one key form a lane, and keep their order. Only the first one of a lane has a
 *  read under way. A message beyond LIMIT_PARKED_COUNT, LIMIT_PARKED_BYTES or LIMIT_PARKED_MS is
 *  lost, as in a full mailbox. Purges rely on the limit of time: a local message has no stamp that
 *  would show its age.
 *
 *  An export has so many gets in flight that cold ones would take all processors. Beside clients,
 *  their lanes form a queue. The first one also reads the pages of those behind it, up to the
 *  limits in budget.h.
 */
#ifndef CARTWHEEL_PARKING_H
#define CARTWHEEL_PARKING_H

#include "core/effects.h"
#include "core/histogram.h"

/*  After so many misses in a row, work waits for the disk. Its pages do not stay in memory. */
#define PARKING_TRIES 32u

/*  The ids of the replica's reads. Those of lanes have the top bit, and the backlog has the
 *  rest. */
enum { READ_ID_NOBODY, READ_ID_JOBS, READ_ID_BACKLOG };
#define READ_ID_LANE (UINT64_C (1) << 63)

struct replica;

/*  The log blames the disk for lost messages only if the replica ran on time and had a CPU. The
 *  readers inherit its scheduling, so they starve when it does. */
typedef enum { PARKING_SLOW_DISK, PARKING_STARVED, PARKING_STOOD_STILL } parking_cause_t;

/*  The state at the last search for overdue messages. */
typedef struct {
    uint64_t at_us;
    uint64_t cpu_wait_us;
    uint64_t lost;
    bool awaited; /* The timer is set for the next search. */
} parking_sweep_t;

/*  Zeroed: empty. */
typedef struct {
    /* The lanes, in buckets by their read ids. It is NULL until a lane is needed. */
    struct lane **buckets;
    struct lane *open;   /* The lane whose read has ended, or NULL. */
    struct lane *queued; /* the first bulk lane that waits to begin its read; or NULL */
    struct lane *last_queued;
    size_t lanes;
    size_t bulk_lanes; /* the `lanes` that have a read for a bulk message */
    size_t count;      /* The number of messages that wait now. */
    size_t bytes;      /* The size of the messages that wait now. */
    histogram_t waits; /* The lengths of the waits that have ended in this monitor/interval. */
    /* The percentiles of the waits in the last monitor/interval. */
    uint64_t p50_us, p99_us, p999_us;
    parking_sweep_t swept;
    parking_cause_t cause; /* The cause of the losses that the last sweeps have judged. */
    /* Returns how long this thread has waited for a CPU. It is NULL if that is unknown
     * (setup_t). */
    uint64_t (*cpu_wait_us) (void);
    /* Since the process started: */
    uint64_t waited; /* messages that were parked, and then stepped */
    uint64_t forced; /* steps that waited for the disk after PARKING_TRIES */
    uint64_t lost;
    uint64_t logged; /* the `lost` messages that the log has reported */
} parking_t;

void parking_clear (parking_t *self);

/*  Takes the message, unless it can be stepped now. */
void parking_put (struct replica *replica, message_t **message_p);
/*  The read of this lane has ended. Call parking_next until it returns NULL. */
void parking_open (parking_t *self, uint64_t read_id);
/*  The next message that can be stepped now, which the caller owns; or NULL. */
message_t *parking_next (struct replica *replica);

/*  Shows each parked message, with the time at which it was parked. */
typedef void (parking_visit_fn) (void *argument, const message_t *message, uint64_t since_us);
void parking_visit (const parking_t *self, parking_visit_fn *visit, void *argument);

/*  Drops overdue messages, logs losses, and sets the timer. */
void parking_sweep (struct replica *replica);

/*  Fills in the figures of the waits. `interval_ended`: a monitor/interval has ended. */
void parking_stats (parking_t *self, bool interval_ended, store_stats_reply_t *reply);

#endif
