/*  cart_fields.c - a shopping cart with a field for each article, and no merge function.
 *
 *  Two devices change it at the same time. Writes to different fields never conflict, and a put
 *  wins over a concurrent delete of its field. A double click leaves two amounts in a field, and
 *  the reader takes the newest. $CARTWHEEL_NODE names other nodes than the default one.
 */
#include "example.h"

typedef struct {
    cw_client_t *client;
    const char *key;
    cw_result_t seen; /* its last read, with the context */
    cw_fields_t articles;
} device_t;

static void s_read (device_t *self)
{
    const cw_get_options_t all = {.size = sizeof all, .fields = &self->articles, .newest = true};
    example_check (self->client, cw_get_with (self->client, self->key, strlen (self->key), NULL,
                                              &all, &self->seen));
}

static void s_put (device_t *self, const char *article, const char *amount)
{
    const cw_options_t over = {.context = self->seen.context};
    const cw_put_options_t with = {.size = sizeof with, .field = {article, strlen (article)}};
    example_check (self->client, cw_put_with (self->client, self->key, strlen (self->key), amount,
                                              strlen (amount), &over, &with, NULL));
}

/*  For a request that has not read the cart. */
static void s_set (device_t *self, const char *article, const char *amount)
{
    const cw_put_options_t with = {.size = sizeof with, .field = {article, strlen (article)}};
    example_check (self->client, cw_set_with (self->client, self->key, strlen (self->key), amount,
                                              strlen (amount), NULL, &with, NULL));
}

static void s_delete (device_t *self, const char *article)
{
    const cw_options_t over = {.context = self->seen.context};
    const cw_delete_options_t with = {.size = sizeof with, .field = {article, strlen (article)}};
    example_check (self->client, cw_delete_with (self->client, self->key, strlen (self->key), &over,
                                                 &with, NULL));
}

static void s_show (device_t *self)
{
    s_read (self);
    printf ("cart:");
    for (size_t i = 0; i < self->articles.count; i++) {
        const cw_field_t *article = &self->articles.items[i];
        printf (" %.*s=%.*s", (int) article->name.size, (const char *) article->name.data,
                (int) article->values->size, (const char *) article->values->data);
    }
    printf ("\n");
}

static void s_close (device_t *self)
{
    cw_fields_clear (&self->articles);
    cw_result_clear (&self->seen);
    cw_destroy (&self->client);
}

int main (void)
{
    char key[EXAMPLE_KEY_CHARS] = "cart/";
    example_complete_key (key);
    device_t phone = {.client = example_open (), .key = key};
    device_t laptop = {.client = example_open (), .key = key};
    s_set (&phone, "milk", "1");
    s_set (&phone, "bread", "1");
    s_show (&phone);

    /* Both have read, and each writes without having seen the other's change. */
    s_read (&laptop);
    s_put (&phone, "eggs", "6");
    s_put (&phone, "milk", "3");
    s_delete (&laptop, "milk");
    s_delete (&laptop, "bread");
    printf ("the phone wants 6 eggs and 3 milk, while the laptop removes milk and bread\n");
    s_show (&laptop);
    example_check (laptop.client, cw_remove_key (laptop.client, key, strlen (key)));
    s_close (&phone);
    s_close (&laptop);
    return 0;
}
