/*  shard_config.h - the configuration of each shard of a node, derived from the node's own.
 *
 *  Shard 0 keeps the node's name, ports and folder, so a node gets shards without a new format.
 *  Users count from 1: shard 1 of db1 is the member `db1#2`, with the subfolder `shard-2`, and
 *  with ports that are 4 higher. After twelve shards the ports skip to the next hundred, because
 *  the default security/spare takes those between.
 */
#ifndef CARTWHEEL_SHARD_CONFIG_H
#define CARTWHEEL_SHARD_CONFIG_H

#include "config.h"

/*  Returns a bit for each shard that the node runs: those of node/shards, and all with a folder. */
uint64_t shard_config_set (const config_t *node);

/*  Returns the configuration of one of so many `sharers`. The caller destroys it. If the shard's
 *  name, folder or ports are out of range, returns NULL with a sentence in `why`
 *  (LIMIT_SENTENCE_BYTES). */
config_t *shard_config_new (const config_t *node, unsigned shard, unsigned sharers, char *why);

/*  Checks that all shards of node/shards have a configuration, and ports of their own. Returns 0,
 *  or -1 with a sentence in `why`. */
int shard_config_check (const config_t *node, char *why);

/*  Creates the folder of a further shard, if it has none. The shard inherits what the node's folder
 *  remembers of its security (secure_folder.h). Returns 0, or -1 with a sentence in `why`. */
int shard_config_make_folder (const char *data, unsigned shard, char *why);

#endif
