/*  cmd_watch.c - `cartwheel watch PREFIX`: prints keys as they change. */
#include <errno.h>
#include <unistd.h>

#include "tools/cli/interrupt.h"
#include "tools/backup/feed/watcher.h"
#include "tools/common/cleanup.h"

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    watcher_t watcher;
    (void) client;
    AUTO (key_selection_clear)
    key_selection_t selection =
        key_selection_new (options, options->count ? options->arguments[0] : NULL);
    if (watcher_open (&watcher, options, selection.listed, options_given (options, "--all"),
                      options_given (options, "--ready"))) {
        watcher.selection = &selection;
        int signals = interrupt_open (0);
        watcher_run (&watcher, stdout, false, signals);
        if (ferror (stdout))
            command_say ("the changes cannot be written: %s", strerror (errno));
        interrupt_take (signals);
        close (signals);
    }
    command_exit_t result = ferror (stdout) ? COMMAND_REFUSED : follower_report (&watcher.follower);
    follower_close (&watcher.follower);
    return result;
}

static const option_t s_options[] = {
    {"--all", .help = "print the present keys first, and after a gap those that were missed"},
    {"--ready", .help = "print {\"ready\":true} once all later changes will be shown, and "
                        "{\"complete\":true} whenever --all has printed its keys"},
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_watch = {
    .name = "watch",
    .synopsis = "[PREFIX]",
    .summary = "Print keys as they change",
    .help = "Each line is a key as in an export to JSON Lines, or {\"key\":KEY,\"deleted\":true}. "
            "It has the key's latest state, so quick writes may share a line, even if they undo "
            "each other. The line {\"gap\":true} says that changes may have been missed. Ctrl-C "
            "ends the command.",
    .example = "  cartwheel watch cart:\n",
    .options = s_options,
    .max_arguments = 1,
    .json = true,
    .run = s_run,
};
