/*  plan.h - computes what a change of the membership would do (the op `plan`): which slots would
 *  move, and what would be at risk. It is a pure function of a ring and the request, and changes
 *  nothing.
 *
 *  The target is the claim's (claim.h). Lost members go first, then new members join, then leaving
 *  members leave, so the replacement of a node is one plan. The target is compared with the present
 *  ring: slots on the move count as far as they still have to go.
 *
 *  A lost owner hands nothing over. Its slots are rebuilt from the partition's other owners, and
 *  the partition has one replica less meanwhile. Without another whole replica, the partition is
 *  lost.
 */
#ifndef CARTWHEEL_PLAN_H
#define CARTWHEEL_PLAN_H

#include "messages/request.h"
#include "core/ring.h"
#include "core/settings.h"

/*  This node's own data. No node knows how much the others hold. Partitions are about equal, so its
 *  own slots are the measure. */
typedef struct {
    uint64_t bytes; /* The approximate size of the node's records. */
    /* The bytes that copies of slots may take. 0 means that it is not known yet, unless `low`. */
    uint64_t room;
    bool low; /* The disk has no room for copies. */
    uint64_t keys;
    /* The size of data.db if the node compresses, and otherwise 0. */
    uint64_t compressed_file_bytes;
} plan_disk_t;

/*  Fills all fields of the reply but its head; codec_clear (&plan_reply_schema, planned) frees
 *  them. `join`, `leave` and `lose` of the request may be absent. Returns STATUS_BAD_REQUEST if
 *  they do not fit the ring: for example, a node that is no member leaves. `why` is then a sentence
 *  for the client that begins with the field's name, and `planned` is empty. STATUS_UNAVAILABLE is
 *  similar, and means that the risk of a loss depends on members that may still answer. */
status_t plan_make (const ring_t *ring, const request_t *request, const settings_t *settings,
                    plan_disk_t disk, plan_reply_t *planned, char *why, size_t size);

#endif
