/*  each_shard.h - lets a command for one node act on all of its shards. */
#ifndef CARTWHEEL_EACH_SHARD_H
#define CARTWHEEL_EACH_SHARD_H

#include "tools/cli/command.h"

/*  Calls `run` with the client, and then with a client of each other shard of that node, until a
 *  call fails. Returns the last result. Nothing is done unless the node has listed its shards. */
command_exit_t each_shard_run (const options_t *options, cw_client_t *client,
                               command_exit_t (*run) (const options_t *, cw_client_t *));

#endif
