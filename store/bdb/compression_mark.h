/*  compression_mark.h - keeps 0.14.0 off a folder that may have compressed records.
 *
 *  That release would take each such record for damaged, and destroy it. It refuses a folder whose
 *  identity has the mark (identity_row.h). So these rules hold after any crash:
 *  - An open that is to compress first puts the mark on disk, also if there is no identity yet.
 *  - Each later write or delete of the identity keeps the mark.
 *  - The mark goes only after an expanded copy has durably replaced data.db. The log may then still
 *    have compressed records, but recovery skips them, because they are of the old file (repack.h).
 *
 *  Only the replica's thread calls these functions. They return 0 or an error of Berkeley DB.
 */
#ifndef CARTWHEEL_COMPRESSION_MARK_H
#define CARTWHEEL_COMPRESSION_MARK_H

#include "store/bdb/trees/btrees.h"

/*  Returns true for the row that has the mark. */
bool compression_mark_is_in (store_database_t database, bytes_t key);
/*  Writes that row in the open batch, with the mark unless `compression` is COMPRESSION_NONE. An
 *  empty row deletes the identity. */
[[nodiscard]] int compression_mark_put (btrees_t *trees, compression_t compression, bytes_t row);

/*  Call it after btrees_open. It makes the mark and the spare dictionary fit STORE_DATA, puts them
 *  on disk, and then lets the trees compress if `*compression` is COMPRESSION_ZSTD. Any other
 *  value is replaced by what the folder holds. `copied`: this process has just written all of
 *  STORE_DATA anew. `members` is the database of STORE_MEMBERS. */
[[nodiscard]] int compression_mark_settle (btrees_t *trees, DB *members, compression_t *compression,
                                           bool copied);

#endif
