/*  transfer_wait.h - watches a change of the members or of n until its slots have moved.
 *
 *  A node knows only its own transfers, so all reachable members are polled. The change is complete
 *  when all are ready, have no transfers, and have the same ring. If progress stalls, the cause and
 *  the remedy are printed.
 *
 *  An operator may reach one node only. If a member answers that node but not the command, that
 *  node's ring decides: the member must rebuild no slot, and no slot may be left to move.
 */
#ifndef CARTWHEEL_TRANSFER_WAIT_H
#define CARTWHEEL_TRANSFER_WAIT_H

#include "tools/cli/command.h"
#include "transfer_progress.h"

typedef struct {
    size_t members; /* at the end, including unreachable ones */
    uint64_t slots; /* of the connected node */
    double seconds; /* duration of the change */
} transfer_wait_result_t;

/*  These watch the rebuild after a removal, and the join of the connected node. They return
 *  COMMAND_DONE, or print why they stopped watching. */
command_exit_t transfer_wait_rebuild (const options_t *options, cw_client_t *client,
                                      transfer_wait_result_t *followed);
command_exit_t transfer_wait_join (const options_t *options, cw_client_t *client,
                                   transfer_wait_result_t *followed);
/*  Watches the transfers until each slot has the owner that the claim names. */
command_exit_t transfer_wait_spread (const options_t *options, cw_client_t *client);

/*  Watches the change of n that `wanted` has begun, also across a restart of the connected node.
 *  Returns COMMAND_REFUSED if another number has won, and COMMAND_LATE if that node stays away. */
command_exit_t transfer_wait_replicas (const options_t *options, cw_client_t *client,
                                       const request_t *wanted);

#endif
