/*  lazy_sessions.h - a scene (scene.h) in which a session is renewed through Redis gateways that
 *  have --lazy-renewal. In odd seeds its key is relaxed too.
 *
 *  Random commands set, renew, shorten, persist and delete it, while each owner in turn is away.
 *  Then the only owner in reach has missed a shorter time, and the session is renewed there.
 *
 *  Checker `lazy-renewal`: the session ends when it would in Redis, or earlier by less than a
 *  hundredth of its last renewal. No renewal finds it after its delete.
 *
 *  In a second scene the gateways have --sessions. Each page reads the session while random nodes
 *  are cut off, and stores it afterwards. If its read has failed, it stores an empty one.
 *
 *  Checker `session-kept`: the visitor stays logged in, and a page that has read may write.
 */
#ifndef CARTWHEEL_SIM_LAZY_SESSIONS_H
#define CARTWHEEL_SIM_LAZY_SESSIONS_H

#include "simulator/scenario.h"

/*  These direct the stories (stories.h). */
bool lazy_sessions_direct (scenario_t *plan);
bool lazy_sessions_direct_pages (scenario_t *plan);

#endif
