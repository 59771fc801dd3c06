/*  test_usage.c - the options of `export` and `import` that go together. No file is opened. */
#include "tests/tools/command_line.h"

Test (usage, options_that_exclude_each_other)
{
    static const case_t cases[] = {
        {"export file", "ok"},
        {"export --csv --raw-cells", "ok"},
        {"export", "missing FILE"},
        {"export --json-lines --raw-cells", "--raw-cells requires --csv"},
        {"export --json-lines --csv", "...cannot be used together"},
        {"import file --merge", "ok"},
        {"import --csv --key sku --fields --skip-bad", "ok"},
        {"import", "missing FILE"},
        {"import file --merge --revive", "...cannot be used together"},
        {"import --csv --merge", "...cannot be used with --json-lines or --csv"},
        {"import file --skip-bad", "...require --json-lines or --csv"},
        {"import file --key sku", "...require --json-lines or --csv"},
        {"import --csv --fields --json-value", "only one of..."},
        {"import --redis redis.example:6379 --user a --password file", "ok"},
        {"import --redis redis.example:6379 --user a", "--user requires --password"},
        {"import --redis redis.example:6379 file", "--redis takes no FILE..."},
        {"import file --password file", "...require --redis"},
    };
    CASES_RUN (cases, command_line_check);
}
