/*  cmd_put.c - `cartwheel put`: writes a value or a field, from an argument or standard input. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "messages/bytes.h"
#include "messages/limits.h"

/*  Standard input to its end. -1 after a sentence. */
static int s_read_input (buffer_t *buffer)
{
    char chunk[65536];
    size_t size;
    while ((size = fread (chunk, 1, sizeof chunk, stdin)) > 0)
        if (buffer_append (buffer, chunk, size)) {
            command_say (
                "too_large: standard input has more than %u bytes, which no value may have",
                LIMIT_VALUE_BYTES);
            return -1;
        }
    if (!ferror (stdin))
        return 0;
    command_say ("standard input cannot be read: %s", strerror (errno));
    return -1;
}

/*  Reads the key's values, and the context that replaces them. A refused read refuses no write. If
 *  too few owners answer, one is asked. If none answers, a `blind` write replaces nothing. */
static cw_status_t s_read (const options_t *options, cw_client_t *client, bytes_t key,
                           cw_result_t *result, bool *blind)
{
    cw_options_t with = {.r = options->r, .strict = options->strict};
    const cw_get_options_t more = {.size = sizeof more, .field = options_field (options)};
    cw_status_t status = cw_get_with (client, key.data, key.size, &with, &more, result);
    bool few = status == CW_UNAVAILABLE || status == CW_TIMEOUT;
    if (!few || options->strict || options->r != 0)
        return status;
    with.r = 1;
    status = cw_get_with (client, key.data, key.size, &with, &more, result);
    if (status != CW_UNAVAILABLE && status != CW_TIMEOUT)
        return status;
    cw_result_clear (result);
    *blind = true;
    return CW_NOT_FOUND;
}

/*  Writes over what is there: a put without the context of a get would stand beside it. */
static cw_status_t s_replace (const options_t *options, cw_client_t *client, bytes_t value)
{
    bytes_t key = key_find (client, options->arguments[0]);
    cw_result_t result = {0};
    bool blind = false;
    cw_status_t status = s_read (options, client, key, &result, &blind);
    size_t count = result.count;
    /* What is damaged for good is replaced by any put. */
    if (status == CW_OK || status == CW_NOT_FOUND || status == CW_INTERNAL) {
        cw_options_t with = {.w = options->w, .strict = options->strict, .context = result.context};
        const cw_put_options_t more = {
            .size = sizeof more, .ttl = options->ttl, .field = options_field (options)};
        status =
            cw_put_with (client, key.data, key.size, value.data ? (const void *) value.data : "",
                         value.size, &with, &more, &result);
        if (blind && (status == CW_OK || status == CW_UNKNOWN))
            command_say ("%s could not be read: the value stands beside whatever is there",
                         options->arguments[0]);
        if (status == CW_OK && count > 1)
            command_say ("%s had %zu siblings; this value replaces all of them",
                         options->arguments[0], count);
    }
    cw_result_clear (&result);
    bytes_clear (&key);
    return status;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    buffer_t input;
    buffer_init (&input, LIMIT_VALUE_BYTES);
    if (options->count == 1 && !options->field) {
        command_say ("put wants KEY VALUE; only a field needs no value: --field NAME");
        return COMMAND_USAGE;
    }
    const char *given = options->count > 1 ? options->arguments[1] : "";
    bytes_t value = bytes_text (given);
    if (!strcmp (given, "-")) {
        if (s_read_input (&input)) {
            buffer_clear (&input);
            return COMMAND_REFUSED;
        }
        value = buffer_view (&input);
    }
    cw_status_t status = s_replace (options, client, value);
    buffer_clear (&input);
    return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
}

const command_t command_put = {
    .name = "put",
    .synopsis = "KEY [VALUE]",
    .summary = "Writes a value (`-`: from standard input)",
    .help = "Reads the key first, so that the value replaces what is there, siblings too; what "
            "somebody else writes\n"
            "in between stays beside it as a sibling. Where fewer than r owners can be read, one "
            "is asked, and where\n"
            "none can, the value is written all the same. Exit status 4 if it is not known whether "
            "it was stored.\n"
            "\n"
            "`set` is another name of this command. With --ttl the value is gone after so many "
            "seconds (1800), or 30m, 12h, 7d.\n"
            "With --field the value is one of several under the key, each with a name; without a "
            "value it is a name alone.\n"
            "\n"
            "Example:\n"
            "  cartwheel put cart 'milk, bread'\n"
            "  cartwheel put cart 2 --field milk\n"
            "  cartwheel put session7 anna --ttl 30m\n"
            "  cartwheel put photo - < photo.jpg\n",
    .least = 1,
    .most = 2,
    .run = s_run,
};
