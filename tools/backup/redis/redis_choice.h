/*  redis_choice.h - which keys of a Redis belong to a move, by --prefix and the exclusions; pure.
 *
 *  A prefix is meant for the names in Redis, in each database, and is read as by key_begins.
 */
#ifndef CARTWHEEL_REDIS_CHOICE_H
#define CARTWHEEL_REDIS_CHOICE_H

#include "messages/bytes.h"
#include "tools/cli/options.h"

typedef struct {
    const char **items; /* as they were typed; the array is owned */
    size_t count;
} redis_prefixes_t;

typedef struct {
    redis_prefixes_t included; /* Without any, all keys are. */
    redis_prefixes_t excluded;
    redis_prefixes_t names; /* of --exclude-key, which are no prefixes */
} redis_choice_t;

/*  Borrows the texts of the options. */
redis_choice_t redis_choice_read (const options_t *options);
void redis_choice_clear (redis_choice_t *self);

bool redis_choice_is_all (const redis_choice_t *self);
bool redis_choice_has (const redis_choice_t *self, bytes_t name);

/*  Returns a prefix for CLIENT TRACKING that covers the included one with this index. It is empty
 *  if another one covers it, because Redis refuses prefixes that overlap. If all are empty, all
 *  keys have to be tracked. The caller frees it. */
bytes_t redis_choice_tracked (const redis_choice_t *self, size_t index);

#endif
