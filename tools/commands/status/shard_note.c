/*  shard_note.c - see shard_note.h. */
#include "shard_note.h"

#include <string.h>

/*  Returns the name of the node that the member is, or is a shard of. */
static const char *s_node_of (const json_t *view, const char *name)
{
    const json_t *members = json_object_get (view, "members");
    for (size_t i = 0; i < json_array_size (members); i++) {
        const json_t *member = json_array_get (members, i);
        const char *its = json_string_value (json_object_get (member, "name"));
        const char *node = json_string_value (json_object_get (member, "shard_of"));
        if (its && node && *node && strcmp (its, name) == 0)
            return node;
    }
    return name;
}

static void s_note (json_t *advised, const json_t *view, const json_t *reply)
{
    const char *name = json_string_value (json_object_get (reply, "node"));
    json_t *shards = json_object_get (json_object_get (reply, "machines"), "advised_shards");
    const char *node = name ? s_node_of (view, name) : NULL;
    if (node && json_integer_value (shards) > json_integer_value (json_object_get (advised, node)))
        json_object_set (advised, node, shards);
}

void shard_note_add (json_t *view, const json_t *replies)
{
    json_t *advised = json_object (), *all = (json_t *) replies;
    s_note (advised, view, view);
    for (void *at = json_object_iter (all); at; at = json_object_iter_next (all, at))
        s_note (advised, view, json_object_iter_value (at));
    if (json_object_size (advised) > 0)
        json_object_set (view, "advised_shards", advised);
    json_decref (advised);
}

void shard_note_print (FILE *out, const json_t *view)
{
    json_t *advised = json_object_get (view, "advised_shards");
    for (void *at = json_object_iter (advised); at; at = json_object_iter_next (advised, at))
        fprintf (out,
                 "note: the threads of %s are busy, and its machine has idle cores; node/shards = "
                 "%" JSON_INTEGER_FORMAT " would use them (see deployment.md)\n",
                 json_object_iter_key (at), json_integer_value (json_object_iter_value (at)));
}
