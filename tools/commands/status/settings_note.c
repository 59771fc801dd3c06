/*  settings_note.c - see settings_note.h. */
#include "settings_note.h"

#include <inttypes.h>

#include "tools/cli/node_view.h"
#include "messages/record_field.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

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
    record_field_t field;
    const char *setting, *risk;
    bool is_quorum;
} s_numbers[] = {
    {RECORD_FIELD (status_reply, w), "cluster/w", "acknowledges writes with fewer copies", true},
    {RECORD_FIELD (status_reply, r), "cluster/r", "misses acknowledged writes more often in reads",
     true},
    {RECORD_FIELD (status_reply, grace), "delete/grace", "forgets deletes sooner", false},
    {RECORD_FIELD (status_reply, value_limit), "limits/value", "refuses larger values", false},
    {RECORD_FIELD (status_reply, siblings_limit), "limits/siblings", "refuses further siblings",
     false},
};

/*  The shards of a node share its settings, so the first stands for all. */
static bool s_is_node (const status_reply_t *status)
{
    const member_status_t *own = node_view_own (status);
    return !own || own->shard_of.size == 0;
}

/*  Returns the row in s_durabilities, or -1 if the node does not say. */
static int s_weakness (const status_reply_t *node)
{
    int row = sizeof s_durabilities / sizeof *s_durabilities - 1;
    while (row >= 0 && !bytes_equal (node->durability, bytes_text (s_durabilities[row].value)))
        row--;
    return row;
}

static void s_check_durability (warnings_t *warnings, const status_reply_t *node,
                                const replies_t *nodes)
{
    int own = s_weakness (node);
    bool weak = bytes_equal (node->durability, bytes_text ("none"));
    for (size_t i = 0; i < nodes->count; i++) {
        int other = s_weakness (&nodes->items[i].status);
        weak |= other >= 0 && other < own;
    }
    if (weak)
        warnings_add (warnings,
                      print_format ("%.*s has %s = %s, so it can lose acknowledged writes in %s; "
                                    "set it to %s, and restart the node",
                                    PRINT_RUN (node->node), s_durabilities[own].setting,
                                    s_durabilities[own].value, s_durabilities[own].risk,
                                    s_durabilities[own].remedy));
}

static void s_check_number (warnings_t *warnings, const status_reply_t *node,
                            const replies_t *nodes, size_t row)
{
    record_field_t field = s_numbers[row].field;
    const status_reply_t *max = node;
    for (size_t i = 0; i < nodes->count; i++) {
        const status_reply_t *other = &nodes->items[i].status;
        if (record_field_number (field, other) > record_field_number (field, max) &&
            (!s_numbers[row].is_quorum || other->n == node->n))
            max = other;
    }
    if (max != node && record_field_is_given (field, node))
        warnings_add (warnings,
                      print_format ("%.*s has %s = %" PRIu64 ", so it %s; %.*s has %" PRIu64
                                    "; give all nodes the same value",
                                    PRINT_RUN (node->node), s_numbers[row].setting,
                                    record_field_number (field, node), s_numbers[row].risk,
                                    PRINT_RUN (max->node), record_field_number (field, max)));
}

warnings_t settings_note_collect (const replies_t *replies)
{
    AUTO (replies_clear) replies_t nodes = {0};
    for (size_t i = 0; i < replies->count; i++)
        if (s_is_node (&replies->items[i].status))
            replies_borrow (&nodes, &replies->items[i]);
    warnings_t warnings = {0};
    for (size_t i = 0; i < nodes.count; i++) {
        s_check_durability (&warnings, &nodes.items[i].status, &nodes);
        for (size_t row = 0; row < sizeof s_numbers / sizeof *s_numbers; row++)
            s_check_number (&warnings, &nodes.items[i].status, &nodes, row);
    }
    return warnings;
}
