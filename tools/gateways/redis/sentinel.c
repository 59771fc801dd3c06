/*  sentinel.c - see sentinel.h. */
#include "sentinel.h"

#include <stdlib.h>

#include "client/clock.h"
#include "redis_report.h"
#include "tools/common/print.h"

/*  Jedis asks for the master again only when its subscription ends. */
#define SUBSCRIPTION_MS 2000u

/* ---- the master's address ---- */

static command_exit_t s_read_master (sentinel_t *self, const char *address)
{
    char *text = print_format ("tcp://%s", address);
    bool good = !endpoint_parse (text, &self->master);
    free (text);
    if (!good)
        command_say ("--sentinel-announce must be HOST:PORT, such as 10.0.0.7:6379; \"%s\" is not",
                     address);
    return good ? COMMAND_DONE : COMMAND_USAGE;
}

command_exit_t sentinel_begin (sentinel_t *self, const options_t *options, const listener_t *data)
{
    const char *listen = options_text (options, "--sentinel");
    const char *announced = options_text (options, "--sentinel-announce");
    *self = (sentinel_t){.name = options_text (options, "--sentinel-name")};
    if (!listen && (announced || options_given (options, "--sentinel-name"))) {
        command_say ("--sentinel-name and --sentinel-announce require --sentinel ADDRESS:PORT");
        return COMMAND_USAGE;
    }
    if (!listen)
        return COMMAND_DONE;
    command_exit_t result =
        listener_resolve (&self->listener, "--sentinel", listen, "127.0.0.1:26379");
    if (result == COMMAND_DONE)
        result = s_read_master (self, announced ? announced : data->text);
    if (result != COMMAND_DONE || announced)
        return result;
    bool other_family =
        data->address.ss_family == AF_INET && self->listener.address.ss_family != AF_INET;
    if ((data->local && !self->listener.local) ||
        (endpoint_wildcard (&self->master) && other_family)) {
        command_say ("not all clients of the Sentinel at %s can reach the gateway at %s; give both "
                     "the same address, or add --sentinel-announce HOST:PORT",
                     listen, data->text);
        return COMMAND_USAGE;
    }
    return COMMAND_DONE;
}

static void s_write_host (const job_t *job, resp_t *reply)
{
    const endpoint_t *master = &job->caller->service->sentinel->master;
    struct sockaddr_storage reached = {0};
    char host[INET6_ADDRSTRLEN];
    if (!endpoint_wildcard (master) ||
        getsockname (job->caller->socket, (struct sockaddr *) &reached,
                     &(socklen_t){sizeof reached})) {
        resp_text (reply, master->host);
        return;
    }
    listener_write_host (&reached, host);
    resp_text (reply, host);
}

static void s_write_port (const job_t *job, resp_t *reply)
{
    uint8_t room[RESP_DIGITS_BYTES];
    resp_bulk (reply, resp_digits (room, job->caller->service->sentinel->master.port));
}

/* ---- SENTINEL ---- */

static void s_write_master (job_t *self)
{
    static const char *const fields[][2] = {{"flags", "master"}, {"role-reported", "master"},
                                            {"num-slaves", "0"}, {"num-other-sentinels", "0"},
                                            {"quorum", "1"},     {"config-epoch", "0"}};
    resp_t *reply = &self->action.reply;
    resp_map (reply, 3 + sizeof fields / sizeof *fields);
    resp_text (reply, "name");
    resp_text (reply, self->caller->service->sentinel->name);
    resp_text (reply, "ip");
    s_write_host (self, reply);
    resp_text (reply, "port");
    s_write_port (self, reply);
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        resp_text (reply, fields[i][0]);
        resp_text (reply, fields[i][1]);
    }
}

enum { ADDRESS, MASTER, MASTERS, OTHERS };

/*  Without a node, each reply is the one that makes clients ask their next Sentinel. */
static bool s_ask (job_t *self)
{
    service_t *service = self->caller->service;
    resp_t *reply = &self->action.reply;
    int wanted = self->action.verb->variant;
    if (service->cluster.reach == REACH_UNKNOWN) {
        job_suspend (self, &service->pings);
        return false;
    }
    bool serves = service_has_node (service, service->logins != NULL);
    bool known = wanted == MASTERS ||
                 bytes_equal (self->action.words[2], bytes_text (service->sentinel->name));
    if (!known && wanted == ADDRESS)
        resp_null_array (reply);
    else if (!known)
        resp_error (reply, "ERR No such master with that name");
    else if (wanted == OTHERS || (wanted == MASTERS && !serves))
        resp_array (reply, 0);
    else if (!serves)
        resp_error (reply, "IDONTKNOW %s", survey_explain (&service->cluster));
    else if (wanted == ADDRESS) {
        resp_array (reply, 2);
        s_write_host (self, reply);
        s_write_port (self, reply);
    } else {
        if (wanted == MASTERS)
            resp_array (reply, 1);
        s_write_master (self);
    }
    return true;
}

/* ---- subscriptions, on which nothing is published ---- */

/*  Confirms a channel, or with NULL the end of all. */
static void s_confirm (job_t *self, const bytes_t *channel)
{
    resp_t *reply = &self->action.reply;
    buffer_print (&reply->buffer, "%c3\r\n", reply->three ? '>' : '*');
    resp_text (reply, self->action.verb->name);
    if (channel)
        resp_bulk (reply, *channel);
    else
        resp_null (reply);
    resp_integer (reply, (int64_t) self->caller->channels);
}

/*  A subscription by pattern stays, because node-redis hangs if it ends. */
static bool s_subscribe (job_t *self)
{
    caller_t *caller = self->caller;
    if (resp_is (self->action.words[0], "subscribe"))
        caller->leaves_ms = clock_now_ms () + SUBSCRIPTION_MS;
    for (size_t i = 1; i < self->action.count; i++) {
        caller->channels++;
        s_confirm (self, &self->action.words[i]);
    }
    return true;
}

static bool s_unsubscribe (job_t *self)
{
    caller_t *caller = self->caller;
    caller->leaves_ms = 0;
    if (self->action.count == 1) {
        caller->channels = 0;
        s_confirm (self, NULL);
    }
    for (size_t i = 1; i < self->action.count; i++) {
        caller->channels -= caller->channels > 0;
        s_confirm (self, &self->action.words[i]);
    }
    return true;
}

/* ---- the Sentinel itself ---- */

static bool s_ping (job_t *self)
{
    action_t *action = &self->action;
    bool subscribed = self->caller->channels > 0 && !action->reply.three;
    if (subscribed) {
        resp_array (&action->reply, 2);
        resp_text (&action->reply, "pong");
    }
    if (subscribed || action->count > 1)
        resp_bulk (&action->reply, action->count > 1 ? action->words[1] : bytes_text (""));
    else
        resp_status (&action->reply, "PONG");
    return true;
}

static bool s_role (job_t *self)
{
    resp_t *reply = &self->action.reply;
    resp_array (reply, 2);
    resp_text (reply, "sentinel");
    resp_array (reply, 1);
    resp_text (reply, self->caller->service->sentinel->name);
    return true;
}

static bool s_info (job_t *self)
{
    resp_verbatim (&self->action.reply,
                   bytes_text ("# Server\r\nredis_version:" REDIS_VERSION "\r\nredis_mode:sentinel"
                               "\r\n\r\n# Sentinel\r\nsentinel_masters:1\r\n"));
    return true;
}

#define KEYLESS(function) .advance = function, .keys = KEYS_NONE

const verb_t *sentinel_find_verb (bytes_t name)
{
    static const verb_t questions[] = {
        {"get-master-addr-by-name", 3, KEYLESS (s_ask), .variant = ADDRESS},
        {"master", 3, KEYLESS (s_ask), .variant = MASTER},
        {"masters", 2, KEYLESS (s_ask), .variant = MASTERS},
        {"sentinels", 3, KEYLESS (s_ask), .variant = OTHERS},
        {"replicas", 3, KEYLESS (s_ask), .variant = OTHERS},
        {"slaves", 3, KEYLESS (s_ask), .variant = OTHERS},
        {0},
    };
    static const verb_t verbs[] = {
        {"sentinel", -2, .subcommands = questions},
        {"subscribe", -2, KEYLESS (s_subscribe)},
        {"psubscribe", -2, KEYLESS (s_subscribe)},
        {"unsubscribe", -1, KEYLESS (s_unsubscribe)},
        {"punsubscribe", -1, KEYLESS (s_unsubscribe)},
        {"ping", -1, KEYLESS (s_ping)},
        {"role", 1, KEYLESS (s_role)},
        {"info", -1, KEYLESS (s_info)},
        {0},
    };
    bool shared = resp_is (name, "auth") || resp_is (name, "hello") || resp_is (name, "quit") ||
                  resp_is (name, "client") || resp_is (name, "command");
    return verb_find (shared ? on_connection : verbs, name);
}
