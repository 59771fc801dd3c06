/*  control_file.h - the file `flushed`: the durable end of the log, and the last checkpoint.
 *
 *  Recovery takes damage in the log for its end, and would drop acknowledged writes. So each flush
 *  records its end here, and a shorter log is known to be damaged. A flush does not sync this file:
 *  a power cut may leave an older position, never a newer one. Notes in the log make up for that
 *  (watermark.h).
 *
 *  The file is created after the databases. If it exists, a missing database is damage and not a
 *  first start. The same holds for the log file of the last checkpoint.
 */
#ifndef CARTWHEEL_CONTROL_FILE_H
#define CARTWHEEL_CONTROL_FILE_H

#include <stdint.h>

#define CONTROL_FILE_NAME "flushed"

/*  A log sequence number: a position in the log. */
typedef struct {
    uint32_t file;
    uint32_t offset;
} lsn_t;

/*  A position as one number, in the form of store_watermark. Later positions have higher
 *  numbers. */
static inline uint64_t lsn_to_number (lsn_t lsn)
{
    return (uint64_t) lsn.file << 32 | lsn.offset;
}

static inline lsn_t lsn_from_number (uint64_t number)
{
    return (lsn_t) {(uint32_t) (number >> 32), (uint32_t) number};
}

typedef struct {
    lsn_t end;        /* the log before it is on disk */
    lsn_t checkpoint; /* where recovery starts; file 0: none yet */
    uint64_t salt;    /* of the notes in the log; 0: they do not count */
} control_file_t;

bool control_file_exists (const char *folder);
/*  Returns a descriptor, or -1 with errno: ENOENT if the folder has no control file. */
[[nodiscard]] int control_file_open (const char *folder);
/*  Creates and syncs the file. Returns a descriptor, or -1 with errno. */
[[nodiscard]] int control_file_create (const char *folder);
/*  Returns false if the content is short or invalid. */
bool control_file_read (int file, control_file_t *flushed);
/*  Works as control_file_read for the folder's file, which may be absent. */
bool control_file_load (const char *folder, control_file_t *flushed);
/*  Returns 0 or an errno. Not thread-safe. */
[[nodiscard]] int control_file_write (int file, control_file_t flushed);

#endif
