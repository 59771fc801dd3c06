/*  guessed_write.h - a conditional write whose client has not read the key, and the replies from
 *  which a client makes such guesses (docs/internals/gateway-protocol.md).
 *
 *  The tag of a guess names the visible versions that the client expects. A client cannot know the
 *  revision of a key that has expired, or that others have deleted. So a guess may have a *bound*,
 *  a recent time: each revision up to it matches. The write's ballot lies beyond the bound, and so
 *  does its revision. The bound thus serves a resend as the revision of an ordinary tag does.
 *
 *  A refusal shows the key, if a decided get could answer at that moment. So a wrong guess replaces
 *  a get. Each token that may write a key may read it too (permission.h).
 */
#ifndef CARTWHEEL_GUESSED_WRITE_H
#define CARTWHEEL_GUESSED_WRITE_H

#include "actors/coordinator/coordinator_state.h"

/*  Takes `guess` and `show` for a conditional write that has its tag. */
void guessed_write_take (operation_t *operation, const request_t *request);

/*  Returns true if the bound is so far ahead of the cluster's time that no ballot may follow it. */
bool guessed_write_is_early (const coordinator_t *self, const operation_t *operation);

/*  Returns true if the write is a guess, and its new vote would store a promise even if it is
 *  wrong. */
bool guessed_write_must_look (coordinator_t *self, const operation_t *operation);

/*  Works as paxos_judge. */
paxos_verdict_t guessed_write_judge (const coordinator_t *self, const operation_t *operation,
                                     const object_t *state);

/*  Answers `changed`. `state` is what a decided get would show now, or NULL. */
void guessed_write_refuse (coordinator_t *self, operation_t *operation, const object_t *state,
                           effects_t *effects);

/*  Gives the `ok` of a conditional write its `guess_time` and `shown`, if its client wants them. */
void guessed_write_conclude (coordinator_t *self, const operation_t *operation,
                             write_reply_t *written);

#endif
