/*  copy_file.h - the file COPY, which says that a data folder was restored and has yet to merge.
 *
 *  Members cannot always tell that a folder is an older copy: one that was down sees an ordinary
 *  restart. So the folder says it itself. A folder from `backup` gets the file at its first start,
 *  and an operator creates it in a restored snapshot. Gossip decides when it goes
 *  (actors/gossip/moves/slot_phase.h).
 */
#ifndef CARTWHEEL_COPY_FILE_H
#define CARTWHEEL_COPY_FILE_H

/*  Sets `copy` if the folder has the file, or is a backup. Call it before the store is opened,
 *  which forgets the latter. Returns 0, or -1 with a sentence in `why` (LIMIT_SENTENCE_BYTES). */
int copy_file_check (const char *folder, bool *copy, char *why);

/*  Gives the file to each further shard's folder, if the node's folder has it. Call it before any
 *  shard starts, because the first one removes its own. Returns like copy_file_check. */
int copy_file_spread (const char *folder, char *why);

void copy_file_remove (const char *folder);

#endif
