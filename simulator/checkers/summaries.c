/*  summaries.c - see summaries.h. */
#include "summaries.h"

#include "actors/replica/merkle/summary.h"
#include "exemptions.h"

void summaries_check (sim_t *sim, const node_t *self)
{
    uint32_t wrong;
    if (exemptions_apply (sim, EXEMPT_MISCOUNTED, self->miscounted))
        return;
    if (summary_verify (self->store, self->settings.partitions, &wrong) == STORE_OK && wrong > 0)
        sim_fail (sim, "summary", "node%zu's summary differs from its records in %u partitions",
                  self->index + 1, wrong);
}
