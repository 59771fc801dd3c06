/*  shard_folders.h - work on all folders of a node: `--check`, `--verify`, `--salvage`, and the end
 *  of a shard's folder. A node without shards has one folder. Each `why` has LIMIT_SENTENCE_BYTES.
 */
#ifndef CARTWHEEL_SHARD_FOLDERS_H
#define CARTWHEEL_SHARD_FOLDERS_H

#include "actors/runtime/config/config.h"

/*  Works like preflight, for each shard until one has a fault. */
bool shard_folders_preflight (const config_t *node, const char *file, buffer_t *faults);

/*  Prints a line about each folder. Returns true if all are whole, and none is missing. */
bool shard_folders_verify (const char *folder);
/*  Returns true, with a sentence, if the first shard's table has a shard that lacks a store. */
bool shard_folders_lack (const char *folder, char *why);
/*  Returns true, with a sentence, if the folder is that of one further shard. */
bool shard_folders_is_part (const char *folder, char *why);

/*  Salvages each folder that has a store, and prints the results. Returns true if all worked. */
bool shard_folders_salvage (const config_t *node);

/*  Returns how many bytes the disk lacks to raise the node's shards to node/shards, or 0. */
uint64_t shard_folders_lacking_bytes (const config_t *node);

/*  Returns true if the folder of a shard that does not run has no cluster and no data. */
bool shard_folders_is_unused (const char *data, unsigned shard);
/*  Deletes the folder of a further shard that has ended for good. Its stores that were moved aside
 *  go to the node's folder. Returns 0, or -1 with a sentence. */
int shard_folders_discard (const char *data, unsigned shard, char *why);
/*  Works like shard_folders_discard, but first moves the present store aside. `name` (`size`
 *  bytes) gets the name of the subfolder of `data` that has the store then. */
int shard_folders_set_aside (const char *data, unsigned shard, char *name, size_t size, char *why);

#endif
