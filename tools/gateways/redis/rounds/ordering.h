/*  ordering.h - the rule that makes a key's writes take effect one after another, through any
 *  number of gateways. It chooses how each round reads and writes, and sends no requests.
 *
 *  A round first asks a majority of the key's owners. Each write whose outcome depends on its read
 *  is *decided*: it is stored only if no other decided write came in between. Plain SETs and
 *  renewals need no decision, since a decided write yields to what it has not read.
 *
 *  If that first try fails, conditional commands fail too. So do all others if it was only late or
 *  defeated. Otherwise they get a *second try* with the quorums of the options, in which writes
 *  merge. Relaxed keys have only that try. Each command on an exact key counts as conditional,
 *  even a read.
 *
 *  With regions and the quorum `local`, an unconditional write is decided only if the key has a
 *  revision, or if its MULTI has read the key.
 */
#ifndef CARTWHEEL_ORDERING_H
#define CARTWHEEL_ORDERING_H

#include "flight.h"

/*  Chooses the method of the key's next round. Returns how many of the waiting jobs belong to that
 *  round, or 0 if none may run. */
size_t ordering_plan (const round_t *round, method_t *method);

/*  Returns true if one of the first `count` jobs may need a decided write, and can get one. */
bool ordering_expects_decision (const round_t *round, size_t count, method_t method);
/*  Like ordering_plan, for a key whose writers wait. It moves the reads to the front that follow no
 *  write of their own connection. */
size_t ordering_plan_reads (round_t *round, method_t *method);

/*  Takes a round whose jobs have run on a plain read. Returns true if they must run again on a
 *  decided one. */
bool ordering_wants_decision (const flight_t *flight);
/*  Takes a round whose jobs have run. If they need it, makes the copy's write conditional. */
void ordering_condition (flight_t *flight);

/*  These give a request its `strict`, and its `r` or `w`. */
void ordering_describe_read (const flight_t *flight, request_t *get);
void ordering_describe_write (const flight_t *flight, request_t *write);
/*  Returns how many replicas answer a read of this method. */
uint32_t ordering_r (const service_t *service, method_t method);

/*  Returns true if the round is a first try, and none of its jobs must fail with it. */
bool ordering_may_merge (const flight_t *flight);
/*  Turns the round into a second try, for the reason `why`. */
void ordering_merge (flight_t *flight, const char *why);
/*  Does so if the round may merge, and its partition has lacked a majority in the last second. */
void ordering_recall (flight_t *flight);
/*  Remembers for a second that the key's partition has no majority for this method. */
void ordering_note_outage (const round_t *round, method_t method);
bool ordering_has_outage (const round_t *round, method_t method, uint64_t now_ms);

/*  Ends a first try that has failed, and lands. Its jobs fail, or wait for their second try if
 *  `merges` allows one. With OUTCOME_UNKNOWN, all that have written fail, since they must not take
 *  effect twice. The others get another first try. */
void ordering_give_way (flight_t *flight, outcome_t outcome, bool merges, const char *why);

#endif
