/*  member_query.c - see member_query.h. */
#include "member_query.h"

#include <sys/signalfd.h>

#include "actors/runtime/certificates.h"
#include "actors/runtime/host.h"
#include "actors/runtime/preflight.h"
#include "actors/runtime/socket.h"
#include "tools/common/host_address.h"

#define WAIT_US 3000000u
#define SOCKETS_MOST 32u /* at once */
#define REPLY_BYTES (64u << 20)

typedef struct {
    endpoint_t addresses[LIMIT_ADDRESSES_COUNT];
    size_t addresses_count;
    curve_t curve;
    message_t *keys;                        /* NULL without CURVE */
    zmq_pollitem_t items[1 + SOCKETS_MOST]; /* the first is for signals */
    size_t items_count;
} query_t;

/*  Asks as the operator of the secret. */
static int s_read_secret (query_t *self, const config_t *config, char *why)
{
    secrets_t secrets;
    char key[CERTIFICATE_KEY_CHARS + 1];
    if (credentials_find_secrets (config->secret, &secrets, why) != 0)
        return -1;
    const certificate_t *own = &secrets.current.admin;
    memcpy (self->curve.public_key, own->public_key, sizeof own->public_key);
    memcpy (self->curve.secret_key, own->secret_key, sizeof own->secret_key);
    certificate_encode (secrets.current.node.public_key, key);
    self->keys = message_new (MESSAGE_allowed_keys);
    codec_copy (&allowed_keys_schema,
                &(allowed_keys_t){.nodes = {&(public_key_t){bytes_text (key)}, 1}},
                &self->keys->allowed_keys);
    return 0;
}

static int s_read_keys (query_t *self, const config_t *config, char *why)
{
    certificate_t own;
    if (certificates_own (config, &own, why) != 0)
        return -1;
    memcpy (self->curve.public_key, own.public_key, sizeof own.public_key);
    memcpy (self->curve.secret_key, own.secret_key, sizeof own.secret_key);
    self->keys = certificates_allowed_keys (config, NULL, why);
    if (self->keys && self->keys->allowed_keys.nodes.count == 0) {
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "security/nodes: %.512s has no certificate; copy the members' public "
                  "certificates there",
                  config->nodes);
        message_destroy (&self->keys);
    }
    return self->keys ? 0 : -1;
}

/*  Sends the request with that pair of address and key. */
static void s_send (query_t *self, size_t pair)
{
    static const char request[] = "\x81\xa2op\xa6status";
    const endpoint_t *address = &self->addresses[pair % self->addresses_count];
    char text[ENDPOINT_TEXT_BYTES];
    void *socket = socket_new (ZMQ_REQ);
    socket_limit (socket, NULL, REPLY_BYTES, 1);
    zsock_set_ipv6 (socket, address->kind == HOST_IPV6);
    if (self->keys) {
        bytes_t key = self->keys->allowed_keys.nodes.items[pair / self->addresses_count].key;
        socket_draw_id (socket);
        socket_expect (socket, &self->curve, key.data, key.size);
        zsock_set_reconnect_ivl (socket, -1); /* most keys are wrong, and each try is refused */
    }
    endpoint_write (text, bytes_text (address->host), address->port);
    if (zmq_connect (socket, text) == 0)
        socket_send (socket, request, strlen (request), false);
    self->items[self->items_count++] = (zmq_pollitem_t){.socket = socket, .events = ZMQ_POLLIN};
}

static bool s_receive (void *socket, status_reply_t *status, char *why)
{
    zmq_msg_t frame;
    status_reply_t reply = {0};
    zmq_msg_init (&frame);
    int size = socket_receive (socket, &frame);
    bool read = size > 0 &&
                codec_decode (&status_reply_schema,
                              bytes_view (zmq_msg_data (&frame), (size_t) size), &reply, NULL) == 0;
    bool good = read && reply.members.count > 0;
    if (good)
        codec_copy (&status_reply_schema, &reply, status);
    else
        snprintf (why, LIMIT_SENTENCE_BYTES, "%s",
                  read ? "that node is starting, or in no cluster yet"
                       : "the reply is not from a Cartwheel node");
    codec_clear (&status_reply_schema, &reply);
    zmq_msg_close (&frame);
    return good;
}

static member_query_t s_wait (query_t *self, status_reply_t *status, char *why)
{
    uint64_t end_us = host_now_us () + WAIT_US;
    for (uint64_t now_us = host_now_us (); now_us < end_us; now_us = host_now_us ()) {
        struct signalfd_siginfo signal;
        if (zmq_poll (self->items, (int) self->items_count, (long) (end_us - now_us) / 1000 + 1) <=
            0)
            continue;
        if (self->items[0].revents &&
            read (self->items[0].fd, &signal, sizeof signal) == sizeof signal &&
            signal.ssi_signo != SIGHUP)
            return MEMBER_QUERY_STOPPED;
        for (size_t i = 1; i < self->items_count; i++)
            if (self->items[i].revents && s_receive (self->items[i].socket, status, why))
                return MEMBER_QUERY_ANSWERED;
    }
    return MEMBER_QUERY_SILENT;
}

member_query_t member_query (const config_t *config, const endpoint_t *host, int signals,
                             status_reply_t *status, char *why)
{
    query_t self = {.items = {{.fd = signals, .events = ZMQ_POLLIN}}, .items_count = 1};
    if (preflight_descriptors (config, why) != 0 ||
        (config->secured ? s_read_secret (&self, config, why) != 0
                         : config->curve && s_read_keys (&self, config, why) != 0))
        return MEMBER_QUERY_FAILED;
    self.addresses_count = host_address_resolve (host, self.addresses);
    snprintf (why, LIMIT_SENTENCE_BYTES, "%s",
              self.addresses_count == 0 ? "the name has no address"
              : config->secured ? "no answer; check that a node was started there with --listen "
                                  "and --secure, and that this is its secret"
              : config->curve   ? "no answer; check that a node with CURVE serves clients there, "
                                  "that both nodes have each other's certificate in security/nodes, "
                                  "and that it has this node's in security/clients too"
                              : "no answer; check that a node was started there with --listen, and "
                                "whether it needs --secure or a certificate");
    size_t pair = 0,
           pairs = self.addresses_count * (self.keys ? self.keys->allowed_keys.nodes.count : 1);
    member_query_t result;
    do {
        while (self.addresses_count > 0 && pair < pairs && self.items_count <= SOCKETS_MOST)
            s_send (&self, pair++);
        result = s_wait (&self, status, why);
        while (self.items_count > 1)
            socket_close (&self.items[--self.items_count].socket);
    } while (result == MEMBER_QUERY_SILENT && pair < pairs);
    message_destroy (&self.keys);
    return result;
}
