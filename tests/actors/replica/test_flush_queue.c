/*  test_flush_queue.c - which slow flushes are a queue. */
#include <criterion/criterion.h>

#include "actors/replica/flush_queue.h"

/*  Returns the delay of 1 MB after flushes of so many KB and ms, and with a stall before or not.
 *  The list ends with 0. */
static uint64_t s_delay_ms (const unsigned (*flushes)[3])
{
    flush_queue_t queue = {0};
    uint64_t written = 0;
    for (; (*flushes)[0] > 0; flushes++) {
        written += (*flushes)[0] * UINT64_C (1000);
        if ((*flushes)[2])
            flush_queue_stall (&queue);
        flush_queue_note (&queue, written, (*flushes)[1] * UINT64_C (1000));
    }
    cr_expect_eq (flush_queue_delay_us (&queue, written), 0);
    return flush_queue_delay_us (&queue, written + 1000000) / 1000;
}

Test (flush_queue, only_flushes_that_grow_with_their_bytes_are_one)
{
    static const struct {
        const char *name;
        unsigned flushes[6][3];
        uint64_t delay_ms;
    } cases[] = {
        {"2 MB a second", {{1, 2}, {100, 50}, {300, 150}}, 500},
        {"also after a small flush", {{1, 2}, {100, 50}, {300, 150}, {1, 2}}, 500},
        {"and with a pause", {{1, 2}, {100, 50}, {100, 2000}}, 500},
        {"and with a stall", {{1, 2}, {100, 50}, {100, 495, true}, {900, 5}}, 500},
        {"or one in each flush", {{1, 2}, {100, 50}, {100, 495, true}, {900, 5, true}}, 500},
        {"until the disk is fast again", {{1, 2}, {100, 50}, {300, 150}, {300, 5}}, 0},
        {"a disk that is always slow", {{1, 300}, {100, 300}, {900, 400}}, 0},
        {"one that has become slow", {{1, 2}, {10, 2}, {10, 300}, {900, 300}, {900, 300}}, 0},
        {"one pause", {{1, 2}, {100, 2}, {100, 2000}}, 0},
        {"two pauses", {{1, 2}, {100, 2000}, {900, 10}, {100, 2000}}, 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
        cr_expect_eq (s_delay_ms (cases[i].flushes), cases[i].delay_ms, "%s", cases[i].name);
}
