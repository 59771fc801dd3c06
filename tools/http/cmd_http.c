/*  cmd_http.c - `cartwheel http`: serves keys over HTTP until it is interrupted. */
#include <signal.h>
#include <unistd.h>

#include "tools/cli/command.h"
#include "gateway.h"
#include "tools/cli/interrupt.h"

#define HTTP_LISTEN "127.0.0.1:7190"

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) client;
    const char *listen = options->listen ? options->listen : HTTP_LISTEN;
    signal (SIGPIPE, SIG_IGN);
    int signals = interrupt_open (0); /* before there are other threads */
    gateway_t gateway;
    command_exit_t result = gateway_begin (&gateway, listen, options);
    if (result == COMMAND_DONE) {
        command_say ("http://%s/keys/KEY has the keys of %s until Ctrl-C%s", listen,
                     options->endpoints, gateway.token ? ", for who knows the token" : "");
        gateway_serve (&gateway, signals);
    }
    gateway_end (&gateway);
    close (signals);
    return result;
}

const command_t command_http = {
    .name = "http",
    .synopsis = "",
    .summary = "Serves keys over HTTP, to programs in any language",
    .help =
        "GET, PUT and DELETE /keys/KEY, the keys by prefix at /keys, and many calls at once by "
        "POST "
        "there;\n"
        "/openapi.json describes it all. It keeps nothing, so any number of them may run. SIGTERM "
        "finishes what has\n"
        "begun.\n"
        "  --listen ADDRESS:PORT   where to serve (" HTTP_LISTEN ")\n"
        "  --token FILE            what others have to send as `Authorization: Bearer TOKEN`, for "
        "addresses that\n"
        "                          other machines can reach ($CARTWHEEL_HTTP_TOKEN, which is the "
        "token itself)\n"
        "\n"
        "Example:\n"
        "  cartwheel http --node tcp://127.0.0.1:7101\n"
        "  curl -T photo.jpg http://127.0.0.1:7190/keys/photo\n",
    .least = 0,
    .most = 0,
    .offline = true,
    .run = s_run,
};
