/*  restart_note.c - see restart_note.h. */
#include "restart_note.h"

#include <stdlib.h>

#include "client/node_list.h"
#include "gateway_note.h"
#include "messages/memory.h"
#include "tools/cli/node_view.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/*  A service is also adrift while its given member is down. The health tells of that. */
static bool s_names_member (const status_reply_t *view, bytes_t given)
{
    AUTO_FREE char *list = memory_text (given.data, given.size);
    for (size_t i = 0; view && i < view->members.count; i++) {
        const member_status_t *member = &view->members.items[i];
        AUTO_FREE char *client = memory_text (member->client.data, member->client.size);
        if (!node_view_is_gone (member) && node_list_has (list, client))
            return true;
    }
    return false;
}

static void s_note_service (warnings_t *warnings, const status_reply_t *view,
                            const gateway_status_t *row)
{
    if (!row->adrift || gateway_note_has_stopped (row) || s_names_member (view, row->given))
        return;
    warnings_add (
        warnings,
        print_format ("%.*s on %.*s reaches no member at its given addresses (%.*s), so %s; give "
                      "it a new token from `cartwheel user rotate`, or another --node",
                      PRINT_RUN (row->address), PRINT_RUN (row->name), PRINT_RUN (row->given),
                      row->remembers ? "its next start depends on the members that it remembers"
                                     : "it would not serve after a restart"));
}

static void s_note_token (warnings_t *warnings, const stale_token_t *token)
{
    AUTO_FREE char *word = print_word (token->user);
    warnings_add (warnings,
                  print_format ("a client uses a token of the user %.*s whose addresses (%.*s) are "
                                "all gone, so it cannot start again with that token alone; give it "
                                "a new one from `cartwheel user rotate %s`",
                                PRINT_RUN (token->user), PRINT_RUN (token->addresses), word));
}

static void s_note_node (warnings_t *warnings, const status_reply_t *status)
{
    for (size_t i = 0; i < status->stale_tokens.count; i++)
        s_note_token (warnings, &status->stale_tokens.items[i]);
    if (status->old_variable)
        warnings_add (
            warnings,
            print_format ("%.*s has an old secret in CARTWHEEL_SECRET, so it would not start "
                          "with an empty data directory; delete that variable, as in "
                          "/etc/cartwheel/node.env, and restart the node",
                          PRINT_RUN (status->node)));
}

warnings_t restart_note_collect (const status_reply_t *view, const replies_t *replies)
{
    warnings_t warnings = {0};
    for (size_t i = 0; i < replies->count; i++)
        s_note_node (&warnings, &replies->items[i].status);
    gateway_status_list_t services = gateway_note_merge_services (replies);
    for (size_t i = 0; i < services.count; i++)
        s_note_service (&warnings, view, &services.items[i]);
    free (services.items);
    return warnings;
}
