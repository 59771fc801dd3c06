/*  backup_check.h - verifies the pages and the log records that a backup copies.
 *
 *  Berkeley DB copies pages unchecked. A page of zeros, or one behind the end of its file, is
 *  either lost or not written yet. It is the latter only if the log allocates or frees it after the
 *  checkpoint. A file grows and shrinks at its end, so the first such page stands for all.
 */
#ifndef CARTWHEEL_BACKUP_CHECK_H
#define CARTWHEEL_BACKUP_CHECK_H

#include "store/bdb/log/control_file.h"
#include "store/store.h"

/*  The caller zeroes this struct. Log positions have the form of page_lsn. */
typedef struct {
    struct {
        uint32_t page_bytes;
        uint32_t last;      /* the number of the last page, according to the meta page */
        uint32_t absent;    /* the first page that was not seen */
        uint64_t logged_at; /* the last log record that allocates or frees page `absent` */
    } files[STORE_DATABASES];
    uint64_t redo_at; /* where a recovery of the copy begins */
} backup_check_t;

/*  Checks the next pages of a database, in file order. Returns false if one is damaged. */
bool backup_check_pages (backup_check_t *self, size_t database, bytes_t pages, uint64_t offset);
/*  Checks a log file, after all pages. Returns false if a record is damaged or missing. */
bool backup_check_log (backup_check_t *self, uint32_t number, bytes_t log, control_file_t flushed);
/*  Returns true if the database lacks no page. Call it after the last log file. */
bool backup_check_complete (const backup_check_t *self, size_t database);

#endif
