/*  backup_salvage.h - finds the damage of a backup, and restores its whole records.
 *
 *  A salvage bridges each break of the chain with the file before it. A key then has the last state
 *  that can be read, with the diffs after it. That may be out of date, or the key may be missing.
 */
#ifndef CARTWHEEL_BACKUP_SALVAGE_H
#define CARTWHEEL_BACKUP_SALVAGE_H

#include <jansson.h>

#include "backup_folder.h"

/*  Reads all files of the selected history. Prints its faults, and returns their number. */
size_t backup_salvage_verify (backup_folder_t *folder);

/*  Finds a moment as backup_folder_find does, and reads its files. If one is damaged or missing, it
 *  sets the folder's `salvages`, prints what is missing, and lists that in the report. */
backup_file_t *backup_salvage_find (backup_folder_t *folder, uint64_t time_ms, json_t *report);
/*  Names the keys that a replay could restore only in part, and counts them in the report. */
void backup_salvage_tell_partial (const backup_folder_t *folder, json_t *report);
/*  Names the option, if the folder's last failure was due to damage. */
void backup_salvage_advise (const backup_folder_t *folder);

#endif
