/*  fences.h - watches a replica take a message that it must refuse.
 *
 *  Checkers: `fence` (one that goes by older versions of the slots than the replica: what is acknowledged under an older one
 *  may be missing from a slot that was rebuilt under the newer), `rebuilt-too-early` (a read of a slot that is not ready),
 *  `retired` (anything about a slot that is another's, but for a state of one that is on its way here), `damage` (a read
 *  of a record that cannot be read: that is no absence).
 */
#ifndef CARTWHEEL_SIM_FENCES_H
#define CARTWHEEL_SIM_FENCES_H

#include "simulator/run.h"

/*  Which checker wants the message refused that the replica is about to take; NULL: none. */
const char *fences_before (const sim_t *sim, const node_t *self, const message_t *message);
/*  It has taken it; these are the effects. */
void fences_after (sim_t *sim, const node_t *self, const char *checker, const message_t *message,
                   const effects_t *effects);

#endif
