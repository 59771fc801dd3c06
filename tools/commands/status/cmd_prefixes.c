/*  cmd_prefixes.c - `cartwheel prefixes`: which prefixes fill the disk. */

#include "messages/memory.h"
#include "prefix_sample.h"
#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static uint64_t s_figure (const json_t *object, const char *name)
{
    return (uint64_t) json_integer_value (json_object_get (object, name));
}

static char *s_percent (uint64_t part, uint64_t whole)
{
    return print_format ("%.0f %%", whole > 0 ? 100 * (double) part / (double) whole : 0);
}

static void s_add_row (table_t *table, const char *title, const json_t *row, const json_t *total)
{
    uint64_t bytes = s_figure (row, "bytes"), lasting = s_figure (row, "lasting_bytes");
    table_add (table, memory_string (title));
    table_add (table, json_object_get (row, "database")
                          ? print_format ("%u", (unsigned) s_figure (row, "database"))
                          : memory_string ("-"));
    table_add (table, print_format ("%llu", (unsigned long long) s_figure (row, "keys")));
    table_add (table, print_bytes (bytes));
    table_add (table, s_percent (bytes, s_figure (total, "bytes")));
    table_add (table, print_bytes (lasting));
}

static void s_print (const json_t *result)
{
    const json_t *rows = json_object_get (result, "prefixes");
    const json_t *others = json_object_get (result, "others");
    const json_t *total = json_object_get (result, "total");
    AUTO_FREE char *keys = print_count (s_figure (result, "sampled"), "key");
    printf ("This is an estimate from %s, which is %.3g %% of all. Sizes are of one replica, "
            "uncompressed.\n\n",
            keys, 100 * json_number_value (json_object_get (result, "share")));
    table_t table;
    table_begin (&table, (const char *const[]){"PREFIX", ">DATABASE", ">KEYS", ">SIZE", ">SHARE",
                                               ">NEVER EXPIRES", NULL});
    bool databases = false;
    for (size_t i = 0; i < json_array_size (rows); i++) {
        const json_t *row = json_array_get (rows, i);
        s_add_row (&table, json_string_value (json_object_get (row, "prefix")), row, total);
        databases |= s_figure (row, "database") > 0;
    }
    if (s_figure (others, "keys") > 0)
        s_add_row (&table, "(others)", others, total);
    s_add_row (&table, "(all)", total, total);
    if (!databases)
        table_drop (&table, ">DATABASE");
    table_print (&table, stdout);
    table_end (&table);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    const char *text = options_text (options, "--prefix");
    bool counted = options_given (options, "--sample"),
         scoped = options_given (options, "--database");
    unsigned database = options_number (options, "--database");
    uint8_t room[LIMIT_KEY_BYTES];
    AUTO (bytes_clear) bytes_t prefix = key_read (text ? text : "");
    const prefix_sample_options_t sample = {
        .prefix = scoped && prefix.size <= LIMIT_KEY_BYTES
                      ? redis_layout_prefix (room, database, prefix)
                      : bytes_lend (prefix),
        .database = scoped ? (int) database : -1,
        .max_keys = counted ? options_number (options, "--sample") : PREFIX_SAMPLE_COUNT,
        .max_ms = counted ? UINT64_MAX : PREFIX_SAMPLE_MS};
    key_warn_of_patterns (options);
    json_auto_t *result = NULL;
    cw_status_t status = prefix_sample_run (client, &sample, &result);
    if (status != CW_OK)
        return command_fail (client, status);
    if (options->json)
        print_json_line (json_incref (result), stdout, 2);
    else
        s_print (result);
    return COMMAND_DONE;
}

static const option_t s_options[] = {
    {"--prefix", "PREFIX",
     .help = "look only at keys that begin with PREFIX, and group them by what follows",
     .once = true},
    {KEY_DATABASE_OPTION},
    {"--sample", "N",
     "read N keys, however long that takes (default: stop after 20000 keys or 5 seconds)", .min = 1,
     .max = 1000000000},
    {0},
};

const command_t command_prefixes = {
    .name = "prefixes",
    .summary = "Show which prefixes fill the disk",
    .help = "The command groups a sample of the keys by prefix. For each prefix, it estimates the "
            "number of keys, their size, and how much of that never expires. A prefix ends at the "
            "first colon, or else at another separator such as a slash, but leaves out a numeric "
            "id. For example, `cart:17` counts under `cart:`, and `user1234:name` under `user`.\n\n"
            "Sizes are of one replica before compression, without deleted keys, free pages and the "
            "log. The sample may miss or overcount rare, very large keys; `cartwheel hotkeys` "
            "shows those that are in use.",
    .example = "  cartwheel prefixes --prefix shop:\n",
    .options = s_options,
    .json = true,
    .run = s_run,
};
