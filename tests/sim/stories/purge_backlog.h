/*  purge_backlog.h - a scene (scene.h) in which thousands of keys are due for their purge at once.
 *
 *  With an even seed, clients keep the nodes busy and write further keys that expire. Purges then
 *  yield to them (antientropy/purge_pace.h), and the scene must see that. The backlog must still
 *  end in the time that the least pace needs. With an odd seed the cluster is idle, and the backlog
 *  must end within the usual four minutes (`purged`).
 */
#ifndef CARTWHEEL_SIM_PURGE_BACKLOG_H
#define CARTWHEEL_SIM_PURGE_BACKLOG_H

#include "simulator/scenario.h"

bool purge_backlog_direct (scenario_t *plan);

#endif
