/*  sentinel.c - see sentinel.h. */
#include "sentinel.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sentinel_group.h"
#include "subscriptions.h"
#include "tools/common/print.h"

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

/*  Other gateways pass this one's addresses on, so those must be whole. */
static command_exit_t s_check_group (sentinel_t *self, const options_t *options)
{
    bool apart = !options_given (options, "--sentinel-announce") &&
                 !endpoint_wildcard (&self->listener.endpoint);
    self->announced = apart ? self->listener.endpoint : self->master;
    self->announced.port = self->listener.endpoint.port;
    char *ascii = print_ascii (bytes_text (self->group), false);
    bool plain = !strcmp (ascii, self->group) && strlen (ascii) <= LIMIT_NAME_BYTES;
    free (ascii);
    if (!plain || strchr (self->name, ' '))
        command_say ("--sentinel-group takes up to %" PRIu64
                     " ASCII characters, and a --sentinel-name "
                     "without blanks",
                     LIMIT_NAME_BYTES);
    else if (endpoint_wildcard (&self->master))
        command_say ("with --sentinel-group, other gateways tell clients this one's address; name "
                     "a host in --listen, or in --sentinel-announce HOST:PORT");
    else if (options_given (options, "--users") && !options->certificate)
        command_say (SENTINEL_NEEDS_CREDENTIALS);
    else
        return COMMAND_DONE;
    return COMMAND_USAGE;
}

command_exit_t sentinel_begin (sentinel_t *self, const options_t *options, const listener_t *data)
{
    const char *listen = options_text (options, "--sentinel");
    const char *announced = options_text (options, "--sentinel-announce");
    *self = (sentinel_t){.name = options_text (options, "--sentinel-name"),
                         .group = options_text (options, "--sentinel-group")};
    if (!listen && self->group) {
        command_say ("--sentinel-group requires --sentinel ADDRESS:PORT");
        return COMMAND_USAGE;
    }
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
    if (result == COMMAND_DONE && self->group)
        result = s_check_group (self, options);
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

static void s_write_host (const job_t *job, const endpoint_t *address, resp_t *reply)
{
    struct sockaddr_storage reached = {0};
    char host[INET6_ADDRSTRLEN];
    if (!endpoint_wildcard (address) ||
        getsockname (job->caller->socket, (struct sockaddr *) &reached,
                     &(socklen_t){sizeof reached})) {
        resp_text (reply, address->host);
        return;
    }
    listener_write_host (&reached, host);
    /* A Sentinel on localhost serves ::1, which a data port on 0.0.0.0 does not. */
    resp_text (reply, address->kind == HOST_IPV4 && !strcmp (host, "::1") ? "127.0.0.1" : host);
}

static void s_write_number (resp_t *reply, size_t number)
{
    uint8_t room[RESP_DIGITS_BYTES];
    resp_bulk (reply, resp_digits (room, (int64_t) number));
}

/* ---- the gateway's role ---- */

sentinel_role_t sentinel_role (const service_t *service, endpoint_t *master)
{
    if (service->sentinel && service_readiness (service) == READINESS_UNREADY) {
        *master = (endpoint_t){.host = "?"};
        return SENTINEL_CUT_OFF;
    }
    if (!sentinel_group_follows (service->group))
        return SENTINEL_MASTER;
    *master = sentinel_group_master (service->group)->data;
    return SENTINEL_REPLICA;
}

bool sentinel_is_starting (const service_t *service)
{
    return service->sentinel && (service_readiness (service) == READINESS_UNKNOWN ||
                                 (service->group && !sentinel_group_is_known (service->group)));
}

/* ---- SENTINEL ---- */

/*  The gateways that a reply names. Without a group, that is only this one. */
typedef struct {
    group_member_t master;
    const group_member_t *all[LIMIT_GATEWAYS_COUNT];
    size_t others;
} roster_t;

static void s_read_roster (const service_t *service, roster_t *roster)
{
    const sentinel_group_t *group = service->group;
    roster->master = group ? *sentinel_group_master (group)
                           : (group_member_t){.data = service->sentinel->master};
    roster->others = group ? sentinel_group_list (group, roster->all) - 1 : 0;
}

/*  Begins the map that describes one port of a gateway. The caller adds `more` fields. Predis
 *  finds the first five by their places. */
static void s_begin_entry (job_t *self, const group_member_t *member, const char *name,
                           const char *role, size_t more)
{
    resp_t *reply = &self->action.reply;
    bool has_id = self->caller->service->group != NULL;
    const endpoint_t *address = strcmp (role, "sentinel") ? &member->data : &member->sentinel;
    char id[SENTINEL_GROUP_ID_BYTES];
    sentinel_group_write_id (member, id);
    resp_map (reply, 5 + (size_t) has_id + more);
    resp_text (reply, "name");
    resp_text (reply, name ? name : id);
    resp_text (reply, "ip");
    s_write_host (self, address, reply);
    resp_text (reply, "port");
    s_write_number (reply, address->port);
    if (has_id)
        resp_texts (reply, (const char *[]){"runid", id, NULL});
    resp_texts (reply, (const char *[]){"flags", role, "role-reported", role, NULL});
}

static void s_write_master (job_t *self, const roster_t *roster)
{
    resp_t *reply = &self->action.reply;
    s_begin_entry (self, &roster->master, self->caller->service->sentinel->name, "master", 4);
    resp_text (reply, "num-slaves");
    s_write_number (reply, roster->others);
    resp_text (reply, "num-other-sentinels");
    s_write_number (reply, roster->others);
    resp_texts (reply, (const char *[]){"quorum", "1", "config-epoch", "0", NULL});
}

static void s_write_replica (job_t *self, const group_member_t *member, const endpoint_t *master)
{
    resp_t *reply = &self->action.reply;
    char *name = print_format ("%s:%u", member->data.host, member->data.port);
    s_begin_entry (self, member, name, "slave", 6);
    free (name);
    resp_texts (reply, (const char *[]){"master-link-status", "ok", "master-link-down-time", "0",
                                        "slave-priority", "100", "slave-repl-offset", "0",
                                        "master-host", master->host, "master-port", NULL});
    s_write_number (reply, master->port);
}

enum { ADDRESS, MASTER, MASTERS, SENTINELS, REPLICAS };

/*  The Sentinels are all but this gateway, and the replicas all but the master. */
static void s_write_others (job_t *self, const roster_t *roster, int wanted)
{
    resp_array (&self->action.reply, roster->others);
    for (size_t i = 0; roster->others > 0 && i <= roster->others; i++)
        if (wanted == SENTINELS && i > 0)
            s_begin_entry (self, roster->all[i], NULL, "sentinel", 0);
        else if (wanted == REPLICAS && roster->all[i]->instance != roster->master.instance)
            s_write_replica (self, roster->all[i], &roster->master.data);
}

/*  A gateway that has just started answers when it knows whether it serves, and its group. */
static bool s_ask (job_t *self)
{
    service_t *service = self->caller->service;
    resp_t *reply = &self->action.reply;
    int wanted = self->action.verb->variant;
    if (sentinel_is_starting (service)) {
        job_suspend (self, &service->pings);
        return false;
    }
    roster_t roster;
    s_read_roster (service, &roster);
    bool known = wanted == MASTERS ||
                 bytes_equal (self->action.words[2], bytes_text (service->sentinel->name));
    if (!known && wanted == ADDRESS)
        resp_null_array (reply);
    else if (!known)
        resp_error (reply, "ERR No such master with that name");
    else if (wanted == SENTINELS || wanted == REPLICAS)
        s_write_others (self, &roster, wanted);
    else if (wanted == ADDRESS) {
        resp_array (reply, 2);
        s_write_host (self, &roster.master.data, reply);
        s_write_number (reply, roster.master.data.port);
    } else {
        if (wanted == MASTERS)
            resp_array (reply, 1);
        s_write_master (self, &roster);
    }
    return true;
}

/* ---- the Sentinel itself ---- */

static bool s_ping (job_t *self)
{
    action_t *action = &self->action;
    bool subscribed = self->caller->channels > 0 && !action->reply.resp3;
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
        {"sentinels", 3, KEYLESS (s_ask), .variant = SENTINELS},
        {"replicas", 3, KEYLESS (s_ask), .variant = REPLICAS},
        {"slaves", 3, KEYLESS (s_ask), .variant = REPLICAS},
        {0},
    };
    static const verb_t verbs[] = {
        {"sentinel", -2, .subcommands = questions},
        {"ping", -1, KEYLESS (s_ping)},
        {"role", 1, KEYLESS (s_role)},
        {"info", -1, KEYLESS (s_info)},
        {0},
    };
    bool shared = resp_is (name, "auth") || resp_is (name, "hello") || resp_is (name, "quit") ||
                  resp_is (name, "client") || resp_is (name, "command");
    const verb_t *verb = verb_find (shared ? on_connection : verbs, name);
    return verb ? verb : verb_find (subscriptions_verbs, name);
}
