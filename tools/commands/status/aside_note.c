/*  aside_note.c - see aside_note.h. */
#include "aside_note.h"

#include <stdlib.h>

#include "tools/common/print.h"

static void s_note_node (json_t *warnings, const json_t *reply)
{
    json_int_t count = json_integer_value (json_object_get (reply, "asides"));
    const char *node = json_string_value (json_object_get (reply, "node"));
    if (count <= 0 || node == NULL)
        return;
    char *folders = print_count ((uint64_t) count, "folder");
    json_array_append_new (
        warnings, json_sprintf ("%s has set aside %s (aside-* in its data folder), which may have "
                                "writes that the cluster lacks; see "
                                "recovery.md#a-folder-was-set-aside",
                                node, folders));
    free (folders);
}

void aside_note_add (json_t *view, const json_t *replies)
{
    json_t *warnings = json_array (), *all = (json_t *) replies;
    s_note_node (warnings, view);
    for (void *at = json_object_iter (all); at; at = json_object_iter_next (all, at)) {
        const json_t *reply = json_object_iter_value (at);
        if (!json_equal (json_object_get (reply, "node"), json_object_get (view, "node")))
            s_note_node (warnings, reply);
    }
    if (json_array_size (warnings) > 0)
        json_object_set (view, "aside_warnings", warnings);
    json_decref (warnings);
}

void aside_note_print (FILE *out, const json_t *view)
{
    const json_t *warnings = json_object_get (view, "aside_warnings");
    for (size_t i = 0; i < json_array_size (warnings); i++)
        fprintf (out, "warning: %s\n", json_string_value (json_array_get (warnings, i)));
}
