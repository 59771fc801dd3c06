/*  metadata_store.h - the rows of ring and membership in this node's store, for gossip.
 *
 *  Only the replica uses the store. Gossip sends `load_rows` to read all rows, and `persist_rows`
 *  to write some. A row replaces the one of the same slot or member. The answer to `persist_rows`
 *  leaves when the rows are on disk.
 */
#ifndef CARTWHEEL_METADATA_STORE_H
#define CARTWHEEL_METADATA_STORE_H

#include "core/ring.h"
#include "messages/message.h"
#include "store/store.h"

/*  Fills a load_rows_reply, which owns its content. Returns STORE_OK, STORE_FAILED,
 *  METADATA_STORE_DAMAGED for a row that cannot be decoded, or METADATA_STORE_FORMER for the rows
 *  of version 0.2. */
enum { METADATA_STORE_DAMAGED = 2, METADATA_STORE_FORMER = 3 };
int metadata_store_load (store_t *store, load_rows_reply_t *reply);

/*  The first sets `empty` if the store has neither records nor hints. The second sets `orphaned` in
 *  a reply that was loaded. They return STORE_OK or STORE_FAILED. */
int metadata_store_is_empty (store_t *store, bool *empty);
int metadata_store_find_orphans (store_t *store, load_rows_reply_t *reply);

/*  Loads only the rows of users. The caller owns them, even after an error. */
int metadata_store_users (store_t *store, user_row_list_t *users);

/*  Read and write the row of acceptor_note_purged, which is 0 if it is absent or malformed. They
 *  return STORE_OK or STORE_FAILED. */
int metadata_store_load_promise (store_t *store, uint64_t *promise_us);
int metadata_store_save_promise (store_t *store, uint64_t promise_us);

/*  Read and write the row STORE_MARKS_KEY. The caller owns `watermarks`, which is empty without
 *  that row. They return STORE_OK or STORE_FAILED. */
int metadata_store_load_watermarks (store_t *store, bytes_t *watermarks);
int metadata_store_save_watermarks (store_t *store, const ring_t *ring);

/*  Writes the rows in the open batch. Asks for a checkpoint if a member is new to the store. */
int metadata_store_persist (store_t *store, const persist_rows_t *rows);

/*  The cluster in the store's identity; 0: none. Returns STORE_OK, STORE_FAILED, or as
 *  metadata_store_load. */
int metadata_store_cluster (store_t *store, uint64_t *cluster);

/*  For a store that was salvaged, before its node starts. Records may be missing, so the node's
 *  slots get the phase REBUILD. Its own row forgets the last process: that one has reported the
 *  store_watermark of the old store, and the new one would seem an older copy. The rows are in the
 *  open batch. Returns as metadata_store_load. */
int metadata_store_salvaged (store_t *store);

/*  Deletes the identity and all rows but those of users, in the open batch. */
int metadata_store_dissolve (store_t *store);

#endif
