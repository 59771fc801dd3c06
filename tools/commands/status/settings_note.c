/*  settings_note.c - see settings_note.h. */
#include "settings_note.h"

#include <string.h>

#include "warnings.h"

/*  The values of `durability` in a reply, from strong to weak. */
static const struct {
    const char *value, *setting, *risk, *remedy;
} s_durabilities[] = {
    {"batch", NULL, NULL, NULL},
    {"periodic", "store/durability", "a power cut", "batch"},
    {"none", "store/durability", "a power cut", "batch"},
    {"memory", "store/engine", "a restart", "bdb"},
};

/*  Numbers of which a smaller one promises less. A quorum is compared only under the same n. */
static const struct {
    const char *field, *setting, *risk;
    bool is_quorum;
} s_numbers[] = {
    {"w", "cluster/w", "acknowledges writes with fewer copies", true},
    {"r", "cluster/r", "misses acknowledged writes more often in reads", true},
    {"grace", "delete/grace", "forgets deletes sooner", false},
    {"value_limit", "limits/value", "refuses larger values", false},
    {"siblings_limit", "limits/siblings", "refuses further siblings", false},
};

static const char *s_text (const json_t *map, const char *name)
{
    const char *text = json_string_value (json_object_get (map, name));
    return text ? text : "";
}

static json_int_t s_number (const json_t *map, const char *name)
{
    return json_integer_value (json_object_get (map, name));
}

/*  Returns the member's own row in its reply, or NULL. */
static const json_t *s_own_row (const json_t *reply)
{
    const json_t *members = json_object_get (reply, "members");
    for (size_t i = 0; i < json_array_size (members); i++)
        if (!strcmp (s_text (json_array_get (members, i), "name"), s_text (reply, "node")))
            return json_array_get (members, i);
    return NULL;
}

/*  The shards of a node share its settings, so the first stands for all. */
static void s_add_node (json_t *nodes, const json_t *reply)
{
    if (*s_text (reply, "node") && !*s_text (s_own_row (reply), "shard_of"))
        json_array_append (nodes, (json_t *) reply);
}

/*  Returns the row in s_durabilities, or -1 if the node does not say. */
static int s_weakness (const json_t *node)
{
    int row = sizeof s_durabilities / sizeof *s_durabilities - 1;
    while (row >= 0 && strcmp (s_durabilities[row].value, s_text (node, "durability")) != 0)
        row--;
    return row;
}

static void s_check_durability (json_t *warnings, const json_t *node, const json_t *nodes)
{
    int own = s_weakness (node);
    bool weak = !strcmp (s_text (node, "durability"), "none");
    for (size_t i = 0; i < json_array_size (nodes); i++) {
        int other = s_weakness (json_array_get (nodes, i));
        weak |= other >= 0 && other < own;
    }
    if (weak)
        json_array_append_new (
            warnings, json_sprintf ("%s has %s = %s, so it can lose acknowledged writes in %s; set "
                                    "it to %s, and restart the node",
                                    s_text (node, "node"), s_durabilities[own].setting,
                                    s_durabilities[own].value, s_durabilities[own].risk,
                                    s_durabilities[own].remedy));
}

static void s_check_number (json_t *warnings, const json_t *node, const json_t *nodes, size_t row)
{
    const char *field = s_numbers[row].field;
    const json_t *max = node;
    for (size_t i = 0; i < json_array_size (nodes); i++) {
        const json_t *other = json_array_get (nodes, i);
        if (s_number (other, field) > s_number (max, field) &&
            (!s_numbers[row].is_quorum || s_number (other, "n") == s_number (node, "n")))
            max = other;
    }
    if (max != node && json_object_get (node, field))
        json_array_append_new (warnings,
                               json_sprintf ("%s has %s = %" JSON_INTEGER_FORMAT
                                             ", so it %s; %s has %" JSON_INTEGER_FORMAT
                                             "; give all nodes the same value",
                                             s_text (node, "node"), s_numbers[row].setting,
                                             s_number (node, field), s_numbers[row].risk,
                                             s_text (max, "node"), s_number (max, field)));
}

void settings_note_add (json_t *view, const json_t *replies)
{
    json_t *nodes = warnings_collect (view, replies, s_add_node), *warnings = json_array ();
    for (size_t i = 0; i < json_array_size (nodes); i++) {
        s_check_durability (warnings, json_array_get (nodes, i), nodes);
        for (size_t row = 0; row < sizeof s_numbers / sizeof *s_numbers; row++)
            s_check_number (warnings, json_array_get (nodes, i), nodes, row);
    }
    json_decref (nodes);
    warnings_attach (view, "settings_warnings", &warnings);
}

void settings_note_print (FILE *out, const json_t *view)
{
    warnings_print (out, view, "settings_warnings");
}
