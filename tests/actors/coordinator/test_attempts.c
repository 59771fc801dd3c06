/*  test_attempts.c - the phases of an attempt, and the answers that each of them takes. */
#include "tests/core/drive.h"

#include <signal.h>

#include "actors/coordinator/attempts.h"

/*  Returns an attempt that events have brought into this phase. */
static attempt_state_t s_in (attempt_phase_t phase)
{
    attempt_state_t attempt;
    attempts_init (&attempt, 1, 7, false);
    if (phase != ATTEMPT_UNASKED && phase != ATTEMPT_DOWN_UNASKED && phase != ATTEMPT_ENDED_UNASKED)
        attempts_on_try (&attempt, 0, false, 100, 200);
    switch (phase) {
    case ATTEMPT_UNASKED:
    case ATTEMPT_AWAITS_REPLY: break;
    case ATTEMPT_AWAITS_RING: attempts_on_ring_mismatch (&attempt, false, 300); break;
    case ATTEMPT_AWAITS_SOURCE: attempts_on_digest (&attempt, 42); break;
    case ATTEMPT_AWAITS_RETRY: attempts_on_time_out (&attempt, false); break;
    case ATTEMPT_DOWN: attempts_on_time_out (&attempt, false); [[fallthrough]];
    case ATTEMPT_DOWN_UNASKED:
    case ATTEMPT_DOWN_IN_TRY: attempts_on_down (&attempt); break;
    case ATTEMPT_ENDED: attempts_on_stored (&attempt); break;
    case ATTEMPT_ENDED_UNASKED: attempts_on_unfit (&attempt); break;
    }
    cr_assert_eq (attempt.phase, phase);
    return attempt;
}

Test (attempts, a_node_that_was_asked_may_answer_until_it_has_a_result)
{
    static const answer_fit_t to_read[] = {
        [ATTEMPT_UNASKED] = ANSWER_STALE,      [ATTEMPT_AWAITS_REPLY] = ANSWER_TAKEN,
        [ATTEMPT_AWAITS_RING] = ANSWER_TAKEN,  [ATTEMPT_AWAITS_SOURCE] = ANSWER_TAKEN,
        [ATTEMPT_AWAITS_RETRY] = ANSWER_TAKEN, [ATTEMPT_DOWN_UNASKED] = ANSWER_STALE,
        [ATTEMPT_DOWN_IN_TRY] = ANSWER_TAKEN,  [ATTEMPT_DOWN] = ANSWER_TAKEN,
        [ATTEMPT_ENDED] = ANSWER_STALE,        [ATTEMPT_ENDED_UNASKED] = ANSWER_STALE};
    for (attempt_phase_t phase = ATTEMPT_UNASKED; phase <= ATTEMPT_ENDED_UNASKED; phase++) {
        attempt_state_t attempt = s_in (phase);
        cr_expect_eq (attempts_on_answer (&attempt, false, 150), to_read[phase], "phase %u", phase);
        cr_expect_eq (attempt.took_us, to_read[phase] == ANSWER_TAKEN ? 50 : 0, "phase %u", phase);
        cr_expect_eq (attempt.phase, phase);
    }
}

Test (attempts, an_answer_that_fits_no_transition_changes_nothing)
{
    attempt_state_t attempt = s_in (ATTEMPT_AWAITS_SOURCE);
    cr_assert_eq (attempts_on_answer (&attempt, true, 150), ANSWER_MISFIT);
    cr_assert_eq (attempt.phase, ATTEMPT_AWAITS_SOURCE);
    cr_assert_eq (attempt.took_us, 0);
}

Test (attempts, no_content_of_a_taken_answer_fails_an_assertion)
{
    for (attempt_phase_t phase = ATTEMPT_UNASKED; phase <= ATTEMPT_ENDED_UNASKED; phase++)
        for (int to_write = 0; to_write < 2; to_write++) {
            attempt_state_t taken = s_in (phase), attempt;
            if (attempts_on_answer (&taken, to_write, 150) != ANSWER_TAKEN)
                continue;
            attempt = taken;
            attempts_on_ring_mismatch (&attempt, false, 300);
            cr_expect (attempt.result == RESULT_PENDING && attempts_has_timer (&attempt));
            attempt = taken;
            attempts_on_try_ended (&attempt);
            attempts_on_result (&attempt, RESULT_REFUSED);
            cr_expect (attempt.result == RESULT_REFUSED && attempts_has_ended (&attempt));
            attempt = taken;
            if (to_write)
                attempts_on_flush_wait (&attempt, 150, 300);
            else
                attempts_on_digest (&attempt, 42);
            cr_expect (attempt.result == RESULT_PENDING && !attempt.late);
            cr_expect_eq (attempts_has_timer (&attempt), to_write);
        }
}

Test (attempts, a_node_that_is_up_again_goes_on_where_it_was)
{
    static const attempt_phase_t phases[] = {ATTEMPT_UNASKED, ATTEMPT_AWAITS_REPLY,
                                             ATTEMPT_AWAITS_RETRY};
    for (size_t i = 0; i < sizeof phases / sizeof *phases; i++) {
        attempt_state_t attempt = s_in (phases[i]);
        attempts_on_down (&attempt);
        cr_expect (attempt.result == RESULT_DOWN && !attempts_has_timer (&attempt));
        attempts_on_up (&attempt);
        cr_expect (attempt.result == RESULT_PENDING && attempt.phase == phases[i]);
    }
}

Test (attempts, a_reset_keeps_the_count_of_mints)
{
    attempt_state_t attempt = s_in (ATTEMPT_UNASKED);
    attempts_on_mint (&attempt);
    attempts_on_try (&attempt, 0, true, 100, 200);
    attempts_on_reset (&attempt);
    cr_assert (attempts_awaits_try (&attempt) && !attempts_was_asked (&attempt));
    cr_assert (!attempt.minting && !attempt.late);
    cr_assert_eq (attempt.mints, 1, "the node may have made a version");
}

Test (attempts, a_try_after_the_result_is_a_fault_of_this_node, .signal = SIGABRT)
{
    attempt_state_t attempt = s_in (ATTEMPT_ENDED);
    attempts_on_try (&attempt, 0, false, 300, 400);
}
