/*  script.h - runs a script of EVAL on the copy of its key, and converts values as Redis does.
 *
 *  As in Redis, a script that raises an error keeps its earlier changes. One that the gateway
 *  refuses changes nothing, and neither `pcall` nor `redis.pcall` hides a refusal. A script
 *  that depends on the order of a hash's fields is refused (listings.h).
 */
#ifndef CARTWHEEL_SCRIPT_H
#define CARTWHEEL_SCRIPT_H

#include "sandbox.h"
#include "tools/gateways/redis/commands/verb.h"

/*  Returns whether the source compiles. If not, the action has its error. */
bool script_check (sandbox_t *sandbox, action_t *action, bytes_t source);
/*  Runs the script, and writes the action's reply. The action's words are those of an EVAL.
 *  `key` is its KEYS[1], or NULL if it has none. Returns false if the script was refused. */
bool script_run (sandbox_t *sandbox, action_t *action, bytes_t source, key_copy_t *key);

#endif
