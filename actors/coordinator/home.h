/*  home.h - chooses the home of a write, which is the node that mints its version, and asks it.
 *
 *  This node is the home if it owns the key. Otherwise the home is a reachable owner that is
 *  neither suspected nor slow. If no owner is reachable, a fallback mints into its hint.
 *
 *  Each put has a put_id, so a mint can be repeated after a time-out. If the home is down or times
 *  out three times, another home mints with the same put_id. At worst the version then has a twin
 *  (repeats.h). In PHASE_TICKET the same requests only fetch a ticket (add.h).
 *
 *  A write is *in doubt* once the outcome of any mint is unknown. Its client must then get
 *  `unknown` in place of a refusal. Only this module keeps that fact.
 */
#ifndef CARTWHEEL_COORDINATOR_HOME_H
#define CARTWHEEL_COORDINATOR_HOME_H

#include "coordinator_state.h"

/*  Returns true if a mint may still be answered, or will be repeated on a newer ring. */
bool home_is_awaited (const operation_t *operation);
/*  Returns true if it is certain that no home has minted. Only then may the write be refused. */
bool home_minted_nothing (const operation_t *operation);

/*  Returns true if a mint that is no longer awaited may have made a version. */
bool home_is_in_doubt (const operation_t *operation);

/*  Notes that a mint may have made a version, whose state this node lacks. */
void home_note_doubt (operation_t *operation);
/*  Ends the doubt if the refusal of `home` speaks for all mints. No mint may be awaited. */
void home_settle_doubt (operation_t *operation, const attempt_state_t *home);
/*  Call it at the end of PHASE_TICKET, whose requests were no mints. */
void home_forget_mints (operation_t *operation);

/*  Fills the fields of a mint that say what the client writes, and what it has seen. */
void home_describe (const operation_t *operation, mint_t *mint);
/*  Moves the context for the client from the reply into the operation. */
void home_keep_context (operation_t *operation, mint_reply_t *reply);

/*  Sends the mint to this home. */
void home_ask (coordinator_t *self, operation_t *operation, attempt_state_t *home);
/*  Asks the next owner that has not been asked, or a fallback if no owner is left to wait for.
 *  Returns false if it asked no node. */
bool home_ask_next (coordinator_t *self, operation_t *operation);
/*  Repeats each mint that has timed out, at the same home or at the next one. If there is no next
 *  one, it asks all silent homes again. */
void home_retry (coordinator_t *self, operation_t *operation);

#endif
