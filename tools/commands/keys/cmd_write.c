/*  cmd_write.c - `cartwheel write KEY CHANGE ...`: several changes of one key in one write. */
#include <inttypes.h>
#include <string.h>

#include "client/short.h"
#include "client/single.h"
#include "tools/cli/quantity.h"
#include "messages/memory.h"
#include "tools/cli/decided.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define FORMS "`put FIELD VALUE`, `delete FIELD` or `add FIELD AMOUNT`"

static cw_bytes_t s_bytes (const char *text)
{
    return (cw_bytes_t){text, strlen (text)};
}

/*  Reads one change, and returns the number of its words. Prints the error and returns 0. */
static size_t s_read_change (const char *const *words, size_t left, cw_change_t *change)
{
    bool puts = !strcmp (words[0], "put") || !strcmp (words[0], "set"),
         adds = !strcmp (words[0], "add");
    size_t count = puts || adds ? 3 : 2;
    if ((!puts && !adds && strcmp (words[0], "delete") != 0) || left < count || !*words[1]) {
        command_say ("invalid change at \"%s\"; expected " FORMS, words[0]);
        return 0;
    }
    *change = (cw_change_t){.op = puts   ? CW_PUT
                                  : adds ? CW_ADD
                                         : CW_DELETE,
                            .field = s_bytes (words[1])};
    if (puts)
        change->value = s_bytes (words[2]);
    return adds && quantity_amount (words[2], &change->amount) != 0 ? 0 : count;
}

/*  Returns the number of changes; 0 after an error. */
static size_t s_read_changes (const options_t *options, cw_change_t *changes)
{
    size_t count = 0;
    for (size_t i = 1, used; i < options->count; i += used) {
        used = s_read_change (options->arguments + i, options->count - i, &changes[count++]);
        if (used == 0)
            return 0;
    }
    if (options_given (options, "--value"))
        changes[count++] =
            (cw_change_t){.op = CW_PUT, .value = s_bytes (options_text (options, "--value"))};
    if (options_given (options, "--replace"))
        changes[count++] = (cw_change_t){.op = CW_DELETE};
    return count;
}

static void s_print (const options_t *options, const cw_result_t *result, size_t max)
{
    AUTO_FREE int64_t *counts = memory_new (max, sizeof *counts);
    size_t count = cw_counts (result, counts, max);
    json_t *list = options->json ? json_array () : NULL;
    for (size_t i = 0; i < count; i++)
        if (list)
            json_array_append_new (list, json_integer (counts[i]));
        else
            printf ("%" PRId64 "\n", counts[i]);
    json_t *json = list ? json_pack ("{s:o}", "counts", list) : NULL;
    decided_print (result, json, stdout);
    if (json)
        print_json_line (json, stdout, 2);
}

static command_exit_t s_write (const options_t *options, cw_client_t *client, cw_change_t *changes,
                               size_t count)
{
    AUTO (bytes_clear) bytes_t key = key_find (options, client, options->arguments[0]);
    AUTO_FREE key_field_t *rooms = memory_new (count, sizeof *rooms);
    for (size_t i = 0; i < count; i++)
        changes[i].field = key_find_field (client, key, changes[i].field.data, &rooms[i]);
    const cw_options_t with = {.r = options->r, .w = options->w, .strict = options->strict};
    decided_tag_t tag;
    const cw_write_options_t more = {.size = sizeof more,
                                     .ttl = quantity_ttl (options_text (options, "--ttl")),
                                     .persist = options_given (options, "--persist"),
                                     .keep_ttl = options_given (options, "--keep-ttl"),
                                     .if_unchanged = decided_option (options, &tag)};
    AUTO (cw_result_clear) cw_result_t result = {0};
    cw_status_t status =
        short_replace (client, single_call (CW_WRITE, key.data, key.size, &with),
                       single_write_options (changes, count, &more), true, &result);
    if (status != CW_OK)
        return command_fail (client, status);
    s_print (options, &result, count);
    return COMMAND_DONE;
}

static const char *s_check (const options_t *options)
{
    bool ttl = options_given (options, "--ttl"), persist = options_given (options, "--persist"),
         keep = options_given (options, "--keep-ttl");
    if (ttl + persist + keep > 1)
        return "use only one of --ttl, --persist and --keep-ttl";
    if (options->count == 1 && !options_given (options, "--value"))
        return "missing CHANGE; expected " FORMS;
    return decided_check (options) ? decided_check (options) : quantity_check_ttl (options);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    AUTO_FREE cw_change_t *changes = memory_new (options->count + 2, sizeof *changes);
    size_t count = s_read_changes (options, changes);
    return count > 0 ? s_write (options, client, changes, count) : COMMAND_USAGE;
}

static const option_t s_options[] = {
    {"--value", "VALUE", "also set the key's own value", .once = true},
    {"--replace", .help = "delete all that the key had before"},
    {"--ttl", "TIME", .help = "expire the whole key after TIME: seconds, or 30m, 12h, 7d"},
    {"--persist", .help = "keep the key from expiring"},
    {"--keep-ttl", .help = "keep the TTLs of the key and the replaced values"},
    {DECIDED_OPTION},
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_write = {
    .name = "write",
    .synopsis = "KEY CHANGE ...",
    .summary = "Change several fields of a key at once",
    .help = "A CHANGE is " FORMS ". "
            "Readers see all changes or none. Deletes take effect first. The new count of each "
            "increment is printed.\n\n"
            "After exit status 4, the write may have been stored: do not repeat one with an "
            "increment.",
    .example = "  cartwheel write cart put milk 2 delete eggs add clicks 1 --ttl 7d\n",
    .options = s_options,
    .min_arguments = 1,
    .max_arguments = 1 + 3 * LIMIT_CHANGES_COUNT,
    .json = true,
    .check = s_check,
    .run = s_run,
};
