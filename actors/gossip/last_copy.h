/*  last_copy.h - an empty folder takes a member's place only if that member's data is elsewhere.
 *
 *  The member's real folder may be on a volume that is not mounted, on its way to another machine,
 *  or in `aside-*`. If it has a partition's last copy, a rebuild would end with nothing, and serve
 *  that. So the node stays outside, and the member stays down, until an operator decides.
 *
 *  A READY row is no proof of a copy: its owner may have lost its folder in the same minute. The
 *  owner must also have sent its table since the node began to ask.
 *
 *  The admitting member counts the last copies. The joining node decides, because only it knows of
 *  --lose-data.
 */
#ifndef CARTWHEEL_LAST_COPY_H
#define CARTWHEEL_LAST_COPY_H

#include "gossip_state.h"

/*  Counts the member's partitions of which no other owner has shown a copy after `since_us`. If
 *  that time is past, those owners are asked for their tables, so a later call may count fewer. */
uint32_t last_copy_count (gossip_t *self, uint64_t member, uint64_t since_us, effects_t *effects);

/*  Returns true if this node must not take the member's place that the welcome offers. The node
 *  then asks again. It never declines if it has that member's salvaged records. */
bool last_copy_defer_welcome (gossip_t *self, const welcome_t *welcome, effects_t *effects);

#endif
