/*  prefetch.c - see prefetch.h. */
#include "prefetch.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "store/bdb/log/log_record.h"
#include "store/bdb/pages/page.h"
#include "store/folder.h"
#include "store/bdb/log/log_walk.h"

constexpr int64_t CHUNK_BYTES = 128 << 10; /* the kernel cuts a longer request */
constexpr int64_t MEMBERS_BYTES_MAX = 256 << 20;

/*  Where the common records of Berkeley DB 5.3 have a file's number and those of its pages. */
static const struct {
    uint8_t type;
    uint8_t file_at;
    uint8_t pages_at[3];
} s_kinds[] = {
    {41, 32, {36}},                      /* addrem */
    {43, 32, {36}},                      /* big */
    {TYPE_ALLOCATE, 28, {AT_ALLOCATED}}, /* pg_alloc */
    {TYPE_FREE, 28, {AT_FREED}},         /* pg_free */
    {TYPE_FREE_DATA, 28, {AT_FREED}},    /* pg_freedata */
    {57, 28, {32}},                      /* cdel */
    {58, 28, {32}},                      /* repl */
    {62, 28, {36, 48, 64}},              /* split: left, right and next */
    {147, 28, {40, 52}},                 /* relink */
};

typedef struct {
    store_options_t *options;
    int files[STORE_DATABASES];
    uint32_t page_bytes[STORE_DATABASES];
    uint32_t numbers[STORE_DATABASES]; /* by which the log names them */
    uint64_t bytes;                    /* of the log */
    uint64_t changes;                  /* of pages in it */
} work_t;

/*  The record's index in s_kinds; -1 if it is of another kind. */
static int s_kind (const uint8_t *head)
{
    for (size_t i = 0; i < sizeof s_kinds / sizeof s_kinds[0]; i++)
        if (s_kinds[i].type == log_record_word (head + AT_TYPE))
            return (int) i;
    return -1;
}

/*  A file's number may be logged after the first change of its pages, so this is a pass of its
 *  own. */
static bool s_survey (void *argument, const uint8_t *head, uint32_t size)
{
    work_t *self = argument;
    self->bytes += size;
    self->changes += s_kind (head) >= 0;
    for (int i = 0; i < STORE_DATABASES; i++) {
        size_t at =
            log_record_file_id (head, LOG_WALK_HEAD_BYTES, bdb_file_name ((store_database_t) i));
        if (at > 0)
            self->numbers[i] = log_record_word (head + at + PAGE_FILE_ID_BYTES);
    }
    return true;
}

static bool s_fetch (void *argument, const uint8_t *head, uint32_t size)
{
    work_t *self = argument;
    (void) size;
    int kind = s_kind (head);
    for (int i = 0; i < STORE_DATABASES && kind >= 0; i++) {
        if (self->numbers[i] != log_record_word (head + s_kinds[kind].file_at))
            continue;
        for (size_t k = 0; k < sizeof s_kinds->pages_at && s_kinds[kind].pages_at[k] > 0; k++) {
            off_t page = log_record_word (head + s_kinds[kind].pages_at[k]);
            posix_fadvise (self->files[i], page * self->page_bytes[i], self->page_bytes[i],
                           POSIX_FADV_WILLNEED);
        }
        self->options->recovering (self->options, 0);
    }
    return true;
}

static void s_fetch_changes (store_options_t *options, lsn_t checkpoint)
{
    work_t self = {.options = options};
    memset (self.numbers, 0xff, sizeof self.numbers);
    log_walk (options->folder, checkpoint, s_survey, &self);
    if (self.changes == 0)
        return;
    options->recovery_bytes = self.bytes;
    options->recovering (options, 0);
    for (int i = 0; i < STORE_DATABASES; i++) {
        self.files[i] =
            folder_open (options->folder, bdb_file_name ((store_database_t) i), O_RDONLY);
        self.page_bytes[i] = page_size_of (self.files[i]);
        if (self.page_bytes[i] < PAGE_BYTES_MIN || self.page_bytes[i] > PAGE_BYTES_MAX)
            self.numbers[i] = UINT32_MAX;
    }
    log_walk (options->folder, checkpoint, s_fetch, &self);
    for (int i = 0; i < STORE_DATABASES; i++)
        if (self.files[i] >= 0)
            close (self.files[i]);
}

static void s_fetch_members (const char *folder)
{
    int file = folder_open (folder, bdb_file_name (STORE_MEMBERS), O_RDONLY);
    if (file < 0)
        return;
    off_t size = lseek (file, 0, SEEK_END);
    for (off_t at = 0; at < size && at < MEMBERS_BYTES_MAX; at += CHUNK_BYTES)
        posix_fadvise (file, at, CHUNK_BYTES, POSIX_FADV_WILLNEED);
    close (file);
}

void prefetch_start (store_options_t *options, int control_file)
{
    control_file_t flushed;
    options->recovery_bytes = 0;
    if (!options->recovering || !control_file_read (control_file, &flushed))
        return;
    s_fetch_members (options->folder);
    s_fetch_changes (options, flushed.checkpoint);
}
