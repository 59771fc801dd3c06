/*  counts.h - compares counts with the replies to their adds.
 *
 *  Checker `counted`: an add that was answered `ok` is in the count once. An add that was refused
 *  at each try is not in it. Any other add is in it at most once. So is an add that has lost w
 *  disks (lost_disks.h).
 */
#ifndef CARTWHEEL_SIM_COUNTS_H
#define CARTWHEEL_SIM_COUNTS_H

#include "simulator/sim_state.h"

/*  One add, with all its tries. */
typedef struct {
    uint32_t key;
    uint32_t place;     /* the base-4 digit of the count that this add has */
    uint32_t sent;      /* the number of tries */
    uint32_t refused;   /* tries that the node refused without counting */
    uint32_t lost;      /* the disks that have lost the add since its key's owners were equal */
    uint8_t unnoticed;  /* A node with such a disk may answer reads without the increment. */
    bool forfeit;       /* `lost` has reached w: it may be gone (checkers/lost_disks.h) */
    uint64_t acked_us;  /* when a node first answered `ok`; 0: never */
    uint64_t strict_us; /* when a node first answered `ok` to a strict add; 0: never */
    locality_t scope;   /* the scope of the try that was first answered `ok` */
    locality_t strict_scope;
} added_once_t;

typedef struct {
    added_once_t *adds; /* It has room for each operation of the plan. */
    uint32_t adds_count;
} counts_history_t;

/*  Adds this checker to the run, with an empty history. */
void counts_begin (sim_t *sim);
/*  Returns that history, or NULL if the run does not have this checker. */
counts_history_t *counts_history (const sim_t *sim);
/*  Returns the number of adds in the history, or 0 if the run has none. */
uint32_t counts_adds (const sim_t *sim);

/*  Checks and records the reply to an add. One that only asks for a ticket needs no history. */
void counts_answer (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame);

#endif
