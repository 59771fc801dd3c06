/*  proxy.c - see proxy.h. */
#include "proxy.h"

#include <stdlib.h>
#include <string.h>

#include "checked_delete.h"
#include "ttl_lookup.h"
#include "members.h"
#include "tools/commands/status/prefix_sample.h"
#include "tools/commands/status/slow_list.h"
#include "client/answer.h"
#include "tools/cli/user_report.h"
#include "messages/memory.h"
#include "tools/gateways/shared/auth.h"
#include "tools/common/print.h"
#include "tools/commands/status/key_ranking.h"

#define PROXY_THREADS_COUNT 4u
#define PROXY_SLOW_COUNT 10u /* the slowest requests that the page shows */
constexpr uint64_t PROXY_LOOK_MS = 20;

/* ---- the nodes that are asked ---- */

/*  Lists the endpoints and keys of the responding members. The caller frees the string. */
static char *s_list_members (const poller_t *poller, cw_certificate_t *keys, size_t *count)
{
    char *list = memory_string ("");
    *count = 0;
    for (size_t i = 0; i < poller->count; i++) {
        const target_t *target = poller->targets[i];
        if (!poller_answers (target) || target->indirect || poller_status (target)->version == 0)
            continue;
        char *longer =
            print_format ("%s%s%s", list, *list ? " " : "", target->callee.contact.endpoint);
        free (list);
        list = longer;
        keys[(*count)++] =
            poller->options->spare > 0 ? *poller->options->server_keys : target->callee.contact.key;
    }
    return list;
}

bool proxy_connect (proxy_t *self)
{
    bool same = strcmp (self->cluster_id, self->poller->cluster_id) == 0;
    if (self->gateway.suspended)
        return same;
    size_t count;
    cw_certificate_t keys[LIMIT_WEB_NODES_COUNT] = {0};
    char *list = s_list_members (self->poller, keys, &count);
    if (!count || (same && self->gateway.multiplexer && !strcmp (list, self->options.endpoints) &&
                   !memcmp (keys, self->keys, sizeof keys))) {
        free (list);
        return same && self->gateway.multiplexer;
    }
    gateway_disconnect (&self->gateway);
    free (self->options.endpoints);
    self->options.endpoints = list;
    self->options.server_keys_count = count;
    memcpy (self->cluster_id, self->poller->cluster_id, sizeof self->cluster_id);
    memcpy (self->keys, keys, sizeof keys);
    return !gateway_connect (&self->gateway, PROXY_THREADS_COUNT);
}

/* ---- guards; each responds with an error if it fails ---- */

/*  Whether a reverse proxy seems to have forwarded the request. nginx adds no header by default,
 *  but uses HTTP/1.0, which no browser does. */
static bool s_is_forwarded (struct MHD_Connection *connection, bool http_1_0)
{
    static const char *const headers[] = {"Forwarded", "Via", "X-Forwarded-For", "X-Real-IP"};
    for (size_t i = 0; i < sizeof headers / sizeof *headers; i++)
        if (MHD_lookup_connection_value (connection, MHD_HEADER_KIND, headers[i]))
            return true;
    return http_1_0;
}

bool proxy_shows_keys (const proxy_t *self, struct MHD_Connection *connection, bool http_1_0)
{
    const gateway_t *gateway = &self->gateway;
    if (gateway->token)
        return http_server_has_password (connection, gateway->token);
    return gateway->http.listener.local && !gateway->options->certificate &&
           !s_is_forwarded (connection, http_1_0);
}

static bool s_may_read (exchange_t *exchange)
{
    if (proxy_shows_keys ((const proxy_t *) exchange->gateway, exchange->connection,
                          exchange->http_1_0))
        return true;
    exchange_refuse (exchange, MHD_HTTP_FORBIDDEN, "no_token",
                     "keys and values need a password here: start cartwheel web with --token FILE");
    return false;
}

static bool s_admits (exchange_t *exchange, bool changes)
{
    if (changes && !((const proxy_t *) exchange->gateway)->operate)
        exchange_refuse (
            exchange, MHD_HTTP_FORBIDDEN, "not_operating",
            "this server is read-only: start cartwheel web with --operate --token FILE");
    else if (s_may_read (exchange) && !proxy_connect ((proxy_t *) exchange->gateway))
        exchange_fail (exchange, CW_NO_NODE, "no member answers");
    return !exchange->code;
}

/*  The key is a parameter, since browsers take the keys `.` and `..` out of a path. */
static bool s_has_key (exchange_t *exchange)
{
    bytes_t key = input_bytes (&exchange->input, "key");
    exchange->key = bytes_copy (key.data, key.size);
    if (!key.size)
        input_refuse (&exchange->input, "the parameter key is missing");
    return !exchange_is_refused (exchange);
}

/* ---- paths ---- */

static void s_access (exchange_t *exchange)
{
    if (s_may_read (exchange))
        exchange_answer_json (exchange, MHD_HTTP_OK,
                              json_pack ("{s:b,s:b}", "operate",
                                         ((const proxy_t *) exchange->gateway)->operate, "curve",
                                         exchange->gateway->options->certificate != NULL));
}

static void s_hot_keys (exchange_t *exchange)
{
    const poller_t *poller = ((const proxy_t *) exchange->gateway)->poller;
    if (!s_may_read (exchange))
        return;
    replies_t replies = poller_replies (poller, ASK_STATS);
    key_ranking_t ranking = key_ranking_merge (&replies, KEY_RANKING_COUNT);
    /* A node omits the list if the token may not see all keys, or refuses `stats` altogether. */
    if (ranking.nodes > 0 || !poller_view_source (poller)) {
        json_t *json = key_ranking_json (&ranking);
        json_object_set_new (json, "nodes", json_integer ((json_int_t) replies.count));
        exchange_answer_json (exchange, MHD_HTTP_OK, json);
    } else
        exchange_refuse (exchange, MHD_HTTP_FORBIDDEN, "forbidden",
                         "the token of cartwheel web may not see the busiest and the largest keys: "
                         "start it with an operator's token");
    key_ranking_clear (&ranking);
    replies_clear (&replies);
}

/*  GET /api/users: the cluster's users, as in `cartwheel user list --json`. The dashboard needs an
 *  operator's rights for that. This runs in a worker thread. */
static void s_list_users (task_t *task, cw_client_t *client)
{
    exchange_t *exchange = (exchange_t *) task;
    answer_t answer;
    request_t request = {0};
    GIVE_ADMIN (&request, action, bytes_text ("list"));
    exchange->order.call.status = answer_ask (&answer, client, "user", &request);
    multiplexer_keep_error (&exchange->order, client);
    if (exchange->order.call.status != CW_OK)
        return;
    json_t *users = json_array ();
    for (size_t i = 0; i < answer.user.users.count; i++)
        json_array_append_new (users, user_report_describe (&answer.user.users.items[i]));
    exchange_write_json (exchange, json_pack ("{s:o}", "users", users));
    answer_clear (&answer);
}

static void s_submit_slow (exchange_t *exchange, void (*run) (task_t *, cw_client_t *))
{
    exchange_submit (exchange, exchange->gateway->slow_workers,
                     (task_t){.run = run, .done = exchange_show_text});
}

static void s_users (exchange_t *exchange)
{
    if (s_admits (exchange, false))
        s_submit_slow (exchange, s_list_users);
}

/*  /api/prefixes: which prefixes fill the disk, as in `cartwheel prefixes`. The client's rights are
 *  checked already. This runs in a worker thread. */
static void s_list_prefixes (task_t *task, cw_client_t *client)
{
    exchange_t *exchange = (exchange_t *) task;
    if (exchange_is_abandoned (exchange)) {
        exchange_note_late (exchange);
        return;
    }
    const prefix_sample_options_t sample = {.prefix = input_bytes (&exchange->input, "prefix"),
                                            .database = -1,
                                            .max_keys = PREFIX_SAMPLE_COUNT,
                                            .max_ms = PREFIX_SAMPLE_MS};
    json_t *result;
    exchange->order.call.status = prefix_sample_run (client, &sample, &result);
    multiplexer_keep_error (&exchange->order, client);
    if (result)
        exchange_write_json (exchange, result);
}

static void s_prefixes (exchange_t *exchange)
{
    if (s_admits (exchange, false))
        s_submit_slow (exchange, s_list_prefixes);
}

/*  /api/slow: the slowest requests, as in `cartwheel slow --json`. This runs in a worker thread. */
static void s_list_slow_requests (task_t *task, cw_client_t *client)
{
    exchange_t *exchange = (exchange_t *) task;
    json_t *list;
    exchange->order.call.status =
        slow_list_gather (exchange->gateway->options, client,
                          (slow_list_filter_t){.max_count = PROXY_SLOW_COUNT}, &list);
    multiplexer_keep_error (&exchange->order, client);
    if (list)
        exchange_write_json (exchange, list);
}

static void s_slow_requests (exchange_t *exchange)
{
    if (s_admits (exchange, false))
        s_submit_slow (exchange, s_list_slow_requests);
}

static void s_list (exchange_t *exchange)
{
    if (s_admits (exchange, false))
        listing_begin (exchange);
}

static void s_object (exchange_t *exchange)
{
    if (s_admits (exchange, exchange->writes) && s_has_key (exchange))
        object_begin (exchange);
}

static void s_add (exchange_t *exchange)
{
    if (s_admits (exchange, true) && s_has_key (exchange))
        count_begin (exchange);
}

static void s_patch (exchange_t *exchange)
{
    if (s_admits (exchange, true) && s_has_key (exchange))
        patch_begin (exchange);
}

static void s_delete (exchange_t *exchange)
{
    if (s_admits (exchange, true) && s_has_key (exchange))
        checked_delete_begin (exchange);
}

static void s_expiry (exchange_t *exchange)
{
    if (s_admits (exchange, false) && s_has_key (exchange))
        expiry_begin (exchange);
}

static void s_lifetime (exchange_t *exchange)
{
    if (s_admits (exchange, false) && s_has_key (exchange))
        lifetime_lookup_begin (exchange);
}

static void s_ttl (exchange_t *exchange)
{
    if (s_admits (exchange, exchange->writes) && s_has_key (exchange))
        ttl_begin (exchange);
}

static void s_plan (exchange_t *exchange)
{
    if (s_admits (exchange, true))
        members_begin (exchange, false);
}

static void s_change (exchange_t *exchange)
{
    if (s_admits (exchange, true))
        members_begin (exchange, true);
}

static const gateway_route_t s_routes[] = {
    {"/api/access", "GET", s_access, ON_INFO},
    {"/api/hotkeys", "GET", s_hot_keys, ON_INFO},
    {"/api/slow", "GET", s_slow_requests, ON_INFO},
    {"/api/users", "GET", s_users, ON_INFO},
    {"/api/prefixes", "GET", s_prefixes, ON_PREFIXES},
    {"/api/keys", "GET", s_list, ON_LIST},
    {"/api/key", "GET", s_object, ON_GET | ON_NAMED},
    {"/api/key", "PUT", s_object, ON_PUT | ON_NAMED},
    {"/api/key", "DELETE", s_object, ON_DELETE | ON_NAMED},
    {"/api/key", "POST", s_add, ON_ADD | ON_NAMED},
    {"/api/key", "PATCH", s_patch, ON_PATCH | ON_NAMED},
    {"/api/delete", "POST", s_delete, ON_PUT | ON_NAMED}, /* It has a field and a body too. */
    {"/api/expiry", "GET", s_expiry, ON_EXPIRY | ON_NAMED},
    {"/api/lifetime", "GET", s_lifetime, ON_EXPIRY | ON_NAMED},
    {"/api/ttl", "PUT", s_ttl, ON_EXPIRE | ON_NAMED},
    {"/api/ttl", "DELETE", s_ttl, ON_PERSIST | ON_NAMED},
    {"/api/plan", "POST", s_plan, ON_MEMBERS},
    {"/api/members", "POST", s_change, ON_MEMBERS},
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

int proxy_begin (proxy_t *self, const options_t *options, proxy_access_t access,
                 const poller_t *poller)
{
    self->poller = poller;
    self->operate = access.operate;
    self->options = *options;
    self->options.endpoints = NULL;
    self->options.directory = NULL;
    self->options.cluster_id = self->cluster_id;
    self->options.server_keys = self->keys;
    self->gateway.options = &self->options;
    self->gateway.routes = s_routes;
    /* The variable alone may be meant for `cartwheel http`. */
    if ((access.token_file || access.operate) &&
        auth_read_secret (&auth_token, options, NULL, &self->gateway.token))
        return -1;
    if (!access.operate || self->gateway.token)
        return 0;
    command_say ("--operate needs a password: run `openssl rand -hex 32 >password; chmod 600 "
                 "password`, then add --token password");
    return -1;
}

void proxy_end (proxy_t *self)
{
    struct pollfd items[GATEWAY_POLL_COUNT];
    while (self->gateway.suspended) {
        poll (items, gateway_poll (&self->gateway, items), PROXY_LOOK_MS);
        gateway_work (&self->gateway, items);
    }
    gateway_end (&self->gateway);
    free (self->options.endpoints);
    self->options.endpoints = NULL;
}
