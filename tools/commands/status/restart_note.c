/*  restart_note.c - see restart_note.h. */
#include "restart_note.h"

#include <stdlib.h>
#include <string.h>

#include "client/node_list.h"
#include "gateway_note.h"
#include "tools/cli/key.h"
#include "tools/common/print.h"
#include "warnings.h"

static const char *s_text (const json_t *map, const char *name)
{
    const char *text = json_string_value (json_object_get (map, name));
    return text ? text : "";
}

/*  A service is also adrift while its given member is down. The health tells of that. */
static bool s_names_member (const json_t *view, const char *given)
{
    const json_t *members = json_object_get (view, "members");
    for (size_t i = 0; i < json_array_size (members); i++) {
        const json_t *member = json_array_get (members, i);
        const char *state = s_text (member, "state");
        if (strcmp (state, "left") != 0 && strcmp (state, "removed") != 0 &&
            node_list_has (given, s_text (member, "client")))
            return true;
    }
    return false;
}

static void s_note_service (json_t *warnings, const json_t *view, const json_t *row)
{
    if (!json_is_true (json_object_get (row, "adrift")) ||
        json_is_true (json_object_get (row, "stopped")) ||
        s_names_member (view, s_text (row, "given")))
        return;
    json_array_append_new (
        warnings,
        json_sprintf ("%s on %s reaches no member at its given addresses (%s), so %s; give it a "
                      "new token from `cartwheel user rotate`, or another --node",
                      s_text (row, "address"), s_text (row, "name"), s_text (row, "given"),
                      json_is_true (json_object_get (row, "remembers"))
                          ? "its next start depends on the members that it remembers"
                          : "it would not serve after a restart"));
}

/*  Several nodes may have seen the same token. */
static void s_note_token (json_t *warnings, const json_t *token)
{
    bytes_t user = key_read (s_text (token, "user")); /* print_json has escaped it. */
    char *name = print_text (user, false), *word = print_word (user);
    json_t *warning = json_sprintf (
        "a client uses a token of the user %s whose addresses (%s) are all gone, so it cannot "
        "start again with that token alone; give it a new one from `cartwheel user rotate %s`",
        name, s_text (token, "addresses"), word);
    bytes_clear (&user);
    free (name);
    free (word);
    bool known = false;
    for (size_t i = 0; i < json_array_size (warnings); i++)
        known |= json_equal (json_array_get (warnings, i), warning);
    if (!known)
        json_array_append (warnings, warning);
    json_decref (warning);
}

static void s_note_node (json_t *warnings, const json_t *reply)
{
    const json_t *tokens = json_object_get (reply, "stale_tokens");
    for (size_t i = 0; i < json_array_size (tokens); i++)
        s_note_token (warnings, json_array_get (tokens, i));
    if (json_is_true (json_object_get (reply, "old_variable")))
        json_array_append_new (
            warnings,
            json_sprintf ("%s has an old secret in CARTWHEEL_SECRET, so it would not start "
                          "with an empty data folder; delete that variable, as in "
                          "/etc/cartwheel/node.env, and restart the node",
                          s_text (reply, "node")));
}

void restart_note_add (json_t *document, const json_t *view, const json_t *replies)
{
    json_t *warnings = warnings_collect (view, replies, s_note_node);
    json_t *services = gateway_note_merge_services (view, replies);
    for (size_t i = 0; i < json_array_size (services); i++)
        s_note_service (warnings, view, json_array_get (services, i));
    json_decref (services);
    warnings_attach (document, "restart_warnings", &warnings);
}

void restart_note_print (FILE *out, const json_t *document)
{
    warnings_print (out, document, "restart_warnings");
}
