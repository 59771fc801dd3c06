/*  machine_note.c - see machine_note.h. */
#include "machine_note.h"

#include <inttypes.h>
#include <stdlib.h>

#include "tools/cli/node_view.h"
#include "tools/common/print.h"

/*  Names each node whose shards count apart, because its region has no other node. */
static void s_write_lone (FILE *out, const status_reply_t *status)
{
    member_list_t rows = node_view_rows (status);
    for (size_t i = 0; i < rows.count; i++) {
        const member_status_t *member = &status->members.items[i];
        if (!node_view_leads (status, member) || node_view_is_gone (member) ||
            node_view_sum (status, member).shards < 2 || !machines_is_lone (&rows, &rows.items[i]))
            continue;
        fputs (status->regions.count > 1 ? "; one disk has all copies of its region, that of "
                                         : "; one disk has all copies, that of ",
               out);
        print_escaped (out, node_view_name (member), false);
    }
    free (rows.items);
}

void machine_note_write (FILE *out, const status_reply_t *status)
{
    const machine_status_t *machines = &status->machines;
    s_write_lone (out, status);
    if (machines->crowded == 0)
        return;
    fprintf (out,
             "; %" PRIu64 " of %" PRIu32
             " partitions have several replicas on one machine, such as ",
             machines->crowded, status->partitions);
    print_escaped (out, machines->most_crowded, false);
    if (!machines->spread)
        fputs (": run `cartwheel spread`", out);
    else if (node_view_count_nodes (status) < status->n)
        fputs (", and those count as one copy", out);
    else
        fputs (", until slots have moved, or because zones come first", out);
}

bool machine_note_are_several (const status_reply_t *status)
{
    member_list_t rows = node_view_rows (status);
    bool several = machines_are_several (&rows);
    free (rows.items);
    return several;
}

void machine_note_print (FILE *out, const status_reply_t *status)
{
    if (status->machines.spread)
        fprintf (out, "machines: %zu; replicas are spread over them\n",
                 node_view_count_machines (status));
    if (bytes_equal (status->one_copy, bytes_text ("inherited")) &&
        machine_note_are_several (status))
        fputs ("warning: each key has one copy, so one lost disk loses keys; with three nodes or "
               "more, run `cartwheel replicas 3`, or run `cartwheel replicas 1` to keep one copy\n",
               out);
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
