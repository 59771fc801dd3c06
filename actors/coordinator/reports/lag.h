/*  lag.h - how far the other regions are behind this node, for `status`.
 *
 *  A region's lag is the age of the oldest of: a write that it has not acknowledged, a hint for it,
 *  and a doubt of anti-entropy (antientropy/schedule.h). A write that ends with neither an
 *  acknowledgement nor a hint is *unsent*. Gossip then has this node's region compare its replicas
 *  (gossip/moves/replication_factor.h), or all regions if it has none. The write counts until that
 *  is known. So does a version that a fallback has minted: no comparison finds it until that hint
 *  is delivered.
 *
 *  Records of a former slot count until they are compared (antientropy/cleanup.h). They are unsent
 *  if an owner was passed over. So is the content of a damaged hint.
 *
 *  This node's own region lags by the hints for it, among them those that a relay keeps.
 */
#ifndef CARTWHEEL_COORDINATOR_LAG_H
#define CARTWHEEL_COORDINATOR_LAG_H

#include "actors/coordinator/coordinator_state.h"

/*  The operation ends. */
void lag_close (coordinator_t *self, const operation_t *operation);

/*  Call it after each store_stats. It notes unsent writes that only a hint had. */
void lag_follow_hints (coordinator_t *self);
/*  Call it before `progress` replaces the last report. It notes what a cleanup left unsent. */
void lag_follow_cleanup (coordinator_t *self, const repair_progress_t *progress);

/*  Each region that has members or is to have replicas, by name. The list owns its items, and
 *  borrows the names from the ring. */
region_status_list_t lag_regions (const coordinator_t *self, const service_survey_t *survey);

#endif
