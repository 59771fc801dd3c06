/*  temp_file.c - see temp_file.h. */
#include "temp_file.h"

#include <stdlib.h>
#include <unistd.h>

#include "tools/common/print.h"

FILE *temp_file_open (void)
{
    const char *folder = getenv ("TMPDIR");
    char *path = print_format ("%s/cartwheel-XXXXXX", folder && *folder ? folder : "/tmp");
    int descriptor = mkstemp (path);
    if (descriptor >= 0)
        unlink (path);
    free (path);
    return descriptor >= 0 ? fdopen (descriptor, "w+") : NULL;
}
