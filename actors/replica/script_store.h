/*  script_store.h - the scripts that Redis gateways have given to this node
 *  (coordinator/script_op.h). They are no keys, and stay in memory.
 *
 *  Any user gets any script by its digest, as in Redis. But each user has entries of its own, and
 *  flushes only those. A full store drops the least recently used script of the user who holds
 *  most, so one user's flood cannot displace the few scripts of another.
 */
#ifndef CARTWHEEL_REPLICA_SCRIPT_STORE_H
#define CARTWHEEL_REPLICA_SCRIPT_STORE_H

#include "core/effects.h"

typedef struct {
    uint64_t user;
    uint8_t digest[LIMIT_SCRIPT_DIGEST_BYTES];
    bytes_t source; /* The script's text, which is owned. */
    size_t held;    /* The weight of all scripts of `user`. */
} stored_script_t;

/*  A zeroed store is empty. The script that was used last comes last. */
typedef struct {
    stored_script_t *scripts;
    size_t count;
    /* The weight of all scripts, in bytes. A small script counts as its share of
     * LIMIT_SCRIPTS_BYTES. */
    size_t weight;
} script_store_t;

/*  Carries out a `shelve`, and answers it. */
void script_store_answer (script_store_t *self, const message_t *message, effects_t *effects);
void script_store_clear (script_store_t *self);

#endif
