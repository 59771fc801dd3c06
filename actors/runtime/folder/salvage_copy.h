/*  salvage_copy.h - writes all that is whole in a damaged store (store/salvage/salvage.h) into a
 *  new one.
 *
 *  A damaged record is copied behind a header with a random hash and a wrong checksum. Its hash
 *  tree then differs from those of the other owners, so the rebuild finds it
 *  (actors/replica/damage.h). If no node has the key, a get fails, and does not answer `not_found`.
 */
#ifndef CARTWHEEL_SALVAGE_COPY_H
#define CARTWHEEL_SALVAGE_COPY_H

#include "actors/runtime/config/config.h"
#include "actors/runtime/system/log.h"
#include "store/store.h"

typedef struct {
    const config_t *config;
    const log_t *log; /* for the progress */
    store_t *from;
    bool rows;          /* copy the rows of members and slots */
    bool users;         /* without `rows`: copy those of users */
    bool records;       /* copy records and hints */
    uint64_t cutoff_ms; /* leave out older versions (actors/replica/older_copy.h); 0: none */
    uint64_t whole;     /* out: the number of whole records and hints */
    uint64_t damaged;   /* out: the number of damaged records and hints */
} salvage_copy_t;

/*  Estimates the size of the new store, whose records are compressed or expanded as `config` says.
 *  `used_bytes` is that of the old one's pages (salvage_report_t). */
uint64_t salvage_copy_bytes (const salvage_copy_t *self, uint64_t used_bytes);

/*  Makes the new store in `folder`, which is empty, and closes it. Gives up if SIGTERM or SIGINT is
 *  pending. Returns 0, or -1 with the cause in `why` (LIMIT_SENTENCE_BYTES). */
int salvage_copy (salvage_copy_t *self, const char *folder, char *why);

#endif
