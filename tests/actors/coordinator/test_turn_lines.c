/*  test_turn_lines.c - the order of turns, how they end, and their bounds. */
#include <criterion/criterion.h>

#include "actors/coordinator/paxos/turn_lines.h"

#define KEY 7u

static turn_lines_t s_lines;
static uint64_t s_now_us = 1;

static void s_clear (void)
{
    turn_lines_clear (&s_lines);
}

/*  Returns the holder that is told of its turn, or 0. A holder's client has its number. */
static uint64_t s_step (turn_step_t step, uint64_t holder, uint64_t request)
{
    turn_place_t place = {.hash = KEY, .holder = holder, .request = request, .client = holder};
    turn_step_t answer = turn_lines_step (&s_lines, step, &place, s_now_us);
    return answer == TURN_FREE || answer == TURN_AWAITED ? place.holder : 0;
}

Test (turn_lines, turns_go_in_the_order_of_the_asks)
{
    cr_assert_eq (s_step (TURN_ASK, 1, 1), 1);
    cr_assert_not (turn_lines_is_awaited (&s_lines, KEY));
    for (uint64_t holder = 2; holder <= 4; holder++)
        cr_assert_eq (s_step (TURN_ASK, holder, 1), 0);
    cr_assert (turn_lines_is_awaited (&s_lines, KEY));
    cr_assert_eq (s_step (TURN_ASK, 2, 1), 0, "a repeat keeps its place");
    cr_assert_eq (s_step (TURN_END, 3, 1), 0, "a waiter leaves");
    cr_assert_eq (s_step (TURN_END, 1, 1), 2);
    cr_assert_eq (s_step (TURN_ASK, 2, 1), 2, "a lost answer is repeated");
    cr_assert_eq (s_step (TURN_KEEP, 1, 1), 0, "a late renewal gets no place");
    cr_assert_eq (s_step (TURN_END, 2, 1), 4);
    cr_assert_eq (s_step (TURN_END, 4, 1), 0);
    cr_assert_eq (s_lines.count, 0);
    s_clear ();
}

Test (turn_lines, a_turn_lapses_without_renewals_and_at_its_limit)
{
    s_step (TURN_ASK, 1, 1);
    s_now_us += TURN_LEASE_US - 1;
    cr_assert_eq (s_step (TURN_ASK, 2, 1), 0);
    s_now_us++;
    cr_assert_eq (s_step (TURN_ASK, 2, 1), 2);
    uint64_t granted_us = s_now_us;
    for (; s_step (TURN_ASK, 3, 1) == 0; s_now_us += TURN_LEASE_US / 2)
        s_step (TURN_KEEP, 2, 1);
    cr_assert_eq (s_now_us - granted_us, TURN_MAX_US);
    s_clear ();
}

Test (turn_lines, a_defeated_holder_writes_first)
{
    s_step (TURN_ASK, 1, 1);
    s_step (TURN_ASK, 1, 1);
    cr_assert_not (turn_lines_defers (&s_lines, KEY, 9, s_now_us));
    cr_assert_eq (s_step (TURN_ASK, 1, 2), 1);
    cr_assert (turn_lines_defers (&s_lines, KEY, 9, s_now_us));
    cr_assert_not (turn_lines_defers (&s_lines, KEY + 1, 9, s_now_us));
    cr_assert_not (turn_lines_defers (&s_lines, KEY, 9, s_now_us + TURN_LEASE_US));
    cr_assert_not (turn_lines_defers (&s_lines, KEY, 1, s_now_us));
    cr_assert_not (turn_lines_defers (&s_lines, KEY, 9, s_now_us));
    s_clear ();
}

Test (turn_lines, a_line_and_all_lines_are_bounded)
{
    for (uint64_t hash = 0; hash <= TURN_PLACES_COUNT / TURN_LINE_COUNT; hash++)
        for (uint64_t holder = 0; holder <= TURN_LINE_COUNT; holder++) {
            turn_place_t place = {.hash = hash, .holder = holder};
            bool full = holder == TURN_LINE_COUNT || s_lines.count == TURN_PLACES_COUNT;
            cr_assert_eq (turn_lines_step (&s_lines, TURN_ASK, &place, 1) == TURN_FULL, full);
        }
    s_now_us += TURN_MAX_US;
    cr_assert_eq (s_step (TURN_ASK, 1, 1), 1, "the places of the dead are free again");
    cr_assert_eq (s_lines.count, 1);
    s_clear ();
}
