/*  scenario.c - see scenario.h. */
#include "scenario.h"

#include "messages/minmax.h"

#define MILLION 1000000u

const char *fault_name (fault_t fault)
{
#define FAULT(upper, lower) #lower,
    static const char *const names[] = {FAULTS (FAULT)};
#undef FAULT
    return names[fault];
}

const char *reconfig_name (reconfig_kind_t kind)
{
#define RECONFIG(upper, lower) #lower,
    static const char *const names[] = {RECONFIGS (RECONFIG)};
#undef RECONFIG
    return names[kind];
}

bool scenario_chance (rng_t *rng, uint32_t rate)
{
    return rate > 0 && rng_below (rng, MILLION) < rate;
}

uint64_t scenario_between (rng_t *rng, uint64_t min, uint64_t max)
{
    return min + rng_below (rng, max - min + 1);
}

uint64_t scenario_wait (rng_t *rng, uint64_t mean_us)
{
    /* The minimum of three draws favours short waits, like an exponential distribution. It needs no
     * logarithm, whose last bit may differ between machines. */
    uint64_t max = mean_us * 4;
    uint64_t a = rng_below (rng, max + 1), b = rng_below (rng, max + 1),
             c = rng_below (rng, max + 1);
    uint64_t min = MIN_OF (a, b);
    return 1 + MIN_OF (min, c);
}

uint64_t scenario_magnitude (rng_t *rng, uint64_t min, uint64_t max)
{
    uint64_t doublings = 0;
    while (min << (doublings + 1) <= max)
        doublings++;
    uint64_t value = min << rng_below (rng, doublings + 1);
    value += rng_below (rng, value);
    return MIN_OF (value, max);
}

bool scenario_loses (const scenario_t *self)
{
    return self->on[FAULT_WIPE] || self->on[FAULT_RESTORE] || self->on[FAULT_DAMAGE] ||
           (self->on[FAULT_POWER] && self->settings.durability != DURABILITY_BATCH);
}

bool scenario_reconfigures (const scenario_t *self)
{
    return self->reconfigs_count > 0 || self->first_n > 0 || self->machines_count > 0;
}

bool scenario_expels (const scenario_t *self)
{
    for (size_t i = 0; i < self->reconfigs_count; i++)
        if (self->reconfigs[i].alive)
            return true;
    return false;
}

bool scenario_merges (const scenario_t *self)
{
    for (size_t i = 0; i < self->reconfigs_count; i++)
        if (self->reconfigs[i].merges)
            return true;
    return false;
}

bool scenario_compares (const scenario_t *self)
{
    return self->settings.repair_s <= 30 || self->awaits_repair;
}

bool scenario_calm (const scenario_t *self)
{
    for (int i = 0; i < FAULT_COUNT; i++)
        if (self->on[i])
            return false;
    return true;
}

bool scenario_patient (const scenario_t *self)
{
    return self->partial_cuts || scenario_calm (self);
}
