/*  twins.h - values that return because one put has made two versions.
 *
 *  Checkers `resurrection-by-twin` and `false-siblings-by-twin`: as `resurrection` and
 *  `false-siblings`, for such a put. The versions are counted in the stores, so a resend that made
 *  no second one is judged like any put.
 *
 *  A twin may return only if the remover's context lacks the witness. As in consistency.md,
 *  that excuse holds only for a removal before the put's `ok`, or if that reply had the witness.
 *  Checker `witness`: each later read whose quorum overlaps has that witness too.
 */
#ifndef CARTWHEEL_SIM_TWINS_H
#define CARTWHEEL_SIM_TWINS_H

#include "simulator/sim_state.h"

/*  Call after the replica's step with the message. Notes the versions of a minted write: their
 *  number, and under last-write-wins their times. */
void twins_stored (sim_t *sim, const node_t *self, const message_t *message);

/*  Returns, as bits, the fields in which a client's context covers the witness of `put_id`. */
uint8_t twins_witnessed (uint32_t key, bytes_t context, const uint8_t *put_id);

/*  Records a successful reply in `ok`, unless a later try of the put has one already. */
void twins_answered (const sim_t *sim, const call_t *attempt, bytes_t context,
                     const uint8_t *put_id, last_ok_t *ok);

/*  Checks the context of a read that shows the put, and meets the quorum of its first `ok`. */
void twins_read (sim_t *sim, const past_write_t *put, bytes_t context);

/*  A value that is shown after a write has removed it. */
typedef struct {
    bool doubled; /* The value's put has made two versions. */
    bool latest;  /* Last-write-wins applies to the value's field. */
    unsigned field;
    uint64_t tried_us;   /* when its put was last sent */
    last_ok_t ok;        /* of its put */
    uint64_t removed_us; /* when the removing write was first sent */
    uint8_t witnessed;   /* the fields whose witness the removing write covers, as bits */
    bool deleted;        /* The removing write is a delete. */
} comeback_t;

comeback_t twins_comeback (const sim_t *sim, const past_write_t *put, const past_write_t *by);

/*  Returns NULL if the value may stay, or else its checker: `usual`, unless it may be a twin. */
const char *twins_checker (const sim_t *sim, comeback_t comeback, const char *usual);

#endif
