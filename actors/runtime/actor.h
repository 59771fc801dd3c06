/*  actor.h - the shell that runs each role: a ZeroMQ thread around role.step.
 *
 *  An iteration of its loop waits for a socket or for the role's timer. It steps the messages that
 *  arrived, and carries out the effects of each step. A socket gives LIMIT_DRAIN_MESSAGES at most;
 *  clients are read for 2 ms if that gives more. The iteration then steps EVENT_DRAINED and sends
 *  the queued messages. The loop uses poll.h, because an iteration ends with a commit and zloop has
 *  only single events.
 *
 *  After $TERM on the pipe, the role gets EVENT_STOP and runs until it is idle or its stop time-out
 *  ends. If the node has failed, $KILL comes first and stops the role at once. A role that halts
 *  sends the reason to inproc://PREFIX/main and waits, because the node stops as a whole.
 */
#ifndef CARTWHEEL_ACTOR_H
#define CARTWHEEL_ACTOR_H

#include "core/role.h"
#include "actors/runtime/system/log.h"
#include "messages/resolver.h"
#include "actors/runtime/net/mailbox.h"
#include "actors/runtime/system/scheduling.h"
#include "actors/runtime/net/socket.h"

/*  The last part of inproc://PREFIX/main, where a PULL socket receives the reason for a halt. If
 *  the node must restart with an empty store, ACTOR_ASIDE follows as a second frame, with the
 *  cutoff of effects_aside in decimal. */
#define ACTOR_MAIN "main"
/*  This is the second frame if gossip halts. It says that a restart will not help. */
#define ACTOR_UNFIT "unfit"
#define ACTOR_ASIDE "aside"

typedef struct {
    const role_t *role;
    const setup_t *setup; /* for role.create; lent until actor_new returns */
    const prefix_t *prefix;
    const log_t *log;     /* must outlive the actor */
    const char *folder;   /* the data folder; must outlive the actor */
    listen_t clients;     /* the ROUTER for clients; without an endpoint there is none */
    listen_t peers;       /* the ROUTER for other nodes; without an endpoint there is none */
    const curve_t *curve; /* NULL: connections are in the clear */
    resolver_t *resolver; /* of host names; must outlive the actor */
    const message_t
        *allowed_keys;        /* the accepted certificates, or NULL; lent until actor_new returns */
    const message_t *access;  /* the keys of the secret, or NULL; lent until actor_new returns */
    bool eager;               /* see transport.h */
    uint32_t stop_timeout_ms; /* counted from EVENT_STOP */
    scheduling_mode_t scheduling; /* of the process; only the actor with clients applies it */
} actor_options_t;

typedef struct actor actor_t;

/*  Starts the thread and waits until the role has handled EVENT_START. If a socket cannot be bound
 *  or the role halts, the result is NULL, with the reason in `why` (LIMIT_SENTENCE_BYTES). */
actor_t *actor_new (const actor_options_t *options, char *why);

/*  Stops the role and waits for its thread. With `hurry`, it stops at once, without EVENT_STOP. */
void actor_destroy (actor_t **self_p, bool hurry);

#endif
