/*  aside_note.c - see aside_note.h. */
#include "aside_note.h"

#include <stdlib.h>

#include "tools/common/print.h"
#include "warnings.h"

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
    json_t *warnings = warnings_collect (view, replies, s_note_node);
    warnings_attach (view, "aside_warnings", &warnings);
}

void aside_note_print (FILE *out, const json_t *view)
{
    warnings_print (out, view, "aside_warnings");
}
