/*  dual_writes.h - copies each write of a slot that moves to its next owner, before the write
 *  counts.
 *
 *  From the moment that a slot's row names the next owner, this node forwards each stored state to
 *  it, also an unchanged one. The acknowledgement waits until both replicas have the state. So when
 *  the slot is given away, the next owner has all that was acknowledged: older records by its copy
 *  (actors/antientropy/rebuild.h), newer ones by forwards. The resulting state is forwarded, never
 *  the request, which would be carried out twice.
 *
 *  A lost forward is read and sent again. If the row changes, waiting replies are dropped: nothing
 *  was acknowledged, and the senders repeat their requests under the new row.
 */
#ifndef CARTWHEEL_DUAL_WRITES_H
#define CARTWHEEL_DUAL_WRITES_H

#include "actors/replica/replica_state.h"

void dual_writes_clear (forwards_t *self);

/*  Whether this slot of ours is pending to another node. */
bool dual_writes_is_on (const replica_t *self, uint32_t partition, uint8_t slot);

/*  Forwards an encoded state at the commit, and holds the reply until the next owner has the state.
 *  Takes both. If too many forwards wait, the reply is dropped, and the request is repeated. */
void dual_writes_hold (replica_t *self, place_t place, uint8_t slot, bytes_t *state_p, address_t to,
                       message_t **reply_p);
/*  A replicate_reply. */
void dual_writes_answer (replica_t *self, const message_t *message);
/*  After a change of the ring. */
void dual_writes_follow (replica_t *self);
/*  Repeats overdue forwards. STORE_OK or STORE_FAILED. */
int dual_writes_tick (replica_t *self);

#endif
