/*  removal.h - takes a dead member out of the cluster for good, because an operator says so (Dynamo
 *  4.8.1). removal_vote.h finds out whether it is dead.
 *
 *  The member's row becomes REMOVED. Only an earlier removal by another side of a partition undoes
 *  that (removal_conflicts.h). Its slots are vacant: placement.h assigns them, and the next owners
 *  rebuild them from the remaining ones. Hints belong to slots, so they go to the next owners.
 *
 *  If the removed node runs, it hands over its data if it can (removal_drain.h), and ends. Started
 *  again with that folder, it ends at once. Writes that it alone had acknowledged remain in the
 *  folder.
 */
#ifndef CARTWHEEL_REMOVAL_H
#define CARTWHEEL_REMOVAL_H

#include "gossip_state.h"
#include "actors/gossip/moves/placement.h"

/*  Enters the removal, with the members that this node reaches. The caller knows that the member is
 *  dead. */
void removal_enter (gossip_t *self, uint64_t node);

/*  Removes a member that has this node's name and endpoint, another id, and does not answer. It is
 *  this node before its folder was lost, if other members did not know of it when this process
 *  joined. A member that may have a last copy is left to the operator. */
void removal_succeed (gossip_t *self);
#define REMOVAL_LAST_COPY \
    "its directory may have the only copy of some writes (`cartwheeld --export` reads them)"
/*  Writes how a removed member joins again. `shard` is its number in its node, and `data` says what
 *  has become of its data. `why` takes LIMIT_SENTENCE_BYTES. */
void removal_explain (uint8_t shard, const char *data, char *why);
/*  Ends this node with that sentence. */
void removal_halt (gossip_t *self, const char *data);
/*  Whether this node's row in effect says that it was removed. The node ends then. */
bool removal_ends (gossip_t *self);
/*  A greeting has the removed members. Returns whether this node is one of them, and that removal
 *  does not stand (removal_conflicts.h). The sender is told why. */
bool removal_outlived (gossip_t *self, const greeting_t *greeting);
/*  Answers a node that was removed or has left with its row. Returns whether it was. */
bool removal_refuse (gossip_t *self, const hello_t *hello);

/*  Some partitions have no owner left. Once no member can know of another one, those that this node
 *  has to give up are added to the plan, and named in the log. */
void removal_give_up (gossip_t *self, placement_t *plan);

#endif
