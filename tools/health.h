/*  health.h - how a cluster is, in one sentence, from what one node says of it: the one judgement behind `status`, `top` and
 *  `cartwheel web`.
 *
 *  It begins with a word for the state and a colon. Then comes what clients suffer, where they do; then why; then how many more
 *  nodes may fail, whichever they are, before reads or writes stop. What each partition can serve the node has worked out itself
 *  (core/availability.h); for a node of 0.3.0, which does not, margin.h does.
 */
#ifndef CARTWHEEL_HEALTH_H
#define CARTWHEEL_HEALTH_H

#include "messages/codec.h"

/*  From nothing to do to the worst. */
typedef enum {
    HEALTH_LEFT,    /* the node is no member any more, and wished it so */
    HEALTH_PASSING, /* it is not ready because it is joining or leaving: the others tell more */
    HEALTH_FINE,
    HEALTH_CATCHING_UP, /* hints are to be delivered */
    HEALTH_MOVING,      /* slots are on the move */
    HEALTH_DEGRADED,    /* all is served, by fewer nodes or with less room than there should be */
    HEALTH_NOT_READY,
    HEALTH_UNAVAILABLE /* some keys cannot be read, or not be written */
} health_t;

/*  Judges a reply to `status`; the caller frees the sentence. */
health_t health_judge (const condition_t *condition, char **sentence);

/*  Whether each key can be read and written, as far as that node sees. */
bool health_serves (const condition_t *condition);

#endif
