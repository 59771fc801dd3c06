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
#include "tools/cli/connect.h"
#include "tools/cli/interrupt.h"
#include "tools/cli/service_log.h"
#include "tools/cli/cluster_monitor.h"
#include "tools/common/print.h"
#include "tools/gateways/shared/auth.h"
#include "server.h"

/* The wait for changes that no socket signals, such as a new connection. */
constexpr uint64_t WEB_TICK_MS = 200;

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
            poller_meet (poller, &search->answers[0].status);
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

/*  Returns true if the credentials give access to keys. Only a node knows that of a token. If none
 *  answers, the dashboard may start, because it shows no keys without a password. */
static bool s_has_key_rights (const options_t *options)
{
    if (!options->has_token)
        return options->certificate != NULL;
    cw_client_t *client = connect_cluster (options);
    request_t request = {0};
    GIVE (request, &request, partition, 0);
    GIVE (request, &request, limit, 1);
    bool has = client && answer_ask (NULL, client, "keys", &request) == CW_OK;
    cw_destroy (&client);
    return has;
}

static bool s_lacks_password (const options_t *options)
{
    const char *variable = getenv (auth_token.variable);
    if (options_given (options, "--token") || options_given (options, "--no-password") ||
        (variable && *variable) || !s_has_key_rights (options))
        return false;
    command_say ("a password is required, because this dashboard has the right to read the keys of "
                 "a secure cluster: add --token FILE, or give it a token from `cartwheel user add "
                 "NAME --monitor`. To run it as it is, without showing keys, add --no-password");
    return true;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) client;
    service_log_start ();
    if (s_lacks_password (options))
        return COMMAND_USAGE;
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
    {"--token", "FILE", .help = "file with the dashboard's password"},
    {"--operate", .help = "let the dashboard write keys and change the members; requires --token "
                          "or $CARTWHEEL_HTTP_TOKEN"},
    {"--no-password",
     .help = "start without a password, although the credentials allow more than monitoring; the "
             "dashboard then shows no keys"},
    TLS_PAIR_OPTIONS ("HTTPS"),
    {"--monitor", "ENDPOINT",
     .help = "take events only from this endpoint, a node's listen/monitor (default: "
             "$CARTWHEEL_MONITOR, or all nodes)"},
    MEMBER_FILE_OPTION,
    {0},
};

const command_t command_web = {
    .name = "web",
    .summary = "Serve a dashboard and Prometheus metrics",
    .help = "The dashboard is at /, metrics at /metrics, and the JSON status at /api/status. The "
            "other members are found through --node.\n\n"
            "Visitors need the dashboard's password (--token) to see keys and values, except on a "
            "loopback address in an open cluster. In a secure cluster, the dashboard does not "
            "start without a password, unless it connects as a --monitor user or you add "
            "--no-password. The dashboard is read-only without --operate.",
    .example = "  cartwheel web --listen 127.0.0.1:8080 --node tcp://127.0.0.1:7101\n",
    .options = s_options,
    .offline = true,
    .run = s_run,
};
