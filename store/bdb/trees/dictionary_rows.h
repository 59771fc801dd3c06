/*  dictionary_rows.h - the two stored copies of the dictionary of STORE_DATA (dictionary.h).
 *
 *  Most records need the dictionary, so one damaged page must not take it away. The main copy lies
 *  in STORE_DATA, and is replaced together with that file. The spare lies in STORE_MEMBERS, and
 *  only a salvage uses it. A copy names its data file. That tells the obsolete spare of a compacted
 *  file from one whose main copy is lost.
 *
 *  The int functions return 0 or an error of Berkeley DB. docs/internals/disk-format.md has the
 *  layout.
 */
#ifndef CARTWHEEL_DICTIONARY_ROWS_H
#define CARTWHEEL_DICTIONARY_ROWS_H

#include <db.h>

#include "dictionary.h"

/*  The main copy lies in the range of cells (slabs.h), so scans and compactions pass over it. */
#define DICTIONARY_ROWS_KEY "\xff\xff\x80\x01"
#define DICTIONARY_ROWS_SPARE_KEY "dictionary"
constexpr size_t DICTIONARY_ROWS_MAX_BYTES = DICTIONARY_MAX_BYTES + DB_FILE_ID_LEN + 8;

/*  The place of the copies. All of it is borrowed. */
typedef struct {
    DB *data;
    DB *members; /* NULL beside the copy of a compaction, which gets its spare when it is opened */
    DB_TXN *batch;
} dictionary_rows_t;

/*  What dictionary_rows_load has done to the spare. */
typedef enum {
    SPARE_KEPT,     /* It was right, or rightly absent. */
    SPARE_DELETED,  /* The data file has no dictionary, and the spare was that of an earlier one. */
    SPARE_REWRITTEN /* It was missing, damaged or obsolete. */
} spare_change_t;

/*  Writes both copies of a dictionary that was just trained. */
[[nodiscard]] int dictionary_rows_save (dictionary_rows_t rows, const dictionary_t *dictionary);

/*  Loads the main copy, if there is one, and makes the spare equal to it. Returns DB_VERIFY_BAD if
 *  the main copy is damaged or lost, and then leaves the spare as it is. */
[[nodiscard]] int dictionary_rows_load (dictionary_rows_t rows, dictionary_t *dictionary,
                                        spare_change_t *change);

/*  Loads the bytes of either copy. Returns false if they are damaged. */
[[nodiscard]] bool dictionary_rows_decode (bytes_t row, dictionary_t *dictionary);

#endif
