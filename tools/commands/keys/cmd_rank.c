/*  cmd_rank.c - `cartwheel rank KEY [NAME]`. The word `top` names the command for the nodes'
 *  load. */
#include <stdio.h>

#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/redis_score.h"
#include "tools/common/top_json.h"

#define TOP_COUNT 10u /* without --top */

static cw_status_t s_show_top (const options_t *options, cw_client_t *client, bytes_t key,
                               const cw_options_t *with)
{
    size_t count = options_given (options, "--top") ? options_number (options, "--top") : TOP_COUNT;
    AUTO (cw_top_clear) cw_top_t top = {0};
    cw_status_t status = cw_top (client, key.data, key.size, count, with, &top);
    if (status == CW_OK && options->json) { /* print_json_line would round the scores. */
        json_auto_t *json = top_json_new (&top);
        json_dumpf (json, stdout, JSON_INDENT (2) | JSON_ENSURE_ASCII);
        putchar ('\n');
    }
    for (size_t i = 0; i < top.count && !options->json; i++) {
        char room[REDIS_SCORE_BYTES];
        AUTO_FREE char *name =
            key_print (bytes_view (top.items[i].name.data, top.items[i].name.size));
        bytes_t score = redis_score_value (room, top.items[i].score);
        printf ("%s\t%.*s\n", name, (int) score.size, (const char *) score.data);
    }
    return status;
}

/*  A name is taken as it is printed, or else literally, as key_find takes a key. */
static cw_status_t s_show_rank (const options_t *options, cw_client_t *client, bytes_t key,
                                const cw_options_t *with)
{
    const bytes_t typed = bytes_text (options->arguments[1]);
    AUTO (bytes_clear) bytes_t name = key_read (options->arguments[1]);
    size_t rank;
    cw_status_t status = cw_rank (client, key.data, key.size, name.data, name.size, with, &rank);
    if (status == CW_NOT_FOUND && !bytes_equal (name, typed))
        status = cw_rank (client, key.data, key.size, typed.data, typed.size, with, &rank);
    if (status == CW_OK && options->json)
        print_json_line (json_pack ("{s:I}", "rank", (json_int_t) rank), stdout, 2);
    else if (status == CW_OK)
        printf ("%zu\n", rank);
    return status;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    const cw_options_t with = {.r = options->r, .strict = options->strict};
    AUTO (bytes_clear) bytes_t key = key_find (options, client, options->arguments[0]);
    cw_status_t status =
        (options->count > 1 ? s_show_rank : s_show_top) (options, client, key, &with);
    return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
}

static const char *s_check (const options_t *options)
{
    return options->count > 1 && options_given (options, "--top") ? "give either a NAME or --top"
                                                                  : NULL;
}

static const option_t s_options[] = {
    {"--top", "N", "print N fields instead of 10", .max = 1000000000, .once = true},
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_rank = {
    .name = "rank",
    .synopsis = "KEY [NAME]",
    .summary = "Print the fields with the top scores, or the rank of one",
    .help = "A score is a field's counter, plus its value if that is a number. Without NAME, each "
            "line has a name, a tab and a score, the highest first. With NAME, its rank is "
            "printed, which is 0 for the highest. Exits with 1 if there is no such name. The key "
            "may be a Redis sorted set.",
    .example = "  cartwheel rank sold --top 3\n"
               "  cartwheel rank sold 'book 4'\n",
    .options = s_options,
    .min_arguments = 1,
    .max_arguments = 2,
    .json = true,
    .check = s_check,
    .run = s_run,
};
