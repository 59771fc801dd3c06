/*  copy_file.c - see copy_file.h. */
#include "copy_file.h"

#include <unistd.h>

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
    return marked || !*copy ? 0 : folder_write_marker (folder, COPY_FILE, "", why);
}

int copy_file_spread (const char *folder, char *why)
{
    uint64_t shards = s_exists (folder, COPY_FILE) ? folder_shards (folder) : 0;
    for (unsigned shard = 0; shards != 0; shard++, shards >>= 1) {
        char path[PATH_MAX];
        folder_of_shard (folder, shard, path);
        if ((shards & 1) && folder_write_marker (path, COPY_FILE, "", why) != 0)
            return -1;
    }
    return 0;
}

void copy_file_remove (const char *folder)
{
    /* If the file stays, the next start merges once more. */
    folder_remove_marker (folder, COPY_FILE);
}
