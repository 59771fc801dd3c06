/*  cmd_add.c - `cartwheel add KEY [AMOUNT]`. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "messages/limits.h"
#include "tools/common/print.h"

/*  Returns 0, or prints the error and returns -1. */
static int s_read_amount (const char *text, int64_t *amount)
{
    char *end;
    errno = 0;
    long long number = strtoll (text, &end, 10);
    if (end == text || *end || errno || number > LIMIT_COUNT_MOST || number < -LIMIT_COUNT_MOST) {
        command_say ("AMOUNT must be a whole number from -2^53 to 2^53, not %s", text);
        return -1;
    }
    *amount = number;
    return 0;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    int64_t amount = 1, count;
    if (options->count > 1 && s_read_amount (options->arguments[1], &amount) != 0)
        return COMMAND_USAGE;
    bytes_t key = key_find (client, options->arguments[0]);
    cw_options_t with = {.w = options->w, .strict = options->strict};
    key_field_t field;
    const cw_add_options_t more = {.size = sizeof more,
                                   .field = key_field (options, client, key, &field)};
    cw_status_t status = cw_add_with (client, key.data, key.size, amount, &with, &more, &count);
    bytes_clear (&key);
    if (status != CW_OK)
        return command_fail (client, status);
    if (options->json)
        print_json_line (json_pack ("{s:I}", "count", (json_int_t) count), stdout, 2);
    else
        printf ("%" PRId64 "\n", count);
    return COMMAND_DONE;
}

static const option_t s_options[] = {
    {"--field", "NAME", "add to the counter in this field of the key", .filled = true,
     .once = true},
    {0},
};

const command_t command_add = {
    .name = "add",
    .synopsis = "KEY [AMOUNT]",
    .summary = "Add to a counter and print the new count",
    .help = "AMOUNT is 1 by default, and may be negative. Each add counts once, even if a node "
            "fails and the request is sent again. If the exit status is 4, the add may have been "
            "counted: do not repeat it.",
    .example = "  cartwheel add sold\n"
               "  cartwheel add sold -2\n"
               "  cartwheel add sold --field 'book 4'\n",
    .options = s_options,
    .least = 1,
    .most = 2,
    .json = true,
    .run = s_run,
};
