/*  command_output.c - the part of command.h that cartwheel-simulate needs too. command.c would link
 *  all commands into that program. */
#include "command.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/limits.h"
#include "messages/secret_text.h"
#include "service_log.h"
#include "tools/common/print.h"

void command_say (const char *format, ...)
{
    char text[2 * LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    char *escaped = print_text (bytes_text (secret_text_hide (text)), false);
    char *line = print_format ("cartwheel: %s\n", escaped);
    service_log_write (line);
    free (line);
    free (escaped);
}

command_exit_t command_flush (command_exit_t result)
{
    if ((fflush (stdout) || ferror (stdout)) && result == COMMAND_DONE) {
        command_say ("standard output cannot be written: %s", strerror (errno));
        return COMMAND_REFUSED;
    }
    return result;
}
