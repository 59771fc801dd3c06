/*  diagnosis.h - turns an error of the store into a message with its cause and remedy. */
#ifndef CARTWHEEL_DIAGNOSIS_H
#define CARTWHEEL_DIAGNOSIS_H

#include <db.h>

/* Phrases of recovery_check.c, which stand in the place of Berkeley DB's message. */
#define DIAGNOSIS_MISSING "is missing"
#define DIAGNOSIS_SHORT "was on disk up to"
#define DIAGNOSIS_CHECKSUM "checksum error"
/* This phrase of dictionary_rows.c stands there too. */
#define DIAGNOSIS_DICTIONARY "the dictionary"
/* This error means that an open file was deleted, moved or replaced. */
#define DIAGNOSIS_GONE (-1001)
/* This error means that Berkeley DB has an unsafe setting (settings_check.h). */
#define DIAGNOSIS_SETTING (-1002)
/* This error means that the kernel keeps a page which the disk lacks (page_cache.h). */
#define DIAGNOSIS_CACHED (-1003)
/* This error means that no thread can be started. EAGAIN means a locked folder. */
#define DIAGNOSIS_THREADS (-1009)

/*  Writes the message to `sentence` (LIMIT_SENTENCE_BYTES). `doing` is the activity, such as
 *  "opening". `error` is an errno or an error of Berkeley DB, and `db_message` is Berkeley DB's own
 *  message or "". Returns whether the store is damaged; a failed or full disk is not damage. */
bool diagnosis_explain (char *sentence, const char *folder, const char *doing, int error,
                        const char *db_message);

/*  For set_errcall: drops a message, which Berkeley DB would print to standard error. */
void diagnosis_ignore (const DB_ENV *env, const char *prefix, const char *sentence);

#endif
