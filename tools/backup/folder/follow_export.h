/*  follow_export.h - `cartwheel export --follow`: writes each round of a follower to a folder.
 *
 *  The folder is its only state, so it resumes after any stop, as pg_receivewal does. It resumes
 *  in the same way after it has found damage, or has made room on a full disk.
 */
#ifndef CARTWHEEL_FOLLOW_EXPORT_H
#define CARTWHEEL_FOLLOW_EXPORT_H

#include "tools/cli/command.h"

/*  Returns a usage error of --follow, --thin and their options, or NULL. */
const char *follow_export_check (const options_t *options);
/*  Runs until SIGINT or SIGTERM, or until the folder cannot be written. */
command_exit_t follow_export_run (const options_t *options);
/*  Runs `export --thin`, for a copy of such a folder. */
command_exit_t follow_export_thin (const options_t *options);

#endif
