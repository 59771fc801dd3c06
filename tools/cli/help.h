/*  help.h - prints --help and shell completions, both from the commands and their option rows. */
#ifndef CARTWHEEL_HELP_H
#define CARTWHEEL_HELP_H

#include <stdio.h>

#include "command.h"

/*  Prints the help of a command, or with NULL the list of commands. */
void help_print (const command_t *command);
/*  Prints the line `Usage: ...` of a command. */
void help_usage (FILE *file, const command_t *command);
/*  Prints what may stand in place of the last word, for tools/completion.bash: candidates separated
 *  by blanks, COMMAND_FILES or COMMAND_FOLDERS. Changes the array. */
void help_complete (int count, char *words[]);

#endif
