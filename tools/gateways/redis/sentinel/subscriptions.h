/*  subscriptions.h - SUBSCRIBE and its kin on the port of --sentinel, where a group publishes its
 *  events. No client can publish.
 */
#ifndef CARTWHEEL_SUBSCRIPTIONS_H
#define CARTWHEEL_SUBSCRIPTIONS_H

#include "tools/gateways/redis/jobs/job.h"

extern const verb_t subscriptions_verbs[];

/*  Appends a message for each subscription of the connection that matches the channel. */
void subscriptions_write (const caller_t *caller, const char *channel, const char *text,
                          resp_t *messages);
void subscriptions_clear (caller_t *caller);

#endif
