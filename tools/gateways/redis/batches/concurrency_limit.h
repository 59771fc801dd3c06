/*  concurrency_limit.h - limits the batches that wait in the nodes' queues; pure.
 *
 *  Only in the gateway can a command be refused at no cost and with a certain outcome. So excess
 *  must wait there. A batch counts against a *window* until its first request is answered. That
 *  request is usually a read, which waits in the nodes' queues but for no flush.
 *
 *  An answer is *late* if it took much longer than the shortest one of its kind, which stands for
 *  the distance. Late answers shrink the window. Others widen it while batches wait for it. A
 *  request that is stuck, as in a network partition, says nothing of load, and soon stops counting.
 *
 *  Pipelines have a window of their own, whose answers are late sooner. So they yield to other
 *  commands, also to those of other gateways.
 */
#ifndef CARTWHEEL_CONCURRENCY_LIMIT_H
#define CARTWHEEL_CONCURRENCY_LIMIT_H

#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

/*  Single commands with large values have a lane, so that their delay slows no others. */
typedef enum { LANE_SINGLE, LANE_LARGE, LANE_BULK, LANES_COUNT } lane_t;
typedef enum {
    CONCURRENCY_LIMIT_READ,
    CONCURRENCY_LIMIT_DECIDED_READ,
    CONCURRENCY_LIMIT_WRITE,
    CONCURRENCY_LIMIT_KINDS_COUNT
} concurrency_limit_kind_t;

/*  The first request of a batch. */
typedef struct concurrency_limit_request {
    lane_t lane;
    concurrency_limit_kind_t kind;
    uint64_t sent_ms; /* 0: it is not open */
    double min_limit; /* Its answer shrinks the window to this at most. */
    bool counts;
    TAILQ_ENTRY (concurrency_limit_request) link;
} concurrency_limit_request_t;

typedef struct {
    TAILQ_HEAD (, concurrency_limit_request) counted; /* the oldest first */
    size_t count;
    double limit;
    bool binds; /* concurrency_limit_admits has last returned false. */
} concurrency_limit_window_t;

typedef struct {
    uint64_t unit_ms; /* All times are multiples of it. It is 100 with the default time-out. */
    concurrency_limit_window_t windows[LANES_COUNT];
    uint64_t shortest_ms[CONCURRENCY_LIMIT_KINDS_COUNT];
    uint64_t late_ms
        [CONCURRENCY_LIMIT_KINDS_COUNT]; /* Since then all answers were late; 0: one was not. */
} concurrency_limit_t;

void concurrency_limit_init (concurrency_limit_t *self, uint64_t timeout_ms);
/*  Returns true if a batch of this lane may begin. */
bool concurrency_limit_admits (concurrency_limit_t *self, lane_t lane, uint64_t now_ms);
/*  Counts a request whose `lane` and `kind` are set. */
void concurrency_limit_open (concurrency_limit_t *self, concurrency_limit_request_t *request,
                             uint64_t now_ms);
/*  Ends the request, if it is open. `served` is false after a failure. */
void concurrency_limit_close (concurrency_limit_t *self, concurrency_limit_request_t *request,
                              bool served, uint64_t now_ms);
/*  Shrinks a window by the step of a very late answer. */
void concurrency_limit_shrink (concurrency_limit_t *self, lane_t lane);

#endif
