/*  upgrade.h - which capabilities of newer programs the cluster uses (core/capabilities.h).
 *
 *  Each probe and each hello has the capabilities that its sender knows and uses. A capability
 *  comes into use with the first request that needs it, if all members know it. The identity keeps
 *  it.
 *
 *  A member that this process has not heard knows what its row says. Each process writes that into
 *  its own row. If a member goes back to an older release unseen, it is left out when it is heard.
 *  Every member counts as knowing CAPABILITIES_REQUIRED, because it must be upgraded to take part.
 */
#ifndef CARTWHEEL_UPGRADE_H
#define CARTWHEEL_UPGRADE_H

#include "gossip_state.h"

/*  A member reports its capabilities and its clock. Returns false if it lacks one that is in use:
 *  an older program has replaced its own, and would lose data of other nodes. It gets no answer
 *  then, so it counts as down. */
bool upgrade_hear (gossip_t *self, const heartbeat_t *beat);

/*  The capabilities are in use from now on. */
void upgrade_use (gossip_t *self, uint32_t capabilities);

/*  Returns a member that is not known to have these capabilities, or NULL. */
const member_t *upgrade_lacking (const gossip_t *self, uint32_t capabilities);

/*  A request needs these capabilities. They come into use if all members know them. */
void upgrade_adopt (gossip_t *self, uint32_t wanted);

/*  Whether the sender's capabilities forbid one cluster, because one program would lose data of the
 *  other. The sender is told. */
bool upgrade_refuse (gossip_t *self, const hello_t *hello, effects_t *effects);

#endif
