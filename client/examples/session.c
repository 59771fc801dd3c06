/*  session.c - a login session that ends by itself.
 *
 *  Each use writes it again with a new ttl, and the application never sweeps old sessions.
 *  Concurrent uses write equal values, which show as one. $CARTWHEEL_NODE names other nodes than
 *  the default one.
 */
#include <poll.h>

#include "example.h"

/*  Greets the user, and has the session last for `ttl` seconds from now. */
static void s_visit (cw_client_t *shop, const char *key, uint32_t ttl)
{
    cw_result_t session = {0};
    example_check (shop, cw_get (shop, key, strlen (key), NULL, &session));
    const cw_bytes_t *user = cw_value (shop, &session);
    if (user) {
        const cw_options_t over = {.context = session.context};
        const cw_put_options_t with = {.size = sizeof with, .ttl = ttl};
        example_check (shop, cw_put_with (shop, key, strlen (key), user->data, user->size, &over,
                                          &with, NULL));
        printf ("hello, %.*s\n", (int) user->size, (const char *) user->data);
    } else
        printf ("please log in\n");
    cw_result_clear (&session);
}

int main (void)
{
    char key[EXAMPLE_KEY_CHARS] = "session/";
    example_complete_key (key);
    cw_client_t *shop = example_open ();
    const cw_put_options_t login = {.size = sizeof login, .ttl = 1800};
    example_check (shop, cw_put_with (shop, key, strlen (key), "anna", 4, NULL, &login, NULL));
    s_visit (shop, key, 1800);
    s_visit (shop, key, 1); /* so that this example need not wait for half an hour */
    while (example_check (shop, cw_exists (shop, key, strlen (key))) == CW_OK)
        poll (NULL, 0, 100);
    s_visit (shop, key, 1800);
    cw_destroy (&shop);
    return 0;
}
