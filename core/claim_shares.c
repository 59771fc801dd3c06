/*  claim_shares.c - see claim_state.h. Slots are divided by weight among the zones, then among the
 *  machines of each, and then among their members, each up to its capacity. Integers give the same
 *  result on every machine.
 *
 *  The members of a machine may name different zones. So a share goes to a *group*: the present
 *  members of one zone on one machine.
 */
#include "claim_state.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "apportion.h"

typedef struct {
    uint32_t zone;
    uint32_t machine;
    uint32_t members;
    uint32_t first, last; /* members of the group, as indexes of assignees */
    uint64_t units;
} group_t;

typedef struct {
    group_t *items; /* zone by zone, each in the order of their first members */
    uint32_t count;
    uint32_t *next; /* of each assignee: the next one in its group */
} groups_t;

static groups_t s_group (const claim_t *self)
{
    groups_t groups = {.items = memory_new (self->count, sizeof (group_t)),
                       .next = memory_new (self->count, sizeof (uint32_t))};
    group_t **latest = memory_new (self->count, sizeof (group_t *)); /* of each machine */
    for (size_t i = 0; i < self->count; i++) {
        uint32_t who = self->by_zone[i], machine = self->assignment.machines[who];
        const assignee_t *assignee = &self->assignees[who];
        if (!assignee->present)
            continue;
        group_t *group = latest[machine];
        if (group == NULL || group->zone != assignee->zone) {
            group = latest[machine] = &groups.items[groups.count++];
            *group = (group_t){.zone = assignee->zone, .machine = machine, .first = who};
        } else
            groups.next[group->last] = who;
        group->last = who;
        group->members++;
        group->units += assignee->units;
    }
    free (latest);
    return groups;
}

/*  How many replicas of a partition the zones can hold under these limits. `rooms` gets the number
 *  of each zone. */
static uint32_t s_zone_places (claim_t *self, const groups_t *groups, uint32_t zone_max,
                               uint32_t machine_max)
{
    uint32_t places = 0;
    memset (self->rooms, 0, self->zones * sizeof *self->rooms);
    for (const group_t *group = groups->items; group < groups->items + groups->count; group++) {
        uint32_t *room = &self->rooms[group->zone];
        uint32_t more = MIN_OF (MIN_OF (group->members, machine_max), zone_max - *room);
        *room += more;
        places += more;
    }
    return places;
}

/*  Likewise for the machines, whatever their zones. */
static uint32_t s_machine_places (claim_t *self, const groups_t *groups, uint32_t machine_max)
{
    uint32_t places = 0;
    memset (self->rooms, 0, self->count * sizeof *self->rooms);
    for (const group_t *group = groups->items; group < groups->items + groups->count; group++) {
        uint32_t more = MIN_OF (group->members, machine_max - self->rooms[group->machine]);
        self->rooms[group->machine] += more;
        places += more;
    }
    return places;
}

/*  Finds the fewest replicas of a partition that one zone must be allowed to hold, so that all have
 *  a place, and then the fewest for one machine. With n zones on n machines, both are 1. */
static void s_limit (claim_t *self, const groups_t *groups, uint32_t replicas)
{
    uint32_t zone_max = 1, machine_max = 1;
    while (s_zone_places (self, groups, zone_max, replicas) < replicas)
        zone_max++;
    while (s_machine_places (self, groups, machine_max) < replicas ||
           s_zone_places (self, groups, zone_max, machine_max) < replicas)
        machine_max++;
    self->assignment.zone_max = zone_max;
    self->assignment.machine_max = machine_max;
}

/*  Divides `total` slots among the members of the group. */
static void s_share_group (claim_t *self, const groups_t *groups, const group_t *group,
                           uint32_t total)
{
    for (uint32_t i = 0, who = group->first; i < group->members; i++, who = groups->next[who]) {
        self->weights[i] = self->assignees[who].units;
        self->rooms[i] = self->partitions;
    }
    apportion (self->weights, self->rooms, self->parts, group->members, total);
    for (uint32_t i = 0, who = group->first; i < group->members; i++, who = groups->next[who])
        self->assignees[who].share = self->parts[i];
}

/*  Divides `total` slots among the groups of the zone that begins at `first`. `totals` gets their
 *  parts. Returns the next zone's first group. */
static uint32_t s_share_zone (claim_t *self, const groups_t *groups, uint32_t first, uint32_t total,
                              uint32_t *totals)
{
    const group_t *ours = groups->items + first;
    uint32_t count = 0;
    for (; first + count < groups->count && ours[count].zone == ours->zone; count++) {
        self->weights[count] = ours[count].units;
        self->rooms[count] =
            MIN_OF (ours[count].members, self->assignment.machine_max) * self->partitions;
    }
    apportion (self->weights, self->rooms, totals + first, count, total);
    return first + count;
}

/*  Returns the slots of each zone, for the caller to free. */
static uint32_t *s_share_zones (claim_t *self, const groups_t *groups, uint32_t replicas)
{
    uint32_t *totals = memory_new (self->zones, sizeof *totals);
    s_zone_places (self, groups, self->assignment.zone_max, self->assignment.machine_max);
    for (uint32_t zone = 0; zone < self->zones; zone++) {
        self->rooms[zone] *= self->partitions;
        self->weights[zone] = 0;
    }
    for (uint32_t i = 0; i < groups->count; i++)
        self->weights[groups->items[i].zone] += groups->items[i].units;
    apportion (self->weights, self->rooms, totals, self->zones,
               (uint64_t) replicas * self->partitions);
    return totals;
}

void claim_share (claim_t *self)
{
    uint32_t present = 0;
    for (size_t i = 0; i < self->count; i++) {
        present += self->assignees[i].present;
        self->assignees[i].share = 0;
    }
    groups_t groups = s_group (self);
    s_limit (self, &groups, MIN_OF (present, self->n));
    uint32_t *of_zones = s_share_zones (self, &groups, MIN_OF (present, self->n));
    uint32_t *of_groups = memory_new (groups.count, sizeof *of_groups);
    for (uint32_t i = 0; i < groups.count;)
        i = s_share_zone (self, &groups, i, of_zones[groups.items[i].zone], of_groups);
    for (uint32_t i = 0; i < groups.count; i++)
        s_share_group (self, &groups, &groups.items[i], of_groups[i]);
    free (of_groups);
    free (of_zones);
    free (groups.next);
    free (groups.items);
}
