/*  presence.c - see presence.h. */
#include "presence.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "store/bdb/log/control_file.h"
#include "environment.h"
#include "store/folder.h"
#include "store/bdb/log/log_files.h"

bool presence_of_folder (const char *folder, const folder_pin_t *pin)
{
    return (control_file_exists (folder) || errno != ENOENT) &&
           folder_pin_check (pin, NULL) == FOLDER_IN_PLACE;
}

static bool s_is_named (const char *folder, const char *name, int file)
{
    char path[PATH_MAX];
    struct stat named, held;
    snprintf (path, sizeof path, "%s/%s", folder, name);
    if (stat (path, &named))
        return errno != ENOENT;
    return fstat (file, &held) || (named.st_dev == held.st_dev && named.st_ino == held.st_ino);
}

bool presence_of_files (const char *folder, const watermark_t *watermark, DB *const *databases)
{
    for (int i = 0, file; i < STORE_DATABASES; i++)
        if (databases[i] && databases[i]->fd (databases[i], &file) == 0 &&
            !s_is_named (folder, environment_files[i], file))
            return false;
    return s_is_named (folder, CONTROL_FILE_NAME, watermark->file);
}

bool presence_of_log (const char *folder, const watermark_t *watermark)
{
    uint32_t first = lsn_from_number (watermark->checkpoint).file;
    uint32_t last = lsn_from_number (watermark->position).file;
    for (uint32_t number = first > 0 ? first : 1; number <= last; number++) {
        char path[PATH_MAX];
        folder_path (folder, log_files_name (number).text, path);
        if (access (path, F_OK) && errno == ENOENT)
            return false;
    }
    return true;
}
