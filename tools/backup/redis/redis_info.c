/*  redis_info.c - see redis_info.h. */
#include "redis_info.h"

#include <stdlib.h>
#include <string.h>

#include "core/hash.h"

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

redis_info_t redis_info_read (const char *text)
{
    const char *run = s_value (text, "\nrun_id:");
    redis_info_t info = {.is_replica = strstr (text, "\nrole:slave") != NULL,
                         .counts_memory = strstr (text, "\nused_memory:") != NULL,
                         .counts_field_expiry = strstr (text, ",subexpiry=") ||
                                                strstr (text, ",keys_with_volatile_items="),
                         .may_evict = !strstr (text, "\nmaxmemory:0\r"),
                         .replicas = s_number (text, "\nconnected_slaves:"),
                         .evicted = s_number (text, "\nevicted_keys:"),
                         .epoch = hash_bytes (bytes_view (run, strcspn (run, "\r\n"))) +
                                  s_number (text, "\ncmdstat_flushdb:calls=") +
                                  s_number (text, "\ncmdstat_flushall:calls=") +
                                  s_number (text, "\ncmdstat_swapdb:calls=")};
    for (size_t i = 0; i < sizeof s_refusals / sizeof *s_refusals && !info.refusal; i++)
        if (strstr (text, s_refusals[i].sign)) {
            info.refusal = s_refusals[i].refusal;
            info.transient = s_refusals[i].transient;
        }
    return info;
}
