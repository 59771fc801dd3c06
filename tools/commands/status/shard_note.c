/*  shard_note.c - see shard_note.h. */
#include "shard_note.h"

#include <inttypes.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/cli/node_view.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/*  A row combines the reports of one node's shards. */
typedef struct {
    bytes_t name;
    unsigned advised;                /* the highest advice, or 0 */
    const machine_status_t *missing; /* of a reply that misses shards, or NULL */
} node_row_t;

/*  The caller frees the rows. */
static node_row_t *s_collect (const status_reply_t *view, const replies_t *replies, size_t *count)
{
    node_row_t *rows = memory_new (replies->count, sizeof *rows);
    *count = 0;
    for (size_t i = 0; i < replies->count; i++) {
        const status_reply_t *status = &replies->items[i].status;
        const member_status_t *member = node_view_find (view, status->node);
        bytes_t name = member ? node_view_name (member) : status->node;
        node_row_t *row = rows;
        while (row < rows + *count && !bytes_equal (row->name, name))
            row++;
        *count += row == rows + *count;
        row->name = name;
        row->advised = MAX_OF (row->advised, status->machines.advised_shards);
        if (status->machines.missing_shards > 0)
            row->missing = &status->machines;
    }
    return rows;
}

void shard_note_add (json_t *document, const status_reply_t *view, const replies_t *replies)
{
    size_t count;
    AUTO_FREE node_row_t *rows = s_collect (view, replies, &count);
    json_auto_t *advised = json_object (), *missing = json_object ();
    for (const node_row_t *row = rows; row < rows + count; row++) {
        AUTO_FREE char *name = print_text (row->name, true);
        if (row->advised > 0)
            json_object_set_new (advised, name, json_integer (row->advised));
        if (row->missing)
            json_object_set_new (missing, name,
                                 print_json_record (&machine_status_schema, row->missing));
    }
    if (json_object_size (advised) > 0)
        json_object_set (document, "advised_shards", advised);
    if (json_object_size (missing) > 0)
        json_object_set (document, "missing_shards", missing);
}

static void s_print_missing (FILE *out, const node_row_t *row)
{
    unsigned count = row->missing->missing_shards;
    AUTO_FREE char *node = print_text (row->name, false);
    fprintf (out, "note: %u shard%s of %s %s not started; ", count, count == 1 ? "" : "s", node,
             count == 1 ? "has" : "have");
    if (row->missing->lacking_bytes > 0)
        fprintf (out,
                 "its disk lacks %" PRIu64 " MB: make room and restart it, or lower node/shards\n",
                 (row->missing->lacking_bytes >> 20) + 1);
    else
        fputs ("if that lasts, its log says why\n", out);
}

static void s_print_advice (FILE *out, const node_row_t *row)
{
    AUTO_FREE char *node = print_text (row->name, false);
    fprintf (out,
             "note: the threads of %s are busy, and its machine has idle cores; node/shards = %u "
             "would use them (see sizing.md)\n",
             node, row->advised);
}

void shard_note_print (FILE *out, const status_reply_t *view, const replies_t *replies)
{
    size_t count;
    AUTO_FREE node_row_t *rows = s_collect (view, replies, &count);
    for (size_t i = 0; i < count; i++)
        if (rows[i].missing)
            s_print_missing (out, &rows[i]);
    for (size_t i = 0; i < count; i++)
        if (rows[i].advised > 0)
            s_print_advice (out, &rows[i]);
}
