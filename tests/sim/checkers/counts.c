/*  counts.c - see counts.h. */
#include "counts.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/hooks.h"
#include "simulator/checkers/read_quorum.h"

static const hooks_t s_hooks;

counts_history_t *counts_history (const sim_t *sim)
{
    return hooks_state (sim, &s_hooks);
}

uint32_t counts_adds (const sim_t *sim)
{
    return counts_history (sim) != NULL ? counts_history (sim)->adds_count : 0;
}

void counts_answer (sim_t *sim, uint32_t index, status_t status, bytes_t frame)
{
    const call_t *attempt = &sim->history.attempts[index];
    add_reply_t added;
    const char *why = "";
    bool counted = attempt->add > 0;
    added_once_t *add = counted ? &counts_history (sim)->adds[attempt->add - 1] : NULL;
    if (counted && status != STATUS_OK && status != STATUS_UNKNOWN)
        add->refused++;
    if (status != STATUS_OK)
        return;
    if (codec_decode (&add_reply_schema, frame, &added, &why) != 0) {
        sim_fail (sim, "contract", "the reply to attempt %u, an add, is malformed: %s", index + 1,
                  why);
        return;
    }
    if (!HAS (add_reply, &added, count) || added.ticket.size == 0)
        sim_fail (sim, "contract", "attempt %u, an add, was answered ok without count or ticket",
                  index + 1);
    if (counted && added.acks < sim->plan.settings.w)
        sim_fail (sim, "contract", "attempt %u, an add, was answered ok with %u acks", index + 1,
                  added.acks);
    if (counted && add->acked_us == 0) {
        add->acked_us = sim->now_us;
        add->scope = attempt->scope;
    }
    if (counted && history_is_by_owners (&sim->history, attempt) && add->strict_us == 0) {
        add->strict_us = sim->now_us;
        add->strict_scope = attempt->scope;
    }
    codec_clear (&add_reply_schema, &added);
}

/*  Returns true if the read must count the increment. Until the cluster is at rest, a copy of a
 *  sloppy one may be a hint. */
static bool s_is_due (const sim_t *sim, const added_once_t *add, uint64_t since_us,
                      locality_t scope)
{
    if ((add->acked_us == 0 && add->refused >= add->sent) || add->acked_us >= since_us ||
        exemptions_of_write (sim, add->acked_us, add->forfeit, add->scope))
        return false;
    return since_us == HOOKS_AT_REST ||
           (!exemptions_apply (sim, EXEMPT_WEAK_QUORUM,
                               add->strict_us == 0 || add->strict_us >= since_us) &&
            !exemptions_of_unnoticed (sim, add->unnoticed) &&
            read_quorum_meets (sim, scope, add->strict_scope));
}

/*  A count must have each strict add that was acknowledged before `since_us`, and that meets the
 *  read's scope. At rest it must have each acknowledged add. */
static void s_key_read (sim_t *sim, uint32_t key, const get_reply_t *got, uint64_t since_us,
                        locality_t scope)
{
    int64_t count = HAS (get_reply, got, count) ? got->count : 0;
    for (uint32_t i = 0; i < counts_adds (sim); i++) {
        const added_once_t *add = &counts_history (sim)->adds[i];
        unsigned times = (unsigned) (count >> 2 * add->place & 3);
        if (add->key != key)
            continue;
        bool due = s_is_due (sim, add, since_us, scope);
        if (times > 1)
            sim_fail (sim, "counted", "add %u of key-%u is counted %u times", i, key, times);
        else if (times > 0 && add->refused >= add->sent)
            sim_fail (sim, "counted", "add %u of key-%u is counted, and each try was refused", i,
                      key);
        else if (times == 0 && due)
            sim_fail (sim, "counted", "add %u of key-%u was answered ok, and is not counted", i,
                      key);
    }
}

/*  Notes that a disk has lost the key's increments whose digits are set in `adds`. */
static void s_lose (sim_t *sim, uint32_t key, uint64_t adds, uint8_t unnoticed)
{
    for (uint32_t i = 0; adds != 0 && i < counts_adds (sim); i++) {
        added_once_t *add = &counts_history (sim)->adds[i];
        if (add->key != key || (adds >> 2 * add->place & 3) == 0 || add->forfeit)
            continue;
        add->unnoticed |= unnoticed;
        add->forfeit = ++add->lost >= sim->plan.settings.w;
        sim->score.forfeits += add->forfeit && add->acked_us > 0;
    }
}

static void s_disk_lost (sim_t *sim, const disk_loss_t *loss)
{
    for (uint32_t key = 0; !loss->decided && key < sim->plan.keys_count; key++)
        s_lose (sim, key, loss->before->adds[key] & ~loss->after->adds[key], loss->unnoticed);
}

static void s_key_settled (sim_t *sim, uint32_t key)
{
    for (uint32_t i = 0; i < counts_adds (sim); i++)
        if (counts_history (sim)->adds[i].key == key) {
            counts_history (sim)->adds[i].lost = 0;
            counts_history (sim)->adds[i].unnoticed = 0;
        }
}

static bool s_is_at_risk (const sim_t *sim)
{
    for (uint32_t i = 0; i < counts_adds (sim); i++)
        if (counts_history (sim)->adds[i].lost > 0)
            return true;
    return false;
}

static void s_clear (sim_t *sim)
{
    free (counts_history (sim)->adds);
}

static const hooks_t s_hooks = {
    .key_read = s_key_read,
    .disk_lost = s_disk_lost,
    .is_at_risk = s_is_at_risk,
    .key_settled = s_key_settled,
    .clear = s_clear,
};

void counts_begin (sim_t *sim)
{
    counts_history_t *self = hooks_add (sim, &s_hooks, sizeof *self);
    self->adds = memory_new (sim->plan.ops_count, sizeof *self->adds);
}
