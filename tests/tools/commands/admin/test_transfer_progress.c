/*  test_transfer_progress.c - the line that shows a change of members, and when it has stalled. */
#include "tests/tools/cases.h"
#include "tools/commands/admin/transfer_progress.h"

/*  The rows are 1000 s apart, so the time that the test takes does not show in the rates. */
Test (transfer_progress, shows_slots_rate_and_time_left)
{
    static const struct {
        reading_t reading;
        const char *wanted;
    } cases[] = {
        {{30, 2, 90000, 1}, "leave: 30 of 30 slots to go, 2 moving now, 0 keys/s\n"},
        {{10, 1, 70000, 1},
         "leave: 10 of 30 slots to go, about 10... s left, 1 moving now, 10 keys/s\n"},
        {{10, 1, 70000, 1},
         "leave: 10 of 30 slots to go, about 15... s left, ...7 keys/s\nstalled"},
        {{10, 1, 70000, 2}, "leave: 10 of 30 ...5 keys/s\n"},
        {{0, 0, 100000, 2}, "leave: 0 of 30 slots to go, 0 moving now, 2 keys/s\n"},
    };
    transfer_progress_t progress;
    transfer_progress_begin (&progress, "leave");
    progress.terminal = false;
    EACH_ROW (row, cases) {
        progress.began_s -= 1000;
        progress.line_s -= 1000;
        progress.moved_s -= 1000;
        capture_t printed = capture_begin (stderr);
        bool stalled = transfer_progress_show (&progress, row->reading);
        capture_end (&printed, true);
        cases_note ("%s", stalled ? "stalled" : "");
        cases_expect ("a reading", row->wanted);
    }
}

Test (transfer_progress, a_complete_change_leaves_a_full_bar)
{
    for (int terminal = 0; terminal < 2; terminal++) {
        transfer_progress_t progress;
        transfer_progress_begin (&progress, "leave");
        progress.terminal = terminal;
        capture_t printed = capture_begin (stderr);
        transfer_progress_show (&progress, (reading_t){30, 2, 0, 1});
        transfer_progress_complete (&progress);
        transfer_progress_end (&progress);
        capture_end (&printed, true);
        cases_expect ("the end",
                      terminal ? "...30 of 30 slots to go...#] 0 of 30 slots to go, 0 moving..."
                               : "");
    }
}
