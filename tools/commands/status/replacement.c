/*  replacement.c - see replacement.h. */
#include "replacement.h"

#include "core/quorum_rule.h"
#include "messages/memory.h"
#include "tools/cli/node_view.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/*  `remove` takes a node with all its shards. */
static bool s_has_last_copy (const status_reply_t *status, const member_status_t *member)
{
    for (size_t i = 0; i < status->members.count; i++)
        if (status->members.items[i].last_copy &&
            bytes_equal (node_view_name (&status->members.items[i]), node_view_name (member)))
            return true;
    return false;
}

static const char *s_consent (const status_reply_t *status, const member_status_t *member)
{
    return s_has_last_copy (status, member) ? " --lose-data" : "";
}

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
        AUTO_FREE char *name = print_word (status->members.items[i].name);
        fprintf (out,
                 "; a member has the address of %s: if it replaces that node, run `cartwheel "
                 "remove %s%s`",
                 name, name, s_consent (status, &status->members.items[i]));
    }
    return true;
}

/*  Returns a running member that joins and needs slots of this one, or NULL. */
static const member_status_t *s_find_waiter (const status_reply_t *status,
                                             const member_status_t *owner)
{
    for (size_t i = 0; !owner->reachable && owner->slots > 0 && i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        if (member->reachable && bytes_equal (member->state, bytes_text ("joining")) &&
            bytes_equal (member->region, owner->region))
            return member;
    }
    return NULL;
}

const member_status_t *replacement_find_awaited (const status_reply_t *status)
{
    for (size_t i = 0; i < status->members.count; i++)
        if (s_find_waiter (status, &status->members.items[i]))
            return &status->members.items[i];
    return NULL;
}

void replacement_note_wait (FILE *out, const status_reply_t *status)
{
    const member_status_t *owner = replacement_find_awaited (status);
    if (!owner || s_may_be_replaced (owner))
        return;
    AUTO_FREE char *name = print_word (owner->name),
                   *waiter = print_word (s_find_waiter (status, owner)->name);
    fprintf (out, "; the join of %s waits for %s", waiter, name);
    if (owner->fault.size == 0)
        fprintf (out, ": start it, or run `cartwheel remove %s%s` if it will never return", name,
                 s_consent (status, owner));
}

static void s_note_too_many_down (FILE *out, const status_reply_t *status)
{
    AUTO_FREE bytes_t *names = memory_new (status->members.count, sizeof *names);
    size_t count = 0;
    for (size_t i = 0; i < status->members.count; i++)
        if (status->members.items[i].too_many_down)
            names[count++] = node_view_name (&status->members.items[i]);
    if (count > 0) {
        down_nodes_t down = quorum_rule_list_nodes (names, count);
        AUTO_FREE char *text = print_text (bytes_text (down.text), false);
        fprintf (out, "; " QUORUM_RULE_DOWN_DANGER ": " QUORUM_RULE_DOWN_ADVICE, text);
    }
}

void replacement_note_last_copies (FILE *out, const status_reply_t *status)
{
    size_t count = 0;
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        if (member->reachable || member->empty_folder || !node_view_leads (status, member) ||
            !s_has_last_copy (status, member))
            continue;
        if (count++ == 0) {
            fputs ("; the last copy of some writes may be on ", out);
            print_escaped (out, node_view_name (member), false);
        }
    }
    if (count > 1)
        fprintf (out, " and %zu more", count - 1);
    if (count > 0)
        fputs (", so `cartwheel remove` needs --lose-data", out);
    s_note_too_many_down (out, status);
}
