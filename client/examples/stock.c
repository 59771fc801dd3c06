/*  stock.c - a stock that never goes below zero.
 *
 *  After `unknown`, the items were taken once or never. To sell them again may take them twice, but
 *  never takes more than there are. $CARTWHEEL_NODE names other nodes than the default one.
 */
#include "example.h"

static int s_take (void *wanted, const cw_bytes_t *values, size_t count, cw_bytes_t *merged)
{
    char text[24] = "";
    if (count == 1 && values->size > 0 && values->size < sizeof text)
        memcpy (text, values->data, values->size);
    long left = strtol (text, NULL, 10);
    if (left < *(const long *) wanted)
        return -1;
    snprintf (text, sizeof text, "%ld", left - *(const long *) wanted);
    *merged = (cw_bytes_t){strdup (text), strlen (text)};
    return merged->data ? 0 : -1;
}

/*  Takes the items from the stock, if it has enough. */
static bool s_sell (cw_client_t *shop, const char *key, long wanted)
{
    cw_result_t result = {0};
    example_check (
        shop, cw_update_atomic (shop, key, strlen (key), s_take, &wanted, NULL, NULL, &result));
    bool sold = result.acks > 0;
    cw_result_clear (&result);
    return sold;
}

int main (void)
{
    static const long orders[] = {2, 2, 1};
    char key[EXAMPLE_KEY_CHARS] = "stock/";
    cw_client_t *shop = example_open ();
    example_complete_key (key);
    example_check (shop, cw_create (shop, key, strlen (key), "3", 1, NULL, NULL, NULL));
    for (size_t i = 0; i < sizeof orders / sizeof *orders; i++)
        printf ("%ld wanted: %s\n", orders[i],
                s_sell (shop, key, orders[i]) ? "sold" : "too few left");
    cw_destroy (&shop);
    return 0;
}
