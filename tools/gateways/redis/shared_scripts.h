/*  shared_scripts.h - passes scripts between gateways, through the memory of the nodes
 *  (actors/coordinator/script_op.h).
 *
 *  These requests belong to a connection, and use its login. Its next command starts only after a
 *  fetch, and its replies wait for a load or a flush. So a client that has its reply can use any
 *  gateway. A request that fails is forgotten, since clients load a missing script again.
 */
#ifndef CARTWHEEL_SHARED_SCRIPTS_H
#define CARTWHEEL_SHARED_SCRIPTS_H

#include "tools/gateways/redis/jobs/job.h"

/*  Brings those of the scripts into the gateway's cache that it lacks, and a node has. */
void shared_scripts_fetch (caller_t *caller, const bytes_t *digests, size_t count);
void shared_scripts_load (caller_t *caller, cached_script_t *script);
/*  Takes a script that is about to run. Every few seconds the nodes get it again, since a restart
 *  empties their memory. No reply waits for that. */
void shared_scripts_renew (caller_t *caller, cached_script_t *script);
/*  Lets the nodes forget the scripts that the connection's user has loaded. */
void shared_scripts_flush (caller_t *caller);

#endif
