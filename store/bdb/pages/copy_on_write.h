/*  copy_on_write.h - file systems that write each changed page to a new place.
 *
 *  The store counts a freed page as room, and expects that a page can be rewritten on a full disk
 *  (space.h). Neither holds there. btrfs can write in place, but only to files that were created
 *  so. The pages' checksums then stand in for those of btrfs.
 */
#ifndef CARTWHEEL_COPY_ON_WRITE_H
#define CARTWHEEL_COPY_ON_WRITE_H

/*  Turns copy-on-write off for the future files of a folder on btrfs. Elsewhere it does nothing. */
void copy_on_write_disable (const char *folder);

/*  Returns true if the file is copied on write. */
bool copy_on_write_applies (const char *path);

/*  Returns true if the folder is on overlayfs, which hides failed write-backs from page_cache.h. */
bool copy_on_write_is_overlay (const char *folder);

/*  Returns true if the store in the folder is copied on write. If so, `sentence`
 *  (LIMIT_SENTENCE_BYTES) has the danger and the remedy. */
bool copy_on_write_warning (const char *folder, char *sentence);

#endif
