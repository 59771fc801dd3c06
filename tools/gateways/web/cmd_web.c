/*  cmd_web.c - `cartwheel web`: serves the dashboard and Prometheus metrics until it is
 *  interrupted.
 *
 *  One thread polls for everything: replies of nodes, events, browsers and signals.
 */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "tools/cli/command.h"
#include "tools/cli/interrupt.h"
#include "tools/cli/service_log.h"
#include "tools/cli/cluster_monitor.h"
#include "tools/common/print.h"
#include "server.h"

#define WEB_TICK_MS 200 /* for changes that no socket signals, such as a new connection */

static void s_serve (server_t *server, poller_t *poller, event_feed_t *events,
                     cluster_monitor_t *cluster, int signals)
{
    enum { SIGNALS, BROWSERS, OTHERS };
    struct pollfd items[OTHERS + 2 * LIMIT_WEB_NODES_COUNT + GATEWAY_POLL_COUNT];
    gateway_t *gateway = &server->proxy.gateway;
    poller->page = &gateway->http.listener;
    items[SIGNALS] = (struct pollfd){.fd = signals, .events = POLLIN};
    items[BROWSERS] =
        (struct pollfd){.fd = http_server_descriptor (&gateway->http), .events = POLLIN};
    do {
        monitor_search_t *search = cluster_monitor_take_search (cluster);
        if (search)
            poller_meet (poller, search->answers[0].frame);
        monitor_search_destroy (&search);
        poller_work (poller);
        event_feed_work (events, poller);
        server_work (server);
        size_t count = OTHERS + poller_poll (poller, items + OTHERS);
        count += event_feed_poll (events, items + count);
        struct pollfd *store = items + count;
        count += gateway_poll (gateway, store);
        items[SIGNALS].revents = 0;
        long max_ms = multiplexer_wait_ms (gateway->multiplexer, WEB_TICK_MS);
        poll (items, count, (int) http_server_timeout_ms (&gateway->http, max_ms));
        gateway_work (gateway, store);
    } while (!items[SIGNALS].revents);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) client;
    service_log_start ();
    const char *listen = options_text (options, "--listen");
    const char *monitor = options_text (options, "--monitor");
    monitor = monitor ? monitor : getenv ("CARTWHEEL_MONITOR");
    proxy_access_t access = {options_text (options, "--token"),
                             options_given (options, "--operate")};
    poller_t poller;
    event_feed_t events = {0};
    server_t server = {0};
    command_exit_t result = COMMAND_USAGE;
    if (poller_begin (&poller, options))
        command_say ("invalid endpoint \"%s\"; expected one like " OPTIONS_NODE,
                     options->endpoints);
    else if (!event_feed_begin (&events, monitor && *monitor ? monitor : NULL, options)) {
        int signals = interrupt_open_for_server ();
        result = server_begin (&server, listen, options, access, &poller, &events);
        if (result == COMMAND_DONE) {
            command_say ("%s://%s/ shows the cluster until Ctrl-C%s%s",
                         http_server_scheme (&server.proxy.gateway.http),
                         server.proxy.gateway.http.listener.text,
                         server.proxy.gateway.http.listener.local
                             ? ""
                             : "; anyone who can reach that address can view it without a password",
                         access.operate ? "; the password allows changes of keys and members" : "");
            char *address = print_format ("web://%s", server.proxy.gateway.http.listener.text);
            cluster_monitor_t *cluster = cluster_monitor_new_unlisted (options, "web", address);
            s_serve (&server, &poller, &events, cluster, signals);
            cluster_monitor_destroy (&cluster);
            free (address);
        }
        close (signals);
    }
    server_end (&server);
    event_feed_end (&events);
    poller_end (&poller);
    return result;
}

static const option_t s_options[] = {
    {"--listen", "ADDRESS:PORT", "address to serve on", .default_value = "127.0.0.1:7180"},
    {"--token", "FILE", .help = "file with the password that the dashboard asks for"},
    {"--operate", .help = "let the dashboard write keys and change the members; requires --token "
                          "or $CARTWHEEL_HTTP_TOKEN"},
    TLS_PAIR_OPTIONS ("HTTPS"),
    {"--monitor", "ENDPOINT",
     .help = "take events only from this endpoint, a node's listen/monitor (default: "
             "$CARTWHEEL_MONITOR, or all nodes)"},
    MEMBER_FILE_OPTION,
    {0},
};

const command_t command_web = {
    .name = "web",
    .summary = "Serve a status page and Prometheus metrics",
    .help = "The dashboard is at /, the metrics are at /metrics, and the status as JSON is at "
            "/api/status. The other members are found through --node. Press Ctrl-C to stop.\n\n"
            "Showing keys and values requires the password of --token, except on a loopback "
            "address in an open cluster. The dashboard is read-only without --operate.",
    .example = "  cartwheel web --listen 127.0.0.1:8080 --node tcp://127.0.0.1:7101\n",
    .options = s_options,
    .offline = true,
    .run = s_run,
};
