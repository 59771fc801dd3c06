/*  one_by_one.h - a scene (scene.h) in which one client makes random calls with default options,
 *  one after another. In odd seeds, it also sends Redis commands to the same keys.
 *
 *  An owner is killed, paused or cut off, and misses writes. It returns, but gets neither hints nor
 *  anti-entropy for minutes, and coordinates most calls. The other two owners are always up, so no
 *  fallback counts.
 *
 *  Checker `plain-key`: each reply is that of plain_key.h. That covers values, fields, counts,
 *  expiry times and listings. Unlike checkers/one_server.h, it sees only replies, and has no
 *  exemption. The client makes no call within 2 s of an expiry time.
 */
#ifndef CARTWHEEL_SIM_ONE_BY_ONE_H
#define CARTWHEEL_SIM_ONE_BY_ONE_H

#include "simulator/scenario.h"

/*  Directs the story `one-by-one` (stories.h). */
bool one_by_one_direct (scenario_t *plan);

#endif
