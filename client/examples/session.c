/*  session.c - a login session that ends by itself, and whose logout holds.
 *
 *  Each visit renews the key with cw_expire, which writes no value. A get and a put would bring the
 *  session back after a concurrent logout. $CARTWHEEL_NODE names other nodes than the default one.
 */
#include "example.h"

#define SESSION_SECONDS 1800

/*  Each login has a new key. */
static void s_log_in (cw_client_t *shop, char key[EXAMPLE_KEY_CHARS], const char *user)
{
    snprintf (key, EXAMPLE_KEY_CHARS, "session/");
    example_complete_key (key);
    const cw_put_options_t with = {.size = sizeof with, .ttl = SESSION_SECONDS};
    example_check (shop,
                   cw_put_with (shop, key, strlen (key), user, strlen (user), NULL, &with, NULL));
}

/*  Renews the session. Returns its user, which `session` owns; NULL if there is none. */
static const cw_bytes_t *s_visit (cw_client_t *shop, const char *key, cw_result_t *session)
{
    if (example_check (shop, cw_expire (shop, key, strlen (key), SESSION_SECONDS, NULL)) != CW_OK)
        return NULL;
    example_check (shop, cw_get (shop, key, strlen (key), NULL, session));
    return cw_value (shop, session);
}

static void s_log_out (cw_client_t *shop, const char *key)
{
    example_check (shop, cw_remove_key (shop, key, strlen (key)));
}

static void s_greet (cw_client_t *shop, const char *key)
{
    cw_result_t session = {0};
    const cw_bytes_t *user = s_visit (shop, key, &session);
    if (user)
        printf ("hello, %.*s\n", (int) user->size, (const char *) user->data);
    else
        printf ("please log in\n");
    cw_result_clear (&session);
}

int main (void)
{
    char key[EXAMPLE_KEY_CHARS];
    cw_client_t *shop = example_open ();
    s_log_in (shop, key, "anna");
    s_greet (shop, key);
    s_greet (shop, key);
    s_log_out (shop, key);
    s_greet (shop, key);
    cw_destroy (&shop);
    return 0;
}
