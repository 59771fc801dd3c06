/*  test_config.c - configurations: the message for each mistake, each bound, each field.
 *
 *  tests/actors/runtime/config/ has one NAME.cfg for each topic. NAME.expected has its messages,
 *  and is empty for a valid file. An optional NAME.set has --set strings, one a line.
 */
#include "actors/runtime/config/config.h"
#include "actors/runtime/config/config_table.h"
#include "actors/runtime/config/zpl.h"

#include <criterion/criterion.h>
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

constexpr uint64_t TEXT_BYTES = 2 * 1024 * 1024;
constexpr uint64_t MISTAKES_BYTES = 512 * 1024;

#define MINIMAL                                                                            \
    "node\n    name = node1\n    data = data\nlisten\n    client = tcp://127.0.0.1:7101\n" \
    "    peer = tcp://127.0.0.1:7102\n    gossip = tcp://127.0.0.1:7103\n"                 \
    "cluster\n    name = demo\n"

/* ---- helpers ---- */

static void s_go_to_source (void)
{
    const char *source = getenv ("CARTWHEEL_SOURCE");
    if (source)
        cr_assert_eq (chdir (source), 0);
}

/*  A whole file; the caller frees it. NULL when there is none. */
static char *s_slurp (const char *path, size_t *size)
{
    FILE *file = fopen (path, "rb");
    if (!file)
        return NULL;
    char *text = calloc (TEXT_BYTES, 1);
    *size = fread (text, 1, TEXT_BYTES - 1, file);
    fclose (file);
    return text;
}

static void s_spill (const char *path, const char *text, size_t size)
{
    FILE *file = fopen (path, "wb");
    cr_assert_not_null (file);
    cr_assert_eq (fwrite (text, 1, size, file), size);
    cr_assert_eq (fclose (file), 0);
}

/*  Each test has its own folder, which is removed together with its only file, "t.cfg". */
static char s_folder[256];
static char s_path[300];

static void s_setup (void)
{
    const char *tmp = getenv ("TMPDIR");
    snprintf (s_folder, sizeof s_folder, "%s/cartwheel-config.XXXXXX", tmp ? tmp : "/tmp");
    cr_assert_not_null (mkdtemp (s_folder));
    snprintf (s_path, sizeof s_path, "%s/t.cfg", s_folder);
}

static void s_teardown (void)
{
    unlink (s_path);
    rmdir (s_folder);
}

/*  Loads a file, and writes its messages to `said` as a string. */
static config_t *s_load (const char *path, char *const *overrides, size_t count, char *said)
{
    buffer_t buffer;
    buffer_init (&buffer, MISTAKES_BYTES - 1);
    config_t *config = config_load (path, overrides, count, &buffer);
    cr_assert_not (buffer.overflowed);
    snprintf (said, MISTAKES_BYTES, "%.*s", (int) buffer.size, (const char *) buffer.data);
    cr_assert_eq (config == NULL, buffer.size > 0, "a configuration or mistakes: %s", said);
    buffer_clear (&buffer);
    return config;
}

static config_t *s_load_text (const char *text, size_t size, char *said)
{
    s_spill (s_path, text, size);
    return s_load (s_path, NULL, 0, said);
}

/*  The minimal file with one --set; whether it is taken. */
static bool s_takes (const char *set, char *said)
{
    char copy[2048];
    snprintf (copy, sizeof copy, "%s", set);
    char *overrides[] = {copy};
    s_spill (s_path, MINIMAL, strlen (MINIMAL));
    config_t *config = s_load (s_path, overrides, 1, said);
    bool taken = config != NULL;
    config_destroy (&config);
    return taken;
}

/*  Each line is FILE:LINE: SUBJECT: WRONG; RIGHT, or the same for a --set. Messages about the file
 *  come first, in line order. */
static size_t s_check_form (const char *path, char *said)
{
    size_t count = 0;
    unsigned long last = 0;
    bool sets = false;
    for (char *line = said, *end; *line; line = end + 1, count++) {
        end = strchr (line, '\n');
        cr_assert_not_null (end);
        *end = '\0';
        if (strncmp (line, "--set ", 6) == 0) {
            cr_assert (strstr (line, ": ") && strchr (line, ';'), "%s", line);
            sets = true;
        } else {
            cr_assert_eq (strncmp (line, path, strlen (path)), 0, "%s", line);
            cr_assert_eq (line[strlen (path)], ':');
            char *at;
            unsigned long number = strtoul (line + strlen (path) + 1, &at, 10);
            cr_assert (!sets && number >= last && number > 0, "%s", line);
            last = number;
            cr_assert (strncmp (at, ": ", 2) == 0 && strchr (at, ';'), "%s", line);
        }
        *end = '\n';
    }
    return count;
}

/* ---- the files ---- */

static size_t s_read_sets (const char *name, char **lines, char **text)
{
    char path[256];
    size_t size, count = 0;
    snprintf (path, sizeof path, "%s.set", name);
    *text = s_slurp (path, &size);
    char *rest = *text;
    for (char *line = rest ? strsep (&rest, "\n") : NULL; line && *line;
         line = strsep (&rest, "\n"))
        lines[count++] = line;
    return count;
}

Test (config, says_what_is_wrong_with_each_file)
{
    s_go_to_source ();
    cr_assert_eq (chdir ("tests/actors/runtime/config"), 0);
    DIR *folder = opendir (".");
    size_t files = 0;
    for (struct dirent *entry = readdir (folder); entry; entry = readdir (folder)) {
        char name[128], path[160], *sets[32], *set_text;
        char *dot = strstr (entry->d_name, ".cfg");
        if (!dot || dot[4] != '\0')
            continue;
        snprintf (name, sizeof name, "%.*s", (int) (dot - entry->d_name), entry->d_name);
        snprintf (path, sizeof path, "%s.expected", name);
        size_t size, count = s_read_sets (name, sets, &set_text);
        char *expected = s_slurp (path, &size);
        cr_assert_not_null (expected, "%s is missing", path);
        char *said = calloc (MISTAKES_BYTES, 1);
        config_t *config = s_load (entry->d_name, sets, count, said);
        cr_expect_str_eq (said, expected, "%s", name);
        s_check_form (entry->d_name, said);
        config_destroy (&config);
        free (said);
        free (expected);
        free (set_text);
        files++;
    }
    closedir (folder);
    cr_assert_geq (files, 20);
}

Test (config, tells_twelve_mistakes_at_once)
{
    s_go_to_source ();
    char *said = calloc (MISTAKES_BYTES, 1);
    cr_assert_null (s_load ("tests/actors/runtime/config/twelve.cfg", NULL, 0, said));
    cr_assert_eq (s_check_form ("tests/actors/runtime/config/twelve.cfg", said), 12);
    free (said);
}

Test (config, node_cfg_has_every_setting_at_its_default)
{
    s_go_to_source ();
    char *said = calloc (MISTAKES_BYTES, 1);
    config_t *config = s_load ("config/node.cfg", NULL, 0, said);
    cr_assert_not_null (config, "%s", said);
    cr_assert_str_eq (config->data, "config/data/node1");
    cr_assert_str_eq (config->settings.monitor, "tcp://127.0.0.1:7104");
    cr_assert (config->settings.n == 1 && config->settings.r == 1 && config->settings.w == 1);
    config_destroy (&config);

    size_t size, known = 0;
    char *text = s_slurp ("config/node.cfg", &size), section[1024] = "";
    bool seen[CONFIG_TABLE_ROWS_MAXIMUM] = {false};
    zpl_t zpl;
    zpl_line_t line;
    zpl_init (&zpl, text, size);
    while (zpl_next (&zpl, &line)) {
        if (line.level == 0)
            snprintf (section, sizeof section, "%s", line.name);
        else {
            size_t row = config_table_find (section, line.name);
            cr_assert_lt (row, config_table_rows ());
            seen[row] = true;
            known++;
            const char *initial = config_table_row (row)->default_text;
            bool same = initial && strcmp (initial, line.value) == 0;
            bool other =
                strcmp (line.name, "monitor") == 0 || strlen (line.name) == 1; /* n, r, w */
            cr_expect (same || !initial || other, "%s/%s is not at its default", section,
                       line.name);
        }
    }
    for (size_t row = 0; row < config_table_rows (); row++)
        cr_expect (seen[row], "%s/%s is not explained", config_table_row (row)->section,
                   config_table_row (row)->name);
    cr_assert_eq (known, config_table_rows ());
    free (text);
    free (said);
}

Test (config, manual_page_has_every_setting)
{
    s_go_to_source ();
    size_t size;
    char *text = s_slurp ("docs/man/cartwheel.cfg.5", &size);
    cr_assert_not_null (text);
    for (size_t row = 0; row < config_table_rows (); row++) {
        char item[64];
        snprintf (item, sizeof item, "\n.It Sy %s/%s\n", config_table_row (row)->section,
                  config_table_row (row)->name);
        cr_expect_not_null (strstr (text, item), "%s", item);
    }
    free (text);
}

/* ---- values ---- */

TestSuite (config, .init = s_setup, .fini = s_teardown);

Test (config, defaults_are_those_of_the_contract)
{
    char *said = calloc (MISTAKES_BYTES, 1), data[300];
    config_t *config = s_load_text (MINIMAL, strlen (MINIMAL), said);
    cr_assert_not_null (config, "%s", said);
    const settings_t *settings = &config->settings;
    snprintf (data, sizeof data, "%s/data", s_folder);
    cr_assert_str_eq (config->data, data);
    cr_assert_str_eq (settings->name, "node1");
    cr_assert_str_eq (settings->cluster, "demo");
    cr_assert (!settings->zone[0] && !settings->monitor[0] && settings->seeds_count == 0);
    cr_assert_str_eq (config->client, "tcp://127.0.0.1:7101");
    cr_assert_str_eq (settings->client, config->client);
    cr_assert_str_eq (settings->peer, config->peer);
    cr_assert_str_eq (settings->gossip, config->gossip);
    cr_assert (settings->n == 3 && settings->r == 2 && settings->w == 2);
    cr_assert (settings->weight == 1.0 && settings->partitions == 256 &&
               settings->monitor_ms == 1000);
    cr_assert (settings->timeout_ms == 1000 && settings->sync_ms == 100);
    cr_assert (settings->policy == POLICY_SIBLINGS && settings->durability == DURABILITY_BATCH);
    cr_assert (settings->value_bytes == 1048576 && settings->siblings_count == 100);
    cr_assert (settings->hints_bytes == 1073741824 && settings->in_flight_count == 4096);
    cr_assert (settings->grace_s == 86400 && settings->repair_s == 600);
    cr_assert_eq (settings->repair_bytes, 32u << 20);
    cr_assert (config->engine == ENGINE_BDB && config->level == LEVEL_NOTICE);
    cr_assert (config->cache_bytes == STORE_CACHE_AUTO && config->page_bytes == 4096);
    cr_assert_not (config->compresses);
    cr_assert (!settings->join_manual && !config->curve && !config->trusted);
    config_destroy (&config);
    config_destroy (&config);
    free (said);
}

Test (config, every_setting_reaches_its_field)
{
    static const char text[] =
        "node\n    name = n\n    data = /d\n    zone = z\n    weight = 2.75\n"
        "listen\n    client = tcp://10.0.0.1:1\n    peer = tcp://10.0.0.1:2\n"
        "    gossip = tcp://10.0.0.1:3\n    monitor = tcp://10.0.0.1:4\n"
        "advertise\n    client = tcp://a:5\n    peer = tcp://a:6\n    gossip = tcp://a:7\n"
        "cluster\n    name = c\n    seeds = \"tcp://b:7 tcp://10.0.0.1:3 tcp://A:7\"\n"
        "    join = manual\n    partitions = 65536\n"
        "    n = 7\n    r = 5\n    w = 4\nrequest\n    timeout = 20000\n"
        "store\n    engine = memory\n    durability = none\n    sync = 7\n    cache = 2GB\n"
        "    page = 512\nlimits\n    value = 16MB\n    siblings = 8\n    hints = 5\n    in_flight "
        "= 9\n"
        "log\n    level = debug\ndelete\n    grace = 11\nrepair\n    interval = 12\n"
        "monitor\n    interval = 113\nsecurity\n    trusted = yes\n    certificate = x\n"
        "    nodes = /y\n    clients = z/\n    operators = ../o\n";
    char *said = calloc (MISTAKES_BYTES, 1), path[300];
    config_t *config = s_load_text (text, strlen (text), said);
    cr_assert_not_null (config, "%s", said);
    const settings_t *settings = &config->settings;
    cr_assert_str_eq (config->data, "/d");
    cr_assert_str_eq (settings->zone, "z");
    cr_assert_str_eq (config->client, "tcp://10.0.0.1:1");
    cr_assert_str_eq (config->peer, "tcp://10.0.0.1:2");
    cr_assert_str_eq (config->gossip, "tcp://10.0.0.1:3");
    cr_assert_str_eq (config->settings.monitor, "tcp://10.0.0.1:4");
    cr_assert_str_eq (settings->client, "tcp://a:5");
    cr_assert_str_eq (settings->peer, "tcp://a:6");
    cr_assert_str_eq (settings->gossip, "tcp://a:7");
    cr_assert (settings->seeds_count == 3 && strcmp (settings->seeds[0], "tcp://b:7") == 0);
    for (size_t i = 1; i < 3; i++) /* its own, bound and advertised: told by their text */
        cr_assert_str_eq (settings->seeds[i], settings->gossip);
    cr_assert (settings->weight == 2.75 && settings->join_manual && settings->partitions == 65536);
    cr_assert (settings->n == 7 && settings->r == 5 && settings->w == 4);
    cr_assert (settings->timeout_ms == 20000 && settings->sync_ms == 7 &&
               config->page_bytes == 512);
    cr_assert (config->engine == ENGINE_MEMORY && settings->durability == DURABILITY_NONE);
    cr_assert (config->cache_bytes == 2147483648 && settings->value_bytes == 16777216);
    cr_assert (settings->siblings_count == 8 && settings->hints_bytes == 5);
    cr_assert (settings->in_flight_count == 9 && config->level == LEVEL_DEBUG);
    cr_assert (settings->grace_s == 11 && settings->repair_s == 12 && settings->monitor_ms == 113);
    cr_assert (config->trusted && !config->curve);
    snprintf (path, sizeof path, "%s/x", s_folder);
    cr_assert_str_eq (config->certificate, path);
    cr_assert_str_eq (config->nodes, "/y");
    snprintf (path, sizeof path, "%s/z/", s_folder);
    cr_assert_str_eq (config->clients, path);
    snprintf (path, sizeof path, "%s/../o", s_folder);
    cr_assert_str_eq (config->operators, path);
    config_destroy (&config);
    free (said);
}

/*  Returns whether MINIMAL is accepted with that path for the setting. */
static bool s_takes_path (const config_table_row_t *row, const char *path, char *said)
{
    char set[600];
    snprintf (set, sizeof set, "%s/%s=%s", row->section, row->name, path);
    s_spill (s_path, MINIMAL, strlen (MINIMAL));
    config_t *config = s_load (s_path, (char *[]){set}, 1, said);
    bool taken = config != NULL;
    config_destroy (&config);
    return taken;
}

Test (config, a_path_is_not_taken_literally_against_its_meaning)
{
    static const char *const refused[][2] = {
        {"~/cartwheel", "has a ~"},       {"~anna", "has a ~"},
        {"${STATE}/a", "has a variable"}, {"/nowhere/node-$i", "has a variable"},
        {"$(pwd)", "has a variable"},     {"%S/cartwheel", "has a variable"},
        {"shop ; fast", "a comment"},     {"/nowhere;", "a comment"},
        {"shop # fast", "a comment"},     {"shop // fast", "a comment"},
        {"\"/srv/shop\"", "has quotes"},  {"\u201cshop\u201d", "has quotes"},
        {" /srv/shop", "has a space"},    {"shop ", "has a space"},
        {"C:\\shop", "of Windows"}};
    static const char *const plain[] = {"my data/a~1", "Anna's", "a#1", "100%", "$", "/a//b/"};
    char *said = calloc (MISTAKES_BYTES, 1);
    for (size_t i = 0; i < config_table_rows (); i++) {
        const config_table_row_t *row = config_table_row (i);
        if (row->kind != VALUE_PATH)
            continue;
        for (size_t j = 0; j < sizeof refused / sizeof *refused; j++) {
            cr_assert_not (s_takes_path (row, refused[j][0], said), "%s", refused[j][0]);
            cr_assert_not_null (strstr (said, refused[j][1]), "%s", said);
        }
        for (size_t j = 0; j < sizeof plain / sizeof *plain; j++)
            cr_assert (s_takes_path (row, plain[j], said), "%s", said);
    }
    static const char quoted[] = MINIMAL "security\n    nodes = \"a ; b # c\"\n";
    config_t *config = s_load_text (quoted, strlen (quoted), said);
    cr_assert_not_null (config, "%s", said);
    config_destroy (&config);
    free (said);
}

Test (config, a_folder_with_such_a_name_is_used_once_it_has_files)
{
    const config_table_row_t *row = config_table_row (config_table_find ("node", "data"));
    char *said = calloc (MISTAKES_BYTES, 1), folder[300], file[320];
    snprintf (folder, sizeof folder, "%s/${STATE}", s_folder);
    snprintf (file, sizeof file, "%s/data.db", folder);
    cr_assert_eq (mkdir (folder, 0700), 0);
    cr_assert_not (s_takes_path (row, "${STATE}", said), "an empty folder is no proof");
    cr_assert (s_takes_path (row, file, said), "an absolute path may lead through it: %s", said);
    s_spill (file, "x", 1);
    cr_assert (s_takes_path (row, "${STATE}", said), "%s", said);
    cr_assert_not (s_takes_path (row, "${STATE}/new", said));
    unlink (file);
    rmdir (folder);
    free (said);
}

/*  Each number and size at both of its bounds, and one past them. */
Test (config, bounds_hold_for_each_row)
{
    char *said = calloc (MISTAKES_BYTES, 1);
    for (size_t i = 0; i < config_table_rows (); i++) {
        const config_table_row_t *row = config_table_row (i);
        char set[128];
        bool quorum = strcmp (row->name, "r") == 0 || strcmp (row->name, "w") == 0;
        if ((row->kind != VALUE_NUMBER && row->kind != VALUE_SIZE) || quorum)
            continue;
        const uint64_t tries[] = {row->min, row->max, row->min - 1, row->max + 1};
        for (size_t j = 0; j < 4; j++) {
            snprintf (set, sizeof set, "%s/%s=%llu", row->section, row->name,
                      (unsigned long long) tries[j]);
            cr_expect_eq (s_takes (set, said), j < 2, "%s", set);
        }
    }
    free (said);
}

static const char *const s_taken[] = {"security/curve=yes",
                                      "cluster/n=1",
                                      "conflict/policy=last-write-wins",
                                      "cluster/n=01",
                                      "store/page=64KB",
                                      "store/compression=zstd",
                                      "limits/value=1024",
                                      "node/weight=0.01",
                                      "node/weight=100",
                                      "node/weight=1.50",
                                      "listen/monitor=",
                                      "node/zone=",
                                      "cluster/seeds=",
                                      "cluster/seeds=tcp://127.0.0.1:7103",
                                      "cluster/seeds=tcp://a:1 tcp://127.0.0.1:7103",
                                      "node/name=a=b",
                                      "listen/client=tcp://[::1]:1",
                                      "listen/client=tcp://[::ffff:127.0.0.1]:65535",
                                      "advertise/gossip=tcp://Node_1.example:7103",
                                      "node/name=\xe2\x82\xac"};
static const char *const s_refused[] = {"cluster/n=",
                                        "cluster/n= 1",
                                        "cluster/n=+1",
                                        "cluster/n=1.0",
                                        "cluster/partitions=0",
                                        "store/page=4kb",
                                        "store/compression=lz4",
                                        "store/cache=18446744073709551617MB",
                                        "store/cache=1048576.5",
                                        "store/cache=",
                                        "node/weight=-1",
                                        "node/weight=1.",
                                        "node/weight=inf",
                                        "node/weight=nan",
                                        "node/weight=0.009",
                                        "node/weight=100.01",
                                        "node/weight=.5",
                                        "node/weight=1e0",
                                        "node/weight=1,5",
                                        "node/weight=1.0000000000000000000000001",
                                        "node/name=",
                                        "node/name=a\tb",
                                        "node/name=\xff",
                                        "node/name=\xed\xa0\x80",
                                        "node/name=\xc0\xaf",
                                        "node/data=",
                                        "node/data=a\nb",
                                        "listen/client=",
                                        "listen/client=tcp://127.0.0.1:65536",
                                        "listen/client=tcp://127.0.0.1:-1",
                                        "listen/client=tcp://127.0.0.1:7102",
                                        "listen/client=tcp://127.0.0.1:07101",
                                        "listen/client=TCP://127.0.0.1:7101",
                                        "listen/client=tcp://127.0.0.1:7101 ",
                                        "listen/client=tcp://lo:7101",
                                        "listen/client=tcp://127.1:7101",
                                        "listen/client=tcp://",
                                        "listen/client=tcp://:",
                                        "listen/client=tcp://[",
                                        "listen/client=tcp://[:1",
                                        "listen/client=tcp://[]:1",
                                        "listen/client=tcp://[::]:7101",
                                        "listen/client=tcp://0.0.0.0:1",
                                        "listen/client=tcp://[::ffff:0.0.0.0]:1",
                                        "listen/client=tcp://[::ffff:8.8.8.8]:1",
                                        "listen/client=tcp://9.9.9.9:7101",
                                        "advertise/client=tcp://a;b:1",
                                        "advertise/client=",
                                        "cluster/seeds=tcp://127.0.0.1:7103,tcp://127.0.0.1:7203",
                                        "cluster/seeds=tcp://127.0.0.1:7103 tcp://127.0.0.1:7103",
                                        "security/curve=true",
                                        "cluster/r=4",
                                        "cluster/w=4",
                                        "security/trusted=1"};

Test (config, values_that_are_taken_and_refused)
{
    char *said = calloc (MISTAKES_BYTES, 1);
    for (size_t i = 0; i < sizeof s_taken / sizeof *s_taken; i++)
        cr_expect (s_takes (s_taken[i], said), "%s: %s", s_taken[i], said);
    for (size_t i = 0; i < sizeof s_refused / sizeof *s_refused; i++) {
        cr_expect (!s_takes (s_refused[i], said), "%s", s_refused[i]);
        cr_expect_eq (s_check_form (s_path, said), 1, "%s", said);
    }
    free (said);
}

Test (config, too_long_for_its_field)
{
    static const char *const names[] = {
        "node/name=", "cluster/name=", "node/zone=", "cluster/seeds=tcp://"};
    char *said = calloc (MISTAKES_BYTES, 1);
    for (size_t i = 0; i < 4; i++) {
        char set[512];
        int size = snprintf (set, sizeof set, "%s", names[i]);
        memset (set + size, 'x', 256);
        set[size + 256] = '\0';
        cr_expect (!s_takes (set, said), "%s", set);
        set[size + 255] = '\0';
        cr_expect_eq (s_takes (set, said), i < 3, "%s", set);
    }
    char seeds[LIMIT_CONFIG_LINE_BYTES * 2] = "cluster/seeds=";
    for (size_t i = 0, at = strlen (seeds); i <= LIMIT_SEEDS_COUNT; i++)
        at += (size_t) snprintf (seeds + at, sizeof seeds - at, "tcp://a:%zu ", i + 1);
    cr_expect (!s_takes (seeds, said));
    cr_expect_not_null (strstr (said, "64 seeds"));
    char *path = calloc (LIMIT_PATH_BYTES + 64, 1);
    memcpy (path, "node/data=/", 11);
    memset (path + 11, 'x', LIMIT_PATH_BYTES);
    char *overrides[] = {path};
    cr_expect_null (s_load (s_path, overrides, 1, said));
    cr_expect_not_null (strstr (said, "too long a path"));
    path[10 + LIMIT_PATH_BYTES] = '\0';
    config_t *config = s_load (s_path, overrides, 1, said);
    cr_expect_not_null (config, "%s", said);
    config_destroy (&config);
    free (path);
    free (said);
}

Test (config, small_n_takes_r_and_w_with_it)
{
    char *said = calloc (MISTAKES_BYTES, 1);
    char one[] = "cluster/n=1", r[] = "cluster/r=1", w[] = "cluster/w=3";
    char *sets[] = {one, r};
    s_spill (s_path, MINIMAL, strlen (MINIMAL));
    config_t *config = s_load (s_path, sets, 1, said);
    cr_assert (config && config->settings.r == 1 && config->settings.w == 1, "%s", said);
    config_destroy (&config);
    sets[0] = r;
    sets[1] = w;
    config = s_load (s_path, sets, 2, said);
    cr_assert (config && config->settings.r == 1 && config->settings.w == 3, "%s", said);
    config_destroy (&config);
    free (said);
}

Test (config, the_last_set_wins_over_the_file_and_the_others)
{
    static const char text[] = MINIMAL "    n = ninety\n    r = 2\n";
    char *said = calloc (MISTAKES_BYTES, 1), data[300];
    char *sets[] = {"cluster/n=bad", "cluster/n=2", "cluster/n=4", "node/data=a/b", "cluster/w=4"};
    s_spill (s_path, text, strlen (text));
    config_t *config = s_load (s_path, sets, 5, said);
    cr_assert_not_null (config, "%s", said);
    cr_assert (config->settings.n == 4 && config->settings.r == 2 && config->settings.w == 4);
    snprintf (data, sizeof data, "%s/a/b", s_folder);
    cr_assert_str_eq (config->data, data);
    config_destroy (&config);
    /* Taken from the command line alone, where the file has nothing. */
    char *all[] = {"node/name=x",
                   "node/data=/x",
                   "listen/client=tcp://127.0.0.1:1",
                   "cluster/name=c",
                   "listen/peer=tcp://127.0.0.1:2",
                   "listen/gossip=tcp://127.0.0.1:3"};
    config = s_load_text ("", 0, said);
    cr_assert_null (config);
    config = s_load (s_path, all, 6, said);
    cr_assert_not_null (config, "%s", said);
    config_destroy (&config);
    free (said);
}

/* ---- files that are none ---- */

static void s_expect_said (const char *text, size_t size, const char *line)
{
    char *said = calloc (MISTAKES_BYTES, 1), expected[1024];
    config_t *config = s_load_text (text, size, said);
    cr_expect_null (config);
    snprintf (expected, sizeof expected, "%s%s\n", s_path, line);
    cr_expect_str_eq (said, expected);
    free (said);
}

Test (config, what_is_no_configuration_file)
{
    char *said = calloc (MISTAKES_BYTES, 1), *large = malloc (TEXT_BYTES);
    cr_assert_null (s_load (s_path, NULL, 0, said));
    cr_assert_not_null (strstr (said, "t.cfg:1: file: it cannot be read (No such file"), "%s",
                        said);
    cr_assert_null (s_load (s_folder, NULL, 0, said));
    cr_assert_not_null (strstr (said, ":1: file: it cannot be read (Is a directory)"), "%s", said);
    cr_assert_null (s_load ("", NULL, 0, said));
    s_spill (s_path, MINIMAL, strlen (MINIMAL));
    cr_assert_eq (chmod (s_path, 0), 0);
    if (geteuid () != 0) { /* root may read everything */
        cr_assert_null (s_load (s_path, NULL, 0, said));
        cr_assert_not_null (strstr (said, "Permission denied"), "%s", said);
    }
    chmod (s_path, 0600);

    memset (large, '\n', TEXT_BYTES);
    memcpy (large, MINIMAL, sizeof MINIMAL - 1);
    config_t *config = s_load_text (large, LIMIT_CONFIG_BYTES, said);
    cr_assert_not_null (config, "%s", said);
    config_destroy (&config);
    s_expect_said (large, LIMIT_CONFIG_BYTES + 1,
                   ":1: file: it has more than 1 MB; name a configuration file");
    free (large);
    free (said);
}

Test (config, bytes_that_are_no_text)
{
    static const char nul[] = MINIMAL "    n = 1\0 # no\n    r = 1\n";
    s_expect_said (nul, sizeof nul - 1,
                   ":10: cluster/n: the line has a NUL byte; save the file as plain text");
    static const char control[] = MINIMAL "    n\v= 1\n";
    s_expect_said (control, sizeof control - 1,
                   ":10: cluster/n: the line has a control byte; save the file as plain text");
    char *text = calloc (TEXT_BYTES, 1), *said = calloc (MISTAKES_BYTES, 1);
    size_t size = (size_t) snprintf (text, TEXT_BYTES, "%s    join = ", MINIMAL);
    memset (text + size, 'x', 2000);
    s_expect_said (text, size + 2000,
                   ":10: cluster/join: the line has more than 1023 bytes; make it shorter");
    /* A Windows file is read; the last line needs no end. */
    size = 0;
    for (const char *at = MINIMAL; *at; at++) {
        if (*at == '\n')
            text[size++] = '\r';
        text[size++] = *at;
    }
    config_t *config = s_load_text (text, size - 2, said);
    cr_assert_not_null (config, "%s", said);
    cr_assert_str_eq (config->settings.cluster, "demo");
    config_destroy (&config);
    free (said);
    free (text);
}

Test (config, lists_a_thousand_mistakes_and_counts_the_rest)
{
    char *text = malloc (TEXT_BYTES), *said = calloc (MISTAKES_BYTES, 1);
    memset (text, '/', TEXT_BYTES);
    for (size_t i = 1; i < LIMIT_CONFIG_BYTES; i += 2)
        text[i] = '\n';
    cr_assert_null (s_load_text (text, LIMIT_CONFIG_BYTES, said));
    char expected[400];
    snprintf (expected, sizeof expected,
              "%s:1: file: %zu more mistakes are not listed; fix these first\n", s_path,
              (size_t) LIMIT_CONFIG_BYTES / 2 + 6 - LIMIT_MISTAKES_COUNT);
    cr_assert_str_eq (said + strlen (said) - strlen (expected), expected);
    free (text);
    free (said);
}
