/*  audit.h - what a replica reads after its start: the summary (summary.h), then the headers of
 *  all records (census.h), then all pages (store_scrub). That scrub is repeated after each
 *  `store/scrub`, and at an operator's request.
 *
 *  Without a summary, repair waits for the walk over the headers, which then runs at full speed.
 *  Nothing waits for the rest. It finds damaged pages before a request needs them, and pauses
 *  between its slices (budget.h).
 */
#ifndef CARTWHEEL_REPLICA_AUDIT_H
#define CARTWHEEL_REPLICA_AUDIT_H

#include "actors/replica/replica_state.h"

/*  Reads the summary, before all other work. STORE_OK or STORE_FAILED. */
int audit_begin (replica_t *self);
/*  These two run the census or the scrub as a job (background_jobs.h). */
uint64_t audit_due_us (const replica_t *self);
int audit_walk (replica_t *self, uint64_t wall_ms);
/*  Answers the op `scrub` with the progress. Without `watch`, it first starts a scrub. */
void audit_delegated (replica_t *self, const message_t *message);

#endif
