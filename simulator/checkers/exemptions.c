/*  exemptions.c - see exemptions.h. */
#include "exemptions.h"

#include <inttypes.h>
#include <stdio.h>

#include "lost_disks.h"

typedef enum { CASES, FINDINGS } subject_t;

#define X(upper, name, subject) {name, subject},
static const struct {
    const char *name;
    subject_t subject;
} s_exemptions[] = {EXEMPTIONS (X)};
#undef X

bool exemptions_apply (const sim_t *sim, exemption_t exemption, bool applies)
{
    exemption_count_t *count = &sim->exemptions->of[exemption];
    count->asked++;
    count->applied += applies;
    count->runs = count->applied > 0;
    return applies;
}

bool exemptions_of_write (const sim_t *sim, uint64_t acked_us, bool forfeit, locality_t scope)
{
    bool in_lost_region = !scope.each && (sim->regions.lost >> scope.region & 1);
    return exemptions_apply (sim, EXEMPT_UNKNOWN_OUTCOME, acked_us == 0) ||
           exemptions_apply (sim, EXEMPT_LOST_REGION, forfeit && in_lost_region) ||
           exemptions_apply (sim, EXEMPT_LOST_DISKS, forfeit);
}

bool exemptions_of_change (const sim_t *sim, const past_write_t *change)
{
    return (change->acked_us == 0 && history_is_void (change)) ||
           exemptions_of_write (sim, change->acked_us, change->forfeit, change->scope);
}

bool exemptions_of_replaced (const sim_t *sim, uint32_t put)
{
    return exemptions_apply (sim, EXEMPT_SUCCESSOR, set_has (sim->history.touched, put));
}

bool exemptions_of_unnoticed (const sim_t *sim, unsigned how)
{
    if (sim->sides == SIDES_REUNITED && (how & LOSS_UNCLEAN)) /* see lost_disks_reunite */
        return exemptions_apply (sim, EXEMPT_SPLIT_BRAIN, true);
    return exemptions_apply (sim, EXEMPT_RESTORED_FOLDER, how & LOSS_UNNOTICED) ||
           exemptions_apply (sim, EXEMPT_POWER_CUT, how & LOSS_UNCLEAN);
}

bool exemptions_of_durability (const sim_t *sim)
{
    return exemptions_apply (sim, EXEMPT_NO_FLUSH,
                             sim->plan.settings.durability != DURABILITY_BATCH);
}

void exemptions_add (exemptions_t *sum, const exemptions_t *part)
{
    for (size_t i = 0; i < EXEMPTIONS_COUNT; i++) {
        sum->of[i].asked += part->of[i].asked;
        sum->of[i].applied += part->of[i].applied;
        sum->of[i].runs += part->of[i].runs;
    }
}

void exemptions_describe (const exemptions_t *self, exemption_t exemption, char *text, size_t size)
{
    const exemption_count_t *count = &self->of[exemption];
    const char *name = s_exemptions[exemption].name;
    if (s_exemptions[exemption].subject == FINDINGS)
        snprintf (text, size, "exemption %s: in %" PRIu64 " runs, %" PRIu64 " findings", name,
                  count->runs, count->applied);
    else
        snprintf (text, size,
                  "exemption %s: in %" PRIu64 " runs, %" PRIu64 " of %" PRIu64 " cases, %.1f %%",
                  name, count->runs, count->applied, count->asked,
                  count->asked > 0 ? 100.0 * (double) count->applied / (double) count->asked : 0.0);
}
