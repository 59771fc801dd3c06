/*  concurrency_limit.c - see concurrency_limit.h. */
#include "concurrency_limit.h"

#include "messages/minmax.h"

constexpr uint64_t UNIT_MIN_MS = 100;
#define TIMEOUT_UNITS 30u
#define WRITE_UNITS 7u /* A write waits for up to two flushes, which may have become slow. */
#define STUCK_UNITS 5u
#define DISTANT_UNITS 20u     /* If the smallest window is late for so long, the way has grown. */
#define DISTANCE_MAX_UNITS 3u /* of such a way */
#define FIRST_COUNT 32.0
#define MIN_COUNT 2.0

/*  An answer changes its window by so many requests. The effect shows only a round trip later, so
 *  the steps are small near the allowance. */
#define QUICK_STEP 1.0 /* within half of the allowance */
#define SLOW_STEP 0.25 /* within all of it */
#define LATE_STEP 0.5  /* within twice as much */
#define VERY_LATE_STEP 3.0

void concurrency_limit_init (concurrency_limit_t *self, uint64_t timeout_ms)
{
    *self = (concurrency_limit_t){.unit_ms = MAX_OF (timeout_ms / TIMEOUT_UNITS, UNIT_MIN_MS)};
    for (size_t lane = 0; lane < LANES_COUNT; lane++) {
        TAILQ_INIT (&self->windows[lane].counted);
        self->windows[lane].limit = FIRST_COUNT;
    }
    for (size_t kind = 0; kind < CONCURRENCY_LIMIT_KINDS_COUNT; kind++)
        self->shortest_ms[kind] = UINT64_MAX;
}

static void s_release (concurrency_limit_window_t *window, concurrency_limit_request_t *request)
{
    TAILQ_REMOVE (&window->counted, request, link);
    request->counts = false;
    window->count--;
}

bool concurrency_limit_admits (concurrency_limit_t *self, lane_t lane, uint64_t now_ms)
{
    concurrency_limit_window_t *window = &self->windows[lane];
    for (concurrency_limit_request_t *oldest;
         (oldest = TAILQ_FIRST (&window->counted)) &&
         now_ms >= oldest->sent_ms + STUCK_UNITS * self->unit_ms;)
        s_release (window, oldest);
    window->binds = (double) window->count + 1 > window->limit;
    return !window->binds;
}

/*  Returns the limit without the part that is not in use. */
static double s_used (const concurrency_limit_window_t *window)
{
    return MIN_OF (window->limit, MAX_OF ((double) window->count + 1, FIRST_COUNT));
}

/*  As in TCP, the answers of one round trip halve the window at most, because they all tell of the
 *  same queue. Otherwise a few requests at one slow owner would fill it, and leave the others idle.
 */
void concurrency_limit_open (concurrency_limit_t *self, concurrency_limit_request_t *request,
                             uint64_t now_ms)
{
    concurrency_limit_window_t *window = &self->windows[request->lane];
    request->sent_ms = now_ms;
    request->min_limit = s_used (window) / 2;
    request->counts = true;
    TAILQ_INSERT_TAIL (&window->counted, request, link);
    window->count++;
}

static void s_shrink (concurrency_limit_window_t *window, double step, double min)
{
    min = MAX_OF (MIN_OF (min, window->limit), MIN_COUNT);
    window->limit = MAX_OF (s_used (window) - step, min);
}

void concurrency_limit_shrink (concurrency_limit_t *self, lane_t lane)
{
    s_shrink (&self->windows[lane], VERY_LATE_STEP, MIN_COUNT);
}

static uint64_t s_allowance_ms (const concurrency_limit_t *self,
                                const concurrency_limit_request_t *request)
{
    if (request->kind == CONCURRENCY_LIMIT_WRITE)
        return WRITE_UNITS * self->unit_ms;
    return request->lane == LANE_BULK ? self->unit_ms / 2 : self->unit_ms;
}

void concurrency_limit_close (concurrency_limit_t *self, concurrency_limit_request_t *request,
                              bool served, uint64_t now_ms)
{
    concurrency_limit_window_t *window = &self->windows[request->lane];
    uint64_t *shortest_ms = &self->shortest_ms[request->kind];
    uint64_t *late_ms = &self->late_ms[request->kind], took_ms = now_ms - request->sent_ms;
    if (request->counts)
        s_release (window, request);
    served = served && request->sent_ms > 0;
    request->sent_ms = 0;
    if (!served)
        return;
    uint64_t allowance_ms = s_allowance_ms (self, request);
    /* Other gateways may cause that delay, so the new distance leaves little room for a queue. */
    if (window->limit <= MIN_COUNT && *late_ms > 0 && took_ms > allowance_ms &&
        now_ms >= *late_ms + DISTANT_UNITS * self->unit_ms)
        *shortest_ms = MAX_OF (
            *shortest_ms, MIN_OF (took_ms - allowance_ms / 2, DISTANCE_MAX_UNITS * self->unit_ms));
    *shortest_ms = MIN_OF (*shortest_ms, took_ms);
    uint64_t waited_ms = took_ms - *shortest_ms;
    if (waited_ms <= allowance_ms) {
        *late_ms = 0;
        if (window->binds)
            window->limit += 2 * waited_ms <= allowance_ms ? QUICK_STEP : SLOW_STEP;
        return;
    }
    if (*late_ms == 0 || window->limit > MIN_COUNT)
        *late_ms = now_ms;
    s_shrink (window, waited_ms <= 2 * allowance_ms ? LATE_STEP : VERY_LATE_STEP,
              request->min_limit);
}
