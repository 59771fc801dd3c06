/*  key_ranking.c - see key_ranking.h. */
#include "key_ranking.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "tools/common/print.h"

static double s_figure (const json_t *entry, const char *name)
{
    return json_number_value (json_object_get (entry, name));
}

static const char *s_key (const json_t *entry)
{
    return json_string_value (json_object_get (entry, "key"));
}

static void s_add (json_t *keys, const json_t *entry)
{
    if (!s_key (entry))
        return;
    const json_t *known = json_object_get (keys, s_key (entry));
    const json_t *larger = s_figure (known, "bytes") > s_figure (entry, "bytes") ? known : entry;
    json_object_set_new (keys, s_key (entry),
                         json_pack ("{s:s,s:f,s:I}", "key", s_key (entry), "rate",
                                    s_figure (known, "rate") + s_figure (entry, "rate"), "bytes",
                                    json_integer_value (json_object_get (larger, "bytes"))));
}

static int s_descending (const void *left, const void *right, void *figure)
{
    const json_t *a = *(json_t *const *) left, *b = *(json_t *const *) right;
    double one = s_figure (a, figure), other = s_figure (b, figure);
    return one < other ? 1 : one > other ? -1 : strcmp (s_key (a), s_key (b));
}

static json_t *s_rank (json_t *keys, const char *figure, size_t max_count)
{
    json_t **all = memory_new (json_object_size (keys) + 1, sizeof (json_t *));
    json_t *entry, *ranked = json_array ();
    const char *key;
    size_t count = 0;
    json_object_foreach (keys, key, entry)
    {
        if (s_figure (entry, figure) > 0)
            all[count++] = entry;
    }
    qsort_r (all, count, sizeof (json_t *), s_descending, (void *) figure);
    for (size_t i = 0; i < count && i < max_count; i++)
        json_array_append (ranked, all[i]);
    free (all);
    return ranked;
}

json_t *key_ranking_merge (json_t *replies, size_t max_count)
{
    json_t *keys = json_object (), *reply;
    const char *node;
    json_object_foreach (replies, node, reply)
    {
        const json_t *list = json_object_get (reply, "top_keys");
        for (size_t i = 0; i < json_array_size (list); i++)
            s_add (keys, json_array_get (list, i));
    }
    json_t *ranking = json_pack ("{s:o,s:o}", "busiest", s_rank (keys, "rate", max_count),
                                 "largest", s_rank (keys, "bytes", max_count));
    json_decref (keys);
    return ranking;
}

static void s_print (const json_t *list, const char *title, size_t width, FILE *file)
{
    if (json_array_size (list) == 0)
        return;
    table_t table;
    table_begin (&table, (const char *const[]){title, ">REQUESTS/S", ">SIZE", NULL});
    table.max_width = width;
    for (size_t i = 0; i < json_array_size (list); i++) {
        const json_t *entry = json_array_get (list, i);
        double rate = s_figure (entry, "rate");
        json_int_t bytes = json_integer_value (json_object_get (entry, "bytes"));
        table_add (&table, memory_string (s_key (entry)));
        table_add (&table, rate > 0 ? print_format ("%.0f", rate) : memory_string ("-"));
        table_add (&table, bytes > 0 ? print_bytes ((uint64_t) bytes) : memory_string ("-"));
    }
    fputc ('\n', file);
    table_print (&table, file);
    table_end (&table);
}

void key_ranking_print (const json_t *ranking, size_t width, FILE *file)
{
    s_print (json_object_get (ranking, "busiest"), "BUSIEST KEYS", width, file);
    s_print (json_object_get (ranking, "largest"), "LARGEST KEYS", width, file);
}
