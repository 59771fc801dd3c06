/*  connect.c - see connect.h. */
#include "connect.h"

#include "client/directory.h"

static cw_client_t *s_configure (const options_t *options, cw_client_t *client)
{
    if (client) {
        cw_set_quorum (client, options->quorum);
        directory_lend (options->directory, client);
    }
    return client;
}

cw_client_t *connect_user (const options_t *options, const credentials_t *token)
{
    return s_configure (options, cluster_connect (options->endpoints, token, options->timeout_ms));
}

cw_client_t *connect_cluster (const options_t *options)
{
    if (!options->certificate)
        return s_configure (options, cw_new (options->endpoints, options->timeout_ms));
    if (options->spare == 0)
        return s_configure (options, cw_new_curve (NULL, options->endpoints, options->timeout_ms,
                                                   options->certificate, options->server_keys,
                                                   options->server_keys_count));
    credentials_t token = {.spare = options->spare};
    memcpy (token.own.public_key, options->certificate->public_key, CW_KEY_BYTES);
    memcpy (token.own.secret_key, options->certificate->secret_key, CW_KEY_BYTES);
    memcpy (token.server, options->server_keys->public_key, CW_KEY_BYTES);
    return connect_user (options, &token);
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
