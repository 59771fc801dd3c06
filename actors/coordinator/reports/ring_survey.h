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
    const char *phase; /* as in `status` */
} busy_slot_t;

typedef struct {
    bool known;
    bool ready;                /* The ring is settled, and this node's slots answer reads. */
    uint64_t steps;            /* replication_steps */
    uint64_t moves;            /* slots that have a next owner */
    machine_status_t machines; /* crowding_survey */
    member_load_t *loads;      /* in the members' order */
    busy_slot_t *busy;
    size_t busy_count;
} slots_survey_t;

typedef struct {
    uint32_t id;
    unsigned blocks; /* a bit for each block of slots in which it has one */
    uint32_t n;      /* This and the following are as in region_status. */
    bool complete, votes, needed, suffices;
} region_survey_t;

typedef struct {
    bytes_t abilities; /* a byte for each member; empty: the survey is not known */
    availability_t availability;
    region_survey_t *regions; /* of all members, if the cluster has regions */
    size_t regions_count;
    uint8_t votes_needed;     /* with regions, as in status_reply */
    uint64_t unsettled;       /* as in status_reply */
    label_list_t spare_zones; /* as in status_reply; without `items`, zones are not reported */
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
