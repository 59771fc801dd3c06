/*  recovery_check.c - see recovery_check.h. */
#include "recovery_check.h"

#include <db.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "store/bdb/log/control_file.h"
#include "messages/limits.h"
#include "store/bdb/errors/diagnosis.h"
#include "store/bdb/log/log_files.h"
#include "store/bdb/pages/page.h"
#include "store/folder.h"
#include "store/bdb/log/watermark.h"

/*  Reports damage as Berkeley DB would: with a message and DB_RUNRECOVERY. */
__attribute__ ((format (printf, 2, 3))) static int s_tell (char *db_message, const char *format,
                                                           ...)
{
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (db_message, LIMIT_SENTENCE_BYTES, format, arguments);
    va_end (arguments);
    return DB_RUNRECOVERY;
}

/*  Checks that a file exists and has at least `min` bytes. */
static int s_find (const char *folder, const char *name, off_t min, char *db_message)
{
    char path[PATH_MAX];
    struct stat status;
    if (snprintf (path, sizeof path, "%s/%s", folder, name) >= (int) sizeof path)
        return ENAMETOOLONG;
    if (stat (path, &status))
        return errno == ENOENT ? s_tell (db_message, "%s " DIAGNOSIS_MISSING, name) : errno;
    return status.st_size >= min ? 0 : s_tell (db_message, "a part of %s " DIAGNOSIS_MISSING, name);
}

int recovery_check_meta (const char *folder, const char *name, char *db_message)
{
    uint8_t meta[PAGE_BYTES_MIN];
    int file = folder_open (folder, name, O_RDONLY);
    if (file < 0)
        return errno == ENOENT ? 0 : errno;
    ssize_t got = pread (file, meta, sizeof meta, 0);
    int error = got < 0 ? errno : 0;
    close (file);
    if (got <= 0 || (got == sizeof meta && page_is_sound (meta, sizeof meta, 0)))
        return error;
    return s_tell (db_message, "the first page of %s has a " DIAGNOSIS_CHECKSUM, name);
}

/*  Checks the log file in which recovery starts. */
static int s_find_log (const char *folder, lsn_t checkpoint, char *db_message)
{
    if (checkpoint.file == 0)
        return 0;
    return s_find (folder, log_files_name (checkpoint.file).text, (off_t) checkpoint.offset + 1,
                   db_message);
}

int recovery_check_folder (const char *folder, int control_file, const char *const *databases,
                           size_t count, lsn_t end, char *db_message)
{
    int error = 0;
    for (size_t i = 0; i < count && !error; i++)
        error = recovery_check_meta (folder, databases[i], db_message);
    if (control_file < 0)
        return error;
    for (size_t i = 0; i < count && !error; i++)
        error = s_find (folder, databases[i], 1, db_message);
    control_file_t flushed;
    if (error || !watermark_read (folder, control_file, &flushed))
        return error;
    error = s_find_log (folder, flushed.checkpoint, db_message);
    if (error || end.file == 0)
        return error;
    if (end.file > flushed.end.file ||
        (end.file == flushed.end.file && end.offset >= flushed.end.offset))
        return 0;
    return s_tell (db_message, "the log ends at %u/%u and " DIAGNOSIS_SHORT " %u/%u", end.file,
                   end.offset, flushed.end.file, flushed.end.offset);
}
