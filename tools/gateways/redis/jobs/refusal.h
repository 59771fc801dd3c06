/*  refusal.h - what the gateway does not serve, or only if the operator allows it, and why. */
#ifndef CARTWHEEL_REFUSAL_H
#define CARTWHEEL_REFUSAL_H

#include "key_patterns.h"
#include "tools/gateways/redis/commands/verb.h"

/*  Replies to an unsupported command, with the reason and an alternative. Returns false if the
 *  caller must call job_note_refusal, because the reply is `ERR unknown ...`, which job_finish does
 *  not count. */
bool refusal_explain (action_t *action, bool subcommand);
/*  Returns true for what libraries try when they connect, and redis_exporter in each scrape. They
 *  expect an error, so such a refusal is not counted, and raises no alert. */
bool refusal_is_probe (const action_t *action);
/*  Whether the options allow the command. If not, it has its error. */
bool refusal_check (const options_t *options, const key_patterns_t *patterns, action_t *action);
/*  Whether each key of the command matches a --relaxed. For a listing, that has to be `*`. */
bool refusal_is_relaxed (const key_patterns_t *patterns, const action_t *action);

#endif
