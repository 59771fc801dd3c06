/*  vote_report.c - see vote_report.h. */
#include "vote_report.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "region_report.h"
#include "tools/common/print.h"

void vote_report_need (FILE *out, const label_list_t *voters, unsigned need)
{
    if (need > 1 && need >= voters->count) {
        fputs ("each region", out);
        return;
    }
    fputs (need > 1 ? "any two of " : "", out);
    region_report_names (out, voters, need > 1 ? " and " : " or ");
}

bool vote_report_changes (const status_reply_t *status)
{
    return status->unsettled > 0;
}

/*  Returns the regions that vote, or with `needed` the ones that are needed now. The caller frees
 *  the items. */
static label_list_t s_regions (const status_reply_t *status, bool needed)
{
    label_list_t list = {.items = memory_new (status->regions.count, sizeof *list.items)};
    for (size_t i = 0; i < status->regions.count; i++) {
        const region_status_t *region = &status->regions.items[i];
        if (needed ? region->needed : region->votes)
            list.items[list.count++].name = bytes_lend (region->name);
    }
    return list;
}

void vote_report_note (FILE *out, const status_reply_t *status)
{
    if (!HAS (status_reply, status, votes_needed))
        return;
    label_list_t voters = s_regions (status, false), needed = s_regions (status, true);
    fputs (status->undecidable > 0 ? "; conditional writes (locks) fail, and need "
                                   : "; conditional writes (locks) need ",
           out);
    if (voters.count == 0)
        fputs ("a region that has no members", out);
    else
        vote_report_need (out, &voters, status->votes_needed);
    if (vote_report_changes (status))
        fputs (" until the voters have changed", out);
    else if (status->undecidable == 0 && status->votes_needed < voters.count && needed.count > 0) {
        fputs (", and at present stop without ", out);
        region_report_names (out, &needed, " or ");
    }
    free (voters.items);
    free (needed.items);
}

void vote_report_failure (FILE *out, const status_reply_t *status)
{
    bool away = false;
    for (size_t i = 0; i < status->regions.count; i++)
        away |= status->regions.items[i].votes && region_report_is_away (&status->regions.items[i]);
    fprintf (out, "Conditional writes (locks) fail%s%s.",
             status->undecidable < status->partitions ? " for some keys" : "",
             away ? ": repair the link, or remove the members of a region that is gone" : "");
}
