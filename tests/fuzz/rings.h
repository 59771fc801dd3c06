/*  rings.h - rings of a few members, for a role to be fuzzed under (stage.h). */
#ifndef CARTWHEEL_FUZZ_RINGS_H
#define CARTWHEEL_FUZZ_RINGS_H

#include "core/settings.h"
#include "feed.h"

/*  Fills an empty snapshot of node 1 with members 1 to `members`. Node (p + s) % members + 1 owns
 *  slot s of partition p. With `wild`, the fuzzer chooses owners, phases, versions and member
 *  states. */
void rings_fill (feed_t *feed, const settings_t *settings, size_t members, bool wild,
                 snapshot_t *snapshot);

#endif
