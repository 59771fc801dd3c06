/*  guess.h - lets a round with a condition spare its read. It sends no requests.
 *
 *  The jobs run on a *guess*: the key as the reply to its last write has shown it, or else no key.
 *  Their write names that state, so the nodes check it (actors/coordinator/paxos/guessed_write.h).
 *  No reply leaves before its `ok`. If the jobs change nothing or depend on the time, the round
 *  reads. The refusal of a wrong guess usually shows the key, and then serves as the read.
 *
 *  A guess that gets no answer has an unknown outcome, whereas a read has none. So commands that
 *  may merge never guess, and the others only in a steady *flow*, in which a failure would meet
 *  some write anyway. Each kind of command has a *debt*, which wrong guesses raise. With much of
 *  it, the kind seldom guesses.
 */
#ifndef CARTWHEEL_GUESS_H
#define CARTWHEEL_GUESS_H

#include "flight.h"

/*  Takes a new round. If it should guess, gives it `guess` and its `read`, and returns true. */
bool guess_begin (flight_t *flight);
/*  Gives the conditional write of any round `guess` and `show`, as needed. */
void guess_describe_write (flight_t *flight, request_t *write);

/*  Takes the outcome of any request of a round, before its `done`. */
void guess_note_outcome (flight_t *flight);
/*  Takes the `ok` of any write. */
void guess_note_written (flight_t *flight, const write_reply_t *written);
/*  Ends a guess that was of no use, and lets its jobs wait again. `refused`: its write has got
 *  `changed`. Returns true if that reply has given the round a new `read`. */
bool guess_drop (flight_t *flight, bool refused);

#endif
