/*  older_copy.h - the part of an older copy of a folder that may return to the cluster.
 *
 *  A node that has served from such a copy has acknowledged writes, so its records cannot all go
 *  aside. They cannot all stay either: the cluster may have deleted and purged their old versions.
 *  A purge needs every member and `delete/grace`. So no purge has removed a version that was
 *  younger than that when the node started.
 *
 *  An older version is forgotten: it leaves the record, and becomes an exception of the context.
 *  That is no delete, so a merge brings the version back if another replica still has it. The rest
 *  of the context stays, and with it each delete that the node has acknowledged.
 */
#ifndef CARTWHEEL_OLDER_COPY_H
#define CARTWHEEL_OLDER_COPY_H

#include "messages/bytes.h"

/*  Returns an encoded record or hint without its versions from before `cutoff_ms` (since 1970). The
 *  result is a view into `buffer`, or `record` itself if that is damaged or has no such version. */
bytes_t older_copy_prune (bytes_t record, bool hint, uint64_t cutoff_ms, buffer_t *buffer);

#endif
