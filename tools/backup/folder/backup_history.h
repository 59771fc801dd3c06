/*  backup_history.h - chooses among the histories of a backup's folder (backup_folder.h).
 *
 *  After a disaster, the newest history is often that of the new, empty cluster. So an import never
 *  guesses between two clusters: it names their histories instead.
 */
#ifndef CARTWHEEL_BACKUP_HISTORY_H
#define CARTWHEEL_BACKUP_HISTORY_H

#include <jansson.h>

#include "backup_folder.h"

/*  Selects the history whose id is `named`. If that is NULL, selects the one that has the time, for
 *  which UINT64_MAX is the end. On failure, it prints all histories, lists them in the report, and
 *  returns false. */
bool backup_history_choose (backup_folder_t *folder, const char *named, uint64_t time_ms,
                            json_t *report);
/*  Selects the newest history of a cluster. If there is none, selects no files. */
void backup_history_select_own (backup_folder_t *folder, const char *cluster_id);
/*  Prints a line about the selected history. */
void backup_history_print (const backup_folder_t *folder, FILE *file);
/*  Returns the id of the selected history as JSON. */
json_t *backup_history_id (const backup_folder_t *folder);

#endif
