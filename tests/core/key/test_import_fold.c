/*  test_import_fold.c - an import counts no part of a fold beside that fold. */
#include "import_case.h"

#define SHARES "#1 ! #2 ! #4" /* of three actors. The first `fold` plans, and the second folds. */

Test (import_fold, a_fold_is_restored_whole_and_once)
{
    static const import_case_t rows[] = {
        {"", SHARES " fold fold", "", 0, "#7", 1, NULL},
        {SHARES " fold fold", "", "#8", 0, "#15", 0, NULL},
        {SHARES " fold fold", "", "- #8", 0, "#15", 1, NULL},
        {SHARES " fold fold", "", "- #8", MERGE | NEWER, "#8", 0, NULL},
    };
    IMPORT_CASES (rows);
}

Test (import_fold, a_counter_that_was_folded_since_the_export_stays)
{
    static const import_case_t rows[] = {
        {SHARES, "", "fold fold", 0, "#7", 0, NULL},
        {SHARES " fold", "", "fold #8", 0, "#15", 0, NULL},
        {SHARES, "a=x", "fold fold", 0, "#7 a=x", 1, NULL},
        {"", "#16", SHARES " fold fold", 0, "#7", 0, "was folded"},
    };
    IMPORT_CASES (rows);
}

Test (import_fold, a_fold_that_may_hold_shares_of_the_cluster_is_left_out)
{
    static const import_case_t rows[] = {
        {"", "t400 " SHARES " fold fold", "#8", 0, "#8", 0, "was folded"},
        {"", SHARES " fold fold", "#8", 0, "#15", 1, NULL},
    };
    IMPORT_CASES (rows);
}
