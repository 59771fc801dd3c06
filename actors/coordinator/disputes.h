/*  disputes.h - decides on the keys of a listing about which the owners' pages differ.
 *
 *  A key is *disputed* if a page lacks it, or has another digest for it. A page does not tell
 *  whether its owner has missed the key or has seen it end, and only the versions tell which owner
 *  is behind. So the key's states are read and merged, as in a get. The key is left out if the
 *  merged state has nothing to show. Every release answers such reads.
 *
 *  Each owner that has sent a page must answer. The other owners are *spares*: they are read too,
 *  because one may have a newer write, but a late one is given up. Holders of hints are not read.
 *
 *  The keys are decided in their order, a few at a time. If that takes long, the page ends before
 *  the first undecided key, and the next page begins with it.
 */
#ifndef CARTWHEEL_DISPUTES_H
#define CARTWHEEL_DISPUTES_H

#include "coordinator_state.h"

/*  Notes a disputed key, which has this index in the merged page. Indexes must rise. The key is
 *  borrowed from a page, so call disputes_drop when the operation gets or loses a page. */
void disputes_add (coordinator_t *self, operation_t *operation, bytes_t key, size_t index);

/*  Returns true if there are disputes, and no new ring has taken a page away since. */
bool disputes_are_current (const operation_t *operation);

/*  Decides what it can, and sends further reads. Returns true if the page can be sent. Otherwise
 *  the operation gets a tick, and `failed` gets a bit for each place in the quorum whose owner has
 *  sent a page, and does not answer the reads. */
bool disputes_advance (coordinator_t *self, operation_t *operation, unsigned *failed);

/*  The reads of each key have an id of their own, with the operation's place in the table. Takes a
 *  read_reply for that place, and returns false if it is not awaited. */
bool disputes_take (coordinator_t *self, operation_t *operation, const message_t *message);

/*  Removes the keys that have ended from the merged page. If a key is undecided, it cuts the page
 *  before that key, and sets `next` to a view of the new end. */
void disputes_sift (const operation_t *operation, key_name_list_t *keys, bytes_t *next);

/*  Both forget the disputes, if there are any. The second is for an operation that has ended. */
void disputes_drop (coordinator_t *self, operation_t *operation);
void disputes_clear (operation_t *operation);

#endif
