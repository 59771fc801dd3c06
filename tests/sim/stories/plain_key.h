/*  plain_key.h - one key on one server, whose calls never overlap. It is written from keys.md and
 *  consistency.md, and knows no replicas, contexts or purges: what has ended is gone at once.
 *
 *  Values are numbers, so that increments can meet them. Field 0 is the key's own value. Times are
 *  ms since 1970.
 */
#ifndef CARTWHEEL_SIM_PLAIN_KEY_H
#define CARTWHEEL_SIM_PLAIN_KEY_H

#include "simulator/names.h"

#define PLAIN_NEVER UINT64_MAX
#define PLAIN_SIBLINGS_COUNT 4u
#define PLAIN_KEY_EMPTY ((plain_key_t) {.ends_ms = PLAIN_NEVER})

typedef struct {
    int64_t number;
    uint64_t ends_ms; /* by its own `ttl` */
} plain_value_t;

typedef struct {
    plain_value_t values[PLAIN_SIBLINGS_COUNT]; /* the oldest first */
    size_t values_count;
    bool has_counter;
    bool joins; /* A conditional write has added to the counter, so readers get the sums. */
    int64_t count;
} plain_field_t;

typedef struct {
    plain_field_t fields[NAMES_FIELDS];
    uint64_t ends_ms;
} plain_key_t;

/*  Removes what has ended by then. An empty key loses its expiry time. Call it before each call. */
void plain_key_pass (plain_key_t *self, uint64_t now_ms);

/* ---- writes ---- */

/*  A put without a context. The field must have room for another sibling. */
void plain_key_put (plain_key_t *self, uint8_t field, plain_value_t value);
/*  A get, and a put with its context. With `keep_ttl`, `value.ends_ms` is ignored. */
void plain_key_set (plain_key_t *self, uint8_t field, plain_value_t value, bool keep_ttl);
/*  A get, and a delete with its context. Field 0 stands for the whole key. */
void plain_key_remove (plain_key_t *self, uint8_t field);
/*  Returns the new count. */
int64_t plain_key_add (plain_key_t *self, uint8_t field, int64_t amount, bool conditional);
/*  Sets the key's expiry time. PLAIN_NEVER is `persist`. */
void plain_key_expire (plain_key_t *self, uint64_t ends_ms);

/* ---- reads ---- */

/*  Returns when the last content of the field, or of the whole key, disappears; 0: it has none. */
uint64_t plain_key_field_ends (const plain_key_t *self, uint8_t field);
uint64_t plain_key_ends (const plain_key_t *self);
/*  Returns what a Redis client reads: the newest value plus the counter. */
int64_t plain_key_sum (const plain_key_t *self, uint8_t field);
/*  Returns true if the key or one of its values ends between the two times. */
bool plain_key_changes_within (const plain_key_t *self, uint64_t from_ms, uint64_t to_ms);

#endif
