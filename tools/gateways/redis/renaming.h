/*  renaming.h - RENAME. Each step of rename_plan.h is a child job in a batch of its own.
 *
 *  The steps are decided, and compare tags as an EXEC does after WATCH. If both keys are relaxed,
 *  they compare nothing, and a failure is not undone.
 *
 *  The job reserves both keys against this gateway's other jobs. It takes the lower one first, so
 *  that no two wait for each other. If another writer changes a key, that key is *busy*:
 *
 *  - The job takes the turns of both keys, in the same order, and keeps them to its end.
 *  - A gateway that knows no rival takes no turns. So from the second change on, the job also
 *    *touches* the key: it writes the same expiry time again, and collides with that gateway.
 *  - Plain writes never take turns, so the steps yield to them, by the rules below.
 */
#ifndef CARTWHEEL_RENAMING_H
#define CARTWHEEL_RENAMING_H

#include "tools/gateways/redis/jobs/job.h"

/*  A plain write since the read of the source stays under the old name, as if it had come after the
 *  RENAME. A removal or a renewal would be lost there, so it makes the job copy again. A later put
 *  can hide a removal, so nothing yields on a source from which gateways remove without a decision.
 *
 *  The copy replaces the target's plain writes, and keeps them for the undo. If further ones defeat
 *  it, it merges. That cannot be undone, so a failure after it is UNKNOWN. */

extern const verb_t renaming_to_itself;

/*  It is the `advance` of a RENAME with two different keys. */
bool renaming_advance (job_t *job);

#endif
