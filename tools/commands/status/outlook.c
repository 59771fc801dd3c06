/*  outlook.c - see outlook.h. */
#include "outlook.h"

#include <inttypes.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/cli/region_report.h"
#include "tools/cli/vote_report.h"

uint64_t outlook_unread (const status_reply_t *status)
{
    return status->unreadable > status->sloppy ? status->unreadable - status->sloppy : 0;
}

void outlook_describe_new_keys (FILE *out, uint64_t all, uint64_t unwritable, uint64_t ownerless)
{
    uint64_t lacking = unwritable + ownerless;
    if (unwritable >= all) {
        fputs ("No key can be written.", out);
        return;
    }
    fputs ("New keys can still be written", out);
    if (lacking > 0)
        fprintf (out, " in %" PRIu64 " of %" PRIu64 " partitions",
                 all > lacking ? all - lacking : 0, all);
    if (ownerless > 0)
        fprintf (out, ", and by `set` or `put` in %" PRIu64 " more", ownerless);
    fputc ('.', out);
}

/*  Writes which requests fail now. Returns false if none does. */
static bool s_describe_failures (FILE *out, const status_reply_t *status)
{
    uint64_t reads = outlook_unread (status), writes = status->unwritable;
    bool all = reads % status->partitions == 0 && writes % status->partitions == 0;
    bool plain = reads > 0 || writes > 0 || status->sloppy > 0;
    if (reads > 0 || writes > 0)
        fprintf (out, "%s fail%s.",
                 !writes  ? "Reads"
                 : !reads ? "Writes"
                          : "Reads and writes",
                 all ? "" : " for some keys");
    else if (status->sloppy > 0)
        fputs ("Some reads fail, and others may show old values.", out);
    if (status->unreadable > 0 && writes < status->partitions &&
        HAS (status_reply, status, ownerless)) {
        fputc (' ', out);
        outlook_describe_new_keys (out, status->partitions, writes, status->ownerless);
    }
    if (status->undecidable <= writes)
        return plain;
    fputs (plain ? " " : "", out);
    vote_report_failure (out, status);
    return true;
}

static void s_describe_spares (FILE *out, const status_reply_t *status, bool more, bool any)
{
    uint64_t reads = status->spare_reads, writes = status->spare_writes;
    uint64_t votes = HAS (status_reply, status, spare_votes) ? status->spare_votes : UINT64_MAX;
    uint64_t spare = MIN_OF (reads, writes);
    if (spare > 0 && votes > 0) {
        spare = MIN_OF (votes, spare);
        fprintf (out, "Reads and writes continue if %" PRIu64 " %s%s.", spare, more ? "more " : "",
                 spare == 1 ? "node fails" : "nodes fail");
    } else if (spare > 0)
        fprintf (out, "One %sfailure can stop conditional writes (locks).", more ? "more " : "");
    else
        fprintf (out, "One %sfailure %s %s%s.", more ? "more " : "", any ? "stops" : "can stop",
                 writes == 0  ? reads == 0 ? "reads and writes" : "writes"
                 : votes == 0 ? "reads and conditional writes"
                              : "reads",
                 status->regions.count > 1 ? " in this region" : "");
    if (status->spare_zones.count == 0)
        return;
    fputs (" Zone ", out);
    region_report_names (out, &status->spare_zones, " or ");
    fputs (" may fail as a whole.", out);
}

char *outlook_describe (const status_reply_t *status, bool more, bool any)
{
    char *text;
    size_t size;
    FILE *out = open_memstream (&text, &size);
    if (out == NULL)
        return memory_string ("");
    if (!s_describe_failures (out, status) && HAS (status_reply, status, spare_reads))
        s_describe_spares (out, status, more, any);
    fclose (out);
    return text;
}

bytes_t outlook_failed_zone (const status_reply_t *status)
{
    const member_status_t *members = status->members.items, *down = NULL;
    size_t count = 0;
    for (size_t i = 0; i < status->members.count; i++)
        if (!members[i].reachable) {
            down = &members[i];
            count++;
        }
    for (size_t i = 0; count > 1 && i < status->members.count; i++)
        if (members[i].reachable == (bytes_equal (members[i].zone, down->zone) &&
                                     bytes_equal (members[i].region, down->region)))
            return bytes_view (NULL, 0);
    return count > 1 ? bytes_lend (down->zone) : bytes_view (NULL, 0);
}
