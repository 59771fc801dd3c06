/*  margins.h - what `status` says about the regions that vote, and about whole zones that may fail.
 *  All of it comes from core/vote_rule.h and core/availability.h.
 */
#ifndef CARTWHEEL_MARGINS_H
#define CARTWHEEL_MARGINS_H

#include "actors/coordinator/coordinator_state.h"

/*  Walks the partitions for votes and spare zones, also in the `regions` that `survey` already
 *  has. */
void margins_survey (const coordinator_t *self, service_survey_t *survey);

/*  Copies the results of margins_survey into `status`, and into the `regions` that it already
 *  has. */
void margins_report (const ring_t *ring, const service_survey_t *survey, status_reply_t *status);

/*  Returns the entry of a member's region, or NULL. */
static inline const region_survey_t *margins_region (const service_survey_t *self, uint32_t region)
{
    for (size_t i = 0; i < self->regions_count; i++)
        if (self->regions[i].id == region)
            return &self->regions[i];
    return NULL;
}

#endif
