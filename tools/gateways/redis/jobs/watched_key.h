/*  watched_key.h - WATCH and UNWATCH. A connection keeps the tag of one key, and a child
 *  of its EXEC compares that. The batch's conditional write then keeps other gateways out.
 */
#ifndef CARTWHEEL_WATCHED_KEY_H
#define CARTWHEEL_WATCHED_KEY_H

#include "tools/gateways/redis/commands/verb.h"

typedef struct {
    bytes_t name; /* It is owned, and empty if no key is watched. */
    unsigned database;
    bool has_tag; /* `tag` is set. If not, WATCH has failed, and an EXEC on the key aborts. */
    uint8_t tag[LIMIT_TAG_BYTES];
} watched_key_t;

extern const verb_t watched_key_verbs[];

bool watched_key_is (const watched_key_t *self, unsigned database, bytes_t name);
void watched_key_clear (watched_key_t *self);
/*  Gives an EXEC a child, without a reply, that sets `aborted` if the key has changed. It runs
 *  first, or with `last` after all others have ended. Use `last` for an EXEC that reads other keys:
 *  the watched key was then unchanged during all those reads. */
void watched_key_guard (const watched_key_t *self, struct job *exec, bool last);

#endif
