/*  import_limits.h - what the cluster can store, which an import asks before its first write. */
#ifndef CARTWHEEL_IMPORT_LIMITS_H
#define CARTWHEEL_IMPORT_LIMITS_H

#include "cluster_time.h"
#include "core/key/import_plan.h"

typedef struct {
    state_draft_limits_t draft;
    cluster_time_t time;
} import_limits_t;

/*  Reports a failure on standard error. */
command_exit_t import_limits_ask (import_limits_t *self, cw_client_t *client);
/*  Returns the rules for an import under these limits, at the cluster's current time. */
import_rules_t import_limits_rules (const import_limits_t *self);
/*  Fails if the cluster may have purged a delete that came after `data_ms`, so that a merge of data
 *  from that time would bring the key back. `name` is that of the data, for the error. */
command_exit_t import_limits_check_age (const import_limits_t *self, cw_client_t *client,
                                        const char *name, uint64_t data_ms);

#endif
