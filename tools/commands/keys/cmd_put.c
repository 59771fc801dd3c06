/*  cmd_put.c - `cartwheel put`: writes a value or a field, from an argument or standard input. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "tools/cli/quantity.h"
#include "client/single.h"
#include "tools/cli/decided.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "messages/bytes.h"
#include "messages/limits.h"
#include "messages/text_file.h"

/*  Standard input to its end. -1 after a sentence. */
static int s_read_input (buffer_t *buffer)
{
    int error = text_file_drain (fileno (stdin), buffer);
    if (error == EFBIG)
        command_say ("too_large: standard input is over %" PRIu64 " bytes, the limit for a value",
                     LIMIT_VALUE_BYTES);
    else if (error)
        command_say ("standard input cannot be read: %s", strerror (error));
    return error ? -1 : 0;
}

/*  Writes over what is there: a put without the context of a get would stand beside it. */
static cw_status_t s_replace (const options_t *options, cw_client_t *client, bytes_t value,
                              cw_result_t *result)
{
    AUTO (bytes_clear) bytes_t key = key_find (options, client, options->arguments[0]);
    key_field_t room;
    decided_tag_t tag;
    const cw_put_options_t more = {.size = sizeof more,
                                   .ttl = quantity_ttl (options_text (options, "--ttl")),
                                   .field = key_field (options, client, key, &room),
                                   .keep_ttl = options_given (options, "--keep-ttl"),
                                   .if_unchanged = decided_option (options, &tag)};
    cw_call_t call = {.op = CW_PUT,
                      .key = {key.data, key.size},
                      .value = {value.data ? (const void *) value.data : "", value.size},
                      .options = {.r = options->r, .w = options->w, .strict = options->strict}};
    replace_t replace = {.read.over_damage = true,
                         .hot = {.deadline_ms = call_deadline_ms (client, 0), .repeatable = true}};
    cw_status_t status =
        options_given (options, "--if-absent")
            ? cw_create (client, key.data, key.size, value.data, value.size, &call.options, &more,
                         result)
            : single_replace (client, call, single_put_options (&more), &replace, result);
    if (replace.unread && (status == CW_OK || status == CW_UNKNOWN))
        command_say ("%s could not be read first, so its old values are not replaced: they "
                     "stay as siblings",
                     options->arguments[0]);
    if (status == CW_OK && replace.siblings > 1)
        command_say ("%s had %zu siblings; this value replaces all of them", options->arguments[0],
                     replace.siblings);
    return status;
}

static const char *s_check (const options_t *options)
{
    if (options_given (options, "--ttl") && options_given (options, "--keep-ttl"))
        return "--ttl cannot be used with --keep-ttl";
    if (options->count == 1 && !options_given (options, "--field"))
        return "missing VALUE; it is optional only with --field";
    if (options_given (options, "--if-absent") && options_given (options, "--if-unchanged"))
        return "--if-absent cannot be used with --if-unchanged";
    return decided_check (options) ? decided_check (options) : quantity_check_ttl (options);
}

static command_exit_t s_put (const options_t *options, cw_client_t *client, cw_result_t *result)
{
    AUTO (buffer_clear) buffer_t input = {0};
    buffer_init (&input, LIMIT_VALUE_BYTES);
    const char *given = options->count > 1 ? options->arguments[1] : "";
    bytes_t value = bytes_text (given);
    if (!strcmp (given, "-")) {
        if (s_read_input (&input))
            return COMMAND_REFUSED;
        value = buffer_view (&input);
    }
    cw_status_t status = s_replace (options, client, value, result);
    return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    AUTO (cw_result_clear) cw_result_t result = {0};
    command_exit_t exit = s_put (options, client, &result);
    json_t *json = options->json ? json_pack ("{s:b}", "done", exit == COMMAND_DONE) : NULL;
    if (exit == COMMAND_DONE)
        decided_print (&result, json, stdout);
    if (json)
        print_json_line (json, stdout, 2);
    return exit;
}

static const option_t s_options[] = {
    {"--field", "NAME", "set only this field of the key; VALUE is then optional", .non_empty = true,
     .once = true},
    {"--ttl", "TIME", .help = "expire the value after TIME: seconds, or 30m, 12h, 7d"},
    {"--keep-ttl", .help = "keep the TTL of the key or the value"},
    {"--if-absent", .help = "only if the key, or the field, does not exist"},
    {DECIDED_OPTION},
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_put = {
    .name = "put",
    .synopsis = "KEY [VALUE]",
    .summary = "Set the value of a key",
    .help = "It replaces all current values. A concurrent write is kept as a "
            "sibling (a second value). If too few replicas can be read, old values may stay as "
            "siblings too. If VALUE is `-`, it is read from standard input. `set` is an alias.\n\n"
            "Exits with 4 if the outcome is unknown. With a condition, the new tag and revision "
            "are printed, and the exit status is 1 if it is not met.",
    .example = "  cartwheel put cart 'milk, bread'\n"
               "  cartwheel put cart 2 --field milk\n"
               "  cartwheel put session7 anna --ttl 30m\n"
               "  cartwheel put photo - < photo.jpg\n",
    .options = s_options,
    .min_arguments = 1,
    .max_arguments = 2,
    .json = true,
    .check = s_check,
    .run = s_run,
};
