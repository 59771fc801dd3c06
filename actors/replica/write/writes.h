/*  writes.h - the steps that a mint (mint_handler.h) and a merge (merge_handler.h) share.
 *
 *  Both write to a slot of this node, or to a hint for another node's slot. Both end within one
 *  step, in one of three states:
 *
 *  stored    The result is in the open batch. The reply is queued, and replica.c sends it later.
 *  answered  The request only reads, and its reply has left.
 *  refused   The write is not stored. The reply says why.
 *
 *  A write is refused if it is too old. It carries a stamp of this process's own clock, which the
 *  sender knew before the operation began. So the replica carries out neither a long-delayed frame
 *  nor one for a former process. No other node's clock is involved.
 */
#ifndef CARTWHEEL_WRITES_H
#define CARTWHEEL_WRITES_H

#include "actors/replica/replica_state.h"

/*  Decodes a key's state for a write, after reads_load has returned `rc`. The object borrows from
 *  the store until its next call. STATUS_OK, or the reason for a refusal. */
status_t writes_decode (replica_t *self, place_t place, uint8_t slot, bool hint, int rc,
                        stored_t *record, object_t *object);
/*  Stores a key's state over `before`. `state`, unless that is NULL, gets its encoding, owned. */
status_t writes_save (replica_t *self, place_t place, uint8_t slot, bool hint,
                      const object_t *object, encoding_t *encoding, const stored_t *before,
                      uint64_t wall_ms, bytes_t *state);
/*  A write that changes nothing here still counts toward its quorum, so the change log names it. */
void writes_name_unchanged (replica_t *self, place_t place, bool hint, const stored_t *record);
/*  Whether a message is young enough to be carried out. A local one without a stamp always is. */
bool writes_is_timely (const replica_t *self, const message_t *message, const stamp_t *stamp,
                       uint64_t patience_ms);
/*  Draws new actors if a context has events of this process that it does not remember making. */
void writes_check_actors (replica_t *self, uint32_t partition, const context_t *seen);
/*  The cluster's time (core/wall_clocks.h). */
uint64_t writes_time_ms (const replica_t *self, const event_t *event);
/*  Returns false, and logs a warning, if the policy is last-write-wins and `hlc` is far ahead of
 *  the cluster's time. */
bool writes_check_clock (replica_t *self, uint64_t hlc, uint64_t time_ms);
/*  Whether the slot is moving away, so that its acknowledgements wait for the next owner too. */
bool writes_is_dual (const replica_t *self, place_t place, uint8_t slot, bool hint);
/*  Queues an acknowledgement until the write is durable, also on the next owner of a moving slot.
 *  Takes the reply. */
void writes_acknowledge (replica_t *self, place_t place, uint8_t slot, bool hint, bytes_t state,
                         address_t to, message_t **reply_p);
/*  Whether this node is about to leave the cluster, or has: it takes no hints any more. */
bool writes_is_leaving (const replica_t *self);

#endif
