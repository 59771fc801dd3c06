/*  output.h - writes a file that the user named, atomically.
 *
 *  The new file has no name, or a temporary one, until it is complete. So the old file stays intact
 *  until then, concurrent writers do not mix, and an aborted write leaves nothing behind. The new
 *  file inherits the old one's owner and mode, and symbolic links keep pointing to it. A pipe, a
 *  device and `-` (standard output) are written in place.
 */
#ifndef CARTWHEEL_OUTPUT_H
#define CARTWHEEL_OUTPUT_H

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

typedef enum {
    OUTPUT_SECRET = 0600, /* only for the owner */
    OUTPUT_PUBLIC = 0644,
    OUTPUT_OPEN = 0666 /* all modes are reduced by the umask */
} output_mode_t;       /* for a new file */

typedef struct {
    FILE *file;   /* to be written to */
    char *path;   /* after following links; owned. NULL: written in place */
    char *beside; /* the temporary name; owned. NULL: it has none */
} output_t;

/*  Returns 0, or -1 with the cause in `why` (LIMIT_SENTENCE_BYTES). */
int output_open (output_t *self, const char *name, output_mode_t mode, char *why);
/*  Syncs the file, moves it into place, and closes it. `suffix`, which may be empty, is appended to
 *  the name. With `fresh`, an existing file is an error with errno EEXIST. Returns 0, or -1 with
 *  the cause in `why` and nothing changed. */
int output_keep (output_t *self, const char *suffix, bool fresh, char *why);
/*  Discards and closes the file. Does nothing after output_keep. */
void output_drop (output_t *self);

#endif
