/*  diagnosis.c - see diagnosis.h.
 *
 *  Berkeley DB returns "run recovery" for most write errors, and names the cause only in its
 *  message. So the message is searched for the causes that an operator can remove.
 */
#include "diagnosis.h"

#include <db.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/limits.h"
#include "store/folder.h"
#include "store/thread_limit.h"

/*  A cause is known by its number or by words in the message. Earlier rows win. */
typedef struct {
    int error;         /* 0: known by its words only */
    const char *words; /* NULL: known by its number only */
    const char *what;  /* stands behind "the folder `x` " */
    const char *remedy;
} diagnosis_t;

static const char s_restore[] =
    "save its intact keys with `cartwheeld --export`, or move it aside and restore a backup";
static const char s_look[] =
    "check the disk, and start again; if only some blocks are bad, `cartwheeld --salvage` keeps "
    "the other keys; otherwise move the directory aside, and keep it; then restore a backup, or "
    "start with an empty one if other nodes have copies";
static const char s_page[] = "is damaged: a page is corrupt";
static const char s_log[] = "is damaged: its log is corrupt";
static const char s_space[] = "free some space and start again; no acknowledged write is lost";
static const char s_rights[] = "give the user that runs this node the right to read and write it";

static const diagnosis_t s_causes[] = {
    {DIAGNOSIS_GONE, NULL, "or a file in it was deleted, moved or replaced while the node ran",
     "put it back or restore a backup, and start again; if other nodes have copies, they fill an "
     "empty directory"},
    {DIAGNOSIS_SETTING, NULL, "is not served, because a setting of Berkeley DB is unsafe",
     "if the directory has a file DB_CONFIG, remove that setting from it; otherwise use the "
     "Berkeley DB 5.3 of your distribution"},
    {DIAGNOSIS_CACHED, NULL, "has pages in the kernel's cache that its disk failed to write",
     "end the programs that map or lock its files, or mount the disk anew, and start again"},
    {DIAGNOSIS_THREADS, NULL, "is not opened, because no thread can be started",
     THREAD_LIMIT_ADVICE},
    {EWOULDBLOCK, NULL, "is in use by another cartwheeld",
     "stop that one first, or give this node a data directory of its own (node/data)"},
    {ENOSPC, "No space left", "is on a disk that has no space left", s_space},
    {EDQUOT, "Disk quota exceeded", "has used up its disk quota", s_space},
    {EROFS, "Read-only file system", "is on a read-only file system",
     "find the cause in the system's log, and remount it for writing"},
    {EIO, "Input/output error", "is on a disk that failed to read or write", s_look},
    {EFBIG, "File too large", "has a file that may not grow further",
     "raise the limit on file sizes (ulimit -f), or move the directory to another file system"},
    {EMFILE, "Too many open files", "could not be read: too many files are open",
     "raise the limit on open files (ulimit -n)"},
    {EACCES, "Permission denied", "is not accessible to this user", s_rights},
    {EPERM, "Operation not permitted", "is not accessible to this user", s_rights},
    {0, "buffer cache", "needs a larger cache", "make store/cache larger"},
    {ENOMEM, "Cannot allocate memory", "needs more memory than is available",
     "make store/cache smaller"},
    {DB_VERSION_MISMATCH, "nsupported", "was written by another version of Berkeley DB",
     "start the version of cartwheeld that wrote it"},
    {DB_OLD_VERSION, NULL, "was written by another version of Berkeley DB",
     "start the version of cartwheeld that wrote it"},
};

/*  Kinds of damage. They are matched last, because a failing disk causes all of them too. */
static const diagnosis_t s_damages[] = {
    {0, DIAGNOSIS_MISSING, "is damaged: a file is missing", s_restore},
    {0, DIAGNOSIS_SHORT, "is damaged: the end of its log is missing", s_restore},
    {0, DIAGNOSIS_DICTIONARY, "is damaged: its compressed records cannot be read", s_restore},
    {0, DIAGNOSIS_CHECKSUM, s_page, s_restore},
    {0, "Encrypted checksum", s_page, s_restore},
    {0, "illegal page type", s_page, s_restore},
    {0, "unexpected file type or format", s_page, s_restore},
    {0, "not a multiple of the pagesize", s_page, s_restore},
    {DB_PAGE_NOTFOUND, "pgin failed", s_page, s_restore},
    {DB_VERIFY_BAD, NULL, s_page, s_restore},
    {0, "multiple databases specified", s_page, s_restore},
    {0, "checksum mismatch", s_log, s_restore},
    {0, "Log sequence error", s_log, s_restore},
    {0, "log file", s_log, s_restore},
    {0, "log record", s_log, s_restore},
    {0, "end-of-log", s_log, s_restore},
    {0, "end of log", s_log, s_restore},
    {0, "Recovery function", s_log, s_restore},
    {0, "zero length records", s_log, s_restore},
};

/* The range of Berkeley DB's message numbers for failed system calls. */
#define SYSTEM_FIRST 133
#define SYSTEM_LAST 171

static const diagnosis_t s_disk = {0, NULL, "is on a disk that failed to read or write", s_look};
static const diagnosis_t s_none = {
    0, NULL, "does not exist",
    "mount its volume if it has one; otherwise make it, or correct node/data"};
static const diagnosis_t s_inodes = {
    0, NULL, "is on a disk that has no inodes left",
    "delete other files there (see `df -i`), and start again; no acknowledged write is lost"};
static const diagnosis_t s_file = {0, NULL, "is not a directory", "correct node/data"};
static const diagnosis_t s_other = {
    0, NULL, "could not be used",
    "start again, which runs recovery; if the error returns, run "
    "`cartwheeld --salvage`, or move the directory aside and restore a backup"};

static const diagnosis_t s_unreadable = {0, NULL, "is damaged: it cannot be read", s_restore};

static bool s_matches (const diagnosis_t *cause, int error, const char *db_message)
{
    if (cause->error != 0 && cause->error == error)
        return true;
    return cause->words && strstr (db_message, cause->words) != NULL;
}

/*  Whether the message reports any failed system call. */
static bool s_system_failed (const char *db_message)
{
    for (const char *at = db_message; (at = strstr (at, "BDB")); at += strlen ("BDB")) {
        long number = strtol (at + strlen ("BDB"), NULL, 10);
        if (number >= SYSTEM_FIRST && number <= SYSTEM_LAST)
            return true;
    }
    return false;
}

static const diagnosis_t *s_find (const char *doing, int error, const char *db_message)
{
    /* Once the folder is locked, a missing file is damage. */
    bool locking = strcmp (doing, "locking") == 0;
    if (locking && error == ENOENT)
        return &s_none;
    if (locking && error == ENOTDIR)
        return &s_file;
    for (size_t i = 0; i < sizeof s_causes / sizeof s_causes[0]; i++)
        if (s_matches (&s_causes[i], error, db_message))
            return &s_causes[i];
    return s_system_failed (db_message) ? &s_disk : NULL;
}

static const diagnosis_t *s_find_damage (const char *doing, int error, const char *db_message)
{
    for (size_t i = 0; i < sizeof s_damages / sizeof s_damages[0]; i++)
        if (s_matches (&s_damages[i], error, db_message))
            return &s_damages[i];
    /* Berkeley DB has no message for some corrupt pages and logs. */
    bool reads = strcmp (doing, "opening") == 0 || strncmp (doing, "reading", 7) == 0;
    return reads && (error < 0 || error == EINVAL) ? &s_unreadable : NULL;
}

bool diagnosis_explain (char *sentence, const char *folder, const char *doing, int error,
                        const char *db_message)
{
    const diagnosis_t *cause = s_find (doing, error, db_message);
    const diagnosis_t *damage = cause ? NULL : s_find_damage (doing, error, db_message);
    if (!cause)
        cause = damage ? damage : &s_other;
    if (cause->error == ENOSPC && folder_lacks_inodes (folder))
        cause = &s_inodes;
    error = error == DIAGNOSIS_GONE ? ENOENT : error == DIAGNOSIS_SETTING ? EINVAL : error;
    error = error == DIAGNOSIS_CACHED ? EIO : error == DIAGNOSIS_THREADS ? EAGAIN : error;
    snprintf (sentence, LIMIT_SENTENCE_BYTES,
              "the directory `%.300s` %s; %s (error while %s: %s%s%.400s)", folder, cause->what,
              cause->remedy, doing, db_strerror (error), db_message[0] ? "; " : "", db_message);
    return damage != NULL;
}

void diagnosis_ignore (const DB_ENV *env, const char *prefix, const char *sentence)
{
    (void) env;
    (void) prefix;
    (void) sentence;
}
