/*  user_table.h - the tokens of users, and their removals: a two-phase set (Shapiro 2011).
 *
 *  Rows never change. A merge is their union, without the tokens that a removal names. So the order
 *  of merges does not matter, and none undoes a removal. A removal names one token, or a user's id.
 *  A node that has missed the removal of an id may issue a token for it. The removal ends that too.
 *
 *  Each row has a tag under a key of the cluster's secret. So nobody can plant a row while gossip
 *  is still open, and rows are void under another secret. A removal with a `serial` was carried
 *  over from the secret before.
 *
 *  A *placeholder* keeps the name and rights of a user whose tokens a change of the secret ends. It
 *  is a token whose `key` is too short to be one.
 */
#ifndef CARTWHEEL_USER_TABLE_H
#define CARTWHEEL_USER_TABLE_H

#include "messages/codec.h"

/*  The numbers of these three enums are stored. */
typedef enum user_kind : uint8_t {
    USER_TOKEN,
    USER_REMOVAL, /* of the token `key`; if that is empty, of all tokens of `user` */
    USER_STAGE,   /* this node's key_stage_t (secret_change_row); on its disk, and in no table */
    USER_USE      /* the last use of the token `key`, in `serial`; only on disk, and not signed */
} user_kind_t;
typedef enum user_role : uint8_t {
    USER_READ,
    USER_WRITE,
    USER_MONITOR,
    USER_OPERATOR,
    USER_ROLES
} user_role_t;
/*  How far a node has come with a secret. */
typedef enum key_stage : uint8_t {
    KEYS_NONE,     /* it has none */
    KEYS_OFFERED,  /* only the spare port has the new key */
    KEYS_SWITCHED, /* all ports have it; the node still connects to others with both keys */
    KEYS_FINISHED
} key_stage_t;

/*  A table with this many rows refuses new tokens, to keep room for removals. */
#define USER_TABLE_FULL_COUNT (LIMIT_USER_ROWS_COUNT - 2 * LIMIT_TOKENS_COUNT)

/*  Zeroed: empty. */
typedef struct {
    user_row_list_t rows; /* sorted by kind and key, so the tokens come first */
    size_t tokens;
    uint64_t digest;
    bool revoked; /* a token that could subscribe was dropped; the owner resets it */
} user_table_t;

void user_table_clear (user_table_t *self);
/*  Copies the row in, unless it is known, removed, or no part of a table. Returns whether it did.
 *  The caller has checked the tag. */
bool user_table_merge (user_table_t *self, const user_row_t *row);
/*  Returns a view of the tokens, which is valid until the next merge. */
user_row_list_t user_table_tokens (const user_table_t *self);
/*  Returns the token with this key in a list from user_table_tokens, or NULL. */
const user_row_t *user_table_find (const user_row_list_t *tokens, bytes_t key);

/*  These convert rows to and from the `object` of the op `user`. The caller owns the bytes. The
 *  second merges the rows without a look at their tags, and returns false if they are malformed. */
bytes_t user_rows_encode (user_row_list_t rows);
bool user_table_decode (user_table_t *self, bytes_t rows);

/*  Sets the tag, which the caller clears. */
void user_row_sign (user_row_t *row, bytes_t row_key);
/*  Returns true if the row's tag is valid under `row_key`. No tag is valid under an empty key. */
bool user_row_is_signed (const user_row_t *row, bytes_t row_key);
/*  Returns true if the token only keeps its user's rights. */
bool user_row_is_placeholder (const user_row_t *row);
/*  Returns true if the token may read the monitor stream. */
bool user_row_subscribes (const user_row_t *row);
/*  The first appends a copy of the row. The second removes and frees the first `count` rows. */
void user_rows_append (user_row_list_t *list, const user_row_t *row);
void user_rows_shift (user_row_list_t *list, size_t count);
/*  Returns the highest stage among the rows that `row_key` has signed. An empty key accepts all. */
key_stage_t user_rows_stage (const user_row_list_t *stored, bytes_t row_key);

const char *user_role_name (user_role_t role);
/*  Returns true if a user with these prefixes may access the key. An empty list allows all keys. An
 *  empty prefix stands for Redis database 0 (tools/common/redis_layout.h). */
bool user_prefixes_cover (const key_name_list_t *prefixes, bytes_t key);

#endif
