/*  copy_file.c - see copy_file.h. */
#include "copy_file.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "messages/limits.h"
#include "store/folder.h"

#define COPY_FILE "COPY"

static bool s_exists (const char *folder, const char *name)
{
    char path[PATH_MAX];
    return folder_path (folder, name, path) == 0 && access (path, F_OK) == 0;
}

int copy_file_check (const char *folder, bool *copy, char *why)
{
    bool marked = s_exists (folder, COPY_FILE);
    *copy = marked || s_exists (folder, FOLDER_COPIED);
    if (marked || !*copy || folder_replace (folder, COPY_FILE, "", 0) == 0)
        return 0;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "node/data: cannot write in %.512s: %s; give this user write permission, or free "
              "some space",
              folder, strerror (errno));
    return -1;
}

void copy_file_remove (const char *folder)
{
    char path[PATH_MAX];
    /* If the file stays, the next start merges once more. */
    if (folder_path (folder, COPY_FILE, path) == 0 && unlink (path) == 0)
        folder_sync (folder);
}
