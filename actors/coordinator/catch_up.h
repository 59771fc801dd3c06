/*  catch_up.h - asks more nodes if a request would rest on owners that are catching up.
 *
 *  A write may be on one owner and in hints, or only in another region's outbox. So a quorum of
 *  owners that have just returned can lack it. Such an owner names the *holders* of its hints in
 *  each answer (gossip/detector/hint_news.h). An owner that names none is *current*. If a region
 *  has answered without a current owner, the request reads these *informants* in turn:
 *      1. The region's other owners. One that is current ends the search.
 *      2. The holders that any of the owners names. For a remote one that is out of reach, a
 *         current owner of its region does.
 *      3. These owners again, because a holder may have delivered its hint meanwhile.
 *
 *  Informants count toward no quorum. Their states are merged in, as if repair had brought them to
 *  an owner just before its answer. After a part of its time-out, the request goes on with what it
 *  has, and its reply says `catching_up`. A request for one owner's word reads no informant.
 */
#ifndef CARTWHEEL_CATCH_UP_H
#define CARTWHEEL_CATCH_UP_H

#include "coordinator_state.h"

/*  Takes the holders that the owner of `slot` has named in any answer. */
void catch_up_note (const coordinator_t *self, operation_t *operation, uint8_t slot,
                    const node_id_list_t *holders);

/*  Call it when the operation has its quorum. `answered` has a bit for each slot whose owner has
 *  answered. Returns true if the operation must wait; it then gets a tick. Otherwise `catching_up`
 *  of the operation says whether it may lack an answered write. */
bool catch_up_search (coordinator_t *self, operation_t *operation, unsigned answered);

/*  Each read of an informant has an id of its own, with the operation's place in the table. Takes a
 *  read_reply for that place, and returns false if it is from no informant. */
bool catch_up_take (coordinator_t *self, operation_t *operation, const read_reply_t *reply);

/*  Returns a view of the merged states of the informants, which is valid or empty. */
bytes_t catch_up_found (const operation_t *operation);

/*  Forgets all holders and informants, before the next vote. */
void catch_up_end (coordinator_t *self, operation_t *operation);

#endif
