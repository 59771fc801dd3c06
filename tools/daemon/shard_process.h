/*  shard_process.h - starts a shard as a child process.
 *
 *  The child runs this program anew, because a fork would inherit the state of ZeroMQ and of the
 *  shim. It gets its configuration over its link, so a restart reads no file that was edited
 *  meanwhile. The kernel kills it when its parent ends, also by SIGKILL.
 */
#ifndef CARTWHEEL_SHARD_PROCESS_H
#define CARTWHEEL_SHARD_PROCESS_H

#include <sys/types.h>

#include "actors/runtime/config/config.h"

/*  Returns the child's id, and the parent's end of its link (shard_link.h). The child inherits the
 *  blocked signals, and the pin of the node's folder. On failure, returns -1 with a sentence in
 *  `why` (LIMIT_SENTENCE_BYTES). */
pid_t shard_process_start (const config_t *config, int *link, char *why);

/*  In the child: returns its configuration, which the caller destroys, or NULL if the parent has
 *  ended. */
config_t *shard_process_adopt (int link);

#endif
