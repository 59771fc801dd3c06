/*  space.c - see space.h. */
#include "space.h"

#include <sys/stat.h>

#include "store/folder.h"
#include "store/bdb/log/log_files.h"
#include "messages/limits.h"
#include "messages/minmax.h"
#include "store/bdb/pages/page.h"

constexpr uint64_t SPARE_BYTES_MAX = 1 << 20; /* bounds the walk over the free pages */
constexpr uint64_t LOG_ROOM_BYTES = LOG_FILES_BYTES + 2 * LIMIT_DISK_MIN_BYTES;
constexpr uint64_t BLOCK_BYTES = 512;

static uint32_t s_page_bytes (DB *db)
{
    uint32_t bytes = 0;
    db->get_pagesize (db, &bytes);
    return bytes;
}

uint64_t space_database_bytes (DB *db)
{
    DB_MPOOLFILE *pages = db->get_mpf (db);
    db_pgno_t last = 0;
    pages->get_last_pgno (pages, &last);
    return ((uint64_t) last + 1) * s_page_bytes (db);
}

static uint64_t s_less (uint64_t bytes, uint64_t taken)
{
    return bytes > taken ? bytes - taken : 0;
}

static uint64_t s_size (const space_t *self)
{
    uint64_t size = 0;
    for (int i = 0; i < STORE_DATABASES; i++)
        size += space_database_bytes (self->databases[i]);
    return size;
}

void space_note_growth (space_t *self)
{
    uint64_t size = s_size (self);
    if (size > self->last_bytes)
        self->grown_bytes += size - self->last_bytes;
    self->last_bytes = size;
}

uint64_t space_left (const space_t *self, uint64_t reserve)
{
    uint64_t unwritten = 0;
    for (int i = 0; i < STORE_DATABASES; i++) {
        DB *db = self->databases[i];
        struct stat status;
        int file;
        if (db->fd (db, &file) == 0 && fstat (file, &status) == 0)
            unwritten +=
                s_less (space_database_bytes (db), (uint64_t) status.st_blocks * BLOCK_BYTES);
    }
    /* On a file system that compresses, written pages have no blocks either. */
    unwritten = MIN_OF (unwritten, reserve - LIMIT_DISK_RESERVE_BYTES);
    return s_less (folder_free_share (self->folder, self->sharers), unwritten);
}

/*  Counts the free pages up to SPARE_BYTES_MAX. Returns 0 or an error. */
static int s_freed_bytes (DB *db, uint64_t *bytes)
{
    DB_MPOOLFILE *pages = db->get_mpf (db);
    db_pgno_t number = 0;
    for (*bytes = 0; *bytes < SPARE_BYTES_MAX; *bytes += s_page_bytes (db)) {
        uint8_t *page;
        int error = pages->get (pages, &number, NULL, 0, &page);
        if (error)
            return error;
        number = page_next_free (page, number);
        error = pages->put (pages, page, DB_PRIORITY_UNCHANGED, 0);
        if (error || number == 0)
            return error;
    }
    return 0;
}

int space_spare (space_t *self, uint64_t reserve, uint64_t *bytes)
{
    uint64_t size = s_size (self), freed = 0, log, obsolete;
    if (size > self->peak_bytes)
        self->peak_bytes = size;
    int error = log_files_measure (self->env, self->folder, &log, &obsolete);
    if (!error)
        error = s_freed_bytes (self->databases[STORE_DATA], &freed);
    if (error)
        return error;
    uint64_t room = space_left (self, reserve) + log;
    /* The files may also grow again by what they have given back, but not into the reserve. */
    uint64_t regrown = MIN_OF (self->peak_bytes - size, s_less (room, LIMIT_DISK_RESERVE_BYTES));
    *bytes = MIN_OF (MIN_OF (freed + regrown, s_less (room, LOG_ROOM_BYTES)), SPARE_BYTES_MAX);
    return 0;
}
