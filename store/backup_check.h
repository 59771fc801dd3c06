/*  backup_check.h - verifies the pages and the log records that a backup copies.
 *
 *  Berkeley DB copies pages unchecked. A page of zeros, or one behind the end of its file, is
 *  either lost or not written yet. It is the latter only if the log allocates or frees it after the
 *  checkpoint. A file grows and shrinks at its end, so the first such page stands for all.
 */
#ifndef CARTWHEEL_BACKUP_CHECK_H
#define CARTWHEEL_BACKUP_CHECK_H

#include "control_file.h"
#include "store.h"

/*  Zeroed at first. Positions in the log are as page_lsn has them. */
typedef struct {
    struct {
        uint32_t page_bytes;
        uint32_t last;      /* page, by the meta page */
        uint32_t absent;    /* the first page that was not seen */
        uint64_t logged_at; /* the last record that allocates or frees a page of that number */
    } files[STORE_DATABASES];
    uint64_t redo_at; /* where a recovery of the copy begins */
} backup_check_t;

/*  Takes the pages of the databases, in their order. False if one is damaged. */
bool backup_check_pages (backup_check_t *self, size_t database, bytes_t pages, uint64_t offset);
/*  Then takes each file of the log. False if a record is damaged or missing. */
bool backup_check_log (backup_check_t *self, uint32_t number, bytes_t log, control_file_t flushed);
/*  At last: whether the database lacks no page. */
bool backup_check_complete (const backup_check_t *self, size_t database);

#endif
