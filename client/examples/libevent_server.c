/*  libevent_server.c - the server of threaded_server.c in one thread, which never waits for a node.
 *
 *  libevent watches the client's one descriptor. Build it with `pkg-config libcartwheel libevent`.
 */
#define _POSIX_C_SOURCE 200809L
#include <arpa/inet.h>
#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/listener.h>
#include <inttypes.h>
#include <signal.h>

#include "example.h"

/*  The library borrows the call, its options and its key until s_on_counted. */
typedef struct {
    struct bufferevent *visitor;
    char *page;
    cw_call_t call;
    cw_call_options_t with;
} visit_t;

static void s_on_answered (struct bufferevent *visitor, void *unused)
{
    (void) unused;
    bufferevent_free (visitor);
}

static void s_on_gone (struct bufferevent *visitor, short what, void *unused)
{
    (void) what;
    s_on_answered (visitor, unused);
}

static void s_on_counted (void *argument, cw_call_t *call, const char *error)
{
    visit_t *visit = argument;
    struct evbuffer *output = bufferevent_get_output (visit->visitor);
    int64_t visits;
    if (call->status == CW_OK && cw_count (&call->result, &visits))
        evbuffer_add_printf (output, "%" PRId64 "\n", visits);
    else
        evbuffer_add_printf (output, "error: %s\n", error);
    bufferevent_setcb (visit->visitor, NULL, s_on_answered, s_on_gone, NULL);
    cw_result_clear (&call->result);
    free (visit->page);
    free (visit);
}

static void s_on_input (struct bufferevent *visitor, void *shop)
{
    size_t size;
    char *page = evbuffer_readln (bufferevent_get_input (visitor), &size, EVBUFFER_EOL_CRLF);
    if (!page)
        return;
    visit_t *visit = malloc (sizeof *visit);
    if (!visit)
        abort ();
    *visit = (visit_t){.visitor = visitor,
                       .page = page,
                       .call = {.op = CW_ADD, .key = {page, size}},
                       .with = {.size = sizeof visit->with, .amount = 1}};
    bufferevent_disable (visitor, EV_READ); /* So the visitor is not freed during the call. */
    cw_start (shop, &visit->call, &visit->with, s_on_counted, visit);
}

static void s_on_visitor (struct evconnlistener *listener, evutil_socket_t fd,
                          struct sockaddr *address, int size, void *shop)
{
    (void) address;
    (void) size;
    struct bufferevent *visitor =
        bufferevent_socket_new (evconnlistener_get_base (listener), fd, BEV_OPT_CLOSE_ON_FREE);
    if (!visitor)
        abort ();
    bufferevent_setcb (visitor, s_on_input, NULL, s_on_gone, shop);
    bufferevent_setwatermark (visitor, EV_READ, 0, EXAMPLE_KEY_CHARS);
    bufferevent_enable (visitor, EV_READ);
}

static void s_on_work (evutil_socket_t fd, short what, void *shop)
{
    (void) fd;
    (void) what;
    cw_process (shop);
}

int main (void)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl (INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    cw_client_t *shop = example_open ();
    struct event_base *loop = event_base_new ();
    struct evconnlistener *listener = evconnlistener_new_bind (
        loop, s_on_visitor, shop, 0, -1, (struct sockaddr *) &address, (int) size);
    if (!listener ||
        getsockname (evconnlistener_get_fd (listener), (struct sockaddr *) &address, &size)) {
        perror ("cannot listen");
        return 1;
    }
    event_add (event_new (loop, cw_fd (shop), EV_READ | EV_PERSIST, s_on_work, shop), NULL);
    signal (SIGPIPE, SIG_IGN); /* A visitor may leave before its answer. */
    printf ("listening at 127.0.0.1:%d\n", ntohs (address.sin_port));
    fflush (stdout);
    return event_base_dispatch (loop);
}
