/*  unused_cluster.h - keeps a trial start from binding a data folder to its cluster.
 *
 *  A cluster is *unused* if it is open, has never had another member than its founder, and has no
 *  key, tombstone or hint. Nothing is lost if its node forgets it. So the node does that when it is
 *  started with another cluster name or with a secret, or with --join for another cluster.
 */
#ifndef CARTWHEEL_UNUSED_CLUSTER_H
#define CARTWHEEL_UNUSED_CLUSTER_H

#include "actors/runtime/config/config.h"

/*  Returns true if the data folder has an unused cluster. It changes nothing. */
bool unused_cluster_is_in (const config_t *config);
/*  Returns true if it has one, and the configuration has another cluster name or a secret. */
bool unused_cluster_gives_way (const config_t *config);

/*  Deletes the cluster's rows from the store, and logs that. Call it after one of the functions
 *  above has returned true. Returns 0, or -1 with a sentence in `why` (LIMIT_SENTENCE_BYTES). */
int unused_cluster_forget (const config_t *config, char *why);

#endif
