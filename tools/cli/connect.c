/*  connect.c - see connect.h. */
#include "connect.h"

#include "client/routing/directory.h"

static cw_client_t *s_configure (const options_t *options, cw_client_t *client)
{
    if (client) {
        cw_set_quorum (client, options->quorum);
        if (options->no_discovery)
            cw_set_discovery (client, false);
        directory_lend (options->directory, client);
        if (options->cluster_id)
            cluster_check_expect (client, bytes_text (options->cluster_id));
    }
    return client;
}

cw_client_t *connect_user (const options_t *options, const credentials_t *token)
{
    return s_configure (options, cluster_connect (options->endpoints, token, options->timeout_ms));
}

static cw_client_t *s_new (const options_t *options, const char *endpoints,
                           const cw_certificate_t *keys, size_t count, int timeout_ms)
{
    if (!options->certificate)
        return cw_new (endpoints, timeout_ms);
    if (options->spare == 0)
        return cw_new_curve (NULL, endpoints, timeout_ms, options->certificate, keys, count);
    credentials_t token = {.spare = options->spare};
    memcpy (token.own.public_key, options->certificate->public_key, CW_KEY_BYTES);
    memcpy (token.own.secret_key, options->certificate->secret_key, CW_KEY_BYTES);
    memcpy (token.server, options->server_keys->public_key, CW_KEY_BYTES);
    return cluster_connect (endpoints, &token, timeout_ms);
}

cw_client_t *connect_cluster (const options_t *options)
{
    return s_configure (options, s_new (options, options->endpoints, options->server_keys,
                                        options->server_keys_count, options->timeout_ms));
}

cw_client_t *connect_member (const options_t *options, const char *endpoint,
                             const cw_certificate_t *node, int timeout_ms)
{
    cw_client_t *client = s_new (options, endpoint, node, 1, timeout_ms);
    if (client && call_count_links (client) > 1u + (options->spare > 0))
        cw_destroy (&client);
    if (client)
        cw_set_discovery (client, false);
    return client;
}

bool connect_member_key (const options_t *options, bytes_t text, uint8_t key[CW_KEY_BYTES])
{
    memset (key, 0, CW_KEY_BYTES);
    if (!options->certificate || certificate_decode (text, key) == 0)
        return true;
    if (options->spare > 0) /* The member has no key yet, but takes ours at its spare port. */
        memcpy (key, options->server_keys->public_key, CW_KEY_BYTES);
    return options->spare > 0;
}

const uint8_t *connect_server_key (const options_t *options, size_t i)
{
    return i < options->server_keys_count ? options->server_keys[i].public_key : NULL;
}
