/*  older_copy.h - the part of an older copy of a folder that may return to the cluster.
 *
 *  A node that has served from such a copy has acknowledged writes, so its records cannot all go
 *  aside. They cannot all stay either: the cluster may have deleted and purged their old versions.
 *  So only the versions since the node's first unconfirmed start stay. No other node has those.
 *  Their time is not enough to know them, because a clock may have been wrong. So their actors
 *  must also have the brand of that start (minter.h), if the folder has one.
 *
 *  An older version is forgotten: it leaves the record, and becomes an exception of the context.
 *  That is no delete, so a merge brings the version back if another replica still has it. The rest
 *  of the context stays, and with it each delete that the node has acknowledged.
 */
#ifndef CARTWHEEL_OLDER_COPY_H
#define CARTWHEEL_OLDER_COPY_H

#include "core/key/object.h"
#include "core/ring.h"
#include "store/store.h"

/*  Returns the earliest hybrid clock that this node is sure to keep in the partition, or 0. */
uint64_t older_copy_kept_hlc (const ring_t *ring, uint32_t partition);

/*  Returns true if a write makes or changes a version that may not stay, as the renewal of a value
 *  with a `ttl` does. The node must not acknowledge it. */
bool older_copy_would_lose (const ring_t *ring, uint32_t partition, const object_t *before,
                            const object_t *after);

/*  The versions that stay. In three cases, the node may keep old data too:
 *  - The node is the only owner of a partition, and by its clock the old data was written in the
 *    future. That happens if its clock is behind, or was ahead.
 *  - The copy was taken before the node had reached any member. The writes from before that first
 *    contact stay.
 *  - For 10 s, the node meets only nodes that cannot tell that the copy is old. They may be on
 *    older copies too, be joining, have left, or reject it. The wait ends sooner if all members
 *    that the copy lists are such nodes. */
typedef struct {
    uint64_t cutoff_ms; /* No version that stays is older than this, since 1970. */
    uint32_t brand;     /* Each version that stays has this brand. With 0, any brand will do. */
} older_copy_rule_t;

/*  Returns the brand of all versions that the store has got since its first unconfirmed start. It
 *  is 0 in folders with such a start of a release before 0.8.0, or if the node owns a partition
 *  alone: it then decides conditional writes, whose actors have no brand. */
uint32_t older_copy_brand (store_t *store);

/*  Returns an encoded record or hint with only the versions that stay. The result is a view into
 *  `buffer`, or `record` itself if that is damaged or has no other version. */
bytes_t older_copy_prune (bytes_t record, bool hint, older_copy_rule_t rule, buffer_t *buffer);
/*  Works like older_copy_prune for an encoded state, unless `cutoff_ms` is 0. The caller owns the
 *  result. A removed node hands its records over in that form (gossip/removal_drain.h). */
bytes_t older_copy_recent (bytes_t state, uint64_t cutoff_ms);

#endif
