/*  cmd_delete.c - `cartwheel delete KEY ...`, `cartwheel delete --prefix P`. */
#include <stdio.h>
#include <stdlib.h>

#include "tools/cli/command.h"
#include "bulk_delete.h"
#include "client/single.h"
#include "tools/cli/decided.h"
#include "tools/cli/key.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/backup/restore/rollback.h"
#include "tools/cli/key_scan.h"

/* ---- by prefix ---- */

typedef struct {
    bytes_t *keys;
    size_t count;
} found_t;

static void s_clear (found_t *found)
{
    for (size_t i = 0; i < found->count; i++)
        bytes_clear (&found->keys[i]);
    free (found->keys);
}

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
    AUTO_FREE char *keys = print_count (count, "key");
    AUTO_FREE char *question = print_format ("delete %s?", keys);
    bool may = options_given (options, "--yes") || command_agrees (question);
    if (!may)
        command_say ("nothing was deleted; to delete %s without confirmation, add --yes", keys);
    return may;
}

static command_exit_t s_delete_prefix (const options_t *options, cw_client_t *client,
                                       const char *prefix)
{
    AUTO (s_clear) found_t found = {0};
    uint32_t missing, partitions;
    command_exit_t result =
        key_scan_run (options, client, prefix, s_note, &found, &missing, &partitions);
    if (result != COMMAND_DONE && found.count)
        command_say ("nothing was deleted: the keys of %u of %u partitions cannot be listed; see "
                     "`cartwheel status`",
                     missing, partitions);
    if (result != COMMAND_DONE)
        return result;
    if (!found.count) {
        command_say ("not_found: no key begins with %s", prefix);
        return COMMAND_ABSENT;
    }
    if (!s_may (options, found.count))
        return COMMAND_REFUSED;
    size_t deleted = 0;
    result = options_given (options, "--undo")
                 ? rollback_delete (options, client, found.keys, found.count, &deleted)
                 : bulk_delete_keys (options, found.keys, found.count, &deleted);
    if (result != COMMAND_DONE)
        return result;
    AUTO_FREE char *keys = print_count (deleted, "key");
    fprintf (stderr, "deleted %s\n", keys);
    return deleted > 0 ? COMMAND_DONE : COMMAND_ABSENT;
}

/* ---- by name ---- */

static command_exit_t s_delete (const options_t *options, cw_client_t *client, const char *name)
{
    AUTO (bytes_clear) bytes_t key = key_find (options, client, name);
    cw_call_t call = {.op = CW_DELETE,
                      .key = {key.data, key.size},
                      .options = {.r = options->r, .w = options->w, .strict = options->strict}};
    key_field_t room;
    decided_tag_t tag;
    const cw_call_options_t more = {.field = key_field (options, client, key, &room),
                                    .if_unchanged = decided_option (options, &tag)};
    replace_t replace = {.read.over_damage = true};
    cw_status_t status = single_replace (client, call, more, &replace, NULL);
    if (status != CW_NOT_FOUND)
        return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
    command_say ("not_found: the key \"%s\" has no %s, so there is nothing to delete", name,
                 options_given (options, "--field") ? "such field" : "value");
    return COMMAND_ABSENT;
}

static const char *s_check (const options_t *options)
{
    bool prefix = options_given (options, "--prefix");
    if (prefix && options_given (options, "--field"))
        return "--field cannot be used with --prefix, which deletes whole keys";
    if (!prefix && options_given (options, "--undo"))
        return "--undo requires --prefix";
    if (options_given (options, "--if-unchanged") && options->count != 1)
        return "--if-unchanged requires exactly one KEY";
    return prefix == (options->count > 0) ? "delete requires either KEY or --prefix"
                                          : decided_check (options);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    const char *prefix = options_text (options, "--prefix");
    if (prefix)
        return s_delete_prefix (options, client, prefix);
    command_exit_t worst = COMMAND_DONE;
    for (size_t i = 0; i < options->count && worst <= COMMAND_ABSENT; i++) {
        command_exit_t exit = s_delete (options, client, options->arguments[i]);
        worst = MAX_OF (exit, worst);
    }
    return worst;
}

static const option_t s_options[] = {
    {"--field", "NAME", "delete only this field of the key", .non_empty = true, .once = true},
    {"--prefix", "PREFIX", .help = "delete all keys that begin with PREFIX; asks first",
     .once = true},
    {"--undo", "DIRECTORY", "with --prefix, save the keys in this new directory first",
     .non_empty = true, .once = true},
    {"--yes", .help = "do not ask for confirmation"},
    {DECIDED_OPTION},
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_delete = {
    .name = "delete",
    .synopsis = "KEY ... | --prefix PREFIX",
    .summary = "Delete keys",
    .help = "A concurrently written value is kept. Exits with 1 if there was nothing to delete.",
    .example = "  cartwheel delete cart\n"
               "  cartwheel delete cart --field milk\n"
               "  cartwheel delete --prefix cart/ --yes\n",
    .options = s_options,
    .max_arguments = 1000,
    .check = s_check,
    .run = s_run,
};
