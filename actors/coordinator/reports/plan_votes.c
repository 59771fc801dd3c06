/*  plan_votes.c - what a plan says about conditional writes; see plan_state.h. */
#include "plan_state.h"

#include "core/vote_rule.h"
#include "messages/memory.h"

/*  Sets of a partition's slots, as bits. */
typedef struct {
    unsigned able; /* A bit for each slot whose owner would answer. */
    unsigned lost;
    unsigned vacant;
} fates_t;

static fates_t s_outcomes (const plan_t *self, const partition_view_t *view)
{
    fates_t outcomes = {0};
    for (uint8_t slot = 0; slot < view->count; slot++) {
        size_t owner = plan_index_of (self, view->rows[slot].owner);
        if (owner == PLAN_NOBODY)
            outcomes.vacant |= 1u << slot;
        else if (self->outcomes[owner] == OUTCOME_LOST)
            outcomes.lost |= 1u << slot;
        else if (self->members.items[owner].reachable)
            outcomes.able |= 1u << slot;
    }
    return outcomes;
}

/*  Returns the rows that the partition would have at the end, in `rows`. */
static partition_view_t s_view_after (const plan_t *self, uint32_t partition, slot_t rows[LIMIT_N])
{
    const uint64_t *owners = self->target + (size_t) partition * self->wanted.n;
    partition_view_t view = {
        .rows = rows, .members = self->members.items, .members_count = self->members.count};
    for (uint8_t i = 0; i < self->wanted.count; i++)
        for (uint8_t k = 0; k < self->wanted.regions[i].n; k++, view.count++)
            rows[view.count] =
                (slot_t){.owner = owners[view.count], .region = self->wanted.regions[i].region};
    voters_t record =
        voters_choose (&view, &self->wanted, ring_identity (self->ring)->first_region);
    record.term = 2;
    voters_raise (&rows[0], record);
    return view;
}

static void s_name_voters (plan_t *self, const partition_view_t *view, const vote_rule_t *rule)
{
    label_list_t voters = {.items = memory_new (rule->count, sizeof *voters.items)};
    for (uint8_t i = 0; i < rule->count; i++) {
        bytes_t name = voters_name (view, rule->regions[i].id);
        if (rule->regions[i].votes && name.size > 0)
            voters.items[voters.count++].name = name;
    }
    GIVE (plan_reply, self->planned, voters, voters);
    GIVE (plan_reply, self->planned, votes_needed, rule->need);
}

void plan_count_votes (plan_t *self)
{
    bool regions = ring_has_regions (self->ring), forgets = false;
    uint64_t meanwhile = 0, afterwards = 0;
    for (uint32_t partition = 0; partition < ring_identity (self->ring)->partitions; partition++) {
        slot_t rows[LIMIT_N];
        partition_view_t now = voters_view (self->ring, partition);
        partition_view_t after = s_view_after (self, partition, rows);
        vote_rule_t rule_now = vote_rule (&now, 0), rule_after = vote_rule (&after, 0);
        fates_t outcomes = s_outcomes (self, &now);
        if (!vote_rule_decides (&rule_after, s_outcomes (self, &after).able))
            afterwards++;
        else if (self->loses && !vote_rule_decides (&rule_now, outcomes.able))
            meanwhile++;
        forgets |= rule_now.count > 1 && outcomes.lost != 0 &&
                   vote_rule_decides (&rule_now, outcomes.lost | outcomes.vacant);
        if (partition == 0 && regions)
            s_name_voters (self, &after, &rule_after);
    }
    GIVE (plan_reply, self->planned, undecidable, meanwhile + afterwards);
    if (regions && afterwards > 0)
        plan_warn (self, "conditional writes (locks) would fail, because too few owners would "
                         "answer in the regions that vote");
    else if (regions && meanwhile > 0)
        plan_warn (self,
                   "conditional writes (locks) would stop until the lost members are removed");
    if (forgets)
        plan_warn (self,
                   "conditional writes that were committed while the other regions were down or "
                   "cut off may be lost, so such a lock can be granted again");
}
