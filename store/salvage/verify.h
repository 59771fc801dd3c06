/*  verify.h - checks every record of a backup, or of a stopped node's folder. */
#ifndef CARTWHEEL_VERIFY_H
#define CARTWHEEL_VERIFY_H

#include "messages/codec.h"
#include "store/store.h"

/*  The checks that need the code of a node. Each may be NULL. */
typedef struct {
    bool (*is_readable) (const identity_t *identity, char *why); /* identity_is_readable */
    int (*compare) (store_t *store, uint32_t partitions, uint32_t *wrong); /* summary_verify */
} verify_checks_t;

#define VERIFY_NEWER (-2)

/*  Recovers the store in an overlay (overlay.h) and reads each record. Returns 0 if all are valid,
 *  as is each copy of a dictionary, and `compare` finds their summary right; VERIFY_NEWER if
 *  `is_readable` refuses the folder; else -1. `checks` may be NULL. `sentence`
 *  (LIMIT_SENTENCE_BYTES) gets a description of the content, or the error. */
[[nodiscard]] int verify_folder (const char *folder, const verify_checks_t *checks, char *sentence);

#endif
