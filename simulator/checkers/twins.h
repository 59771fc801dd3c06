/*  twins.h - values that return because one put has made two versions.
 *
 *  Checkers `resurrection-by-twin` and `false-siblings-by-twin`: as `resurrection` and
 *  `false-siblings`, for such a put. The versions are counted in the stores, so a resend that made
 *  no second one is judged like any put.
 *
 *  A twin may return only if the remover's context lacks the witness. So that this excuses no more
 *  than docs/consistency.md does, it counts only before the put's `ok`, or if that reply had the
 *  witness. Checker `witness`: each later read whose quorum overlaps has it too.
 */
#ifndef CARTWHEEL_SIM_TWINS_H
#define CARTWHEEL_SIM_TWINS_H

#include "simulator/sim_state.h"

/*  Call after the replica's step with the message. Notes the versions of a minted write: their
 *  number, and under last-write-wins their times. */
void twins_stored (sim_t *sim, const node_t *self, const message_t *message);

/*  The fields, as bits, whose witness of that put_id a client's context covers. */
uint8_t twins_witnessed (uint32_t key, bytes_t context, const uint8_t *put_id);

/*  Notes the context of an `ok`. */
void twins_answered (const sim_t *sim, const call_t *attempt, bytes_t context,
                     const uint8_t *put_id, last_ok_t *ok);

/*  Judges the context of a read that shows the put, and overlaps with its first `ok`. */
void twins_read (sim_t *sim, const past_write_t *put, bytes_t context);

/*  A value that is shown after a write has removed it. */
typedef struct {
    bool doubled; /* its put has made two versions */
    bool latest;  /* the last write wins in its field */
    unsigned field;
    uint64_t tried_us;   /* when its put was last sent */
    last_ok_t ok;        /* of its put */
    uint64_t removed_us; /* when that write was first sent */
    uint8_t witnessed;   /* by that write's context */
    bool deleted;        /* that write is a delete */
} comeback_t;

comeback_t twins_comeback (const sim_t *sim, const past_write_t *put, const past_write_t *by);

/*  The checker that reports it: `usual`, unless it may be a twin. NULL if it may stay. */
const char *twins_checker (comeback_t comeback, const char *usual);

#endif
