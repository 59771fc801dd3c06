/*  vote_rule.c - see vote_rule.h. */
#include "vote_rule.h"

#include "messages/minmax.h"

uint8_t vote_rule_majority (uint8_t open, uint32_t given)
{
    uint32_t need = given > open / 2u ? given : open / 2u + 1;
    return (uint8_t) MIN_OF (need, open);
}

static void s_add_slot (vote_rule_t *self, const slot_t *row, uint16_t bit)
{
    vote_region_t *region = self->regions;
    while (region < self->regions + self->count && region->id != row->region)
        region++;
    if (region == self->regions + self->count)
        self->count++;
    bool open = row_stage (row) == STAGE_OPEN;
    region->id = row->region;
    region->slots |= bit;
    if (open && slot_is_whole (row))
        region->ready |= bit;
    region->open += open;
    region->opening += !open;
}

vote_rule_t vote_rule (const partition_view_t *view, uint32_t given)
{
    vote_rule_t self = {.coshards = voters_coshards (view)};
    for (uint8_t slot = 0; slot < view->count; slot++)
        if (row_serves (&view->rows[slot]))
            s_add_slot (&self, &view->rows[slot], (uint16_t) (1u << slot));
    voters_t record = voters_of (view->rows, view->count);
    bool settled = voters_are_settled (record), any = false;
    for (vote_region_t *region = self.regions; region < self.regions + self.count; region++) {
        region->majority = vote_rule_majority (region->open, given);
        region->votes = settled ? region->open > 0 && voters_include (record, region->id)
                                : record.term == 0 || voters_has_member (view, region->id);
        self.need += region->votes;
        any |= region->votes && region->open > 0;
    }
    if (settled)
        self.need = voters_count (record) / 2 + 1;
    else if (!any) /* Slots that still open are no quorum by themselves. */
        self.need++;
    return self;
}

const vote_region_t *vote_rule_find (const vote_rule_t *self, uint32_t region)
{
    for (uint8_t i = 0; i < self->count; i++)
        if (self->regions[i].id == region)
            return &self->regions[i];
    return NULL;
}

/*  Returns how many of the answers the region can do without. It is negative for too few. */
static int s_margin (const vote_rule_t *self, const vote_region_t *region, unsigned answered)
{
    int ready =
        (int) machines_count_slots (&self->coshards, answered & region->ready) - region->majority;
    int all = (int) machines_count_slots (&self->coshards, answered & region->slots) -
              region->majority - region->opening;
    return MIN_OF (ready, all);
}

unsigned vote_rule_agreed (const vote_rule_t *self, unsigned answered)
{
    unsigned slots = 0;
    for (uint8_t i = 0; i < self->count; i++)
        if (s_margin (self, &self->regions[i], answered) >= 0)
            slots |= self->regions[i].slots;
    return slots;
}

bool vote_rule_decides (const vote_rule_t *self, unsigned answered)
{
    unsigned votes = 0;
    for (uint8_t i = 0; i < self->count; i++)
        votes += self->regions[i].votes && s_margin (self, &self->regions[i], answered) >= 0;
    return votes >= self->need;
}

unsigned vote_rule_spare (const vote_rule_t *self, unsigned able)
{
    /* The fewest failures that end the quorum take the weakest voters, one after another. */
    unsigned failures = 0;
    while (vote_rule_decides (self, able)) {
        int min = LIMIT_N;
        unsigned weakest = 0;
        for (uint8_t i = 0; i < self->count; i++) {
            int margin = s_margin (self, &self->regions[i], able);
            if (self->regions[i].votes && margin >= 0 && margin < min) {
                min = margin;
                weakest = self->regions[i].slots;
            }
        }
        failures += (unsigned) min + 1;
        able &= ~weakest;
    }
    return failures > 0 ? failures - 1 : 0;
}
