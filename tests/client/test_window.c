/*  test_window.c - how many requests a client has in flight. */
#include <criterion/criterion.h>

#include "client/dispatch/window.h"
#include "messages/minmax.h"

static size_t s_room (const window_t *window)
{
    size_t count = 0;
    while (window_has_room (window, count))
        count++;
    return count;
}

static window_sample_t s_sample (uint64_t began_ms, uint64_t took_ms, size_t flying)
{
    return (window_sample_t){began_ms, began_ms + took_ms, .limit_ms = 800, .flying = flying};
}

Test (window, failures_of_one_round_trip_halve_what_was_in_flight_once)
{
    window_t window;
    window_init (&window, 256);
    for (size_t i = 0; i < 100; i++) {
        window_sample_t sample = s_sample (1000, 10 + i, 100 - i);
        window_take (&window, WINDOW_REFUSAL, &sample);
    }
    cr_expect_eq (s_room (&window), 50);
    for (uint64_t i = 2; i < 20; i++) {
        window_sample_t sample = s_sample (1000 * i, 800, 50);
        window_take (&window, i < 10 ? WINDOW_TIMEOUT : WINDOW_REFUSAL, &sample);
        cr_expect (i != 9 || s_room (&window) == 16);
    }
    cr_expect_eq (s_room (&window), 2);
}

Test (window, quick_replies_open_it_fast_and_slow_ones_slowly)
{
    static const size_t cases[][2] = {{200, 100}, {400, 62}, {700, 51}};
    for (size_t i = 0; i < 3; i++) {
        window_t window;
        window_init (&window, 100);
        window_sample_t sample = s_sample (1000, cases[i][0], 100);
        window_take (&window, WINDOW_REFUSAL, &sample);
        for (size_t j = 0; j < 100; j++)
            window_take (&window, WINDOW_SUCCESS, &sample);
        cr_expect_eq (s_room (&window), cases[i][1]);
    }
}

Test (window, large_requests_take_and_gain_places_by_their_bytes)
{
    cr_expect_eq (window_places (100, 100000), 100);
    cr_expect_eq (window_places (2, 2 << 20), 128);
    window_t window;
    window_init (&window, 4096);
    window_sample_t sample = s_sample (1000, 100, window_places (4, 4 << 20));
    sample.bytes = 1 << 20;
    window_take (&window, WINDOW_REFUSAL, &sample);
    cr_expect_eq (s_room (&window), window_places (2, 2 << 20));
    window_take (&window, WINDOW_SUCCESS, &sample);
    cr_expect_eq (s_room (&window), window_places (3, 3 << 20));
}

Test (window, large_writes_shrink_it_for_a_queue_but_not_for_a_slow_disk)
{
    static const size_t cases[][2] = {{50, 4}, {500, 16}}; /* the first time; the room left */
    for (size_t i = 0; i < 2; i++) {
        window_t window;
        window_init (&window, window_places (16, 16 << 20));
        window_sample_t sample = s_sample (1000, cases[i][0], window_places (8, 8 << 20));
        sample.bytes = 1 << 20;
        sample.write = true;
        window_take (&window, WINDOW_SUCCESS, &sample);
        sample.ended_ms = sample.began_ms + 600;
        window_take (&window, WINDOW_SUCCESS, &sample);
        cr_expect_eq (s_room (&window), window_places (1, cases[i][1] << 20));
    }
}

Test (window, work_that_yields_shrinks_for_a_queue_but_not_for_a_slow_disk)
{
    window_t window;
    window_init (&window, 64);
    for (uint64_t i = 0; i < 100; i++) {
        window_sample_t sample = s_sample (1000 * i, i % 2 ? 200 + i : 1, 64);
        sample.write = i % 2;
        window_take (&window, WINDOW_DELAY, &sample);
    }
    cr_expect_eq (s_room (&window), 64);
    size_t min = 64;
    for (uint64_t i = 100; i < 400; i++) { /* From now on, even a lone read is slow. */
        window_sample_t sample = s_sample (1000 * i, 300, s_room (&window));
        window_take (&window, WINDOW_DELAY, &sample);
        min = MIN_OF (s_room (&window), min);
    }
    cr_expect (min == 2 && s_room (&window) > 16);
}
