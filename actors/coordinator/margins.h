/*  margins.h - what `status` says about the regions that vote, and about whole zones that may fail.
 *  All of it comes from core/vote_rule.h and core/availability.h.
 */
#ifndef CARTWHEEL_MARGINS_H
#define CARTWHEEL_MARGINS_H

#include "coordinator_state.h"

/*  Fills in these fields, also in the `regions` that `status` already has. Needs a ring. */
void margins_report (const coordinator_t *self, status_reply_t *status);

#endif
