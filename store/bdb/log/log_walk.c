/*  log_walk.c - see log_walk.h. */
#include "log_walk.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "log_files.h"
#include "log_record.h"
#include "messages/minmax.h"
#include "store/folder.h"

/*  The types of Berkeley DB 5.3's records that change no page: a file's number, a commit, a
 *  checkpoint, reused numbers of transactions, and a note. */
static const uint8_t s_pageless[] = {2, 10, 11, 14, 47};

static FILE *s_open_log (const char *folder, lsn_t at)
{
    char path[PATH_MAX];
    if (folder_path (folder, log_files_name (at.file).text, path) != 0)
        return NULL;
    FILE *log = fopen (path, "re");
    if (log)
        fseek (log, (long) at.offset, SEEK_SET);
    return log;
}

/*  Reads the beginning of the next record. Returns its size; 0 at the end. */
static uint32_t s_next (FILE *log, uint8_t head[LOG_WALK_HEAD_BYTES])
{
    memset (head, 0, LOG_WALK_HEAD_BYTES);
    uint32_t size = fread (head, AT_TYPE, 1, log) == 1 ? log_record_word (head + AT_SIZE) : 0;
    uint32_t read = (uint32_t) MIN_OF (size, LOG_WALK_HEAD_BYTES);
    if (size < RECORD_BYTES_MIN || fread (head + AT_TYPE, read - AT_TYPE, 1, log) != 1)
        return 0;
    return size == read || fseek (log, (long) (size - read), SEEK_CUR) == 0 ? size : 0;
}

/*  Where recovery begins; file 0 if that is not known. */
static lsn_t s_find_start (const char *folder, lsn_t checkpoint)
{
    uint8_t head[LOG_WALK_HEAD_BYTES];
    if (checkpoint.file == 0) /* there was none */
        return (lsn_t){1, 0};
    FILE *log = s_open_log (folder, checkpoint);
    bool found = log && s_next (log, head) > 0;
    if (log)
        fclose (log);
    return found ? log_record_redo (head) : (lsn_t){0, 0};
}

bool log_walk (const char *folder, lsn_t checkpoint, log_walk_fn *visit, void *argument)
{
    uint8_t head[LOG_WALK_HEAD_BYTES];
    const lsn_t start = s_find_start (folder, checkpoint);
    lsn_t from = start;
    for (FILE *log; (log = s_open_log (folder, from)); from = (lsn_t){from.file + 1, 0}) {
        uint32_t size;
        do
            size = s_next (log, head);
        while (size > 0 && visit (argument, head, size));
        bool whole = size == 0 && !ferror (log);
        fclose (log);
        if (!whole)
            return false;
    }
    return errno == ENOENT && from.file > start.file;
}

static bool s_is_pageless (void *argument, const uint8_t *head, uint32_t size)
{
    (void) argument;
    (void) size;
    for (size_t i = 0; i < sizeof s_pageless; i++)
        if (s_pageless[i] == log_record_word (head + AT_TYPE))
            return true;
    return false;
}

bool log_walk_finds_changes (const char *folder)
{
    control_file_t flushed;
    return !control_file_load (folder, &flushed) ||
           !log_walk (folder, flushed.checkpoint, s_is_pageless, NULL);
}
