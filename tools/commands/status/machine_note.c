/*  machine_note.c - see machine_note.h. */
#include "machine_note.h"

#include <inttypes.h>

#include "tools/cli/node_view.h"
#include "tools/common/print.h"

void machine_note_write (FILE *out, const status_reply_t *status)
{
    const machine_status_t *machines = &status->machines;
    if (machines->crowded == 0)
        return;
    fprintf (out,
             "; %" PRIu64 " of %" PRIu32
             " partitions have several replicas on one machine, such as ",
             machines->crowded, status->partitions);
    print_escaped (out, machines->most_crowded, false);
    fputs (machines->spread ? ", until slots have moved, or because zones come first"
                            : ": when all members run 0.9.0, run `cartwheel spread`",
           out);
}

void machine_note_print (FILE *out, const status_reply_t *status)
{
    if (status->machines.spread)
        fprintf (out,
                 "machines: %zu; replicas are spread over them, so no node can go back to 0.8.0\n",
                 node_view_count_machines (status));
}

bytes_t machine_note_find_failed (const status_reply_t *status)
{
    const member_status_t *members = status->members.items, *down = NULL;
    size_t nodes = 0;
    for (size_t i = 0; i < status->members.count; i++)
        if (!members[i].reachable && node_view_leads (status, &members[i])) {
            down = &members[i];
            nodes++;
        }
    for (size_t i = 0; nodes > 1 && i < status->members.count; i++)
        if (members[i].reachable == node_view_share_machine (&members[i], down))
            return bytes_view (NULL, 0);
    return nodes > 1 ? bytes_lend (down->machine) : bytes_view (NULL, 0);
}
