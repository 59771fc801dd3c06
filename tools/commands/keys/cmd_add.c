/*  cmd_add.c - `cartwheel add KEY [AMOUNT]`. */
#include <inttypes.h>
#include <stdio.h>

#include "tools/cli/quantity.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/*  Says so if a value hides the count from `get`. */
static void s_note_value (const options_t *options, cw_client_t *client, bytes_t key,
                          cw_bytes_t field)
{
    const cw_options_t with = {.r = options->r};
    const cw_get_options_t more = {.size = sizeof more, .field = field};
    AUTO (cw_result_clear) cw_result_t result = {0};
    if (cw_get_with (client, key.data, key.size, &with, &more, &result) == CW_OK &&
        result.count > 0)
        command_say ("the %s also has a value, which was not added to. `get` prints that value, "
                     "and `get --sum` adds the count to it",
                     field.size > 0 ? "field" : "key");
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    int64_t amount = 1, count;
    if (options->count > 1 && quantity_amount (options->arguments[1], &amount) != 0)
        return COMMAND_USAGE;
    AUTO (bytes_clear) bytes_t key = key_find (options, client, options->arguments[0]);
    cw_options_t with = {.w = options->w, .strict = options->strict};
    key_field_t field;
    const cw_add_options_t more = {.size = sizeof more,
                                   .field = key_field (options, client, key, &field),
                                   .ttl = quantity_ttl (options_text (options, "--ttl"))};
    cw_status_t status = cw_add_with (client, key.data, key.size, amount, &with, &more, &count);
    if (status != CW_OK)
        return command_fail (client, status);
    s_note_value (options, client, key, more.field);
    if (options->json)
        print_json_line (json_pack ("{s:I}", "count", (json_int_t) count), stdout, 2);
    else
        printf ("%" PRId64 "\n", count);
    return COMMAND_DONE;
}

static const option_t s_options[] = {
    {"--field", "NAME", "add to the counter in this field of the key", .non_empty = true,
     .once = true},
    {"--ttl", "TIME", .help = "expire the whole key after TIME: seconds, or 30m, 12h, 7d"},
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_add = {
    .name = "add",
    .synopsis = "KEY [AMOUNT]",
    .summary = "Add to a counter and print the new count",
    .help = "AMOUNT is 1 by default, and may be negative. Each increment counts once, even if a "
            "node fails and the request is retried. After exit status 4, the increment may "
            "have been counted: do not repeat it.",
    .example = "  cartwheel add sold\n"
               "  cartwheel add sold -2\n"
               "  cartwheel add visits/14h --ttl 2h\n"
               "  cartwheel add sold --field 'book 4'\n",
    .options = s_options,
    .min_arguments = 1,
    .max_arguments = 2,
    .json = true,
    .check = quantity_check_ttl,
    .run = s_run,
};
