/*  twins.h - values that return because one put has made two versions.
 *
 *  Checkers `resurrection-by-twin` and `false-siblings-by-twin`: as `resurrection` and
 *  `false-siblings`, for such a put. The versions are counted in the stores, so a resend that made
 *  no second one is judged like any put.
 */
#ifndef CARTWHEEL_SIM_TWINS_H
#define CARTWHEEL_SIM_TWINS_H

#include "simulator/sim_state.h"

/*  Call after the replica's step with the message. Notes the versions of a minted write: their
 *  number, and under last-write-wins their times. */
void twins_stored (sim_t *sim, const node_t *self, const message_t *message);

/*  A value that is shown after a write has removed it. */
typedef struct {
    bool doubled;        /* its put has made two versions */
    bool latest;         /* the last write wins in its field */
    uint64_t tried_us;   /* when its put was last sent */
    uint64_t removed_us; /* when that write was first sent */
    bool deleted;        /* that write is a delete */
} comeback_t;

comeback_t twins_comeback (const sim_t *sim, const past_write_t *put, const past_write_t *by);

/*  The checker that reports it: `usual`, unless it may be a twin. NULL if it may stay: its client
 *  sent the put again after the other write, or the clocks decide. */
const char *twins_checker (comeback_t comeback, const char *usual);

#endif
