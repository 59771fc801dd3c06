/*  log_record.h - the layout of records in Berkeley DB's log. Their numbers are little-endian. */
#ifndef CARTWHEEL_LOG_RECORD_H
#define CARTWHEEL_LOG_RECORD_H

#include <endian.h>
#include <string.h>

#include "store/bdb/pages/checksum.h"
#include "control_file.h"
#include "store/bdb/pages/page.h"

/* The offsets in a record: its header, its type, and the fields of some types. */
enum { AT_PREVIOUS = 0, AT_SIZE = 4, AT_CHECKSUM = 8, AT_TYPE = 12, RECORD_BYTES_MIN = 28 };
enum { TYPE_CHECKPOINT = 11, AT_REDO = 28, AT_TIME = 44, CHECKPOINT_BYTES = 48 };
enum { TYPE_OPEN = 2, AT_NAME = 32 }; /* a name's size, the name, the id's size, the id, a number */
enum { TYPE_ALLOCATE = 49, AT_ALLOCATED = 52, TYPE_FREE = 50, TYPE_FREE_DATA = 52, AT_FREED = 32 };

static inline uint32_t log_record_word (const uint8_t *data)
{
    uint32_t number;
    memcpy (&number, data, sizeof number);
    return le32toh (number);
}

static inline uint32_t log_record_checksum (const uint8_t *record, uint32_t previous, uint32_t size)
{
    return checksum_bytes (NULL, record + AT_TYPE, size - AT_TYPE) ^ previous ^ size;
}

/*  Returns the size of the record at the start of these bytes, or 0 if it is not valid. */
static inline uint32_t log_record_size (const uint8_t *record, size_t room)
{
    uint32_t size = room < RECORD_BYTES_MIN ? 0 : log_record_word (record + AT_SIZE);
    bool valid = size >= RECORD_BYTES_MIN && size <= room &&
                 log_record_word (record + AT_CHECKSUM) ==
                     log_record_checksum (record, log_record_word (record + AT_PREVIOUS), size);
    return valid ? size : 0;
}

/*  Where recovery begins, by the record of a checkpoint; file 0 if the record is another. */
static inline lsn_t log_record_redo (const uint8_t *record)
{
    if (log_record_word (record + AT_TYPE) != TYPE_CHECKPOINT)
        return (lsn_t) {0, 0};
    return (lsn_t) {log_record_word (record + AT_REDO),
                    log_record_word (record + AT_REDO + sizeof (uint32_t))};
}

/*  The offset of the file's id, if the record opens the file of this name; else 0. Each checkpoint
 *  logs such records too. */
static inline size_t log_record_file_id (const uint8_t *record, size_t size, const char *name)
{
    if (log_record_word (record + AT_TYPE) != TYPE_OPEN)
        return 0;
    size_t name_at = AT_NAME + sizeof (uint32_t), name_bytes = strlen (name) + 1;
    size_t id_at = name_at + name_bytes + sizeof (uint32_t);
    bool its =
        size >= id_at + PAGE_FILE_ID_BYTES && memcmp (record + name_at, name, name_bytes) == 0;
    return its ? id_at : 0;
}

#endif
