/*  repeated_mints.c - see repeated_mints.h. */
#include "repeated_mints.h"

#include "simulator/names.h"

static sent_mint_t *s_find (node_t *self, uint64_t request)
{
    for (size_t i = 0; i < self->mints_sent && i < SENT_MINTS_COUNT; i++)
        if (self->mints[i].request == request)
            return &self->mints[i];
    return NULL;
}

void repeated_mints_sent (const sim_t *sim, node_t *self, const mint_t *mint)
{
    sent_mint_t *sent = s_find (self, mint->request);
    if (sent)
        sent->last_us = sim->now_us;
    else if (sim->plan.cold_share > 0 || sim->plan.partial_cuts)
        self->mints[self->mints_sent++ % SENT_MINTS_COUNT] =
            (sent_mint_t){.request = mint->request,
                          .key = names_key_number (sim, mint->key),
                          .first_us = sim->now_us};
}

void repeated_mints_answered (const sim_t *sim, node_t *self, const mint_reply_t *reply)
{
    sent_mint_t *sent = s_find (self, reply->request);
    if (sent && sent->last_us > 0 && reply->status != STATUS_OK)
        sent->refused_us = sim->now_us;
}

uint64_t repeated_mints_search_us (const sim_t *sim, const call_t *attempt)
{
    const sent_mint_t *mints = sim->nodes[attempt->node].mints;
    uint64_t max_us = 0;
    for (const sent_mint_t *mint = mints; mint < mints + SENT_MINTS_COUNT; mint++)
        if (mint->key == attempt->key && mint->first_us >= attempt->sent_us &&
            mint->last_us > mint->first_us + max_us)
            max_us = mint->last_us - mint->first_us;
    return max_us;
}

bool repeated_mints_refused (const sim_t *sim, const call_t *attempt)
{
    const sent_mint_t *mints = sim->nodes[attempt->node].mints;
    for (size_t i = 0; i < SENT_MINTS_COUNT; i++)
        if (mints[i].key == attempt->key && mints[i].refused_us > attempt->sent_us)
            return true;
    return false;
}
