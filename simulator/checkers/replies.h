/*  replies.h - compares each reply with protocol.md and the history. The checkers find:
 *
 *  - `contract`: a wrong form, status or count.
 *  - `calm`: a failure in a run without faults.
 *  - `invented`: a value that no client put there.
 *  - `stale-read`: a strict quorum that misses an acknowledged write.
 *  - `floor`: a reply that misses a value of its floor, and is not marked stale.
 *  - `not-found`: that status from fewer than r owners, or despite a write that they must have.
 *  - `available`: a slow or needlessly refused request, long after the last change of faults.
 *  - `first-moment`: a node that starts refuses a request instead of waiting.
 *  - `no-double-count`: a reply that counts a node twice.
 *  - `owners-first`: a fallback counts, although a majority of the owners can answer.
 *  - `whole-cart`: a get of all fields that no owner has answered, and that is not marked stale.
 */
#ifndef CARTWHEEL_SIM_REPLIES_H
#define CARTWHEEL_SIM_REPLIES_H

#include "simulator/sim_state.h"

/*  Checks a node's reply, and records what it acknowledges. */
void replies_check (sim_t *sim, uint32_t attempt, bytes_t frame);

/*  Gives the reply's context to its client. Returns the status. */
status_t replies_learn (sim_t *sim, uint32_t attempt, bytes_t frame);

/*  The events of the values, as a set that the caller frees. Reports invented values. */
uint64_t *replies_values (sim_t *sim, uint32_t key, uint8_t field, const get_reply_t *got);

/*  Whether nodes and links have not changed since well before `since_us`, so that all failures are
 *  detected. True only in runs with lasting faults. */
bool replies_quiet (const sim_t *sim, uint64_t since_us);

/*  The status of a reply, STATUS_COUNT when it has none. */
status_t replies_status (bytes_t frame);

#endif
