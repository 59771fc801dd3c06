/*  import_limits.h - what the cluster can store, which an import asks before its first write. */
#ifndef CARTWHEEL_IMPORT_LIMITS_H
#define CARTWHEEL_IMPORT_LIMITS_H

#include "cluster_time.h"
#include "core/key/import_plan.h"

typedef struct {
    state_draft_limits_t draft;
    cluster_time_t time;
    bool types;                          /* all members have expiry, fields and counts */
    bool changes;                        /* all have the op `write`, ends of keys and marks */
    char old_node[LIMIT_NAME_BYTES + 1]; /* if not, the member that has least */
    bool lifetimes;                      /* All members are known to store `sibling_t.note`. */
} import_limits_t;

/*  Reports a failure on standard error. */
command_exit_t import_limits_ask (import_limits_t *self, cw_client_t *client);
/*  Returns the rules for an import under these limits, at the cluster's current time. */
import_rules_t import_limits_rules (const import_limits_t *self);

#endif
