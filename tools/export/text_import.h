/*  text_import.h - `import --json-lines` and `import --csv`: checks all lines, then writes them. */
#ifndef CARTWHEEL_TEXT_TEXT_IMPORT_H
#define CARTWHEEL_TEXT_TEXT_IMPORT_H

#include <stdio.h>

#include "tools/cli/command.h"

/*  `name` is the file's, for messages. The file stays the caller's. */
command_exit_t text_import (const options_t *options, cw_client_t *client, const char *name,
                            FILE *file);

#endif
