/*  user_name.c - a user name that only one account gets.
 *
 *  The value is the account's id. So after `unknown` or a crash, the same call tells whether the
 *  account has got the name. $CARTWHEEL_NODE names other nodes than the default one.
 */
#include "example.h"

/*  Returns whether the account has the name. */
static bool s_register (cw_client_t *shop, const char *key, const char *account)
{
    cw_result_t there = {0};
    size_t size = strlen (account);
    bool has = example_check (shop, cw_create (shop, key, strlen (key), account, size, NULL, NULL,
                                               &there)) == CW_OK;
    if (there.count == 1)
        has = there.values->size == size && memcmp (there.values->data, account, size) == 0;
    cw_result_clear (&there);
    return has;
}

int main (void)
{
    static const char *const accounts[] = {"17", "18", "17"};
    char key[EXAMPLE_KEY_CHARS] = "user/anna";
    cw_client_t *shop = example_open ();
    example_complete_key (key);
    for (size_t i = 0; i < sizeof accounts / sizeof *accounts; i++)
        printf ("account %s: %s\n", accounts[i],
                s_register (shop, key, accounts[i]) ? "has the name" : "too late");
    cw_destroy (&shop);
    return 0;
}
