/*  temp_file.c - see temp_file.h. */
#include "temp_file.h"

#include <stdlib.h>
#include <unistd.h>

#include "store/folder.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

static const char *s_folder (void)
{
    const char *folder = getenv ("TMPDIR");
    return folder && *folder ? folder : "/tmp";
}

const char *temp_file_strerror (int error)
{
    return folder_strerror (s_folder (), error);
}

FILE *temp_file_open (void)
{
    AUTO_FREE char *path = print_format ("%s/cartwheel-XXXXXX", s_folder ());
    int descriptor = mkstemp (path);
    if (descriptor >= 0)
        unlink (path);
    return descriptor >= 0 ? fdopen (descriptor, "w+") : NULL;
}
