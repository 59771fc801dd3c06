/*  bdb_library.c - see bdb_library.h. */
#include "bdb_library.h"

#include <db.h>
#include <stdio.h>

#include "messages/limits.h"
#include "store/bdb/trees/leaf_index.h"

static bool s_has_version (char *why)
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

bool bdb_library_fits (char *why)
{
    if (!s_has_version (why))
        return false;
    if (leaf_index_fits_library ())
        return true;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "the cursors of the loaded Berkeley DB differ from those of version 5.3.28; install "
              "your distribution's libdb, and check with `ldd` which one cartwheeld finds");
    return false;
}
