/*  recent_writes.h - the writes that this replica has stored in the last minute, so that a resend
 *  is not stored again after its first try was replaced or deleted.
 *
 *  An entry promises that this node's record of the key includes the write, or its successors. So
 *  hints get no entries, and each digest includes the partition's actor, which changes whenever
 *  records are lost or given away (minter.h). A missing entry promises nothing: the resend is then
 *  stored, and its witness ties it to the first try (core/key/witness.h). Nothing is kept on disk.
 *
 *  A wrong entry would drop an acknowledged write. So the digests are SipHash with a secret key,
 *  which no client can make collide, and a match needs 96 equal bits.
 */
#ifndef CARTWHEEL_RECENT_WRITES_H
#define CARTWHEEL_RECENT_WRITES_H

#include "core/key/put_name.h"
#include "core/role.h"
#include "name_table.h"
#include "records.h"

/* A node with little memory keeps less (memory_share.h). */
constexpr uint64_t RECENT_WRITES_BYTES = 48 << 20;

typedef struct {
    name_table_t table;
    /* The state of this generator is the key of the hash. No number is drawn from it. */
    rng_t secret;
    uint64_t known; /* resends that this node has not stored again, as their home */
} recent_writes_t;

struct replica;

void recent_writes_init (recent_writes_t *self, const setup_t *setup);
void recent_writes_clear (recent_writes_t *self);

/*  `name` is that of core/key/put_name.h. An empty one is never found, and not added. */
bool recent_writes_has (const struct replica *self, place_t place, bytes_t name);
void recent_writes_add (struct replica *self, place_t place, bytes_t name);

/*  Adds the young writes of `theirs` that `local` lacks, also those that `local` has replaced
 *  without having had them. With `outline`, `local` has only its context (merging.h). `time_ms` is
 *  the cluster's time. */
void recent_writes_merge (struct replica *self, place_t place, const object_t *local, bool outline,
                          const object_t *theirs, uint64_t time_ms);

#endif
