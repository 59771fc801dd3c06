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
        {"import --redis rediss://redis.example/15 --live --replace --prefix a", "ok"},
        {"import --redis redis://[::1] --verify --prefix a", "ok"},
        {"import --redis redis://[::1]:6380/", "ok"},
        {"import --redis redis.example", "--redis needs HOST:PORT or a URL..."},
        {"import --redis redis://", "--redis needs HOST:PORT or a URL..."},
        {"import --redis redis://a:0", "--redis needs HOST:PORT or a URL..."},
        {"import --redis redis://a/16", "...from /0 to /15"},
        {"import --redis redis://a/0?ssl=true", "...from /0 to /15"},
        {"import --redis redis://user:secret@a", "--redis takes no password in its URL..."},
        {"import --redis dump.rdb", "--redis needs a running Redis..."},
        {"import --redis redis://a --verify --live", "--verify changes nothing..."},
        {"import --redis redis://a --at end", "a continuous backup cannot be used with..."},
        {"import folder --at end --live", "--live and --replace require --redis"},
        {"export --redis redis://a --live --replace --user a --password file --json", "ok"},
        {"export file --replace", "--live and --replace require --redis"},
        {"export file --redis redis://a", "--redis takes no FILE..."},
        {"export --redis redis://a --follow folder", "...--live follows the changes"},
    };
    CASES_RUN (cases, command_line_check);
}
