/*  identity.c - see identity.h. */
#include "identity.h"

#include <stdio.h>

#include "core/capabilities.h"
#include "core/region.h"
#include "actors/gossip/hello.h"
#include "store/identity_row.h"

static_assert (IDENTITY_ROW_MARK == CAPABILITY_RESERVED &&
               (CAPABILITIES_KNOWN & CAPABILITY_RESERVED) == 0);

/*  `what` is the setting's meaning. A node's name is by default its host's, which may change. */
static bool s_disagree (char *why, const char *what, const char *setting, const char *stored,
                        const char *configured)
{
    snprintf (
        why, LIMIT_SENTENCE_BYTES,
        "the data directory belongs to %.16s %.255s, and the configuration says %.255s: to start "
        "with its data, set %.16s = %.255s. If it is another node's directory, correct node/data",
        what, stored, configured, setting, stored);
    return false;
}

/*  Likewise for a setting that a cluster keeps for ever. */
static bool s_disagree_for_good (char *why, const char *what, const char *stored,
                                 const char *configured)
{
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "the data directory belongs to a cluster with %s = %s, and the configuration says "
              "%s: use the configuration that belongs to this directory. Only a new cluster can "
              "have another value (see members.md)",
              what, stored, configured);
    return false;
}

static bool s_disagree_number (char *why, const char *what, uint64_t stored, uint64_t configured)
{
    char stored_text[24], configured_text[24];
    snprintf (stored_text, sizeof stored_text, "%llu", (unsigned long long) stored);
    snprintf (configured_text, sizeof configured_text, "%llu", (unsigned long long) configured);
    return s_disagree_for_good (why, what, stored_text, configured_text);
}

bool identity_takes_n (const identity_t *identity, uint8_t n)
{
    bool changed = (identity->used & CAPABILITY_REPLICAS) || identity->first_n != 0;
    return identity->n > 0 && identity->first_n <= identity->n && (changed || identity->n == n);
}

bool identity_is_readable (const identity_t *identity, char *why)
{
    if (CAPABILITIES_LACKING (CAPABILITIES_KNOWN, identity->used) == 0)
        return true;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "the data directory has keys in the format of a newer release: start that release");
    return false;
}

bool identity_agrees (const identity_t *identity, const settings_t *settings, char *why)
{
    char text[LIMIT_SENTENCE_BYTES];
    if (!identity_is_readable (identity, why))
        return false;
    if (!bytes_equal (identity->node_name, bytes_text (settings->name)))
        return s_disagree (why, "node", "node/name", hello_clean (identity->node_name, text),
                           settings->name);
    if (!bytes_equal (identity->cluster_name, bytes_text (settings->cluster)))
        return s_disagree (why, "cluster", "cluster/name",
                           hello_clean (identity->cluster_name, text), settings->cluster);
    if (region_id (identity->region) != region_id (bytes_text (settings->region)))
        return s_disagree (why, "region", "node/region",
                           hello_clean (region_shown (identity->region), text), settings->region);
    if (identity->partitions != settings->partitions)
        return s_disagree_number (why, "cluster/partitions", identity->partitions,
                                  settings->partitions);
    if (!identity_takes_n (identity, settings->n)) {
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "the data directory belongs to a cluster with cluster/n = %u, and the "
                  "configuration says %u: use the configuration that belongs to this directory. To "
                  "change n, start the node, and run `cartwheel replicas %u`",
                  identity->n, settings->n, settings->n);
        return false;
    }
    if (identity->policy != settings->policy)
        return s_disagree_for_good (why, "conflict/policy", policy_name (identity->policy),
                                    policy_name (settings->policy));
    return true;
}
