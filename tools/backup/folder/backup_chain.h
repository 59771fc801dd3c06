/*  backup_chain.h - reads the states of keys from a chain of a backup's files (backup_folder.h).
 *
 *  A record is a state or a diff (key_diff.h). A read goes from the newest file to the oldest, and
 *  joins each key's diffs in memory until it finds the state to which they apply.
 *
 *  Each function returns 0, the result of a visitor, or -1 with a sentence in the folder's `why`.
 */
#ifndef CARTWHEEL_BACKUP_CHAIN_H
#define CARTWHEEL_BACKUP_CHAIN_H

#include "backup_folder.h"

/*  A visitor gets a key and its encoded state, which is empty if deleted. It returns 0 to go on. */
typedef int backup_visit_fn (void *argument, bytes_t key, bytes_t state, const object_t *object);

/*  Returns what it costs to read a record with this key and data, in uncompressed bytes. */
uint64_t backup_chain_weigh (bytes_t key, bytes_t data);

/*  Visits the states of the chain from `file` back to its root. Only a key's first visit has its
 *  state at that moment: states are never merged. `visit` may be NULL. */
int backup_chain_read (backup_folder_t *folder, backup_file_t *file, backup_visit_fn *visit,
                       void *argument);
/*  Works like backup_chain_read, but only back to the file `first`. In the end, `visit_diff` gets
 *  the diffs that apply to states of earlier files. */
int backup_chain_read_part (backup_folder_t *folder, backup_file_t *file,
                            const backup_file_t *first, backup_visit_fn *visit,
                            backup_record_fn *visit_diff, void *argument);
/*  Visits the chain so that a key's last visit has its state at that moment, which `visit` can keep
 *  in `table`. Rows that have no digest and are not `flagged` are removed between files, so deleted
 *  keys take no lasting memory. */
int backup_chain_replay (backup_folder_t *folder, backup_file_t *file, key_table_t *table,
                         backup_visit_fn *visit, void *argument);

#endif
