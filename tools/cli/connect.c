/*  connect.c - see connect.h. */
#include "connect.h"

#include "client/directory.h"
#include "messages/certificate.h"

cw_client_t *connect_cluster (const options_t *options)
{
    cw_client_t *client =
        options->certificate
            ? cw_new_curve (NULL, options->endpoints, options->timeout_ms, options->certificate,
                            options->server_keys, options->server_keys_count)
            : cw_new (options->endpoints, options->timeout_ms);
    if (client) {
        cw_set_quorum (client, options->quorum);
        directory_lend (options->directory, client);
    }
    return client;
}

static cw_client_t *s_pin (cw_client_t *client)
{
    if (client)
        cw_set_discovery (client, false);
    return client;
}

cw_client_t *connect_node (const options_t *options, const char *endpoint, size_t i, int timeout_ms)
{
    if (!options->certificate)
        return s_pin (cw_new (endpoint, timeout_ms));
    if (i >= options->server_keys_count)
        return NULL;
    return s_pin (cw_new_curve (NULL, endpoint, timeout_ms, options->certificate,
                                &options->server_keys[i], 1));
}

cw_client_t *connect_member (const options_t *options, const char *endpoint, bytes_t key,
                             int timeout_ms)
{
    if (!options->certificate)
        return s_pin (cw_new (endpoint, timeout_ms));
    cw_certificate_t node = {{0}, {0}};
    if (certificate_decode (key, node.public_key) != 0)
        return NULL;
    return s_pin (cw_new_curve (NULL, endpoint, timeout_ms, options->certificate, &node, 1));
}

const uint8_t *connect_server_key (const options_t *options, size_t i)
{
    return i < options->server_keys_count ? options->server_keys[i].public_key : NULL;
}
