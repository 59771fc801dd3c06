/*  server.h - the web server of `cartwheel web`: which path gives what, and who is refused.
 *
 *  The figures of the cluster need no login. proxy.h serves keys and changes, and guards them.
 *  Pages of other sites get neither (tools/site.h).
 */
#ifndef CARTWHEEL_SERVER_H
#define CARTWHEEL_SERVER_H

#include "feed.h"
#include "inquiry.h"
#include "proxy.h"

typedef struct {
    proxy_t proxy; /* its gateway has the site */
    const watch_t *watch;
    feed_t feed;
    inquiries_t inquiries;
} server_t;

/*  Binds `listen`, ADDRESS:PORT. COMMAND_DONE, or after a sentence what to end with. server_end in all cases. */
command_exit_t server_begin (server_t *self, const char *listen, const options_t *options,
                             const watch_t *watch, const events_t *events);
void server_end (server_t *self);

/*  To be called when there is input at its site, or time. */
void server_work (server_t *self);

#endif
