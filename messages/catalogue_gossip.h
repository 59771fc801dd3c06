/*  catalogue_gossip.h - the rows of members and slots, and the messages that spread them. Only
 *  catalogue.h includes it, and explains the notation.
 */
/* clang-format off */
#ifndef CARTWHEEL_CATALOGUE_GOSSIP_H
#define CARTWHEEL_CATALOGUE_GOSSIP_H

/* ---- ring and membership (core/ring.h) ---- */

#define FIELDS_node_id(F, L, R) F (U64, node, 0, UINT64_MAX)

/*  A member's removal, and its witnesses (actors/gossip/removal_conflicts.h). */
#define FIELDS_exclusion(F, L, R)                                                                \
    F (U64, time, 0, UINT64_MAX)         /* Lamport time; with the author, the exclusion's id */ \
    F (U64, author, 0, UINT64_MAX)       /* the node that wrote it; 0: unknown */                \
    F (U64, after_time, 0, UINT64_MAX)   /* the author's newest known exclusion; 0: none */      \
    F (U64, after_author, 0, UINT64_MAX) /* the author of the exclusion at `after_time` */       \
    L (node_id, side, LIMIT_SIDE_COUNT)  /* members that the author reached, as many as fit */

#define TAIL_factor(F, L, R) F (BOOL, decides, 0, 1) /* an operator has chosen it (core/voters.h) */
#define FIELDS_factor(F, L, R) /* the replicas of a region */ \
    F (U32, region, 0, UINT32_MAX) /* region_id */            \
    F (U8, n, 1, LIMIT_REPLICAS)                              \
    TAIL_factor (F, L, R)

#define TAIL_member(F, L, R)                                                               \
    /* The newest `replicas` that it knows (core/replication.h), and its Lamport time. */ \
    F (U64, replicas_time, 0, UINT64_MAX)                                                  \
    L (factor, replicas, LIMIT_REGIONS)                                                    \
    F (TEXT, region, 0, LIMIT_NAME_BYTES) /* empty: the default one (core/region.h) */     \
    /* The rest is for core/machines.h. Rows in folders of 0.8.0 lack it. */                \
    F (TEXT, machine, 0, LIMIT_NAME_BYTES)  /* node/machine; empty: the host of `peer` */  \
    F (U64, spread_time, 0, UINT64_MAX)     /* Lamport time; 0: it knows of none */        \
    F (TEXT, shard_of, 0, LIMIT_NAME_BYTES) /* the node's name; empty in its first shard */ \
    F (U8, shard, 0, UINT8_MAX)             /* its number in that node, from 0 */
#define FIELDS_member(F, L, R)                                                                 \
    F (U64, node, 0, UINT64_MAX) /* random, drawn with the data folder */                      \
    F (TEXT, name, 1, LIMIT_NAME_BYTES)                                                        \
    F (TEXT, client, 0, LIMIT_ENDPOINT_BYTES) /* endpoints that others connect to */           \
    F (TEXT, peer, 0, LIMIT_ENDPOINT_BYTES)                                                    \
    F (TEXT, gossip, 0, LIMIT_ENDPOINT_BYTES)                                                  \
    F (TEXT, zone, 0, LIMIT_NAME_BYTES)                                                        \
    F (F64, weight, 0, 0)                                                                      \
    F (ENUM (member_state), state, 0, UINT8_MAX)                                               \
    F (U64, version, 0, UINT64_MAX) /* rises with each change of this row */                   \
    F (U64, joined, 0, UINT64_MAX)  /* Lamport time of its joining: orders the claim's fold */ \
    F (U64, left, 0, UINT64_MAX)    /* of its leaving; 0: it has not */                        \
    F (BIN, public_key, 0, LIMIT_PUBLIC_KEY_BYTES) /* CURVE; empty: none */                    \
    F (BOOL, reachable, 0, 1)       /* as this node sees it; never stored */                   \
    F (U64, boots, 0, UINT64_MAX)   /* how often its folder was opened */                      \
    F (U64, nonce, 0, UINT64_MAX)   /* of the process that opened it last; 0: unknown */       \
    L (exclusion, exclusions, LIMIT_EXCLUSIONS_COUNT) /* its removals, in order */             \
    /* Members that left by then are forgotten (actors/gossip/horizon.h); 0: unknown. */       \
    F (U64, forgets, 0, UINT64_MAX)                                                            \
    /* The capabilities that the process of `nonce` knows (actors/gossip/upgrade.h); 0: not    \
     * said. */                                                                                \
    F (U32, capabilities, 0, UINT32_MAX) \
    TAIL_member (F, L, R)

#define TAIL_slot(F, L, R) \
    F (U16, stage, 0, UINT16_MAX) /* modulo STAGE_COUNT, a slot_stage_t */ \
    F (U32, region, 0, UINT32_MAX) /* region_id of its owners */ \
    F (BOOL, copied, 0, 1) /* its data is from a backup, and has yet to merge (core/ring.h) */ \
    F (U32, term, 0, INT32_MAX) /* With the three voters, it is a voters_t (core/voters.h). */ \
    F (U32, voter_0, 0, UINT32_MAX) \
    F (U32, voter_1, 0, UINT32_MAX) \
    F (U32, voter_2, 0, UINT32_MAX)
#define FIELDS_slot(F, L, R)                                                          \
    F (U32, partition, 0, LIMIT_PARTITIONS_COUNT - 1)                                 \
    F (U8, slot, 0, LIMIT_N - 1)                                                      \
    F (U64, version, 0, UINT64_MAX)                                                   \
    F (U32, force, 0, UINT32_MAX)   /* how often it was assigned without its owner */ \
    F (U64, owner, 0, UINT64_MAX)   /* node; 0: vacant */                             \
    F (U64, pending, 0, UINT64_MAX) /* node that it moves to; 0: none */              \
    F (ENUM (slot_phase), phase, 0, UINT8_MAX)         \
    TAIL_slot (F, L, R)

#define TAIL_identity(F, L, R) \
    F (U32, used, 0, UINT32_MAX) /* core/capabilities.h */ \
    F (U8, first_n, 0, LIMIT_N) /* the founder's n; 0: it is `n` */ \
    F (U32, first_region, 0, UINT32_MAX) /* region_id of the founder */ \
    F (TEXT, region, 0, LIMIT_NAME_BYTES) /* of this node */ \
    F (U64, unconfirmed, 0, UINT64_MAX) /* the first of the `boots` that no member knows of */ \
    F (U64, unconfirmed_ms, 0, UINT64_MAX) /* when that process started; 0: not said */ \
    F (U32, brand, 0, UINT32_MAX) /* of the actors since then (replica/write/minter.h); 0: none */ \
    F (ENUM (one_copy), one_copy, 0, UINT8_MAX)
#define FIELDS_identity(F, L, R) /* a cluster's constants, and this node's identity */ \
    F (U64, cluster, 0, UINT64_MAX) /* random, drawn by the founder; 0: none yet */    \
    F (TEXT, cluster_name, 0, LIMIT_NAME_BYTES)                                        \
    F (U64, node, 0, UINT64_MAX) /* 0: none yet */                                     \
    F (TEXT, node_name, 0, LIMIT_NAME_BYTES)                                           \
    F (U32, partitions, 0, LIMIT_PARTITIONS_COUNT)                                     \
    F (U8, n, 0, LIMIT_N) /* slots of a partition, with the closed ones; only rises */ \
    F (ENUM (policy), policy, 0, UINT8_MAX)                                            \
    F (U64, boots, 0, UINT64_MAX) /* how often this folder was opened */               \
    F (BOOL, adopted, 0, 1) /* the empty folder took the id of a wiped member */       \
    TAIL_identity (F, L, R)

#define FIELDS_hash(F, L, R) F (U64, hash, 0, UINT64_MAX)
#define FIELDS_slot_version(F, L, R) F (U64, version, 0, UINT64_MAX) /* of a slot's record */

/* ---- gossip between nodes ---- */

#define FIELDS_overlap_side(F, L, R) /* a node and its cluster */ \
    F (U64, cluster, 0, UINT64_MAX)                               \
    F (TEXT, name, 0, LIMIT_NAME_BYTES)                           \
    F (TEXT, gossip, 0, LIMIT_ENDPOINT_BYTES)

/*  Two clusters of one name claim one address (actors/gossip/join/second_cluster.h). */
#define FIELDS_overlap(F, L, R) \
    R (overlap_side, prober)    \
    R (overlap_side, occupant)  \
    F (U32, age_ms, 0, UINT32_MAX) /* of the last evidence */

#define TAIL_hello(F, L, R)                                                               \
    F (U64, purged_promise_us, 0, LIMIT_PROMISE_US) /* actors/replica/write/acceptor.h */ \
    L (overlap, overlaps, 1)
#define FIELDS_hello(F, L, R) /* the sender, its endpoint, and settings that must agree */        \
    F (U32, protocol, 0, UINT32_MAX)                                                              \
    F (U64, capabilities, 0, UINT64_MAX)     /* core/capabilities.h */                            \
    F (U64, cluster, 0, UINT64_MAX)          /* 0: in none yet */                                 \
    F (TEXT, cluster_name, 0, LIMIT_NAME_BYTES)                                                   \
    F (U64, node, 0, UINT64_MAX)                                                                  \
    F (TEXT, name, 0, LIMIT_NAME_BYTES)                                                           \
    F (TEXT, gossip, 0, LIMIT_ENDPOINT_BYTES)                                                     \
    F (U64, boots, 0, UINT64_MAX)                                                                 \
    F (U32, partitions, 0, LIMIT_PARTITIONS_COUNT)                                                \
    F (U8, n, 0, LIMIT_N)                                                                         \
    F (ENUM (policy), policy, 0, UINT8_MAX)                                                       \
    F (BIN, public_key, 0, LIMIT_PUBLIC_KEY_BYTES)                                                \
    F (BOOL, founding, 0, 1)                 /* about to found a cluster */                       \
    F (BOOL, data, 0, 1)                     /* as far as it knows, its cluster holds a record */ \
    F (U64, uptime_ms, 0, UINT64_MAX)        /* of its process */                                 \
    /* The outlook is 0 if it is unknown. */                                                      \
    F (ENUM (outlook), outlook, 0, UINT8_MAX)                                                     \
    TAIL_hello (F, L, R)

#define TAIL_greet(F, L, R) F (BOOL, polls, 0, 1) /* the answer must repeat `seed` */
#define FIELDS_greet(F, L, R) /* is there a cluster? answered with a greeting, or a refusal */ \
    R (hello, hello)                                                                           \
    F (U8, seed, 0, UINT8_MAX) /* which of the sender's seeds it was sent to, from 1; 0: none */ \
    TAIL_greet (F, L, R)

#define TAIL_greeting(F, L, R)                                            \
    /* To a shard of the same node: a member that can confirm it. */      \
    F (TEXT, via, 0, LIMIT_ENDPOINT_BYTES)                                \
    F (U8, seed, 0, UINT8_MAX) /* that of a `greet` which polls; or 0 */ \
    F (BOOL, slotless, 0, 1) /* From its first shard: the cluster knows of no slot of it. */
#define FIELDS_greeting(F, L, R)                                                         \
    R (hello, hello)                                                                     \
    L (member, you, 1)           /* the receiver's row, if the sender has one */         \
    F (U64, mark, 0, UINT64_MAX) /* the highest seen from that row's process; 0: none */ \
    L (member, excluded, LIMIT_EXCLUDED_COUNT) /* to a member: the latest removed members */ \
    TAIL_greeting (F, L, R)

#define TAIL_refusal(F, L, R)                                        \
    F (U64, nonce, 0, UINT64_MAX) /* of the refused process; or 0 */ \
    F (U8, seed, 0, UINT8_MAX)    /* as in greeting */
#define FIELDS_refusal(F, L, R)                                           \
    R (hello, hello)                                                      \
    F (TEXT, message, 0, LIMIT_SENTENCE_BYTES)                            \
    F (BOOL, final, 0, 1) /* a retry cannot help: the node should stop */ \
    TAIL_refusal (F, L, R)

#define FIELDS_ask_join(F, L, R) /* answered with welcome or refusal */ \
    R (hello, hello)                                                    \
    R (member, member)

/*  If the receiver takes a member's place, `last_copies` counts the partitions in which that
 *  member may have a write's last copy (actors/gossip/last_copy.h). */
#define TAIL_welcome(F, L, R)                       \
    F (U32, last_copies, 0, LIMIT_PARTITIONS_COUNT) \
    F (U64, asker, 0, UINT64_MAX) /* the id under which the receiver has asked; or 0 */ \
    F (TEXT, down_nodes, 0, LIMIT_NAME_BYTES) /* as in quorum_rule_too_many_down; or empty */
#define FIELDS_welcome(F, L, R)                                                 \
    R (hello, hello)                                                            \
    R (identity, identity) /* the cluster's; `node` is the receiver's new id */ \
    L (member, members, LIMIT_MEMBERS_COUNT)                                    \
    TAIL_welcome (F, L, R)

#define FIELDS_confirm_down(F, L, R) /* asks whether a member to be removed is reachable */ \
    F (U64, node, 0, UINT64_MAX)                                                            \
    F (U64, series, 0, UINT64_MAX) /* the answer repeats it; 0: unknown */

#define FIELDS_confirm_down_reply(F, L, R)                            \
    F (U64, node, 0, UINT64_MAX)                                      \
    F (BOOL, reachable, 0, 1)                                         \
    /* 1 + the age of the last probe that it answered; 0: unknown. */ \
    F (U32, answered_ms, 0, UINT32_MAX)                               \
    F (U64, series, 0, UINT64_MAX)      /* 0: unknown */              \
    F (U32, lost, 0, UINT32_MAX) /* partitions that would be lost with it */

#define FIELDS_row_id(F, L, R)      \
    F (U64, node, 0, UINT64_MAX)    \
    F (U64, version, 0, UINT64_MAX) \
    F (U64, exclusions, 0, UINT64_MAX) /* a hash of the member's exclusions; 0: it has none */

/*  A summary of the sender's rows; the receiver sends newer rows, and its own digest unless
 *  `answer`. */
#define FIELDS_digest(F, L, R)                                                                 \
    R (hello, hello)                                                                           \
    F (BOOL, answer, 0, 1)                                                                     \
    L (row_id, members, LIMIT_MEMBERS_COUNT)                                                   \
    /* Each of the slot rows of an equal share of the partitions. */                           \
    L (hash, groups, LIMIT_GROUPS_COUNT)                                                       \
    /* The sender has not seen the receiver's whole table yet, so the receiver must answer. */ \
    F (BOOL, unheard, 0, 1)                                                                    \
    F (BOOL, excludes, 0, 1) /* the sender knows of exclusions */

#define FIELDS_rows(F, L, R) /* newer rows; of a partition all or none */ \
    L (member, members, LIMIT_MEMBERS_COUNT)                              \
    L (slot, slots, LIMIT_SLOTS_COUNT)

#define FIELDS_no_cluster(F, L, R) /* gossip -> coordinator here: this node is in no cluster */ \
    F (BOOL, enters, 0, 1) /* it may be in one soon */ \
    F (TEXT, obstacle, 0, LIMIT_SENTENCE_BYTES) /* as in status_reply */

/*  transport -> gossip here: a founder's greeting to this seed has found a connection. */
#define FIELDS_seed_connected(F, L, R) F (U8, seed, 0, UINT8_MAX) /* as in greet */

/*  gossip -> coordinator here, each second while it holds: `second_cluster` of status_reply. */
#define FIELDS_overlap_report(F, L, R) F (TEXT, text, 0, LIMIT_SENTENCE_BYTES)

#define FIELDS_admin(F, L, R) /* coordinator -> gossip here: an operator's request */ \
    F (U64, request, 0, UINT64_MAX)                                                   \
    F (ENUM (op), op, 0, UINT8_MAX) /* join, leave, remove, replicas, spread */       \
    F (TEXT, seed, 0, LIMIT_ENDPOINT_BYTES)                                           \
    F (TEXT, node, 0, LIMIT_NAME_BYTES)                                               \
    F (U32, patience_ms, 0, UINT32_MAX) /* how long the operator waits; 0: unknown */ \
    F (BOOL, merge, 0, 1) /* join: even from a cluster that holds data */             \
    F (BOOL, replicated, 0, 1) /* remove: only if the member holds no sole copy */ \
    F (U8, n, 0, LIMIT_REPLICAS) /* replicas: of each region that has some */         \
    L (region_replicas, regions, LIMIT_REGIONS) /* replicas: by region, in place of `n` */ \
    F (TEXT, deciding, 0, LIMIT_NAME_BYTES) /* replicas: as in the request */ \
    F (BOOL, cancel, 0, 1) /* leave: the node is to stay after all */ \
    F (BIN, frame, 0, SIZE_MAX) /* user, secret: the client's request */

#define FIELDS_admin_reply(F, L, R)     \
    F (U64, request, 0, UINT64_MAX)     \
    F (ENUM (status), status, 0, STATUS_COUNT - 1) \
    F (TEXT, message, 0, LIMIT_SENTENCE_BYTES) \
    F (BIN, users, 0, SIZE_MAX) /* an encoded user_reply, or empty */ \
    F (ENUM (reason), reason, 0, REASON_COUNT - 1)

#endif
