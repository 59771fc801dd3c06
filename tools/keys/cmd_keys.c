/*  cmd_keys.c - `cartwheel keys [--prefix P]`: prints keys as key_scan.c finds them. */
#include <stdio.h>
#include <stdlib.h>

#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "tools/common/print.h"
#include "key_scan.h"

typedef struct {
    const options_t *options;
    bool begun; /* something was printed */
} listing_t;

static bool s_print (void *argument, bytes_t key)
{
    listing_t *listing = argument;
    const options_t *options = listing->options;
    char *text = options->ascii ? print_ascii (key, options->json) : key_print (key);
    if (options->json) {
        json_t *string = options->ascii ? json_string (text) : print_json_bytes (key);
        fputs (listing->begun ? ",\n" : "[\n", stdout);
        print_json_value (string, stdout, 0);
        json_decref (string);
    } else
        puts (text);
    free (text);
    listing->begun = true;
    return !ferror (stdout);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    listing_t listing = {.options = options};
    uint32_t missing, partitions;
    command_exit_t result =
        key_scan_run (options, client, options->prefix, s_print, &listing, &missing, &partitions);
    if (result != COMMAND_DONE) { /* the JSON list stays open, to show that it is incomplete */
        if (listing.begun)
            command_say ("the list is not complete: %u of %u partitions are missing", missing,
                         partitions);
        return result;
    }
    if (options->json)
        puts (listing.begun ? "\n]" : "[]");
    return COMMAND_DONE;
}

const command_t command_keys = {
    .name = "keys",
    .synopsis = "[--prefix P]",
    .summary = "Lists every key of the cluster once",
    .help =
        "One key a line, in no order; with --prefix only those that begin with P. Text is as "
        "it is, in UTF-8; other\n"
        "bytes stand as \\xNN, and so does a backslash that would be read as one. `get`, `put`, "
        "`delete` and `inspect`\n"
        "take a key as it is printed. With --json a key that is no text is an object, "
        "{\"base64\": ...}. With --ascii\n"
        "each byte outside printable ASCII stands as \\xNN, as before version 0.4, and with "
        "--json a backslash as \\x5c.\n"
        "\n"
        "Example:\n"
        "  cartwheel keys --prefix cart/ | wc -l\n",
    .least = 0,
    .most = 0,
    .json = true,
    .run = s_run,
};
