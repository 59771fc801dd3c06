/*  cmd_expire.c - `cartwheel expire KEY TIME`, `cartwheel persist KEY` and `cartwheel ttl KEY`. */
#include <stdio.h>

#include "tools/cli/quantity.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static command_exit_t s_exit (const options_t *options, const cw_client_t *client,
                              cw_status_t status, bool field)
{
    if (status != CW_NOT_FOUND)
        return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
    command_say ("not_found: the key \"%s\" has no %s", options->arguments[0],
                 field ? "such field" : "value");
    return COMMAND_ABSENT;
}

static const char *s_check (const options_t *options)
{
    return quantity_ttl (options->arguments[1]) ? NULL : "TIME must be " QUANTITY_TTL;
}

static command_exit_t s_set (const options_t *options, cw_client_t *client)
{
    AUTO (bytes_clear) bytes_t key = key_find (options, client, options->arguments[0]);
    const cw_options_t with = {.w = options->w, .strict = options->strict};
    cw_status_t status =
        options->count > 1
            ? cw_expire (client, key.data, key.size, quantity_ttl (options->arguments[1]), &with)
            : cw_persist (client, key.data, key.size, &with);
    return s_exit (options, client, status, false);
}

static command_exit_t s_show (const options_t *options, cw_client_t *client)
{
    AUTO (bytes_clear) bytes_t key = key_find (options, client, options->arguments[0]);
    key_field_t room;
    const cw_options_t with = {.r = options->r, .strict = options->strict};
    const cw_get_options_t more = {.size = sizeof more,
                                   .field = key_field (options, client, key, &room)};
    uint32_t seconds;
    cw_status_t status = cw_ttl (client, key.data, key.size, &with, &more, &seconds);
    if (options->json && (status == CW_OK || status == CW_NOT_FOUND))
        print_json_line (json_pack ("{s:b, s:o}", "found", status == CW_OK, "ttl",
                                    seconds ? json_integer (seconds) : json_null ()),
                         stdout, 2);
    else if (seconds > 0)
        printf ("%u\n", seconds);
    else if (status == CW_OK)
        puts ("never");
    return s_exit (options, client, status, more.field.size > 0);
}

static const option_t s_set_options[] = {
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_expire = {
    .name = "expire",
    .synopsis = "KEY TIME",
    .summary = "Set a key's TTL",
    .help =
        "TIME is seconds, or 30m, 12h, 7d. The key expires with its value, fields and counters. No "
        "value is written, so a deleted key stays deleted. Exits with 1 if there is no such key.",
    .example = "  cartwheel expire cart 30m\n",
    .options = s_set_options,
    .min_arguments = 2,
    .max_arguments = 2,
    .check = s_check,
    .run = s_set,
};

const command_t command_persist = {
    .name = "persist",
    .synopsis = "KEY",
    .summary = "Keep a key from expiring",
    .help = "A field with its own TTL still expires. Exits with 1 if there is no such key.",
    .example = "  cartwheel persist cart\n",
    .options = s_set_options,
    .min_arguments = 1,
    .max_arguments = 1,
    .run = s_set,
};

static const option_t s_options[] = {
    {"--field", "NAME", "print this field's TTL", .non_empty = true, .once = true},
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_ttl = {
    .name = "ttl",
    .synopsis = "KEY",
    .summary = "Print the seconds until a key expires",
    .help = "If the key does not expire, `never` is printed. Exits with 1 if there is no such key.",
    .example = "  cartwheel ttl cart\n",
    .options = s_options,
    .min_arguments = 1,
    .max_arguments = 1,
    .json = true,
    .run = s_show,
};
