/*  announcer.h - reports a gateway to a node every two seconds, so that `status` lists it.
 *
 *  The report is a field of `ping`, and no use of a token. A node before 0.8.0 would count it as a
 *  bad request, so a plain ping asks first whether the node takes reports. That ping is a use, and
 *  so is a client's look at the members. While its reports arrive, a gateway with credentials and
 *  without clients does neither.
 *
 *  The requests have a thread of their own, so they neither wait for clients' work nor delay it.
 *  They have their own list of silent nodes too, so that their short time-out steers no client.
 */
#ifndef CARTWHEEL_PRESENCE_H
#define CARTWHEEL_PRESENCE_H

#include "listener.h"
#include "logins.h"

typedef struct announcer announcer_t;

/*  A gateway without credentials of its own passes its logins as `lenders`, and otherwise NULL. It
 *  then reports only while a client is logged in. On failure, prints the error and returns NULL. */
announcer_t *announcer_new (const options_t *options, const listener_t *listener,
                            logins_t *lenders);
/*  Reports the gateway's end, unless it has lenders. */
void announcer_destroy (announcer_t **self_p);

/*  Starts the next report if it is due. Call it once a second or more often. `has_clients` says
 *  whether a client is being served now. */
void announcer_tend (announcer_t *self, bool has_clients);

#endif
