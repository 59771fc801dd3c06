/*  races.c - runs the functions of the examples against each other, 1,000 times each.
 *
 *  Pairs of threads race side by side, so that they share the nodes' waits for the disk. It prints
 *  the number of wrong outcomes of each race.
 */
#include <pthread.h>
#include <stdatomic.h>

int cart_fields_main (void), best_seller_main (void), session_main (void);

/* NOLINTBEGIN(bugprone-suspicious-include,readability-identifier-naming) */
#define main cart_fields_main
#include "client/examples/cart_fields.c"
#undef main
#define main best_seller_main
#include "client/examples/best_seller.c"
#undef main
#define main session_main
#include "client/examples/session.c"
#undef main
/* NOLINTEND(bugprone-suspicious-include,readability-identifier-naming) */

enum { PAIRS = 10, ROUNDS = 100 };

typedef struct {
    pthread_t threads[2];
    pthread_barrier_t barrier;
    char session[EXAMPLE_KEY_CHARS], cart[EXAMPLE_KEY_CHARS], count[EXAMPLE_KEY_CHARS];
} pair_t;

static atomic_int s_rounds, s_logged_in, s_broken, s_miscounted;

/*  Returns the count, and removes exactly that. */
static int64_t s_reset (cw_client_t *shop, const char *key)
{
    device_t till = {.client = shop, .key = key};
    s_read (&till);
    int64_t count = till.articles.count > 0 ? till.articles.items->sum : 0;
    const cw_options_t over = {.context = till.seen.context};
    example_check (shop, cw_delete (shop, key, strlen (key), &over, NULL));
    till.client = NULL;
    s_close (&till);
    return count;
}

static void *s_rival (void *argument)
{
    pair_t *pair = argument;
    device_t device = {.client = example_open (), .key = pair->cart};
    for (int i = 0; i < ROUNDS; i++) {
        pthread_barrier_wait (&pair->barrier);
        s_visit (device.client, pair->session, &device.seen);
        pthread_barrier_wait (&pair->barrier);
        s_set (&device, "milk", i % 2 ? "b2" : "a2");
        pthread_barrier_wait (&pair->barrier);
        s_sell (device.client, pair->count, "Emma", 1);
        pthread_barrier_wait (&pair->barrier);
    }
    s_close (&device);
    return NULL;
}

static void *s_judge (void *argument)
{
    pair_t *pair = argument;
    cw_client_t *shop = example_open ();
    device_t device = {.client = shop, .key = pair->cart};
    for (int i = 0; i < ROUNDS; i++, s_rounds++) {
        const char *amount = i % 2 ? "b1" : "a1";
        s_log_in (shop, pair->session, "anna");
        s_sell (shop, pair->count, "Emma", 1);
        pthread_barrier_wait (&pair->barrier);
        s_log_out (shop, pair->session);
        pthread_barrier_wait (&pair->barrier);
        s_set (&device, "milk", amount);
        pthread_barrier_wait (&pair->barrier);
        int64_t taken = s_reset (shop, pair->count);
        pthread_barrier_wait (&pair->barrier);
        s_logged_in += s_visit (shop, pair->session, &device.seen) != NULL;
        s_read (&device);
        const cw_field_t *milk = device.articles.items;
        s_broken += device.articles.count != 1 || milk->count != 1 ||
                    *(const char *) milk->values->data != *amount;
        uint32_t seconds;
        bool endless =
            cw_ttl (shop, pair->count, strlen (pair->count), NULL, NULL, &seconds) == CW_OK &&
            seconds == 0;
        s_miscounted += taken + s_reset (shop, pair->count) != 2 || endless;
    }
    s_close (&device);
    return NULL;
}

int main (void)
{
    static pair_t pairs[PAIRS];
    for (pair_t *pair = pairs; pair < pairs + PAIRS; pair++) {
        example_complete_key (pair->cart);
        example_complete_key (pair->count);
        if (pthread_barrier_init (&pair->barrier, NULL, 2) ||
            pthread_create (&pair->threads[0], NULL, s_judge, pair) ||
            pthread_create (&pair->threads[1], NULL, s_rival, pair))
            return 1;
    }
    for (int i = 0; i < 2 * PAIRS; i++)
        pthread_join (pairs[i / 2].threads[i % 2], NULL);
    printf ("%d rounds: %d logged in, %d broken carts, %d wrong counts\n", s_rounds, s_logged_in,
            s_broken, s_miscounted);
    return 0;
}
