/*  test_usage.c - the command lines that the operator's commands refuse before they ask a node. */
#include "tests/tools/command_line.h"

Test (usage, plan)
{
    static const case_t cases[] = {
        {"plan join a b --zone x --weight 0.01 --weight 100", "ok"},
        {"plan join a b c --zone x --zone y", "give --zone and --weight once..."},
        {"plan join a --weight 0.001", "--weight must be..."},
        {"plan join a --weight 101", "--weight must be..."},
        {"plan join a --region eu", "ok"},
        {"plan join a --region eu --region us", "--region applies only..."},
        {"plan join --region eu", "NAME is missing"},
        {"plan leave a", "ok"},
        {"plan leave a --zone x", "...only to plan join"},
        {"plan lose --region eu", "ok"},
        {"plan lose", "NAME is missing"},
        {"plan cut --region eu", "ok"},
        {"plan cut a --region eu", "plan cut takes --region, and no NAME"},
        {"plan replicas 5", "ok"},
        {"plan replicas 8", "N must be..."},
        {"plan grow a", "the change must be..."},
    };
    CASES_RUN (cases, command_line_check);
}

Test (usage, user_and_secret)
{
    static const case_t cases[] = {
        {"user add shop --read-only --prefix cart/", "ok"},
        {"user add shop --read-only --operator", "give only one of..."},
        {"user add shop --monitor --prefix cart/", "...cannot be combined with --prefix..."},
        {"user add", "the user's NAME is missing"},
        {"user add ''", "NAME must have 1 to 64 characters"},
        {"user rotate shop --operator", "only `user add` takes rights..."},
        {"user rotate shop --old", "--old belongs to `user remove`"},
        {"user remove shop --old", "ok"},
        {"user list", "ok"},
        {"user list shop", "`user list` takes no NAME"},
        {"secret finish --force", "ok"},
        {"secret new --force", "--force belongs to `secret finish`"},
        {"secret drop", "the action must be..."},
    };
    CASES_RUN (cases, command_line_check);
}
