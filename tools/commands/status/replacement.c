/*  replacement.c - see replacement.h. */
#include "replacement.h"

#include <stdlib.h>

#include "tools/common/print.h"

/*  A member with a `fault` answers gossip, so it runs. */
static bool s_may_be_replaced (const member_status_t *member)
{
    return member->contested && !member->reachable && member->fault.size == 0;
}

bool replacement_note (FILE *out, const status_reply_t *status)
{
    size_t sharing = 0, down = 0;
    for (size_t i = 0; i < status->members.count; i++) {
        sharing += status->members.items[i].contested;
        down += s_may_be_replaced (&status->members.items[i]);
    }
    if (sharing > 2 * down)
        return false;
    for (size_t i = 0; i < status->members.count && down < sharing; i++) {
        if (!s_may_be_replaced (&status->members.items[i]))
            continue;
        char *name = print_word (status->members.items[i].name);
        fprintf (out,
                 "; a member has the address of %s: if it replaces that node, run `cartwheel "
                 "remove %s`",
                 name, name);
        free (name);
    }
    return true;
}
