/*  health_checks.h - /ping, and /ready for load balancers.
 *
 *  A probe of /ready gets the result of the last look (readiness.h) at once. A look is a use of a
 *  token, so the gateway looks only for a minute after each probe. The first waits for its look.
 */
#ifndef CARTWHEEL_HEALTH_CHECKS_H
#define CARTWHEEL_HEALTH_CHECKS_H

#include "exchange.h"
#include "tools/gateways/shared/queue_entry.h"

/*  A zeroed one has had no probe. */
typedef struct {
    uint64_t until_ms;          /* of the looks; 0: none are needed */
    login_t *login;             /* of the last probe; held until `until_ms` */
    connection_queue_t waiting; /* exchanges */
} health_checks_t;

/*  The two handlers. A ping waits for no thread, and for no room in the window. */
void health_checks_ping (exchange_t *self);
void health_checks_ready (exchange_t *exchange);
/*  Call it in each pass of the loop, after the monitor's facts are taken. */
void health_checks_work (struct gateway *gateway);
void health_checks_clear (health_checks_t *self);

#endif
