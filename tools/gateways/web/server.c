/*  server.c - see server.h. */
#include "server.h"

#include <stdlib.h>
#include <string.h>

#include "files.h"
#include "inspection.h"
#include "messages/memory.h"
#include "status_report.h"
#include "tools/cli/command.h"
#include "tools/common/print.h"
#include "tools/common/secret_line.h"
#include "tools/gateways/shared/auth.h"

constexpr uint64_t SERVER_IDLE_S = 30;

/* ---- responses ---- */

/*  The page loads nothing from other sites, and they may neither frame nor read it. */
static const char *const s_headers[][2] = {
    {"Content-Security-Policy",
     "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
     "base-uri 'none'; form-action 'none'; frame-ancestors 'none'"},
    {"Cross-Origin-Resource-Policy", "same-origin"},
    {"X-Content-Type-Options", "nosniff"},
    {"Referrer-Policy", "no-referrer"},
    {"Cache-Control", "no-store"},
};

/*  Sends the response, which may be NULL, and drops it. MHD_NO closes the connection. */
static enum MHD_Result s_send (struct MHD_Connection *connection, unsigned code, const char *type,
                               struct MHD_Response *response)
{
    if (!response)
        return MHD_NO;
    for (size_t i = 0; i < sizeof s_headers / sizeof *s_headers; i++)
        MHD_add_response_header (response, s_headers[i][0], s_headers[i][1]);
    MHD_add_response_header (response, MHD_HTTP_HEADER_CONTENT_TYPE, type);
    if (code == MHD_HTTP_METHOD_NOT_ALLOWED)
        MHD_add_response_header (response, MHD_HTTP_HEADER_ALLOW, "GET, HEAD");
    enum MHD_Result result = MHD_queue_response (connection, code, response);
    MHD_destroy_response (response);
    return result;
}

/*  Sends a text from the heap, and frees it. */
static enum MHD_Result s_send_text (struct MHD_Connection *connection, unsigned code,
                                    const char *type, char *text)
{
    return s_send (connection, code, type,
                   MHD_create_response_from_buffer (strlen (text), text, MHD_RESPMEM_MUST_FREE));
}

static enum MHD_Result s_say (struct MHD_Connection *connection, unsigned code,
                              const char *sentence)
{
    return s_send_text (connection, code, "text/plain; charset=utf-8",
                        print_format ("%s\n", sentence));
}

/* ---- origin checks ---- */

static const char *s_header (struct MHD_Connection *connection, const char *name)
{
    return MHD_lookup_connection_value (connection, MHD_HEADER_KIND, name);
}

/*  Whether the request comes from another site's page. Any site may link to the page itself. Its
 *  scripts are fetched with an Origin, which differs from Host behind a reverse proxy. */
static bool s_foreign (struct MHD_Connection *connection, const char *path)
{
    if (http_server_is_cross_site (s_header (connection, "Sec-Fetch-Site")))
        return strcmp (path, "/");
    return !strstr (path, ".js") && http_server_is_other_origin (s_header (connection, "Origin"),
                                                                 s_header (connection, "Host"));
}

/* ---- paths ---- */

static char *s_dump (json_t *json)
{
    char *text = json_dumps (json, JSON_COMPACT | JSON_ENCODE_ANY | JSON_REAL_PRECISION (6));
    json_decref (json);
    return text ? text : memory_string ("null");
}

static char *s_status (const poller_t *poller)
{
    return s_dump (report_status (poller));
}

static char *s_ring (const poller_t *poller)
{
    return s_dump (report_ring_reply (poller));
}

static const struct {
    const char *path;
    const char *type;
    char *(*make) (const poller_t *poller);
} s_reports[] = {
    {"/api/status", "application/json", s_status},
    {"/api/ring", "application/json", s_ring},
    {"/metrics", "text/plain; version=0.0.4; charset=utf-8", report_metrics},
};

static const char *s_type (const char *name)
{
    const char *end = strrchr (name, '.');
    if (!strcmp (end, ".css"))
        return "text/css; charset=utf-8";
    return strcmp (end, ".js") ? "text/html; charset=utf-8" : "text/javascript; charset=utf-8";
}

static enum MHD_Result s_feed (server_t *self, struct MHD_Connection *connection)
{
    struct MHD_Response *response = feed_open (&self->feed, connection);
    if (response)
        return s_send (connection, MHD_HTTP_OK, "text/event-stream", response);
    return s_say (connection, MHD_HTTP_SERVICE_UNAVAILABLE,
                  "Too many browser tabs follow the events; close some.");
}

static enum MHD_Result s_history (const server_t *self, struct MHD_Connection *connection)
{
    static const char *const names[HISTORY_SPANS_COUNT] = {"minutes", "hour", "day"};
    const char *name = MHD_lookup_connection_value (connection, MHD_GET_ARGUMENT_KIND, "span");
    for (history_span_t span = 0; span < HISTORY_SPANS_COUNT; span++)
        if (!name || !strcmp (name, names[span]))
            return s_send_text (connection, MHD_HTTP_OK, "application/json",
                                s_dump (report_history (self->poller, span)));
    return s_say (connection, MHD_HTTP_BAD_REQUEST, "The span must be minutes, hour or day.");
}

static enum MHD_Result s_inspect (server_t *self, struct MHD_Connection *connection, void **state)
{
    const char *text = MHD_lookup_connection_value (connection, MHD_GET_ARGUMENT_KIND, "key");
    char key[3 * LIMIT_KEY_BYTES + 2]; /* a text that is cut here is still too long */
    snprintf (key, sizeof key, "%s", text ? text : "");
    size_t size = MHD_http_unescape (key);
    if (!size || size > LIMIT_KEY_BYTES)
        return s_say (connection, MHD_HTTP_BAD_REQUEST,
                      "Give a key of 1 to 1024 bytes: /api/inspect?key=cart");
    if (!poller_view_source (self->poller) || !proxy_connect (&self->proxy))
        return s_say (connection, MHD_HTTP_BAD_GATEWAY, "No node answers.");
    if (self->proxy.inspections < LIMIT_WEB_INSPECTIONS_COUNT) {
        *state = inspection_begin (&self->proxy, bytes_view (key, size), connection);
        return MHD_YES;
    }
    return s_say (connection, MHD_HTTP_SERVICE_UNAVAILABLE,
                  "Too many keys are being inspected; try again in a moment.");
}

static enum MHD_Result s_find (server_t *self, struct MHD_Connection *connection, const char *path,
                               void **state)
{
    for (size_t i = 0; i < sizeof s_reports / sizeof *s_reports; i++)
        if (!strcmp (path, s_reports[i].path))
            return s_send_text (connection, MHD_HTTP_OK, s_reports[i].type,
                                s_reports[i].make (self->poller));
    if (!strcmp (path, "/ping") && !poller_view_source (self->poller) &&
        poller_refuser (self->poller))
        return s_say (connection, MHD_HTTP_SERVICE_UNAVAILABLE,
                      "The nodes refuse the credentials of this page.");
    if (!strcmp (path, "/ping"))
        return poller_view_source (self->poller)
                   ? s_say (connection, MHD_HTTP_OK, "A node answers.")
                   : s_say (connection, MHD_HTTP_SERVICE_UNAVAILABLE, "No node answers.");
    if (!strcmp (path, "/api/history"))
        return s_history (self, connection);
    if (!strcmp (path, "/api/events"))
        return s_feed (self, connection);
    if (!strcmp (path, "/api/inspect"))
        return s_inspect (self, connection, state);
    const char *name = strcmp (path, "/") ? path + 1 : "page.html";
    for (size_t i = 0; i < files_count; i++)
        if (!strcmp (name, files[i].name))
            return s_send (connection, MHD_HTTP_OK, s_type (name),
                           MHD_create_response_from_buffer (files[i].size, (void *) files[i].data,
                                                            MHD_RESPMEM_PERSISTENT));
    return s_say (connection, MHD_HTTP_NOT_FOUND,
                  "There is no such page. There are /, /metrics, /ping, /api/status, /api/ring, "
                  "/api/history, /api/events and /api/inspect?key=KEY.");
}

/*  Returns true for a request for the metrics that has the password, which a DNS rebinding attack
 *  lacks. The variable counts here even where it opens no keys (proxy_begin). */
static bool s_is_scraper (const server_t *self, struct MHD_Connection *connection, const char *path)
{
    const char *token = self->proxy.gateway.token;
    const char *password = token ? token : getenv (auth_token.variable);
    return !strcmp (path, "/metrics") && password && strlen (password) >= SECRET_LINE_MIN_CHARS &&
           http_server_has_password (connection, password);
}

/*  Called when a request's headers arrive, when it is complete, and when its `inspect` has
 *  ended. */
static enum MHD_Result s_handle (void *argument, struct MHD_Connection *connection,
                                 const char *path, const char *method, const char *version,
                                 const char *upload, size_t *upload_size, void **state)
{
    server_t *self = argument;
    if (proxy_serves (path))
        return gateway_handle (&self->proxy.gateway, connection, path, method, version, upload,
                               upload_size, state);
    if (*state && *state != self) {
        exchange_t *inspection = *state;
        char *text = inspection->text;
        inspection->text = NULL;
        return s_send_text (connection, inspection->code,
                            inspection->code == MHD_HTTP_OK ? "application/json"
                                                            : "text/plain; charset=utf-8",
                            text ? text : memory_string (""));
    }
    if (strcmp (method, MHD_HTTP_METHOD_GET) && strcmp (method, MHD_HTTP_METHOD_HEAD))
        return s_say (connection, MHD_HTTP_METHOD_NOT_ALLOWED,
                      "This path accepts only GET and HEAD.");
    if (!*state) { /* a response before the request is complete closes the connection */
        *state = self;
        return MHD_YES;
    }
    if (!http_server_is_own_host (&self->proxy.gateway.http, s_header (connection, "Host")) &&
        !s_is_scraper (self, connection, path))
        return s_say (
            connection, MHD_HTTP_MISDIRECTED_REQUEST,
            "The Host header must be this server's address, localhost, or the name in --listen. "
            "With the password, /metrics accepts any name.");
    if (s_foreign (connection, path))
        return s_say (connection, MHD_HTTP_FORBIDDEN,
                      "Cross-origin requests are not allowed; open this address directly.");
    if (!strcmp (path, "/api/inspect") &&
        !proxy_shows_keys (&self->proxy, connection, !strcmp (version, MHD_HTTP_VERSION_1_0)))
        return s_say (connection, MHD_HTTP_FORBIDDEN,
                      "Keys need the password of `cartwheel web --token FILE`.");
    http_server_admit (&self->proxy.gateway.http, connection);
    return s_find (self, connection, path, state);
}

static void s_completed (void *argument, struct MHD_Connection *connection, void **state,
                         enum MHD_RequestTerminationCode how)
{
    server_t *self = argument;
    if (*state != self)
        gateway_completed (&self->proxy.gateway, connection, state, how);
    *state = NULL;
}

/* ---- start and stop ---- */

command_exit_t server_begin (server_t *self, const char *listen, const options_t *options,
                             proxy_access_t access, const poller_t *poller,
                             const event_feed_t *events)
{
    *self = (server_t){.poller = poller, .feed = {.events = events}};
    command_exit_t result =
        http_server_resolve (&self->proxy.gateway.http, listen, "127.0.0.1:7180", options);
    if (result != COMMAND_DONE)
        return result;
    if (proxy_begin (&self->proxy, options, access, poller))
        return COMMAND_USAGE;
    const http_server_options_t serving = {.handle = s_handle,
                                           .completed = s_completed,
                                           .argument = self,
                                           .connections = LIMIT_WEB_CONNECTIONS_COUNT,
                                           .connection_bytes = LIMIT_WEB_CONNECTION_BYTES,
                                           .idle_s = SERVER_IDLE_S};
    return http_server_begin (&self->proxy.gateway.http, &serving);
}

void server_end (server_t *self)
{
    /* Suspended connections must be resumed before the server stops. */
    feed_wake (&self->feed, true);
    proxy_end (&self->proxy);
}

void server_work (server_t *self)
{
    feed_wake (&self->feed, false);
    http_server_run (&self->proxy.gateway.http);
}
