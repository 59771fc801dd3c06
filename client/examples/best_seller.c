/*  best_seller.c - counts the sales of books, with a field for each title.
 *
 *  Adds never conflict, and the client resends each so that it counts once. After the status
 *  `unknown` a sale was counted once or not at all: do not add it again. $CARTWHEEL_NODE names
 *  other nodes than the default one.
 */
#include "example.h"

static void s_sell (cw_client_t *till, const char *key, const char *title, int64_t copies)
{
    const cw_add_options_t with = {.size = sizeof with, .field = {title, strlen (title)}};
    example_check (till, cw_add_with (till, key, strlen (key), copies, NULL, &with, NULL));
}

static int s_by_sales (const void *a, const void *b)
{
    const cw_field_t *one = a, *other = b;
    return (one->sum < other->sum) - (one->sum > other->sum);
}

int main (void)
{
    char key[EXAMPLE_KEY_CHARS] = "sold/";
    example_complete_key (key);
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
    example_check (shop, cw_remove_key (shop, key, strlen (key)));
    cw_fields_clear (&books);
    cw_result_clear (&result);
    cw_destroy (&shop);
    cw_destroy (&kiosk);
    return 0;
}
