/*  test_usage.c - the options of `export` and `import` that go together. No file is opened. */
#include "tests/tools/command_line.h"

Test (usage, options_that_exclude_each_other)
{
    static const case_t cases[] = {
        {"export file", "ok"},
        {"export --csv --raw-cells", "ok"},
        {"export", "missing FILE"},
        {"export file --exclude a --exclude b", "ok"},
        {"export --thin folder --keep 3d", "ok"},
        {"export --thin folder --follow folder", "--thin cannot be used with --follow..."},
        {"export file --exclude-in 2:views/ --exclude-in 15:", "ok"},
        {"export file --exclude-in views/", "--exclude-in needs a Redis database..."},
        {"export file --exclude-in 16:a", "--exclude-in needs a Redis database..."},
        {"export file --exclude-in 0:", "--exclude-in needs a Redis database..."},
        {"export --follow folder --database 2", "a continuous backup has all databases..."},
        {"export --thin folder file", "--thin cannot be used with FILE..."},
        {"export --json-lines --raw-cells", "--raw-cells requires --csv"},
        {"export --json-lines --csv", "...cannot be used together"},
        {"import file --merge", "ok"},
        {"import file --merge --allow-old", "ok"},
        {"import --csv --allow-old", "--allow-old cannot be used..."},
        {"import file --keep-backslashes", "...requires --csv"},
        {"import --csv --dynamodb", "...cannot be used with --ttl-from"},
        {"import --csv --key sku --fields --skip-bad", "ok"},
        {"import", "missing FILE"},
        {"import folder --at end --history 1 --skip-damaged", "ok"},
        {"import folder --verify --skip-damaged", "--skip-damaged requires --at"},
        {"import file --history 1", "--history requires --at or --verify"},
        {"import file --merge --revive", "...cannot be used together"},
        {"import --csv --merge", "...cannot be used with --json-lines or --csv"},
        {"import file --skip-bad", "...require --json-lines or --csv"},
        {"import file --key sku", "...require --json-lines or --csv"},
        {"import --csv --value data --ttl-from ttl", "ok"},
        {"import file --expires-from end", "...require --json-lines or --csv"},
        {"import --csv --expires-from end --ttl-from ttl", "...cannot be used together"},
        {"import --csv --time-zone -03:30", "ok"},
        {"import --csv --time-zone Europe/Bonn", "--time-zone needs UTC..."},
        {"import file --time-zone UTC", "--time-zone requires --json-lines or --csv"},
        {"import folder --at end --csv --ttl-from ttl", "...options that read text"},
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
        {"import folder --at end --merge --database 3 --dry-run --list", "ok"},
        {"import folder --at 09:50 --output - --csv", "ok"},
        {"import folder --at noon", "--at needs..."},
        {"import folder --at end --csv", "...require --output"},
        {"import folder --at end --output file --merge", "--output changes no cluster..."},
        {"import folder --verify --database 3", "--verify checks the whole backup..."},
        {"import file --list", "...require --at"},
    };
    CASES_RUN (cases, command_line_check);
}

Test (usage, a_prefix_may_not_leave_out_a_named_key)
{
    static const case_t cases[] = {
        {"import file cart:1 --prefix cart:", "ok"},
        {"import file cart:1 prefs:1 --prefix cart:", "a KEY does not begin with the --prefix..."},
        {"import folder prefs:1 --prefix cart: --at end",
         "a KEY does not begin with the --prefix..."},
    };
    CASES_RUN (cases, command_line_check);
}
