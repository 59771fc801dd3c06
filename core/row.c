/*  row.c - see row.h. */
#include "row.h"

#define WEIGHT_MAX 1000000.0

uint8_t row_first_n (const identity_t *identity)
{
    return identity->first_n != 0 ? identity->first_n : identity->n;
}

slot_t row_blank (const identity_t *identity, uint32_t partition, uint8_t slot)
{
    return (slot_t){.partition = partition,
                    .slot = slot,
                    .region = identity->first_region,
                    .stage = slot < row_first_n (identity) ? STAGE_OPEN : STAGE_CLOSED};
}

void row_widen (identity_t *identity, uint8_t slot)
{
    identity->first_n = row_first_n (identity);
    identity->n = slot + 1;
}

static bool s_exclusions_valid (const exclusion_list_t *exclusions)
{
    for (size_t i = 0; i < exclusions->count; i++) {
        const exclusion_t *item = &exclusions->items[i];
        if (item->time == 0 || item->time >= ROW_VERSION_MAX || item->after_time >= item->time)
            return false;
    }
    return true;
}

static bool s_factors_valid (const member_t *row)
{
    const factor_list_t *list = &row->replicas;
    for (size_t i = 0; i < list->count; i++)
        if ((list->count > 1 && list->items[i].n > LIMIT_REGION_REPLICAS) ||
            (i > 0 && list->items[i - 1].region >= list->items[i].region))
            return false;
    return (row->replicas_time == 0) == (list->count == 0);
}

bool row_member_valid (const member_t *row)
{
    const bytes_t texts[] = {row->name, row->client, row->peer,    row->gossip,
                             row->zone, row->region, row->machine, row->shard_of};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        if (!bytes_printable (texts[i]))
            return false;
    return row->node != 0 && row->name.size > 0 && row->gossip.size > 0 && row->weight > 0 &&
           row->weight < WEIGHT_MAX && row->state <= MEMBER_REMOVED && row->version > 0 &&
           row->version < ROW_VERSION_MAX && row->joined < ROW_VERSION_MAX &&
           row->left < ROW_VERSION_MAX && row->boots < ROW_VERSION_MAX &&
           s_exclusions_valid (&row->exclusions) && row->replicas_time < ROW_VERSION_MAX &&
           s_factors_valid (row) && row->spread_time < ROW_VERSION_MAX &&
           (row->shard == 0) == (row->shard_of.size == 0) &&
           (row->public_key.size == 0 || row->public_key.size == LIMIT_PUBLIC_KEY_BYTES);
}

static bool s_voters_valid (const slot_t *row)
{
    if (row->voter_1 == 0 && row->voter_2 == 0)
        return row->term != 0 || row->voter_0 == 0;
    return row->term != 0 && row->voter_0 < row->voter_1 && row->voter_1 < row->voter_2;
}

bool row_slot_valid (const identity_t *identity, const slot_t *row)
{
    return row->partition < identity->partitions &&
           row->slot < (row->stage > 0 ? LIMIT_N : identity->n) &&
           (row_stage (row) != STAGE_CLOSED || row->owner == 0) && row->version > 0 &&
           row->version < ROW_VERSION_MAX && (row->owner != 0 || row->pending == 0) &&
           row->phase <= SLOT_DOUBT && row->term <= INT32_MAX && s_voters_valid (row);
}
