/*  one_machine.h - checker `one-machine`, for plans with machines or shards (core/machines.h).
 *
 *  While there are n machines, none holds two replicas of a partition, and a put that is
 *  acknowledged at w is on the disks of w machines. For shards that holds with fewer machines too.
 *  By the checker `one-machine-read`, a get with r above 1 needs a frame from another machine.
 *
 *  The shards of a lone node each count. In `any-order` that depends on the moment: a request is
 *  exempt only if its coordinator has known a single node in the region while it ran. A node that
 *  was lone may keep a second replica until the changes end, and its region has n nodes.
 */
#ifndef CARTWHEEL_SIM_ONE_MACHINE_H
#define CARTWHEEL_SIM_ONE_MACHINE_H

#include "simulator/sim_state.h"

/*  Returns true if both nodes name the same machine. */
bool one_machine_has_both (const node_t *one, const node_t *other);
/*  Counts the machines of these nodes, which have a bit each. */
uint32_t one_machine_count (const sim_t *sim, uint32_t nodes);
/*  Returns true if the promises hold at each moment. For plain nodes, members must only join: while
 *  they go, a coordinator may know fewer than n machines. */
bool one_machine_is_strict (const sim_t *sim);
/*  Returns true if the node should spread its replicas unasked, and does not yet. */
bool one_machine_is_late (const sim_t *sim, const node_t *node);
bool one_machine_is_crowded (sim_t *sim, uint32_t partition);

/*  Call after each step of the node's coordinator. */
void one_machine_watch (sim_t *sim, node_t *self);
/*  Call when all changes of `any-order` have ended. The node's region has so many `nodes`, and
 *  should have `n` replicas. */
void one_machine_settle (sim_t *sim, node_t *node, uint32_t nodes, uint32_t n);

/*  Checks the present owners of all partitions. */
void one_machine_check_replicas (sim_t *sim);
/*  Checks a put at its acknowledgement. `holding` has a bit for each node whose disk has it. */
void one_machine_check_acks (sim_t *sim, const call_t *attempt, uint32_t holding);
/*  Notes when the node's machine last got a frame from another one, apart from gossip. */
void one_machine_arrived (sim_t *sim, const node_t *node, const letter_t *letter);
/*  Checks the attempt with that index, a get that was answered `ok` or `not_found`. */
void one_machine_check_read (sim_t *sim, uint32_t index);

#endif
