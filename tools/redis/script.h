/*  script.h - runs a script of EVAL on the copy of its key, and converts values as Redis does.
 *
 *  As in Redis, a script that raises an error keeps its earlier changes. One that the gateway
 *  refuses changes nothing, and `redis.pcall` does not hide a refusal.
 */
#ifndef CARTWHEEL_SCRIPT_H
#define CARTWHEEL_SCRIPT_H

#include "verb.h"

/*  Returns whether the source compiles. If not, the action has its error. */
bool script_check (action_t *action, bytes_t source);
/*  The action's words are those of EVAL, with one key. If `key` is NULL, they have none. Returns
 *  false if the script was refused. */
bool script_run (action_t *action, bytes_t source, key_copy_t *key);

#endif
