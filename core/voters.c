/*  voters.c - see voters.h. */
#include "voters.h"

#include <string.h>

#include "hash.h"

static_assert (LIMIT_REGIONS == 3, "a row names three voters");

/* ---- records ---- */

static voters_t s_record (const slot_t *row)
{
    return (voters_t){.term = row->term, .regions = {row->voter_0, row->voter_1, row->voter_2}};
}

/*  Two authors may begin the same term. The voters then give the order. */
static bool s_is_above (voters_t one, voters_t other)
{
    if (one.term != other.term)
        return one.term > other.term;
    for (size_t i = 0; i < LIMIT_REGIONS; i++)
        if (one.regions[i] != other.regions[i])
            return one.regions[i] > other.regions[i];
    return false;
}

voters_t voters_of (const slot_t *rows, size_t count)
{
    voters_t highest = {0};
    for (size_t i = 0; i < count; i++)
        if (rows[i].term != 0 && s_is_above (s_record (&rows[i]), highest))
            highest = s_record (&rows[i]);
    return highest;
}

bool voters_raise (slot_t *row, voters_t record)
{
    if (!s_is_above (record, s_record (row)))
        return false;
    row->term = record.term;
    row->voter_0 = record.regions[0];
    row->voter_1 = record.regions[1];
    row->voter_2 = record.regions[2];
    return true;
}

bool voters_are_settled (voters_t self)
{
    return self.term != 0 && self.term % 2 == 0;
}

bool voters_are_unsettled (voters_t self)
{
    return self.term % 2 == 1;
}

uint8_t voters_count (voters_t self)
{
    return self.regions[1] != 0 ? LIMIT_REGIONS : 1;
}

bool voters_include (voters_t self, uint32_t region)
{
    return self.regions[0] == region ||
           (region != 0 && (self.regions[1] == region || self.regions[2] == region));
}

/* ---- the choice ---- */

coshards_t voters_coshards (const partition_view_t *view)
{
    const member_list_t members = {.items = (member_t *) view->members,
                                   .count = view->members_count};
    return machines_find_coshards (&members, view->rows, view->count);
}

static bool s_has_open_owner (const partition_view_t *view, uint32_t region)
{
    for (const slot_t *row = view->rows; row < view->rows + view->count; row++)
        if (row->region == region && row->owner != 0 && row_stage (row) == STAGE_OPEN)
            return true;
    return false;
}

/*  Returns true if enough open slots of the region have owners for it to vote. */
static bool s_has_majority (const partition_view_t *view, uint32_t region)
{
    unsigned open = 0, filled = 0;
    for (const slot_t *row = view->rows; row < view->rows + view->count; row++)
        if (row->region == region && row_stage (row) == STAGE_OPEN) {
            open++;
            filled |= (unsigned) (row->owner != 0) << (row - view->rows);
        }
    coshards_t coshards = voters_coshards (view);
    return 2 * machines_count_slots (&coshards, filled) > open;
}

bytes_t voters_name (const partition_view_t *view, uint32_t region)
{
    for (size_t i = 0; i < view->members_count; i++)
        if (region_id (view->members[i].region) == region)
            return region_shown (view->members[i].region);
    return bytes_view (NULL, 0);
}

static bool s_is_preferred (const partition_view_t *view, const factor_t *one,
                            const factor_t *other, uint32_t first_region)
{
    if (one->decides != other->decides)
        return one->decides;
    if (one->n != other->n)
        return one->n > other->n;
    if (one->region == first_region || other->region == first_region)
        return one->region == first_region;
    return bytes_compare (voters_name (view, one->region), voters_name (view, other->region)) < 0;
}

voters_t voters_choose (const partition_view_t *view, const replication_t *wanted,
                        uint32_t first_region)
{
    voters_t all = {0};
    size_t count = 0;
    const factor_t *best = NULL;
    bool any = false;
    for (const factor_t *one = wanted->regions; one < wanted->regions + wanted->count; one++)
        any = any || s_has_majority (view, one->region);
    for (const factor_t *one = wanted->regions; one < wanted->regions + wanted->count; one++) {
        if (!(any ? s_has_majority : s_has_open_owner) (view, one->region))
            continue;
        all.regions[count++] = one->region;
        if (best == NULL || s_is_preferred (view, one, best, first_region))
            best = one;
    }
    if (count == LIMIT_REGIONS)
        return all;
    if (best != NULL)
        return (voters_t){.regions = {best->region}};
    /* All data is in regions that are to be emptied. */
    const slot_t *author = voters_author (view);
    return (voters_t){.regions = {author != NULL ? author->region : first_region}};
}

bool voters_are_due (const partition_view_t *view, const replication_t *wanted,
                     uint32_t first_region, voters_t *next)
{
    voters_t record = voters_of (view->rows, view->count);
    if (record.term == 0 && wanted->count < 2)
        return false;
    *next = voters_choose (view, wanted, first_region);
    next->term = (record.term + 1) | 1;
    return record.term == 0 || memcmp (next->regions, record.regions, sizeof record.regions) != 0;
}

bool voters_are_at_rest (const partition_view_t *view, const replication_t *wanted,
                         uint32_t first_region)
{
    voters_t next;
    return !voters_are_unsettled (voters_of (view->rows, view->count)) &&
           !voters_are_due (view, wanted, first_region, &next);
}

/* ---- the steps of a change ---- */

bool voters_has_member (const partition_view_t *view, uint32_t region)
{
    for (size_t i = 0; i < view->members_count; i++)
        if (view->members[i].state <= MEMBER_LEAVING &&
            region_id (view->members[i].region) == region)
            return true;
    return false;
}

bool voters_are_gone (const partition_view_t *view)
{
    voters_t record = voters_of (view->rows, view->count);
    unsigned left = 0;
    for (uint8_t i = 0; i < voters_count (record); i++)
        left += voters_has_member (view, record.regions[i]);
    return voters_are_settled (record) && 2 * left <= voters_count (record);
}

const slot_t *voters_author (const partition_view_t *view)
{
    for (const slot_t *row = view->rows; row < view->rows + view->count; row++)
        if (row->owner != 0 && row_stage (row) == STAGE_OPEN && slot_is_whole (row))
            return row;
    return NULL;
}

/*  Returns true if the member, or another shard of its node, owns a slot of the partition. */
static bool s_holds (const partition_view_t *view, const member_t *member)
{
    for (const member_t *one = view->members; one < view->members + view->members_count; one++)
        for (uint8_t slot = 0; slot < view->count; slot++)
            if (view->rows[slot].owner == one->node && machines_share_node (one, member))
                return true;
    return false;
}

/*  Returns true if a node of the region owns no slot of the partition. */
static bool s_has_idle_member (const partition_view_t *view, uint32_t region)
{
    for (size_t i = 0; i < view->members_count; i++) {
        const member_t *member = &view->members[i];
        if (member->state <= MEMBER_LEAVING && region_id (member->region) == region &&
            !s_holds (view, member))
            return true;
    }
    return false;
}

bool voters_is_still (const partition_view_t *view)
{
    for (const slot_t *row = view->rows; row < view->rows + view->count; row++) {
        bool busy = row->owner != 0 ? row->pending != 0 || !slot_is_whole (row)
                                    : row_serves (row) && s_has_idle_member (view, row->region);
        if (busy || row_changes (row))
            return false;
    }
    return true;
}

bool voters_may_settle (const partition_view_t *view)
{
    voters_t record = voters_of (view->rows, view->count);
    if (!voters_are_unsettled (record))
        return false;
    for (const slot_t *row = view->rows; row < view->rows + view->count; row++)
        if (row->owner != 0 && s_is_above (record, s_record (row)))
            return false;
    for (uint8_t i = 0; i < voters_count (record); i++)
        if (!s_has_open_owner (view, record.regions[i]))
            return false;
    return voters_is_still (view);
}

uint32_t row_stages (const slot_t *rows, uint8_t count)
{
    uint32_t sum = 0;
    voters_t record = voters_of (rows, count);
    for (uint8_t i = 0; i < count; i++)
        sum += rows[i].version != 0 ? rows[i].stage : 0;
    for (uint8_t i = 0; i < count && voters_are_unsettled (record); i++)
        sum += (uint32_t) rows[i].version;
    if (record.term != 0)
        sum += (uint32_t) hash_bytes (bytes_view (&record, sizeof record));
    return sum;
}
