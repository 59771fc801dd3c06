/*  old_release.h - refuses running nodes of releases before 0.9.0.
 *
 *  Gossip ignores what such a node sends, and answers with a refusal that names the ways to
 *  upgrade. The two then have no stamps of each other, so neither takes the other's writes. An old
 *  member counts as down, and gets its hints after its upgrade. Its stored row refuses nothing.
 *
 *  If an old member answers the first start after an upgrade from an old release, this node exits.
 *  It has not served then, so its folder still suits the former program. Later starts go on, so an
 *  old member that returns by mistake stops no other.
 */
#ifndef CARTWHEEL_OLD_RELEASE_H
#define CARTWHEEL_OLD_RELEASE_H

#include "core/effects.h"

typedef struct gossip gossip_t;

/*  Returns true if the message is from an old release. It is handled then. */
bool old_release_refuses (gossip_t *self, const message_t *message, effects_t *effects);

#endif
