/*  catalogue_local.h - the messages between the roles of one node. Only catalogue.h includes it,
 *  and explains the notation.
 */
/* clang-format off */
#ifndef CARTWHEEL_CATALOGUE_LOCAL_H
#define CARTWHEEL_CATALOGUE_LOCAL_H

/*  Coordinator -> handoff, antientropy, gossip here, each second: limits of background work. */
#define FIELDS_allowance(F, L, R)                                                  \
    F (U32, slices, 1, LIMIT_SLICES_COUNT)                                         \
    F (BOOL, hints_paused, 0, 1)                                                   \
    F (BOOL, anti_entropy_paused, 0, 1)                                            \
    F (BOOL, yields, 0, 1) /* Anti-entropy only waits for hints, so purges go on. */ \
    F (BOOL, transfers_paused, 0, 1)                                               \
    F (U8, withheld, 0, UINT8_MAX) /* slices that the clients of this node need */ \
    F (U64, rate, 0, LIMIT_RATE_BYTES) /* a second: the floor for transfers and hints */ \
    F (U64, unsent, 0, UINT64_MAX) /* writes that a remote slot may miss (reports/lag.h) */   \
    F (BOOL, backlog, 0, 1) /* this node has REFUSES_COMPARISONS */ \
    F (U32, hint_slices, 0, LIMIT_SLICES_COUNT) /* for the pace of hints; 0: no limit */ \
    F (U64, writes, 0, UINT64_MAX) /* of clients, at the replica here in the last second */

/* Coordinator -> replica here: apply this mint to its `found` alone. A mint_reply has the result,
 * which the coordinator proposes. Nothing is stored, unless `accept_until_us` is set. */
#define FIELDS_dry_mint(F, L, R) \
    R (mint, mint)               \
    F (U64, ballot_us, 0, UINT64_MAX) \
    F (U64, hlc, 0, UINT64_MAX) /* of the new versions (core/key/backdating.h) */ \
    /* Before then, the replica also accepts the result. */ \
    F (U64, accept_until_us, 0, UINT64_MAX) \
    F (U64, ballot_id, 0, UINT64_MAX)       /* With `ballot_us`, the ballot of that acceptance. */ \
    F (U64, write_id, 0, UINT64_MAX)        /* for the revision, which each result gets */ \
    F (U64, accepted_us, 0, UINT64_MAX) /* It accepts only if it has `found` from this ballot. */ \
    F (U64, accepted_id, 0, UINT64_MAX)

/* Replica -> coordinator here: an open proposal keeps this key from its purge. It has no reply. */
#define FIELDS_decide(F, L, R) F (BIN, key, 1, LIMIT_KEY_BYTES)

#define FIELDS_hint_id(F, L, R) /* a hint, and which state of it */ \
    F (U32, partition, 0, LIMIT_PARTITIONS_COUNT - 1)               \
    F (U8, slot, 0, LIMIT_N - 1)                                    \
    F (BIN, key, 1, LIMIT_KEY_BYTES)                                \
    F (U64, hash, 0, UINT64_MAX) /* of the state */

#define FIELDS_hint(F, L, R) \
    R (hint_id, id)          \
    F (BIN, state, 0, LIMIT_STATE_BYTES)

/*  Handoff -> replica here: the hints of the first slot that has any, from a position on. */
#define FIELDS_hint_page(F, L, R)                                                      \
    F (U64, request, 0, UINT64_MAX)                                                    \
    F (U32, partition, 0, LIMIT_PARTITIONS_COUNT - 1)                                  \
    F (U8, slot, 0, LIMIT_N - 1)                                                       \
    F (BIN, after, 0, LIMIT_KEY_BYTES) /* a key of that slot; empty: from its start */ \
    F (U32, limit, 1, LIMIT_HINTS_COUNT)

#define FIELDS_hint_page_reply(F, L, R)                                                 \
    F (U64, request, 0, UINT64_MAX)                                                     \
    L (hint, hints, LIMIT_HINTS_COUNT) /* of one slot, by (hash, key); none: the end */ \
    F (U64, left, 0, UINT64_MAX)       /* hints that this node holds, in all */

/*  Handoff -> replica here: delete these delivered hints, if their hashes still match. */
#define FIELDS_hint_drop(F, L, R) \
    L (hint_id, hints, LIMIT_HINTS_COUNT)

#define FIELDS_store_stats(F, L, R) /* coordinator -> replica here: asks for its counts */ \
    F (U64, request, 0, UINT64_MAX)                                                        \
    F (BOOL, turn, 0, 1) /* a monitor/interval has ended */

#define FIELDS_store_stats_reply(F, L, R)                                                       \
    F (U64, request, 0, UINT64_MAX)                                                             \
    F (U64, keys, 0, UINT64_MAX)                                                                \
    F (U64, tombstones, 0, UINT64_MAX)                                                          \
    F (U64, hints, 0, UINT64_MAX)                                                               \
    F (U64, hint_oldest, 0, UINT64_MAX) /* s */                                                 \
    F (BOOL, read_only, 0, 1)                                                                   \
    F (U64, hints_stored, 0, UINT64_MAX)    /* since the process started */                     \
    F (U64, hints_delivered, 0, UINT64_MAX) /* since the process started */                     \
    F (U64, mark, 0, UINT64_MAX)            /* store_watermark now: on disk for certain */      \
    F (U64, bytes, 0, UINT64_MAX)           /* of the records, about */                         \
    F (U64, served, 0, UINT64_MAX)          /* requests for clients, since the start */         \
    F (BOOL, hints_full, 0, 1)              /* limits/hints is reached */                       \
    F (U64, hints_refused, 0, UINT64_MAX)   /* writes refused at that limit, since the start */ \
    F (U64, expiring, 0, UINT64_MAX)        /* keys with a value that has a ttl */              \
    F (U64, expired, 0, UINT64_MAX)         /* values that were removed after their end */      \
    F (U64, background, 0, UINT64_MAX)      /* requests that move or delete data, so far */     \
    F (U64, expiry_waits, 0, UINT64_MAX)    /* ended values stay while this node is away */     \
    FIELDS_READS (F)                                                                            \
    /* For each block of slots: ms since it had no hint; 0: it has none. */ \
    F (U64, hinted_0, 0, UINT64_MAX) \
    F (U64, hinted_1, 0, UINT64_MAX) \
    F (U64, hinted_2, 0, UINT64_MAX) \
    F (U64, hints_sole, 0, UINT64_MAX) /* hints_t.sole */ \
    F (U64, unflushed, 0, UINT64_MAX) /* the first commit whose flush is awaited; 0: none */ \
    F (U64, near_limit, 0, UINT64_MAX)      /* writes that key_limits_warn has counted */       \
    F (U64, scrubbed, 0, UINT64_MAX)        /* store_scrubbed */                                \
    F (U64, purged_promise_us, 0, UINT64_MAX) /* acceptor_note_purged */                        \
    F (BOOL, counting, 0, 1)                /* the census has yet to cover all records */       \
    F (U8, counted, 0, 100)                 /* the progress of the census, in percent */        \
    F (U64, room, 0, UINT64_MAX) /* bytes free for copies of slots; 0: unknown, or none */      \
    F (BOOL, disk_low, 0, 1)     /* The disk has no room for such copies. */                    \
    /* s (replica/purge/overdue.h); if 0, so are cause and member */                            \
    F (U64, purge_overdue, 0, UINT64_MAX)                                                       \
    F (ENUM (purge_cause), purge_cause, 0, UINT8_MAX)                                           \
    F (U64, purge_member, 0, UINT64_MAX)  /* that the cause names; 0: none */                   \
    F (U64, disk_lasts, 0, UINT64_MAX)    /* s until the disk is full; 0: unknown, or far away */ \
    F (U64, writes, 0, UINT64_MAX)        /* those of `served` that store a state */ \
    F (U64, known_resends, 0, UINT64_MAX) /* replica/recent_writes.h */ \
    F (U64, resend_window, 0, UINT64_MAX) /* s: the age of the oldest write that it remembers */ \
    F (BOOL, compressed, 0, 1)            /* The store may have compressed records. */ \
    F (U64, compressed_file, 0, UINT64_MAX) /* bytes of data.db while it compresses; otherwise 0 */

#define FIELDS_load_rows(F, L, R) /* gossip -> replica here: asks for the stored rows */ \
    F (U64, request, 0, UINT64_MAX)

#define FIELDS_load_rows_reply(F, L, R)      \
    R (identity, identity)                   \
    L (member, members, LIMIT_MEMBERS_COUNT) \
    L (slot, slots, LIMIT_SLOTS_COUNT)       \
    F (U64, mark, 0, UINT64_MAX) /* store_watermark, as it was when the store was opened */ \
    F (BOOL, orphaned, 0, 1)     /* the store has records or hints, and no cluster */ \
    F (BOOL, outdated, 0, 1)     /* of a folder that was moved aside: it was an older copy */ \
    L (user_row, users, LIMIT_STORED_USER_ROWS_COUNT) \
    F (BIN, marks, 0, 16 * LIMIT_MEMBERS_COUNT) /* the row STORE_MARKS_KEY */

#define FIELDS_persist_rows(F, L, R) /* gossip -> replica here: persist these rows, then answer */ \
    F (U64, request, 0, UINT64_MAX)                                                                \
    F (BOOL, dissolve, 0, 1) /* instead: forget the cluster, if this node holds no record */       \
    R (identity, identity)                                                                         \
    L (member, members, LIMIT_MEMBERS_COUNT)                                                       \
    L (slot, slots, LIMIT_SLOTS_COUNT)                                                             \
    L (slot, empty_moves, LIMIT_SLOTS_COUNT) /* own slots to give away if they are empty */ \
    L (user_row, users, LIMIT_STORED_USER_ROWS_COUNT)

#define FIELDS_persist_rows_reply(F, L, R) \
    F (U64, request, 0, UINT64_MAX)        \
    F (BOOL, dissolved, 0, 1)              \
    L (slot, empty_moves, LIMIT_SLOTS_COUNT) /* those that were given */

#define FIELDS_snapshot(F, L, R) /* gossip -> the actors here: the current ring */   \
    R (identity, identity)                                                           \
    F (U64, version, 0, UINT64_MAX)                                                  \
    F (U64, sequence, 0, UINT64_MAX) /* of this process's snapshots */               \
    F (BOOL, settled, 0, 1) /* no slot is vacant or on its way that could be held */ \
    L (member, members, LIMIT_MEMBERS_COUNT)                                         \
    L (slot, slots, LIMIT_SLOTS_COUNT)                                               \
    F (BOOL, heard, 0, 1) /* each member has shown this process its whole table */ \
    F (BOOL, heard_near, 0, 1) /* with regions: each of this node's region has */ \
    F (BOOL, unconfirmed, 0, 1) /* no member has checked whether the folder is an older copy */

#define FIELDS_snapshot_ack(F, L, R) /* an actor -> gossip here: acknowledges a snapshot */ \
    F (U64, sequence, 0, UINT64_MAX)

#define TAIL_peer_status(F, L, R)                               \
    F (U32, release, 0, UINT32_MAX) /* of its last probe */     \
    F (U64, rtt_us, 0, UINT64_MAX)  /* of our probes; 0: none */ \
    FIELDS_MISSED (F) \
    F (U64, mark, 0, UINT64_MAX) /* the highest store_watermark from the process of `stamp` */ \
    F (U64, awaited, 0, UINT64_MAX) /* a ring_range_bit wherever this node awaits its hints */ \
    F (U64, heard_us, 0, UINT64_MAX) /* when its last frame came to gossip here; 0: not known */ \
    FIELDS_SAMPLES (F) \
    F (BOOL, empty_folder, 0, 1) /* as in member_status */ \
    F (BOOL, last_copy, 0, 1) /* as in member_status */ \
    F (BOOL, too_many_down, 0, 1) /* as in member_status */ \
    F (BOOL, found_down, 0, 1) /* It is not reachable, and has had its time to answer. */
#define FIELDS_peer_status(F, L, R)       /* a peer, as gossip here sees it now */             \
    F (U64, node, 0, UINT64_MAX)                                                               \
    F (BOOL, reachable, 0, 1)                                                                  \
    R (stamp, stamp) /* its newest; nonce 0: none from its current process */                  \
    F (U8, refuses, 0, UINT8_MAX) /* as it said in its last probe */                           \
    F (U64, capabilities, 0, UINT64_MAX) /* as it said in its last probe */                    \
    F (U64, wall_ms, 0, UINT64_MAX) /* its wall clock now, by its last probe; 0: not known */  \
    F (U64, stamp_us, 0, UINT64_MAX) /* when the stamp was made, by our clock; 0: just now */  \
    TAIL_peer_status (F, L, R)

#define FIELDS_peers(F, L, R) /* gossip -> the actors here: each second, and on change */ \
    L (peer_status, peers, LIMIT_MEMBERS_COUNT)                                           \
    F (U8, withheld, 0, UINT8_MAX) /* the most slices that a peer has lately withheld */ \
    F (U64, at_us, 0, UINT64_MAX) /* the time to which each peer's `wall_ms` refers */       \
    F (U64, purged_promise_us, 0, LIMIT_PROMISE_US) /* the highest that a member has told */ \
    F (U64, cutoff_ms, 0, UINT64_MAX) /* gossip/removal_drain.h; 0: none */ \
    F (BOOL, returning, 0, 1) /* A member has said so since the last `peers`. */ \
    FIELDS_SAMPLES (F) /* this node's own */

#define FIELDS_suspect(F, L, R) /* coordinator -> gossip here: this peer does not answer */ \
    F (U64, node, 0, UINT64_MAX)

#define FIELDS_use_capabilities(F, L, R) /* replica -> gossip here: a purge needs these */     \
    F (U32, capabilities, 0, UINT32_MAX)

#define FIELDS_public_key(F, L, R) F (TEXT, key, 40, 40) /* a public key, in Z85 */

/*  Main -> gossip, coordinator here: the accepted certificates, sorted by key. */
#define FIELDS_allowed_keys(F, L, R)                  \
    L (public_key, nodes, LIMIT_ALLOWED_KEYS_COUNT)   \
    L (public_key, clients, LIMIT_ALLOWED_KEYS_COUNT) \
    L (public_key, operators, LIMIT_ALLOWED_KEYS_COUNT)

#define FIELDS_sync(F, L, R) /* replica -> syncer: flush the log up to here, and beyond */ \
    F (U64, sequence, 0, UINT64_MAX)                                                       \
    F (BOOL, later, 0, 1) /* within sync_ms: no reply waits for it */

#define FIELDS_synced(F, L, R) /* syncer -> replica: all commits up to here are on disk */ \
    F (U64, sequence, 0, UINT64_MAX)                                                       \
    F (U64, written, 0, UINT64_MAX) /* store_written at the start of the flush */          \
    F (U64, took_us, 0, UINT64_MAX)

#define FIELDS_publish(F, L, R) /* any role -> monitor: an event to publish */ \
    F (TEXT, topic, 1, LIMIT_NAME_BYTES)                                       \
    F (BIN, event, 0, LIMIT_EVENT_BYTES) /* a MessagePack map */

#endif
