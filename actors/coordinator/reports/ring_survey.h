/*  ring_survey.h - keeps all that `status` finds by walking the partitions.
 *
 *  Each client asks for `status`, and the thread that answers also coordinates all requests. So a
 *  walk is repeated only if its input has changed. The survey of the slots depends on the ring
 *  alone. That of the service also depends on what each member can do, which changes with time and
 *  with many messages. So each call compares those abilities, and no other module reports a change.
 */
#ifndef CARTWHEEL_RING_SURVEY_H
#define CARTWHEEL_RING_SURVEY_H

#include "core/availability.h"

typedef struct coordinator coordinator_t;

typedef struct {
    uint64_t slots;
    uint64_t rebuilding; /* the number of `slots` that are being rebuilt */
} member_load_t;

/*  A slot in whose transfer or rebuild this node has a part. */
typedef struct {
    slot_id_t id;
    const char *phase; /* The name of the slot's phase, as `status` shows it. */
} busy_slot_t;

typedef struct {
    bool known;
    bool ready; /* The ring is settled, and this node's slots answer reads. */
    /* How many slots have yet to open or to close (replication_steps). */
    uint64_t steps;
    uint64_t moves; /* The number of slots that have a next owner. */
    /* The partitions with several replicas on one machine (crowding_survey). */
    machine_status_t machines;
    member_load_t *loads; /* The load of each member, in the order of the ring's members. */
    busy_slot_t *busy;
    size_t busy_count;
} slots_survey_t;

typedef struct {
    uint32_t id;
    unsigned blocks; /* A bit for each block of slots in which the region has a slot. */
    uint32_t n;      /* The fewest open slots that a partition has in the region. */
    /* These flags go into the fields of the same names in region_status, which defines them. */
    bool complete, votes, needed, suffices;
} region_survey_t;

typedef struct {
    /* Each member has a byte of flags, such as "reachable". Without a survey, there are none. */
    bytes_t abilities;
    availability_t availability;
    region_survey_t *regions; /* The regions of all members, if the cluster has regions. */
    size_t regions_count;
    /* With regions, the most votes of regions that any partition needs. */
    uint8_t votes_needed;
    uint64_t unsettled; /* The number of partitions whose voters have yet to change. */
    /* The zones that may each fail as a whole. If its `items` is NULL, zones are not reported. */
    label_list_t spare_zones;
} service_survey_t;

/*  Zeroed: nothing is known. It owns its lists, and borrows names from the ring. */
typedef struct {
    slots_survey_t slots;
    service_survey_t service;
} ring_survey_t;

/*  Call it whenever the ring is replaced. */
void ring_survey_clear (ring_survey_t *self);

/*  These need a ring. Their results are valid during the present step. */
const slots_survey_t *ring_survey_slots (coordinator_t *self);
const service_survey_t *ring_survey_service (coordinator_t *self);

#endif
