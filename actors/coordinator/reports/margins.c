/*  margins.c - see margins.h. */
#include "margins.h"

#include <stdlib.h>
#include <string.h>

#include "core/vote_rule.h"
#include "messages/memory.h"
#include "actors/coordinator/load/paths.h"

#define ZONES_MAX 8u /* Each zone costs a pass over all partitions. */

/* ---- regions ---- */

/*  Adds one partition. `able` are its slots whose owners could vote. */
static void s_add_partition (const vote_rule_t *rule, unsigned able, service_survey_t *survey)
{
    for (size_t i = 0; i < survey->regions_count; i++) {
        region_survey_t *region = &survey->regions[i];
        const vote_region_t *own = vote_rule_find (rule, region->id);
        unsigned slots = own != NULL ? own->slots : 0;
        region->votes |= own != NULL && own->votes;
        region->needed |= !vote_rule_decides (rule, able & ~slots);
        region->suffices &= vote_rule_decides (rule, able & slots);
    }
    if (rule->need > survey->votes_needed)
        survey->votes_needed = rule->need;
}

static void s_survey_regions (const coordinator_t *self, service_survey_t *survey)
{
    const ring_t *ring = self->ring;
    const replication_t wanted = replication_of (ring);
    for (size_t i = 0; i < survey->regions_count; i++)
        survey->regions[i].suffices = true;
    uint16_t *able = paths_votes (self);
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++) {
        partition_view_t view = voters_view (ring, partition);
        vote_rule_t rule = vote_rule (&view, 0);
        s_add_partition (&rule, able[partition], survey);
        survey->unsettled +=
            !voters_are_at_rest (&view, &wanted, ring_identity (ring)->first_region);
    }
    free (able);
}

static void s_report_regions (const ring_t *ring, const service_survey_t *survey,
                              status_reply_t *status)
{
    const replication_t wanted = replication_of (ring);
    const factor_t *chosen = replication_deciding (&wanted);
    for (size_t i = 0; i < status->regions.count; i++) {
        region_status_t *region = &status->regions.items[i];
        const region_survey_t *found = margins_region (survey, region_id (region->name));
        GIVE (region_status, region, votes, found->votes);
        GIVE (region_status, region, needed, found->needed);
        GIVE (region_status, region, suffices, found->suffices);
        if (chosen != NULL && chosen->region == found->id)
            GIVE (region_status, region, chosen, true);
    }
    GIVE (status_reply, status, votes_needed, survey->votes_needed);
    GIVE (status_reply, status, unsettled, survey->unsettled);
}

/* ---- zones ---- */

typedef struct {
    const coordinator_t *coordinator;
    bytes_t name;
    size_t members;
    bool serves; /* At least one member of the zone serves. */
} zone_t;

static bool s_is_near (const ring_t *ring, const member_t *member)
{
    return member->state <= MEMBER_LEAVING && region_id (member->region) == ring_region (ring);
}

static bool s_outlives (const void *argument, uint64_t node)
{
    const zone_t *zone = argument;
    const member_t *member = ring_member (zone->coordinator->ring, node);
    return paths_is_spare (zone->coordinator, node) &&
           !(s_is_near (zone->coordinator->ring, member) && bytes_equal (member->zone, zone->name));
}

/*  Lists the named zones of this region. Returns 0 if they are too many, or if none has several
 *  members: the count of nodes that may fail then says it all. */
static size_t s_list_zones (const coordinator_t *self, zone_t zones[ZONES_MAX])
{
    size_t count = 0, members_count;
    bool several = false;
    const member_t *members = ring_members (self->ring, &members_count);
    for (const member_t *member = members; member < members + members_count; member++) {
        if (!s_is_near (self->ring, member) || member->zone.size == 0)
            continue;
        size_t i = 0;
        while (i < count && !bytes_equal (zones[i].name, member->zone))
            i++;
        if (i == ZONES_MAX)
            return 0;
        if (i == count)
            zones[count++] = (zone_t){.coordinator = self, .name = bytes_lend (member->zone)};
        zones[i].serves |= paths_serves (self, member->node);
        several |= ++zones[i].members > 1;
    }
    return several ? count : 0;
}

static int s_by_name (const void *one, const void *other)
{
    return bytes_compare (((const zone_t *) one)->name, ((const zone_t *) other)->name);
}

static void s_survey_zones (const coordinator_t *self, service_survey_t *survey)
{
    zone_t zones[ZONES_MAX];
    size_t count = s_list_zones (self, zones);
    if (count < 2)
        return;
    qsort (zones, count, sizeof *zones, s_by_name);
    label_list_t spare = {.items = memory_new (count, sizeof *spare.items)};
    for (const zone_t *zone = zones; zone < zones + count; zone++) {
        availability_t left = availability_compute (
            self->ring, &self->settings, ring_refused (&self->store_stats), s_outlives, zone);
        if (zone->serves && left.unreadable + left.unwritable + left.undecidable == 0)
            spare.items[spare.count++].name = zone->name;
    }
    survey->spare_zones = spare;
}

void margins_survey (const coordinator_t *self, service_survey_t *survey)
{
    if (survey->regions_count > 0)
        s_survey_regions (self, survey);
    s_survey_zones (self, survey);
}

void margins_report (const ring_t *ring, const service_survey_t *survey, status_reply_t *status)
{
    if (status->regions.count > 0)
        s_report_regions (ring, survey, status);
    label_list_t spare = survey->spare_zones;
    if (spare.items == NULL)
        return;
    spare.items = memory_new (spare.count + 1, sizeof *spare.items);
    memcpy (spare.items, survey->spare_zones.items, spare.count * sizeof *spare.items);
    GIVE (status_reply, status, spare_zones, spare);
}
