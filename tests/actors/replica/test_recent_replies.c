/*  test_recent_replies.c - a large answer is made once, until it must have arrived or be lost. */
#include <criterion/criterion.h>

#include "actors/replica/recent_replies.h"

constexpr uint64_t MB = 1 << 20;

static const address_t PEER = {.node = 2, .role = ROLE_COORDINATOR};
static const address_t OTHER = {.node = 3, .role = ROLE_COORDINATOR};

static void s_note (recent_replies_t *lately, address_t to, uint64_t request, size_t size,
                    uint64_t now_us)
{
    const read_reply_t reply = {
        .request = request, .slot = 1, .version = 5, .state = {.size = size}};
    recent_replies_note (lately, to, &reply, false, now_us);
}

static bool s_answered (const recent_replies_t *lately, address_t to, uint64_t request,
                        uint64_t now_us)
{
    const read_t read = {.request = request, .slot = 1};
    return recent_replies_answered (lately, to, &read, now_us) != NULL;
}

Test (recent_replies, a_large_answer_is_on_its_way_for_a_while)
{
    recent_replies_t lately = {0};
    cr_assert_not (s_answered (&lately, PEER, 7, 0));
    s_note (&lately, PEER, 7, 16 * MB, 1000);
    const read_t read = {.request = 7, .slot = 1};
    cr_assert_eq (*recent_replies_answered (&lately, PEER, &read, 1000), 5);
    cr_assert (s_answered (&lately, PEER, 7, 1000000));
    cr_assert_not (s_answered (&lately, PEER, 7, 1100000), "by now it is lost");
    cr_assert_not (s_answered (&lately, OTHER, 7, 1000));
    cr_assert_not (s_answered (&lately, PEER, 8, 1000));
    const read_t hint = {.request = 7, .slot = 1, .hint = true};
    cr_assert_null (recent_replies_answered (&lately, PEER, &hint, 1000));
    const read_t slot = {.request = 7, .slot = 2};
    cr_assert_null (recent_replies_answered (&lately, PEER, &slot, 1000));
}

Test (recent_replies, small_answers_are_made_as_often_as_they_are_asked_for)
{
    recent_replies_t lately = {0};
    s_note (&lately, PEER, 7, MB - 1, 0);
    cr_assert_not (s_answered (&lately, PEER, 7, 0));
}

Test (recent_replies, the_oldest_gives_way)
{
    recent_replies_t lately = {0};
    for (uint64_t request = 0; request <= RECENT_REPLIES_COUNT; request++)
        s_note (&lately, PEER, request, 100 * MB, 0);
    cr_assert_not (s_answered (&lately, PEER, 0, 1));
    for (uint64_t request = 1; request <= RECENT_REPLIES_COUNT; request++)
        cr_assert (s_answered (&lately, PEER, request, 1));
}
