/*  shop_history.c - see shop_history.h. */
#include "shop_history.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "simulator/checkers/excuses.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/lost_disks.h"
#include "simulator/clocks.h"

static const hooks_t s_hooks;

shop_history_t *shop_history_of (const sim_t *sim)
{
    return hooks_state (sim, &s_hooks);
}

shop_key_t *shop_history_key (const sim_t *sim, uint32_t key)
{
    return &shop_history_of (sim)->keys[key];
}

bool shop_history_was_wrong (const sim_t *sim, uint64_t since_us)
{
    bool was = shop_history_of (sim)->wrong_clock_us >= since_us;
    return exemptions_apply (sim, EXEMPT_WRONG_CLOCK, was);
}

static void s_clear (sim_t *sim)
{
    for (uint32_t key = 0; key < sim->plan.keys_count; key++) {
        for (uint32_t i = 0; i < shop_history_key (sim, key)->count; i++)
            bytes_clear (&shop_history_key (sim, key)->writes[i].basis.context);
        for (uint32_t i = 0; i < SHOP_BASES_COUNT; i++)
            bytes_clear (&shop_history_key (sim, key)->bases[i].context);
    }
    free (shop_history_of (sim)->keys);
}

shop_basis_t shop_history_copy (const shop_basis_t *basis)
{
    shop_basis_t copy = *basis;
    copy.context = bytes_copy (basis->context.data, basis->context.size);
    return copy;
}

void shop_history_learn (shop_key_t *key, const shop_basis_t *basis)
{
    bytes_clear (&key->bases[SHOP_BASES_COUNT - 1].context);
    memmove (key->bases + 1, key->bases, (SHOP_BASES_COUNT - 1) * sizeof *key->bases);
    key->bases[0] = shop_history_copy (basis);
}

bool shop_history_knows_quorums (const sim_t *sim)
{
    return sim->plan.regions_count == 0 && sim->plan.first_n == 0;
}

bool shop_history_is_sure (const shop_key_t *key, bool strict, uint64_t sent_us)
{
    return strict && key->unsure_us < sent_us;
}

bool shop_history_precedes (const shop_write_t *write, uint64_t sent_us)
{
    return write->by_owners && !write->forfeit && write->acked_us > 0 && write->acked_us < sent_us;
}

bool shop_history_is_skewed (const sim_t *sim, const shop_key_t *key)
{
    return shop_history_was_wrong (sim, key->writes[0].sent_us);
}

/*  Notes whether the expiry time has passed. A renewal replaces it only if it is `renewable`. */
static void s_lapse (const sim_t *sim, shop_end_t *end, bool renewable, uint64_t wall_ms,
                     uint64_t knows_us)
{
    bool renewed = renewable && end->renewed_us > 0;
    bool passed = end->at_ms > 0 && end->at_ms <= clocks_passed_ms (sim);
    end->passed |= passed && !renewed;
    end->holds =
        (passed || (end->at_ms > 0 && end->at_ms <= wall_ms)) &&
        (!renewed || exemptions_apply (sim, EXEMPT_MISSED_RENEWAL, end->renewed_us >= knows_us));
    end->lapsed |= end->holds;
}

void shop_history_lapse (const sim_t *sim, shop_key_t *key, uint64_t wall_ms, uint64_t knows_us)
{
    for (shop_write_t *write = key->writes; write < key->writes + key->count; write++) {
        /* A renewal may have missed a twin, and leaves the `ttl` of fields. */
        bool twin = write->key_end.renewed_us > 0 &&
                    exemptions_apply (sim, EXEMPT_TWIN_EXPIRY, write->mints != 1);
        s_lapse (sim, &write->key_end, !twin, wall_ms, knows_us);
        s_lapse (sim, &write->value_end, write->mints == 1 && write->puts == SHOP_OWN, wall_ms,
                 knows_us);
    }
}

/*  After a loss with these LOSS_ bits, a node may answer with an older state of the key. */
static void s_doubt (shop_key_t *key, uint8_t unnoticed)
{
    key->unsure_us = UINT64_MAX;
    key->unnoticed = unnoticed;
}

/*  A disk has lost its state of the key. */
static void s_lose (sim_t *sim, uint32_t key, uint8_t unnoticed)
{
    shop_key_t *self = shop_history_key (sim, key);
    if (unnoticed)
        s_doubt (self, unnoticed);
    if (++self->lost < sim->plan.settings.w)
        return;
    self->server.left = true;
    for (shop_write_t *write = self->writes; write < self->writes + self->count; write++) {
        write->forfeit = true;
        write->key_end.renewed_us = write->value_end.renewed_us = 0;
    }
}

static void s_key_settled (sim_t *sim, uint32_t key)
{
    shop_history_key (sim, key)->lost = 0;
    if (shop_history_key (sim, key)->unsure_us == UINT64_MAX)
        shop_history_key (sim, key)->unsure_us = sim->now_us;
}

static bool s_is_at_risk (const sim_t *sim)
{
    for (uint32_t key = 0; key < sim->plan.keys_count; key++)
        if (shop_history_key (sim, key)->lost > 0)
            return true;
    return false;
}

static void s_disk_lost (sim_t *sim, const disk_loss_t *loss)
{
    for (uint32_t key = 0; key < sim->plan.keys_count; key++)
        if (lost_disks_took_key (loss, key))
            s_lose (sim, key, loss->unnoticed);
        else if ((loss->how & LOSS_UNNOTICED) && sim->plan.first_n > 0)
            s_doubt (shop_history_key (sim, key),
                     loss->unnoticed); /* It may serve a closed slot. */
}

/*  A wrong clock excuses nothing while its node goes by the clocks of the others. But a node may
 *  still go by a reading of a clock that is right again. */
static void s_after_step (sim_t *sim, const node_t *node, role_id_t role, const event_t *)
{
    if ((role != ROLE_COORDINATOR && role != ROLE_REPLICA) || clocks_wrong_count (sim) == 0)
        return;
    shop_history_t *self = shop_history_of (sim);
    uint64_t used_ms = clocks_used_ms (sim, node, role),
             true_ms = sim->wall_ms + sim->now_us / 1000;
    if (used_ms != true_ms)
        self->wrong_clock_us = sim->now_us;
    if (used_ms + self->behind_ms < true_ms)
        self->behind_ms = true_ms - used_ms;
}

static const hooks_t s_hooks = {
    .after_step = s_after_step,
    .disk_lost = s_disk_lost,
    .is_at_risk = s_is_at_risk,
    .key_settled = s_key_settled,
    .clear = s_clear,
};

void shop_history_begin (sim_t *sim)
{
    shop_history_t *self = hooks_add (sim, &s_hooks, sizeof *self);
    self->keys = memory_new (sim->plan.keys_count, sizeof *self->keys);
    for (uint32_t key = 0; key < sim->plan.keys_count; key++)
        self->keys[key].server.end_ms = SHOP_NEVER;
}
