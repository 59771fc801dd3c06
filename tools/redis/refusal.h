/*  refusal.h - what the gateway does not serve, or only if the operator allows it, and why. */
#ifndef CARTWHEEL_REFUSAL_H
#define CARTWHEEL_REFUSAL_H

#include "tools/cli/options.h"
#include "verb.h"

/*  Replies to a command that has no verb, with the reason and the way around. Returns false if the
 *  caller must count it: the reply is `ERR unknown ...`, to a probe of a handshake or to a name
 *  that Redis lacks too. The probes in each scrape of redis_exporter are not counted. */
bool refusal_explain (action_t *action, bool subcommand);
/*  Whether the options allow the command. If not, it has its error. */
bool refusal_check (const options_t *options, action_t *action);
/*  Whether each key of the command matches a --relaxed. For a listing, that has to be `*`. */
bool refusal_is_relaxed (const options_t *options, const action_t *action);

#endif
