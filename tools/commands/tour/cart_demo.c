/*  cart_demo.c - see cart_demo.h.
 *
 *  A cart is one value: its items, sorted, one a line. The store does not interpret it. The
 *  application's merge takes the union of two carts.
 */
#include "cart_demo.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "client/cartwheel.h"
#include "store/thread_limit.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tour.h"

#define CART_KEY "cart/alice"
constexpr uint64_t CART_CALL_MS = 5'000;
#define CART_ITEMS 16

typedef struct {
    const char *name;
    cw_client_t *client;
    cw_result_t seen; /* this shopper's last read */
    pthread_barrier_t *start;
    const char *cart; /* the value to write */
    cw_status_t status;
} shopper_t;

static int s_fail (const shopper_t *shopper, const char *what)
{
    tour_complain ("%s could not %s the cart: %s", shopper->name, what, cw_error (shopper->client));
    return -1;
}

static int s_read (shopper_t *shopper)
{
    cw_status_t status =
        cw_get (shopper->client, CART_KEY, strlen (CART_KEY), NULL, &shopper->seen);
    return status == CW_OK || status == CW_NOT_FOUND ? 0 : s_fail (shopper, "read");
}

/*  Writes a cart with the context of this shopper's last read. */
static int s_write (shopper_t *shopper, const char *cart)
{
    cw_options_t options = {.context = shopper->seen.context};
    return cw_put (shopper->client, CART_KEY, strlen (CART_KEY), cart, strlen (cart), &options,
                   &shopper->seen) == CW_OK
               ? 0
               : s_fail (shopper, "write");
}

static bool s_holds (const cw_result_t *result, const char *cart)
{
    for (size_t i = 0; i < result->count; i++)
        if (result->values[i].size == strlen (cart) &&
            !memcmp (result->values[i].data, cart, strlen (cart)))
            return true;
    return false;
}

/*  Reads, and reports an error unless there are exactly these carts. `second` may be NULL. */
static int s_expect (shopper_t *shopper, const char *first, const char *second, const char *when)
{
    if (s_read (shopper))
        return -1;
    size_t count = second ? 2 : 1;
    if (shopper->seen.count == count && s_holds (&shopper->seen, first) &&
        (!second || s_holds (&shopper->seen, second)))
        return 0;
    tour_complain ("the cart is wrong %s: it has %zu values, which are not the %zu expected ones",
                   when, shopper->seen.count, count);
    return -1;
}

/* ---- the application's merge ---- */

static int s_by_text (const void *a, const void *b)
{
    return strcmp (*(char *const *) a, *(char *const *) b);
}

/*  The union of all siblings. It adds nothing, so it is idempotent. */
static int s_merge (void *argument, const cw_bytes_t *siblings, size_t count, cw_bytes_t *merged)
{
    (void) argument;
    AUTO_FREE char *all = print_format ("%s", "");
    for (size_t i = 0; i < count; i++)
        print_append (&all, "%.*s", (int) siblings[i].size, (const char *) siblings[i].data);
    char *items[CART_ITEMS];
    size_t kept = 0;
    char *state = NULL;
    for (char *item = strtok_r (all, "\n", &state); item && kept < CART_ITEMS;
         item = strtok_r (NULL, "\n", &state))
        items[kept++] = item;
    qsort (items, kept, sizeof items[0], s_by_text);
    char *united = print_format ("%s", "");
    for (size_t i = 0; i < kept; i++)
        if (i == 0 || strcmp (items[i], items[i - 1]) != 0)
            print_append (&united, "%s\n", items[i]);
    *merged = (cw_bytes_t){united, strlen (united)};
    return 0;
}

/* ---- the scenes ---- */

static void *s_add_at_once (void *argument)
{
    shopper_t *shopper = argument;
    pthread_barrier_wait (shopper->start);
    shopper->status = s_write (shopper, shopper->cart) ? CW_INTERNAL : CW_OK;
    return NULL;
}

/*  Both read the same cart, and write at the same time. */
static int s_add_concurrently (shopper_t *phone, shopper_t *laptop)
{
    if (s_write (phone, "milk\n") || s_read (phone) || s_read (laptop))
        return -1;
    tour_tell (
        "  the cart holds milk; a phone adds bread and a laptop adds honey, at the same time");
    pthread_barrier_t start;
    pthread_t thread;
    phone->cart = "bread\nmilk\n";
    laptop->cart = "honey\nmilk\n";
    phone->start = &start;
    laptop->start = &start;
    pthread_barrier_init (&start, NULL, 2);
    int error = pthread_create (&thread, NULL, s_add_at_once, phone);
    if (!error) {
        s_add_at_once (laptop);
        pthread_join (thread, NULL);
    }
    pthread_barrier_destroy (&start);
    phone->start = NULL;
    laptop->start = NULL;
    if (error) {
        tour_complain (THREAD_LIMIT_ERROR);
        return -1;
    }
    if (phone->status != CW_OK || laptop->status != CW_OK)
        return -1;
    if (s_expect (phone, phone->cart, laptop->cart, "after two concurrent additions"))
        return -1;
    tour_tell ("  both survive as siblings: nobody's addition is lost");
    return 0;
}

static int s_unite (shopper_t *laptop, shopper_t *phone)
{
    if (cw_update (laptop->client, CART_KEY, strlen (CART_KEY), s_merge, NULL, NULL,
                   &laptop->seen) != CW_OK)
        return s_fail (laptop, "merge");
    if (s_expect (phone, "bread\nhoney\nmilk\n", NULL, "after the merge"))
        return -1;
    tour_tell (
        "  the application merges them and puts the result: one cart with bread, honey, milk");
    return 0;
}

/*  The laptop adds tea. The phone has not seen that, and deletes the version that it read. */
static int s_delete_stale (shopper_t *phone, shopper_t *laptop)
{
    static const char with_tea[] = "bread\nhoney\nmilk\ntea\n";
    if (s_read (laptop) || s_write (laptop, with_tea))
        return -1;
    cw_options_t options = {.context = phone->seen.context};
    if (cw_delete (phone->client, CART_KEY, strlen (CART_KEY), &options, NULL) != CW_OK)
        return s_fail (phone, "delete");
    if (s_expect (phone, with_tea, NULL, "after a delete of an older version"))
        return -1;
    tour_tell (
        "  the laptop adds tea; the phone deletes the version before that: the tea is still there");
    options.context = phone->seen.context;
    if (cw_delete (phone->client, CART_KEY, strlen (CART_KEY), &options, NULL) != CW_OK)
        return s_fail (phone, "delete");
    if (s_read (phone))
        return -1;
    if (phone->seen.count) {
        tour_complain ("the cart still has %zu values after it was deleted", phone->seen.count);
        return -1;
    }
    tour_tell ("  the phone reads the cart and deletes what it read: now it is empty");
    return 0;
}

static void s_clear (shopper_t *shopper)
{
    cw_result_clear (&shopper->seen);
    cw_destroy (&shopper->client);
}

int cart_demo_run (const char *phone_endpoint, const char *laptop_endpoint)
{
    AUTO (s_clear)
    shopper_t phone = {.name = "the phone", .client = cw_new (phone_endpoint, CART_CALL_MS)};
    AUTO (s_clear)
    shopper_t laptop = {.name = "the laptop", .client = cw_new (laptop_endpoint, CART_CALL_MS)};
    if (!phone.client || !laptop.client || s_add_concurrently (&phone, &laptop) != 0 ||
        s_unite (&laptop, &phone) != 0)
        return -1;
    return s_delete_stale (&phone, &laptop);
}
