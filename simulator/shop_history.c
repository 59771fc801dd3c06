/*  shop_history.c - see shop_history.h. */
#include "shop_history.h"

#include <stdlib.h>
#include <string.h>

#include "clocks.h"
#include "simulator/checkers/excuses.h"
#include "messages/memory.h"
#include "simulator/checkers/exemptions.h"

void shop_history_init (sim_t *sim)
{
    sim->shop = memory_new (sim->plan.keys_count, sizeof *sim->shop);
    for (uint32_t key = 0; key < sim->plan.keys_count; key++)
        sim->shop[key].server.end_ms = SHOP_NEVER;
}

void shop_history_clear (sim_t *sim)
{
    for (uint32_t key = 0; sim->shop != NULL && key < sim->plan.keys_count; key++) {
        for (uint32_t i = 0; i < sim->shop[key].count; i++)
            bytes_clear (&sim->shop[key].writes[i].basis.context);
        for (uint32_t i = 0; i < SHOP_BASES_COUNT; i++)
            bytes_clear (&sim->shop[key].bases[i].context);
    }
    free (sim->shop);
    sim->shop = NULL;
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
    return excuses_wrong_clock (sim, key->writes[0].sent_us);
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

void shop_history_doubt (shop_key_t *key, uint8_t unnoticed)
{
    key->unsure_us = UINT64_MAX;
    key->unnoticed = unnoticed;
}

void shop_history_lose (sim_t *sim, uint32_t key, uint8_t unnoticed)
{
    shop_key_t *self = &sim->shop[key];
    if (unnoticed)
        shop_history_doubt (self, unnoticed);
    if (++self->lost < sim->plan.settings.w)
        return;
    self->server.left = true;
    for (shop_write_t *write = self->writes; write < self->writes + self->count; write++) {
        write->forfeit = true;
        write->key_end.renewed_us = write->value_end.renewed_us = 0;
    }
}

void shop_history_settle (sim_t *sim, uint32_t key)
{
    sim->shop[key].lost = 0;
    if (sim->shop[key].unsure_us == UINT64_MAX)
        sim->shop[key].unsure_us = sim->now_us;
}

bool shop_history_at_risk (const sim_t *sim)
{
    for (uint32_t key = 0; sim->shop != NULL && key < sim->plan.keys_count; key++)
        if (sim->shop[key].lost > 0)
            return true;
    return false;
}
