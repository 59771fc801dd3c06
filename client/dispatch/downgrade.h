/*  downgrade.h - when a write that is decided if it can be goes on without a majority, and merges.
 *
 *  Both gateways ask here: for HTTP's DELETE without an ETag (replace.h), and for Redis's DEL and
 *  its other unconditional commands. Such a write must stay possible on both sides of a network
 *  partition. But a write that merges may lose a race with a conditional one, so it must not merge
 *  merely because the nodes or the key are busy.
 */
#ifndef CARTWHEEL_DOWNGRADE_H
#define CARTWHEEL_DOWNGRADE_H

#include "client/cartwheel.h"

/*  Returns false if a request that needs no majority would fail in the same way. */
bool downgrade_may_help (cw_status_t status);

/*  Returns true if the caller may merge after a request that needs a majority has ended with this
 *  status. `lacked_time` is as in dispatch_t. A write that may have been stored is not downgraded,
 *  because it must not act twice. */
bool downgrade_is_due (cw_status_t status, bool write, bool lacked_time);

#endif
