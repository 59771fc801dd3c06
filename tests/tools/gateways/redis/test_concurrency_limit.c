/*  test_concurrency_limit.c - a gateway with an endless backlog before one queue, in virtual time. */
#include "messages/minmax.h"
#include "tests/tools/cases.h"
#include "tools/gateways/redis/batches/concurrency_limit.h"

constexpr uint64_t RUN_MS = 20'000;
#define OPEN_COUNT 4096u

typedef struct {
    const char *name;
    uint64_t service_us;  /* of a request, in the second half of the run; before that 1000 */
    uint64_t distance_ms; /* in that half; before that 0 */
    unsigned stuck;       /* One of so many requests fails after 3 s; 0: none does. */
    lane_t lane;
    uint64_t max_wait_ms; /* in the queue */
} scene_t;

/*  Returns the share of the last 5 s in which the node has worked, in percent. */
static uint64_t s_run (const scene_t *scene, uint64_t *wait_ms)
{
    static struct {
        concurrency_limit_request_t request;
        uint64_t answer_ms;
        bool served;
    } open[OPEN_COUNT];
    size_t order[OPEN_COUNT], count = 0; /* The first `count` of these places are in use. */
    uint64_t free_us = 0, worked_us = 0, sent = 0;
    concurrency_limit_t concurrency_limit;
    concurrency_limit_init (&concurrency_limit, 3000);
    for (size_t i = 0; i < OPEN_COUNT; i++)
        order[i] = i;
    for (uint64_t now_ms = 1; now_ms < RUN_MS; now_ms += 2) {
        bool changed = now_ms > RUN_MS / 2, measures = now_ms > RUN_MS - 5000;
        for (size_t i = count, at; i-- > 0;)
            if (open[at = order[i]].answer_ms <= now_ms) {
                concurrency_limit_close (&concurrency_limit, &open[at].request, open[at].served,
                                         now_ms);
                order[i] = order[--count];
                order[count] = at;
            }
        while (count < OPEN_COUNT &&
               concurrency_limit_admits (&concurrency_limit, scene->lane, now_ms)) {
            size_t at = order[count++];
            uint64_t service_us = changed ? scene->service_us : 1000;
            free_us = service_us + MAX_OF (free_us, 1000 * now_ms);
            open[at].request = (concurrency_limit_request_t){.lane = scene->lane};
            open[at].served = scene->stuck == 0 || ++sent % scene->stuck > 0;
            open[at].answer_ms = free_us / 1000 + changed * scene->distance_ms;
            open[at].answer_ms += open[at].served ? 0 : 3000;
            concurrency_limit_open (&concurrency_limit, &open[at].request, now_ms);
            worked_us += measures * service_us;
            if (measures && free_us / 1000 - now_ms > *wait_ms)
                *wait_ms = free_us / 1000 - now_ms;
        }
    }
    return worked_us / 50000;
}

Test (concurrency_limit, the_node_is_busy_and_its_queue_is_short)
{
    static const scene_t scenes[] = {
        {"a steady node", 1000, 0, 0, LANE_SINGLE, 300},
        {"a pipeline", 1000, 0, 0, LANE_BULK, 150},
        {"a node that slows down", 10000, 0, 0, LANE_SINGLE, 300},
        {"a node that is suddenly far", 10000, 120, 0, LANE_SINGLE, 400},
        {"keys without a majority", 2000, 0, 5, LANE_SINGLE, 400},
    };
    EACH_ROW (scene, scenes) {
        uint64_t wait_ms = 0, percent = s_run (scene, &wait_ms);
        cr_expect (percent >= (scene->stuck > 0 ? 50 : 70) && wait_ms <= scene->max_wait_ms,
                   "%s: %" PRIu64 " %% busy, and waits of %" PRIu64 " ms", scene->name, percent,
                   wait_ms);
    }
}

Test (concurrency_limit, each_round_trip_of_late_answers_halves_the_window)
{
    concurrency_limit_request_t requests[32] = {0};
    concurrency_limit_t limit;
    concurrency_limit_init (&limit, 3000);
    concurrency_limit_open (&limit, &requests[0], 1);
    concurrency_limit_close (&limit, &requests[0], true, 2);
    uint64_t now_ms = 2;
    for (size_t expected = 32; expected >= 2; expected /= 2) {
        size_t count = 0;
        while (count < 32 && concurrency_limit_admits (&limit, LANE_SINGLE, now_ms))
            concurrency_limit_open (&limit, &requests[count++], now_ms);
        cr_assert_eq (count, expected, "the window has %zu places, and not %zu", count, expected);
        now_ms += 300;
        while (count > 0)
            concurrency_limit_close (&limit, &requests[--count], true, now_ms);
    }
}
