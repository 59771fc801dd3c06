/*  user_report.c - see user_report.h. */
#include "user_report.h"

#include "command.h"
#include "tools/common/print.h"

static json_t *s_uses (const token_status_list_t *tokens)
{
    json_t *uses = json_array ();
    for (size_t i = 0; i < tokens->count; i++) {
        const token_status_t *token = &tokens->items[i];
        json_t *used = token->used > 0 ? json_integer ((json_int_t) token->used) : json_null ();
        json_array_append_new (uses,
                               json_pack ("{s:o,s:b}", "used", used, "former", token->former));
    }
    return uses;
}

json_t *user_report_describe (const user_status_t *user)
{
    json_t *prefixes = json_array ();
    json_t *shown = json_pack ("{s:o,s:o,s:o,s:i}", "name", print_json_bytes (user->name), "role",
                               print_json_bytes (user->role), "prefixes", prefixes, "tokens",
                               (int) user->tokens);
    for (size_t i = 0; i < user->prefixes.count; i++) {
        bytes_t prefix = user->prefixes.items[i].bytes;
        bool numbered = prefix.size >= 2 && prefix.data[0] == 0xff;
        if (numbered || prefix.size == 0)
            json_object_set_new (shown, "database", json_integer (numbered ? prefix.data[1] : 0));
        if (numbered)
            prefix = bytes_view (prefix.data + 2, prefix.size - 2);
        if (prefix.size > 0)
            json_array_append_new (prefixes, print_json_bytes (prefix));
    }
    if (HAS (user_status, user, uses))
        json_object_set_new (shown, "uses", s_uses (&user->uses));
    return shown;
}

bool user_report_confirms_removal (const user_reply_t *reply)
{
    for (size_t i = 0; i < reply->pending.count; i++) {
        bytes_t name = reply->pending.items[i].name;
        command_say ("%.*s has not confirmed the removal, and may still accept the removed tokens",
                     (int) name.size, name.data);
    }
    if (reply->pending.count > 0)
        command_say ("all other members refuse them. If such a node is only cut off, stop it. "
                     "Repeat this command when each of them is back, or removed from the cluster");
    return reply->pending.count == 0;
}
