/*  redis_info.c - see redis_info.h. */
#include "redis_info.h"

#include <stdlib.h>
#include <string.h>

#include "core/hash.h"
#include "messages/minmax.h"

static const struct {
    const char *sign, *refusal;
    bool transient;
} s_refusals[] = {
    {"\ncluster_enabled:1",
     "is a node of a Redis Cluster; load the RDB file of each master into a single Redis, and "
     "import that",
     false},
    {"_mode:sentinel", "is a Sentinel; give the address of its master", false},
    {"\nloading:1", "is still loading its data; try again later", true},
    {"\nmaster_link_status:down",
     "is a replica that has lost its master; give the address of the master", true},
    {"\ncartwheel_version:",
     "is a gateway of Cartwheel; between two clusters, export a file and import that", false},
};

/*  Returns the text behind the label, which is empty if there is no such label. */
static const char *s_value (const char *text, const char *label)
{
    const char *found = strstr (text, label);
    return found ? found + strlen (label) : "";
}

static uint64_t s_number (const char *text, const char *label)
{
    return strtoull (s_value (text, label), NULL, 10);
}

static uint64_t s_hash (const char *text, const char *label)
{
    const char *value = s_value (text, label);
    return hash_bytes (bytes_view (value, strcspn (value, "\r\n")));
}

bool redis_info_next_database (const char **text, unsigned *database, uint64_t *keys)
{
    static const char label[] = ":keys=";
    for (const char *line; (line = strstr (*text, "\ndb"));) {
        char *rest;
        *database = (unsigned) strtoul (line + strlen ("\ndb"), &rest, 10);
        *text = rest;
        /* In Redis 8, the lines of another section begin with "db" too. */
        if (strncmp (rest, label, strlen (label)) == 0) {
            *keys = strtoull (rest + strlen (label), NULL, 10);
            return true;
        }
    }
    return false;
}

redis_info_t redis_info_read (const char *text)
{
    redis_info_t info = {.is_replica = strstr (text, "\nrole:slave") != NULL,
                         .counts_memory = strstr (text, "\nused_memory:") != NULL,
                         .counts_field_expiry = strstr (text, ",subexpiry=") ||
                                                strstr (text, ",keys_with_volatile_items="),
                         .counts_commands = strstr (text, "# Commandstats") != NULL,
                         .may_evict = !strstr (text, "\nmaxmemory:0\r"),
                         .replicas = s_number (text, "\nconnected_slaves:"),
                         .evicted = s_number (text, "\nevicted_keys:"),
                         .run = s_hash (text, "\nrun_id:"),
                         .history = s_hash (text, "\nmaster_replid:"),
                         .flushes = s_number (text, "\ncmdstat_flushdb:calls=") +
                                    s_number (text, "\ncmdstat_flushall:calls=") +
                                    s_number (text, "\ncmdstat_swapdb:calls="),
                         .infos = s_number (text, "\ncmdstat_info:calls="),
                         .commands = s_number (text, "\ntotal_commands_processed:"),
                         .connections = s_number (text, "\ntotal_connections_received:"),
                         .reset = s_hash (text, "\ncmdstat_config|resetstat:")};
    info.epoch = info.run + info.flushes;
    unsigned database;
    uint64_t keys;
    for (const char *rest = text; redis_info_next_database (&rest, &database, &keys);)
        info.keys[MIN_OF (database, REDIS_LAYOUT_DATABASES_COUNT)] += keys;
    for (size_t i = 0; i < sizeof s_refusals / sizeof *s_refusals && !info.refusal; i++)
        if (strstr (text, s_refusals[i].sign)) {
            info.refusal = s_refusals[i].refusal;
            info.transient = s_refusals[i].transient;
        }
    return info;
}

/*  The earlier INFO is itself counted by now. Other clients may have raised one count to its former
 *  height since a reset, but hardly all of them. */
static bool s_has_counted (const redis_info_t *before, const redis_info_t *after)
{
    return after->infos > before->infos && after->commands >= before->commands &&
           after->connections >= before->connections && after->flushes >= before->flushes &&
           after->reset == before->reset;
}

redis_loss_t redis_info_compare (const redis_info_t *before, const redis_info_t *after)
{
    bool counted = s_has_counted (before, after);
    if (after->run != before->run || after->flushes > (counted ? before->flushes : 0) ||
        (before->is_replica && after->is_replica && after->history != before->history))
        return REDIS_LOSS_SEEN;
    return counted ? REDIS_LOSS_NONE : REDIS_LOSS_UNCOUNTED;
}

static uint64_t s_distance (uint64_t one, uint64_t other)
{
    return MAX_OF (one, other) - MIN_OF (one, other);
}

bool redis_info_may_have_swapped (const redis_info_t *before, const redis_info_t *after)
{
    const uint64_t *old = before->keys, *new = after->keys;
    for (size_t a = 0; a <= REDIS_LAYOUT_DATABASES_COUNT; a++)
        for (size_t b = 0; b < a; b++)
            if ((old[a] || new[a]) && (old[b] || new[b]) && (old[a] || old[b]) &&
                s_distance (new[a], old[b]) + s_distance (new[b], old[a]) <=
                    s_distance (new[a], old[a]) + s_distance (new[b], old[b]))
                return true;
    return false;
}
