/*  absence.h - what a node knows of a key for which it cannot answer `not_found`.
 *
 *  That status needs r owners, so with fewer the get is `unavailable`. But a client that reads only
 *  in order to write need not give up. The refusal tells it how far the read has come, and
 *  client/dispatch/prior_read.h says what may follow. docs/develop/consistency.md has the table
 *  of what is served.
 */
#ifndef CARTWHEEL_ABSENCE_H
#define CARTWHEEL_ABSENCE_H

#include "codec.h"

/*  From weak to strong. In the last three, r nodes have answered, and none has a value. */
typedef enum {
    ABSENCE_UNSAID,   /* The refusal does not say. */
    ABSENCE_UNREAD,   /* Fewer than r nodes could answer. */
    ABSENCE_NO_OWNER, /* They are all fallbacks. */
    ABSENCE_DOUBTFUL, /* An owner is in reach, but it may well have missed a write. */
    ABSENCE_LIKELY,   /* An owner with all its data has answered, and most members are in reach. */
} absence_level_t;

typedef struct {
    absence_level_t level;
    bool siblings;   /* The cluster keeps siblings, so a write without a context loses nothing. */
    uint64_t now_ms; /* the cluster's time */
} absence_t;

/*  Puts the fields into a refusal. The level is not ABSENCE_UNSAID. */
void absence_give (absence_t self, error_reply_t *refusal);
/*  Reads them from an encoded reply. The result is zeroed if that has no known level. */
absence_t absence_read (bytes_t reply);

#endif
