/*  restore.h - the op `restore`: writes back a key's exported state with its versions
 *  (docs/operate/backups.md, The merge rules of an import).
 *
 *  A put makes a new version. A restored state is merged instead, as between replicas. So newer
 *  values stay, and a key that was deleted since stays deleted. The operation is a put whose
 *  version is already minted, so only the fanout remains.
 */
#ifndef CARTWHEEL_RESTORE_H
#define CARTWHEEL_RESTORE_H

#include "coordinator_state.h"

/*  Takes the request's state into the operation, or refuses the request. */
step_t restore_take (coordinator_t *self, operation_t *operation, const request_t *request);

/*  Refuses the operation if this node's folder may be an older copy. The restored versions have
 *  their old times, so the node would forget them (replica/older_copy.h). */
step_t restore_check_folder (coordinator_t *self, operation_t *operation);

#endif
