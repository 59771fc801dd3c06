/*  redis_key.h - a key on its way between a Redis and the cluster, and a page of them; pure.
 *
 *  Both sides are read into this one form, so that they can be compared. Times are ms since 1970,
 *  by the cluster's clock.
 */
#ifndef CARTWHEEL_REDIS_KEY_H
#define CARTWHEEL_REDIS_KEY_H

#include "tools/backup/text/entry.h"
#include "tools/backup/shared/whole_key.h"

constexpr uint64_t REDIS_KEY_SLACK_MS = 1'000; /* Expiry times that differ by no more are equal. */
#define REDIS_PAGE_KEYS 128u                   /* A scan may bring a few more. */
constexpr uint64_t REDIS_KEY_LABEL_BYTES = 1 + LIMIT_KEY_BYTES;
/*  A later expiry is shortened to this. The minute allows for the clocks of the nodes. */
constexpr int64_t REDIS_KEY_MAX_TTL_MS = (LIMIT_TTL_S - 60) * INT64_C (1'000);

/*  The types of Redis. Those before REDIS_TYPE_LIST move. */
typedef enum {
    REDIS_TYPE_STRING,
    REDIS_TYPE_HASH,
    REDIS_TYPE_SET,
    REDIS_TYPE_ZSET,
    REDIS_TYPE_LIST,
    REDIS_TYPE_STREAM,
    REDIS_TYPE_OTHER
} redis_type_t;
extern const char *const redis_type_names[];

/*  A key has `entries` or a `refusal`. With neither, it does not exist. It owns what it has. */
typedef struct {
    unsigned database;
    bytes_t name; /* in Redis */
    /* under the names of tools/common/redis_layout.h, each with the key's expiry time */
    entries_t entries;
    char *refusal; /* why it cannot move */
    bool unserved; /* The refusal is for its type, which the gateway does not have. */
    bool changing; /* The refusal is for a change of its type while it was read. */
    bool due;      /* It is to be written; without entries, it is to be deleted. */
    bool evicted;  /* The refusal is for its eviction from Redis, so it is counted but not named. */
    bool known;    /* The cluster has the key, or its tombstone. */
    redis_type_t kind;                    /* if it is from Redis */
    uint64_t bytes;                       /* that it takes in Redis, roughly; 0: unknown */
    uint64_t parts;                       /* the number of its fields or members in Redis */
    uint64_t state_digest;                /* of its versions, if it is from the cluster */
    const struct redis_source_type *type; /* if Redis has it, and it can move */
} redis_key_t;

typedef struct {
    redis_key_t *keys;
    size_t count;
} redis_page_t;

/*  Appends a key with a copy of the name. The pointer is valid until the next call. */
redis_key_t *redis_page_add (redis_page_t *self, unsigned database, bytes_t name);
/*  Works like redis_page_add, for the name of a key in the cluster. Returns NULL if Redis has no
 *  such name. */
redis_key_t *redis_page_add_stored (redis_page_t *self, bytes_t stored);
/*  Works like redis_page_add, for a redis_key_label. It appends nothing if the label has only a
 *  hash. */
void redis_page_add_label (redis_page_t *self, bytes_t label);
/*  Orders the keys by database, so that Redis has to change it seldom. */
void redis_page_sort (redis_page_t *self);
/*  Returns the keys from `first` on that have its database, as a view. */
redis_page_t redis_page_run (const redis_page_t *self, size_t first);
void redis_page_clear (redis_page_t *self);

/*  Returns the key's name in the cluster, as a view. It is empty if there can be none. */
bytes_t redis_key_stored (const redis_key_t *self, uint8_t room[LIMIT_KEY_BYTES]);
/*  Returns the database and the name as a key of a table. It has their hash instead if the cluster
 *  has no such key. */
bytes_t redis_key_label (const redis_key_t *self, uint8_t room[REDIS_KEY_LABEL_BYTES]);
/*  Appends an entry with copies of the field and the value, and returns it. */
entry_t *redis_key_add (redis_key_t *self, bytes_t field, bytes_t value);
/*  Appends the entry that keeps the tail of a long name, if the key has other entries. */
void redis_key_add_tail (redis_key_t *self);
/*  Sorts the entries, and keeps one of each field. */
void redis_key_remove_duplicates (redis_key_t *self);
/*  Gives an empty key what the gateway shows of this state, or a refusal. Completes a long name. */
void redis_key_take_state (redis_key_t *self, const whole_key_t *read);

/*  Returns the key's expiry time, or 0. */
uint64_t redis_key_expiry (const redis_key_t *self);
/*  Returns true if a field expires on its own. */
bool redis_key_has_field_expiry (const redis_key_t *self);
/*  Returns a hash of the type and the contents, without any time. It is 0 if there are none. */
uint64_t redis_key_digest (const redis_key_t *self);
/*  Returns true if two expiry times are equal. 0 stands for never. All times that are over nine
 *  years away are equal, because one may have been shortened. */
bool redis_key_same_time (uint64_t one_ms, uint64_t other_ms, uint64_t slack_ms, uint64_t now_ms);
/*  Returns NULL if both are equal, or else how they differ. It sorts their entries. */
const char *redis_key_compare (redis_key_t *redis, redis_key_t *cluster, uint64_t now_ms);

#endif
