/*  cmd_keys.c - `cartwheel keys [--prefix P]`: prints keys as key_scan.c finds them. */
#include <stdio.h>

#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/cli/key_scan.h"

typedef struct {
    const options_t *options;
    bool begun; /* something was printed */
} listing_t;

static bool s_print (void *argument, bytes_t key)
{
    listing_t *listing = argument;
    const options_t *options = listing->options;
    if (options_given (options, "--database"))
        redis_layout_read_key (key, &(unsigned){0}, &key);
    bool ascii = options_given (options, "--ascii");
    AUTO_FREE char *text = ascii ? print_ascii (key, options->json) : key_print (key);
    if (options->json) {
        json_auto_t *string = ascii ? json_string (text) : print_json_bytes (key);
        fputs (listing->begun ? ",\n" : "[\n", stdout);
        print_json_value (string, stdout, 0);
    } else
        puts (text);
    listing->begun = true;
    return !ferror (stdout);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    listing_t listing = {.options = options};
    uint32_t missing, partitions;
    command_exit_t result = key_scan_run (options, client, options_text (options, "--prefix"),
                                          s_print, &listing, &missing, &partitions);
    if (result != COMMAND_DONE) { /* the JSON list stays open, to show that it is incomplete */
        if (listing.begun)
            command_say ("the list is not complete: %u of %u partitions are missing; "
                         "see `cartwheel status`",
                         missing, partitions);
        return result;
    }
    if (options->json)
        puts (listing.begun ? "\n]" : "[]");
    return COMMAND_DONE;
}

static const char *s_check (const options_t *options)
{
    return options->count > 0 ? "keys takes no argument; to list the keys that begin with a text, "
                                "write --prefix before it, and leave out any *"
                              : NULL;
}

static const option_t s_options[] = {
    {"--prefix", "PREFIX", .help = "list only keys that begin with PREFIX", .once = true},
    {"--ascii", .help = "escape all non-ASCII bytes as \\xNN"},
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_keys = {
    .name = "keys",
    .summary = "List keys",
    .help = "Keys are printed one per line, unsorted. Bytes that are not UTF-8 text are escaped "
            "as \\xNN, and the other commands accept keys in that form. With --json, a key that "
            "is not text is printed as {\"base64\": ...}.",
    .example = "  cartwheel keys --prefix cart/ | wc -l\n",
    .options = s_options,
    .json = true,
    .check = s_check,
    .run = s_run,
};
