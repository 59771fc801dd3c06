/*  secret_line.h - reads a password or a token from the first line of a file.
 *
 *  Editors and shells of Windows begin a file with a byte order mark, and some write UTF-16.
 */
#ifndef CARTWHEEL_SECRET_LINE_H
#define CARTWHEEL_SECRET_LINE_H

#include <stdio.h>

#define SECRET_LINE_MIN_CHARS 16u /* for a gateway, which does not limit the rate of guesses */

/*  Gives the line as UTF-8, without the mark and the line end, and cut to `size` with its NUL.
 *  Returns false if the file is empty, or sets errno too if it cannot be read. */
bool secret_line_read (FILE *file, char *line, size_t size);

#endif
