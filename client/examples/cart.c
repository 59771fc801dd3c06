/*  cart.c - a shopping cart that needs no strong consistency: cart [ENDPOINT [ENDPOINT]]
 *
 *  The cart is a set of events, one a line. `+ITEM TAG` adds an item, and `-ITEM TAG` removes the
 *  item with that tag. The union of two carts has the changes of both, in any order and however
 *  often it is repeated. So no device waits for another: the store keeps concurrent writes as
 *  siblings, and the next reader merges them.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "client/cartwheel.h"

#define CART_LINES 256
#define CART_CHANGE_CHARS 256
#define CART_CALL_MS 5000

typedef struct {
    cw_client_t *client;
    const char *key;
    cw_result_t seen; /* its last read */
} device_t;

static int s_by_text (const void *one, const void *other)
{
    return strcmp (*(char *const *) one, *(char *const *) other);
}

/*  The merge: the sorted union of the lines of all siblings and of the change. */
static int s_unite (void *change, const cw_bytes_t *siblings, size_t count, cw_bytes_t *merged)
{
    char *all = NULL, *united = NULL, *lines[CART_LINES], *state = NULL;
    size_t size = 0, kept = 0;
    FILE *text = open_memstream (&all, &size);
    for (size_t i = 0; i < count; i++)
        fprintf (text, "%.*s", (int) siblings[i].size, (const char *) siblings[i].data);
    fprintf (text, "%s", (const char *) change);
    fclose (text);
    char *line = strtok_r (all, "\n", &state);
    for (; line && kept < CART_LINES; line = strtok_r (NULL, "\n", &state))
        lines[kept++] = line;
    qsort (lines, kept, sizeof lines[0], s_by_text);
    text = open_memstream (&united, &size);
    for (size_t i = 0; i < kept; i++)
        if (i == 0 || strcmp (lines[i], lines[i - 1]) != 0)
            fprintf (text, "%s\n", lines[i]);
    fclose (text);
    free (all);
    *merged = (cw_bytes_t){united, size};
    return line ? -1 : 0; /* fail if the cart is full, rather than lose a line */
}

/*  Whether this line adds an item that no other line removes. */
static bool s_is_in (const char *cart, const char *line)
{
    char taken_out[CART_CHANGE_CHARS];
    snprintf (taken_out, sizeof taken_out, "-%.*s", (int) strcspn (line + 1, "\n"), line + 1);
    return line[0] == '+' && !strstr (cart, taken_out);
}

static const char *s_next (const char *line)
{
    return line + strcspn (line, "\n") + 1;
}

/*  Appends a line that adds an item. */
static void s_put_in (char *change, const char *item)
{
    uint8_t tag[CW_PUT_ID_BYTES]; /* random, so that two cartons of milk stay two */
    cw_put_id (tag);
    size_t size = strlen (change);
    snprintf (change + size, CART_CHANGE_CHARS - size, "+%s %02x%02x%02x%02x\n", item, tag[0],
              tag[1], tag[2], tag[3]);
}

/*  Appends lines that remove each unit of an item that the device has seen. */
static void s_take_out (char *change, const device_t *device, const char *item)
{
    cw_bytes_t cart;
    s_unite ("", device->seen.values, device->seen.count, &cart);
    for (const char *line = cart.data; *line; line = s_next (line)) {
        size_t size = strlen (change), length = strlen (item);
        if (s_is_in (cart.data, line) && !strncmp (line + 1, item, length) &&
            line[length + 1] == ' ')
            snprintf (change + size, CART_CHANGE_CHARS - size, "-%.*s\n",
                      (int) strcspn (line + 1, "\n"), line + 1);
    }
    free ((void *) cart.data);
}

static void s_show (const char *what, const device_t *device)
{
    const char *separator = " ";
    cw_bytes_t cart;
    s_unite ("", device->seen.values, device->seen.count, &cart);
    printf ("%s", what);
    for (const char *line = cart.data; *line; line = s_next (line))
        if (s_is_in (cart.data, line)) {
            printf ("%s%.*s", separator, (int) strcspn (line + 1, " "), line + 1);
            separator = ", ";
        }
    printf ("\n");
    free ((void *) cart.data);
}

/* ---- actions of a device; a failure ends the program ---- */

static void s_check (const device_t *device, cw_status_t status)
{
    if (status == CW_OK || status == CW_NOT_FOUND)
        return;
    fprintf (stderr, "%s: %s\n", cw_status_name (status), cw_error (device->client));
    exit (1);
}

static void s_look (device_t *device)
{
    s_check (device,
             cw_get (device->client, device->key, strlen (device->key), NULL, &device->seen));
}

static void s_update (device_t *device, char *change)
{
    s_check (device, cw_update (device->client, device->key, strlen (device->key), s_unite, change,
                                NULL, &device->seen));
}

/*  Replaces only the versions that the device has seen. */
static void s_write (device_t *device, char *change)
{
    cw_options_t options = {.context = device->seen.context};
    cw_bytes_t cart;
    s_unite (change, device->seen.values, device->seen.count, &cart);
    s_check (device, cw_put (device->client, device->key, strlen (device->key), cart.data,
                             cart.size, &options, NULL));
    free ((void *) cart.data);
}

int main (int argc, char **argv)
{
    const char *first = argc > 1 ? argv[1] : "tcp://127.0.0.1:7101";
    const char *second = argc > 2 ? argv[2] : first;
    char key[32] = "cart/", filled[CART_CHANGE_CHARS] = "", on_phone[CART_CHANGE_CHARS] = "",
         on_laptop[CART_CHANGE_CHARS] = "";
    snprintf (key, sizeof key, "cart/%ld", (long) getpid ());
    device_t phone = {.client = cw_new (first, CART_CALL_MS), .key = key};
    device_t laptop = {.client = cw_new (second, CART_CALL_MS), .key = key};
    if (!phone.client || !laptop.client) {
        fprintf (stderr, "usage: cart [ENDPOINT [ENDPOINT]]\n");
        return 2;
    }

    s_put_in (filled, "milk");
    s_put_in (filled, "bread");
    s_update (&phone, filled);
    s_show ("the phone fills a cart:", &phone);

    /* Both read, then both write with the context of their read. Neither write waits or fails. */
    s_look (&phone);
    s_look (&laptop);
    s_put_in (on_phone, "eggs");
    s_write (&phone, on_phone);
    s_put_in (on_laptop, "apples");
    s_take_out (on_laptop, &laptop, "milk");
    s_write (&laptop, on_laptop);
    printf ("at the same time the phone adds eggs, and the laptop adds apples and takes out the "
            "milk\n");
    s_look (&phone);
    printf ("the store keeps %zu carts\n", phone.seen.count);

    s_update (&laptop, "");
    s_show ("whoever looks next unites them:", &laptop);
    cw_result_clear (&phone.seen);
    cw_result_clear (&laptop.seen);
    cw_destroy (&phone.client);
    cw_destroy (&laptop.client);
    return 0;
}
