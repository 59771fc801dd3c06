/*  listen_option.c - see listen_option.h. */
#include "listen_option.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "actors/runtime/system/log.h"
#include "client/node_list.h"

#define PORTS_COUNT 4u
#define NODES_MAX 256u /* that --join finds ports for on one address */

/*  Claims a port against other nodes that start now, and have not bound theirs yet. The claim is
 *  an abstract socket's name, which lasts until the process ends. */
static bool s_claim (const endpoint_t *address, unsigned port)
{
    struct sockaddr_un name = {.sun_family = AF_UNIX};
    snprintf (name.sun_path + 1, sizeof name.sun_path - 1, "cartwheeld %.64s %u", address->host,
              port);
    int claim = socket (AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (claim < 0 || bind (claim, (struct sockaddr *) &name, sizeof name) == 0)
        return true;
    bool taken = errno == EADDRINUSE;
    close (claim);
    return !taken;
}

static void s_set (config_draft_t *draft, const char *name, const endpoint_t *host, unsigned port,
                   const char *origin)
{
    char text[ENDPOINT_TEXT_BYTES];
    endpoint_write (text, bytes_text (host->host), (uint16_t) port);
    config_draft_set (draft, name, text, origin);
}

/*  `host` is the address as the user has written it. */
static void s_write (config_draft_t *draft, const endpoint_t *address, const endpoint_t *host,
                     const char *origin)
{
    static const char *const bound[PORTS_COUNT] = {"listen/client", "listen/peer", "listen/gossip",
                                                   "listen/monitor"};
    static const char *const told[] = {"advertise/client", "advertise/peer", "advertise/gossip"};
    char text[CONFIG_DRAFT_VALUE_BYTES];
    endpoint_t former, loopback;
    unsigned port = address->port;
    config_draft_get (draft, "listen/client", text);
    bool moves = endpoint_parse (text, &former) || !endpoint_same (&former, address);
    for (unsigned i = 0; i < PORTS_COUNT; i++)
        s_set (draft, bound[i], address, port + i, origin);
    for (unsigned i = 0; i < sizeof told / sizeof *told; i++)
        if (host->kind == HOST_NAME)
            s_set (draft, told[i], host, port + i, origin);
        else if (moves && !endpoint_wildcard (address))
            config_draft_set (draft, told[i], NULL, NULL);
    if (!moves)
        return;
    /* Commands and clients on this machine look for their node on loopback. */
    host_address_parse ("127.0.0.1", &loopback);
    if (!endpoint_is_loopback (address) && !endpoint_wildcard (address) &&
        !config_draft_given (draft, "listen/client", NULL) &&
        host_address_try (&loopback, port) == 0 && s_claim (&loopback, port))
        s_set (draft, "listen/local", &loopback, port, origin);
    else
        config_draft_set (draft, "listen/local", NULL, NULL);
}

/*  Of a name's addresses, the first with the highest rank goes into the file. */
static int s_rank (const config_draft_t *draft, const endpoint_t *address)
{
    if (endpoint_is_loopback (address))
        return 0;
    return draft->all_addresses && endpoint_is_private (address) ? 2 : 1;
}

int listen_option_apply (config_draft_t *draft, const char *text, char *why)
{
    endpoint_t host, addresses[LIMIT_ADDRESSES_COUNT];
    const endpoint_t *best = NULL;
    host_address_parse (text, &host);
    size_t count = host_address_resolve (&host, addresses);
    for (size_t i = 0; i < count; i++) {
        bool better = !best || s_rank (draft, &addresses[i]) > s_rank (draft, best);
        if (better && host_address_try (&addresses[i], 0) == 0)
            best = &addresses[i];
    }
    if (!best || host.port + PORTS_COUNT - 1 > UINT16_MAX) {
        snprintf (why, LIMIT_SENTENCE_BYTES, "--listen %s: %s", text,
                  best ? "a node takes four ports in a row; choose one up to 65532"
                       : "this machine has no such address; choose one that `ip address` shows");
        return -1;
    }
    s_claim (best, best->port);
    s_write (draft, best, &host, "--listen");
    return 0;
}

int listen_option_choose (config_draft_t *draft, const endpoint_t *member, char *why)
{
    endpoint_t own;
    bool routed = host_address_route (member, &own);
    for (unsigned node = 0; routed && node < NODES_MAX; node++) {
        unsigned unused = 0;
        own.port = (uint16_t) (NODE_LIST_PORT + node * PORTS_COUNT);
        while (unused < PORTS_COUNT && host_address_try (&own, own.port + unused) == 0)
            unused++;
        if (unused == PORTS_COUNT && s_claim (&own, own.port)) {
            s_write (draft, &own, &own, "--join");
            return 0;
        }
    }
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "--join: no address of this machine reaches %s and has free ports; name one with "
              "--listen ADDRESS[:PORT]",
              member->host);
    return -1;
}

void listen_option_add_addresses (config_t *config, const char *text)
{
    endpoint_t host, found[LIMIT_ADDRESSES_COUNT];
    bool may_be_public = config->secured || config->curve;
    host_address_parse (text, &host);
    size_t count = host_address_resolve (&host, found);
    for (const endpoint_t *one = found; one < found + count; one++)
        if ((may_be_public || (config->trusted && endpoint_is_private (one))) &&
            !endpoint_is_loopback (one) && !address_set_has (&config->addresses, one) &&
            host_address_try (one, 0) == 0)
            config->addresses.items[config->addresses.count++] = *one;
}

void listen_option_warn_of_loopback (const config_t *config)
{
    endpoint_t told, bound;
    if (endpoint_parse (config->settings.client, &told) || told.kind != HOST_NAME ||
        strcasestr (told.host, "localhost") || endpoint_parse (config->client, &bound) ||
        !endpoint_is_loopback (&bound))
        return;
    log_t log;
    char text[LIMIT_SENTENCE_BYTES];
    snprintf (text, sizeof text,
              "this node advertises %s, but listens only on the loopback address %.64s, which no "
              "other machine reaches. Give --listen an address that `ip address` shows, or a name "
              "that has such an address in /etc/hosts or DNS",
              told.host, bound.host);
    log_init (&log, config->settings.name, config->level);
    log_write (&log, "main", LEVEL_WARNING, text);
}
