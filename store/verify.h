/*  verify.h - checks every record of a backup, or of a stopped node's folder. */
#ifndef CARTWHEEL_VERIFY_H
#define CARTWHEEL_VERIFY_H

/*  Recovers the store in an overlay (overlay.h) and reads each record. Returns 0 if all are valid,
 *  else -1. `sentence` (LIMIT_SENTENCE_BYTES) gets a summary of the content, or the error. */
int verify_folder (const char *folder, char *sentence);

#endif
