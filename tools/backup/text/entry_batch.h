/*  entry_batch.h - turns the entries of one key into the changes of as few `write`s as possible.
 *
 *  All of these writes have the context of one read, so the result is that of the loader's single
 *  writes. A write has one value for each field; further siblings go into the next ones.
 *
 *  The entries are in the order of the spool.
 */
#ifndef CARTWHEEL_ENTRY_BATCH_H
#define CARTWHEEL_ENTRY_BATCH_H

#include "entry.h"
#include "messages/codec.h"

/*  Of a write's changes, beside limits/value and its context (protocol.md, Transport). */
constexpr uint64_t ENTRY_BATCH_SPARE_BYTES = 256 * 1024;

/*  Chooses the entries, given the reply to a get of all fields. Left to single writes are entries
 *  that have expired, fields beyond the limit, and counts that one add does not reach. */
void entry_batch_plan (entries_t *entries, const get_reply_t *got, uint64_t now_ms);

/*  The changes of the next write, after the one before it was stored. They have about `room_bytes`,
 *  and borrow from the entries. The caller frees the list, which is empty at the end. */
change_list_t entry_batch_next (entries_t *entries, size_t room_bytes, uint64_t now_ms);

/*  Leaves each field that is not written in full to single writes. */
void entry_batch_cancel (entries_t *entries);

/*  Whether a count is more than the adds at one node can reach or undo. */
bool entry_batch_is_large (int64_t count);

#endif
