/*  connect.c - see connect.h. */
#include "connect.h"

#include "client/directory.h"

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

cw_client_t *connect_member (const cw_certificate_t *own, const char *endpoint,
                             const cw_certificate_t *node, int timeout_ms)
{
    cw_client_t *client = own ? cw_new_curve (NULL, endpoint, timeout_ms, own, node, 1)
                              : cw_new (endpoint, timeout_ms);
    if (client && call_count_links (client) > 1)
        cw_destroy (&client);
    if (client)
        cw_set_discovery (client, false);
    return client;
}

const uint8_t *connect_server_key (const options_t *options, size_t i)
{
    return i < options->server_keys_count ? options->server_keys[i].public_key : NULL;
}
