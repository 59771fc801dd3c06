/*  shard_config.c - see shard_config.h. */
#include "shard_config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/endpoint.h"
#include "messages/memory.h"
#include "store/folder.h"
#include "actors/runtime/system/host.h"
#include "messages/minmax.h"

#define SHARD_PORTS 4u
#define BLOCK_SHARDS 12u
#define BLOCK_PORTS 100u
constexpr uint64_t CACHE_MIN_BYTES = 1 << 20; /* as of store/cache */
#define SOCKETS_COUNT 5u

uint64_t shard_config_set (const config_t *node)
{
    return UINT64_MAX >> (LIMIT_SHARDS_COUNT - node->settings.shards) | folder_shards (node->data);
}

static uint16_t s_offset (unsigned shard)
{
    return (uint16_t) (shard / BLOCK_SHARDS * BLOCK_PORTS + shard % BLOCK_SHARDS * SHARD_PORTS);
}

static bool s_shift (char endpoint[LIMIT_ENDPOINT_BYTES + 1], unsigned shard)
{
    char text[ENDPOINT_TEXT_BYTES];
    if (!*endpoint)
        return true;
    return endpoint_shift (bytes_text (endpoint), s_offset (shard), text) &&
           snprintf (endpoint, LIMIT_ENDPOINT_BYTES + 1, "%s", text) <= (int) LIMIT_ENDPOINT_BYTES;
}

/*  Turns a copy of the node's configuration into that of a further shard. Returns NULL, or what is
 *  wrong. */
static const char *s_make_further (config_t *self, const config_t *node, unsigned shard)
{
    settings_t *settings = &self->settings;
    char path[PATH_MAX];
    settings->shard = (uint8_t) shard;
    memcpy (settings->shard_of, node->settings.name, sizeof settings->shard_of);
    /* With its first shard as the only seed, it never founds a cluster, nor joins another one. */
    memset (self->seeds, 0, sizeof self->seeds);
    memcpy (self->seeds[0], node->settings.gossip, sizeof self->seeds[0]);
    settings->seeds_count = 1;
    settings->join_hosts_count = 0;
    settings->join_manual = false;
    settings->bootstrap = BOOTSTRAP_TIMEOUT;
    self->local[0] = '\0';
    if (snprintf (settings->name, sizeof settings->name, "%s#%u", node->settings.name, shard + 1) >=
        (int) sizeof settings->name)
        return "would have too long a name; choose a shorter node/name";
    folder_of_shard (node->data, shard, path);
    if (snprintf (self->data, sizeof self->data, "%s", path) >= (int) LIMIT_PATH_BYTES)
        return "would have too long a path; choose a shorter node/data";
    char *const endpoints[] = {self->client,   self->peer,       self->gossip,     settings->client,
                               settings->peer, settings->gossip, settings->monitor};
    for (size_t i = 0; i < sizeof endpoints / sizeof *endpoints; i++)
        if (!s_shift (endpoints[i], shard))
            return "would need a port above 65535; choose lower ports";
    return NULL;
}

config_t *shard_config_new (const config_t *node, unsigned shard, unsigned sharers, char *why)
{
    config_t *self = memory_new (1, sizeof *self);
    *self = *node;
    settings_t *settings = &self->settings;
    settings->seeds = self->seeds;
    settings->sharers = (uint8_t) sharers;
    settings->hints_bytes = settings_share (settings, settings->hints_bytes - 1) + 1;
    if (self->cache_bytes != STORE_CACHE_AUTO) {
        uint64_t share = settings_share (settings, self->cache_bytes);
        self->cache_bytes = MAX_OF (share, CACHE_MIN_BYTES);
    }
    const char *wrong = shard > 0 ? s_make_further (self, node, shard) : NULL;
    if (!wrong)
        return self;
    snprintf (why, LIMIT_SENTENCE_BYTES, "shard %u %s", shard + 1, wrong);
    free (self);
    return NULL;
}

/* ---- ports ---- */

typedef struct {
    endpoint_t endpoint;
    const char *socket;
    unsigned shard;
    bool spare;
} binding_t;

/*  Appends what the shard binds, also while the secret changes. Returns the new count. */
static size_t s_list_bindings (const config_t *config, binding_t *all, size_t count)
{
    static const char *const sockets[SOCKETS_COUNT] = {"client", "peer", "gossip", "monitor",
                                                       "local"};
    const char *const texts[SOCKETS_COUNT] = {config->client, config->peer, config->gossip,
                                              config->settings.monitor, config->local};
    for (size_t i = 0; i < SOCKETS_COUNT; i++) {
        binding_t binding = {.socket = sockets[i], .shard = config->settings.shard};
        if (endpoint_parse (texts[i], &binding.endpoint))
            continue;
        all[count++] = binding;
        binding.spare = true;
        binding.endpoint.port = (uint16_t) (binding.endpoint.port + config->spare);
        all[count++] = binding;
    }
    return count;
}

static int s_check_bindings (const binding_t *all, size_t count, char *why)
{
    for (const binding_t *one = all; one < all + count; one++)
        for (const binding_t *other = all; other < one; other++) {
            if (one->shard == other->shard || !endpoint_clash (&one->endpoint, &other->endpoint))
                continue;
            snprintf (why, LIMIT_SENTENCE_BYTES,
                      "listen/%s of shard %u and listen/%s of shard %u would both need port %u%s",
                      other->socket, other->shard + 1, one->socket, one->shard + 1,
                      one->endpoint.port,
                      one->spare || other->spare
                          ? " while the secret changes; use four ports in a row, and "
                            "security/spare = 50"
                          : "; use four ports in a row");
            return -1;
        }
    return 0;
}

int shard_config_check (const config_t *node, char *why)
{
    unsigned shards = node->settings.shards;
    binding_t *all = memory_new ((size_t) shards * 2 * SOCKETS_COUNT, sizeof *all);
    size_t count = 0;
    int result = 0;
    for (unsigned shard = 0; shard < shards && result == 0; shard++) {
        config_t *config = shard_config_new (node, shard, shards, why);
        result = config ? 0 : -1;
        count = config ? s_list_bindings (config, all, count) : count;
        free (config);
    }
    if (result == 0)
        result = s_check_bindings (all, count, why);
    free (all);
    return result;
}

/* ---- the folder ---- */

/*  Gives an empty folder its first files. Returns 0, or -1 with errno. */
static int s_furnish (const char *data, const char *path)
{
    char *secured = memory_resize (NULL, FOLDER_SECURED_BYTES, 1);
    ssize_t size = folder_load (data, FOLDER_SECURED, secured, FOLDER_SECURED_BYTES);
    int result = size < 0 ? 0 : folder_replace (path, FOLDER_SECURED, secured, (size_t) size);
    int error = errno;
    free (secured);
    errno = error;
    return result ? -1 : folder_replace (path, FOLDER_LOCK, "", 0); /* folder_shards counts it */
}

int shard_config_make_folder (const char *data, unsigned shard, char *why)
{
    char path[PATH_MAX];
    folder_of_shard (data, shard, path);
    if (host_make_folder (path) != 0 || folder_sync (data) != 0 ||
        (folder_empty (path) && s_furnish (data, path) != 0)) {
        snprintf (why, LIMIT_SENTENCE_BYTES, "node/data: cannot create %.512s: %s; %s", path,
                  folder_strerror (path, errno), folder_write_advice (errno));
        return -1;
    }
    return 0;
}
