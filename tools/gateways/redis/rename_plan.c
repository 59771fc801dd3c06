/*  rename_plan.c - see rename_plan.h. */
#include "rename_plan.h"

/*  An error promises that nothing has changed, unless it is that of a loser. */
static void s_end (rename_plan_t *self, rename_outcome_t outcome)
{
    bool fails = outcome == RENAME_CHANGED || outcome == RENAME_FAILED;
    self->outcome = fails && self->overwritten ? RENAME_UNKNOWN : outcome;
    self->step = RENAME_END;
}

static void s_give_up (rename_plan_t *self, rename_outcome_t outcome)
{
    self->outcome = outcome;
    if (self->copied)
        self->step = RENAME_UNDO;
    else
        s_end (self, outcome);
}

void rename_plan_advance (rename_plan_t *self, rename_outcome_t outcome, bool late)
{
    rename_step_t step = self->step;
    if (outcome == RENAME_CHANGED && step != RENAME_REMOVE) {
        self->overwritten |= self->copied;
        self->copied = false;
    }
    self->copied |= outcome == RENAME_DONE && step == RENAME_COPY;
    /* After a removal of unknown outcome, the copy may be the only one. So it must stay. */
    if (outcome == RENAME_UNKNOWN || (outcome == RENAME_FAILED && step == RENAME_UNDO))
        s_end (self, RENAME_UNKNOWN);
    else if (step == RENAME_UNDO)
        s_end (self, self->outcome);
    else if (outcome == RENAME_DONE && step == RENAME_REMOVE)
        s_end (self, RENAME_DONE);
    else if (outcome == RENAME_DONE)
        self->step++;
    else if (outcome == RENAME_CHANGED && !late)
        self->step = step == RENAME_REMOVE ? RENAME_READ_SOURCE : RENAME_READ_TARGET;
    else
        s_give_up (self, outcome);
}
