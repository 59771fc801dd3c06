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

    cw_top_t top = {0};
    example_check (shop, cw_top (shop, key, strlen (key), 10, NULL, &top));
    for (size_t i = 0; i < top.count; i++)
        printf ("%.0f %.*s\n", top.items[i].score, (int) top.items[i].name.size,
                (const char *) top.items[i].name.data);
    size_t rank;
    example_check (shop, cw_rank (shop, key, strlen (key), "Dracula", 7, NULL, &rank));
    if (rank == 0)
        puts ("Dracula has taken the lead");
    /* A reset: a sale at the same moment would stay. */
    example_check (shop, cw_remove_key (shop, key, strlen (key)));
    cw_top_clear (&top);
    cw_destroy (&shop);
    cw_destroy (&kiosk);
    return 0;
}
