/*  log_files.c - see log_files.h. */
#include "log_files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "messages/minmax.h"
#include "store/steady_clock.h"
#include "store/file_limit.h"
#include "store/folder.h"
#include "store/bdb/errors/io_error.h"

/* A file is nearly full if a few more flushes would fill it, within these bounds. */
#define ROLL_FLUSHES 5u
constexpr uint64_t ROLL_BYTES_MIN = 64 * 1024;
constexpr uint64_t ROLL_BYTES_MAX = 2048 * 1024;

/* A flush that took less found an idle disk. */
constexpr uint64_t IDLE_US = 5'000;

/* The size of a padding record, which recovery skips; Berkeley DB allows 2047. It is an int because
 * it is the width in a format of log_printf, which the compiler does not check. */
constexpr int NOTE_BYTES = 2'000;

constexpr int64_t PIECE_BYTES = 1024 * 1024;
constexpr int64_t PIECE_PAUSE_NS = 5'000'000;

#define PREFIX "log."

log_name_t log_files_name (uint32_t number)
{
    log_name_t name;
    snprintf (name.text, sizeof name.text, PREFIX "%010u", number);
    return name;
}

uint32_t log_files_number (const char *name)
{
    if (strncmp (name, PREFIX, strlen (PREFIX)) != 0)
        return 0;
    uint32_t number = (uint32_t) strtoul (name + strlen (PREFIX), NULL, 10);
    return strcmp (name, log_files_name (number).text) == 0 ? number : 0;
}

uint32_t log_files_last (const char *folder)
{
    uint32_t last = 0;
    DIR *entries = opendir (folder);
    for (struct dirent *entry; entries && (entry = readdir (entries)) != NULL;)
        last = MAX_OF (last, log_files_number (entry->d_name));
    if (entries)
        closedir (entries);
    return last;
}

int log_files_settle (const char *folder, lsn_t end)
{
    char path[PATH_MAX];
    for (uint32_t last; (last = log_files_last (folder)) > end.file;)
        if (folder_path (folder, log_files_name (last).text, path) || unlink (path))
            return errno;
    if (folder_path (folder, log_files_name (end.file).text, path) ||
        truncate (path, (off_t) end.offset))
        return errno;
    for (uint32_t number = end.file; number > 0; number--)
        if (folder_sync_file (folder, log_files_name (number).text))
            return errno == ENOENT ? 0 : errno;
    return 0;
}

/*  The current log file and its free bytes. Returns 0 or an error. */
static int s_look (DB_ENV *env, uint32_t *file, uint32_t *left)
{
    DB_LOG_STAT *log;
    int error = env->log_stat (env, &log, 0);
    if (error)
        return error;
    *file = log->st_cur_file;
    *left = log->st_lg_size > log->st_cur_offset ? log->st_lg_size - log->st_cur_offset : 0;
    free (log);
    return 0;
}

/*  Pads `file` until `min` bytes are left; with 0, until the next file starts. Does nothing if
 *  the replica has started the next file already. Returns 0 or an error. */
static int s_fill (DB_ENV *env, uint32_t file, uint32_t min)
{
    uint32_t now, left;
    int error = s_look (env, &now, &left);
    while (!error && now == file && left > min) {
        for (uint32_t i = 0; !error && i <= (left - min) / NOTE_BYTES; i++)
            error = env->log_printf (env, NULL, "%*s", NOTE_BYTES, "");
        if (!error)
            error = s_look (env, &now, &left);
    }
    return error;
}

/*  Flushes the log without blocking writers. `idle`: the flush was quick. Returns 0 or an error. */
static int s_flush (DB_ENV *env, bool *idle)
{
    uint64_t began_us = steady_clock_us ();
    int error = env->log_flush (env, NULL);
    *idle = steady_clock_us () - began_us < IDLE_US;
    return error;
}

int log_files_roll (DB_ENV *env, uint64_t before, uint64_t position)
{
    uint32_t file = (uint32_t) (position >> 32), offset = (uint32_t) position;
    uint32_t logged = file == before >> 32 ? offset - (uint32_t) before : offset;
    uint32_t left = LOG_FILES_BYTES - offset;
    if (left > ROLL_BYTES_MIN + ROLL_FLUSHES * logged || left > ROLL_BYTES_MAX)
        return 0;
    /* The flush at the end of a file blocks writers, so most of the padding is flushed earlier. */
    const uint32_t rests[] = {ROLL_BYTES_MIN + logged / 4, 0};
    bool idle = true;
    int error = 0;
    for (size_t i = 0; i < 2 && !error && idle; i++) {
        error = s_flush (env, &idle);
        if (!error && idle)
            error = s_fill (env, file, rests[i]);
    }
    return error;
}

int log_files_measure (DB_ENV *env, const char *folder, uint64_t *bytes, uint64_t *older)
{
    uint32_t file = 0, left = 0;
    int error = s_look (env, &file, &left);
    *older = 0;
    while (file-- > 1) {
        char path[PATH_MAX];
        struct stat status;
        if (folder_path (folder, log_files_name (file).text, path) != 0 || stat (path, &status))
            break;
        *older += (uint64_t) status.st_size;
    }
    *bytes = *older + LOG_FILES_BYTES - left;
    return error;
}

/*  Truncates a removed file in steps. The more files await removal, the shorter the pauses. Returns
 *  0 or an errno. */
static int s_cut_down (int file, size_t files)
{
    const struct timespec pause = {.tv_nsec = PIECE_PAUSE_NS / (long) files};
    struct stat status;
    if (fstat (file, &status))
        return errno;
    if (status.st_nlink > 0)
        return 0;
    for (off_t size = status.st_size - PIECE_BYTES; size > 0; size -= PIECE_BYTES) {
        if (ftruncate (file, size))
            return errno;
        nanosleep (&pause, NULL);
    }
    return 0;
}

/*  The name goes first, and durably. Recovery may read the last record of the file before its
 *  start, and fails if that file is short. Returns 0 or an errno. */
static int s_remove (const char *path, bool gently, size_t files)
{
    int file = gently ? open (path, O_WRONLY | O_CLOEXEC) : -1;
    int error = unlink (path) ? errno : 0;
    if (file < 0)
        return error;
    if (!error)
        error = folder_sync_of (path) ? errno : s_cut_down (file, files);
    close (file);
    return error;
}

int log_files_drop (DB_ENV *env, const char *folder, bool gently)
{
    char **logs = NULL;
    size_t count = 0;
    unsigned tries = 0;
    int error;
    do
        error = env->log_archive (env, &logs, 0); /* it may list the folder */
    while (file_limit_wait (error, &tries));
    while (!error && logs && logs[count])
        count++;
    for (char **log = logs; !error && log && *log; log++) {
        char path[PATH_MAX];
        snprintf (path, sizeof path, "%s/%s", folder, *log);
        error = io_error_note (s_remove (path, gently, count));
    }
    free (logs);
    return error;
}
