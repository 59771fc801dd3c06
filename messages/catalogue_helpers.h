/*  catalogue_helpers.h - the records of delegated ops and of the machine's measurements, which stay
 *  on one node. Only catalogue.h includes it, and explains the notation.
 */
/* clang-format off */
#ifndef CARTWHEEL_CATALOGUE_HELPERS_H
#define CARTWHEEL_CATALOGUE_HELPERS_H

#define FIELDS_delegated(F, L, R) /* coordinator -> a helper here: a delegated op */         \
    F (U64, request, 0, UINT64_MAX)                                                          \
    F (ENUM (op), op, 0, UINT8_MAX) /* events (monitor), backup (checkpointer) */            \
    F (U64, since, 0, UINT64_MAX) /* events: ms since 1970 */                                \
    F (U32, limit, 0, LIMIT_KEYS_COUNT)                                                      \
    F (TEXT, folder, 0, LIMIT_PATH_BYTES) /* backup */                                       \
    F (BIN, cursor, 0, LIMIT_CURSOR_BYTES) /* changes (replica) */                           \
    F (BIN, prefix, 0, LIMIT_KEY_BYTES)                                                      \
    F (U64, deadline_us, 0, UINT64_MAX)   /* the client's, on this machine's steady clock */ \
    F (BOOL, watch, 0, 1)                 /* compact, scrub: only report the progress */

#define FIELDS_CHANGED(F, L) /* a page of actors/replica/change_log.h */ \
    L (key_name, keys, LIMIT_KEYS_COUNT)                                 \
    L (hash, digests, LIMIT_KEYS_COUNT)                                  \
    F (BIN, cursor, 0, LIMIT_CURSOR_BYTES)                               \
    F (BOOL, missed, 0, 1)                                               \
    F (BOOL, more, 0, 1)

#define FIELDS_delegated_reply(F, L, R)                                                     \
    F (U64, request, 0, UINT64_MAX)                                                         \
    F (ENUM (status), status, 0, STATUS_COUNT - 1)                                          \
    F (TEXT, message, 0, LIMIT_SENTENCE_BYTES)                                              \
    F (BIN, events, 0, LIMIT_TIMELINE_BYTES) /* an encoded array */                         \
    FIELDS_CHANGED (F, L)                                                                   \
    F (U64, bytes, 0, UINT64_MAX)            /* of the backup, or of the databases */       \
    F (U64, before, 0, UINT64_MAX)           /* bytes of the databases before the compaction */ \
    F (U8, percent, 0, 100)                  /* progress of the compaction or scrub */      \
    F (U64, mended, 0, UINT64_MAX)           /* pages, by the scrub */                      \
    F (BIN, unchanged, 0, LIMIT_KEYS_COUNT)  /* as in changes_reply */                      \
    F (BOOL, compressed, 0, 1)               /* as in compact_reply, whose note is `message` */

#define FIELDS_host_stats(F, L, R)          /* monitor -> coordinator, replica: machine measurements */ \
    F (U64, rss, 0, UINT64_MAX)       /* bytes */                                                  \
    F (U64, disk, 0, UINT64_MAX)      /* bytes that the data folder takes */                       \
    F (U64, disk_free, 0, UINT64_MAX) /* bytes left on its file system */                          \
    F (U64, aside, 0, UINT64_MAX)     /* bytes of the data folder that were moved aside */       \
    F (U64, cpu_us, 0, UINT64_MAX)    /* that the process has used */                              \
    F (U32, cpu_percent, 0, UINT32_MAX) /* of one processor, since the last measurement */ \
    F (U8, advised_shards, 0, LIMIT_SHARDS_COUNT) /* 0: more shards would not help */ \
    F (U64, asides, 0, UINT64_MAX) /* the number of stores in `aside` */

#define FIELDS_shard_report(F, L, R) /* gossip -> monitor: for the supervisor of shards */ \
    /* It is in a cluster; only then do `state`, `shards` and `layout` hold. */           \
    F (BOOL, member, 0, 1)                                                                \
    F (ENUM (member_state), state, 0, UINT8_MAX)                                          \
    F (U64, shards, 0, UINT64_MAX) /* a bit for each further shard that is a member */    \
    F (U64, layout, 0, UINT64_MAX) /* a hash of the slots that the node's shards own */   \
    F (BOOL, data, 0, 1)           /* it may hold a record */

#define FIELDS_READS(F) /* of the replica's cache and disk: in store_stats_reply, and in `stats` */ \
    F (U64, cache_hits, 0, UINT64_MAX)   /* as in store_cache_t */                                 \
    F (U64, cache_misses, 0, UINT64_MAX)                                                           \
    F (U64, cache_size, 0, UINT64_MAX)                                                             \
    F (U64, cache_used, 0, UINT64_MAX)                                                             \
    F (U64, disk_waits, 0, UINT64_MAX)   /* messages that have waited for a page (parking.h) */    \
    F (U64, disk_waiting, 0, UINT64_MAX) /* that wait now */                                       \
    F (U64, disk_stalls, 0, UINT64_MAX)  /* steps that have waited themselves */                   \
    F (U64, disk_p50, 0, UINT64_MAX)     /* us, of the waits that ended in the last interval */    \
    F (U64, disk_p99, 0, UINT64_MAX)                                                               \
    F (U64, disk_p999, 0, UINT64_MAX)

#endif
