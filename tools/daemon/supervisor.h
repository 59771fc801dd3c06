/*  supervisor.h - runs a node as several shards, each an ordinary node in a child process.
 *
 *  One thread does all work on a store, so a node uses more cores by having more stores. To systemd
 *  and to an operator the supervisor is the node: it passes signals on, shares its standard error,
 *  and is ready when its shards are. It holds no data, and has no port.
 *
 *  A shard runs if it has a folder, if the first shard's table has it as a member, or if
 *  node/shards includes it. A new one starts only while the first is a member that stays, and if
 *  the disk had room for it at the start. Gossip makes a shard leave (actors/gossip/shard_duty.h).
 *  The supervisor then deletes its folder, or moves it aside if it still has records.
 *
 *  A shard that ends is restarted, after a pause that grows while it keeps failing. The whole node
 *  ends only if its first shard cannot start, or is refused for good, as a node alone would. It
 *  also ends if its folder has left its place. The caller has pinned that (node_pin_folder).
 */
#ifndef CARTWHEEL_SUPERVISOR_H
#define CARTWHEEL_SUPERVISOR_H

#include "actors/runtime/config/config.h"

/*  Runs until SIGTERM or SIGINT comes on `signals`, a signalfd. No shard runs afterwards. Unless
 *  `own_file` is NULL, default_config_announce gets it when the node serves. Returns the exit
 *  status; if that is not EXIT_DONE, the last line of the log says why. */
int supervisor_run (const config_t *node, int signals, const char *own_file);

#endif
