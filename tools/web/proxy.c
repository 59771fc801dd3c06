/*  proxy.c - see proxy.h. */
#include "proxy.h"

#include <stdlib.h>
#include <string.h>

#include "expiry.h"
#include "members.h"
#include "messages/memory.h"
#include "tools/http/gate.h"
#include "tools/print.h"

#define PROXY_THREADS_COUNT 4u
#define PROXY_LOOK_MS 20

/* ---- the nodes that are asked ---- */

/*  Lists the endpoints and keys of the responding members. The caller frees the string. */
static char *s_list_members (const watch_t *watch, cw_certificate_t *keys, size_t *count)
{
    char *list = memory_string ("");
    *count = 0;
    for (size_t i = 0; i < watch->count; i++) {
        const station_t *station = watch->stations[i];
        if (!watch_answers (station) || station->health == HEALTH_LEFT ||
            !json_integer_value (json_object_get (station->status, "version")))
            continue;
        char *longer = print_format ("%s%s%s", list, *list ? " " : "", station->link.endpoint);
        free (list);
        list = longer;
        memcpy (keys[(*count)++].public_key, station->link.key, CW_KEY_BYTES);
    }
    return list;
}

/*  Recreates the gateway's clients if the responding members have changed and the clients are idle.
 *  Returns whether there are clients. */
static bool s_connect (proxy_t *self)
{
    if (self->gateway.asleep)
        return true;
    size_t count;
    cw_certificate_t keys[LIMIT_WEB_STATIONS_COUNT] = {0};
    char *list = s_list_members (self->watch, keys, &count);
    if (!count || (self->gateway.lane && !strcmp (list, self->options.endpoints) &&
                   !memcmp (keys, self->keys, sizeof keys))) {
        free (list);
        return self->gateway.lane;
    }
    gateway_disconnect (&self->gateway);
    free (self->options.endpoints);
    self->options.endpoints = list;
    self->options.server_keys_count = count;
    memcpy (self->keys, keys, sizeof keys);
    return !gateway_connect (&self->gateway, PROXY_THREADS_COUNT);
}

/* ---- guards; each responds with an error if it fails ---- */

/*  Whether a reverse proxy seems to have forwarded the request. nginx adds no header by default,
 *  but uses HTTP/1.0, which no browser does. */
static bool s_is_forwarded (const visit_t *visit)
{
    static const char *const headers[] = {"Forwarded", "Via", "X-Forwarded-For", "X-Real-IP"};
    for (size_t i = 0; i < sizeof headers / sizeof *headers; i++)
        if (visit_header (visit, headers[i]))
            return true;
    return visit->http_1_0;
}

/*  gate.c has checked the token, if there is one. Without a token, only local users may read keys,
 *  and only if they could ask the nodes directly. */
static bool s_may_read (visit_t *visit)
{
    const gateway_t *gateway = visit->gateway;
    if (gateway->token ||
        (gateway->site.local && !gateway->options->certificate && !s_is_forwarded (visit)))
        return true;
    visit_refuse (visit, MHD_HTTP_FORBIDDEN, "no_token",
                  "keys and values need a token here: start cartwheel web with --token FILE");
    return false;
}

static bool s_admits (visit_t *visit, bool changes)
{
    if (changes && !visit->gateway->options->operate)
        visit_refuse (
            visit, MHD_HTTP_FORBIDDEN, "not_operating",
            "this server changes nothing: start cartwheel web with --operate --token FILE");
    else if (s_may_read (visit) && !s_connect ((proxy_t *) visit->gateway))
        visit_fail (visit, CW_NO_NODE, "no member answers");
    return !visit->code;
}

/*  The key is a parameter, since browsers take the keys `.` and `..` out of a path. */
static bool s_has_key (visit_t *visit)
{
    if (!visit_bytes (visit, "key", &visit->key) &&
        (!visit->key.size || visit->key.size > LIMIT_KEY_BYTES))
        visit_refuse (visit, MHD_HTTP_BAD_REQUEST, "bad_request", "key wants 1 to 1024 bytes");
    return !visit->code;
}

/* ---- paths ---- */

static void s_access (visit_t *visit)
{
    if (s_may_read (visit))
        visit_answer_json (visit, MHD_HTTP_OK,
                           json_pack ("{s:b,s:b}", "operate", visit->gateway->options->operate,
                                      "curve", visit->gateway->options->certificate != NULL));
}

static void s_list (visit_t *visit)
{
    if (s_admits (visit, false))
        listing_begin (visit);
}

static void s_object (visit_t *visit)
{
    if (s_admits (visit, visit->writes) && s_has_key (visit))
        object_begin (visit);
}

static void s_add (visit_t *visit)
{
    if (s_admits (visit, true) && s_has_key (visit))
        count_begin (visit);
}

static void s_expiry (visit_t *visit)
{
    if (s_admits (visit, false) && s_has_key (visit))
        expiry_begin (visit);
}

static void s_plan (visit_t *visit)
{
    if (s_admits (visit, true))
        members_begin (visit, false);
}

static void s_change (visit_t *visit)
{
    if (s_admits (visit, true))
        members_begin (visit, true);
}

static const gateway_route_t s_routes[] = {
    {"/api/access", "GET", s_access, 0},
    {"/api/keys", "GET", s_list, 0},
    {"/api/key", "GET", s_object, 0},
    {"/api/key", "PUT", s_object, LIMIT_VALUE_BYTES},
    {"/api/key", "DELETE", s_object, 0},
    {"/api/key", "POST", s_add, 0},
    {"/api/expiry", "GET", s_expiry, 0},
    {"/api/plan", "POST", s_plan, MEMBERS_BODY_BYTES},
    {"/api/members", "POST", s_change, MEMBERS_BODY_BYTES},
    {0},
};

bool proxy_serves (const char *path)
{
    for (const gateway_route_t *route = s_routes; route->path; route++)
        if (!strcmp (path, route->path))
            return true;
    return false;
}

/* ---- start and stop ---- */

int proxy_begin (proxy_t *self, const options_t *options, const watch_t *watch)
{
    self->watch = watch;
    self->options = *options;
    self->options.endpoints = NULL;
    self->options.server_keys = self->keys;
    self->gateway.options = &self->options;
    self->gateway.routes = s_routes;
    /* The variable alone may be meant for `cartwheel http`. */
    if ((options->token || options->operate) &&
        gate_read_token (options->token, &self->gateway.token))
        return -1;
    if (!options->operate || self->gateway.token)
        return 0;
    command_say ("--operate needs a token: openssl rand -hex 32 >token; chmod 600 token; then give "
                 "--token token");
    return -1;
}

void proxy_end (proxy_t *self)
{
    struct pollfd items[GATEWAY_POLL_COUNT];
    while (self->gateway.asleep) {
        poll (items, gateway_poll (&self->gateway, items), PROXY_LOOK_MS);
        gateway_work (&self->gateway, items);
    }
    gateway_end (&self->gateway);
    free (self->options.endpoints);
    self->options.endpoints = NULL;
}
