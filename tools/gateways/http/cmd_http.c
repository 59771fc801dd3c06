/*  cmd_http.c - `cartwheel http`: serves keys over HTTP until it is interrupted. */
#include <unistd.h>

#include "tools/gateways/shared/auth.h"
#include "tools/cli/command.h"
#include "gateway.h"
#include "tools/cli/interrupt.h"
#include "tools/cli/service_log.h"

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    (void) client;
    service_log_start ();
    const char *listen = options_text (options, "--listen");
    int signals = interrupt_open_for_server (); /* before there are other threads */
    gateway_t gateway;
    command_exit_t result = gateway_begin (&gateway, listen, options);
    if (result == COMMAND_DONE) {
        command_say ("%s://%s/keys/KEY serves the keys of %s until Ctrl-C%s",
                     http_server_scheme (&gateway.http), gateway.http.listener.text,
                     options->endpoints,
                     gateway.users   ? "; requests need a token"
                     : gateway.token ? "; requests need the password"
                                     : "");
        gateway_serve (&gateway, signals);
    }
    gateway_end (&gateway);
    close (signals);
    return result;
}

static const option_t s_options[] = {
    {"--listen", "ADDRESS:PORT", "address to serve on", .default_value = "127.0.0.1:7190"},
    {"--token", "FILE",
     .help = "file with the password that clients must send as `Authorization: Bearer PASSWORD` "
             "(default: the password in $CARTWHEEL_HTTP_TOKEN)"},
    LOGIN_TABLE_OPTION,
    AUTH_NO_PASSWORD_OPTION,
    TLS_PAIR_OPTIONS ("HTTPS"),
    OPTIONS_NO_DISCOVERY,
    MEMBER_FILE_OPTION,
    {0},
};

const command_t command_http = {
    .name = "http",
    .summary = "Serve keys over HTTP",
    .help = "Use GET, PUT and DELETE on /keys/KEY. GET /keys lists keys, and POST /keys takes many "
            "requests at once. /openapi.json describes the whole API.\n\n"
            "The gateway stores no keys, so you can run several. On SIGTERM it finishes open "
            "requests and exits. A password is required in a secure cluster, and if other machines "
            "can reach the address.",
    .example = "  cartwheel http --node tcp://127.0.0.1:7101\n"
               "  curl -T photo.jpg http://127.0.0.1:7190/keys/photo\n",
    .options = s_options,
    .offline = true,
    .run = s_run,
};
