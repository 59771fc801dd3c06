/*  row.c - see row.h. */
#include "row.h"

#include "ring.h"

#define WEIGHT_MOST 1000000.0

static bool s_exclusions_valid (const exclusion_list_t *exclusions)
{
    for (size_t i = 0; i < exclusions->count; i++) {
        const exclusion_t *item = &exclusions->items[i];
        if (item->time == 0 || item->time >= ROW_VERSION_MOST || item->after_time >= item->time)
            return false;
    }
    return true;
}

bool row_member_valid (const member_t *row)
{
    const bytes_t texts[] = {row->name, row->client, row->peer, row->gossip, row->zone};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        if (!bytes_printable (texts[i]))
            return false;
    return row->node != 0 && row->name.size > 0 && row->gossip.size > 0 && row->weight > 0 &&
           row->weight < WEIGHT_MOST && row->state <= MEMBER_REMOVED && row->version > 0 &&
           row->version < ROW_VERSION_MOST && row->joined < ROW_VERSION_MOST &&
           row->left < ROW_VERSION_MOST && row->boots < ROW_VERSION_MOST &&
           s_exclusions_valid (&row->exclusions) &&
           (row->public_key.size == 0 || row->public_key.size == LIMIT_PUBLIC_KEY_BYTES);
}

bool row_slot_valid (const identity_t *identity, const slot_t *row)
{
    return row->partition < identity->partitions && row->slot < identity->n && row->version > 0 &&
           row->version < ROW_VERSION_MOST && (row->owner != 0 || row->pending == 0) &&
           row->phase <= SLOT_DOUBT;
}
