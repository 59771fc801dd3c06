/*  claim_state.h - a claim while it is folded: claim.c takes the steps, and claim_shares.c says how
 *  many slots each assignee should have. */
#ifndef CARTWHEEL_CLAIM_STATE_H
#define CARTWHEEL_CLAIM_STATE_H

#include "assignment.h"
#include "claim.h"

#define NOBODY ASSIGNMENT_NOBODY

/*  A member that is no further shard, in the order of joining. */
typedef struct {
    uint64_t node;
    const member_t *member; /* in the list of the current call */
    uint64_t units;         /* its weight, as a whole number */
    uint32_t zone;
    uint32_t machine; /* the first assignee on it */
    bool present;     /* joined, and not left yet */
    uint32_t held;
    uint32_t share;
} assignee_t;

/*  An entry of the membership log. */
typedef struct {
    uint64_t at;   /* Lamport time */
    uint64_t node; /* 0: the spreading over machines begins */
    bool leaves;
    size_t row;   /* in the list of the current call */
    uint32_t who; /* the assignee */
} member_change_t;

/*  A hop of a search for a chain: `assignee` hands `place` to `to`. */
typedef struct {
    uint32_t to; /* NOBODY: not reached yet */
    size_t place;
} hop_t;

/*  A slot that one assignee could hand over. */
typedef struct {
    size_t place;
    uint32_t assignee;
} giver_t;

struct claim {
    uint32_t partitions;
    uint8_t n;
    member_change_t *changes; /* the log */
    size_t changes_count;
    size_t done;  /* entries that are folded */
    bool spreads; /* The beginning of the spreading is among the folded entries. */
    assignee_t *assignees;
    size_t count;
    uint32_t zones;          /* the number of zones, which are numbered from 0 */
    uint32_t *by_zone;       /* the assignees, zone by zone */
    assignment_t assignment; /* the owner of each slot, as an index in `assignees` */
    uint64_t *weights;       /* scratch of apportion: of zones or assignees */
    uint32_t *rooms;
    uint32_t *parts;
    hop_t *hops; /* scratch of a search: one for each assignee */
    uint32_t *queue;
    giver_t *givers;
};

/*  Sets the share of each assignee, and the assignment's limits for zones and machines. */
void claim_share (claim_t *self);

#endif
