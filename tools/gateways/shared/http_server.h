/*  http_server.h - the shared part of the HTTP servers of `cartwheel web` and `cartwheel http`.
 *
 *  It has the address, TLS, the event loop's helpers, and the origin checks. A page of another site
 *  must not send requests through an authorised user's browser. So a request must not be
 *  cross-site, and must name the server by an IP address, `localhost` or the name in --listen. The
 *  second rule defeats DNS rebinding.
 *
 *  A full server closes idle connections. New ones wait in spare places, so a connection that has
 *  passed the access checks is closed only to make room for another that has passed them.
 */
#ifndef CARTWHEEL_HTTP_SERVER_H
#define CARTWHEEL_HTTP_SERVER_H

#include <microhttpd.h>

#include "listener.h"
#include "queue_entry.h"

/*  The request handlers, and the server's limits. */
typedef struct {
    MHD_AccessHandlerCallback handle;
    MHD_RequestCompletedCallback completed;
    void *argument; /* of both */
    unsigned connections;
    size_t connection_bytes; /* a request with its headers, and what is being sent */
    unsigned idle_s;
} http_server_options_t;

typedef struct {
    struct MHD_Daemon *daemon; /* NULL: it does not run */
    listener_t listener;
    struct http_credentials *credentials; /* for new connections; NULL: no TLS */
    /* libmicrohttpd takes only one listening socket, so this module accepts on ::1. */
    struct {
        bool open;
        int socket;
        int poller;   /* an epoll of that socket and of the library's descriptor */
        bool pending; /* Connections may wait in the socket. */
    } ipv6;
    uint64_t rejected; /* connections that have met the limit */
    unsigned hurried;  /* polls in a row without a wait */
    http_server_options_t options;
    connection_queue_t
        before_auth; /* connections on which no request has passed the access checks */
    connection_queue_t busy, idle; /* admitted connections, during a request and between requests */
    connection_queue_t closing;
    bool freed; /* a connection has left the full server */
} http_server_t;

/*  Resolves `listen`, which is ADDRESS:PORT like `example`, and reads the files for TLS. Returns
 *  COMMAND_DONE, or prints the error and returns the exit status. Always call http_server_end. */
command_exit_t http_server_resolve (http_server_t *self, const char *listen, const char *example,
                                    const options_t *options);
/*  Starts listening; returns like http_server_resolve. `handle` gets paths and parameters
 *  undecoded. */
command_exit_t http_server_begin (http_server_t *self, const http_server_options_t *options);
/*  Accepts no more connections. Requests in progress continue. */
void http_server_quiesce (http_server_t *self);
void http_server_end (http_server_t *self);

/*  "http" or "https". */
const char *http_server_scheme (const http_server_t *self);

/*  The descriptor to poll for input, and the poll's time-out, at most `max_ms`. */
int http_server_descriptor (const http_server_t *self);
long http_server_timeout_ms (http_server_t *self, long max_ms);
/*  Serves the connections, after that poll. Call it once a second or more often. */
void http_server_run (http_server_t *self);
/*  Notes that the connection's request has passed the access checks. */
void http_server_admit (http_server_t *self, struct MHD_Connection *connection);
/*  Returns true if a connection is so new, or was so recently served, that a request may be on its
 *  way (LISTENER_GRACE_MS). */
bool http_server_expects_request (const http_server_t *self);

/*  Returns how long the connection's last bytes have waited for this server, mostly in the kernel.
 *  The time behind an earlier request of the connection does not count. */
uint64_t http_server_waited_ms (struct MHD_Connection *connection);
/*  Notes that a request of the connection has ended, for http_server_waited_ms. */
void http_server_note_served (struct MHD_Connection *connection);
/*  Returns the connection's socket, for http_server_has_lost. */
int http_server_socket (struct MHD_Connection *connection);
/*  Returns true if the client of this socket has hung up. Any thread may call it. */
bool http_server_has_lost (int socket);

/*  Whether the header Host is an IP address, `localhost` or the name in --listen. A name from a DNS
 *  rebinding attack is none of these. No browser omits the header, so `host` may be NULL. With TLS
 *  any name passes: the browser has compared it with the certificate. */
bool http_server_is_own_host (const http_server_t *self, const char *host);
/*  Whether the header Sec-Fetch-Site marks a request from another site's page. */
bool http_server_is_cross_site (const char *fetch_site);
/*  Whether there is a header Origin that names another server than the header Host. */
bool http_server_is_other_origin (const char *origin, const char *host);

/*  Returns what the request has after `Authorization: Bearer`, or "". */
const char *http_server_bearer (struct MHD_Connection *connection);
/*  Compares the request's bearer token with the password, in constant time. */
bool http_server_has_password (struct MHD_Connection *connection, const char *password);

#endif
