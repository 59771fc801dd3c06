/*  site.h - what the HTTP servers of `cartwheel web` and `cartwheel http` have in common: their
 *  address, their loop, and which browser may ask.
 *
 *  A page of another site must not ask through the browser of who may. Hence a request has to name
 *  the server by an address, by `localhost` or by the name of --listen, which defeats DNS
 *  rebinding, and must not come from another site.
 */
#ifndef CARTWHEEL_SITE_H
#define CARTWHEEL_SITE_H

#include <microhttpd.h>
#include <sys/socket.h>

#include "command.h"
#include "messages/endpoint.h"

typedef struct {
    struct MHD_Daemon *daemon; /* NULL: it does not run */
    endpoint_t listen;
    struct sockaddr_storage address;
    bool local; /* only this machine can reach it */
} site_t;

/*  What serves the requests, and how much of each there may be. */
typedef struct {
    MHD_AccessHandlerCallback handle;
    MHD_RequestCompletedCallback completed;
    void *argument; /* of both */
    unsigned connections;
    size_t connection_bytes; /* a request with its headers, and what is being sent */
    unsigned idle_s;
} site_options_t;

/*  Finds the address to listen on, ADDRESS:PORT as in `example`. COMMAND_DONE, or after a sentence
 *  what to end with. */
command_exit_t site_find (site_t *self, const char *listen, const char *example);
/*  Binds it. Likewise. Paths and parameters reach `handle` with their percent signs. */
command_exit_t site_begin (site_t *self, const char *listen, const site_options_t *options);

/*  The file descriptor to poll for input, and how long it may be left alone, at most `most_ms`.
 *  MHD_run is to follow. */
int site_descriptor (const site_t *self);
long site_patience (const site_t *self, long most_ms);

/*  Whether the header Host names this server as only a browser that means it would: a name that
 *  somebody else's DNS made point here is neither an address nor the name that we were told. */
bool site_meant (const site_t *self, const char *host);
/*  Whether the browser says, in the header Sec-Fetch-Site, that another site's page wants this. */
bool site_foreign (const char *fetch_site);
/*  Whether there is a header Origin that names another server than the header Host. */
bool site_other_origin (const char *origin, const char *host);

#endif
