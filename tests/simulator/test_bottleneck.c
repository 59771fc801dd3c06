/*  test_bottleneck.c - a link keeps each connection's order, shares its bandwidth, and is bounded. */
#include <criterion/criterion.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "simulator/bottleneck.h"

#define ROOMY (1u << 30)

/*  `name` comes back as the frame's receiver. */
static bool s_push (bottleneck_t *link, uint64_t connection, size_t name, size_t size, size_t bound)
{
    letter_t *letter = letter_new (ROLE_REPLICA);
    letter->frame = bytes_own (memory_new (size, 1), size);
    return bottleneck_push (link, connection, (queued_frame_t){.letter = letter, .to = name},
                            bound);
}

/*  Sends up to the end of a frame, and returns its name. Adds the segments to `bytes`. */
static size_t s_next (bottleneck_t *link, size_t *bytes)
{
    queued_frame_t frame;
    do
        *bytes += bottleneck_segment (link);
    while (!bottleneck_send (link, &frame));
    letter_destroy (&frame.letter);
    return frame.to;
}

Test (bottleneck, a_connection_keeps_its_order_and_each_byte_is_sent)
{
    bottleneck_t link = {0};
    size_t bytes = 0;
    cr_assert (s_push (&link, 1, 1, 100000, ROOMY) && s_push (&link, 1, 2, 10, ROOMY));
    cr_assert (s_next (&link, &bytes) == 1);
    cr_assert (s_next (&link, &bytes) == 2);
    cr_assert (bytes == 100010 + 2 * BOTTLENECK_HEADER_BYTES && bottleneck_segment (&link) == 0);
}

Test (bottleneck, a_small_frame_waits_for_one_segment_of_another_connection)
{
    bottleneck_t link = {0};
    size_t bytes = 0;
    cr_assert (s_push (&link, 1, 1, 1000000, ROOMY) && s_push (&link, 2, 2, 10, ROOMY));
    cr_assert (s_next (&link, &bytes) == 2);
    cr_assert (bytes == BOTTLENECK_SEGMENT_BYTES + 10 + BOTTLENECK_HEADER_BYTES);
    bottleneck_clear (&link);
    cr_assert (bottleneck_segment (&link) == 0);
}

Test (bottleneck, a_full_queue_loses_new_frames_of_its_connection_alone)
{
    bottleneck_t link = {0};
    size_t bytes = 0;
    cr_assert (s_push (&link, 1, 1, 900, 1000) && s_push (&link, 1, 2, 900, 1000));
    cr_assert (!s_push (&link, 1, 3, 1, 1000) && s_push (&link, 2, 4, 1, 1000));
    cr_assert (s_next (&link, &bytes) == 1 && s_push (&link, 1, 5, 1, 1000));
    for (unsigned i = 0; i < LIMIT_PEER_FRAMES; i++)
        cr_assert (s_push (&link, 3, 6, 1, ROOMY));
    cr_assert (!s_push (&link, 3, 7, 1, ROOMY));
    bottleneck_clear (&link);
}
