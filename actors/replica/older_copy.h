/*  older_copy.h - the part of an older copy of a folder that may return to the cluster.
 *
 *  A node that has served from such a copy has acknowledged writes, so its records cannot all go
 *  aside. They cannot all stay either: the cluster may have deleted and purged their old versions.
 *  So only the versions since the node's first unconfirmed start stay. No other node has those.
 *
 *  An older version is forgotten: it leaves the record, and becomes an exception of the context.
 *  That is no delete, so a merge brings the version back if another replica still has it. The rest
 *  of the context stays, and with it each delete that the node has acknowledged.
 */
#ifndef CARTWHEEL_OLDER_COPY_H
#define CARTWHEEL_OLDER_COPY_H

#include "core/key/object.h"
#include "core/ring.h"

/*  Returns the earliest hybrid clock that this node is sure to keep in the partition, or 0. */
uint64_t older_copy_kept_hlc (const ring_t *ring, uint32_t partition);

/*  Returns true if a write makes or changes a version from before `kept_hlc`, as the renewal of a
 *  value with a `ttl` does. The node must not acknowledge it. */
bool older_copy_would_lose (const object_t *before, const object_t *after, uint64_t kept_hlc);

/*  Returns an encoded record or hint without its versions from before `cutoff_ms` (since 1970). The
 *  result is a view into `buffer`, or `record` itself if that is damaged or has no such version. */
bytes_t older_copy_prune (bytes_t record, bool hint, uint64_t cutoff_ms, buffer_t *buffer);
/*  Does the same for an encoded state, unless `cutoff_ms` is 0. The caller owns the result. A
 *  removed node hands its records over in that form (gossip/removal_drain.h). */
bytes_t older_copy_recent (bytes_t state, uint64_t cutoff_ms);

#endif
