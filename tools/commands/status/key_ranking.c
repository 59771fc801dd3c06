/*  key_ranking.c - see key_ranking.h. */
#include "key_ranking.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

typedef double figure_t (const top_key_t *entry);

static double s_rate (const top_key_t *entry)
{
    return MAX_OF (entry->rate, 0); /* A node may send NaN. */
}

static double s_size (const top_key_t *entry)
{
    return (double) entry->bytes;
}

static int s_by_key (const void *left, const void *right)
{
    return bytes_compare (((const top_key_t *) left)->key, ((const top_key_t *) right)->key);
}

static int s_descending (const void *left, const void *right, void *argument)
{
    figure_t *figure = *(figure_t **) argument;
    double one = figure (left), other = figure (right);
    return one < other ? 1 : one > other ? -1 : s_by_key (left, right);
}

/*  Returns each key once. The keys borrow from the replies, and the caller frees `items`. */
static top_key_list_t s_sum (const replies_t *replies)
{
    AUTO_FREE top_key_t *all = NULL;
    size_t count = 0;
    for (size_t i = 0; i < replies->count; i++)
        for (size_t k = 0; k < replies->items[i].stats.top_keys.count; k++) {
            all = memory_grow (all, count, sizeof *all);
            all[count++] = replies->items[i].stats.top_keys.items[k];
        }
    if (count > 0)
        qsort (all, count, sizeof *all, s_by_key);
    top_key_list_t sums = {.items = memory_new (count, sizeof *sums.items)};
    for (size_t i = 0; i < count; i++) {
        sums.count += i == 0 || s_by_key (&all[i - 1], &all[i]) != 0;
        top_key_t *sum = &sums.items[sums.count - 1];
        GIVE (top_key, sum, key, all[i].key);
        GIVE (top_key, sum, rate, sum->rate + s_rate (&all[i]));
        GIVE (top_key, sum, bytes, MAX_OF (sum->bytes, all[i].bytes));
    }
    return sums;
}

static top_key_list_t s_rank (top_key_list_t all, figure_t *figure, size_t max_count)
{
    top_key_list_t ranked = {.items = memory_new (max_count, sizeof *ranked.items)};
    if (all.count > 0)
        qsort_r (all.items, all.count, sizeof *all.items, s_descending, &figure);
    for (size_t i = 0; i < all.count && i < max_count && figure (&all.items[i]) > 0; i++)
        codec_copy (&top_key_schema, &all.items[i], &ranked.items[ranked.count++]);
    return ranked;
}

key_ranking_t key_ranking_merge (const replies_t *replies, size_t max_count)
{
    top_key_list_t all = s_sum (replies);
    key_ranking_t self = {.busiest = s_rank (all, s_rate, max_count)};
    self.largest = s_rank (all, s_size, max_count);
    for (size_t i = 0; i < replies->count; i++)
        self.nodes += HAS (stats_reply, &replies->items[i].stats, top_keys);
    free (all.items);
    return self;
}

static void s_clear (top_key_list_t *list)
{
    for (size_t i = 0; i < list->count; i++)
        codec_clear (&top_key_schema, &list->items[i]);
    free (list->items);
}

void key_ranking_clear (key_ranking_t *self)
{
    s_clear (&self->busiest);
    s_clear (&self->largest);
    *self = (key_ranking_t){0};
}

static json_t *s_json (const top_key_list_t *list)
{
    json_t *keys = json_array ();
    for (size_t i = 0; i < list->count; i++)
        json_array_append_new (keys, print_json_record (&top_key_schema, &list->items[i]));
    return keys;
}

json_t *key_ranking_json (const key_ranking_t *self)
{
    return json_pack ("{s:o,s:o}", "busiest", s_json (&self->busiest), "largest",
                      s_json (&self->largest));
}

static void s_print (const top_key_list_t *list, const char *title, size_t width, FILE *file)
{
    if (list->count == 0)
        return;
    table_t table;
    table_begin (&table, (const char *const[]){title, ">REQUESTS/S", ">SIZE", NULL});
    table.max_width = width;
    for (const top_key_t *entry = list->items; entry < list->items + list->count; entry++) {
        table_add (&table, print_text (entry->key, true));
        table_add (&table,
                   entry->rate > 0 ? print_format ("%.0f", entry->rate) : memory_string ("-"));
        table_add (&table, entry->bytes > 0 ? print_bytes (entry->bytes) : memory_string ("-"));
    }
    fputc ('\n', file);
    table_print (&table, file);
    table_end (&table);
}

void key_ranking_print (const key_ranking_t *self, size_t width, FILE *file)
{
    s_print (&self->busiest, "BUSIEST KEYS", width, file);
    s_print (&self->largest, "LARGEST KEYS", width, file);
}
