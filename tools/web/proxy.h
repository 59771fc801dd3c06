/*  proxy.h - the paths of `cartwheel web` that show keys or change something, and their guards.
 *
 *  The gateway of `cartwheel http` serves them, so its gate checks the token and refuses foreign
 *  pages. Its clients follow the members that answer: the page works on when the node of the
 *  command line fails or leaves. They are made at the first request. README.md has the paths.
 */
#ifndef CARTWHEEL_PROXY_H
#define CARTWHEEL_PROXY_H

#include "tools/http/gateway.h"
#include "watch.h"

typedef struct {
    gateway_t gateway; /* it comes first */
    const watch_t *watch;
    options_t options; /* of the command line, but for `endpoints` (owned) and `server_keys` */
    cw_certificate_t keys[LIMIT_WEB_STATIONS_COUNT];
} proxy_t;

/*  Reads the token. -1 after a sentence. proxy_end in all cases. */
int proxy_begin (proxy_t *self, const options_t *options, const watch_t *watch);
/*  Waits for the store's last answers, and stops the site. */
void proxy_end (proxy_t *self);

/*  Whether gateway_handle is to serve this path. */
bool proxy_serves (const char *path);

#endif
