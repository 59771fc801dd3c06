/*  flight.h - a round that is under way, and what becomes of its jobs. It neither reads nor writes.
 *
 *  The jobs of one root that follow each other are a *unit*. No round splits a unit.
 */
#ifndef CARTWHEEL_FLIGHT_H
#define CARTWHEEL_FLIGHT_H

#include "round_table.h"

#define FLIGHT_NO_ANSWER "an earlier write of this key got no answer"

typedef struct {
    order_t order;
    void (*done) (order_t *order); /* takes the outcome of that order */
    concurrency_limit_request_t first;
    round_t *round;
    request_t request;
    size_t early; /* how many jobs belong to the round; all came before its read */
    method_t method;
    uint64_t began_ms, read_ms;
    uint64_t sent_us; /* of the present request */
    bytes_t frame;
    get_reply_t read;
    absence_level_t absence; /* How far `read` is trusted without its quorum; 0: fully. */
    bool lowered;            /* The read asks only one node (doubtful_read.h). */
    key_details_t details;
    bool detailed;
    bool catching_up; /* The reply to one of its requests has said so. */
    bool passes;      /* It has begun while the key waited for its turn. */
    fast_path_t fast_path;
    bool wide; /* Read the whole key, as a narrow read was refused or not enough. */
    bool lazy; /* Its read may spare renewals (lazy_renewal.h). */
    key_copy_t copy;
    job_list_t taken; /* the jobs that have run */
    uint8_t put_id[CW_PUT_ID_BYTES];
} flight_t;

/*  A client that does not read gets only the reply that it needs next. */
bool flight_may_run (const job_t *job);
/*  Takes the jobs for this round, and runs them unless `copy` is NULL. Once a job is passed over,
 *  so are the later ones of its connection, because the sums of replies only grow here. Returns
 *  whether all taken jobs have run. */
bool flight_take (flight_t *self, key_copy_t *copy);
/*  Lets the taken jobs wait again, before all others. Returns the number of their units. */
size_t flight_put_back (flight_t *self);
bool flight_has_several_units (const flight_t *self);
/*  Finishes the taken jobs up to the unit of `root`; NULL: all. */
void flight_finish (flight_t *self, const job_t *root);
/*  Tells the jobs how long they have waited for the request that has just ended (slow_log.h). */
void flight_note_wait (const flight_t *self);
/*  Notes if the request that has just ended rests on owners that are catching up. The jobs then
 *  count as merged, but keep their method. */
void flight_note_catching_up (flight_t *self);
void flight_clear_request (flight_t *self);
void flight_clear_read (flight_t *self);
/*  Finishes the taken jobs, frees the flight, and makes the key due if jobs wait. */
void flight_land (flight_t *self);
/*  Fails the taken jobs, or the next ones if none was taken, and lands. */
void flight_fail (flight_t *self, outcome_t outcome, const char *why);

#endif
