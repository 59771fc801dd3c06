/*  log_ahead.c - see log_ahead.h. */
#include "log_ahead.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "store/bdb/pages/copy_on_write.h"
#include "store/folder.h"
#include "log_files.h"
#include "messages/limits.h"

/* Of one write. A larger one can get a large folio, which each small flush would write whole. */
constexpr int64_t BLOCK_BYTES = LOG_AHEAD_BLOCK_BYTES;

static_assert (LOG_FILES_BYTES % LOG_AHEAD_BYTES == 0, "no stretch passes the end of a file");

bool log_ahead_is_due (off_t end, size_t size)
{
    off_t begin = end - (off_t) size;
    return size > 0 && begin >= 0 &&
           (begin == 0 || (begin - 1) / LOG_AHEAD_BYTES != (end - 1) / LOG_AHEAD_BYTES);
}

bool log_ahead_is_allowed (const char *path)
{
    return folder_free_bytes (path) >= LIMIT_DISK_RESERVE_BYTES && !copy_on_write_applies (path);
}

int log_ahead_fill (int file, const char *path, off_t end)
{
    static const char zeros[BLOCK_BYTES];
    if (!log_ahead_is_allowed (path))
        return 0;
    off_t at = (end + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    while (at % LOG_AHEAD_BYTES != 0) {
        ssize_t written = pwrite (file, zeros, (size_t) (BLOCK_BYTES - at % BLOCK_BYTES), at);
        if (written > 0)
            at += written;
        else if (written == 0 || errno != EINTR)
            return written == 0 ? ENOSPC : errno;
    }
    return 0;
}

void log_ahead_resume (DB_ENV *env, const char *folder)
{
    DB_LOG_STAT *log;
    char path[PATH_MAX];
    if (env->log_stat (env, &log, 0) != 0)
        return;
    bool named = folder_path (folder, log_files_name (log->st_cur_file).text, path) == 0;
    int file = named ? open (path, O_WRONLY | O_CLOEXEC) : -1;
    if (file >= 0) {
        (void) log_ahead_fill (file, path, (off_t) log->st_cur_offset);
        close (file);
    }
    free (log);
}
