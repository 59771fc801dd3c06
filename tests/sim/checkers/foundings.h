/*  foundings.h - checks that no second cluster arises where it can be avoided, or stays unnoticed.
 *
 *  Checker `founding`: a node founds no cluster beside a running seed that has one. With
 *  cluster/bootstrap = all-seeds or manual, it founds only while each seed runs, and none has a
 *  cluster. The checker reads the seeds' disks, and assumes that no link is cut.
 *
 *  Checker `created`: with `manual`, no disk has any cluster but that of the operator's `create`.
 *
 *  Checker `second-cluster`: `status` reports a second cluster exactly while a present member's
 *  address leads into another cluster of the same name. All nodes of both clusters report it.
 */
#ifndef CARTWHEEL_SIM_FOUNDINGS_H
#define CARTWHEEL_SIM_FOUNDINGS_H

#include "simulator/sim_state.h"

/*  Call for each message that the node sends. */
void foundings_sent (sim_t *sim, const node_t *self, const message_t *message);
/*  Call often. `created` is the operator's cluster, or 0 before there is one. */
void foundings_check_created (sim_t *sim, uint64_t created);
/*  Call when members and addresses have been stable for a while. There are two clusters at most. */
void foundings_check_reports (sim_t *sim);

#endif
