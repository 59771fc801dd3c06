/*  compression_note.c - see compression_note.h. */
#include "compression_note.h"

#include <string.h>

#include "tools/cli/node_view.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/*  Returns that object, which may be empty. One shard with such records counts for its node. */
static json_t *s_collect (const replies_t *replies)
{
    json_t *nodes = json_object ();
    for (size_t i = 0; i < replies->count; i++) {
        const status_reply_t *status = &replies->items[i].status;
        if (!status->compressed)
            continue;
        const member_status_t *own = node_view_own (status);
        AUTO_FREE char *name = print_text (own ? node_view_name (own) : status->node, false);
        json_object_set_new (nodes, name,
                             json_string (status->compression.size > 0 ? "zstd" : "none"));
    }
    return nodes;
}

void compression_note_add (json_t *document, const replies_t *replies)
{
    json_auto_t *nodes = s_collect (replies);
    if (json_object_size (nodes) > 0)
        json_object_set (document, "compressed_nodes", nodes);
}

/*  Prints the names of the nodes that have this setting between two texts, if there are any. */
static void s_print (FILE *out, json_t *nodes, const char *setting, const char *before,
                     const char *after)
{
    const char *name;
    json_t *value;
    size_t count = 0;
    json_object_foreach (nodes, name, value) if (strcmp (json_string_value (value), setting) == 0)
        fprintf (out, "%s%s", count++ == 0 ? before : ", ", name);
    if (count > 0)
        fprintf (out, "%s\n", after);
}

void compression_note_print (FILE *out, const replies_t *replies)
{
    json_auto_t *nodes = s_collect (replies);
    s_print (out, nodes, "zstd", "compression: zstd on ",
             ", so the way back to 0.14.0 is closed there");
    s_print (out, nodes, "none", "compression: turned off on ",
             ", but the way back to 0.14.0 is closed until you run `cartwheel compact` there");
}
