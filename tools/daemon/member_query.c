/*  member_query.c - see member_query.h. */
#include "member_query.h"

#include <signal.h>
#include <stdio.h>

#include "actors/runtime/config/certificate_files.h"
#include "actors/runtime/config/preflight.h"
#include "tools/cli/contact.h"
#include "tools/cli/interrupt.h"
#include "tools/common/host_address.h"

constexpr uint64_t WAIT_MS = 3'000;
constexpr uint64_t POLL_MS = 20;
#define CONTACTS_MAX 32u /* at once */

typedef struct {
    endpoint_t addresses[LIMIT_ADDRESSES_COUNT];
    size_t addresses_count;
    cw_certificate_t own;
    message_t *keys; /* NULL without CURVE */
    contact_t contacts[CONTACTS_MAX];
    size_t count;
} query_t;

/*  Takes the operator's keys and the nodes' public key from the secret. */
static int s_read_secret (query_t *self, const config_t *config, char *why)
{
    secrets_t secrets;
    char key[CERTIFICATE_KEY_CHARS + 1];
    if (config_find_secrets (config, &secrets, why) != 0)
        return -1;
    const certificate_t *own = &secrets.current.admin;
    memcpy (self->own.public_key, own->public_key, sizeof own->public_key);
    memcpy (self->own.secret_key, own->secret_key, sizeof own->secret_key);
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
    if (certificate_files_own (config, &own, why) != 0)
        return -1;
    memcpy (self->own.public_key, own.public_key, sizeof own.public_key);
    memcpy (self->own.secret_key, own.secret_key, sizeof own.secret_key);
    self->keys = certificate_files_allowed_keys (config, NULL, why);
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
    const endpoint_t *address = &self->addresses[pair % self->addresses_count];
    contact_t *contact = &self->contacts[self->count++];
    char text[ENDPOINT_TEXT_BYTES];
    uint8_t key[CW_KEY_BYTES] = {0};
    if (self->keys)
        certificate_decode (self->keys->allowed_keys.nodes.items[pair / self->addresses_count].key,
                            key);
    endpoint_write (text, bytes_text (address->host), address->port);
    if (contact_open (contact, &(options_t){.certificate = self->keys ? &self->own : NULL}, text,
                      key))
        contact_ask (contact, "status", NULL, WAIT_MS);
}

/*  Waits for an answer. Without one it takes all of WAIT_MS, so the caller needs no pause. */
static member_query_t s_wait (query_t *self, int signals, status_reply_t *status, char *why)
{
    for (uint64_t end_ms = clock_now_ms () + WAIT_MS; clock_now_ms () < end_ms;) {
        poll (&(struct pollfd){.fd = signals, .events = POLLIN}, 1, POLL_MS);
        int number = interrupt_take (signals);
        if (number != 0 && number != SIGHUP)
            return MEMBER_QUERY_STOPPED;
        for (contact_t *one = self->contacts; one < self->contacts + self->count; one++) {
            /* Most keys are wrong, so a refused connection is not tried again. */
            if ((self->keys && one->busy && call_was_turned_away (one->client, CW_NO_NODE)) ||
                !contact_work (one) || one->status == CW_NO_NODE || one->status == CW_TIMEOUT)
                continue;
            if (one->answer.status.members.count > 0) {
                codec_copy (&status_reply_schema, &one->answer.status, status);
                return MEMBER_QUERY_ANSWERED;
            }
            snprintf (why, LIMIT_SENTENCE_BYTES,
                      "that node is starting, or in no cluster yet; its log says why");
        }
    }
    return MEMBER_QUERY_SILENT;
}

/*  Adds to `why` how far the connection to the first address has come. */
static void s_explain (const query_t *self, char *why)
{
    const cw_client_t *client = self->count > 0 ? self->contacts[0].client : NULL;
    size_t used = strlen (why);
    if (client && call_connection_failure (client)[0])
        snprintf (why + used, LIMIT_SENTENCE_BYTES - used, " (%s)",
                  call_connection_failure (client));
}

member_query_t member_query (const config_t *config, const endpoint_t *host, int signals,
                             status_reply_t *status, char *why)
{
    query_t self = {.count = 0};
    if (preflight_descriptors (config, why) != 0 ||
        (config->secured ? s_read_secret (&self, config, why) != 0
                         : config->curve && s_read_keys (&self, config, why) != 0))
        return MEMBER_QUERY_FAILED;
    self.addresses_count = host_address_resolve (host, self.addresses);
    snprintf (why, LIMIT_SENTENCE_BYTES, "%s",
              self.addresses_count == 0 ? "the name has no address"
              : config->secured ? "no answer; check that a node was started there with --listen "
                                  "and --secure, and that this is its secret"
              : config->curve ? "no answer; check that a node with CURVE serves clients there, "
                                "that both nodes have each other's certificate in security/nodes, "
                                "and that it has this node's in security/clients too"
                              : "no answer; check that a node was started there with --listen, and "
                                "whether it needs --secure or a certificate");
    size_t pair = 0,
           pairs = self.addresses_count * (self.keys ? self.keys->allowed_keys.nodes.count : 1);
    member_query_t result;
    do {
        while (self.addresses_count > 0 && pair < pairs && self.count < CONTACTS_MAX)
            s_send (&self, pair++);
        result = s_wait (&self, signals, status, why);
        if (result == MEMBER_QUERY_SILENT && pairs == self.addresses_count)
            s_explain (&self, why);
        while (self.count > 0)
            contact_close (&self.contacts[--self.count]);
    } while (result == MEMBER_QUERY_SILENT && pair < pairs);
    message_destroy (&self.keys);
    return result;
}
