/*  moment_import.h - `cartwheel import FOLDER --at TIME`, and `--verify`.
 *
 *  The import first reads all files that the moment needs, so a damaged backup changes nothing. It
 *  then compares the digests with a listing of the cluster, and surveys the keys that differ.
 *  Only then does it name its moment, and roll them back.
 */
#ifndef CARTWHEEL_MOMENT_IMPORT_H
#define CARTWHEEL_MOMENT_IMPORT_H

#include "tools/cli/command.h"

/*  Returns true if the command line has --at or --verify. */
bool moment_import_is_asked (const options_t *options);
/*  Returns a usage error of --at, --verify and their options, or NULL. */
const char *moment_import_check (const options_t *options);
/*  Runs the import or the check. With --json, it also prints the command's JSON document. */
command_exit_t moment_import_run (const options_t *options, cw_client_t *client);

#endif
