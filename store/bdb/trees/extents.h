/*  extents.h - a large record as runs of bytes in a base that only grows (a piece table).
 *
 *  Berkeley DB logs a replaced value twice, whatever has changed. But it logs only the new bytes of
 *  an append. So a large record lies in a second entry, its base (bases.h). The entry under its key
 *  has the record's header, a list of extents, and a tail that continues the base. New bytes go to
 *  the tail, where the next change can replace them. A long tail is appended to the base.
 *
 *  If the list gets long, or much of the base is unused, the record becomes its own base again.
 *  These functions do no I/O, and trust no entry. docs/internals/disk-format.md has the layout.
 */
#ifndef CARTWHEEL_EXTENTS_H
#define CARTWHEEL_EXTENTS_H

#include "store/record.h"

/*  The record's header comes first, and then a tag. So a scan of headers needs no special case. */
constexpr uint64_t EXTENTS_HEAD_BYTES = RECORD_HEADER_BYTES + 10;

/*  Returns true if the entry has the tag of extents after the record's header. */
bool extents_has_tag (bytes_t entry);
/*  Returns the size that the base of a tagged entry should have. */
size_t extents_base_bytes (bytes_t entry);
/*  Writes the record of a tagged entry to `data`, unless that is NULL, and returns its size. The
 *  record ends before the first extent that is invalid, or that `base` lacks. */
size_t extents_assemble (bytes_t entry, bytes_t base, uint8_t *data);

/*  An entry to write. Both runs are owned, and extents_clear frees them. */
typedef struct {
    bytes_t entry;
    bytes_t appended; /* to the base */
} extents_t;

/*  Returns the entry for a record that is written whole, as a new base. */
extents_t extents_whole (bytes_t record);
/*  Returns the entry for the record `after`. It reuses the base of `entry`, whose record is
 *  `before`. The result is empty if `after` should become the new base instead. */
extents_t extents_change (bytes_t entry, bytes_t before, bytes_t after);
void extents_clear (extents_t *self);

#endif
