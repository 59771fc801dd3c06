/*  catalogue_users.h - the records of users, their tokens and the cluster's secret. Only
 *  catalogue.h includes it, and explains the notation.
 */
/* clang-format off */
#ifndef CARTWHEEL_CATALOGUE_USERS_H
#define CARTWHEEL_CATALOGUE_USERS_H

/*  The addresses in a token, with spaces between them. They are not signed, and may be missing. */
#define TAIL_user_row(F, L, R) F (TEXT, addresses, 0, LIMIT_TOKEN_ADDRESSES_BYTES)

#define FIELDS_user_row(F, L, R) /* core/user_table.h */                         \
    F (ENUM (user_kind), kind, 0, UINT8_MAX)                                     \
    F (TEXT, key, 0, 40) /* a token's public key, in Z85 */                      \
    F (U64, user, 0, UINT64_MAX) /* the hash of the user's first key */          \
    F (TEXT, name, 0, LIMIT_USER_NAME_BYTES)                                     \
    F (ENUM (user_role), role, 0, UINT8_MAX)                                     \
    L (key_name, prefixes, LIMIT_PREFIXES_COUNT)                                 \
    F (U64, serial, 0, UINT64_MAX) /* orders a user's tokens; or a key_stage_t */ \
    F (BIN, tag, 0, 32) /* authenticates all fields above */                     \
    TAIL_user_row (F, L, R)

#define FIELDS_user_rows(F, L, R) /* gossip -> gossip: actors/gossip/users/user_sync.h */ \
    F (ENUM (user_sync_step), step, 0, UINT8_MAX)                                   \
    F (U64, asker, 0, UINT64_MAX) /* the nonce of the asking process */             \
    F (U64, digest, 0, UINT64_MAX) /* of the sender's table */                      \
    F (BOOL, saved, 0, 1) /* the sender's whole table is on its disk */             \
    F (BOOL, confirmed, 0, 1) /* the sender serves tokens */                        \
    L (user_row, rows, LIMIT_USER_ROWS_COUNT)

#define FIELDS_keyring(F, L, R) /* what the actors know of the secret */              \
    F (ENUM (key_stage), stage, 0, UINT8_MAX)                                         \
    F (TEXT, node_key, 0, 40) /* public, in Z85 */                                    \
    F (TEXT, operator_key, 0, 40) /* public, in Z85 */                                \
    F (BIN, row_key, 0, 32)                                                           \
    F (BIN, former_row_key, 0, 32) /* of the secret that this one replaces, if any */ \
    F (BIN, cursor_key, 0, 64)                                                        \
    F (BOOL, two_lines, 0, 1) /* the secret still has the line of the former one */   \
    F (U16, spare, 0, UINT16_MAX) /* security/spare */                                \
    F (BIN, curve, 0, 16) /* for the runtime alone: the address of a curve_t */     \
    F (TEXT, former_name, 0, 40) /* of what the change ends (core/secret_change.h) */ \
    F (BOOL, old_variable, 0, 1) /* $CARTWHEEL_SECRET has another secret than the one in use. */

/*  gossip -> gossip: actors/gossip/users/secret_notice.h. The row is a signed USER_STAGE. */
#define FIELDS_secret_finished(F, L, R) R (user_row, proof)

/*  The main thread sends this to each actor at the start, and to gossip after SIGHUP. Gossip sends
 *  it to the other actors of its node after each change. */
#define FIELDS_access(F, L, R)                                             \
    R (keyring, keyring)                                                   \
    F (BOOL, confirmed, 0, 1) /* while false, `tokens` is empty */         \
    F (BOOL, revoked, 0, 1) /* a token that could subscribe was removed */ \
    L (user_row, tokens, LIMIT_USER_ROWS_COUNT) /* sorted by key */

#define FIELDS_token_use(F, L, R)                     \
    F (TEXT, key, 0, 40) /* as in user_row */         \
    F (U64, used_ms, 0, UINT64_MAX) /* since 1970 */

/*  coordinator -> gossip here, gossip -> gossip: actors/gossip/users/last_use.h */
#define FIELDS_token_uses(F, L, R)                                           \
    F (U64, asks, 0, UINT64_MAX) /* the number of a question; 0: none */     \
    F (U64, answers, 0, UINT64_MAX) /* the number of the question that it answers; 0: none */ \
    L (token_use, uses, LIMIT_USER_ROWS_COUNT)

#define FIELDS_token_status(F, L, R)                                    \
    F (U64, used, 0, UINT64_MAX) /* ms since 1970, if a use is known */ \
    F (BOOL, former, 0, 1) /* `secret finish` will end the token */

#define FIELDS_user_status(F, L, R)              \
    F (TEXT, name, 0, LIMIT_USER_NAME_BYTES)     \
    F (TEXT, role, 0, LIMIT_NAME_BYTES)          \
    L (key_name, prefixes, LIMIT_PREFIXES_COUNT) \
    F (U32, tokens, 0, UINT32_MAX)               \
    L (token_status, uses, LIMIT_USER_ROWS_COUNT) /* of each token, the oldest first */

#define FIELDS_user_reply(F, L, R) /* the reply to `user` */ \
    FIELDS_HEAD (F)                                          \
    L (user_status, users, LIMIT_USER_ROWS_COUNT)            \
    L (label, pending, LIMIT_MEMBERS_COUNT) /* members that have not answered */ \
    F (BIN, object, 0, SIZE_MAX) /* of `export`: an encoded user_rows */

#define FIELDS_token_node(F, L, R) F (TEXT, endpoint, 1, LIMIT_ENDPOINT_BYTES)

#define FIELDS_user_token(F, L, R) /* messages/credentials.h */     \
    F (BIN, server, LIMIT_PUBLIC_KEY_BYTES, LIMIT_PUBLIC_KEY_BYTES) \
    F (BIN, secret, LIMIT_PUBLIC_KEY_BYTES, LIMIT_PUBLIC_KEY_BYTES) \
    L (token_node, nodes, LIMIT_TOKEN_NODES_COUNT)                  \
    F (U16, spare, 0, UINT16_MAX)                                   \
    F (U8, local, 0, LIMIT_TOKEN_NODES_COUNT)

#endif
