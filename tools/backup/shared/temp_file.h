/*  temp_file.h - a file for data that does not fit into memory. */
#ifndef CARTWHEEL_TEMP_FILE_H
#define CARTWHEEL_TEMP_FILE_H

#include <stdio.h>

/*  Returns a new file without a name in $TMPDIR or /tmp, or NULL with errno. */
FILE *temp_file_open (void);
/*  Like strerror, for an error of such a file. It names a lack of inodes. */
const char *temp_file_strerror (int error);

#endif
