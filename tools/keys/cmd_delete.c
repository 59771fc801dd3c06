/*  cmd_delete.c - `cartwheel delete KEY ...`, `cartwheel delete --prefix P`. */
#include <stdio.h>
#include <stdlib.h>

#include "tools/cli/command.h"
#include "bulk_delete.h"
#include "tools/cli/key.h"
#include "messages/memory.h"
#include "tools/common/print.h"
#include "key_scan.h"

/* ---- by prefix ---- */

typedef struct {
    bytes_t *keys;
    size_t count;
} found_t;

static bool s_note (void *argument, bytes_t key)
{
    found_t *found = argument;
    found->keys = memory_grow (found->keys, found->count, sizeof *found->keys);
    found->keys[found->count++] = bytes_copy (key.data, key.size);
    return true;
}

/*  Whether the deletion is confirmed, by --yes or at the terminal. */
static bool s_may (const options_t *options, size_t count)
{
    char *keys = print_count (count, "key");
    char *question = print_format ("delete %s?", keys);
    bool may = options->yes || command_agrees (question);
    if (!may)
        command_say ("nothing was deleted of %s; --yes deletes without a question", keys);
    free (question);
    free (keys);
    return may;
}

static command_exit_t s_delete_prefix (const options_t *options, cw_client_t *client)
{
    found_t found = {0};
    uint32_t missing, partitions;
    command_exit_t result =
        key_scan_run (options, client, options->prefix, s_note, &found, &missing, &partitions);
    if (result != COMMAND_DONE && found.count)
        command_say ("nothing was deleted: %u of %u partitions cannot be listed", missing,
                     partitions);
    else if (result == COMMAND_DONE && !found.count) {
        command_say ("not_found: no key begins with %s", options->prefix);
        result = COMMAND_ABSENT;
    } else if (result == COMMAND_DONE && !s_may (options, found.count))
        result = COMMAND_REFUSED;
    else if (result == COMMAND_DONE) {
        result = bulk_delete_keys (options, found.keys, found.count);
        char *keys = print_count (found.count, "key");
        if (result == COMMAND_DONE)
            fprintf (stderr, "deleted %s\n", keys);
        free (keys);
    }
    for (size_t i = 0; i < found.count; i++)
        bytes_clear (&found.keys[i]);
    free (found.keys);
    return result;
}

/* ---- by name ---- */

static command_exit_t s_delete (const options_t *options, cw_client_t *client, const char *name)
{
    bytes_t key = key_find (client, name);
    cw_options_t with = {.r = options->r, .w = options->w, .strict = options->strict};
    cw_result_t result = {0};
    cw_fields_t fields = {0};
    cw_bytes_t field = options_field (options);
    /* Without --field the whole key is deleted, so all its fields are read. */
    const cw_get_options_t what = {
        .size = sizeof what, .field = field, .fields = field.size > 0 ? NULL : &fields};
    const cw_delete_options_t more = {.size = sizeof more, .field = field};
    cw_status_t status = cw_get_with (client, key.data, key.size, &with, &what, &result);
    if (status == CW_BAD_REQUEST && field.size == 0) /* a node of 0.3.0 knows no fields */
        status = cw_get (client, key.data, key.size, &with, &result);
    if (status == CW_OK || status == CW_INTERNAL) { /* any delete removes a damaged key */
        with.context = result.context;
        status = cw_delete_with (client, key.data, key.size, &with, &more, &result);
    } else if (status == CW_NOT_FOUND)
        command_say ("not_found: %s has no %s, so there is nothing to delete", name,
                     options->field ? "such field" : "value");
    cw_fields_clear (&fields);
    cw_result_clear (&result);
    bytes_clear (&key);
    if (status == CW_OK)
        return COMMAND_DONE;
    return status == CW_NOT_FOUND ? COMMAND_ABSENT : command_fail (client, status);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    if (options->prefix && !options->count)
        return s_delete_prefix (options, client);
    if (options->prefix || !options->count) {
        command_say ("%s: cartwheel delete KEY ..., or cartwheel delete --prefix P",
                     options->prefix ? "keys or a prefix, not both" : "something is missing");
        return COMMAND_USAGE;
    }
    command_exit_t worst = COMMAND_DONE;
    for (size_t i = 0; i < options->count && worst <= COMMAND_ABSENT; i++) {
        command_exit_t exit = s_delete (options, client, options->arguments[i]);
        worst = exit > worst ? exit : worst;
    }
    return worst;
}

const command_t command_delete = {
    .name = "delete",
    .synopsis = "KEY ...",
    .summary = "Deletes what is under a key, or all keys with a --prefix",
    .help = "Reads the key, then deletes exactly what it read: a value that somebody else writes "
            "in between stays.\n"
            "Exit status 1 if there was nothing to delete. With --field only that field goes.\n"
            "\n"
            "With --prefix P it counts the keys that begin with P, asks, and deletes them; with "
            "--yes it does not ask, as\n"
            "a script wants it.\n"
            "\n"
            "Example:\n"
            "  cartwheel delete cart\n"
            "  cartwheel delete cart --field milk\n"
            "  cartwheel delete --prefix cart/ --yes\n",
    .least = 0,
    .most = 1000,
    .run = s_run,
};
