/*  bdb_library.c - see bdb_library.h. */
#include "bdb_library.h"

#include <db.h>
#include <stdio.h>

#include "messages/limits.h"

bool bdb_library_fits (char *why)
{
    int major = 0, minor = 0, patch = 0;
    db_version (&major, &minor, &patch);
    if (major == DB_VERSION_MAJOR && minor == DB_VERSION_MINOR)
        return true;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "this program needs Berkeley DB %d.%d, but has loaded version %d.%d.%d; install the "
              "right version, and check with `ldd` which libdb cartwheeld finds",
              DB_VERSION_MAJOR, DB_VERSION_MINOR, major, minor, patch);
    return false;
}
