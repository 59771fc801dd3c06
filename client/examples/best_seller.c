/*  best_seller.c - counts sold books, with a key for each hour and a field for each title.
 *
 *  Each add also sets the end of its key, so old hours go by themselves. Adds never conflict, and
 *  the client resends each so that it counts once. After `unknown` a sale was counted once or not
 *  at all: do not add it again. $CARTWHEEL_NODE names other nodes than the default one.
 */
#include <time.h>

#include "example.h"

#define KEPT_SECONDS (24 * 3600) /* after the last sale of an hour */

static void s_sell (cw_client_t *till, const char *key, const char *title, int64_t copies)
{
    const cw_add_options_t with = {
        .size = sizeof with, .field = {title, strlen (title)}, .ttl = KEPT_SECONDS};
    example_check (till, cw_add_with (till, key, strlen (key), copies, NULL, &with, NULL));
}

static int s_by_sales (const void *a, const void *b)
{
    const cw_field_t *one = a, *other = b;
    return (one->sum < other->sum) - (one->sum > other->sum);
}

int main (void)
{
    char key[EXAMPLE_KEY_CHARS];
    snprintf (key, sizeof key, "sold/%lld/", (long long) time (NULL) / 3600);
    example_complete_key (key); /* so that each run is a new shop */
    cw_client_t *shop = example_open (), *kiosk = example_open ();
    s_sell (shop, key, "Emma", 2);
    s_sell (kiosk, key, "Dracula", 3);
    s_sell (kiosk, key, "Emma", 4);
    s_sell (shop, key, "Dracula", -1); /* a return */

    cw_result_t result = {0};
    cw_fields_t books = {0};
    const cw_get_options_t all = {.size = sizeof all, .fields = &books};
    example_check (shop, cw_get_with (shop, key, strlen (key), NULL, &all, &result));
    qsort (books.items, books.count, sizeof *books.items, s_by_sales);
    for (const cw_field_t *book = books.items; book < books.items + books.count; book++)
        printf ("%lld %.*s\n", (long long) book->sum, (int) book->name.size,
                (const char *) book->name.data);
    /* A reset: a sale at the same moment would stay. */
    example_check (shop, cw_remove_key (shop, key, strlen (key)));
    cw_fields_clear (&books);
    cw_result_clear (&result);
    cw_destroy (&shop);
    cw_destroy (&kiosk);
    return 0;
}
